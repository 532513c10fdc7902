#include "coordinator/core/account_sync.h"

#include <algorithm>
#include <utility>

#include "common/reasons/operations.h"
#include "coordinator/model/nodes/site.h"
#include "coordinator/operations/targets.h"
#include "coordinator/policy/security/accounts.h"

namespace skep::coordinator {
namespace {

/// How long the member may stay silent about its task. The task's own work has time limits too.
constexpr Duration kAccountReportTimeout{60'000};

const protocol::TaskStatus* account_task_status(const NodeState* node) {
  return node == nullptr ? nullptr : task_status(*node, node->account_task);
}

}  // namespace

std::optional<RunOutcome> AccountSync::complete(RunOutcome outcome) {
  if (!is_needed(outcome)) return outcome;
  if (member_.empty()) {
    const NodeState* member = choose_account_member(run_.policy_input());
    if (member == nullptr) {
      done_.notes.emplace_back("No member was available to apply databases and users.");
      return outcome;
    }
    if (is_closed_member(run_.state(), *member)) {
      if (may_open_soon()) return std::nullopt;
      done_.notes.emplace_back("Databases and users are only applied on an open primary site.");
      return outcome;
    }
    member_ = member->name;
    start_task(protocol::TaskKind::ApplyAccounts);
  }
  auto finished = follow_task();
  if (finished && !*finished) return std::nullopt;
  if (finished) return outcome;
  return RunOutcome{.error = std::move(finished).error()};
}

/// A problem of a single node does not keep the others from applying accounts.
bool AccountSync::is_needed(const RunOutcome& outcome) const {
  const bool declared = run_.config().accounts.spec != protocol::AccountsSpec{};
  return run_.request().applies_inputs() && (declared || run_.state().get(fact::kHasAccounts)) &&
         (!outcome.error || !outcome.node.empty()) &&
         current_node_operation(run_.state()) == nullptr &&
         operations::require_running_cluster(run_.policy_input()).has_value();
}

bool AccountSync::may_open_soon() {
  if (!closed_since_) closed_since_ = run_.now().tick;
  return is_primary_site(run_.state()) && run_.now().tick - *closed_since_ < kMemberOpeningTimeout;
}

void AccountSync::start_task(protocol::TaskKind kind) {
  const std::uint64_t id = next_task_id(run_.state());
  run_.save(Put{{{fact::kLastTask, id}, {fact::kHasAccounts, true}}});
  run_.fleet().find(member_)->account_task = protocol::TaskSpec{.id = id, .kind = kind};
  last_report_ = run_.now().tick;
}

Result<bool> AccountSync::follow_task() {
  const NodeState* node = run_.fleet().find(member_);
  const protocol::TaskStatus* status = account_task_status(node);
  if (status == nullptr) {
    if (run_.now().tick - last_report_ <= kAccountReportTimeout) return false;
    return Error{Code::TimedOut,
                 member_.value + " did not report whether it has applied the databases and users",
                 Reason::TaskTimedOut,
                 {.fix = {"skep why " + member_.value}}};
  }
  last_report_ = run_.now().tick;
  if (status->state == protocol::TaskState::Running) return false;
  if (status->state == protocol::TaskState::Failed)
    return Error{Code::Unavailable, status->message, status->reason, status->explanation};

  const protocol::TaskKind kind = node->account_task->kind;
  const protocol::AccountsResult& result = status->accounts;
  FactUpdates facts = record_accounts(run_.policy_input(), kind, result);
  if (!run_.state().facts.undo_of(facts).empty()) run_.save(Put{std::move(facts)});
  for (const std::string& change : result.changes) {
    run_.log_event({}, "", EventKind::AccountChanged, change);
    done_.changes.push_back(change);
  }
  done_.notes.insert(done_.notes.end(), result.notes.begin(), result.notes.end());
  if (kind == protocol::TaskKind::RunInitScripts ||
      run_.config().accounts.spec.init_scripts.empty())
    return true;
  start_task(protocol::TaskKind::RunInitScripts);
  return false;
}

void AccountSync::describe(View& view) const {
  view.accounts = done_;
  view.changes += static_cast<std::uint32_t>(done_.changes.size());
  // Without a UUID, the data has been wiped.
  if (run_.state().has(fact::kStateUuid))
    view.accounts.applied = run_.state().facts.all(fact::kAppliedAccount);
  // A replica gets its accounts from the primary, so none is waiting to be applied.
  if (!is_primary_site(run_.state()))
    view.accounts.applied = describe_accounts(run_.config().accounts);
  const protocol::TaskStatus* status = account_task_status(run_.fleet().find(member_));
  if (status != nullptr && status->state == protocol::TaskState::Running)
    std::ranges::find(view.nodes, member_, &NodeView::name)->activity = status->message;
}

}  // namespace skep::coordinator
