// The interface to whatever supplies a cluster's machines.

#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include "common/ids.h"
#include "common/result.h"
#include "coordinator/config/config.h"
#include "coordinator/model/ledger/facts.h"
#include "coordinator/model/ledger/intent.h"
#include "coordinator/model/ledger/operation.h"
#include "coordinator/model/nodes/machine.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

class BillingAccount;
class MachineControl;

/// The current price of new machines. It is empty if they cost nothing.
struct PriceQuote {
  std::vector<PlanLine> lines{};     // What would be ordered, and at what price.
  OrderApproval approval{};          // What order() needs, once the operator has accepted `lines`.
  std::vector<Diagnostic> errors{};  // Settings that are not on offer. If any, there is no price.
};

/// What a machine is going to have.
struct MachineSize {
  Bytes memory;  // 0 if it is not known.
  Bytes disk;    // The largest data disk.
};

/// A cluster's machines as found without a ledger, and the provider's records for a new ledger.
struct Inventory {
  std::vector<Machine> machines{};
  FactUpdates facts{};
  std::vector<Intent> intents{};
};

/// One line of `skep check`.
struct Prerequisite {
  std::string name;
  std::string message;
  bool passed = true;
};

/// All methods block, so the coordinator calls them on worker threads, never on its event loop.
/// Calls may overlap, except for order() and destroy() calls for the same node. Nodes are named by
/// their machine names (common/machine_name.h), and need not be in skep.yaml.
///
/// An error with Code::Refused needs the operator. After any other error, the caller retries.
class Provider {
 public:
  virtual ~Provider() = default;

  /// Sets up what all machines share, such as the network and SSH keys. Idempotent. It
  /// must have succeeded before the cluster's first order(), possibly in another process.
  virtual Result<ProviderEnvironment> prepare() = 0;

  /// Returns the price of a new machine for each of `nodes`, whether or not it has one now.
  virtual Result<PriceQuote> quote(std::span<const NodeConfig> /*nodes*/) { return PriceQuote{}; }

  /// Returns the approval that order() needs for `node`, if its price is within `limit`, and the
  /// machine could be reached. Otherwise fails with a message that says why not.
  virtual Result<std::string> approve(const NodeConfig& /*node*/, const PriceLimit& /*limit*/) {
    return std::string();
  }

  /// Returns the sizes of the machines that quote() prices, by machine name.
  virtual std::map<NodeId, MachineSize> sizes(std::span<const NodeConfig> /*nodes*/) { return {}; }

  /// Succeeds if this computer could reach a machine that it bought now. order() checks this too.
  /// Fails with Reason::NoRouteToMachines, or with an error of the jump host.
  virtual Result<void> check_route() { return {}; }

  /// Creates the node's machine if it does not exist, and starts it if it is off. Idempotent. If
  /// the result is not `running`, the machine is still being provisioned: call again later.
  ///
  /// `approval` is the node's entry in PriceQuote::approval, or empty. It buys at most one machine,
  /// and only as quoted. Fails with Reason::OrderNotApproved if a purchase is not covered by it.
  virtual Result<Machine> order(const NodeConfig& node, const std::string& approval) = 0;

  /// Returns the machines of those `nodes` that have one, without changing any.
  virtual Result<std::vector<Machine>> describe(std::span<const NodeConfig> nodes) = 0;

  /// Like describe(), but needs no credential, and may take all machines in `facts` to be running.
  virtual Result<std::vector<Machine>> describe_recorded(std::span<const NodeConfig> nodes,
                                                         const Facts& /*facts*/) {
    return describe(nodes);
  }

  /// Cuts the machine's power, and keeps its disk. Requires ProviderCapabilities::manages_machines.
  virtual Result<void> power_off(const NodeId& node) {
    return Error{Code::Refused, "the provider cannot power off " + node.value};
  }

  /// Destroys the node's machine with its data, stops its billing and forgets its SSH host key.
  /// Idempotent. Does nothing if the node has a machine whose Machine::id is not `machine_id`.
  ///
  /// An empty `machine_id` matches whatever order() has created or may have created for the node.
  /// Fails with Code::Unavailable while that is being provisioned or searched for, and with
  /// Reason::OrderOutcomeUnknown if only the operator can find out whether it exists.
  virtual Result<void> destroy(const NodeId& node, const std::string& machine_id) = 0;

  /// Finds the machines, of any generation, of the nodes in skep.yaml after the ledger was lost.
  virtual Result<Inventory> discover() = 0;

  /// Checks what the provider needs in order to work, without changing anything.
  virtual Result<std::vector<Prerequisite>> check() { return std::vector<Prerequisite>{}; }

  /// Returns null unless ProviderCapabilities::billed. The provider owns the result.
  virtual BillingAccount* billing_account() { return nullptr; }
  /// Returns null unless ProviderCapabilities::on_this_computer. The provider owns the result.
  virtual MachineControl* machine_control() { return nullptr; }
};

}  // namespace skep::coordinator
