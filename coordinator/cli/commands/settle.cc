// skep machine settle: records the outcome of an order that the provider never confirmed.

#include <cstdlib>

#include "common/reasons/commands.h"
#include "common/strings.h"
#include "coordinator/cli/cancellation.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/provider_factory.h"

namespace skep::coordinator {

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const SettleOptions& options) {
  const std::string& cluster = context.config.cluster;
  ASSIGN_OR_RETURN(const auto node, context.node(options.node));
  // A running coordinator could be waiting for the reply to this very order.
  ASSIGN_OR_RETURN(const auto lock, acquire_lock(invocation, context));
  ASSIGN_OR_RETURN(auto provider, make_billed_provider(context));
  const std::string not_bought = options.node + " was not bought";
  const std::string is_guest = options.node + " is guest ";
  const std::string line =
      options.confirm ? *options.confirm : prompt_line(settle_question(options.node));
  BillingAccount& account = *provider->billing_account();
  Result<void> done =
      Error{Code::Refused,
            "expected \"" + not_bought + "\" or \"" + is_guest + "ID\"; nothing was changed",
            Reason::ConfirmationRequired};
  if (line == not_bought) {
    const char* user = std::getenv("USER");
    done = account.settle_as_not_bought(node.name, user == nullptr ? "unknown user" : user);
  } else if (line.starts_with(is_guest)) {
    const auto guest = parse_integer<std::int64_t>(line.substr(is_guest.size()));
    if (guest) done = account.settle_as_guest(node.name, *guest);
  }
  if (!done) return done.error();
  return print_guests_result(
      invocation, cluster, {},
      "Settled the order for " + options.node + ". Run `skep up` to continue.");
}

}  // namespace skep::coordinator
