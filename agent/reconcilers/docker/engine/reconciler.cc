#include "agent/reconcilers/docker/engine/reconciler.h"

#include "agent/effects/results.h"
#include "agent/reconcilers/docker/engine/cluster_store.h"
#include "agent/reconcilers/docker/engine/drop_in.h"
#include "agent/reconcilers/docker/engine/rollback.h"
#include "common/strings.h"

namespace skep::agent::engine {
namespace {

constexpr std::uint16_t kTlsPort = 2376;

}  // namespace

EngineReconciler::EngineReconciler(const Context& context)
    : desired_{.node = context.spec.node.value,
               .address = context.spec.self().private_address,
               .docker_path = context.spec.disk.docker_path,
               .resolvers = context.spec.resolv.upstream,
               .engine = context.spec.engine,
               .in_container = context.host.virtualization == "systemd-nspawn",
               .down = context.spec.down,
               .hung = context.docker_hung,
               .restart = context.docker_restart,
               .environment = environment_file(context.spec),
               .uses_store = context.spec.consul.store.enabled,
               .may_reset_swarm = context.spec.swarm.may_reset} {}

std::vector<Effect> EngineReconciler::follow_up_probes(
    std::span<const EffectResult> results) const {
  const auto facts = read(results);
  if (!facts) return {};
  std::vector<Effect> more;
  if (const auto name = interface_for(facts->routes, desired_.address); !name.empty())
    more.emplace_back(ReadFile{.path = "/sys/class/net/" + name + "/mtu"});
  if (auto probe = complaint_probe(*facts, desired_)) more.emplace_back(std::move(*probe));
  if (auto probe = store_probe(*facts, desired_)) more.emplace_back(std::move(*probe));
  return more;
}

Reconciler::Evaluation EngineReconciler::evaluate(std::span<const EffectResult> results) const {
  auto facts = read(results);
  if (!facts) return {facts.error(), Findings{}};
  Findings found;
  if (facts->info) {
    found.engine = {.responsive = true,
                    .version = facts->info->version,
                    .storage_driver = facts->info->storage};
  }
  for (const EffectResult& result : results.subspan(probes().size())) {
    if (const auto mtu = file_text(result)) {
      found.engine.mtu = parse_leading_integer<std::uint32_t>(mtu->value_or("")).value_or(0);
    } else if (auto container = docker::read_container(result)) {
      facts->store_container = std::move(*container);
    } else {
      facts->complaint = read_complaint(result);
    }
  }
  return {engine::decide(*facts, desired_), std::move(found)};
}

std::vector<Effect> EngineReconciler::verification_probes() const {
  if (desired_.down) return {Dial{.address = desired_.address, .port = kTlsPort}};
  return {Dial{.address = desired_.address, .port = kTlsPort}, docker::get_info()};
}

Result<void> EngineReconciler::verify(std::span<const EffectResult> results) const {
  ASSIGN_OR_RETURN(auto dial_result, as<DialResult>(results[0]));
  const bool listening = dial_result.outcome == DialOutcome::Connected;
  if (listening == desired_.down) {
    return Error{Code::Unavailable,
                 "Docker's port 2376 on " + desired_.address +
                     (listening ? " is still open" : " is not reachable: " + dial_result.message)};
  }
  if (desired_.down) return {};
  ASSIGN_OR_RETURN(auto info, docker::read_info(results[1]));
  if (info.root == desired_.docker_path) return {};
  return Error{Code::Corrupt,
               "Docker's data root is " + info.root + " instead of " + desired_.docker_path};
}

}  // namespace skep::agent::engine
