#include "coordinator/state/state_saver.h"

#include <utility>

#include "common/explanation.h"
#include "common/files.h"
#include "common/log.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/state/sealing.h"
#include "coordinator/state/transfer.h"

namespace skep::coordinator {
namespace {

constexpr Duration kStateCheckInterval{30'000};
constexpr Duration kFinalDeliveryTimeout{5'000};
constexpr std::size_t kSavedEvents = 1'000;
constexpr const char* kSavedDigestFile = "/saved-state.sha256";

/// Includes the date, because a node can be lost before it has uploaded the state.
std::string daily_digest(const StateFile& state) {
  return lasting_digest(state) + " " +
         format_rfc3339(std::chrono::floor<std::chrono::days>(state.at));
}

std::vector<NodeConfig> state_recipients(const View& view, const Config& roster) {
  std::vector<NodeConfig> nodes;
  for (const NodeView& node : view.nodes) {
    const NodeConfig* machine = find_in_roster(roster.nodes, node.name);
    if (machine != nullptr && !node.arbitrator && node.stage == protocol::Stage::Serving &&
        node.condition == NodeCondition::None && node.maintenance == Maintenance::None) {
      nodes.push_back(*machine);
    }
  }
  return nodes;
}

void log_unsaved_state(const Result<void>& result) {
  if (!result) log::warn("state_not_saved", {{"error", one_line(result.error())}});
}

}  // namespace

StateSaver::StateSaver(const Config& config, std::string directory, const Ledger& ledger,
                       Deliver deliver)
    : config_(config),
      directory_(std::move(directory)),
      ledger_(ledger),
      deliver_(std::move(deliver)) {}

void StateSaver::observe(const View& view, Now now) {
  checked_at_ = checked_at_.value_or(now.tick);
  if (now.tick - *checked_at_ < kStateCheckInterval || !await_delivery(Duration{0})) return;
  checked_at_ = now.tick;
  log_unsaved_state(deliver_if_changed(view, now.utc));
}

void StateSaver::finish(const View& view, Now now) {
  if (view.interrupted || !await_delivery(kFinalDeliveryTimeout)) return;
  log_unsaved_state(deliver_if_changed(view, now.utc));
  await_delivery(kFinalDeliveryTimeout);
}

bool StateSaver::await_delivery(Duration timeout) {
  if (!delivery_.valid()) return true;
  if (delivery_.wait_for(timeout) != std::future_status::ready) return false;
  log_unsaved_state(delivery_.get());
  return true;
}

Result<void> StateSaver::deliver_if_changed(const View& view, Utc now) {
  if (!config_.backup.enabled) return {};
  const auto nodes = state_recipients(view, resolve_roster(config_, ledger_.facts()));
  ASSIGN_OR_RETURN(const auto key, read_file(directory_ + kSealingKeyFile));
  if (!key || nodes.empty()) return {};
  ASSIGN_OR_RETURN(auto state, export_state(directory_, view.cluster, ledger_, now, 0));
  const std::string digest = daily_digest(state);
  if (const auto saved = read_file(directory_ + kSavedDigestFile); saved && *saved == digest) {
    return {};
  }
  state.events = ledger_.events({}, kSavedEvents);
  ASSIGN_OR_RETURN(auto sealed, seal_state(state, Secret(*key)));
  delivery_ = std::async(std::launch::async, [this, nodes, digest, box = std::move(sealed)] {
    Result<void> delivered;
    for (const NodeConfig& node : nodes) {
      delivered = deliver_(node, box, cancel_);
      if (delivered || cancel_) break;
    }
    return delivered ? replace_file(directory_ + kSavedDigestFile, digest) : delivered;
  });
  return {};
}

}  // namespace skep::coordinator
