#include "agent/reconcilers/host/packages/removal.h"

#include "agent/effects/results.h"
#include "agent/reconcilers/host/packages/commands.h"
#include "agent/reconcilers/host/packages/facts.h"
#include "agent/reconcilers/host/packages/paths.h"
#include "common/strings.h"

namespace skep::agent::packages {
namespace {

enum class Removability : std::uint8_t { Removable, Needed, Absent };

/// dpkg and rpm refuse to remove a package that another depends on, whereas apt and dnf would
/// remove both. Never use `dpkg --purge`: it makes docker.io empty /var/lib/docker.
RunTool removal_command(Backend backend, const std::vector<std::string>& names, bool dry_run) {
  const bool dpkg = backend == Backend::Apt;
  std::vector<std::string> argv{dpkg ? "dpkg" : "rpm"};
  if (dry_run) argv.emplace_back(dpkg ? "--simulate" : "--test");
  argv.emplace_back(dpkg ? "--remove" : "--erase");
  argv.insert(argv.end(), names.begin(), names.end());
  return package_tool(std::move(argv));
}

Change removal_of(Backend backend, const std::vector<std::string>& names) {
  return {.description = "remove " + join(names, " "),
          .effect = removal_command(backend, names, /*dry_run=*/false)};
}

/// A single command would always fail if another package needs either one of two.
Change removal_one_by_one(Backend backend, const std::vector<std::string>& names) {
  Change change{.description = "remove " + join(names, " "),
                .effect = removal_command(backend, {names.front()}, /*dry_run=*/false)};
  for (const std::string& name : std::span(names).subspan(1))
    change.followed_by.emplace_back(removal_command(backend, {name}, /*dry_run=*/false));
  return change;
}

Result<Removability> read_dry_run(const EffectResult& dry_run) {
  ASSIGN_OR_RETURN(auto tool, as<ToolResult>(dry_run));
  RETURN_IF_ERROR(check_rpm_database(tool));
  // rpm keeps one modules package per kernel and refuses to remove them by their common name.
  for (const char* obstacle : {"dependenc", "specifies multiple", "should not be removed"}) {
    if (tool.status != 0 && contains(tool.err, obstacle)) return Removability::Needed;
  }
  // For a package that is not installed, dpkg succeeds with a warning and rpm fails.
  if (contains(tool.err, "ignoring request") || contains(tool.err, "is not installed"))
    return Removability::Absent;
  if (tool.status == 0) return Removability::Removable;
  return tool_output(dry_run).error();
}

}  // namespace

std::vector<std::string> RemovalReconciler::candidates(
    std::span<const EffectResult> results) const {
  std::vector<std::string> names = split_lines(file_text(results[0]).value_or("").value_or(""));
  // Removing the package would stop a firewall that the operator has set up with it.
  const auto firewall = as<UnitStatus>(results[2]);
  if (!firewall || firewall->enabled || firewall->active == "active") std::erase(names, "nftables");
  std::erase_if(names, [&](const std::string& package) { return contains(retained_, package); });
  return names;
}

std::vector<Effect> RemovalReconciler::probes() const {
  return {ReadFile{.path = kInstallRecordPath}, ReadFile{.path = kDropInPath},
          InspectUnit{"nftables.service"}};
}

std::vector<Effect> RemovalReconciler::follow_up_probes(
    std::span<const EffectResult> results) const {
  const auto names = candidates(results);
  std::vector<Effect> all;
  all.reserve(names.size() + 1);
  for (const std::string& package : names)
    all.emplace_back(removal_command(backend_, {package}, /*dry_run=*/true));
  if (!names.empty()) all.emplace_back(removal_command(backend_, names, /*dry_run=*/true));
  return all;
}

Result<Decision> RemovalReconciler::decide(std::span<const EffectResult> results) const {
  ASSIGN_OR_RETURN(const auto record, file_text(results[0]));
  if (!record) return Satisfied{};
  const auto names = candidates(results);
  const auto dry_runs = results.last(names.size() + 1);
  // This is faster, and the only way for packages that depend on each other.
  if (!names.empty() &&
      read_dry_run(dry_runs.back()).value_or(Removability::Needed) == Removability::Removable) {
    return removal_of(backend_, names);
  }
  std::vector<std::string> remaining = split_lines(*record);
  std::vector<std::string> removable;
  for (std::size_t i = 0; i < names.size(); ++i) {
    auto found = read_dry_run(dry_runs[i]);
    if (!found)
      return std::move(found).error().within("check whether " + names[i] + " can be removed");
    if (*found == Removability::Removable) removable.push_back(names[i]);
    // A Docker that other packages need belongs to the host from now on.
    if (*found == Removability::Absent || names[i] == "docker.io" || names[i] == "docker-ce")
      std::erase(remaining, names[i]);
  }
  if (!removable.empty()) return removal_one_by_one(backend_, removable);
  ASSIGN_OR_RETURN(const auto drop_in, file_text(results[1]));
  // The drop-in would prevent a Docker that is installed later from starting.
  if (drop_in) {
    return Change{.description = "remove the drop-in for docker.service",
                  .effect = RemoveFile{.path = kDropInPath}};
  }
  const std::string text = remaining.empty() ? "" : join(remaining, "\n") + "\n";
  if (text == *record) return Satisfied{};
  return Change{.description = "update the record of installed packages",
                .effect = ReplaceFile{.path = kInstallRecordPath, .text = text}};
}

}  // namespace skep::agent::packages
