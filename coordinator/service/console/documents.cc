#include "coordinator/service/console/documents.h"

#include <nlohmann/json.hpp>

#include "common/files.h"
#include "common/log.h"
#include "coordinator/embedded/embedded_coordinator.h"
#include "coordinator/render/changes/operation.h"
#include "coordinator/render/status/database.h"
#include "coordinator/render/status/problems.h"
#include "coordinator/render/status/queries.h"
#include "coordinator/render/status/status.h"
#include "coordinator/render/status/timeline.h"

namespace skep::coordinator {
namespace {

Json sample_json(const View& view) {
  Json nodes = Json::object();
  for (const NodeView& node : view.nodes) {
    if (!node.database) continue;
    const Json database = render_json(database_fields, *node.database);
    for (const auto& [figure, value] : database.items()) {
      if (value.is_number()) nodes[node.name.value][figure] = value;
    }
  }
  return {{"at_ms", view.at.time_since_epoch().count()}, {"nodes", std::move(nodes)}};
}

}  // namespace

void StatusDocuments::publish(const View& observed, const std::string& directory, ConsoleFeed& feed,
                              Tick now) {
  const auto view = std::make_shared<const View>(observed);
  feed.publish("status", [view] { return render_json(status_fields, sanitize_view(*view)); });
  feed.publish("operations",
               [view] { return render_json(operation_list_fields, sanitize_view(*view)); });
  feed.publish("problems", [view] { return render_json(problems_fields, sanitize_view(*view)); });
  feed.publish("queries", [view] {
    return render_json(queries_fields, *view, rank_queries(*view, &protocol::QueryDigest::time_us));
  });
  feed.sample([&] { return sample_json(observed); }, now);

  if (is_bring_up(observed)) {
    bring_up_ = view;
    return feed.publish("timeline",
                        [view] { return render_json(bring_up_fields, *view, /*running=*/true); });
  }
  feed.publish("timeline", [path = directory + kTimelineFile, last = bring_up_] {
    if (const auto text = read_file(path); text && *text)
      return parse_json(**text).value_or(Json());
    return last ? render_json(bring_up_fields, *last, /*running=*/false) : Json();
  });
}

}  // namespace skep::coordinator
