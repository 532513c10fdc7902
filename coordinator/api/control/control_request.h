// The requests that a `skep` command sends to an already running coordinator over its Unix control
// socket, and their encoding as one line of JSON.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "common/ids.h"
#include "common/json.h"
#include "common/result.h"
#include "coordinator/model/request.h"

namespace skep::coordinator {

/// Asks for the cluster's current status.
struct ViewRequest {
  bool operator==(const ViewRequest&) const = default;
};
/// Asks a read-only command to stop its coordinator, so that the sender can run its own.
struct YieldRequest {
  bool operator==(const YieldRequest&) const = default;
};
/// Asks for the `last` most recent entries of the event log.
struct EventsRequest {
  NodeId node;  // Empty for all nodes.
  std::size_t last = 1;
  bool operator==(const EventsRequest&) const = default;
};
/// Asks the service (`skep serve`) to execute a command on the client's behalf.
struct ChangeRequest {
  Request request;  // Any kind but Observe and Watch.
  /// The SHA-256 of skep.yaml as the client read it, or empty to skip the comparison.
  std::string config_sha256;
  bool operator==(const ChangeRequest&) const = default;
};
/// Asks the service for the status or the outcome of request `number`.
struct ProgressRequest {
  std::uint64_t number = 0;
  bool operator==(const ProgressRequest&) const = default;
};
/// Asks the service to stop request `number`.
struct InterruptRequest {
  std::uint64_t number = 0;
  bool operator==(const InterruptRequest&) const = default;
};
/// Asks the run that is following an operation to end, so that the sender can abort the operation.
struct HandOverRequest {
  OperationId operation = 0;
  bool operator==(const HandOverRequest&) const = default;
};
/// Asks the service for the link to its web console, which includes the token.
struct ConsoleRequest {
  bool operator==(const ConsoleRequest&) const = default;
};

using ControlRequest =
    std::variant<ViewRequest, YieldRequest, EventsRequest, ChangeRequest, ProgressRequest,
                 InterruptRequest, HandOverRequest, ConsoleRequest>;

/// Returns one line of JSON, without a newline.
std::string encode(const ControlRequest& control_request);

/// Fails with Code::Invalid if `line` is too long or malformed, and with Code::NotFound if the
/// method is unknown. A change must have only the fields of its kind, so that none is silently
/// ignored. The error message is meant for the client.
Result<ControlRequest> decode_control_request(std::string_view line);

/// Returns an object with the kind of `request`, and all of its fields that a client may set.
Json encode_request(const Request& request);

/// Convert a request to and from the JSON that the ledger stores. Decoding fails with
/// Code::Invalid if `text` is malformed.
std::string encode_change_request(const ChangeRequest& change);
Result<ChangeRequest> decode_change_request(std::string_view text);

}  // namespace skep::coordinator
