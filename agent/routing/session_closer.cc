// MariaDB cannot close a session "after this transaction", and a busy session is never seen between
// two. So the closer lists what each session is working on, about eight times a second. A session
// is closed once it has been seen with other work, or none. If it has just begun its next
// transaction, that is rolled back, as if the client had found the connection closed.

#include "agent/routing/session_closer.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "agent/clients/connections.h"
#include "agent/clients/database.h"
#include "agent/effects/results.h"
#include "agent/routing/member_role.h"
#include "agent/routing/succession.h"
#include "common/log.h"
#include "common/strings.h"

namespace skep::agent::routing {
namespace {

/// InnoDB refreshes its list of transactions only if nobody has read it for 0.1 s.
constexpr Duration kListingInterval{110};
/// Work of this age would probably outlast kLastTransactionTime.
constexpr Duration kLongWork{250};

/// The list of transactions is a cache. It is current if it has the one that is started here, whose
/// row comes first and has the ID 0. A replica's session never ends its statement.
///
/// While a global read lock blocks the writes, no work is listed, so the handover waits for none.
RunSql list_work(std::uint64_t floor) {
  return {
      .socket = std::string(database::kSocket),
      .statements = {
          "SET SESSION wsrep_on = OFF, time_zone = 'SYSTEM', sql_big_selects = 1,"
          " tx_isolation = 'REPEATABLE-READ'",
          "START TRANSACTION WITH CONSISTENT SNAPSHOT",
          fmt::format("SELECT IF(ID = CONNECTION_ID(), 0, ID) AS session,"
                      " IFNULL(UNIX_TIMESTAMP(trx_started), 0), IFNULL(trx_id, 0), QUERY_ID,"
                      " GREATEST(IF(COMMAND = 'Sleep', 0, FLOOR(TIME_MS)),"
                      " IFNULL(1000 * (TIMESTAMPDIFF(SECOND, trx_started, NOW()) - 1), 0)) AS age"
                      " FROM information_schema.PROCESSLIST"
                      " LEFT JOIN information_schema.INNODB_TRX ON trx_mysql_thread_id = ID"
                      " WHERE IF(ID = CONNECTION_ID(), trx_started IS NOT NULL, {} AND (trx_started"
                      " IS NOT NULL OR COMMAND NOT IN ('Sleep', 'Binlog Dump'))"
                      " AND NOT EXISTS (SELECT 1 FROM information_schema.PROCESSLIST"
                      " WHERE STATE = 'Waiting for backup lock' AND TIME_MS >= 1000))"
                      " ORDER BY session > 0, age DESC LIMIT 2000",
                      is_application_session(floor))}};
}

/// Returns "(0, 17, 23)". No session has the ID 0, which keeps the list from being empty.
std::string id_list(const std::vector<std::uint64_t>& ids) {
  std::string list = "(0";
  for (const std::uint64_t id : ids) list += ", " + std::to_string(id);
  return list + ")";
}

}  // namespace

std::optional<RunSql> SessionCloser::next(Goal goal, std::uint64_t floor, Tick now) {
  if (goal != goal_) {
    if (goal == Goal::EndLongTransactions) log::info("awaiting_long_transactions");
    goal_ = goal;
    goal_since_ = now;
    done_ = false;
    work_.reset();
    to_close_.reset();
    if (awaiting_ != Awaiting::Nothing) awaiting_ = Awaiting::Discarded;
  }
  if (goal == Goal::None || awaiting_ != Awaiting::Nothing) return std::nullopt;
  if (const auto condition = std::exchange(to_close_, std::nullopt)) {
    awaiting_ = Awaiting::Closing;
    forced_ = false;
    const std::string sessions = is_application_session(floor) + " AND " + *condition;
    RunSql closing = close_between_statements(sessions);
    // Everybody waits for a session that commits without a break, so it gets no second chance.
    if (goal == Goal::EndAllSessions)
      closing.statements.push_back(close_connections(sessions).statements.back());
    return closing;
  }
  // A client of a proxy that has not learned of the handover yet can come back after its closing.
  const bool is_finished = done_ && goal == Goal::EndLongTransactions;
  if (is_finished || now < due_) return std::nullopt;
  forced_ = goal == Goal::EndAllSessions && now - goal_since_ >= kLastTransactionTime;
  awaiting_ = forced_ ? Awaiting::Closing : Awaiting::Work;
  return forced_ ? close_connections(is_application_session(floor)) : list_work(floor);
}

void SessionCloser::on_result(const EffectResult& result, Tick now) {
  const Awaiting awaited = std::exchange(awaiting_, Awaiting::Nothing);
  if (awaited == Awaiting::Discarded) return;
  if (!result) log::warn("closing_sessions_failed", {{"error", result.error().message}});
  if (awaited == Awaiting::Closing) {
    if (forced_) due_ = now + kListingInterval;
    if (goal_ == Goal::EndAllSessions) done_ = forced_ || work_->empty();
    return;
  }
  due_ = now + kListingInterval;
  auto work = parse_work(result, now);
  if (!work) return;
  if (goal_ == Goal::EndLongTransactions) {
    close_after_long_work(*std::move(work), now);
  } else {
    close_after_any_work(*std::move(work));
  }
}

std::optional<Tick> SessionCloser::due() const {
  const bool is_finished = done_ && goal_ == Goal::EndLongTransactions;
  if (goal_ == Goal::None || is_finished || awaiting_ != Awaiting::Nothing) return std::nullopt;
  return due_;
}

/// Returns nullopt unless the list is current.
std::optional<SessionCloser::WorkBySession> SessionCloser::parse_work(const EffectResult& result,
                                                                      Tick now) {
  const auto rows = as<Rows>(result);
  if (!rows) return std::nullopt;
  WorkBySession work;
  for (const auto& row : rows->rows) {
    std::array<std::uint64_t, 5> cells{};
    if (row.size() != cells.size()) return std::nullopt;
    for (std::size_t i = 0; i < cells.size(); ++i) parse_integer_into(row[i], cells[i]);
    const auto [session, started, transaction_id, query_id, age] = cells;
    // The age comes from the server's clock, which may have been set.
    const Duration believed_age(std::min<std::uint64_t>(age, kLongWork.count()));
    work[session] = {started, transaction_id, query_id, now - believed_age};
  }
  if (work.erase(0) == 0) return std::nullopt;
  return work;
}

/// Two transactions that have not written, and began in the same second, cannot be told apart.
bool SessionCloser::may_be_same(const Work& earlier, const Work& later) {
  if (earlier.started == 0) return earlier.query_id == later.query_id;
  return earlier.started == later.started &&
         (earlier.transaction_id == 0 || earlier.transaction_id == later.transaction_id);
}

void SessionCloser::close_after_long_work(WorkBySession work, Tick now) {
  const auto is_long = [](const Work& item, Tick at) { return at - item.since >= kLongWork; };
  std::vector<std::uint64_t> ended;
  for (const auto& [session, earlier] : work_.value_or(WorkBySession{})) {
    const bool was_long = is_long(earlier, listed_at_);
    const auto later = work.find(session);
    if (later == work.end() || !may_be_same(earlier, later->second)) {
      if (!was_long) continue;
      ended.push_back(session);
      work.erase(session);
      continue;
    }
    // In doubt, long work goes on and short work is new. Otherwise, a stream of short reads would
    // look like one long transaction.
    const bool is_surely_same =
        earlier.transaction_id != 0 || earlier.query_id == later->second.query_id;
    if (was_long || is_surely_same)
      later->second.since = std::min(earlier.since, later->second.since);
  }
  // Work that was young at the first listing needs time to show whether it is long.
  const bool is_settled = work.empty() || now - goal_since_ >= kLongWork;
  done_ = is_settled &&
          std::ranges::none_of(work, [&](const auto& entry) { return is_long(entry.second, now); });
  if (!ended.empty()) to_close_ = "ID IN " + id_list(ended);
  work_ = std::move(work);
  listed_at_ = now;
}

/// Only the work of the first listing is spared, and only for as long as it lasts.
void SessionCloser::close_after_any_work(WorkBySession work) {
  std::erase_if(work, [this](const auto& entry) {
    if (!work_) return false;
    const auto earlier = work_->find(entry.first);
    if (earlier == work_->end() || !may_be_same(earlier->second, entry.second)) return true;
    // In doubt, work that has only read is new. A stream of short reads would otherwise be spared.
    return entry.second.transaction_id == 0 && entry.second.query_id != earlier->second.query_id;
  });
  std::vector<std::uint64_t> spared;
  for (const auto& [session, item] : work) spared.push_back(session);
  to_close_ = "ID NOT IN " + id_list(spared);
  work_ = std::move(work);
}

}  // namespace skep::agent::routing
