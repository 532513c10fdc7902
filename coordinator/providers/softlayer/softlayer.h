// SoftLayerProvider: guests of SoftLayer (IBM Cloud classic), bought once each.

#pragma once

#include <memory>
#include <span>
#include <string>
#include <vector>

#include "common/random.h"
#include "coordinator/config/config.h"
#include "coordinator/providers/provider.h"
#include "coordinator/providers/softlayer/approval.h"
#include "coordinator/providers/softlayer/cancel.h"
#include "coordinator/providers/softlayer/keys.h"
#include "coordinator/providers/softlayer/price.h"
#include "coordinator/providers/softlayer/provisioner.h"

namespace skep::coordinator {

class SoftLayerProvider : public Provider {
 public:
  struct Options {
    std::string state_directory;            // absolute: `.skep` beside skep.yaml
    softlayer::OrderApproval approved;  // nothing else is ordered
  };

  /// `config` outlives it.  `ledger` is a connection of its own to the cluster's ledger: what is
  /// bought is written there before it is sent, by whichever thread sends it.
  SoftLayerProvider(const Config& config, std::unique_ptr<Ledger> ledger, Options options);
  ~SoftLayerProvider() override;

  /// Code::Denied: the credentials.  Code::Invalid: the YAML wants what is not sold, line by line.
  /// Nothing is asked where every node has its guest.
  Result<ProviderEnvironment> prepare() override;
  /// Comes back at once with a machine that does not run yet while its guest is made ready.
  Result<Machine> order(const NodeId& node) override;
  Result<std::vector<Machine>> describe() override;

  /// Nodes that an `up` would buy a guest for, and what that would cost.
  std::vector<NodeId> nodes_to_order() { return provisioner_.nodes_to_order(); }
  /// Nodes with a purchase that stands or is unknown, whether the YAML names them or not.
  std::vector<NodeId> purchased_nodes();
  Result<std::vector<softlayer::Quote>> prices(std::span<const NodeId> nodes);
  /// Against what the service sells; empty: all well.
  Result<std::vector<Diagnostic>> check_catalog();

  softlayer::Canceller& canceller() { return canceller_; }
  /// What this cluster's guests were let in with, if Skep made it.
  Result<void> remove_key();
  /// The fingerprint of that key; empty: the operator's own is used, or there is none.
  std::string generated_key_fingerprint() const;
  Machine to_machine(const NodeId& node, const softlayer::Guest& guest) const;

 private:
  Result<softlayer::PublicKey> public_key() const;
  std::string private_key_path() const;

  const Config& config_;
  const Options options_;
  const std::unique_ptr<Ledger> ledger_;
  SystemClock clock_;
  SystemRandom random_;
  std::unique_ptr<softlayer::HttpClient> client_;
  softlayer::ApiClient api_;
  softlayer::OrderJournal journal_;
  softlayer::Provisioner provisioner_;
  softlayer::Canceller canceller_;
};

}  // namespace skep::coordinator
