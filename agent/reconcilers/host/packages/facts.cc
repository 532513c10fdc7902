#include "agent/reconcilers/host/packages/facts.h"

#include <algorithm>

#include "agent/effects/results.h"
#include "agent/reconcilers/host/packages/holds.h"
#include "agent/reconcilers/host/packages/vault.h"
#include "agent/reconcilers/shared/disk_claim.h"
#include "common/reasons/host.h"
#include "common/strings.h"

namespace skep::agent::packages {
namespace {

/// A package list younger than this is not fetched again.
constexpr int kPackageListMinutes = 30;

/// The files are followed by the probes of the package manager.
enum ProbeIndex : std::size_t { ConsulDataAt, CloudInitAt, FirstFileAt };
enum AptProbeIndex : std::size_t { DpkgAt, JournalAt, StampAt, AptProvidesAt };
enum RpmProbeIndex : std::size_t { RpmAt, RpmProvidesAt };

Names observed_files(const Desired& desired) {
  Names paths = vault_files(desired.host);
  paths.insert(paths.end(), {kInstallRecordPath, kHoldRecordPath, kPreviewedPath, kDropInPath,
                             kModulesPath, kClaimPath, repository_path(desired.backend)});
  if (desired.update) paths.emplace_back(kUpdatedStampPath);
  if (desired.backend == Backend::Apt) {
    paths.emplace_back(kInitramfsPath);
  } else {
    paths.insert(paths.end(), {config_path(desired.backend), kKeyRecordPath, kEarlierKeysPath});
  }
  return paths;
}

Names tools_and_extra(const Desired& desired) {
  Names names = desired.tools;
  names.insert(names.end(), desired.extra.begin(), desired.extra.end());
  names.insert(names.end(), desired.encryption.begin(), desired.encryption.end());
  return names;
}

RunTool query_dpkg(const char* format) {
  return {.argv = {"dpkg-query", "--show", "--showformat", format}};
}

Result<Facts> read_apt(const Names& extra, std::span<const EffectResult> results) {
  auto listed = tool_output(results[DpkgAt]);
  if (!listed) return std::move(listed).error().within("dpkg-query");
  ASSIGN_OR_RETURN(auto known, parse_dpkg(*listed));
  Facts facts{.packages = std::move(known)};
  auto journal = as<DirectoryListing>(results[JournalAt]);
  if (!journal) return std::move(journal).error().within("/var/lib/dpkg/updates");
  facts.interrupted = std::ranges::any_of(journal->names.value_or(Names{}), is_digits);
  auto stamp = as<ToolResult>(results[StampAt]);
  if (!stamp) return std::move(stamp).error().within("find");
  facts.list_is_fresh = !stamp->out.empty();
  if (extra.empty()) return facts;

  auto provides = tool_output(results[AptProvidesAt]);
  if (!provides) return std::move(provides).error().within("dpkg-query");
  std::erase(*provides, ',');
  for (const std::string& line : split_lines(*provides)) {
    if (!line.starts_with("installed ")) continue;
    for (const std::string& name : split_fields(line)) {
      if (contains(extra, name)) facts.provided.push_back(name);
    }
  }
  return facts;
}

Result<Facts> read_rpm(const Names& wanted, std::span<const EffectResult> results) {
  auto listed = as<ToolResult>(results[RpmAt]);
  if (!listed) return std::move(listed).error().within("rpm");
  RETURN_IF_ERROR(check_rpm_database(*listed));
  if (listed->status != 0) return tool_output(results[RpmAt]).error().within("rpm");
  Facts facts{.packages = parse_rpm(listed->out)};
  if (wanted.empty()) return facts;

  // The exit status is the number of missing packages, so a nonzero status is not an error.
  auto provides = as<ToolResult>(results[RpmProvidesAt]);
  if (!provides) return std::move(provides).error().within("rpm");
  for (const std::string& name : wanted) {
    if (!contains(provides->out, "no package provides " + name + "\n"))
      facts.provided.push_back(name);
  }
  return facts;
}

/// cloud-init's first stage creates status.json. Its last creates result.json, even after errors.
bool is_cloud_init_running(const EffectResult& result) {
  const auto listed = as<DirectoryListing>(result);
  return listed && listed->names && contains(*listed->names, "status.json") &&
         !contains(*listed->names, "result.json");
}

}  // namespace

Package Facts::package(const std::string& name) const {
  const auto found = packages.find(name);
  return found == packages.end() ? Package{} : found->second;
}

Names Facts::installed(Names names) const {
  std::erase_if(names, [this](const std::string& name) { return !package(name).installed; });
  return names;
}

std::optional<std::string> Facts::file(const std::string& path) const {
  const auto found = files.find(path);
  return found == files.end() ? std::nullopt : std::optional(found->second);
}

Names Facts::lines(const std::string& path) const {
  return split_lines(file(path).value_or(""));
}

std::vector<Effect> probes(const Desired& desired) {
  std::vector<Effect> all{probe_consul_data(), ListDirectory{.path = "/run/cloud-init"}};
  for (std::string& path : observed_files(desired)) all.emplace_back(ReadFile{std::move(path)});
  if (desired.backend == Backend::Apt) {
    all.emplace_back(query_dpkg("${db:Status-Abbrev}|${Package}|${Version}\\n"));
    all.emplace_back(ListDirectory{.path = "/var/lib/dpkg/updates"});
    all.emplace_back(RunTool{
        .argv = {"find", kListStampPath, "-mmin", "-" + std::to_string(kPackageListMinutes)}});
    if (!desired.extra.empty()) all.emplace_back(query_dpkg("${db:Status-Status} ${Provides}\\n"));
    return all;
  }
  all.emplace_back(RunTool{.argv = {"rpm", "--query", "--all", "--nodigest", "--nosignature",
                                    "--queryformat", "%{NAME}|%{VERSION}-%{RELEASE}|%{ARCH}\\n"}});
  const Names wanted = tools_and_extra(desired);
  if (wanted.empty()) return all;
  RunTool provides{.argv = {"rpm", "--query", "--whatprovides"}};
  provides.argv.insert(provides.argv.end(), wanted.begin(), wanted.end());
  all.emplace_back(std::move(provides));
  return all;
}

Result<Facts> read(const Desired& desired, std::span<const EffectResult> results) {
  const Names paths = observed_files(desired);
  const auto manager = results.subspan(FirstFileAt + paths.size());
  ASSIGN_OR_RETURN(auto facts, desired.backend == Backend::Apt
                                   ? read_apt(desired.extra, manager)
                                   : read_rpm(tools_and_extra(desired), manager));
  facts.joined_quorum = has_joined_quorum(results[ConsulDataAt]);
  facts.cloud_init_running = is_cloud_init_running(results[CloudInitAt]);
  for (std::size_t i = 0; i < paths.size(); ++i) {
    ASSIGN_OR_RETURN(auto text, file_text(results[FirstFileAt + i]));
    if (text) facts.files[paths[i]] = std::move(*text);
  }
  for (const auto& name : parse_excludes(facts.file(config_path(desired.backend)).value_or("")))
    facts.packages[name].held = true;
  return facts;
}

Result<std::map<std::string, Package>> parse_dpkg(std::string_view text) {
  std::map<std::string, Package> packages;
  for (const std::string& line : split_lines(text)) {
    const Names fields = split(line, '|');
    // The three letters are the desired action, the status and the error flag (blank if none).
    if (fields.size() < 2 || fields[0].size() < 2) {
      return Error{Code::Corrupt, "unexpected dpkg-query output: " + line.substr(0, 60)};
    }
    const bool reinstall = line[2] == 'R';
    packages[fields[1]] = {.installed = line[1] == 'i' && !reinstall,
                           .held = line[0] == 'h',
                           .broken = reinstall || contains("HUFWt", line.substr(1, 1)),
                           .version = fields.size() > 2 ? fields[2] : ""};
  }
  if (packages.empty()) return Error{Code::Corrupt, "dpkg-query listed no packages"};
  return packages;
}

Result<void> check_rpm_database(const ToolResult& rpm) {
  if (!contains(rpm.err, "cannot open Packages")) return {};
  return Error{Code::Unavailable,
               "rpm cannot open its database; run `rm -f /var/lib/rpm/__db.*` and then "
               "`rpm --rebuilddb` on the node",
               Reason::RpmDatabaseCorrupt};
}

std::map<std::string, Package> parse_rpm(std::string_view text) {
  std::map<std::string, Package> packages;
  for (const std::string& line : split_lines(text)) {
    if (line.empty() || contains(line, " ")) continue;
    Names fields = split(line, '|');
    fields.resize(3);
    const std::string& name = fields[0];
    const Package package{.installed = true, .version = fields[1]};
    packages[name] = package;
    if (name == "gpg-pubkey") packages[name + "-" + fields[1]] = package;
    if (name.starts_with("kernel")) packages[name + "-" + fields[1] + "." + fields[2]] = package;
  }
  return packages;
}

}  // namespace skep::agent::packages
