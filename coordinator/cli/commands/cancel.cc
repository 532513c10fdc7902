// skep cancel: cancels SoftLayer virtual servers.

#include <algorithm>

#include "common/reason.h"
#include "coordinator/cli/cancellation.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/cluster_reader.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/provider_factory.h"
#include "coordinator/cli/purchase.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/cluster_state.h"
#include "coordinator/policy/removal.h"

namespace skep::coordinator {
namespace {

using softlayer::Doomed;

/// Those that the line names, else all that were bought: a guest outlives its line in the YAML.
Result<std::vector<NodeId>> nodes_of(const CancelOptions& options, const ClusterContext& context,
                                     SoftLayerProvider& provider) {
  const std::vector<NodeId> bought = provider.bought();
  if (options.nodes.empty()) return bought;
  std::vector<NodeId> nodes;
  for (const std::string& name : options.nodes) {
    const NodeId node(name);
    const bool known = std::ranges::find(bought, node) != bought.end();
    if (auto named = context.node(name); !named && !known) return std::move(named).error();
    nodes.push_back(node);
  }
  return nodes;
}

/// What is forgotten would be bought once more beside it; the exit status, told.
std::optional<int> lives_elsewhere(const Invocation& invocation, const ClusterContext& context,
                                   const std::vector<Doomed>& doomed) {
  if (std::ranges::none_of(doomed, &Doomed::gone)) return std::nullopt;
  const auto view = look(context);
  if (!view) return fail(invocation, context.config.cluster, view.error());
  const auto held = of_another_account(*view, doomed);
  if (!held) return std::nullopt;
  return refuse(invocation, context.config.cluster, held->reason,
                held->words + "; nothing was cancelled", held->next);
}

/// Where some guests end the others go on, with every row and every majority; the exit status where
/// they would not, told.
std::optional<int> not_spared(const Invocation& invocation, const ClusterContext& context,
                              const std::vector<Doomed>& doomed) {
  const std::string& cluster = context.config.cluster;
  const auto ledger = open_ledger_or_empty(context);
  if (!ledger) return fail(invocation, cluster, ledger.error());
  if (!(*ledger)->has(fact::kStateUuid)) return std::nullopt;  // nobody has rows
  // An adopted node has its key on record only once its agent is installed anew.
  const bool adopts = (*ledger)->has(fact::kAdoptionPending);
  std::vector<Doomed> lived_in = doomed;
  std::erase_if(lived_in, [&](const Doomed& one) {
    return one.gone || (!adopts && !(*ledger)->has(fact::kAgentKey.of(one.node)));
  });
  if (lived_in.empty()) return std::nullopt;
  const Doomed& first = lived_in.front();
  if (const std::string& name = first.node.value; !context.node(name)) {
    return refuse(invocation, cluster, Reason::UnknownNode,
                  context.file + " does not name " + name +
                      ", so that nobody sees whether the others have all its rows; nothing was "
                      "cancelled",
                  {"write " + name + " there again", retry_command(invocation)});
  }
  const auto view = look(context);
  if (!view) return fail(invocation, cluster, view.error());
  const bool excluded = (*ledger)->has(fact::kExcluded.of(first.node));
  auto held = held_back(*view, first.node, first.guest.halted || excluded);
  if (!held && lived_in.size() > 1) {
    held = Held{Reason::OneRemovalAtATime,
                "one node is taken out at a time",
                {"skep cancel " + first.node.value}};
  }
  if (!held) return std::nullopt;
  return refuse(invocation, cluster, held->reason, held->words + "; nothing was cancelled",
                held->next);
}

}  // namespace

int run_command(const Invocation& invocation, const CancelOptions& options) {
  auto opened = load_context(invocation);
  if (const int* status = std::get_if<int>(&opened)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(opened);
  const std::string& cluster = context.config.cluster;
  {
    // Whoever holds the cluster is told before anything is asked.
    const auto taken = take_seat(invocation, context);
    if (const int* status = std::get_if<int>(&taken)) return *status;
  }
  auto provider = make_softlayer(context);
  if (!provider) return fail(invocation, cluster, provider.error());
  const auto nodes = nodes_of(options, context, **provider);
  if (!nodes) return fail(invocation, cluster, nodes.error());
  softlayer::Cancel& cancel = (*provider)->cancellation();
  const auto doomed = options.surplus ? cancel.surplus(*nodes) : cancel.of_nodes(*nodes);
  if (!doomed) return fail(invocation, cluster, doomed.error());
  if (!doomed->empty()) {
    if (const auto status = lives_elsewhere(invocation, context, *doomed)) return *status;
    // Where all end nobody is to go on.
    const bool some = !options.surplus && doomed->size() < (*provider)->bought().size();
    const auto held = [&] {
      return some ? not_spared(invocation, context, *doomed) : std::nullopt;
    };
    if (const auto status = held()) return *status;
    if (const auto status = confirm_end(invocation, options.confirm, cluster, *doomed))
      return *status;
    // The sentence took its time.
    if (const auto status = held()) return *status;
  }
  const auto taken = take_seat_to_change(invocation, context);
  if (const int* status = std::get_if<int>(&taken)) return *status;
  if (doomed->empty()) {
    if (auto done = forget_gone(context, **provider); !done)
      return fail(invocation, cluster, done.error());
    const std::string whose = options.nodes.empty() ? cluster : joined(*nodes);
    return told_guests(invocation, cluster, {},
                       options.surplus ? "no guest of " + whose + " is there twice"
                                       : "no guest of " + whose + " is in the ledger");
  }
  if (auto ended = end_all(**provider, *doomed); !ended) {
    // Without the same names it would end all guests.
    return fail(invocation, cluster, ended.error(), {retry_command(invocation)});
  }
  if (auto done = forget_gone(context, **provider); !done) {
    return fail(invocation, cluster, done.error(), {retry_command(invocation)});
  }
  return told_guests(invocation, cluster, *doomed, cancelled_words(doomed->size()));
}

}  // namespace skep::coordinator
