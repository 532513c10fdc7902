// Question: what a client asks on the control socket: one line of JSON, bounded and checked.  Pure.

#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "common/ids.h"
#include "common/result.h"
#include "coordinator/model/request.h"
#include "coordinator/providers/softlayer/approval.h"

namespace skep::coordinator {

struct ViewRequest {
  bool operator==(const ViewRequest&) const = default;
};
/// Of a host that only reads: a changing command wants the seat.
struct YieldRequest {
  bool operator==(const YieldRequest&) const = default;
};
struct EventsRequest {
  NodeId node;  // empty: all
  std::size_t last = 1;
  bool operator==(const EventsRequest&) const = default;
};
/// Of the service: begin this change.
struct OperationRequest {
  Request request;              // of Aim::Up, Down, Recover or Pause
  softlayer::OrderApproval approved_orders;  // Up: guests for money that may be ordered; no others are
  std::string config_sha256;             // Up: SHA-256 of the file that the asker read; empty: not told
  bool operator==(const OperationRequest&) const = default;
};
/// Of the service: how far is change `number`, and how did it end?
struct ProgressRequest {
  std::uint64_t number = 0;
  bool operator==(const ProgressRequest&) const = default;
};
/// Of the service: end change `number` here.
struct InterruptRequest {
  std::uint64_t number = 0;
  bool operator==(const InterruptRequest&) const = default;
};

using ControlRequest =
    std::variant<ViewRequest, YieldRequest, EventsRequest, OperationRequest, ProgressRequest, InterruptRequest>;

/// One line, without its end.
std::string encode(const ControlRequest& control_request);

/// Code::Invalid: not JSON, too long, or of a value that cannot be.  Code::NotFound: of a kind that
/// this build does not know; `words` are for whoever asked.
Result<ControlRequest> decode_control_request(std::string_view line);

/// "up", "down": a change as the ledger and the socket carry it.  Code::Invalid.
std::string encode_operation_request(const OperationRequest& operation);
Result<OperationRequest> decode_operation_request(std::string_view text);

}  // namespace skep::coordinator
