#include "coordinator/remote/workloads.h"

#include "common/explanation.h"
#include "common/strings.h"
#include "coordinator/remote/commands.h"

namespace skep::coordinator {
namespace {

// Images declare anonymous volumes, and so may Skep's. Those count only if they have contents.
constexpr const char* kWorkloadsScript = R"sh(
set -e
systemctl -q is-active docker || { echo 'Docker is not running' >&2; exit 1; }
timeout 10 docker ps --all \
  --format 'container {{.Names}} {{.Label "skep.config"}}{{.Label "skep.backup-job"}}'
volumes=$(timeout 10 docker volume ls --format '{{.Name}} {{.Mountpoint}}')
echo "$volumes" | while read -r name path; do
  if [ ${#name} != 64 ] || [ -n "$(ls -A "$path" 2>&1)" ]; then echo "volume $name"; fi
done
manager=$(timeout 10 docker info --format '{{.Swarm.ControlAvailable}}')
if [ "$manager" = true ]; then timeout 10 docker service ls --format 'service {{.Name}}'; fi
echo end
)sh";

}  // namespace

Workloads parse_workloads(const NodeId& node, const Result<ProcessResult>& listing) {
  if (!listing) return {.node = node, .error = one_line(listing.error())};
  Workloads found{.node = node};
  const std::vector<std::string> lines = split_lines(listing->out);
  for (const std::string& line : lines) {
    const auto fields = split_fields(line);
    if (fields.size() != 2) continue;
    // Position recovery uses the only container of Skep's that has no label.
    if (fields[0] == "container" && fields[1] != "skep-recover")
      found.containers.push_back(fields[1]);
    if (fields[0] == "volume") found.volumes.push_back(fields[1]);
    if (fields[0] == "service") found.services.push_back(fields[1]);
  }
  if (lines.empty() || lines.back() != "end")
    found.error = is_blank(listing->err) ? "Docker does not respond" : trim(listing->err);
  return found;
}

std::vector<Workloads> list_workloads(const ClusterContext& context) {
  std::vector<Workloads> all;
  for (const NodeConfig& node : context.roster) {
    const auto machine = find_machine(context, node.name.value);
    all.push_back(parse_workloads(
        node.name, machine ? run_script(context, *machine, kWorkloadsScript) : machine.error()));
  }
  return all;
}

}  // namespace skep::coordinator
