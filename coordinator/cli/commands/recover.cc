// skep recover [--missing NODE] [--assume-off NODE] [--lose-after SEQNO] [--dry-run]: after an
// outage of all members.

#include "coordinator/cli/render/recover.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/reason.h"
#include "common/strings.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/cluster_reader.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/render/status.h"
#include "coordinator/cli/render/up_end.h"
#include "coordinator/cli/terminal.h"

namespace skep::coordinator {
namespace {

std::vector<NodeId> ids(const std::vector<std::string>& names) {
  return {names.begin(), names.end()};
}

/// All that were not named as missing serve.
bool rest_serves(const View& view, const std::vector<NodeId>& missing) {
  return std::ranges::all_of(view.nodes, [&](const NodeView& node) {
    return std::ranges::find(missing, node.name) != missing.end() ||
           (node.beside == Beside::None && node.stage == protocol::Stage::Serving);
  });
}

bool confirmed(const Invocation& invocation, const RecoverOptions& options,
               const std::string& cluster) {
  if (invocation.yes) return true;
  std::string without = options.missing.empty() ? "" : " without " + join(options.missing, " ");
  if (options.lose_after) without += " losing all after " + std::to_string(*options.lose_after);
  return typed(
      "Members that run and serve nobody are stopped in order; then the cluster goes on "
      "from the highest position that is found, if it is not below what was seen "
      "committed, or just the one whose loss is named.",
      "recover " + cluster + without);
}

}  // namespace

int run_command(const Invocation& invocation, const RecoverOptions& options) {
  auto opened = load_context(invocation);
  if (const int* status = std::get_if<int>(&opened)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(opened);
  const std::string& cluster = context.config.cluster;
  for (const auto* names : {&options.missing, &options.assume_off}) {
    for (const std::string& name : *names) {
      if (const auto known = context.node(name); !known)
        return fail(invocation, cluster, known.error());
    }
  }
  const auto seen = look(context);
  if (!seen) return fail(invocation, cluster, seen.error());
  const View before = cleaned(*seen);
  const std::vector<NodeId> missing = ids(options.missing);
  if (options.dry_run) {
    if (invocation.json) {
      print_document(recover_document(before, missing, false, 0));
    } else {
      print(recover_table(before, missing, result_style(invocation)) + "\nNothing was changed.\n");
    }
    return 0;
  }
  if (!invocation.json) tell(recover_table(before, missing, progress_style(invocation)) + "\n");
  if (!confirmed(invocation, options, cluster)) {
    return refuse(invocation, cluster, Reason::ConfirmationRequired,
                  "not confirmed; nothing was changed",
                  {retry_command(invocation) + " --dry-run", retry_command(invocation) + " --yes"});
  }
  const Request request{.aim = Aim::Recover,
                        .lose_after = options.lose_after,
                        .missing = missing,
                        .surely_off = ids(options.assume_off)};
  const auto ended = change(invocation, context, request);
  if (const int* status = std::get_if<int>(&ended)) return *status;
  const Changed& changed = std::get<Changed>(ended);
  const View& view = changed.view;
  const int exit_code = exit_of(view, rest_serves(view, missing));
  if (invocation.json) {
    print_document(recover_document(view, missing, exit_code == 0, exit_code));
  } else {
    print(recover_end_text(view, result_style(invocation), retry_command(invocation),
                           changed.served));
  }
  return exit_code;
}

}  // namespace skep::coordinator
