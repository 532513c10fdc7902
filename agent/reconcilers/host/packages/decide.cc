#include "agent/reconcilers/host/packages/decide.h"

#include <algorithm>
#include <array>

#include "agent/reconcilers/host/packages/commands.h"
#include "agent/reconcilers/host/packages/facts.h"
#include "common/strings.h"

namespace skep::agent::packages {
namespace {

using Names = std::vector<std::string>;

/// apt would remove these without asking in order to install the distribution's docker.io.
constexpr std::array kDockerCePackages{"docker-ce", "docker-ce-cli", "containerd.io"};

constexpr std::string_view kInitramfsOn = "update_initramfs=yes\n";
constexpr std::string_view kInitramfsOff =
    "update_initramfs=no  # skep: restored to yes after package installation\n";

Package state(const Facts& facts, const std::string& name) {
  const auto found = facts.packages.find(name);
  return found == facts.packages.end() ? Package{} : found->second;
}

Names missing(const Facts& facts, const Names& desired) {
  Names out;
  for (const auto& name : desired) {
    if (!state(facts, name).installed) out.push_back(name);
  }
  return out;
}

Names unheld(const Facts& facts, const Names& desired) {
  Names out;
  for (const auto& name : desired) {
    const Package package = state(facts, name);
    if (package.installed && !package.held) out.push_back(name);
  }
  return out;
}

Change run(std::string description, Names argv) {
  return {.description = std::move(description), .effect = package_tool(std::move(argv))};
}

Change apt(std::string description, const Names& arguments) {
  return {.description = std::move(description), .effect = apt_get(arguments)};
}

std::string replaced(std::string text, std::string_view from, std::string_view to) {
  return text.replace(text.find(from), from.size(), to);
}

/// Must precede the installation, because the package's script starts Docker.
std::optional<Change> next_drop_in(const Facts& facts, const Desired& desired) {
  const std::string condition = "ConditionPathIsMountPoint=" + desired.docker_path;
  if (facts.drop_in && facts.drop_in->find(condition + "\n") != std::string::npos) {
    return std::nullopt;
  }
  if (missing(facts, desired.docker).empty()) return std::nullopt;
  return Change{.description = "prevent Docker from starting without its volume",
                .effect = ReplaceFile{.path = kDropInPath,
                                      .text = "# Written by Skep.\n[Unit]\n" + condition + "\n"}};
}

/// Records packages before installing them. `skep down --purge` removes only recorded ones.
std::optional<Change> next_record(const Facts& facts, const Desired& desired) {
  const Names known = split_lines(facts.install_record);
  std::string text = facts.install_record;
  for (const auto& name : desired.may_install) {
    const Package package = state(facts, name);
    // A partly installed package either predates Skep or is already recorded.
    const bool present = package.installed || package.broken;
    if (!present && std::ranges::find(known, name) == known.end()) text += name + "\n";
  }
  if (text == facts.install_record) return std::nullopt;
  return Change{.description = "record the packages that Skep installs",
                .effect = ReplaceFile{.path = kInstallRecordPath, .text = std::move(text)}};
}

Decision finish_apt(const Facts& facts, const Desired& desired) {
  if (auto change = restore_initramfs_updates(facts.initramfs)) return *std::move(change);
  if (const Names names = unheld(facts, desired.hold); !names.empty()) {
    Names argv{"apt-mark", "hold"};
    argv.insert(argv.end(), names.begin(), names.end());
    return run("hold " + join(names, " "), std::move(argv));
  }
  return Satisfied{};
}

/// Replacing an existing Docker would stop containers that are not ours.
Result<void> check_no_foreign_docker(const Facts& facts, const Desired& desired) {
  Names present;
  for (const char* name : kDockerCePackages) {
    if (state(facts, name).installed) present.emplace_back(name);
  }
  if (present.empty()) return {};
  return refusal(
      Reason::ForeignDockerInstalled,
      "a different Docker distribution is installed: " + join(present, " "),
      {.cause = "Installing docker.io would replace it and stop its containers. Nothing was "
                "installed.",
       .fix = {"If it is no longer needed, remove it: skep ssh " + desired.node +
                   " -- apt-get remove " + join(present, " "),
               "Then empty /var/lib/docker on " + desired.node}});
}

Result<Decision> decide_apt(const Facts& facts, const Desired& desired) {
  const Names names = missing(facts, desired.install);
  if (names.empty()) return finish_apt(facts, desired);
  if (needs_docker(facts, desired)) {
    if (auto checked = check_no_foreign_docker(facts, desired); !checked)
      return std::move(checked).error();
  }
  // The record comes first. `skep down --purge` needs it to undo the next steps even if no package
  // was ever installed.
  if (auto record = next_record(facts, desired)) return std::move(*record);
  if (auto drop_in = next_drop_in(facts, desired)) return std::move(*drop_in);
  // None of these packages is needed in the initramfs, and rebuilding it takes a third of the
  // installation time.
  if (facts.initramfs && facts.initramfs->find(kInitramfsOn) != std::string::npos) {
    return Change{
        .description = "suspend initramfs updates",
        .effect = ReplaceFile{.path = kInitramfsPath,
                              .text = replaced(*facts.initramfs, kInitramfsOn, kInitramfsOff)}};
  }
  if (facts.interrupted) {
    return Change{.description = "finish the interrupted dpkg run",
                  .effect = configure_unpacked(),
                  .reprobe_on_failure = true};
  }
  if (!facts.list_is_fresh)
    return Change{.description = "update the package lists", .effect = update_apt_lists()};
  const bool broken = std::any_of(facts.packages.begin(), facts.packages.end(),
                                  [](const auto& entry) { return entry.second.broken; });
  if (broken) {
    return apt("repair the interrupted installation",
               {"--no-install-recommends", "--fix-broken", "install"});
  }
  Names arguments{"--no-install-recommends", "install"};
  arguments.insert(arguments.end(), names.begin(), names.end());
  return apt("install " + join(names, " "), arguments);
}

Result<Decision> decide_rpm(const Facts& facts, const Desired& desired) {
  const Names names = missing(facts, desired.install);
  if (!names.empty()) {
    const bool installs_docker = needs_docker(facts, desired);
    if (installs_docker && desired.btrfs_unsupported) {
      return refusal(Reason::BtrfsUnsupported,
                     "Docker's packages for Enterprise Linux do not support btrfs; "
                     "set `file_system: xfs` under `disks` in skep.yaml");
    }
    if (auto record = next_record(facts, desired)) return std::move(*record);
    if (auto drop_in = next_drop_in(facts, desired)) return std::move(*drop_in);
    if (installs_docker && !facts.has_docker_repository && !desired.docker_repository.empty()) {
      return Change{
          .description = "add the Docker package repository",
          .effect = ReplaceFile{.path = kDockerRepositoryPath, .text = desired.docker_repository}};
    }
    // Held packages are excluded, which would block this installation without --disableexcludes.
    Names argv{desired.backend == Backend::Yum ? "yum" : "dnf", "install", "--assumeyes",
               "--disableexcludes=main"};
    if (desired.backend == Backend::Dnf) argv.emplace_back("--setopt=install_weak_deps=False");
    argv.insert(argv.end(), names.begin(), names.end());
    return run("install " + join(names, " "), std::move(argv));
  }
  if (const Names to_hold = unheld(facts, desired.hold); !to_hold.empty()) {
    return Change{
        .description = "hold " + join(to_hold, " "),
        .effect = ReplaceFile{.path = config_path(desired.backend),
                              .text = with_excludes(facts.config.value_or("[main]\n"), to_hold)}};
  }
  return Satisfied{};
}

}  // namespace

std::optional<Change> restore_initramfs_updates(const std::optional<std::string>& config) {
  if (!config || config->find(kInitramfsOff) == std::string::npos) return std::nullopt;
  return Change{.description = "resume initramfs updates",
                .effect = ReplaceFile{.path = kInitramfsPath,
                                      .text = replaced(*config, kInitramfsOff, kInitramfsOn)}};
}

std::string with_excludes(const std::string& config, const Names& names) {
  std::string out;
  bool done = false;
  const auto lines = split_lines(config);
  const bool has_line = std::any_of(lines.begin(), lines.end(), [](const std::string& line) {
    return line.starts_with("exclude=") || line.starts_with("excludepkgs=");
  });
  for (const std::string& line : lines) {
    out += line;
    if (!done && has_line && (line.starts_with("exclude=") || line.starts_with("excludepkgs="))) {
      out += " " + join(names, " ");
      done = true;
    }
    out += "\n";
    if (!done && !has_line && line == "[main]") {
      out += "exclude=" + join(names, " ") + "\n";
      done = true;
    }
  }
  return done ? out : "[main]\nexclude=" + join(names, " ") + "\n" + out;
}

bool needs_docker(const Facts& facts, const Desired& desired) {
  return !missing(facts, desired.docker).empty();
}

Result<Decision> decide(const Facts& facts, const Desired& desired) {
  auto decision =
      desired.backend == Backend::Apt ? decide_apt(facts, desired) : decide_rpm(facts, desired);
  auto* change = decision ? std::get_if<Change>(&*decision) : nullptr;
  if (change != nullptr && !missing(facts, desired.install).empty())
    change->restores_service = true;
  return decision;
}

}  // namespace skep::agent::packages
