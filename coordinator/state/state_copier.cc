#include "coordinator/state/state_copier.h"

#include <chrono>
#include <utility>

#include "common/explanation.h"
#include "common/log.h"
#include "coordinator/policy/standby/revision.h"
#include "coordinator/policy/standby/takeover.h"
#include "coordinator/state/standby_copy.h"
#include "coordinator/state/transfer.h"

namespace skep::coordinator {
namespace {

/// Files and purchases can change without a new revision.
constexpr Duration kCopyCheckInterval{10'000};
constexpr Duration kCopyRetryInterval{5'000};
constexpr Duration kFinalCopyTimeout{3'000};
constexpr std::size_t kCopiedEvents = 1'000;

}  // namespace

StateCopier::StateCopier(const Config& config, std::string directory, const Ledger& ledger,
                         Prepare prepare)
    : config_(config),
      directory_(std::move(directory)),
      ledger_(ledger),
      prepare_(std::move(prepare)) {}

void StateCopier::observe(const View& view, Now now) {
  // The copy of a takeover that may yet fail would make the service step down.
  if (!config_.watch.standby || ledger_.has(fact::kTakeoverFrom)) return;
  if (auto sealed = seal_if_changed(view.cluster, now); !sealed)
    log::warn("state_not_copied", {{"error", one_line(sealed.error())}});
  collect_results(Duration{0}, now.tick);
  deliver(view, now.tick);
}

void StateCopier::finish(const View& view, Now now) {
  if (view.interrupted) return;
  collect_results(kFinalCopyTimeout, now.tick);
  checked_at_.reset();
  observe(view, now);
  collect_results(kFinalCopyTimeout, now.tick);
}

Result<void> StateCopier::seal_if_changed(const std::string& cluster, Now now) {
  const protocol::LedgerVersion version = ledger_version(ledger_.facts());
  if (checked_at_ && now.tick - *checked_at_ < kCopyCheckInterval && version == checked_version_)
    return {};
  checked_at_ = now.tick;
  checked_version_ = version;

  ASSIGN_OR_RETURN(auto state, export_state(directory_, cluster, ledger_, now.utc, 0));
  std::string digest = lasting_digest(state);
  if (digest == digest_) return {};
  state.events = ledger_.events({}, kCopiedEvents);
  ASSIGN_OR_RETURN(copy_, seal_copy(state, directory_));
  digest_ = std::move(digest);
  return {};
}

void StateCopier::deliver(const View& view, Tick now) {
  for (const NodeView& node : view.nodes) {
    Recipient& recipient = recipients_[node.name];
    if (recipient.delivery.valid()) continue;
    // The machine may come back without its copy, or be another one of the same name.
    if (!accepts_copy(node)) recipient.digest.clear();
    if (!accepts_copy(node) || recipient.digest == digest_ || now < recipient.retry_at) continue;
    recipient.digest = digest_;
    recipient.delivery = std::async(std::launch::async, [this, work = prepare_(node.name, copy_)] {
      return work ? (*work)(cancel_) : work.error();
    });
  }
}

void StateCopier::collect_results(Duration timeout, Tick now) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  for (auto& [node, recipient] : recipients_) {
    auto& delivery = recipient.delivery;
    if (!delivery.valid() || delivery.wait_until(deadline) != std::future_status::ready) continue;
    const Result<void> result = delivery.get();
    if (result) continue;
    log::warn("state_not_copied", {{"node", node.value}, {"error", one_line(result.error())}});
    recipient.digest.clear();
    recipient.retry_at = now + kCopyRetryInterval;
  }
}

}  // namespace skep::coordinator
