// The server and client of the control socket, a Unix socket in the state directory. Each
// connection carries one line of JSON and one JSON response.

#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>

#include "common/json.h"
#include "common/result.h"
#include "common/time.h"
#include "coordinator/api/control/control_request.h"

namespace skep::coordinator {

/// The client's identity, from SO_PEERCRED.
struct Peer {
  int pid = 0;
  std::uint32_t uid = 0;
  /// It is root or the server's own user. Any other peer is a member of SocketAccess::group.
  bool is_owner = false;
};

/// Root and the server's own user may always connect. Members of `group`, a GID, may as well.
struct SocketAccess {
  std::optional<std::uint32_t> group;
};

/// A non-blocking server that the event loop drives.
class ControlServer {
 public:
  /// Returns the response, or nullopt to keep the client waiting until the next pump().
  using Handler =
      std::function<std::optional<Json>(const ControlRequest& request, const Peer& peer)>;

  virtual ~ControlServer() = default;

  /// Accepts clients, reads requests and writes responses, as far as possible without blocking.
  virtual void pump(const Handler& handler, Tick now) = 0;
  /// Returns a descriptor that is readable if a client has connected or written since pump().
  virtual int descriptor() const = 0;
};

/// Creates `directory`/control.sock with mode 0600, replacing a stale one. The caller must hold the
/// lock from acquire_hosting_lock(). If `access` names a group, the socket gets mode 0660 and
/// `directory` gets mode 0710.
Result<std::unique_ptr<ControlServer>> listen_control(const std::string& directory,
                                                      const SocketAccess& access = {});

/// Returns the Code::TimedOut error for a coordinator that is running but does not respond.
Error coordinator_timeout_error();

/// Returns the response with which a server turns down a request.
Json refusal_response(const Error& error);

/// Sends `request` and waits for the response. Fails with Code::Unavailable if no coordinator is
/// listening or it closes the connection, and with coordinator_timeout_error() after `timeout`.
/// A refusal_response() is returned as its error.
Result<Json> call_coordinator(const std::string& directory, const ControlRequest& request,
                              Duration timeout);

}  // namespace skep::coordinator
