#include "agent/reconcilers/docker/engine/facts.h"

#include <algorithm>
#include <iterator>

#include "agent/clients/tls_files.h"
#include "agent/effects/results.h"
#include "agent/reconcilers/shared/disk_claim.h"
#include "agent/reconcilers/shared/local_addresses.h"
#include "common/strings.h"

namespace skep::agent::engine {

std::vector<Effect> probes(const std::string& docker_path) {
  const Paths paths;
  std::vector<Effect> all{
      tls::read_revision(protocol::TrustDomain::Engine),
      ReadFile{.path = tls::key_path(protocol::TrustDomain::Engine)},
      ReadFile{.path = paths.config},
      ReadFile{.path = paths.drop_in},
      ReadFile{.path = paths.undo},
      ReadFile{.path = paths.environment},
      ReadFile{.path = paths.working},
      ReadFile{.path = paths.rejected},
      ReadFile{.path = paths.reloaded},
      RunTool{.argv = {"systemctl", "show", "docker.service",
                       "--property=ExecStart,NeedDaemonReload,DropInPaths"}},
      InspectUnit{.unit = "docker.service"},
      InspectUnit{.unit = "docker.socket"},
      RunTool{.argv = {"findmnt", "--noheadings", "--output", "FSTYPE", docker_path}},
      probe_claim(),
      docker::get_info(),
      probe_routes(),
      probe_local_addresses()};
  std::ranges::move(docker::suspect_layer_probes(), std::back_inserter(all));
  return all;
}

Result<Facts> read(std::span<const EffectResult> results) {
  Facts facts;
  std::size_t next = 0;
  for (auto* field :
       {&facts.tls_revision, &facts.tls_key, &facts.config, &facts.drop_in, &facts.undo,
        &facts.environment, &facts.working, &facts.rejected, &facts.reloaded}) {
    ASSIGN_OR_RETURN(auto text, file_text(results[next++]));
    *field = std::move(text);
  }
  auto properties = tool_output(results[next++]);
  if (!properties) return std::move(properties).error().within("docker.service");
  facts.program = text_between(*properties, "path=", " ;");
  // For a unit that is stopped and disabled, NeedDaemonReload can miss a new drop-in directory.
  const bool is_overlooked =
      facts.drop_in && !facts.program.empty() && !contains(*properties, Paths{}.drop_in);
  facts.needs_reload = is_overlooked || contains(*properties, "NeedDaemonReload=yes");
  ASSIGN_OR_RETURN(facts.service, as<UnitStatus>(results[next++]));
  ASSIGN_OR_RETURN(facts.socket, as<UnitStatus>(results[next++]));
  auto mounted = as<ToolResult>(results[next++]);
  if (!mounted) return std::move(mounted).error().within("findmnt");
  if (mounted->status == 0) facts.file_system = mounted->out.substr(0, mounted->out.find('\n'));
  ASSIGN_OR_RETURN(const auto claim, claim_from_result(results[next++]));
  facts.storage_driver =
      resolve_driver(claim.value_or(Claim{}).storage_driver, facts.file_system == "btrfs");
  // An unresponsive daemon is an observation, not an error.
  if (auto info = docker::read_info(results[next++]); info) facts.info = std::move(*info);
  facts.routes = read_routes(results[next++]);
  facts.addresses = read_local_addresses(results[next++]);
  ASSIGN_OR_RETURN(facts.suspect_layers, docker::find_suspect_layers(results.subspan(next)));
  return facts;
}

}  // namespace skep::agent::engine
