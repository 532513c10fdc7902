#include "coordinator/render/scheduler.h"

#include "common/machine_name.h"

namespace skep::coordinator {
namespace {

NodeId scheduler_node(const View& view) {
  for (const NodeView& node : view.nodes) {
    if (node.condition != NodeCondition::Lost && node.health &&
        node.health->routing.scheduler.running)
      return configured_name(node.name);
  }
  return {};
}

std::string scheduler_headline(const View& view, bool wanted) {
  if (const NodeId node = scheduler_node(view); !node.empty())
    return "Events run on " + node.value + ".";
  if (view.live_import) return "No events run until the live import has ended.";
  if (view.site && view.site->status.role != protocol::SiteRole::Primary)
    return "No events run, because this site takes no writes.";
  return wanted
             ? "No events run at the moment. They start a few seconds after the writer has moved."
             : "No events run. Set `event_scheduler: ON` in galera.settings, and run `skep up`.";
}

}  // namespace

std::string scheduler_text(const View& view, bool wanted, const std::vector<ListedEvent>& events,
                           const Style& style) {
  std::vector<TableRow> rows{{"EVENT", "STATUS", "DEFINER"}};
  for (const ListedEvent& event : events)
    rows.push_back({sanitize(event.full_name()), event.status, sanitize(event.definer)});
  const std::string held = held_events_text(events);
  return scheduler_headline(view, wanted) + "\n\n" +
         (events.empty() ? "There are no events.\n" : table_text(rows, style)) +
         (held.empty() ? "" : "\n" + held);
}

void scheduler_fields(Fields& f, const View& view, const std::vector<ListedEvent>& events) {
  f.envelope("scheduler", view.cluster, view.at);
  f("node", scheduler_node(view), "The member that runs the events. Empty if none does.");
  f.nested("events", events, [](Fields& e, const ListedEvent& event) {
    e("database", event.database);
    e("name", event.name);
    e("definer", event.definer);
    e("status", Choice{event.status, {"enabled", "disabled", "held"}},
      "A held event is off until `skep scheduler enable`.");
  });
}

std::string held_events_text(const std::vector<ListedEvent>& events) {
  std::set<std::string> names;
  for (const ListedEvent& event : events) {
    if (event.is_held()) names.insert(event.full_name());
  }
  if (names.empty()) return "";
  return "These events are off: " + shortened_names(names) +
         ".\nTo enable them, run `skep scheduler enable`.\n";
}

}  // namespace skep::coordinator
