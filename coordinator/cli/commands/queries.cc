// skep queries: ranks the kinds of statement that have recently cost the members the most.

#include "coordinator/render/status/queries.h"

#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/embedded/cluster_reader.h"

namespace skep::coordinator {

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const QueriesOptions& options) {
  NodeId only;
  if (!options.node.empty()) {
    ASSIGN_OR_RETURN(const auto node, context.node(options.node));
    only = node.name;
  }
  ASSIGN_OR_RETURN(View view, read_view(context));
  std::erase_if(view.nodes,
                [&](const NodeView& node) { return !only.empty() && node.name != only; });
  using protocol::QueryDigest;
  const QueryRanking ranking =
      rank_queries(view, options.sort == "calls"  ? &QueryDigest::calls
                         : options.sort == "rows" ? &QueryDigest::rows_examined
                                                  : &QueryDigest::time_us);
  return print_result(invocation, render_json(queries_fields, view, ranking),
                      queries_text(ranking, options.full, result_style(invocation)));
}

}  // namespace skep::coordinator
