#include "agent/reconcilers/host/packages/transaction.h"

#include <algorithm>

#include "agent/reconcilers/host/packages/commands.h"
#include "agent/reconcilers/host/packages/kernel.h"
#include "agent/reconcilers/host/packages/repository.h"
#include "agent/reconcilers/host/packages/version.h"
#include "agent/reconcilers/shared/disk_claim.h"
#include "common/strings.h"

namespace skep::agent::packages {
namespace {

/// The pinned version narrows down a configured series, but does not contradict it.
std::string version_to_install(const Desired& desired) {
  std::string wanted = desired.engine_version;
  if (wanted.empty() && desired.needs_cluster_store) wanted = protocol::kLastClassicEngine;
  const bool pin_applies = wanted.empty() || matches_version(desired.pinned_version, wanted);
  return pin_applies ? desired.pinned_version : wanted;
}

/// A Docker that Skep did not install may run other containers until the node has joined.
bool may_replace_docker(const Facts& facts, const Desired& desired, const std::string& daemon) {
  return desired.changes_joined_node ||
         (!facts.joined_quorum && contains(facts.lines(kInstallRecordPath), daemon));
}

/// Returns false while the disk works without the missing packages, so that the node does not wait
/// for a mirror.
bool disk_needs_packages(const Facts& facts, const Desired& desired) {
  const auto claim = decode_claim(facts.file(kClaimPath).value_or(""));
  if (!claim || claim->unwiped) return true;
  if (!claim->encrypted || desired.encryption.empty()) return false;
  const bool has_key_file =
      std::ranges::count(claim->keys, DiskKey::Kind::File, &DiskKey::kind) > 0;
  return !has_key_file || !facts.package(desired.encryption.front()).installed;
}

/// Returns the argument that selects the newest build of the transaction's Docker version.
std::string select_package(const std::string& name, const Transaction& transaction,
                           Backend backend) {
  const std::string& version = transaction.docker_version;
  if (version.empty() || !contains(transaction.docker.versioned, name)) return name;
  if (backend != Backend::Apt)
    return name + "-" + version + (std::ranges::count(version, '.') < 2 ? ".*" : "");
  // apt needs docker-ce's epoch, and drops one final asterisk before it applies a pattern.
  return name + (transaction.docker.docker_ce ? "=*:" : "=") + version + "[.+~-]**";
}

RunTool apt_install(const Transaction& transaction, Mode mode) {
  RunTool tool = apt_get({"--no-install-recommends"});
  if (mode == Mode::Preview) tool.argv.insert(tool.argv.begin() + 1, "--simulate");
  if (mode != Mode::Preview) tool.argv.emplace_back("--no-remove");
  if (mode == Mode::Download) tool.argv.emplace_back("--download-only");
  if (transaction.installs_docker) tool.argv.emplace_back("--allow-change-held-packages");
  if (!transaction.replaced_version.empty())
    tool.argv.insert(tool.argv.end(), {"--allow-downgrades", ignore_holds(Backend::Apt)});
  tool.argv.emplace_back("install");
  return tool;
}

RunTool rpm_install(const Facts& facts, Backend backend, const Transaction& transaction,
                    Mode mode) {
  const bool yum = backend == Backend::Yum;
  const bool downgrade = is_older_version(transaction.docker_version, transaction.replaced_version);
  Names arguments{
      mode == Mode::Preview ? "--assumeno" : "--assumeyes",
      yum && downgrade ? "downgrade" : "install",
      yum ? "--setopt=skip_missing_names_on_install=0" : "--setopt=install_weak_deps=False"};
  if (mode == Mode::Download) arguments.emplace_back("--downloadonly");
  if (transaction.installs_docker) {
    arguments.push_back(ignore_holds(backend));
    if (facts.file(repository_path(backend)))
      arguments.push_back(std::string("--setopt=") + kRepositoryId + ".skip_if_unavailable=0");
  }
  return dnf_or_yum(backend, arguments);
}

}  // namespace

std::string Transaction::describe() const {
  if (!replaced_version.empty())
    return "change Docker from version " + replaced_version + " to " + docker_version;
  const bool has_version = installs_docker && !docker_version.empty();
  return "install " + join(names, " ") + (has_version ? " (Docker " + docker_version + ")" : "");
}

std::optional<Transaction> next_transaction(const Facts& facts, const Desired& desired) {
  Transaction next{.docker = docker_packages(facts, desired)};
  const auto add_missing = [&](const Names& names) {
    for (const std::string& name : names) {
      const bool present = facts.package(name).installed || contains(facts.provided, name);
      if (!present && !contains(next.names, name)) next.names.push_back(name);
    }
  };
  const std::string installed = installed_docker_version(facts, desired);
  next.docker_version = installed.empty() ? version_to_install(desired) : installed;
  add_missing(next.docker.versioned);
  next.installs_docker = !next.names.empty();
  add_missing(desired.tools);
  if (desired.changes_joined_node || disk_needs_packages(facts, desired))
    add_missing(desired.encryption);
  add_missing(module_packages(facts, desired));
  next.essential = !next.names.empty();
  if (desired.firewall && (!facts.joined_quorum || desired.assigned)) add_missing({"nftables"});
  if (!facts.joined_quorum || desired.changes_joined_node) add_missing(desired.extra);
  if (!next.names.empty()) return next;

  if (desired.engine_version.empty() || matches_version(installed, desired.engine_version) ||
      !may_replace_docker(facts, desired, next.docker.daemon())) {
    return std::nullopt;
  }
  next.names = next.docker.versioned;
  next.installs_docker = true;
  next.docker_version = version_to_install(desired);
  next.replaced_version = installed;
  return next;
}

RunTool transaction_command(const Facts& facts, const Desired& desired,
                            const Transaction& transaction, Mode mode) {
  RunTool tool = desired.backend == Backend::Apt
                     ? apt_install(transaction, mode)
                     : rpm_install(facts, desired.backend, transaction, mode);
  for (const std::string& name : transaction.names)
    tool.argv.push_back(select_package(name, transaction, desired.backend));
  return tool;
}

}  // namespace skep::agent::packages
