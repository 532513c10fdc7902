#include "coordinator/health/data_check.h"

#include <algorithm>
#include <utility>

#include "common/reasons/health.h"
#include "common/reasons/operations.h"
#include "coordinator/health/checksums.h"
#include "coordinator/health/site.h"
#include "coordinator/model/nodes/serving.h"
#include "coordinator/model/nodes/site.h"
#include "coordinator/policy/maintenance/pause.h"
#include "coordinator/policy/recovery/data_differences.h"

namespace skep::coordinator {
namespace {

using protocol::TaskState;

constexpr std::uint32_t kMaxFailedPages = 3;
/// The service doubles its pause after each failure, so this many take over a quarter of an hour.
constexpr std::uint32_t kFailedPagesToWarn = 10;
constexpr std::uint32_t kMaxPauseDoublings = 9;
/// ChecksumRequest::rest for the bulk of the service's work: each reader uses 2.5 % of one core.
constexpr std::uint32_t kThrottledRest = 39;
/// Lets a command see its result before the service replaces it.
constexpr Duration kPauseBetweenChecks{10'000};
/// A table's time of change has whole seconds, so the next snapshot must be at least that much
/// later.
constexpr Duration kSnapshotInterval{1'000};
/// How long a member may take to report that it has started its task.
constexpr Duration kPageStartTimeout{20'000};
/// A replica has a few seconds to reach each snapshot of its source. One that is further behind
/// would only be interrupted in its work.
constexpr Duration kMaxLagToCompare{10'000};

/// Whether a replica can be compared with its source now.
struct SourceState {
  std::string name{};
  NodeId follower{};         // Set if it can.
  std::string obstacle{};    // Otherwise, why not.
  bool is_intended = false;  // The operator has chosen that obstacle.
};

/// Returns nullopt unless the cluster is a replica.
std::optional<SourceState> assess_source(const PolicyInput& input) {
  const std::optional<SiteView> site = assess_site(input);
  if (!site) return std::nullopt;
  if (site->status.role == protocol::SiteRole::Unknown && !is_primary_site(input.state))
    return SourceState{.name = site->primary, .obstacle = "no member reports how it follows"};
  if (site->status.role != protocol::SiteRole::Replica) return std::nullopt;

  const auto progress = site->status.progress.value_or(protocol::ReplicaProgress{});
  const bool is_stopped = progress.state == protocol::FollowState::Stopped;
  SourceState source{.name = site->source,
                     .is_intended = is_stopped || progress.delay > Duration{0}};
  if (source.is_intended) {
    source.obstacle = is_stopped ? "this replica was told to stop" : "this replica has a delay";
  } else if (progress.state != protocol::FollowState::Following) {
    source.obstacle = "this replica is not following it (" +
                      std::string(protocol::to_string(progress.state)) + ")";
  } else if (progress.lag > kMaxLagToCompare) {
    source.obstacle = "this replica is " + whole_seconds(*progress.lag) + " behind";
  } else {
    source.follower = site->status.follower;
  }
  return source;
}

/// Returns whether the service has something to compare with that many members.
bool has_two_copies(const PolicyInput& input, std::size_t members) {
  if (members != 1) return members > 1;
  const std::optional<SourceState> source = assess_source(input);
  return source && !source->is_intended;
}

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
  return node == nullptr ? nullptr : task_status(*node, check.task);
}

/// Returns the members that can read their tables. `left_out` gets a message for each other one.
std::vector<NodeId> find_readers(const PolicyInput& input, std::vector<std::string>& left_out) {
  std::vector<NodeId> members;
  for (const NodeState& node : input.fleet.nodes) {
    if (node.arbitrator) continue;
    if (const std::string obstacle = describe_unable_to_read(input, &node); !obstacle.empty()) {
      left_out.push_back(node.name.value + " was not compared: " + obstacle);
    } else {
      members.push_back(node.name);
    }
  }
  return members;
}

/// Returns all data members if the service may compare them now, and otherwise none.
std::vector<NodeId> members_for_service(const PolicyInput& input) {
  std::vector<std::string> left_out;
  std::vector<NodeId> members = find_readers(input, left_out);
  const bool allowed =
      input.request.kind() == RunKind::Watch && input.config.watch.verify_data > Duration{0} &&
      current_operation(input.state) == nullptr && !input.state.has(fact::kImportSource);
  return allowed && left_out.empty() && has_two_copies(input, members.size())
             ? members
             : std::vector<NodeId>{};
}

/// Returns a seqno after the last DDL, if all members have seen DDL after `noticed`, and it has
/// since paused for two scans of their catalogs.
std::optional<std::int64_t> find_new_ddl(const PolicyInput& input, std::int64_t noticed) {
  std::optional<std::int64_t> latest;
  for (const NodeId& member : members_for_service(input)) {
    const auto& catalog = input.fleet.find(member)->health->catalog;
    if (!catalog || catalog->schemas.valid.empty()) return std::nullopt;
    const protocol::SeqnoRange& quiet = catalog->schemas.valid.back();
    if (quiet.first <= noticed || quiet.last < quiet.first) return std::nullopt;
    latest = std::max(latest.value_or(0), quiet.first);
  }
  return latest;
}

Comparison read_comparison(const ClusterState& state) {
  Comparison comparison{state.find(fact::kDataCheck).value_or(DataCheck{.finished = true}),
                        state.get(fact::kDataCheckHistory), recorded_differences(state)};
  const std::string& uuid = state.get(fact::kStateUuid);
  if (comparison.history.state_uuid != uuid) comparison.history = {.state_uuid = uuid};
  if (is_primary_site(state)) comparison.history.source_differences.clear();
  return comparison;
}

/// A table that is known to differ may have been dropped, which no listing would show.
void recheck_differences(Comparison& comparison) {
  for (const TableDifference& difference : comparison.differences) {
    if (!difference.table.table.empty()) add_changed_table(difference.table, comparison.check);
  }
  if (!comparison.check.compares_source()) return;
  for (const protocol::TableName& name : comparison.history.source_differences)
    add_changed_table(name, comparison.check);
}

/// Each member has a copy of the rows, and so has the source.
std::size_t count_copies(const DataCheck& check) {
  return check.members.size() + (check.compares_source() ? 1U : 0U);
}

void give_up_source(const std::string& cause, DataCheck& check) {
  check.source->is_left_out = true;
  const bool has_begun = check.source->equal_tables + check.source->differing_tables > 0;
  add_problem((has_begun ? "not all tables were compared with " : "not compared with ") +
                  check.source->name + ": " + cause,
              check);
}

/// Chooses the member that reads the source, or leaves the source out. Returns false if the service
/// must wait for the replica to follow or to catch up.
bool prepare_source(const PolicyInput& input, DataCheck& check) {
  if (!check.compares_source()) return true;
  const SourceState source = assess_source(input).value_or(
      SourceState{.obstacle = "this cluster is no longer its replica", .is_intended = true});
  if (source.is_intended) {
    check.source->is_left_out = true;
    check.source->skipped = source.obstacle;
  } else if (check.token.empty()) {
    if (source.follower.empty()) return false;
    check.source->reader = source.follower;
  } else if (std::ranges::count(check.members, source.follower) > 0) {
    check.source->reader = source.follower;
  } else if (check.source->reader.empty()) {
    give_up_source(source.obstacle.empty() ? "the follower was left out" : source.obstacle, check);
  }
  // Otherwise the obstacle may pass. If it does not, the command's pages fail.
  return true;
}

void start_check(const PolicyInput& input, const std::string& token, bool whole,
                 Comparison& comparison) {
  DataCheck& check = comparison.check;
  std::vector<std::string> left_out;
  check = {.token = token,
           .whole = whole,
           .state_uuid = input.state.get(fact::kStateUuid),
           .members = find_readers(input, left_out)};
  for (std::string& message : left_out) add_problem(std::move(message), check);
  if (const auto source = assess_source(input)) check.source = SourceCheck{.name = source->name};
  check.finished = count_copies(check) < 2;
  if (!whole) return;
  check.listing.emplace();
  if (!comparison.history.first_started_at) comparison.history.first_started_at = input.now.utc;
  recheck_differences(comparison);
}

/// Starts the service's check of all tables if it is due, or adds the changed tables to any check.
/// Returns whether it did.
bool add_service_work(const PolicyInput& input, Comparison& comparison) {
  DataCheck& check = comparison.check;
  DataCheckHistory& history = comparison.history;
  if (check.finished && (members_for_service(input).empty() ||
                         std::chrono::abs(input.now.utc - check.changed_at) < kPauseBetweenChecks))
    return false;
  if (check.finished &&
      (!history.whole_at || input.now.utc - *history.whole_at >= input.config.watch.verify_data)) {
    start_check(input, "", true, comparison);
    return true;
  }
  const auto ddl = find_new_ddl(input, history.listed_seqno);
  if (!ddl || history.listed_at == 0 || (!check.finished && check.changes)) return false;
  if (check.finished) start_check(input, "", false, comparison);
  history.listed_seqno = *ddl;
  check.changes.emplace();
  recheck_differences(comparison);
  return true;
}

bool has_progress(const std::optional<protocol::ChecksumResult>& result, const DataCheck& check) {
  if (!result) return false;
  if (!check.task->checksums->slices.empty()) return !result->tables.empty();
  return result->unlisted == 0 || !result->listed.empty();
}

/// Returns nullopt while a member is still reading.
Result<std::optional<Page>> collect_page(const PolicyInput& input, const DataCheck& check) {
  const NodeId& reader = check.task->checksums->source_reader;
  const protocol::TaskStatus* of_reader = page_status(input.fleet.find(reader), check);
  // The others then fail too, because they wait for it in vain.
  if (of_reader != nullptr && of_reader->reason == Reason::SourceNotCompared)
    return Error{Code::Unavailable, reader.value + ": " + of_reader->message, of_reader->reason};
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
    if (!has_progress(result, check)) return failure("it read no table");
    if (!page.empty() && result->seqno != page.front().seqno)
      return Error{Code::Unavailable, "the members did not reach the same seqno in time"};
    page.push_back(*result);
  }
  if (page.size() < check.members.size()) return std::optional<Page>();
  if (!reader.empty()) {
    if (of_reader == nullptr || !has_progress(of_reader->source_checksums, check)) {
      return Error{Code::Unavailable, reader.value + ": it read no table of the source",
                   Reason::SourceNotCompared};
    }
    page.push_back(*of_reader->source_checksums);
  }
  return std::optional(std::move(page));
}

void finish_check(Utc now, Comparison& comparison) {
  DataCheck& check = comparison.check;
  check.finished = true;
  const std::uint64_t from_source = check.source ? check.source->differing_tables : 0;
  const bool complete = check.problems.count == check.differing_tables + from_source;
  if (!complete && check.token.empty()) comparison.history.left_out = check.problems.first.back();
  if (!check.whole) return;
  if (complete || check.token.empty()) comparison.history.whole_at = now;
  if (!complete) return;
  comparison.history.left_out.clear();
  if (check.differing_tables < comparison.differences.size()) {
    std::erase_if(comparison.differences,
                  [](const TableDifference& known) { return known.table.table.empty(); });
  }
}

void end_page(const Result<std::optional<Page>>& page, Utc now, Comparison& comparison) {
  DataCheck& check = comparison.check;
  check.failed_pages = page ? 0 : check.failed_pages + 1;
  check.page_error = page ? "" : page.error().message;
  if (page) add_page(**page, now, comparison);
  check.task.reset();
  // The members can be compared without the source.
  if (!page && page.error().reason == Reason::SourceNotCompared && check.members.size() > 1 &&
      check.failed_pages >= (check.token.empty() ? kFailedPagesToWarn : kMaxFailedPages)) {
    give_up_source(check.page_error, check);
    check.failed_pages = 0;
  }
  if (!check.listing && !check.changes && check.pending.empty()) finish_check(now, comparison);
  if (check.failed_pages < kMaxFailedPages || check.token.empty()) return;
  check.finished = true;
  add_problem((check.seqno < 0 ? "nothing was compared: " : "not all tables were compared: ") +
                  check.page_error,
              check);
}

/// The first slices of changed tables come first, and are hardly throttled.
bool is_urgent(const PendingTable& table) {
  return table.changed && table.slice.start.empty();
}

protocol::ChecksumRequest next_page(const Comparison& comparison) {
  const DataCheck& check = comparison.check;
  protocol::ChecksumRequest request{.members = check.members};
  const bool urgent = !check.pending.empty() && is_urgent(check.pending.front());
  if (check.changes && (!urgent || check.changes->started_at == 0)) {
    request.after = check.changes->after;
    request.changed_since = comparison.history.listed_at;
    return request;
  }
  if (check.compares_source()) request.source_reader = check.source->reader;
  if (check.pending.empty()) {
    request.after = check.listing->after;
  } else {
    request.rest = urgent || !check.token.empty() ? 1 : kThrottledRest;
    // The source's reader reports each table twice.
    const std::size_t limit = protocol::kTablesPerPage / (check.compares_source() ? 2U : 1U);
    for (const PendingTable& table : check.pending) {
      if (request.slices.size() == limit || (urgent && !is_urgent(table))) break;
      request.slices.push_back(table.slice);
      if (!table.slice.start.empty()) break;  // A key can be long.
    }
  }
  return request;
}

/// Ends a check that cannot or must not go on. Returns whether it did.
bool cancel_check(const PolicyInput& input, DataCheck& check) {
  const RecordRequest& request = input.request.options<RecordRequest>();
  const bool replaced = check.state_uuid != input.state.get(fact::kStateUuid);
  const bool stopped = check.token.empty()
                           ? input.config.watch.verify_data == Duration{0}
                           : request.stop_data_check && request.data_check == check.token;
  if (check.finished || (!replaced && !stopped)) return false;
  if (replaced) check = {.token = check.token, .members = check.members};
  check.task.reset();
  check.finished = true;
  add_problem(replaced ? "nothing was compared: the cluster's data was replaced"
                       : "not all tables were compared: the command was interrupted",
              check);
  return true;
}

/// Returns whether the members can be given a page now. Those of the service's check can change.
bool prepare_page(const PolicyInput& input, DataCheck& check) {
  if (check.finished || !prepare_source(input, check)) return false;
  check.finished = count_copies(check) < 2;
  if (check.finished || !check.token.empty()) return !check.finished;
  std::vector<NodeId> members = members_for_service(input);
  if (members.empty()) return false;
  if (std::exchange(check.members, std::move(members)) == check.members) return true;
  for (PendingTable& table : check.pending) table.previous.clear();
  return true;
}

/// Returns whether it has changed `comparison`.
bool continue_comparison(const PolicyInput& input, Comparison& comparison) {
  DataCheck& check = comparison.check;
  const RecordRequest& request = input.request.options<RecordRequest>();
  bool changed = true;
  if (!request.data_check.empty() && !request.stop_data_check &&
      request.data_check != check.token) {
    start_check(input, request.data_check, true, comparison);
  } else if (cancel_check(input, check)) {
    return true;
  } else if (check.task && check.token.empty() && current_operation(input.state) != nullptr) {
    check.task.reset();
    return true;
  } else if (check.task) {
    const auto page = collect_page(input, check);
    if (page && !*page) return false;
    end_page(page, input.now.utc, comparison);
    if (!page || (!check.pending.empty() && check.pending.front().attempts > 0)) return true;
    if (!check.finished) add_service_work(input, comparison);
  } else {
    const std::uint32_t doublings = check.token.empty() ? check.failed_pages : 0;
    const Duration pause = kSnapshotInterval * (1 << std::min(doublings, kMaxPauseDoublings));
    if (std::chrono::abs(input.now.utc - check.changed_at) < pause) return false;
    changed = add_service_work(input, comparison);
  }
  const bool was_finished = check.finished;
  if (!prepare_page(input, check)) return changed || check.finished != was_finished;
  check.task = {.id = next_task_id(input.state),
                .kind = protocol::TaskKind::ChecksumTables,
                .checksums = next_page(comparison)};
  return true;
}

/// A comparison is due one interval after the last, and is given another interval to end.
void check_overdue(const PolicyInput& input, const DataCheck& check,
                   const DataCheckHistory& history, Conditions& conditions) {
  constexpr Duration kMinTimeToCompare = std::chrono::minutes(3);
  const Duration interval = input.config.watch.verify_data;
  const auto since = history.whole_at ? history.whole_at : history.first_started_at;
  const auto members = std::ranges::count(input.fleet.nodes, false, &NodeState::arbitrator);
  if (input.request.kind() != RunKind::Watch || !since ||
      !has_two_copies(input, static_cast<std::size_t>(members)))
    return;
  if (input.now.utc - *since <= interval + std::max(interval, kMinTimeToCompare)) return;

  std::string evidence = "it waits until all members are Synced, and no operation or import runs";
  const std::optional<SourceState> source = assess_source(input);
  if (source && !source->is_intended && !source->obstacle.empty()) {
    evidence = "it waits to compare with " + source->name + ": " + source->obstacle;
  } else if (!check.finished && !check.pending.empty()) {
    evidence = "it is reading " + printable_name(check.pending.front().slice.name) + ", with " +
               plural(check.pending.size() + check.unlisted, "table") + " left";
  }
  conditions
      .add(Reason::DataCheckOverdue,
           "the members' rows have not all been compared since " + format_rfc3339(*since))
      .explanation = {
      .cause =
          "The service reads slowly, so as not to disturb clients. A difference between the "
          "members could go unnoticed meanwhile.",
      .evidence = {std::move(evidence)},
      .fix = {"skep verify --data  # compares them at full speed",
              "If the data is too large for its interval, raise watch.verify_data."}};
}

}  // namespace

std::optional<FactUpdates> advance_data_check(const PolicyInput& input) {
  Comparison comparison = read_comparison(input.state);
  if (!continue_comparison(input, comparison)) return std::nullopt;
  comparison.check.changed_at = input.now.utc;

  FactUpdates updates;
  if (comparison.check.task) updates.set(fact::kLastTask, comparison.check.task->id);
  if (comparison.found_difference || comparison.differences != recorded_differences(input.state))
    updates.append(
        record_differences(input.state, comparison.differences, comparison.found_difference));
  updates.set(fact::kDataCheckHistory, std::move(comparison.history));
  updates.set(fact::kDataCheck, std::move(comparison.check));
  return updates;
}

std::optional<DataCheckView> build_data_check_view(const PolicyInput& input) {
  if (!input.state.has(fact::kDataCheck)) return std::nullopt;
  Comparison comparison = read_comparison(input.state);
  DataCheckView view{.check = comparison.check, .history = comparison.history};
  view.due = continue_comparison(input, comparison);
  for (const NodeId& member : view.check.members) {
    const protocol::TaskStatus* status = page_status(input.fleet.find(member), view.check);
    if (status != nullptr && status->state == TaskState::Running) view.activity = status->message;
  }
  return view;
}

void check_scheduled_data_check(const PolicyInput& input, Conditions& conditions) {
  const DataCheck& check = input.state.get(fact::kDataCheck);
  const DataCheckHistory& history = input.state.get(fact::kDataCheckHistory);
  const bool failing = !check.finished && check.failed_pages >= kFailedPagesToWarn;
  if (input.config.watch.verify_data == Duration{0} ||
      history.state_uuid != input.state.get(fact::kStateUuid))
    return;
  check_overdue(input, check, history, conditions);
  if (!failing && history.left_out.empty()) return;
  conditions.add(Reason::DataCheckIncomplete, "the service could not compare some of the rows")
      .explanation = {.evidence = {failing ? check.page_error : history.left_out},
                      .fix = {"skep verify --data"}};
}

void check_source_differences(const PolicyInput& input, Conditions& conditions) {
  constexpr std::size_t kMaxNames = 3;
  if (!differs_from_source(input.state)) return;
  const DataCheckHistory& history = input.state.get(fact::kDataCheckHistory);
  Excerpt tables;
  for (const protocol::TableName& name : history.source_differences) {
    if (tables.count++ < kMaxNames) tables.first.push_back(printable_name(name));
  }
  const char* verb = tables.count == 1 ? " differs from " : " differ from ";
  conditions.add(Reason::ReplicaDiffers, to_string(tables) + verb + history.source).explanation = {
      .cause =
          "Somebody has written to the replica, a write on its source was not logged, or each site "
          "computed its own values in an ALTER TABLE. A promotion would keep the replica's rows.",
      .fix = {"skep replica seed  # sets this cluster's data aside",
              "skep verify --data  # if you have made the tables equal yourself"}};
}

}  // namespace skep::coordinator
