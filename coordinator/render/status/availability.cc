#include "coordinator/render/status/availability.h"

#include <fmt/format.h>

#include <cmath>
#include <vector>

#include "common/strings.h"

namespace skep::coordinator {
namespace {

constexpr std::size_t kShownIncidents = 3;

/// Rounds down, so that any outage keeps it below 100 %.
std::string availability_percent(double ratio) {
  return fmt::format("{:g} %", std::floor(ratio * 1e5) / 1e3);
}

void window_fields(Fields& f, const AvailabilityWindow& window) {
  f.share("availability_window");
  f("ratio", window.ratio(),
    "The fraction of the observed time in which clients could write. Null if there is none.");
  f("observed_s", window.observed, "The time in which the service or a command was watching.");
  f("unavailable_s", window.unavailable);
}

void incident_fields(Fields& f, const Incident& incident) {
  f("started_at", incident.start);
  f("duration_s", incident.length);
  f("unavailable_s", incident.unavailable, "Less than the duration if writes worked in between.");
  f("reason", incident.reason);
  f("cause", incident.cause, "For people. Empty if it is unknown.");
}

}  // namespace

std::string availability_headline(const View& view, const Style& style) {
  const AvailabilityView& availability = view.availability;
  if (availability.month.observed < std::chrono::minutes(1)) return "";
  if (view.site && !view.site->source.empty()) return "";  // A replica takes no writes.
  std::vector<std::string> phrases;
  for (const auto& [name, window] :
       {std::pair("hour", availability.hour), std::pair("day", availability.day),
        std::pair("30 days", availability.month)}) {
    if (const auto ratio = window.ratio())
      phrases.push_back(std::string(name) + " " + availability_percent(*ratio));
  }
  if (availability.month.observed < std::chrono::days(29))
    phrases.push_back("observed for " + short_age(availability.month.observed));
  return hanging_text("Writes available: ", join(phrases, " · "), style);
}

std::string incidents_text(const View& view, const Style& style) {
  std::vector<TableRow> rows{{"INCIDENT", "NO WRITES FOR", "CAUSE"}};
  for (const Incident& incident : view.availability.incidents) {
    if (rows.size() > kShownIncidents || view.at - incident.end() > std::chrono::days(1)) break;
    std::string length = long_age(incident.unavailable);
    if (long_age(incident.length) != length) length += " of " + long_age(incident.length);
    rows.push_back({clock_time(incident.start) + " UTC", std::move(length),
                    incident.cause.empty() ? "unknown" : incident.cause});
  }
  return rows.size() == 1 ? "" : "\n" + table_text(rows, style);
}

void availability_fields(Fields& f, const AvailabilityView& availability) {
  f.nested("hour", availability.hour, window_fields);
  f.nested("day", availability.day, window_fields);
  f.nested("month", availability.month, window_fields, "The last 30 days.");
  f.nested("incidents", availability.incidents, incident_fields,
           "The latest 100 of those days, newest first.");
}

}  // namespace skep::coordinator
