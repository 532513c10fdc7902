#include "coordinator/core/image_delivery.h"

#include <utility>

#include "common/explanation.h"
#include "common/reasons/docker.h"
#include "coordinator/core/call_scheduler.h"
#include "coordinator/policy/bringup/gate_join.h"

namespace skep::coordinator {
namespace {

bool accepts_archives(const NodeState& node) {
  return node.phase == Phase::Online && node.machine && node.spec.sent && !node.spec.sent->down &&
         !node.spec.sent->paused && !node.spec.sent->image_sources.archives.empty();
}

bool needs_archives(const ClusterState& state, const NodeState& node) {
  const DeliveryState& delivery = node.delivery;
  const bool delivered = delivery.started_at && !delivery.error;
  const ReconcilerStatus* images = node.reconciler(protocol::reconciler::kImages);
  if (images != nullptr && images->report.findings.images.lacks_archive)
    return !delivered || images->observed_at > *delivery.started_at;
  return !delivered && !node.is_ready(protocol::reconciler::kImages) &&
         !is_member(state, node.name);
}

void start_delivery(RunState& run, NodeState& node) {
  node.delivery.calls.busy = true;
  node.delivery.started_at = run.now().tick;
  Machine machine = *node.machine;
  if (machine.host_key.empty()) machine.host_key = run.state().get(fact::kHostKey.of(node.name));
  run.emit(DeliverImages{std::move(machine), node.spec.sent->image_sources.archives});
}

}  // namespace

void start_image_deliveries(RunState& run) {
  if (!run.request().brings_up() && !run.request().maintains()) return;
  const Tick now = run.now().tick;
  for (NodeState& node : run.fleet().nodes) {
    DeliveryState& delivery = node.delivery;
    if (delivery.calls.busy) {
      // A slow upload is not a stall. It has a time limit of its own.
      if (awaits_image(node)) node.last_progress = node.last_ready_at = now;
    } else if (accepts_archives(node) && needs_archives(run.state(), node)) {
      if (now >= delivery.calls.retry_at) start_delivery(run, node);
    } else if (delivery.error) {
      delivery = {};
    }
  }
}

void on_images_delivered(RunState& run, const ImagesDelivered& event) {
  NodeState* node = run.fleet().find(event.node);
  if (node == nullptr) return;
  DeliveryState& delivery = node->delivery;
  if (event.copied) {
    delivery = {.started_at = delivery.started_at};
    for (const std::string& image : *event.copied)
      run.log_event(node->name, "", EventKind::ImageDelivered, "delivered " + image);
    return;
  }
  delivery.calls.busy = false;
  delivery.error = Error(event.copied.error()).within("cannot deliver the images");
  if (delivery.error->reason == Reason::None) {
    const std::string ssh = "skep ssh " + node->name.value;
    delivery.error->reason = Reason::ImageDeliveryFailed;
    delivery.error->explanation = {
        .cause = "Skep copies its images over SSH, and they need 300 MiB in /var/lib/skep.",
        .fix = {ssh + " -- df -h /var/lib/skep  # fix what this shows, then run `skep up`"}};
  }
  const std::string message = one_line(delivery.error->message);
  if (delivery.calls.message != message)
    run.log_event(node->name, "", EventKind::ImageDeliveryFailed, message);
  mark_call_failed(delivery.calls, node->name.value, message, run.now().tick);
}

}  // namespace skep::coordinator
