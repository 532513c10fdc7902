#include "coordinator/ssh/inspector.h"

#include <memory>
#include <thread>

#include "common/base64.h"
#include "common/json_codec.h"
#include "coordinator/preflight/evaluate.h"
#include "coordinator/preflight/network.h"
#include "coordinator/ssh/host_output.h"
#include "protocol/encoding/codec.h"

namespace skep::coordinator {
namespace {

using checks::InspectedHost;

template <typename Reply>
Result<void> ask_agent(AgentSession& session, const Json& request, Reply& reply) {
  RETURN_IF_ERROR(session.write(dump_json(request) + "\n"));
  ASSIGN_OR_RETURN(const auto line, session.read_line());
  auto decoded = decode_json<Reply>(parse_json(line).value_or(Json()));
  if (!decoded) return std::move(decoded).error().within("skep-agent inspect");
  reply = std::move(*decoded);
  return {};
}

Result<void> begin_inspection(AgentSession& session, InspectedHost& host) {
  RETURN_IF_ERROR(session.start("inspect"));
  const protocol::InspectRequest request{encode_base64(protocol::encode(host.target.spec)),
                                         host.target.network_only};
  const Now sent = SystemClock().now();
  protocol::InspectStarted reply;
  RETURN_IF_ERROR(ask_agent(session, encode_json(request), reply));
  host.mtu = reply.mtu;
  host.clock_error = (SystemClock().now().tick - sent.tick) / 2;
  host.clock_offset = reply.time - (sent.utc + host.clock_error);
  return {};
}

Result<void> fetch_report(AgentSession& session, InspectedHost& host) {
  RETURN_IF_ERROR(ask_agent(session, Json(), host.report));
  if (!host.report.foreign_state) return {};
  const protocol::NodeSpec& spec = host.target.spec;
  // A cluster gets its ID with the first `skep up`.
  const ClusterId own = spec.cluster.empty() ? ClusterId(spec.cluster_name) : spec.cluster;
  host.report.results.push_back(protocol::CheckResult::fail(
      protocol::Check::Cluster,
      install::wrong_cluster_error(host.name(), *host.report.foreign_state, own)));
  return {};
}

}  // namespace

protocol::CheckResults inspect_hosts(const SessionOptions& options,
                                     std::span<const CheckTarget> targets) {
  std::vector<InspectedHost> hosts;
  std::vector<std::unique_ptr<AgentSession>> sessions;
  for (const CheckTarget& target : targets) {
    hosts.push_back({.target = target});
    sessions.push_back(std::make_unique<AgentSession>(options, target.machine));
  }
  const auto on_all_hosts = [&](const auto& step) {
    std::vector<std::jthread> threads;
    for (std::size_t i = 0; i < hosts.size(); ++i) {
      if (hosts[i].error) continue;
      threads.emplace_back([&, i] {
        if (const auto done = step(*sessions[i], hosts[i]); !done) hosts[i].error = done.error();
      });
    }
  };

  on_all_hosts(begin_inspection);
  const Json probes = encode_json(checks::plan_probes(hosts));
  on_all_hosts([&](AgentSession& session, InspectedHost& host) {
    return ask_agent(session, probes, host.answers);
  });
  on_all_hosts(fetch_report);
  return checks::evaluate(hosts);
}

}  // namespace skep::coordinator
