#include "agent/reconcilers/host/packages/preview.h"

#include <algorithm>

#include "agent/effects/results.h"
#include "agent/reconcilers/host/packages/cluster_store.h"
#include "agent/reconcilers/host/packages/commands.h"
#include "agent/reconcilers/host/packages/failure.h"
#include "agent/reconcilers/host/packages/kernel.h"
#include "agent/reconcilers/host/packages/records.h"
#include "agent/reconcilers/host/packages/repository.h"
#include "agent/reconcilers/host/packages/version.h"
#include "common/reasons/host.h"
#include "common/strings.h"

namespace skep::agent::packages {
namespace {

constexpr std::size_t kPreviewProbeCount = 2;
constexpr std::size_t kMaxListedVersions = 12;

/// Parses "docker-ce.x86_64 3:27.5.1-1.el9 REPO" or "docker.io | 26.1.5+dfsg1-9 | URL". The newest
/// version comes first.
Names parse_versions(std::string text, const std::string& package) {
  std::erase(text, '|');
  Names versions;
  for (const std::string& line : split_lines(text)) {
    const Names fields = split_fields(line);
    if (fields.size() < 2 || !(fields[0] + ".").starts_with(package + ".")) continue;
    const std::string version = upstream_version(fields[1]);
    if (!version.empty() && !contains(versions, version)) versions.push_back(version);
  }
  std::sort(versions.rbegin(), versions.rend(), is_older_version);
  return versions;
}

Error version_unavailable(const Desired& desired, const std::string& wanted, Names offered) {
  if (desired.needs_cluster_store) {
    const std::string oldest = offered.back();
    std::erase_if(offered, protocol::is_too_new_for_classic);
    if (offered.empty()) return no_classic_engine("the oldest available version is " + oldest);
  }
  offered.resize(std::min(offered.size(), kMaxListedVersions));
  return {Code::Unavailable,
          "no package repository has Docker " + wanted,
          Reason::EngineVersionUnavailable,
          {.cause = wanted == desired.engine_version
                        ? "engine.version in skep.yaml asks for this version."
                        : "The cluster is pinned to the version that its nodes were set up with.",
           .evidence = {"available versions: " + join(offered, ", ")},
           .fix = {"Set engine.version to one of these and run `skep up`. Serving nodes then "
                   "change to it one at a time.",
                   "Or set engine.repository to a mirror that has " + wanted + "."}}};
}

/// `offered` lists the Docker versions that the host's repositories have.
Result<Decision> handle_failed_preview(const Facts& facts, const Desired& desired,
                                       const Transaction& transaction, const ToolResult& result,
                                       const Names& offered) {
  const Diagnosis diagnosis = diagnose(desired, result);
  if (diagnosis.recheck_after) return to_wait(diagnosis);
  const Names unknown = unknown_packages(result);
  const auto is_unknown = [&](std::string_view prefix) {
    return std::ranges::any_of(unknown, [&](const auto& name) { return name.starts_with(prefix); });
  };
  const bool lacks_docker = transaction.installs_docker && is_unknown(transaction.docker.daemon());
  // Docker's repository is added only now, so that a host with its own source of Docker keeps it.
  if (lacks_docker && offered.empty() && transaction.docker.docker_ce) {
    if (auto change = define_repository(facts, desired)) return *std::move(change);
  }
  if (diagnosis.error.reason != Reason::PackageUnavailable) return diagnosis.error;
  if (lacks_docker && !offered.empty() && !transaction.docker_version.empty())
    return version_unavailable(desired, transaction.docker_version, offered);
  if (!is_unknown(kExtraModulesPackage)) return diagnosis.error;
  return Error{Code::Unavailable, diagnosis.error.message, Reason::KernelModuleMissing,
               explain_missing_modules(desired)};
}

/// A partly installed package either predates Skep or is already recorded.
Names new_packages(const Facts& facts, const Transaction& transaction, Names names) {
  std::erase_if(names, [&](const std::string& name) {
    const Package package = facts.package(name);
    return package.installed || package.broken || name == kExtraModulesPackage;
  });
  for (const std::string& name : transaction.names) {
    if (name.starts_with(kExtraModulesPackage)) names.push_back(name);
  }
  return names;
}

}  // namespace

bool is_previewed(const Facts& facts, const Transaction& transaction) {
  return facts.file(kPreviewedPath) == transaction.describe();
}

std::vector<Effect> preview_probes(const Facts& facts, const Desired& desired,
                                   const Transaction& transaction) {
  std::vector<Effect> all{list_versions(desired.backend, transaction.docker.daemon()),
                          transaction_command(facts, desired, transaction, Mode::Preview)};
  for (Effect& probe : all) use_proxy(desired.proxy, probe);
  return all;
}

Result<Decision> accept_preview(const Facts& facts, const Desired& desired,
                                const Transaction& transaction,
                                std::span<const EffectResult> results) {
  const auto own = results.last(kPreviewProbeCount);
  const auto listed = as<ToolResult>(own[0]);
  const auto result = listed ? as<ToolResult>(own[1]) : listed;
  if (!result) return Error(result.error()).within("query the package repositories");
  // dnf and yum exit with an error when their question is answered with no.
  const bool resolved = desired.backend == Backend::Apt
                            ? result->status == 0
                            : contains(result->out, "Transaction Summary");
  const Names offered = parse_versions(listed->out, transaction.docker.daemon());
  if (!resolved) return handle_failed_preview(facts, desired, transaction, *result, offered);
  if (transaction.installs_docker) {
    const bool newest = transaction.docker_version.empty() && !offered.empty();
    RETURN_IF_ERROR(check_driver_support(facts, desired,
                                         newest ? offered.front() : transaction.docker_version));
  }
  const Preview preview = parse_preview(result->out);
  if (!preview.removed.empty())
    return conflict_error(facts, desired, preview.removed, join(transaction.names, " "));

  Change change{.description = "record the packages that Skep installs",
                .effect = add_to_record(facts, kInstallRecordPath,
                                        new_packages(facts, transaction, preview.installed))};
  if (desired.backend != Backend::Apt && !facts.file(kEarlierKeysPath))
    change.followed_by.emplace_back(add_to_record(facts, kEarlierKeysPath, signing_keys(facts)));
  // Download before asking for a permit, so that a mirror cannot keep a drained node waiting.
  if (!transaction.replaced_version.empty()) {
    change.description = "download Docker " + transaction.docker_version;
    change.followed_by.emplace_back(
        transaction_command(facts, desired, transaction, Mode::Download));
  }
  change.followed_by.emplace_back(ReplaceFile{kPreviewedPath, transaction.describe()});
  return change;
}

Preview parse_preview(const std::string& text) {
  Preview preview;
  bool installing = false;
  for (const std::string& line : split_lines(text)) {
    const Names fields = split_fields(line);
    if (fields.empty()) continue;
    if (fields.size() > 1 && fields[0] == "Inst") preview.installed.push_back(fields[1]);
    if (fields.size() > 1 && fields[0] == "Remv") preview.removed.push_back(fields[1]);
    // A table has headings, rows that are indented by one space, and rows' continuations.
    const std::size_t indent = line.find_first_not_of(' ');
    if (indent == 0) installing = line.starts_with("Installing");
    if (indent == 1 && installing) preview.installed.push_back(fields[0]);
  }
  return preview;
}

}  // namespace skep::agent::packages
