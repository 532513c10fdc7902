#include "coordinator/cli/purchase.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "common/reasons/providers.h"
#include "coordinator/cli/provider_factory.h"
#include "coordinator/cli/render/changes/guests.h"
#include "coordinator/cli/render/changes/plan.h"
#include "coordinator/cli/render/errors.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/providers/billing_account.h"

namespace skep::coordinator {
namespace {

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

std::variant<PriceQuote, int> fetch_quote(const Invocation& invocation,
                                          const ClusterContext& context,
                                          std::span<const NodeConfig> machines) {
  const std::string& cluster = context.config.cluster;
  const auto provider = make_provider(context);
  if (!provider) return fail(invocation, cluster, provider.error());
  auto quote = (*provider)->quote(machines);
  if (!quote) return fail(invocation, cluster, quote.error());
  if (!quote->errors.empty()) return report_config_errors(invocation, context, quote->errors);
  return std::move(*quote);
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

std::optional<int> add_prices_to_plan(const Invocation& invocation, const ClusterContext& context,
                                      View& view) {
  const auto machines = machines_to_buy(context);
  if (!machines) return fail(invocation, context.config.cluster, machines.error());
  const auto fetched = fetch_quote(invocation, context, *machines);
  if (const int* status = std::get_if<int>(&fetched)) return *status;
  const std::vector<PlanLine>& lines = std::get<PriceQuote>(fetched).lines;
  if (lines.empty()) return std::nullopt;
  std::erase_if(view.plan, [](const PlanLine& line) { return line.action == PlanAction::Create; });
  view.plan.insert(view.plan.begin(), lines.begin(), lines.end());
  return std::nullopt;
}

std::variant<OrderApproval, int> approve_orders(const Invocation& invocation,
                                                const ClusterContext& context,
                                                std::span<const NodeConfig> machines,
                                                bool preapproved) {
  const auto fetched = fetch_quote(invocation, context, machines);
  if (const int* status = std::get_if<int>(&fetched)) return *status;
  const auto& quote = std::get<PriceQuote>(fetched);
  if (quote.lines.empty()) return OrderApproval{};
  const std::string question = order_question(quote.lines, progress_style(invocation));
  if (preapproved) print_stderr(question + "\n");
  if (preapproved || prompt_for_phrase(question, "ORDER")) return quote.approval;
  return refuse(invocation, context.config.cluster, Reason::OrderNotApproved,
                "the price was not approved; nothing was ordered",
                {"skep plan", retry_command(invocation) + " --order"});
}

std::variant<OrderApproval, int> approve_missing_machines(const Invocation& invocation,
                                                          const ClusterContext& context,
                                                          bool preapproved) {
  const auto machines = machines_to_buy(context);
  if (!machines) return fail(invocation, context.config.cluster, machines.error());
  return approve_orders(invocation, context, *machines, preapproved);
}

}  // namespace skep::coordinator
