// The inputs (events) and outputs (effects) of the coordinator core.

#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "common/result.h"
#include "coordinator/config/config.h"
#include "coordinator/model/command_report.h"
#include "coordinator/model/keyring.h"
#include "coordinator/model/ledger/cluster_state.h"
#include "coordinator/model/nodes/check_target.h"
#include "coordinator/model/nodes/enrollment.h"
#include "coordinator/model/nodes/machine.h"
#include "protocol/messages.h"

namespace skep::coordinator {

// Events. Most carry the result of the effect with the similar name.
struct Started {};
struct EnvironmentPrepared {
  Result<ProviderEnvironment> environment;
};
struct Listening {
  Result<std::string> endpoint;  // With the bound port, such as "tcp://10.77.0.1:7411".
};
struct MachinesDescribed {
  Result<std::vector<Machine>> machines;
};
struct MachineOrdered {
  NodeId node;
  Result<Machine> machine;
};
struct MachineDestroyed {
  NodeId node;
  Result<void> result;
};
struct MachinePoweredOff {
  NodeId node;
  Result<void> result;
};

struct MachineApproved {
  NodeId node;  // The lost machine.
  Result<std::string> approval;
};

struct SshChecked {
  NodeId node;
  Result<void> result;
};
struct AgentInstalled {
  NodeId node;
  Result<EnrollmentResult> result;
  std::vector<std::string> warnings{};  // From the host checks, one line each.
};
struct ImagesDelivered {
  NodeId node;
  Result<std::vector<std::string>> copied;  // The images whose archives the node lacked.
};
struct MessageReceived {
  NodeId node;  // The sender, as authenticated by the transport.
  protocol::Message message;
};
struct CertificatesSigned {
  NodeId node;
  Result<std::vector<IssuedCertificate>> certificates;
};
/// Answers CreateMaterial and RenewAuthority.
struct MaterialStored {
  CredentialVersion id;
  Material material;
};
/// Comes together with Started, and again whenever a report changes.
struct CommandsObserved {
  CommandReports reports;
};

struct TimerTick {};    // Sent at least once per kLoopInterval.
struct Interrupted {};  // The operator asked to stop, for example with Ctrl-C.

using Event =
    std::variant<Started, EnvironmentPrepared, Listening, MachinesDescribed, MachineOrdered,
                 MachineDestroyed, SshChecked, AgentInstalled, ImagesDelivered, MessageReceived,
                 CertificatesSigned, MaterialStored, CommandsObserved, TimerTick, Interrupted,
                 MachinePoweredOff, MachineApproved>;

// Effects: work that the core asks the event loop to do.

/// Asks the provider to prepare what all machines share, such as their network.
struct PrepareEnvironment {};
/// Binds the socket that agents connect to, after closing any previous one.
struct Listen {
  std::string address;
  std::uint16_t port = 0;  // 0 selects a free port.
  CredentialVersion key{Credential::CoordinatorKey};
};
/// Asks the provider to list the cluster's machines.
struct DescribeMachines {
  std::vector<NodeConfig> nodes;  // The roster.
};
/// Asks the provider to create or start the machine for `node`.
struct OrderMachine {
  NodeConfig node;
  std::string approval{};  // The node's entry in an OrderApproval, or empty.
};
/// Asks the provider to destroy a machine, as Provider::destroy() describes.
struct DestroyMachine {
  NodeId node;
  std::string machine_id;
};
struct PowerOffMachine {
  NodeId node;
};

/// Asks for Provider::approve() of the machine that would replace `node`.
struct ApproveMachine {
  NodeId node;
  NodeConfig successor;
  PriceLimit limit;
};

/// Revokes the key of a machine's agent, and closes its relay.
struct ForgetMachine {
  NodeId node;
};
struct CheckSsh {
  Machine machine;
};
/// Installs the agent over SSH and enrolls it, which binds it to this cluster and coordinator.
struct InstallAgent {
  Machine machine;
  AgentEnrollment enrollment;
  std::vector<CheckTarget> checks{};  // These must pass before the host is changed.
};
/// Makes `archives` the machine's image archives, as Installer::deliver_images() describes.
struct DeliverImages {
  Machine machine;
  std::vector<protocol::ImageArchive> archives;
};
/// Accepts connections with the public CURVE key `key` as coming from `node`.
struct AuthorizeAgent {
  NodeId node;
  std::string key;
};
/// Connects an agent that cannot dial the coordinator, through `ssh NODE skep-agent relay`.
struct OpenRelay {
  Machine machine;
};
/// Fills in the `certificate` of each draft.
struct SignCertificates {
  NodeId node;
  std::vector<IssuedCertificate> drafts;
};
/// The next three change the state directory (pki/credential_store.h). Like Save, each is finished
/// before any later effect, and its failure ends the run.
struct CreateMaterial {
  CredentialVersion id;
};
struct RenewAuthority {
  CredentialVersion id;
};
struct DeleteMaterial {
  CredentialVersion id;
};
struct Send {
  NodeId node;
  protocol::Message message;
};
struct Save {
  std::vector<Entry> entries;  // Written to the coordinator's database in one transaction.
};
struct LogEvent {
  LedgerEvent event;
};
struct Finish {};  // Ends the event loop. Core::view() then has the outcome.

using Action =
    std::variant<PrepareEnvironment, Listen, DescribeMachines, OrderMachine, DestroyMachine,
                 ForgetMachine, CheckSsh, InstallAgent, DeliverImages, AuthorizeAgent, OpenRelay,
                 SignCertificates, CreateMaterial, RenewAuthority, DeleteMaterial, Send, Save,
                 LogEvent, Finish, PowerOffMachine, ApproveMachine>;

}  // namespace skep::coordinator
