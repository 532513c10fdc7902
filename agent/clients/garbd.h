// The container and files of garbd, the Galera arbitrator, and how it appears to MariaDB. Pure.

#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "agent/clients/docker.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::garbd {

constexpr std::string_view kProgram = "garbd";
constexpr std::string_view kWorkDirectory = "/run/skep/garbd";
/// garbd saves each Primary view (membership) here, which is all the status that it offers. The
/// file is removed before each start, so the view is never restored.
constexpr std::string_view kViewPath = "/run/skep/garbd/gvwstate.dat";

/// Returns a hash of everything whose change requires a restart. Peer addresses are excluded,
/// because a running garbd learns them from the cluster. It cannot reload certificates, so the
/// `revision` of its identity (tls_files.h) is included.
std::string config_fingerprint(const protocol::NodeSpec& spec, const std::string& revision);

/// Returns the container, which uses MariaDB's image and can only join an existing cluster.
docker::ContainerSpec container(const protocol::NodeSpec& spec, const std::string& revision);

/// The members of a view, as a MariaDB server lists them.
struct ViewMembers {
  std::vector<std::string> addresses;  // The client addresses of the data members.
  std::uint32_t arbitrators = 0;
  std::uint32_t first_data_index = 0;  // The lowest wsrep_local_index of a data member.
};

/// Parses wsrep_incoming_addresses, in which an arbitrator is an empty entry: "a:3306,,b:3306".
ViewMembers parse_incoming_addresses(std::string_view text);

}  // namespace skep::agent::garbd
