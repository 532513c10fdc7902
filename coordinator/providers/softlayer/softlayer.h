// The provider that orders guests (virtual servers) from SoftLayer (IBM Cloud classic).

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
    std::string state_directory;        // The absolute path of .skep.
    softlayer::OrderApproval approved;  // Only these orders are placed.
  };

  /// `config` must outlive the provider. `ledger` must be a separate connection to the cluster's
  /// database, because worker threads write purchases to it.
  SoftLayerProvider(const Config& config, std::unique_ptr<Ledger> ledger, Options options);
  ~SoftLayerProvider() override;

  /// Checks the catalog and the approval, and uploads the SSH key. Makes no API call if there is
  /// nothing to order. Fails with Code::Denied for bad credentials, and with Code::Invalid if
  /// skep.yaml asks for something that SoftLayer does not offer.
  Result<ProviderEnvironment> prepare() override;
  /// Does not wait for provisioning: the machine is not `running` until its guest is ready.
  Result<Machine> order(const NodeId& node) override;
  Result<std::vector<Machine>> describe() override;

  /// Returns the nodes for which `skep up` would order a guest.
  std::vector<NodeId> nodes_to_order() { return provisioner_.nodes_to_order(); }
  /// Returns the nodes with an active or unknown purchase, even if skep.yaml no longer lists them.
  std::vector<NodeId> purchased_nodes();
  Result<std::vector<softlayer::Quote>> prices(std::span<const NodeId> nodes);
  /// Returns an error for each setting that SoftLayer does not offer.
  Result<std::vector<Diagnostic>> check_catalog();

  softlayer::Canceller& canceller() { return canceller_; }
  /// Removes the cluster's SSH key from the account, if Skep added it.
  Result<void> remove_key();
  /// Returns the fingerprint of the SSH key that Skep generated for the cluster.
  /// Returns "" if no key has been generated or the operator's own key is used.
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
