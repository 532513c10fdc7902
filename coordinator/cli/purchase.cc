#include "coordinator/cli/purchase.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/reasons/providers.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/provider_factory.h"
#include "coordinator/providers/billing_account.h"
#include "coordinator/render/changes/guests.h"
#include "coordinator/render/changes/plan.h"
#include "coordinator/render/errors.h"

namespace skep::coordinator {
namespace {

Result<PriceQuote> fetch_quote(const Invocation& invocation, const ClusterContext& context,
                               std::span<const NodeConfig> machines) {
  ASSIGN_OR_RETURN(const auto provider, make_provider(context));
  ASSIGN_OR_RETURN(auto quote, provider->quote(machines));
  for (Diagnostic& error : quote.errors) error.message = sanitize(error.message);
  if (!quote.errors.empty()) return report_config_errors(invocation, context.file, quote.errors);
  return quote;
}

}  // namespace

Result<std::vector<NodeConfig>> machines_to_buy(const ClusterContext& context) {
  if (!context.config.capabilities.billed) return std::vector<NodeConfig>{};
  ASSIGN_OR_RETURN(const auto provider, make_provider(context));
  const std::vector<NodeId> purchased = provider->billing_account()->purchased_nodes();
  std::vector<NodeConfig> machines = context.roster;
  std::erase_if(machines, [&](const NodeConfig& machine) {
    return machine.listing == Listing::Deleted || std::ranges::count(purchased, machine.name) > 0;
  });
  return machines;
}

Result<void> add_prices_to_plan(const Invocation& invocation, const ClusterContext& context,
                                View& view) {
  ASSIGN_OR_RETURN(const auto machines, machines_to_buy(context));
  ASSIGN_OR_RETURN(const auto fetched, fetch_quote(invocation, context, machines));
  const std::vector<PlanLine>& lines = fetched.lines;
  if (lines.empty()) return {};
  std::erase_if(view.plan, [](const PlanLine& line) { return line.action == PlanAction::Create; });
  view.plan.insert(view.plan.begin(), lines.begin(), lines.end());
  return {};
}

Result<OrderApproval> approve_orders(const Invocation& invocation, const ClusterContext& context,
                                     std::span<const NodeConfig> machines, bool preapproved) {
  ASSIGN_OR_RETURN(const auto quote, fetch_quote(invocation, context, machines));
  if (quote.lines.empty()) return OrderApproval{};
  const std::string question = order_question(quote.lines, progress_style(invocation));
  if (preapproved) print_stderr(question + "\n");
  if (preapproved || prompt_for_phrase(question, "ORDER")) return quote.approval;
  return refusal(Reason::OrderNotApproved, "the price was not approved; nothing was ordered",
                 {.fix = {"skep plan", retry_command(invocation) + " --order"}});
}

Result<OrderApproval> approve_missing_machines(const Invocation& invocation,
                                               const ClusterContext& context, bool preapproved) {
  ASSIGN_OR_RETURN(const auto machines, machines_to_buy(context));
  return approve_orders(invocation, context, machines, preapproved);
}

}  // namespace skep::coordinator
