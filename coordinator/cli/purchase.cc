#include "coordinator/cli/purchase.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/reason.h"
#include "coordinator/cli/provider_factory.h"
#include "coordinator/cli/render/errors.h"
#include "coordinator/cli/render/guests.h"
#include "coordinator/cli/render/plan.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/providers/softlayer/softlayer.h"

namespace skep::coordinator {
namespace {

using softlayer::Quote;

/// A guest is still billed after its node is removed from skep.yaml.
Result<void> add_unlisted_guests(const ClusterContext& context, View& view) {
  auto provider = make_softlayer(context);
  if (!provider) return std::move(provider).error();
  for (const NodeId& node : (*provider)->purchased_nodes()) {
    if (context.node(node.value)) continue;
    view.plan.push_back({.action = PlanAction::Keep,
                         .target = node.value,
                         .detail = "still billed, but not in " + context.file +
                                   "; add it again, then run `skep cancel " + node.value + "`"});
  }
  return {};
}

int report_config_errors(const Invocation& invocation, const ClusterContext& context,
                         std::vector<Diagnostic> errors) {
  for (Diagnostic& error : errors) error.message = sanitize(error.message);
  if (invocation.json) {
    print_json(
        config_errors_json(invocation.command, context.file, errors, SystemClock().now().utc));
  } else {
    print_stderr(config_errors_text(context.file, errors));
  }
  return static_cast<int>(Exit::Usage);
}

/// Returns the prices of the guests to order, if any. On failure, returns the exit status.
std::variant<std::vector<Quote>, int> fetch_quotes(const Invocation& invocation,
                                                   const ClusterContext& context,
                                                   const std::optional<NodeId>& replaced) {
  const std::string& cluster = context.config.cluster;
  auto provider = make_softlayer(context);
  if (!provider) return fail(invocation, cluster, provider.error());
  std::vector<NodeId> nodes = (*provider)->nodes_to_order();
  if (replaced) nodes.push_back(*replaced);
  if (nodes.empty()) return std::vector<Quote>{};
  auto errors = (*provider)->check_catalog();
  if (!errors) return fail(invocation, cluster, errors.error());
  if (!errors->empty()) return report_config_errors(invocation, context, std::move(*errors));
  auto quotes = (*provider)->prices(nodes);
  if (!quotes) return fail(invocation, cluster, quotes.error());
  return std::move(*quotes);
}

}  // namespace

std::optional<int> add_prices_to_plan(const Invocation& invocation, const ClusterContext& context,
                                      View& view) {
  if (context.config.provider != ProviderKind::SoftLayer) return std::nullopt;
  if (auto added = add_unlisted_guests(context, view); !added) {
    return fail(invocation, context.config.cluster, added.error());
  }
  const auto fetched = fetch_quotes(invocation, context, std::nullopt);
  if (const int* status = std::get_if<int>(&fetched)) return *status;
  const auto& quotes = std::get<std::vector<Quote>>(fetched);
  if (quotes.empty()) return std::nullopt;
  std::erase_if(view.plan, [](const PlanLine& line) { return line.action == PlanAction::Create; });
  const std::vector<PlanLine> lines = softlayer::plan_lines(quotes);
  view.plan.insert(view.plan.begin(), lines.begin(), lines.end());
  return std::nullopt;
}

std::variant<softlayer::OrderApproval, int> approve_orders(const Invocation& invocation,
                                                           const ClusterContext& context,
                                                           bool preapproved,
                                                           const std::optional<NodeId>& replaced) {
  if (context.config.provider != ProviderKind::SoftLayer) return softlayer::OrderApproval{};
  const auto fetched = fetch_quotes(invocation, context, replaced);
  if (const int* status = std::get_if<int>(&fetched)) return *status;
  const auto& quotes = std::get<std::vector<Quote>>(fetched);
  if (quotes.empty()) return softlayer::OrderApproval{};
  std::vector<PlanLine> lines = softlayer::plan_lines(quotes);
  const std::string question = order_question(lines, progress_style(invocation));
  if (preapproved) print_stderr(question + "\n");
  if (preapproved || prompt_for_phrase(question, "ORDER"))
    return make_approval(context.config, quotes);
  return refuse(invocation, context.config.cluster, Reason::OrderNotApproved,
                "the price was not approved; nothing was ordered",
                {"skep plan", retry_command(invocation) + " --order"});
}

}  // namespace skep::coordinator
