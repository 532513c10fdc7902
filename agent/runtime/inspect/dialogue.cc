#include "agent/runtime/inspect/dialogue.h"

#include <unistd.h>

#include <cstdlib>
#include <future>
#include <iostream>

#include "agent/effects/results.h"
#include "agent/inspect/checks.h"
#include "agent/reconcilers/host/firewall/detect.h"
#include "agent/runtime/config.h"
#include "agent/runtime/executor.h"
#include "agent/runtime/host_facts.h"
#include "agent/runtime/inspect/probe_capture.h"
#include "agent/runtime/inspect/probe_sender.h"
#include "common/base64.h"
#include "common/files.h"
#include "common/json_codec.h"
#include "protocol/encoding/codec.h"

namespace skep::agent::inspect {
namespace {

/// Allows for a slow upload to another host, which the second request waits for.
constexpr unsigned kInspectionLifetimeSeconds = 900;

template <typename Request>
Result<Request> read_request() {
  std::string line;
  if (!std::getline(std::cin, line)) return Error{Code::Unavailable, "the input has ended"};
  return decode_json<Request>(parse_json(line).value_or(Json()));
}

void write_reply(const auto& reply) {
  std::cout << dump_json(encode_json(reply)) << '\n' << std::flush;
}

Result<protocol::PersistentState> stored_state() {
  ASSIGN_OR_RETURN(const auto text, read_state_file(Paths{}));
  if (!text) return protocol::PersistentState{};
  return protocol::decode_state(*text);
}

/// Completes the context of `host`, and runs the checks that need no other host.
protocol::HostReport inspect_locally(Host& host, bool network_only) {
  host.context.host = collect_host_facts();
  const auto state = stored_state();
  if (!state) return {.results = {from_error(Check::Cluster, state.error())}};
  host.context.persistent_state = *state;
  // On another cluster's host, every further finding would only be a consequence.
  if (!state->cluster.empty() && state->cluster != host.context.spec.cluster)
    return {.foreign_state = *state};
  const auto text = read_file(Paths{}.spec());
  const auto spec = protocol::decode_node_spec(text ? text->value_or("") : "");
  host.enrolled = spec.has_value();
  protocol::HostReport report{.joined = spec && !spec->down &&
                                        has_joined_quorum(host.execute(probe_consul_data()))};
  if (network_only) return report;
  report.results = check_host(host);
  report.results.push_back(
      CheckResult::pass(Check::Cluster, host.enrolled ? "in this cluster" : "in no cluster"));
  return report;
}

/// Call this after the probes: a concurrent `skep up` may have set up Skep's rules in the meantime.
std::string managed_firewall(const Host& host) {
  using firewall::HostFirewall;
  if (!host.context.spec.firewall.enabled) return "";
  const auto found =
      firewall::detect(host.execute_all(firewall::detection_probes(host.context.host)));
  if (found == HostFirewall::Iptables) return "";
  if (found != HostFirewall::None) return std::string(protocol::to_string(found));
  return ::access(Paths{}.spec().c_str(), F_OK) == 0 ? "the cluster's firewall" : "";
}

Result<void> exchange_probes(const protocol::NodeSpec& spec) {
  ASSIGN_OR_RETURN(const auto request, read_request<protocol::ProbeRequest>());
  std::vector<protocol::Peer> peers = spec.peers;
  std::erase_if(peers, [&](const protocol::Peer& peer) {
    return peer.node == spec.node || std::ranges::count(request.peers, peer.node) == 0;
  });
  // TCP goes first, so that no datagram is lost while ARP resolves a peer.
  const auto answers = send_tcp_probes(spec, peers);
  send_udp_probes(spec, peers, request.sizes);
  write_reply(answers);
  const auto last = read_request<std::optional<bool>>();
  return last ? Result<void>{} : last.error();
}

}  // namespace

Result<void> answer_requests() {
  ::alarm(kInspectionLifetimeSeconds);
  ASSIGN_OR_RETURN(const auto request, read_request<protocol::InspectRequest>());
  ASSIGN_OR_RETURN(const auto spec,
                   protocol::decode_node_spec(decode_base64(request.spec).value_or("")));
  const char* scratch = std::getenv("TMPDIR");
  if (scratch == nullptr) return Error{Code::Invalid, "TMPDIR is not set"};

  ProbeCapture capture(spec);
  const auto capturing = capture.start();
  write_reply(protocol::InspectStarted{SystemClock().now().utc,
                                       interface_mtu(spec.self().private_address)});

  std::atomic<bool> cancel = false;
  const auto real = make_executor(cancel);
  Host host{
      {.spec = spec}, scratch, [&](const Effect& effect) { return real->execute(effect, {}); }};
  auto local =
      std::async(std::launch::async, inspect_locally, std::ref(host), request.network_only);
  if (auto exchanged = exchange_probes(spec); !exchanged) {
    cancel = true;
    return exchanged;
  }
  protocol::HostReport report = local.get();
  report.arrivals = capture.finish();
  if (!capturing) report.capture_error = capturing.error().message;
  const auto was_dropped = [](const protocol::Arrival& each) { return each.largest_accepted == 0; };
  if (std::ranges::any_of(report.arrivals, was_dropped)) report.firewall = managed_firewall(host);
  write_reply(report);
  return {};
}

}  // namespace skep::agent::inspect
