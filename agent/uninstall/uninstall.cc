#include "agent/uninstall/uninstall.h"

#include "agent/reconcilers/docker/engine/reconciler.h"
#include "agent/uninstall/steps.h"
#include "common/explanation.h"
#include "common/reasons/agent.h"
#include "protocol/encoding/codec.h"
#include "protocol/encoding/state_file.h"

namespace skep::agent::uninstall {
namespace {

/// What the agent has stored. A half-finished bring-up or uninstallation has only a part of it.
struct Records {
  protocol::PersistentState state;
  std::optional<protocol::NodeSpec> spec;
  std::optional<Claim> claim;
  std::optional<Baseline> baseline;
};

Records read_records(Host& host) {
  Records records{.baseline = read_baseline(host)};
  if (const auto text = host.read(protocol::kStatePath))
    records.state = host.value_of(protocol::decode_state(*text));
  if (const auto text = host.read(protocol::kSpecPath))
    records.spec = host.value_of(protocol::decode_node_spec(*text));
  if (const auto text = host.read(kClaimPath)) records.claim = host.value_of(decode_claim(*text));
  return records;
}

void check_owner(Host& host, const Records& records, const Options& options) {
  const Explanation explanation{
      .cause = "Another coordinator manages this host. Nothing was changed on it.",
      .fix = {"Run `skep uninstall` in the directory that has its current ledger (.skep)."}};
  for (const ClusterId& owner : {records.state.cluster, records.claim.value_or(Claim{}).cluster}) {
    if (owner.empty() || owner == options.cluster) continue;
    host.fail(refusal(Reason::WrongCluster, "it belongs to cluster " + owner.value, explanation));
  }
  if (records.state.term > options.term)
    host.fail(refusal(Reason::StaleTerm, "a newer coordinator has taken it over", explanation));
}

/// A host that was replaced while it was off still has the spec of a running member.
protocol::NodeSpec as_teardown(protocol::NodeSpec spec) {
  spec.down = spec.galera.stopped = true;
  spec.purge = spec.wipe_data = spec.leave = spec.galera.run = false;
  return spec;
}

/// Undoes the work of the reconcilers, except for installing packages and formatting the disk.
void undo_spec(Host& host, const Records& records, const Options& options) {
  Context context{
      .spec = as_teardown(*records.spec), .host = options.facts, .persistent_state = records.state};
  const bool used_docker = records.claim && records.claim->step(kMountStep) == Progress::Done;
  // The containers were lost with the disk, so Docker need not run to remove them.
  if (used_docker && !find_disk(host, *records.claim))
    host.converge(engine::EngineReconciler(context));
  for (const auto& reconciler : options.registry(context)) host.converge(*reconciler);

  // With `purge`, the engine's teardown would remove packages that the next steps need.
  context.spec.purge = true;
  for (const auto& reconciler : options.registry(context)) {
    if (reconciler->name() != protocol::reconciler::kEngine) host.converge(*reconciler);
  }
  if (used_docker && records.baseline) restore_network(host, *records.baseline);
  if (records.claim) release_volumes(host, *records.claim, context.spec.disk);
  if (records.baseline) restore_identity(host, *records.baseline, context.spec);
  host.change("remove the node's spec", RemoveFile{.path = protocol::kSpecPath});
}

}  // namespace

Result<protocol::UninstallReport> uninstall_host(Host& host, const Options& options) {
  check_owner(host, read_records(host), options);
  stop_agent(host);
  const Records records = read_records(host);  // The agent may have changed them until now.
  if (host.error()) return *host.error();
  if (records.spec) undo_spec(host, records, options);

  protocol::UninstallReport report;
  if (records.claim && !records.claim->steps.empty()) {
    report = options.wipe_data ? erase_disk(host, *records.claim) : keep_disk(host, *records.claim);
  } else {
    host.remove(kClaimPath);  // Nothing was written to the disk.
  }
  report.kept_packages = remove_packages(host, options.facts);
  if (records.baseline) {
    remove_leftovers(host, *records.baseline);
    restore_units(host, *records.baseline);
  }
  remove_service_users(host);
  remove_agent(host);
  if (host.error()) return *host.error();
  return report;
}

}  // namespace skep::agent::uninstall
