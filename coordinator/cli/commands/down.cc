// skep down [--purge] [--wipe-data]: stops the database in order and takes the layers off.

#include <nlohmann/json.hpp>

#include "common/reason.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/render/up_end.h"
#include "coordinator/cli/terminal.h"

namespace skep::coordinator {
namespace {

/// Data goes only with a sentence of its own, or its own explicit flag: --yes is not enough.
bool may_wipe(const DownOptions& options, const std::string& cluster) {
  if (*options.wipe_data == cluster) return true;
  return options.wipe_data->empty() &&
         typed("This removes every row of " + cluster + " on every node.",
               "wipe the data of " + cluster);
}

}  // namespace

int run_command(const Invocation& invocation, const DownOptions& options) {
  auto opened = load_context(invocation);
  if (const int* status = std::get_if<int>(&opened)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(opened);
  const std::string& cluster = context.config.cluster;
  if (options.wipe_data && !may_wipe(options, cluster)) {
    return refuse(invocation, cluster, Reason::ConfirmationRequired,
                  "the data stays: its removal wants the sentence \"wipe the data of " + cluster +
                      "\" typed, or --wipe-data=" + cluster + "; nothing was changed");
  }
  if (!invocation.yes && !options.wipe_data &&
      !typed("This stops the database on every node and takes its layers off; the data stays.",
             cluster)) {
    return refuse(invocation, cluster, Reason::ConfirmationRequired,
                  "not confirmed; nothing was changed", {retry_command(invocation) + " --yes"});
  }
  const Request request{
      .aim = Aim::Down, .purge = options.purge, .wipe_data = options.wipe_data.has_value()};
  const auto ended = change(invocation, context, request);
  if (const int* status = std::get_if<int>(&ended)) return *status;
  const Changed& changed = std::get<Changed>(ended);
  const int exit_code = exit_of(changed.view, changed.view.down);
  const Off off{.last = changed.last, .purged = request.purge, .wiped = request.wipe_data};
  if (invocation.json) {
    print_document(down_document(changed.view, off, exit_code));
  } else {
    print(down_end_text(changed.view, off, result_style(invocation), retry_command(invocation)));
  }
  return exit_code;
}

}  // namespace skep::coordinator
