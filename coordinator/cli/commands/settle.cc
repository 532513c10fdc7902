// skep settle: records the outcome of an order that SoftLayer never confirmed.

#include <cstdlib>

#include "common/reason.h"
#include "common/strings.h"
#include "coordinator/cli/cancellation.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/provider_factory.h"
#include "coordinator/cli/terminal.h"

namespace skep::coordinator {

int run_command(const Invocation& invocation, const SettleOptions& options) {
  auto opened = load_context(invocation);
  if (const int* status = std::get_if<int>(&opened)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(opened);
  const std::string& cluster = context.config.cluster;
  if (const auto known = context.node(options.node); !known)
    return fail(invocation, cluster, known.error());
  auto taken = take_seat(invocation, context);
  if (const int* status = std::get_if<int>(&taken)) return *status;
  auto provider = make_softlayer(context);
  if (!provider) return fail(invocation, cluster, provider.error());
  const std::string bought_not = options.node + " was not bought";
  const std::string is_guest = options.node + " is guest ";
  const std::string line =
      options.confirm ? *options.confirm : asked(settle_question(options.node));
  softlayer::Cancel& cancel = (*provider)->cancellation();
  Result<void> done = Error{
      Code::Refused,
      "neither \"" + bought_not + "\" nor \"" + is_guest + "NUMBER\" was said; nothing was changed",
      Reason::ConfirmationRequired};
  if (line == bought_not) {
    const char* user = std::getenv("USER");
    done = cancel.was_not_bought(NodeId(options.node), user == nullptr ? "somebody" : user);
  } else if (line.starts_with(is_guest)) {
    const auto guest = parse_integer<std::int64_t>(line.substr(is_guest.size()));
    if (guest) done = cancel.is_guest(NodeId(options.node), *guest);
  }
  if (!done) return fail(invocation, cluster, done.error());
  return told_guests(invocation, cluster, {}, options.node + ": written down.  next: skep up");
}

}  // namespace skep::coordinator
