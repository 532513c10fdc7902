#include "agent/reconcilers/erasure/reconciler.h"

#include <algorithm>
#include <iterator>

#include "agent/clients/docker.h"
#include "agent/effects/results.h"
#include "agent/reconcilers/erasure/scope.h"
#include "agent/reconcilers/erasure/shutdown.h"
#include "common/reasons/docker.h"
#include "common/strings.h"

namespace skep::agent::erasure {
namespace {

constexpr Duration kDeleteTimeout = 10min;
constexpr std::size_t kErasedAt = kShutdownProbeCount + kScopeProbeCount;
constexpr std::size_t kInterfacesAt = kErasedAt + 1;

RunTool slow_tool(std::vector<std::string> argv) {
  return {.argv = std::move(argv), .timeout = kDeleteTimeout, .idle_timeout = kDeleteTimeout};
}

RunTool delete_tree(const std::string& path) {
  return slow_tool({"rm", "-rf", "--one-file-system", path});
}

/// Requires at least one effect.
Change sequence(std::string description, std::vector<Effect> effects) {
  return {.description = std::move(description),
          .effect = effects.front(),
          .followed_by = {std::next(effects.begin()), effects.end()}};
}

Change unmount(const Scope& scope) {
  std::vector<Effect> effects;
  for (const std::string& target : scope.mounts) {
    // Otherwise, unmounting below a recursive bind mount would also unmount the originals.
    effects.emplace_back(RunTool{.argv = {"mount", "--make-rprivate", target}});
    effects.emplace_back(RunTool{.argv = {"umount", "--recursive", target}});
  }
  return sequence("unmount what Docker has left mounted", std::move(effects));
}

Change delete_docker_state(const Scope& scope) {
  std::vector<Effect> effects;
  for (const std::string& path : scope.docker) {
    // rm takes a subvolume for another file system. Each has inode 256 (btrfs-subvolume(8)).
    if (scope.btrfs) {
      effects.emplace_back(slow_tool({"find", path, "-depth", "-type", "d", "-inum", "256", "-exec",
                                      "btrfs", "subvolume", "delete", "{}", "+"}));
    }
    effects.emplace_back(delete_tree(path));
  }
  const std::string note =
      scope.kept.empty() ? "" : ", except the database's files in " + join(scope.kept, " and ");
  return sequence("erase Docker's state" + note, std::move(effects));
}

/// A new daemon adopts docker0, but the other bridges would keep their subnets in use.
bool is_abandoned_bridge(const std::string& name) {
  constexpr std::size_t kIdLength = 12;
  const std::string id = name.starts_with("br-") ? name.substr(3) : "";
  return name == "docker_gwbridge" ||
         (id.size() == kIdLength && parse_integer<std::uint64_t>(id, 16));
}

}  // namespace

std::vector<Effect> ErasureReconciler::probes() const {
  std::vector<Effect> all = shutdown_probes();
  std::ranges::move(scope_probes(disk_), std::back_inserter(all));
  all.emplace_back(ReadFile{kErasedPath});
  all.emplace_back(ListDirectory{"/sys/class/net"});
  return all;
}

std::vector<Effect> ErasureReconciler::follow_up_probes(
    std::span<const EffectResult> results) const {
  return container_probes(results);
}

Result<Decision> ErasureReconciler::next_step(std::span<const EffectResult> results) const {
  auto shutdown = next_shutdown_step(results, results.subspan(kInterfacesAt + 1));
  if (!shutdown || !std::holds_alternative<Satisfied>(*shutdown)) return shutdown;
  ASSIGN_OR_RETURN(const auto erased, file_text(results[kErasedAt]));
  if (parse_leading_integer<std::uint64_t>(erased.value_or("")) >= number_) return Satisfied{};

  ASSIGN_OR_RETURN(const auto scope, read_scope(results.subspan(kShutdownProbeCount), disk_));
  if (!scope.mounts.empty()) return unmount(scope);
  if (!scope.docker.empty()) return delete_docker_state(scope);
  ASSIGN_OR_RETURN(const auto interfaces, as<DirectoryListing>(results[kInterfacesAt]));
  for (const std::string& link : interfaces.names.value_or(std::vector<std::string>{})) {
    if (is_abandoned_bridge(link))
      return Change{"remove the bridge " + link, RunTool{.argv = {"ip", "link", "delete", link}}};
  }

  std::vector<Effect> effects;
  for (const std::string& path : scope.consul) effects.emplace_back(delete_tree(path));
  for (const std::string& path : records_) effects.emplace_back(RemoveFile{path});
  effects.emplace_back(RemoveFile{std::string(docker::kTaskPullMarkerPath)});
  // The deletions must reach both disks before the number does.
  for (const std::string& volume : {disk_.docker_path, std::string("/var/lib/skep")})
    effects.emplace_back(RemoveFile{std::string(docker::kPullMarkerPath), volume});
  effects.emplace_back(ReplaceFile{kErasedPath, std::to_string(number_) + "\n"});
  return sequence("erase Consul's state", std::move(effects));
}

Result<Decision> ErasureReconciler::decide(std::span<const EffectResult> results) const {
  const Explanation advice{
      .cause = "A process or a mount may be stuck. The database's files are not affected.",
      .fix = {"Remove the obstacle, or reboot the node: skep ssh " + node_.value + " -- reboot",
              "Then run `skep rebuild` again."}};
  auto decision = next_step(results);
  if (!decision && decision.error().reason == Reason::None)
    return Error{Code::Unavailable, decision.error().message, Reason::ErasureFailed, advice};
  if (auto* change = decision ? std::get_if<Change>(&*decision) : nullptr) {
    change->failure_reason = Reason::ErasureFailed;
    change->failure_explanation = advice;
  }
  return decision;
}

}  // namespace skep::agent::erasure
