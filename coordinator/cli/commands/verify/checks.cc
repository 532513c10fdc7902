#include "coordinator/cli/commands/verify/checks.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdlib>
#include <functional>
#include <set>

#include "common/strings.h"
#include "coordinator/cli/render/text.h"
#include "coordinator/health/host.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/servers.h"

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

/// "sw1: first line of what it said", for a node that answered otherwise.
std::string describe_unexpected(const Observation& node, const std::string& section) {
  const auto lines = split_crlf_lines(node.section(section));
  if (!node.error.empty()) return node.node.value + ": " + node.error;
  return node.node.value + ": " + (lines.empty() ? "no answer" : lines.back());
}

VerifyCheck check_members(const Observations& observations) {
  const std::string total = std::to_string(observations.size());
  std::size_t synced = 0;
  std::string first_failure;
  for (const Observation& node : observations) {
    const std::string state = node.status("wsrep_local_state_comment");
    const std::string status = node.status("wsrep_cluster_status");
    const std::string size = node.status("wsrep_cluster_size");
    if (state == "Synced" && status == "Primary" && size == total &&
        node.status("wsrep_ready") == "ON") {
      ++synced;
    } else if (first_failure.empty()) {
      first_failure = state.empty() ? describe_unexpected(node, "galera")
                            : node.node.value + ": " + state + ", " + status + ", size " + size;
    }
  }
  if (synced == observations.size())
    return pass("Galera", total + " of " + total + " Synced, Primary, size " + total);
  return failure("Galera",
            std::to_string(synced) + " of " + total + " Synced, Primary, size " + total + "; " + first_failure);
}

VerifyCheck check_state_uuid(const Observations& observations) {
  std::set<std::string> uuids;
  for (const Observation& node : observations) uuids.insert(node.status("wsrep_cluster_state_uuid"));
  const bool same = uuids.size() == 1 && !uuids.begin()->empty();
  if (same) return pass("Galera", "one state UUID " + short_uuid(*uuids.begin()));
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
  return {"Galera", "last committed " + join(values, " / ") + " after a causal wait",
          lowest >= 0 && highest - lowest <= kMaxServingLag};
}

VerifyCheck check_replication(const Observations& observations) {
  const std::string total = std::to_string(observations.size());
  for (const Observation& node : observations) {
    if (node.rows == total) continue;
    return failure("Galera", "a row through each member: " + node.node.value + " reads " +
                            (node.rows.empty() ? "none" : node.rows) + " of " + total);
  }
  return pass("Galera", "a row through each member, read on the others");
}

/// What `consul operator raft list-peers` says.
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

VerifyCheck check_consul(const Observations& observations) {
  std::set<std::string> addresses;
  std::vector<std::string> names;
  for (const Observation& node : observations) {
    addresses.insert(node.address);
    names.push_back(node.node.value);
  }
  std::string leader;
  for (const Observation& node : observations) {
    const RaftPeers peers = parse_raft_peers(node);
    if (peers.voters != static_cast<int>(server_count(observations.size())) || peers.leader.empty()) {
      return failure("Consul", std::to_string(peers.voters) + " voters of " +
                              std::to_string(server_count(observations.size())) + " as " + describe_unexpected(node, "raft"));
    }
    if (!leader.empty() && peers.leader != leader) {
      return failure("Consul", "two leaders: " + leader + " and " + peers.leader);
    }
    leader = peers.leader;
    std::set<std::string> resolved;
    for (const std::string& line : split_crlf_lines(node.section("dns"))) {
      const auto fields = split_fields(line);
      if (!fields.empty()) resolved.insert(fields[0]);
    }
    if (resolved != addresses) {
      return failure("Consul",
                std::to_string(peers.voters) + " voters, leader " + leader +
                    "; mariadb.service.consul on " + node.node.value + " answers " +
                    (resolved.empty() ? "nothing" : join({resolved.begin(), resolved.end()}, " ")));
    }
  }
  return pass("Consul", std::to_string(server_count(observations.size())) +
                            (observations.size() > 2 ? " voters" : " voter") + ", leader " + leader +
                            "; mariadb.service.consul answers " + join(names, " "));
}

VerifyCheck check_swarm(const Observations& observations) {
  const int expected = static_cast<int>(server_count(observations.size()));
  std::string leader;
  for (const Observation& node : observations) {
    std::size_t ready = 0;
    int managers = 0;
    const auto lines = split_crlf_lines(node.section("swarm"));
    // Workers cannot list; one that is a manager answers for all.
    if (!lines.empty() && lines[0].find("not a swarm manager") != std::string::npos) continue;
    for (const std::string& line : lines) {
      const auto fields = split_fields(line);
      if (fields.size() < 2 || fields[1] != "Ready") continue;
      ++ready;
      if (fields.size() > 2) ++managers;
      if (fields.size() > 2 && fields[2] == "Leader") leader = fields[0];
    }
    if (ready != observations.size() || managers != expected || leader.empty()) {
      return failure("swarm", std::to_string(ready) + " of " + std::to_string(observations.size()) + " Ready, " +
                             std::to_string(managers) + " managers, as " + describe_unexpected(node, "swarm"));
    }
  }
  if (leader.empty()) return failure("swarm", "no manager answers");
  return pass("swarm", plural(expected, "manager") + " Ready, leader " + leader);
}

