#include "coordinator/cli/provider_factory.h"

#include <utility>

#include "coordinator/cli/state_directory.h"
#include "coordinator/providers/hosts/hosts.h"

namespace skep::coordinator {
namespace {

/// Returns the error from constructing the real provider on every call.
class FailedProvider : public Provider {
 public:
  explicit FailedProvider(Error error) : error_(std::move(error)) {}
  Result<ProviderEnvironment> prepare() override { return error_; }
  Result<Machine> order(const NodeId&) override { return error_; }
  Result<std::vector<Machine>> describe() override { return error_; }

 private:
  Error error_;
};

}  // namespace

std::unique_ptr<LocalProvider> make_local(const ClusterContext& context, const ClusterId& cluster) {
  return std::make_unique<LocalProvider>(
      context.config, cluster,
      LocalProvider::Options{.state_directory = context.state_dir,
                             .cache_directory = local_cache_directory(),
                             .program = ""});
}

Result<std::unique_ptr<SoftLayerProvider>> make_softlayer(const ClusterContext& context) {
  if (context.config.provider != ProviderKind::SoftLayer) {
    const bool local = context.config.provider == ProviderKind::Local;
    return Error{Code::Invalid,
                 "this command requires the softlayer provider, but " + context.file + " uses " +
                     to_string(context.config.provider) +
                     (local ? "; to delete the machines, run `skep local destroy`"
                            : "; to remove a host, power it off and run `skep replace NODE`")};
  }
  Result<std::unique_ptr<Ledger>> ledger = make_memory_ledger();
  if (has_ledger(context)) ledger = open_ledger(context);
  if (!ledger) return std::move(ledger).error();
  return std::make_unique<SoftLayerProvider>(
      context.config, std::move(*ledger),
      SoftLayerProvider::Options{.state_directory = context.state_dir,
                                 .approved = context.approved_orders});
}

std::unique_ptr<Provider> make_provider(const ClusterContext& context, const ClusterId& cluster) {
  if (context.config.provider == ProviderKind::SoftLayer) {
    auto created = make_softlayer(context);
    if (created) return std::move(*created);
    return std::make_unique<FailedProvider>(std::move(created).error());
  }
  if (context.config.provider == ProviderKind::Hosts) {
    return std::make_unique<HostsProvider>(context.config);
  }
  return make_local(context, cluster);
}

}  // namespace skep::coordinator
