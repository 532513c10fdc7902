#include "coordinator/cluster/provider_factory.h"

#include "coordinator/cluster/state_directory.h"
#include "coordinator/providers/registry.h"

namespace skep::coordinator {

Result<std::unique_ptr<Provider>> make_provider(const ClusterContext& context,
                                                const ClusterId& cluster) {
  const auto open = [&context]() -> Result<std::unique_ptr<Ledger>> {
    if (has_ledger(context)) return open_ledger(context);
    return make_memory_ledger();
  };
  return provider_type(context.config.provider)
      .create({.config = context.config,
               .cluster = cluster,
               .state_directory = context.state_dir,
               .open_ledger = open});
}

Result<std::unique_ptr<Provider>> make_billed_provider(const ClusterContext& context) {
  const ProviderCapabilities& capabilities = context.config.capabilities;
  if (capabilities.billed) return make_provider(context);
  return Error{Code::Invalid, "this command is for billed servers, but " + context.file +
                                  " uses the " + context.config.provider + " provider" +
                                  (capabilities.on_this_computer
                                       ? "; to delete the machines, run `skep local destroy`"
                                       : "; to remove a node, delete its entry and run `skep up`")};
}

}  // namespace skep::coordinator
