// The provider that orders guests (virtual servers) from SoftLayer (IBM Cloud classic).

#pragma once

#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <vector>

#include "common/random.h"
#include "coordinator/config/config.h"
#include "coordinator/providers/provider.h"
#include "coordinator/providers/softlayer/access.h"
#include "coordinator/providers/softlayer/account.h"
#include "coordinator/providers/softlayer/cancel.h"
#include "coordinator/providers/softlayer/placement.h"
#include "coordinator/providers/softlayer/provisioner.h"

namespace skep::coordinator {

class SoftLayerProvider : public Provider {
 public:
  /// `config` must outlive the provider. `ledger` must be a separate connection to the cluster's
  /// database, because worker threads write purchases to it.
  SoftLayerProvider(const Config& config, std::unique_ptr<Ledger> ledger,
                    std::string state_directory);
  ~SoftLayerProvider() override;

  /// Checks the catalog and uploads the SSH key. Makes no API call if there is
  /// nothing to order. Fails with Code::Denied for bad credentials, and with Code::Invalid if
  /// skep.yaml asks for something that SoftLayer does not offer.
  Result<ProviderEnvironment> prepare() override;
  Result<PriceQuote> quote(std::span<const NodeConfig> nodes) override;
  Result<std::string> approve(const NodeConfig& node, const PriceLimit& limit) override;
  std::map<NodeId, MachineSize> sizes(std::span<const NodeConfig> nodes) override;
  /// Connects to softlayer.route_check or, failing that, to one of the cluster's guests.
  Result<void> check_route() override;
  /// Does not wait for provisioning: the machine is not `running` until its guest is ready.
  Result<Machine> order(const NodeConfig& node, const std::string& approval) override;
  Result<std::vector<Machine>> describe(std::span<const NodeConfig> nodes) override;
  Result<std::vector<Machine>> describe_recorded(std::span<const NodeConfig> nodes,
                                                 const Facts& facts) override;
  /// The guest stays billed.
  Result<void> power_off(const NodeId& node) override;
  /// A machine's ID is its guest's. Destroying the last one also removes the uploaded SSH key.
  Result<void> destroy(const NodeId& node, const std::string& machine_id) override;
  Result<Inventory> discover() override;
  /// Checks the credentials, and that SoftLayer offers every configured guest.
  Result<std::vector<Prerequisite>> check() override;
  BillingAccount* billing_account() override { return &account_; }

 private:
  /// Returns an error for each setting that SoftLayer does not offer.
  Result<std::vector<Diagnostic>> check_catalog();
  Result<softlayer::OrderOptions> order_options();
  Result<softlayer::OrderOptions> authorize(const NodeConfig& node, const std::string& approval);
  Result<void> remove_key();

  const Config& config_;
  const std::string state_directory_;
  const std::unique_ptr<Ledger> ledger_;
  SystemClock clock_;
  SystemRandom random_;
  std::unique_ptr<softlayer::HttpClient> client_;
  softlayer::ApiClient api_;
  softlayer::OrderJournal journal_;
  softlayer::Provisioner provisioner_;
  softlayer::Canceller canceller_;
  const softlayer::GuestAccess access_;
  softlayer::Account account_;
  softlayer::Placement placement_{config_, api_};

  std::mutex key_mutex_;  // Serializes generating, uploading and removing the SSH key.
};

}  // namespace skep::coordinator
