#include "coordinator/health/data_check.h"

#include <algorithm>
#include <utility>

#include "common/reasons/health.h"
#include "coordinator/health/checksums.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/recovery/data_differences.h"

namespace skep::coordinator {
namespace {

using protocol::TaskState;
using Page = std::vector<protocol::ChecksumResult>;

constexpr std::uint32_t kMaxFailedPages = 3;
/// A table's time of change has whole seconds, so the next snapshot must be at least that much
/// later.
constexpr Duration kSnapshotInterval{1'000};
/// How long a member may take to report that it has started its task.
constexpr Duration kPageStartTimeout{20'000};

/// Returns why the node cannot read its tables now, or "" if it can.
std::string describe_unable_to_read(const PolicyInput& input, const NodeState* node) {
  if (node == nullptr || node->phase != Phase::Online || !node->health)
    return "its agent is not connected";
  if (is_paused(input.state, node->name)) return "it is paused";
  if (is_synced(*node, input.state.get(fact::kStateUuid))) return "";
  const std::string& state = node->health->galera.state;
  return "its Galera state is " + (state.empty() ? "unknown" : state);
}

const protocol::TaskStatus* page_status(const NodeState* node, const DataCheck& check) {
  const bool reported = node != nullptr && node->phase == Phase::Online && node->health &&
                        node->health->task && check.task &&
                        node->health->task->id == check.task->id;
  return reported ? &*node->health->task : nullptr;
}

DataCheck start_data_check(const PolicyInput& input, const std::string& token) {
  DataCheck check{.token = token, .state_uuid = input.state.get(fact::kStateUuid)};
  for (const NodeState& node : input.fleet.nodes) {
    if (node.arbitrator) continue;
    if (const std::string obstacle = describe_unable_to_read(input, &node); !obstacle.empty()) {
      add_problem(node.name.value + " was not compared: " + obstacle, check);
    } else {
      check.members.push_back(node.name);
    }
  }
  check.finished = check.members.size() < 2;
  return check;
}

bool is_data_check_due(const PolicyInput& input) {
  const Duration interval = input.config.watch.verify_data;
  const auto last = input.state.find(fact::kDataCheck);
  return input.request.kind() == RunKind::Watch && interval > Duration{0} &&
         current_operation(input.state) == nullptr && !input.state.has(fact::kImportSource) &&
         (!last || (last->finished && input.now.utc - last->changed_at >= interval)) &&
         start_data_check(input, "").problems.count == 0;
}

/// Returns nullopt while a member is still reading.
Result<std::optional<Page>> collect_page(const PolicyInput& input, const DataCheck& check) {
  Page page;
  for (const NodeId& member : check.members) {
    const NodeState* node = input.fleet.find(member);
    const protocol::TaskStatus* status = page_status(node, check);
    const auto failure = [&](const std::string& cause) {
      return Error{Code::Unavailable, member.value + ": " + cause};
    };
    if (status == nullptr || is_paused(input.state, member)) {
      if (input.now.utc - check.changed_at < kPageStartTimeout) continue;
      const std::string obstacle = describe_unable_to_read(input, node);
      return failure(obstacle.empty() ? "its agent has other work, or needs `skep up`" : obstacle);
    }
    if (status->state == TaskState::Failed) return failure(status->message);
    if (status->state == TaskState::Running) continue;
    const auto& result = status->checksums;
    if (!result || (result->more && result->tables.empty())) return failure("it read no table");
    if (!page.empty() && result->seqno != page.front().seqno)
      return Error{Code::Unavailable, "the members did not reach the same seqno in time"};
    page.push_back(*result);
  }
  return page.size() == check.members.size() ? std::optional(std::move(page)) : std::nullopt;
}

void end_page(const Result<std::optional<Page>>& page, DataCheck& check) {
  check.failed_pages = page ? 0 : check.failed_pages + 1;
  if (page) add_page(**page, check);
  check.task.reset();
  check.finished = check.listed_all && check.undecided.empty();
  if (check.failed_pages < kMaxFailedPages) return;
  check.finished = true;
  add_problem((check.seqno < 0 ? "nothing was compared: " : "not all tables were compared: ") +
                  page.error().message,
              check);
}

protocol::TaskSpec next_page_task(const ClusterState& state, const DataCheck& check) {
  protocol::ChecksumRequest request{
      .members = check.members, .after = check.last_listed, .tables_done = check.tables_listed};
  for (const UndecidedTable& table : check.undecided) {
    if (request.tables.size() < protocol::kTablesPerPage) request.tables.push_back(table.name);
  }
  return {.id = next_task_id(state),
          .kind = protocol::TaskKind::ChecksumTables,
          .checksums = std::move(request)};
}

/// Returns nullopt if there is nothing to do now.
std::optional<DataCheck> continue_data_check(const PolicyInput& input) {
  auto check = input.state.find(fact::kDataCheck);
  if (!check || check->finished) return std::nullopt;
  if (check->state_uuid != input.state.get(fact::kStateUuid)) {
    DataCheck ended{.token = check->token, .members = check->members, .finished = true};
    add_problem("nothing was compared: the cluster's data was replaced", ended);
    return ended;
  }
  const RecordRequest& request = input.request.options<RecordRequest>();
  if (request.stop_data_check && request.data_check == check->token) {
    check->task.reset();
    check->finished = true;
    add_problem("not all tables were compared: the command was interrupted", *check);
    return check;
  }
  if (check->task) {
    const auto page = collect_page(input, *check);
    if (page && !*page) return std::nullopt;
    end_page(page, *check);
    if (check->finished || check->failed_pages > 0 || !check->undecided.empty()) return check;
  } else if (std::chrono::abs(input.now.utc - check->changed_at) < kSnapshotInterval) {
    return std::nullopt;
  }
  check->task = next_page_task(input.state, *check);
  return check;
}

}  // namespace

std::optional<FactUpdates> advance_data_check(const PolicyInput& input) {
  const RecordRequest& request = input.request.options<RecordRequest>();
  const std::string& token = request.data_check;
  const bool requested = !token.empty() && !request.stop_data_check &&
                         token != input.state.get(fact::kDataCheck).token;
  std::optional<DataCheck> check;
  if (requested || is_data_check_due(input)) {
    check = start_data_check(input, token);
    if (!check->finished) check->task = next_page_task(input.state, *check);
  } else {
    check = continue_data_check(input);
  }
  if (!check) return std::nullopt;
  check->changed_at = input.now.utc;

  FactUpdates updates;
  if (check->task) updates.set(fact::kLastTask, check->task->id);
  // An earlier difference is cleared only if everything was compared.
  const bool complete = check->listed_all && check->problems.count == 0;
  if (check->finished && (complete || !check->groups.empty()))
    updates.append(record_data_report(input.state, {check->groups, to_string(check->differing)}));
  updates.set(fact::kDataCheck, *std::move(check));
  return updates;
}

std::optional<DataCheckView> build_data_check_view(const PolicyInput& input) {
  auto check = input.state.find(fact::kDataCheck);
  if (!check) return std::nullopt;
  DataCheckView view{.check = *std::move(check), .due = continue_data_check(input).has_value()};
  for (const NodeId& member : view.check.members) {
    const protocol::TaskStatus* status = page_status(input.fleet.find(member), view.check);
    if (status != nullptr && status->state == TaskState::Running) view.activity = status->message;
  }
  return view;
}

void check_scheduled_data_check(const PolicyInput& input, Conditions& conditions) {
  const DataCheck& check = input.state.get(fact::kDataCheck);
  if (input.config.watch.verify_data == Duration{0} || !check.finished || !check.token.empty() ||
      check.problems.count == check.differing.count)
    return;
  conditions.warn(Reason::DataCheckIncomplete, "the scheduled comparison left out some of the data")
      .explanation = {.evidence = {check.problems.first.back()}, .fix = {"skep verify --data"}};
}

}  // namespace skep::coordinator
