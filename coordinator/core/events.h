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
struct EnvironmentPrepared {
  Result<ProviderEnvironment> environment;
};
struct Listening {
  Result<std::string> endpoint;  // "tcp://10.77.0.1:7411", with the port that was found
};
struct MachinesDescribed {
  Result<std::vector<Machine>> machines;
};
struct MachineOrdered {
  NodeId node;
  Result<Machine> machine;
};
struct SshChecked {
  NodeId node;
  Result<void> result;
};
struct AgentInstalled {
  NodeId node;
  Result<EnrollmentResult> result;
};
struct MessageReceived {
  NodeId node;  // as the transport knows it
  protocol::Message message;
};
struct CertificateSigned {
  NodeId node;
  std::string request;
  Result<std::string> certificate;
  Utc expires_at;  // it expires then
};
struct TimerTick {};     // time passes: at least every kLoopWait
struct Interrupted {};  // the operator's Ctrl-C

using Event = std::variant<Started, EnvironmentPrepared, Listening, MachinesDescribed, MachineOrdered, SshChecked, AgentInstalled,
                           MessageReceived, CertificateSigned, TimerTick, Interrupted>;

// What the core wants done.
struct PrepareEnvironment {};
struct Listen {
  std::string address;     // of the ground
  std::uint16_t port = 0;  // 0: find one
};
struct DescribeMachines {};
struct OrderMachine {
  NodeId node;
};
struct CheckSsh {
  Machine machine;
};
struct InstallAgent {
  Machine machine;
  AgentEnrollment enrollment;
};
struct AuthorizeAgent {
  NodeId node;
  std::string key;
};
/// Its agent cannot dial us: `ssh NODE skep-agent relay` joins it to our own socket.
struct OpenRelay {
  Machine machine;
};
struct SignCertificate {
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
struct LogEvent {
  LedgerEvent event;
};
struct Finish {};  // view() is the result

using Action = std::variant<PrepareEnvironment, Listen, DescribeMachines, OrderMachine, CheckSsh, InstallAgent, AuthorizeAgent, OpenRelay, SignCertificate,
                         Send, Save, LogEvent, Finish>;

}  // namespace skep::coordinator
