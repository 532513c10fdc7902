#include "agent/tasks/drain.h"

#include <fmt/format.h>

#include <string>
#include <utility>

#include "agent/clients/connections.h"
#include "agent/clients/database.h"
#include "agent/clients/haproxy.h"
#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent::tasks {
namespace {

constexpr Duration kProcessListTimeout{3'000};

/// Only TCP connections have a port in HOST, which excludes system threads, the agent and
/// mariabackup. Replicas and the agents' probes never disconnect.
std::string is_client(std::optional<std::uint64_t> highest_id) {
  const std::string condition =
      fmt::format("HOST LIKE '%:%' AND COMMAND <> 'Binlog Dump' AND USER NOT RLIKE '{}'",
                  database::kOwnUsersPattern);
  return highest_id ? condition + " AND ID <= " + std::to_string(*highest_id) : condition;
}

/// Selects the number of client connections and their highest ID.
RunSql count_connections(std::optional<std::uint64_t> highest_id) {
  return {.socket = std::string(database::kSocket),
          .statements = {"SET SESSION wsrep_sync_wait=0",
                         "SELECT COUNT(*), COALESCE(MAX(ID), 0) FROM information_schema.PROCESSLIST"
                         " WHERE " +
                             is_client(highest_id)},
          .timeout = kProcessListTimeout};
}

std::uint64_t count_forwarded(const haproxy::Port& port) {
  std::uint64_t total = 0;
  for (const haproxy::Server& server : port.servers) total += server.connections;
  return total;
}

}  // namespace

Result<Step> DrainTask::next(const TaskInput& input) {
  const bool overdue = input.elapsed >= input.context.spec.endpoint.drain_timeout;
  if (polling_ == Polling::Nothing && overdue && member_connections_ > 0U) {
    polling_ = Polling::Closing;
    return Execute{activity_, close_idle_connections(is_client(highest_id_))};
  }
  if (polling_ == Polling::Nothing || polling_ == Polling::Closing) {
    polling_ = Polling::Member;
    return Execute{activity_, count_connections(highest_id_)};
  }
  if (polling_ == Polling::Member) {
    on_member_result(input.result);
    polling_ = Polling::Proxy;
    return Execute{activity_, haproxy::show_state()};
  }
  polling_ = Polling::Nothing;
  return on_proxy_result(input);
}

void DrainTask::on_member_result(const EffectResult& result) {
  const auto counted = as<Rows>(result);
  // A member that fails the query, for example at max_connections, may still have clients.
  member_connections_.reset();
  if (!counted && counted.error().code == Code::NotFound) member_connections_ = 0;
  if (!counted || counted->rows.size() != 1 || counted->rows.front().size() != 2) return;
  member_connections_ = parse_integer<std::uint64_t>(counted->rows.front()[0]);
  highest_id_ = parse_integer<std::uint64_t>(counted->rows.front()[1]);
}

Step DrainTask::on_proxy_result(const TaskInput& input) {
  const auto state = haproxy::read_state(input.result);
  const protocol::NodeSpec& spec = input.context.spec;
  const auto forwarded = state && !spec.task->keeps_proxy
                             ? count_forwarded(state->writer) + count_forwarded(state->reader)
                             : 0;
  const bool known = member_connections_ && (state || state.error().code != Code::TimedOut);
  if (known) {
    if (*member_connections_ + forwarded == 0) return Succeeded{"all clients have disconnected"};
    activity_ = fmt::format("waiting for clients to disconnect ({} on the member, {} on the proxy)",
                            *member_connections_, forwarded);
  }
  if (input.elapsed < spec.endpoint.max_drain_time()) return Sleep{activity_, kCloseInterval};
  return Succeeded{"stopped " + activity_};
}

}  // namespace skep::agent::tasks
