#include "agent/tasks/drain.h"

#include <string>
#include <utility>

#include "agent/clients/database.h"
#include "agent/effects/results.h"
#include "agent/reconcilers/galera/member/facts.h"
#include "common/strings.h"

namespace skep::agent::tasks {
namespace {

constexpr Duration kDrainPollInterval{250};
constexpr Duration kDeregistrationTimeout{10'000};
constexpr Duration kDrainTimeout{30'000};
constexpr Duration kProcessListTimeout{3'000};

/// Selects the number of client connections and their highest ID. Only TCP connections have a port
/// in HOST, which excludes system threads, the agent and mariabackup. Replicas never disconnect.
RunSql count_connections(std::optional<std::uint64_t> highest_id) {
  std::string query =
      "SELECT COUNT(*), COALESCE(MAX(ID), 0) FROM information_schema.PROCESSLIST"
      " WHERE HOST LIKE '%:%' AND COMMAND <> 'Binlog Dump'";
  if (highest_id) query += " AND ID <= " + std::to_string(*highest_id);
  return {.socket = std::string(database::kSocket),
          .statements = {"SET SESSION wsrep_sync_wait=0", std::move(query)},
          .timeout = kProcessListTimeout};
}

}  // namespace

Result<Step> DrainTask::next(const TaskInput& input) {
  if (!std::exchange(polled_, false)) return poll();
  return deregistered_at_ ? on_connections(input) : on_registration(input);
}

Step DrainTask::poll() {
  polled_ = true;
  if (deregistered_at_) return Execute{activity_, count_connections(highest_id_)};
  const std::string path = "/v1/agent/service/" + std::string(galera::kService);
  return Execute{activity_, CallConsul{.method = "GET", .path = path}};
}

Step DrainTask::on_registration(const TaskInput& input) {
  const auto service = http_body(input.result);
  const bool deregistered = service && !service->has_value();
  if (!deregistered && input.elapsed < kDeregistrationTimeout)
    return Sleep{activity_, kDrainPollInterval};
  deregistered_at_ = input.elapsed;
  activity_ = "waiting for clients to disconnect";
  return poll();
}

Step DrainTask::on_connections(const TaskInput& input) {
  const auto result = as<Rows>(input.result);
  if (!result && result.error().code == Code::NotFound)
    return Succeeded{"the member is not accepting connections"};
  // A member that fails the query, for example at max_connections, may still have clients.
  if (result && result->rows.size() == 1 && result->rows.front().size() == 2) {
    const auto& row = result->rows.front();
    if (row[0] == "0") return Succeeded{"all clients have disconnected"};
    highest_id_ = parse_integer<std::uint64_t>(row[1]);
    activity_ = "waiting for clients to disconnect (" + row[0] + " left)";
  }
  if (input.elapsed - *deregistered_at_ < kDrainTimeout)
    return Sleep{activity_, kDrainPollInterval};
  return Succeeded{"stopped " + activity_};
}

}  // namespace skep::agent::tasks
