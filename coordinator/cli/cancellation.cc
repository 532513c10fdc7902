#include "coordinator/cli/cancellation.h"

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <set>

#include "common/reason.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/provider_factory.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/cluster_state.h"
#include "coordinator/providers/softlayer/order.h"
#include "coordinator/ssh/ssh_installer.h"

namespace skep::coordinator {

using softlayer::Doomed;

namespace {

std::vector<GuestLine> lines_of(const std::vector<Doomed>& doomed) {
  std::vector<GuestLine> lines;
  lines.reserve(doomed.size());
  for (const Doomed& one : doomed) lines.push_back(line_of(one));
  return lines;
}

/// Of the YAML or not: whom the ledger knows or wants, and who has no guest.
std::vector<NodeId> without_guest(const Ledger& ledger, SoftLayerProvider& provider) {
  const std::vector<NodeId> bought = provider.bought();
  const std::vector<NodeId> wanted = provider.to_buy();
  std::set<NodeId> nodes(wanted.begin(), wanted.end());
  for (const NodeId& node : ledger.facts().nodes()) nodes.insert(node);
  for (const NodeId& node : bought) nodes.erase(node);
  // Its guest was not taken over with the others, and may serve beside them (state/inherit.cc).
  std::erase_if(nodes, [&](const NodeId& node) {
    const bool left_behind = ledger.has(fact::kNotAdopted.of(node));
    return left_behind && !bought.empty() && std::ranges::find(wanted, node) == wanted.end();
  });
  return {nodes.begin(), nodes.end()};
}

/// A new guest of that name would be refused by the host key of the old one, and billed.
bool is_half_forgotten(const ClusterContext& context, const Ledger& ledger, const NodeId& node) {
  std::error_code problem;
  return ledger.has(fact::kAgentKey.of(node)) ||
         std::filesystem::exists(install::known_hosts_path(context.folder, node), problem);
}

}  // namespace

Result<void> forget_gone(const ClusterContext& context, SoftLayerProvider& provider) {
  auto ledger = open_ledger(context);
  if (!ledger) return std::move(ledger).error();
  const std::vector<NodeId> without = without_guest(**ledger, provider);
  if (without.empty()) return {};
  auto gone = forget_machines(context, **ledger, without);
  if (!gone) return std::move(gone).error();
  const bool all = provider.bought().empty();
  if (all) {
    // The last of the data went with them: the next `up` begins a new history.
    gone->append({{fact::kStateUuid, kUnset},
                  {fact::kHighestSeqno, kUnset},
                  {fact::kLastStoppedNode, kUnset},
                  {fact::kLastStoppedPosition, kUnset},
                  {fact::kLastMember, kUnset},
                  {fact::kDownWipesData, kUnset},
                  {fact::kDownPurges, kUnset}});
    gone->set(fact::kWipedEpoch, (*ledger)->get(fact::kEpoch));
    gone->set(fact::kDown, DownState::Done);
  }
  if (auto put = (*ledger)->put(*gone); !put) return put;
  return all ? provider.remove_key() : Result<void>{};
}

std::optional<int> end_cancelled(const Invocation& invocation, const ClusterContext& context) {
  if (context.config.provider != ProviderKind::SoftLayer) return std::nullopt;
  const auto ledger = open_ledger_or_empty(context);
  // Whoever may only ask the service reads no ledger; and nothing is cancelled beside a service.
  if (!ledger) return std::nullopt;
  const std::string& cluster = context.config.cluster;
  auto provider = make_softlayer(context);
  if (!provider) return fail(invocation, cluster, provider.error());
  const std::vector<NodeId> bought = (*provider)->bought();
  const std::vector<Intent> cancels = (*ledger)->intents(IntentKind::Cancel);
  const bool was_cut = std::ranges::any_of(cancels, [&](const Intent& one) {
    return one.state == IntentState::Done && std::ranges::find(bought, one.node) == bought.end() &&
           is_half_forgotten(context, **ledger, one.node);
  });
  if (!was_cut) return std::nullopt;
  const auto taken = take_seat_to_change(invocation, context);
  if (const int* status = std::get_if<int>(&taken)) return *status;
  const auto done = forget_gone(context, **provider);
  return done ? std::nullopt
              : std::optional(fail(invocation, cluster, done.error(), {retry_command(invocation)}));
}

GuestLine line_of(const Doomed& doomed) {
  return {.node = doomed.node,
          .id = doomed.id,
          .guest = words_of(doomed.guest),
          .gone = doomed.gone,
          .tenants = {},
          .not_looked = ""};
}

std::optional<Held> of_another_account(const View& view, const std::vector<Doomed>& doomed) {
  for (const Doomed& one : doomed) {
    const auto node = std::ranges::find(view.nodes, one.node, &NodeView::name);
    if (!one.gone || node == view.nodes.end() || !takes_part(*node)) continue;
    return Held{Reason::WrongAccount,
                one.node.value + " takes part in the cluster, and this account knows no guest " +
                    std::to_string(one.id) + ": the credentials are another account's",
                {"write those of the account that bought it"}};
  }
  return std::nullopt;
}

std::optional<int> confirm_end(const Invocation& invocation, const Confirmation& confirmation,
                               const std::string& cluster, const std::vector<Doomed>& doomed) {
  const std::vector<GuestLine> lines = lines_of(doomed);
  const std::string sentence = cancel_sentence(cluster, lines);
  if (confirm_phrase(confirmation, cancel_question(lines), sentence)) return std::nullopt;
  return refuse(invocation, cluster, Reason::ConfirmationRequired,
                "not confirmed: it wants the sentence \"" + sentence +
                    "\" typed, or --confirm; nothing was cancelled");
}

Result<void> end_all(SoftLayerProvider& provider, const std::vector<Doomed>& doomed) {
  for (const Doomed& one : doomed) {
    tell("cancels guest " + std::to_string(one.id) + " of " + one.node.value + "\n");
    if (auto ended = provider.cancellation().end(one); !ended) return ended;
  }
  return {};
}

int told_guests(const Invocation& invocation, const std::string& cluster,
                const std::vector<Doomed>& ended, const std::string& words) {
  if (invocation.json) {
    print_document(guests_document(invocation.command, cluster, SystemClock().now().utc,
                                   lines_of(ended), words));
  } else {
    print(words + "\n");
  }
  return 0;
}

}  // namespace skep::coordinator
