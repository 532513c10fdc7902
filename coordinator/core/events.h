// The inputs (events) and outputs (effects) of the coordinator core.

#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "common/result.h"
#include "coordinator/model/cluster_state.h"
#include "coordinator/model/enrollment.h"
#include "coordinator/model/machine.h"
#include "protocol/messages.h"

namespace skep::coordinator {

// What the core is told.
struct Started {};
struct Prepared {
  Result<Ground> ground;
};
struct Listening {
  Result<std::string> endpoint;  // "tcp://10.77.0.1:7411", with the port that was found
};
struct Described {
  Result<std::vector<Machine>> machines;
};
struct Ordered {
  NodeId node;
  Result<Machine> machine;
};
struct Reached {
  NodeId node;
  Result<void> answer;
};
struct Installed {
  NodeId node;
  Result<Enrolled> enrolled;
};
struct Heard {
  NodeId node;  // as the transport knows it
  protocol::Message message;
};
struct Signed {
  NodeId node;
  std::string request;
  Result<std::string> certificate;
  Utc until;  // it expires then
};
struct Tock {};     // time passes: at least every kLoopWait
struct Stopped {};  // the operator's Ctrl-C

using Event = std::variant<Started, Prepared, Listening, Described, Ordered, Reached, Installed,
                           Heard, Signed, Tock, Stopped>;

// What the core wants done.
struct Prepare {};
struct Listen {
  std::string address;     // of the ground
  std::uint16_t port = 0;  // 0: find one
};
struct Describe {};
struct Order {
  NodeId node;
};
struct Reach {
  Machine machine;
};
struct Install {
  Machine machine;
  Home home;
};
struct Admit {
  NodeId node;
  std::string key;
};
/// Its agent cannot dial us: `ssh NODE skep-agent relay` joins it to our own socket.
struct Bridge {
  Machine machine;
};
struct Sign {
  NodeId node;
  std::string address;
  std::string request;
};
struct Send {
  NodeId node;
  protocol::Message message;
};
struct Save {
  std::vector<Entry> entries;  // all or none
};
struct Tell {
  LedgerEvent event;
};
struct Finish {};  // view() is the result

using Act = std::variant<Prepare, Listen, Describe, Order, Reach, Install, Admit, Bridge, Sign,
                         Send, Save, Tell, Finish>;

}  // namespace skep::coordinator
