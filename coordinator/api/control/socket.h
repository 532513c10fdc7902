// Socket: the control socket's two ends: a host that answers, a reader that asks.
//
// One connection, one line of JSON asked, one document answered.  A unix socket in
// the cluster's folder: mode 0600, or 0660 where a group may ask.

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

/// Who asks, as the kernel says.
struct Peer {
  int pid = 0;
  std::uint32_t uid = 0;
};

/// Who may ask besides root and the host's own user: the members of a group.
struct SocketAccess {
  std::optional<std::uint32_t> group;
};

/// The host's end; the caller holds the hosting lock, so a socket that is there is a dead one's.
class ControlServer {
 public:
  /// Nothing: not yet; the reader waits and is asked for again at the next pump.
  using Handler = std::function<std::optional<Json>(const ControlRequest& question, const Peer& peer)>;

  virtual ~ControlServer() = default;

  /// Never blocks: takes whom it may, reads what is there, answers, goes on writing.
  virtual void pump(const Handler& handler, Tick now) = 0;
  /// Readable when somebody has come or asked since the last pump().
  virtual int descriptor() const = 0;
};

/// The group gets the folder's x, no more, and the socket.
Result<std::unique_ptr<ControlServer>> listen_control(const std::string& directory,
                                                      const SocketAccess& access = {});

/// Code::TimedOut: of a host that is there and answers nobody, with what to do.
Error coordinator_timeout_error();

/// Code::Unavailable: nobody listens, or it went away meanwhile.  Code::TimedOut: host_is_still().
Result<Json> call_coordinator(const std::string& directory, const ControlRequest& request, Duration timeout);

}  // namespace skep::coordinator
