#include "coordinator/verify/checks.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>
#include <functional>
#include <set>

#include "common/strings.h"
#include "coordinator/health/clock.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/nodes/servers.h"
#include "coordinator/render/text.h"

namespace skep::coordinator::verify {
namespace {

using Observations = std::vector<Observation>;

VerifyCheck pass(std::string area, std::string message) {
  return {std::move(area), std::move(message), true};
}
VerifyCheck failure(std::string area, std::string message) {
  return {std::move(area), std::move(message), false};
}

std::int64_t parse_seqno(const std::string& text) {
  return parse_leading_integer<std::int64_t>(text).value_or(-1);
}

/// Returns "NODE: " and the connection error, or else the last line of `section`.
std::string describe_unexpected(const Observation& node, const std::string& section) {
  const auto lines = split_crlf_lines(node.section(section));
  if (!node.error.empty()) return node.node.value + ": " + node.error;
  return node.node.value + ": " + (lines.empty() ? "no output" : lines.back());
}

/// `observations` are those of the data members. Their view must also include the arbitrator.
VerifyCheck check_members(const Observations& observations, std::size_t node_count) {
  const std::string view_size = std::to_string(node_count);
  const std::string total = std::to_string(observations.size());
  std::size_t synced = 0;
  std::string first_failure;
  for (const Observation& node : observations) {
    const std::string state = node.status("wsrep_local_state_comment");
    const std::string status = node.status("wsrep_cluster_status");
    const std::string size = node.status("wsrep_cluster_size");
    if (state == "Synced" && status == "Primary" && size == view_size &&
        node.status("wsrep_ready") == "ON") {
      ++synced;
    } else if (first_failure.empty()) {
      first_failure = state.empty()
                          ? describe_unexpected(node, "galera")
                          : node.node.value + ": " + state + ", " + status + ", size " + size;
    }
  }
  if (synced == observations.size())
    return pass("Galera", total + " of " + total + " Synced, Primary, size " + view_size);
  return failure("Galera", std::to_string(synced) + " of " + total + " Synced, Primary, size " +
                               view_size + "; " + first_failure);
}

VerifyCheck check_state_uuid(const Observations& observations) {
  std::set<std::string> uuids;
  for (const Observation& node : observations)
    uuids.insert(node.status("wsrep_cluster_state_uuid"));
  const bool same = uuids.size() == 1 && !uuids.begin()->empty();
  if (same) return pass("Galera", "all members have state UUID " + short_uuid(*uuids.begin()));
  std::vector<std::string> values;
  for (const std::string& uuid : uuids) values.push_back(uuid.empty() ? "none" : short_uuid(uuid));
  return failure("Galera", "state UUIDs differ: " + join(values, ", "));
}

VerifyCheck check_seqnos(const Observations& observations) {
  std::vector<std::string> values;
  std::int64_t lowest = INT64_MAX;
  std::int64_t highest = -1;
  for (const Observation& node : observations) {
    const std::string committed = node.status("wsrep_last_committed");
    values.push_back(committed.empty() ? "?" : committed);
    lowest = std::min(lowest, parse_seqno(committed));
    highest = std::max(highest, parse_seqno(committed));
  }
  return {"Galera", "last committed seqnos " + join(values, " / "),
          lowest >= 0 && highest - lowest <= kMaxServingLag};
}

VerifyCheck check_replication(const Observations& observations) {
  const std::string total = std::to_string(observations.size());
  for (const Observation& node : observations) {
    if (node.rows == total) continue;
    return failure("Galera", node.node.value + " has " + (node.rows.empty() ? "none" : node.rows) +
                                 " of the " + total + " test rows");
  }
  return pass("Galera", "a write on each member reached all members");
}

/// The output of `consul operator raft list-peers`.
struct RaftPeers {
  int voters = 0;
  std::string leader;
};

RaftPeers parse_raft_peers(const Observation& node) {
  RaftPeers peers;
  for (const std::string& line : split_crlf_lines(node.section("raft"))) {
    const auto fields = split_fields(line);
    constexpr std::size_t kColumns = 5;  // Node, ID, Address, State, Voter
    if (fields.size() < kColumns) continue;
    if (fields[4] == "true") ++peers.voters;
    if (fields[3] == "leader") peers.leader = fields[0];
  }
  return peers;
}

VerifyCheck check_consul(const Config& config, const Observations& observations) {
  std::set<std::string> addresses;
  std::vector<std::string> names;
  for (const Observation& node : observations) {
    if (node.arbitrator) continue;
    const std::string unpublished = node.section("unpublished");
    addresses.insert(unpublished.empty() ? node.address : unpublished);
    names.push_back(node.node.value);
  }
  const std::size_t servers = server_count(observations.size(), config.max_servers);
  std::string leader;
  for (const Observation& node : observations) {
    const RaftPeers peers = parse_raft_peers(node);
    if (peers.voters != static_cast<int>(servers) || peers.leader.empty()) {
      return failure("Consul", std::to_string(peers.voters) + " of " + plural(servers, "voter") +
                                   "; " + describe_unexpected(node, "raft"));
    }
    if (!leader.empty() && peers.leader != leader) {
      return failure("Consul", "two leaders: " + leader + " and " + peers.leader);
    }
    leader = peers.leader;
    if (config.security.consul_acls && !contains(node.section("anonymous"), "code: 403")) {
      return failure("Consul", "a request without a token was not denied on " +
                                   describe_unexpected(node, "anonymous"));
    }
    std::set<std::string> resolved;
    for (const std::string& line : split_crlf_lines(node.section("dns"))) {
      const auto fields = split_fields(line);
      if (!fields.empty()) resolved.insert(fields[0]);
    }
    if (resolved != addresses) {
      return failure(
          "Consul",
          std::to_string(peers.voters) + " voters, leader " + leader +
              "; mariadb.service.consul on " + node.node.value + " resolves to " +
              (resolved.empty() ? "nothing" : join({resolved.begin(), resolved.end()}, " ")));
    }
  }
  return pass("Consul", plural(servers, "voter") + ", leader " + leader +
                            "; mariadb.service.consul resolves to " + join(names, " "));
}

VerifyCheck check_swarm_mode(const Config& config, const Observations& observations) {
  const int expected = static_cast<int>(server_count(observations.size(), config.max_servers));
  std::string leader;
  for (const Observation& node : observations) {
    std::size_t ready = 0;
    int managers = 0;
    const auto lines = split_crlf_lines(node.section("swarm"));
    // Only managers can list the nodes.
    if (!lines.empty() && lines[0].find("not a swarm manager") != std::string::npos) continue;
    for (const std::string& line : lines) {
      const auto fields = split_fields(line);
      if (fields.size() < 2 || fields[1] != "Ready") continue;
      ++ready;
      if (fields.size() > 2) ++managers;
      if (fields.size() > 2 && fields[2] == "Leader") leader = fields[0];
    }
    if (ready != observations.size() || managers != expected || leader.empty()) {
      return failure("swarm", std::to_string(ready) + " of " + std::to_string(observations.size()) +
                                  " Ready, " + plural(managers, "manager") + "; " +
                                  describe_unexpected(node, "swarm"));
    }
  }
  if (leader.empty()) return failure("swarm", "no manager responded");
  return pass("swarm", plural(expected, "manager") + " Ready, leader " + leader);
}

/// An engine reads a network of scope global from the cluster store at each request.
VerifyCheck check_cluster_store(const Observations& observations) {
  for (const Observation& node : observations) {
    const std::string network = node.section("scope");
    if (!network.starts_with("global ") || network != observations.front().section("scope"))
      return failure("swarm", "no common global overlay; " + describe_unexpected(node, "scope"));
  }
  return pass("swarm", "one overlay of scope global on " + plural(observations.size(), "engine"));
}

VerifyCheck check_overlay(const Config& config, const Observations& observations) {
  std::size_t connected = 0;
  double slowest = 0;
  std::string first_failure;
  for (const Observation& node : observations) {
    for (const Observation& peer : observations) {
      if (peer.node == node.node) continue;
      const auto latency = node.peer_latencies.find(peer.probe_address());
      if (latency != node.peer_latencies.end() && latency->second) {
        ++connected;
        slowest = std::max(slowest, *latency->second);
      } else if (first_failure.empty()) {
        first_failure = node.node.value + " cannot reach " + peer.node.value +
                        (peer.probe_address().empty() ? " (its probe container is not running)"
                                                      : " at " + peer.probe_address());
      }
    }
  }
  const std::size_t total = observations.size() * (observations.size() - 1);
  std::string message = protocol::NetworkSpec{}.name + " " + config.overlay_subnet + ": " +
                        std::to_string(connected) + " of " + std::to_string(total) +
                        " connections work";
  if (connected != total) return failure("overlay", message + "; " + first_failure);
  const auto rounded = static_cast<std::int64_t>(std::ceil(slowest));
  if (total > 0) message += ", slowest " + std::to_string(rounded) + " ms";
  return pass("overlay", message);
}

/// Returns true if the first name server in resolv.conf is the node itself.
bool has_local_resolver_first(const Observation& node) {
  for (const std::string& line : split_crlf_lines(node.section("resolv"))) {
    const auto fields = split_fields(line);
    if (fields.size() < 2 || fields[0] != "nameserver") continue;
    const auto addresses = split_fields(node.section("addresses"));
    return fields[1].starts_with("127.") ||
           std::ranges::find(addresses, fields[1]) != addresses.end();
  }
  return false;
}

/// Returns "GROUP/VOLUME" for one of Skep's LVM volumes.
std::string describe_volume(const std::string& source) {
  constexpr std::string_view kMapper = "/dev/mapper/skep-";
  return source.starts_with(kMapper) ? "skep/" + source.substr(kMapper.size()) : "its own disk";
}

VerifyCheck check_hosts(const Config& config, const Observations& observations) {
  std::set<std::string> volumes;
  std::optional<Duration> earliest;
  std::optional<Duration> latest;
  for (const Observation& node : observations) {
    if (!node.error.empty()) return failure("hosts", describe_unexpected(node, "resolv"));
    if (!has_local_resolver_first(node)) {
      return failure("hosts", node.node.value +
                                  ": the first name server in resolv.conf is not the local Consul");
    }
    const std::string source = node.section("mount");
    if (!source.starts_with("/dev/") || source == node.section("root")) {
      return failure("hosts", node.node.value + ": " + config.disk.docker_path +
                                  " has no dedicated volume" +
                                  (source.empty() ? "" : "; it is on " + source));
    }
    volumes.insert(describe_volume(source));
    if (!node.clock_offset) return failure("hosts", node.node.value + ": cannot read the clock");
    earliest = std::min(earliest.value_or(*node.clock_offset), *node.clock_offset);
    latest = std::max(latest.value_or(*node.clock_offset), *node.clock_offset);
  }
  const Duration skew = latest && earliest ? *latest - *earliest : Duration{0};
  return {"hosts",
          "DNS through Consul; " + config.disk.docker_path + " on " +
              join({volumes.begin(), volumes.end()}, ", ") + "; clocks within " +
              std::to_string(std::max<std::int64_t>(skew.count(), 1)) + " ms",
          skew <= kMaxClockOffset};
}

/// A "gcomm://" without addresses makes Galera bootstrap a new cluster.
bool has_empty_gcomm(const std::string& text) {
  constexpr std::string_view kScheme = "gcomm://";
  for (auto at = text.find(kScheme); at != std::string::npos; at = text.find(kScheme, at + 1)) {
    const auto after = at + kScheme.size();
    if (after >= text.size() ||
        std::string_view("\"' \n,\\?").find(text[after]) != std::string_view::npos) {
      return true;
    }
  }
  return false;
}

std::string find_bootstrap_option(const std::string& text) {
  constexpr std::array<std::string_view, 5> kOptions{"wsrep-new-cluster", "wsrep_new_cluster",
                                                     "wsrep-start-position", "wsrep_start_position",
                                                     "=BOOTSTRAP\""};
  for (const std::string_view option : kOptions) {
    if (text.find(option) != std::string::npos) return std::string(option);
  }
  return has_empty_gcomm(text) ? "gcomm:// without an address" : "";
}

VerifyCheck check_bootstrap(const Observations& observations) {
  for (const Observation& node : observations) {
    const std::string container = node.section("inspect");
    // For a missing container, Docker prints "[]" and then the error.
    if (!node.error.empty() || !container.starts_with('[') || container.starts_with("[]")) {
      return failure("bootstrap", describe_unexpected(node, "inspect"));
    }
    if (!node.sections.contains("end"))
      return failure("bootstrap", node.node.value + ": the output was truncated");
    for (const std::string& found :
         {find_bootstrap_option(container), find_bootstrap_option(node.section("settings"))}) {
      if (!found.empty())
        return failure("bootstrap", node.node.value + " is configured with " + found);
    }
    const std::string token = node.section("token");
    if (!token.empty() && token != "token")
      return failure("bootstrap", describe_unexpected(node, "token"));
    if (!token.empty()) {
      return failure("bootstrap",
                     node.node.value + ": a bootstrap token is still in the control directory");
    }
  }
  return pass("bootstrap", "no node would bootstrap a second cluster on restart");
}

}  // namespace

std::vector<VerifyCheck> run_checks(const Config& config,
                                    const std::vector<Observation>& observations) {
  Observations members = observations;
  std::erase_if(members, [](const Observation& node) { return node.arbitrator; });
  return {check_members(members, observations.size()),
          check_state_uuid(members),
          check_seqnos(members),
          check_replication(members),
          check_consul(config, observations),
          config.swarm == protocol::SwarmKind::Classic ? check_cluster_store(observations)
                                                       : check_swarm_mode(config, observations),
          check_overlay(config, observations),
          check_hosts(config, observations),
          check_bootstrap(members)};
}

}  // namespace skep::coordinator::verify
