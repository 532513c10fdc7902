#include "coordinator/render/changes/rebuild.h"

#include <nlohmann/json.hpp>

#include "common/strings.h"

namespace skep::coordinator {
namespace {

std::string lost_workloads_text(const std::vector<Workloads>& lost, const Style& style) {
  std::vector<TableRow> rows;
  for (const Workloads& found : lost) {
    const auto add = [&](const char* kind, const std::string& text) {
      if (!text.empty()) rows.push_back({"  " + found.node.value, kind, sanitize(text)});
    };
    add("containers", join(found.containers, ", "));
    add("volumes", join(found.volumes, ", "));
    add("services", join(found.services, ", "));
    add("cannot be listed", found.error);
  }
  if (rows.empty()) return "The nodes have no other containers, volumes or swarm services.\n";
  return paint(style, Color::Bad, "These are not Skep's, and will be lost permanently:") + "\n" +
         table_text(rows, style);
}

}  // namespace

std::string rebuild_plan_text(const RebuildPlan& plan, const std::string& cluster,
                              const Style& style) {
  if (plan.resumes)
    return "The rebuild of " + cluster + " is unfinished, and continues where it stopped.\n";
  return "Rebuilding " + cluster + " erases Docker, the swarm and Consul on every node.\n\n" +
         labeled_text("Downtime",
                      {"the database is unavailable until they are set up again, which takes a "
                       "few minutes"},
                      style) +
         labeled_text("Changes", plan.changes, style) +
         labeled_text("Kept", {"machines, databases, set-aside data, credentials"}, style) +
         labeled_text("Erased",
                      {"Docker's images, networks, secrets and configs",
                       "Consul's key-value store, and any tokens and services that you added"},
                      style) +
         "\n" + lost_workloads_text(plan.lost, style);
}

Json rebuild_plan_json(const RebuildPlan& plan) {
  Json lost = Json::array();
  for (const Workloads& found : plan.lost) {
    lost.push_back({{"node", found.node.value},
                    {"containers", found.containers},
                    {"volumes", found.volumes},
                    {"services", found.services},
                    {"error", found.error.empty() ? Json() : Json(found.error)}});
  }
  return {{"resumes", plan.resumes}, {"changes", plan.changes}, {"lost", lost}};
}

}  // namespace skep::coordinator
