// The probe of one member over the clients' network path.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "agent/routing/member_role.h"
#include "agent/routing/tables.h"

namespace skep::agent::routing {

/// What a member says about itself. While wsrep_on is OFF, it hides its state, seqno and view.
struct Sample {
  bool primary = false;
  bool ready = false;
  std::string state;  // wsrep_local_state_comment
  std::string state_uuid;
  std::uint64_t view = 0;               // wsrep_cluster_conf_id
  std::vector<std::string> view_hosts;  // The private addresses of the view's data members.
  std::int64_t last_committed = -1;
  std::int64_t oldest_cached = -1;  // wsrep_local_cached_downto, or -1 if the cache is empty.
  std::uint32_t receive_queue = 0;
  bool read_only = false;
  bool wsrep_on = true;
  bool rejects_queries = false;
  std::string proxies;             // proxy_protocol_networks
  bool accepts_our_proxy = false;  // It accepts PROXY headers from the address that it sees.
  bool runs_events = false;
  MemberRole role = MemberRole::None;
  std::uint32_t sync_wait = 0;
  std::optional<Utc> clock{};
  Result<Tables> tables;
};

/// The probes of a member that `is_steady` share a connection for a while. Only a login shows
/// whether new clients are accepted, so a member that is in doubt gets one with every probe.
RunRemoteSql probe_member(const protocol::NodeSpec& spec, const protocol::Peer& member,
                          bool is_steady);

/// Parses the result of probe_member(). A failure to read the tables only affects Sample::tables.
Result<Sample> read_sample(const EffectResult& result);

}  // namespace skep::agent::routing
