// skep settle: records the outcome of an order that the provider never confirmed.

#include <cstdlib>

#include "common/reasons/commands.h"
#include "common/strings.h"
#include "coordinator/cli/cancellation.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/provider_factory.h"
#include "coordinator/cli/terminal.h"

namespace skep::coordinator {

int run_command(const Invocation& invocation, const SettleOptions& options) {
  auto loaded = load_context(invocation);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  const std::string& cluster = context.config.cluster;
  const auto node = context.node(options.node);
  if (!node) return fail(invocation, cluster, node.error());
  // A running coordinator could be waiting for the reply to this very order.
  auto acquired = acquire_lock(invocation, context);
  if (const int* status = std::get_if<int>(&acquired)) return *status;
  auto provider = make_billed_provider(context);
  if (!provider) return fail(invocation, cluster, provider.error());
  const std::string not_bought = options.node + " was not bought";
  const std::string is_guest = options.node + " is guest ";
  const std::string line =
      options.confirm ? *options.confirm : prompt_line(settle_question(options.node));
  BillingAccount& account = *(*provider)->billing_account();
  Result<void> done =
      Error{Code::Refused,
            "expected \"" + not_bought + "\" or \"" + is_guest + "ID\"; nothing was changed",
            Reason::ConfirmationRequired};
  if (line == not_bought) {
    const char* user = std::getenv("USER");
    done = account.settle_as_not_bought(node->name, user == nullptr ? "unknown user" : user);
  } else if (line.starts_with(is_guest)) {
    const auto guest = parse_integer<std::int64_t>(line.substr(is_guest.size()));
    if (guest) done = account.settle_as_guest(node->name, *guest);
  }
  if (!done) return fail(invocation, cluster, done.error());
  return print_guests_result(
      invocation, cluster, {},
      "Settled the order for " + options.node + ". Run `skep up` to continue.");
}

}  // namespace skep::coordinator
