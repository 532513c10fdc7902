#include "coordinator/render/status/site.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "common/strings.h"
#include "coordinator/model/view/condition.h"

namespace skep::coordinator {
namespace {

std::string site_role_text(const SiteView& site) {
  using protocol::SiteRole;
  switch (site.status.role) {
    case SiteRole::Primary:
      return "Primary site";
    case SiteRole::Unconfirmed:
      return "Unconfirmed primary site";
    case SiteRole::Switching:
      return "Primary site, switching to its replica";
    case SiteRole::Replica:
      return "Replica of " + site.source +
             (site.source == site.primary ? "" : " · primary " + site.primary);
    case SiteRole::Promoting:
      return "Replica of " + site.source + ", being promoted";
    case SiteRole::Superseded:
      return "Former primary site, superseded by " + site.primary;
    case SiteRole::Unknown:
      break;
  }
  return "Role of the site unknown · last known primary " + site.primary;
}

/// Returns "source unreachable · lag 3700 s (delay 3600 s)".
std::string replica_progress_text(const protocol::ReplicaProgress& progress) {
  std::string text(protocol::to_string(progress.state));
  std::ranges::replace(text, '_', ' ');
  text += " · lag " + (progress.lag ? whole_seconds(*progress.lag) : "unknown");
  if (progress.delay > Duration{0}) text += " (delay " + whole_seconds(progress.delay) + ")";
  return text;
}

std::string own_site_line(const SiteView& site) {
  const protocol::SiteStatus& status = site.status;
  std::vector<std::string> phrases{site_role_text(site),
                                   "epoch " + std::to_string(status.leadership.epoch)};
  if (const protocol::ReplicaProgress* progress = site.progress()) {
    phrases.push_back(replica_progress_text(*progress));
    if (!status.follower.empty()) phrases.push_back("follower " + status.follower.value);
    if (!progress->position.empty()) phrases.push_back("at " + progress->position);
    if (status.data_as_of != Utc{})
      phrases.push_back("data as of " + format_rfc3339(status.data_as_of));
  }
  return join(phrases, " · ");
}

std::string paired_replica_line(const PairedReplicaView& replica) {
  const protocol::ReplicaReport& report = replica.report;
  const std::string name =
      "Replica " + replica.name + (replica.promotable ? " (promotable)" : "") + ": ";
  if (!report.age) return name + "no report yet";
  return name + replica_progress_text(report.progress) + " · reported " + short_age(*report.age) +
         " ago";
}

void replica_progress_fields(Fields& f, const protocol::ReplicaProgress& progress) {
  f("state", progress.state);
  f("lag_s", progress.lag, "Includes the delay. Null if it is unknown.");
  f("delay_s", progress.delay, "How far the replica stays behind on purpose.");
  f("position", progress.position, "The GTIDs that it has applied.");
}

void paired_replica_fields(Fields& f, const PairedReplicaView& replica) {
  f("name", replica.name);
  f("promotable", replica.promotable);
  f("report_age_s", replica.report.age,
    "The age of state, lag_s, delay_s and position. Null if it has never reported.");
  replica_progress_fields(f, replica.report.progress);
}

void site_source_fields(Fields& f, const SiteView& site) {
  const protocol::SiteStatus& status = site.status;
  f("name", site.source);
  f("follower", configured_name_if_any(status.follower), "The member that follows it.");
  replica_progress_fields(f, status.progress.value_or(protocol::ReplicaProgress{}));
  f("data_as_of", status.data_as_of == Utc{} ? std::nullopt : std::optional<Utc>(status.data_as_of),
    "The primary's time at its last heartbeat that has been applied.");
}

}  // namespace

std::string writer_label(const View& view) {
  const bool is_closed = view.site && !view.site->status.writable;
  return view.writer.value + (is_closed ? " (read-only)" : "");
}

std::string site_headline(const View& view, const Style& style) {
  if (!view.site || view.down) return "";
  std::string text = hanging_text("", own_site_line(*view.site), style);
  for (const PairedReplicaView& replica : view.site->replicas)
    text += hanging_text("", paired_replica_line(replica), style);
  return text;
}

void site_fields(Fields& f, const SiteView& site) {
  f("role", site.status.role);
  f("writable", site.status.writable, "Whether the writer accepts applications' writes.");
  f("primary", site.primary, "The name of the primary site.");
  f("epoch", site.status.leadership.epoch, "Rises with each switch or promotion.");
  f.nested("source", site.source.empty() ? nullptr : &site, site_source_fields,
           "The site that this one follows, and how far. Null unless this one is a replica.");
  f.nested("replicas", site.replicas, paired_replica_fields, "The sites that follow this one.");
}

}  // namespace skep::coordinator