VerifyCheck check_overlay(const Config& config, const Observations& observations) {
  std::size_t answered = 0;
  double slowest = 0;
  std::string first_failure;
  for (const Observation& node : observations) {
    for (const Observation& peer : observations) {
      if (peer.node == node.node) continue;
      const auto latency = node.peer_latencies.find(peer.probe_address());
      if (latency != node.peer_latencies.end() && latency->second) {
        ++answered;
        slowest = std::max(slowest, *latency->second);
      } else if (first_failure.empty()) {
        first_failure = node.node.value + " does not reach " + peer.node.value +
                 (peer.probe_address().empty() ? " (no probe runs there)" : " at " + peer.probe_address());
      }
    }
  }
  const std::size_t total = observations.size() * (observations.size() - 1);
  std::string message = protocol::NetworkSpec{}.name + " " + config.overlay_subnet + ": " +
                      std::to_string(answered) + " of " + std::to_string(total) + " pairs answer";
  if (answered != total) return failure("overlay", message + "; " + first_failure);
  const auto rounded = static_cast<std::int64_t>(std::ceil(slowest));
  if (total > 0) message += ", slowest " + std::to_string(rounded) + " ms";
  return pass("overlay", message);
}

/// Its own address or loopback comes first in resolv.conf.
bool has_local_resolver_first(const Observation& node) {
  for (const std::string& line : split_crlf_lines(node.section("resolv"))) {
    const auto fields = split_fields(line);
    if (fields.size() < 2 || fields[0] != "nameserver") continue;
    const auto addresses = split_fields(node.section("own"));
    return fields[1].starts_with("127.") || std::ranges::find(addresses, fields[1]) != addresses.end();
  }
  return false;
}

/// "/dev/mapper/skep-docker" is volume docker of group skep.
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
      return failure("hosts", node.node.value + ": resolv.conf does not ask its own Consul first");
    }
    const std::string source = node.section("mount");
    if (!source.starts_with("/dev/") || source == node.section("root")) {
      return failure("hosts", node.node.value + ": " + config.disk.docker_path + " is on " +
                             (source.empty() ? "no disk of its own" : source));
    }
    volumes.insert(describe_volume(source));
    if (!node.clock_offset) return failure("hosts", node.node.value + ": its clock was not read");
    earliest = std::min(earliest.value_or(*node.clock_offset), *node.clock_offset);
    latest = std::max(latest.value_or(*node.clock_offset), *node.clock_offset);
  }
  const Duration skew = latest && earliest ? *latest - *earliest : Duration{0};
  return {"hosts",
          "resolv.conf asks Consul first; " + config.disk.docker_path + " on " +
              join({volumes.begin(), volumes.end()}, ", ") + "; time within " +
              std::to_string(std::max<std::int64_t>(skew.count(), 1)) + " ms",
          skew <= kMaxClockOffset};
}

/// "gcomm://" that nobody's address follows forms a cluster of its own.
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
    // Of a container that is not there the engine says "[]", then why.
    if (!node.error.empty() || !container.starts_with('[') || container.starts_with("[]")) {
      return failure("seed", describe_unexpected(node, "inspect"));
    }
    if (!node.sections.contains("end"))
      return failure("seed", node.node.value + ": the look was cut short");
    for (const std::string& found : {find_bootstrap_option(container), find_bootstrap_option(node.section("settings"))}) {
      if (!found.empty()) return failure("seed", node.node.value + " carries " + found);
    }
    const std::string token = node.section("token");
    if (!token.empty() && token != "token") return failure("seed", describe_unexpected(node, "token"));
    if (!token.empty()) {
      return failure("seed", node.node.value + ": a token lies in the database's control folder");
    }
  }
  return pass("seed", "no container, file or argument that would seed again");
}

}  // namespace

std::vector<VerifyCheck> run_checks(const Config& config, const std::vector<Observation>& observations) {
  return {check_members(observations), check_state_uuid(observations),         check_seqnos(observations),     check_replication(observations), check_consul(observations),
          check_swarm(observations),   check_overlay(config, observations), check_hosts(config, observations), check_bootstrap(observations)};
}

}  // namespace skep::coordinator::verify
