#include "coordinator/render/changes/rebuild.h"

#include "common/strings.h"
#include "coordinator/render/changes/summary.h"
#include "coordinator/render/status/node_json.h"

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

void rebuild_fields(Fields& f, const RebuildPlan& plan, const View* result, int exit_code) {
  f("dry_run", result == nullptr);
  f.nested("plan", plan, [&](Fields& p, const RebuildPlan&) {
    p("resumes", plan.resumes, "An earlier rebuild is finished instead. The lists are then empty.");
    p("changes", plan.changes);
    p.nested("lost", plan.lost, [](Fields& l, const Workloads& found) {
      l("node", found.node);
      l("containers", found.containers);
      l("volumes", found.volumes);
      l("services", found.services);
      l("error", found.error.empty() ? nullptr : &found.error, "Why the lists may be incomplete.");
    });
  });
  const View view = result != nullptr ? *result : View{};
  f.when(result != nullptr, [&] {
    f("result", render_json(up_fields, view, exit_code), "A document as in up.json.");
  });
  add_failure(f, view, exit_code);
}

}  // namespace skep::coordinator
