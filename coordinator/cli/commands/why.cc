// skep why: explains why a node is waiting or unhealthy, or lists all problems.

#include "coordinator/render/status/why.h"

#include <algorithm>

#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/embedded/cluster_reader.h"
#include "coordinator/render/status/problems.h"
#include "coordinator/render/status/remedies.h"

namespace skep::coordinator {
namespace {

Result<int> explain_all_problems(const Invocation& invocation, const ClusterContext& context) {
  ASSIGN_OR_RETURN(const auto observed, read_view(context));
  const View view = sanitize_view(observed);
  if (!invocation.json) return print_or_fail(problems_text(view, result_style(invocation)));
  print_json(render_json(problems_fields, view));
  return 0;
}

}  // namespace

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const WhyOptions& options) {
  if (options.node.empty()) return explain_all_problems(invocation, context);
  ASSIGN_OR_RETURN(const auto known, context.node(options.node));
  ASSIGN_OR_RETURN(const auto observed, read_view(context));
  View view = sanitize_view(observed);
  const auto node = std::ranges::find(view.nodes, known.name, &NodeView::name);
  if (node == view.nodes.end()) {
    return with_fix({Code::Unavailable, options.node + " is in " + context.file +
                                            ", but has not been added to the cluster"},
                    {"skep up"});
  }
  // A read-only run does not use SSH, so take SSH errors from the events of the last `up`.
  constexpr std::size_t kLastEvents = 3;
  if (!node->last_seen) {
    const auto events = read_events(context, node->name, kLastEvents);
    const std::string refusal = events ? describe_last_ssh_error(*events) : "";
    if (!refusal.empty()) node->why.explanation.evidence.push_back(sanitize(refusal));
  }
  add_usual_remedy(node->why.reason, node->name, node->why.explanation);
  suggest_replacement(view, *node, node->why.explanation.fix);
  return print_result(invocation, render_json(why_fields, view, *node),
                      why_text(view, *node, result_style(invocation)));
}

}  // namespace skep::coordinator
