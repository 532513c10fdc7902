#include "coordinator/model/nodes/transfer.h"

#include <algorithm>
#include <chrono>

namespace skep::coordinator {

std::optional<TransferView> transfer_progress(const Fleet& fleet, const NodeState& joiner) {
  if (joiner.phase != Phase::Online || !joiner.health) return std::nullopt;
  const protocol::GaleraTransfer& incoming = joiner.health->galera.transfer;
  if (!incoming.in_progress || incoming.payload.count == 0) return std::nullopt;

  // While the donor prepares its backup, only a few small files appear.
  const bool flowing = incoming.payload >= mib(1) && incoming.rate >= kib(16);
  TransferView view{.copied = incoming.payload, .rate = flowing ? incoming.rate : Bytes{}};
  Bytes total;
  for (const NodeState& node : fleet.nodes) {
    if (node.phase != Phase::Online || !node.health || !node.health->galera.answered) continue;
    const protocol::GaleraSample& member = node.health->galera;
    if (member.state.starts_with("Donor")) {
      view.donor = node.name;
      total = member.transfer.payload;
      break;
    }
    total = std::max(total, member.transfer.payload);
  }
  if (total.count == 0) return view;
  view.total = std::max(total, view.copied);
  if (view.rate.count == 0 || view.copied >= total) return view;

  // An estimate of more than a week means that the transfer has all but stalled.
  constexpr std::uint64_t kMaxEstimateSeconds = 604'800;
  const std::uint64_t seconds = (total.count - view.copied.count) / view.rate.count;
  if (seconds <= kMaxEstimateSeconds) view.remaining = std::chrono::seconds(seconds);
  return view;
}

}  // namespace skep::coordinator
