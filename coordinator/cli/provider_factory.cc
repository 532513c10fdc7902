#include "coordinator/cli/provider_factory.h"

#include <utility>

#include "coordinator/cli/state_directory.h"
#include "coordinator/providers/hosts/hosts.h"

namespace skep::coordinator {
namespace {

/// Stands where a provider could not be made: it says why.
class FailedProvider : public Provider {
 public:
  explicit FailedProvider(Error why) : why_(std::move(why)) {}
  Result<Ground> prepare() override { return why_; }
  Result<Machine> order(const NodeId&) override { return why_; }
  Result<std::vector<Machine>> describe() override { return why_; }

 private:
  Error why_;
};

}  // namespace

std::unique_ptr<LocalProvider> make_local(const ClusterContext& context, const ClusterId& cluster) {
  return std::make_unique<LocalProvider>(
      context.config, cluster,
      LocalProvider::Place{.state = context.folder, .cache = local_cache(), .program = ""});
}

Result<std::unique_ptr<SoftLayerProvider>> make_softlayer(const ClusterContext& context) {
  if (context.config.provider != ProviderKind::SoftLayer) {
    const bool local = context.config.provider == ProviderKind::Local;
    return Error{Code::Invalid,
                 context.file + " has provider " + name(context.config.provider) +
                     ": only guests of softlayer are bought and cancelled. " +
                     (local ? "`skep local destroy` ends all machines"
                            : "A host that is switched off is forgotten by `skep replace NODE`")};
  }
  // Where it is lost the account is asked all the same: by `adopt` and `orphans`.
  Result<std::unique_ptr<Ledger>> ledger = make_memory_ledger();
  if (has_ledger(context)) ledger = open_ledger(context);
  if (!ledger) return std::move(ledger).error();
  return std::make_unique<SoftLayerProvider>(
      context.config, std::move(*ledger),
      SoftLayerProvider::Place{.state = context.folder, .agreed = context.agreed});
}

std::unique_ptr<Provider> make_provider(const ClusterContext& context, const ClusterId& cluster) {
  if (context.config.provider == ProviderKind::SoftLayer) {
    auto made = make_softlayer(context);
    if (made) return std::move(*made);
    return std::make_unique<FailedProvider>(std::move(made).error());
  }
  if (context.config.provider == ProviderKind::Hosts) {
    return std::make_unique<HostsProvider>(context.config);
  }
  return make_local(context, cluster);
}

}  // namespace skep::coordinator
