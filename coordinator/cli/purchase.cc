#include "coordinator/cli/purchase.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/reason.h"
#include "coordinator/cli/provider_factory.h"
#include "coordinator/cli/render/guests.h"
#include "coordinator/cli/render/plan.h"
#include "coordinator/cli/render/trouble.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/providers/softlayer/softlayer.h"

namespace skep::coordinator {
namespace {

using softlayer::Quote;

/// Guests of nodes that the YAML does not name any more are billed all the same.
Result<void> tell_left_over(const ClusterContext& context, View& view) {
  auto provider = make_softlayer(context);
  if (!provider) return std::move(provider).error();
  for (const NodeId& node : (*provider)->bought()) {
    if (context.node(node.value)) continue;
    view.plan.push_back({.verb = PlanAction::Keep,
                         .what = node.value + "   its guest is in the ledger and is billed",
                         .because = context.file +
                                    " does not name it: write it there again, then skep cancel " +
                                    node.value});
  }
  return {};
}

int told_faults(const Invocation& invocation, const ClusterContext& context,
                std::vector<Fault> faults) {
  for (Fault& one : faults) one.words = clean(one.words);
  if (invocation.json) {
    print_document(
        faults_document(invocation.command, context.file, faults, SystemClock().now().utc));
  } else {
    tell(faults_text(context.file, faults));
  }
  return static_cast<int>(Exit::Usage);
}

/// Nothing: nothing is to be bought.  Or the exit status, told.
std::variant<std::vector<Quote>, int> quotes_of(const Invocation& invocation,
                                                const ClusterContext& context,
                                                const std::optional<NodeId>& replaced) {
  const std::string& cluster = context.config.cluster;
  auto provider = make_softlayer(context);
  if (!provider) return fail(invocation, cluster, provider.error());
  std::vector<NodeId> nodes = (*provider)->to_buy();
  if (replaced) nodes.push_back(*replaced);
  if (nodes.empty()) return std::vector<Quote>{};
  auto faults = (*provider)->not_sold();
  if (!faults) return fail(invocation, cluster, faults.error());
  if (!faults->empty()) return told_faults(invocation, context, std::move(*faults));
  auto quotes = (*provider)->prices(nodes);
  if (!quotes) return fail(invocation, cluster, quotes.error());
  return std::move(*quotes);
}

}  // namespace

std::optional<int> price_plan(const Invocation& invocation, const ClusterContext& context,
                              View& view) {
  if (context.config.provider != ProviderKind::SoftLayer) return std::nullopt;
  if (auto told = tell_left_over(context, view); !told) {
    return fail(invocation, context.config.cluster, told.error());
  }
  const auto asked = quotes_of(invocation, context, std::nullopt);
  if (const int* status = std::get_if<int>(&asked)) return *status;
  const auto& quotes = std::get<std::vector<Quote>>(asked);
  if (quotes.empty()) return std::nullopt;
  std::erase_if(view.plan, [](const PlanLine& line) { return line.verb == PlanAction::Create; });
  const std::vector<PlanLine> lines = softlayer::plan_lines(context.file, quotes);
  view.plan.insert(view.plan.begin(), lines.begin(), lines.end());
  return std::nullopt;
}

std::variant<softlayer::Agreement, int> agree_to_order(const Invocation& invocation,
                                                       const ClusterContext& context,
                                                       bool preapproved,
                                                       const std::optional<NodeId>& replaced) {
  if (context.config.provider != ProviderKind::SoftLayer) return softlayer::Agreement{};
  const auto asked = quotes_of(invocation, context, replaced);
  if (const int* status = std::get_if<int>(&asked)) return *status;
  const auto& quotes = std::get<std::vector<Quote>>(asked);
  if (quotes.empty()) return softlayer::Agreement{};
  std::vector<PlanLine> lines = softlayer::plan_lines(context.file, quotes);
  // For one that is replaced something does stand in the ledger; why it is ordered was said.
  if (replaced) std::ranges::for_each(lines, [](PlanLine& line) { line.because.clear(); });
  const std::string question = order_question(lines, progress_style(invocation));
  if (preapproved) tell(question + "\n");
  if (preapproved || typed(question, "ORDER")) return agreement_on(context.config, quotes);
  return refuse(invocation, context.config.cluster, Reason::OrderNotApproved,
                "nobody agreed to the price: guests are ordered when ORDER is typed, "
                "or with --order; nothing was ordered",
                {"skep plan", retry_command(invocation) + " --order"});
}

}  // namespace skep::coordinator
