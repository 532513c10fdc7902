#include "agent/reconcilers/host/packages/facts.h"

#include <algorithm>

#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent::packages {
namespace {

/// A package list younger than this is not fetched again.
constexpr int kPackageListMinutes = 30;

enum AptProbeIndex : std::size_t {
  DpkgAt,
  JournalAt,
  StampAt,
  InitramfsAt,
  AptDropInAt,
  AptRecordAt
};
enum RpmProbeIndex : std::size_t {
  RpmAt,
  ConfigAt,
  RpmDropInAt,
  RpmRecordAt,
  AvailableAt,
  RepositoryFileAt
};

Result<Facts> read_apt(std::span<const EffectResult> results) {
  Facts facts;
  auto listed = tool_output(results[DpkgAt]);
  if (!listed) return std::move(listed).error().within("dpkg-query");
  auto known = parse_dpkg(*listed);
  if (!known) return std::move(known).error();
  facts.packages = std::move(*known);
  auto journal = as<DirectoryListing>(results[JournalAt]);
  if (!journal) return std::move(journal).error().within("/var/lib/dpkg/updates");
  const auto names = journal->names.value_or(std::vector<std::string>{});
  facts.interrupted = std::any_of(names.begin(), names.end(), is_digits);
  auto stamp = as<ToolResult>(results[StampAt]);
  if (!stamp) return std::move(stamp).error().within("find");
  facts.list_is_fresh = !stamp->out.empty();
  auto initramfs = file_text(results[InitramfsAt]);
  if (!initramfs) return std::move(initramfs).error();
  facts.initramfs = std::move(*initramfs);
  auto drop_in = file_text(results[AptDropInAt]);
  if (!drop_in) return std::move(drop_in).error();
  facts.drop_in = std::move(*drop_in);
  auto install_record = file_text(results[AptRecordAt]);
  if (!install_record) return std::move(install_record).error();
  facts.install_record = install_record->value_or("");
  return facts;
}

Result<Facts> read_dnf(std::span<const EffectResult> results) {
  Facts facts;
  // rpm's exit status is the number of missing packages, so a nonzero status is not an error.
  auto listed = as<ToolResult>(results[RpmAt]);
  if (!listed) return std::move(listed).error().within("rpm");
  if (auto opened = check_rpm_database(*listed); !opened) return std::move(opened).error();
  facts.packages = parse_rpm(listed->out);
  auto config = file_text(results[ConfigAt]);
  if (!config) return std::move(config).error();
  facts.config = std::move(*config);
  // A package counts as held if it is excluded from upgrades.
  for (const std::string& line : split_lines(facts.config.value_or(""))) {
    const auto equals = line.find('=');
    if (equals == std::string::npos || !line.starts_with("exclude")) continue;
    for (const auto& name : split_fields(std::string_view(line).substr(equals + 1))) {
      if (facts.packages.contains(name)) facts.packages[name].held = true;
    }
  }
  auto drop_in = file_text(results[RpmDropInAt]);
  if (!drop_in) return std::move(drop_in).error();
  facts.drop_in = std::move(*drop_in);
  auto install_record = file_text(results[RpmRecordAt]);
  if (!install_record) return std::move(install_record).error();
  facts.install_record = install_record->value_or("");
  if (results.size() <= AvailableAt) return facts;
  auto available = as<ToolResult>(results[AvailableAt]);
  if (!available) return std::move(available).error().within("query the package repositories");
  auto repository_file = file_text(results[RepositoryFileAt]);
  if (!repository_file) return std::move(repository_file).error();
  facts.has_docker_repository = available->status == 0 || *repository_file;
  return facts;
}

}  // namespace

const char* config_path(Backend backend) {
  return backend == Backend::Yum ? "/etc/yum.conf" : "/etc/dnf/dnf.conf";
}

std::vector<Effect> probes(Backend backend, const std::vector<std::string>& names) {
  if (backend == Backend::Apt) {
    return {RunTool{.argv = {"dpkg-query", "--show", "--showformat",
                             "${db:Status-Abbrev}|${Package}\\n"}},
            ListDirectory{.path = "/var/lib/dpkg/updates"},
            RunTool{.argv = {"find", kListStampPath, "-mmin",
                             "-" + std::to_string(kPackageListMinutes)}},
            ReadFile{.path = kInitramfsPath},
            ReadFile{.path = kDropInPath},
            ReadFile{.path = kInstallRecordPath}};
  }
  RunTool query{.argv = {"rpm", "--query", "--queryformat", "%{NAME}\\n"}};
  query.argv.insert(query.argv.end(), names.begin(), names.end());
  return {std::move(query), ReadFile{.path = config_path(backend)}, ReadFile{.path = kDropInPath},
          ReadFile{.path = kInstallRecordPath}};
}

std::vector<Effect> repository_probes(Backend backend, const std::string& name) {
  const bool yum = backend == Backend::Yum;
  return {RunTool{.argv = {yum ? "yum" : "dnf", "list", yum ? "available" : "--available",
                           "--assumeyes", name},
                  .timeout = kInstallTimeout,
                  .idle_timeout = kInstallIdleTimeout},
          ReadFile{.path = kDockerRepositoryPath}};
}

Result<Facts> read(Backend backend, std::span<const EffectResult> results) {
  return backend == Backend::Apt ? read_apt(results) : read_dnf(results);
}

Result<std::map<std::string, Package>> parse_dpkg(std::string_view text) {
  std::map<std::string, Package> packages;
  for (const std::string& line : split_lines(text)) {
    const auto bar = line.find('|');
    // The three letters are the desired action, the status and the error flag (blank if none).
    if (bar == std::string::npos || bar < 2) {
      return Error{Code::Corrupt, "unexpected dpkg-query output: " + line.substr(0, 60)};
    }
    const char status = line[1];
    const bool reinstall = bar > 2 && line[2] == 'R';
    Package package;
    package.installed = status == 'i' && !reinstall;
    package.held = line[0] == 'h';
    package.broken = reinstall || status == 'H' || status == 'U' || status == 'F' ||
                     status == 'W' || status == 't';
    packages[line.substr(bar + 1)] = package;
  }
  if (packages.empty()) return Error{Code::Corrupt, "dpkg-query listed no packages"};
  return packages;
}

Result<void> check_rpm_database(const ToolResult& rpm) {
  if (rpm.err.find("cannot open Packages") == std::string::npos) return {};
  return Error{Code::Unavailable,
               "rpm cannot open its database; run `rm -f /var/lib/rpm/__db.*` and then "
               "`rpm --rebuilddb` on the node",
               Reason::RpmDatabaseCorrupt};
}

std::map<std::string, Package> parse_rpm(std::string_view text) {
  std::map<std::string, Package> packages;
  for (const std::string& line : split_lines(text)) {
    const auto fields = split_fields(line);
    if (fields.size() == 1) packages[fields[0]] = {.installed = true};
  }
  return packages;
}

}  // namespace skep::agent::packages
