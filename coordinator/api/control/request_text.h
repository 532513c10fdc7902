// Describes a request and its sender, for the event log and for errors.

#pragma once

#include <map>
#include <optional>
#include <string>

#include "coordinator/api/control/socket.h"
#include "coordinator/model/ledger/ledger_event.h"
#include "coordinator/model/request.h"

namespace skep::coordinator {

/// Returns the command that sends such a request: "skep disk give".
std::string command_name(const Request& request);

/// Returns the fields that ask for something, each with its value as JSON. Those of an operation
/// are included. Tokens are left out, and so are MariaDB's settings, which may be secret.
std::map<std::string, std::string> requested_fields(const Request& request);

/// Returns the name of the user, or else the number.
std::string user_name(std::uint32_t uid);

/// Returns "anna", or "root (logged in as anna)" if the kernel knows who has become root.
std::string describe_peer(const Peer& peer);

/// Returns the event that says who asked for `request`, or nullopt if it asks for no change.
std::optional<LedgerEvent> request_event(const Request& request, const Peer& peer, Utc now);

}  // namespace skep::coordinator
