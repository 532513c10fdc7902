#include "coordinator/render/backup/events.h"

#include "common/strings.h"
#include "coordinator/render/credentials.h"

namespace skep::coordinator {
namespace {

std::vector<std::string> arguments_before(const protocol::ArchivedEvent& event) {
  if (!event.before) return {};
  if (event.before->to_gtid.empty()) return {event.before->backup};
  return {event.before->backup, "--to-gtid", event.before->to_gtid};
}

std::string archived_event_text(const protocol::ArchivedEvent& event, const std::string& restore,
                                const Style& style) {
  const std::string objects = event.tables.empty() ? event.database : join(event.tables, ", ");
  const std::string heading = format_rfc3339(event.time) + "  GTID " + event.gtid + "  " + objects;
  const std::string statement = event.statement.empty() ? "(changed rows)" : event.statement;
  std::string text =
      trim_right(sanitize(heading)) + "\n" + hanging_text("  ", sanitize(statement), style);
  if (!event.before) return text + "  No backup reaches the point just before it.\n";
  text += "  To return to just before it: " + restore;
  for (const std::string& argument : arguments_before(event))
    text += " " + shell_word(sanitize(argument));
  return text + "\n";
}

}  // namespace

std::string backup_events_text(const protocol::ArchivedEvents& found, const std::string& restore,
                               const Style& style) {
  if (!found.archived_until) return "No transactions are archived yet.\n";
  std::string text;
  for (const protocol::ArchivedEvent& event : found.events)
    text += archived_event_text(event, restore, style) + "\n";
  text += "Found " + plural(found.events.size(), "transaction") + ". The archive ends at " +
          format_rfc3339(*found.archived_until) + ".\n";
  if (found.has_damage) text += "A part of the archive is damaged, and was not searched.\n";
  return found.more ? text + "There are older matches. Use -n or --until to see them.\n" : text;
}

void backup_events_fields(Fields& f, const protocol::ArchivedEvents& found) {
  f.nested("events", found.events, [](Fields& e, const protocol::ArchivedEvent& event) {
    e("time", event.time);
    e("timeline", event.timeline);
    e("gtid", event.gtid);
    e("previous_gtid", event.before ? std::optional(event.before->to_gtid) : std::nullopt);
    e("statement", event.statement);
    e("database", event.database);
    e("tables", event.tables);
    // Empty arguments would restore to the latest point, so they are null instead.
    e("restore_arguments", event.before ? std::optional(arguments_before(event)) : std::nullopt,
      "For `skep restore`, to return to just before it. Null if impossible.");
  });
  f("more", found.more);
  f("archived_until", found.archived_until);
  f("has_damage", found.has_damage, "A part of the archive is damaged, and was not searched.");
}

}  // namespace skep::coordinator
