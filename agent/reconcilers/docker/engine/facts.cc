#include "agent/reconcilers/docker/engine/facts.h"

#include <algorithm>
#include <iterator>

#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent::engine {

std::vector<Effect> probes(const std::string& docker_path) {
  const Paths paths;
  std::vector<Effect> all{
      ReadFile{.path = paths.request},
      ReadFile{.path = paths.certificate},
      ReadFile{.path = paths.ca},
      ReadFile{.path = paths.config},
      ReadFile{.path = paths.drop_in},
      ReadFile{.path = paths.undo},
      RunTool{
          .argv = {"systemctl", "show", "docker.service", "--property=ExecStart,NeedDaemonReload"}},
      InspectUnit{.unit = "docker.service"},
      InspectUnit{.unit = "docker.socket"},
      RunTool{.argv = {"findmnt", "--noheadings", "--output", "FSTYPE", docker_path}},
      docker::get_info()};
  std::ranges::move(docker::suspect_layer_probes(), std::back_inserter(all));
  return all;
}

Result<Facts> read(std::span<const EffectResult> results) {
  Facts facts;
  const std::pair<std::optional<std::string>*, const EffectResult*> files[] = {
      {&facts.request, &results[0]}, {&facts.certificate, &results[1]}, {&facts.ca, &results[2]},
      {&facts.config, &results[3]},  {&facts.drop_in, &results[4]},     {&facts.undo, &results[5]}};
  for (const auto& [field, result] : files) {
    auto text = file_text(*result);
    if (!text) return std::move(text).error();
    *field = std::move(*text);
  }
  auto properties = tool_output(results[6]);
  if (!properties) return std::move(properties).error().within("docker.service");
  facts.program = text_between(*properties, "path=", " ;");
  facts.needs_reload = properties->find("NeedDaemonReload=yes") != std::string::npos;
  auto service = as<UnitStatus>(results[7]);
  if (!service) return std::move(service).error();
  facts.service = *service;
  auto socket = as<UnitStatus>(results[8]);
  if (!socket) return std::move(socket).error();
  facts.socket = *socket;
  auto mounted = as<ToolResult>(results[9]);
  if (!mounted) return std::move(mounted).error().within("findmnt");
  if (mounted->status == 0) facts.file_system = mounted->out.substr(0, mounted->out.find('\n'));
  // An unresponsive daemon is an observation, not an error.
  if (auto info = docker::read_info(results[10]); info) facts.info = std::move(*info);
  auto layers = docker::find_suspect_layers(results.subspan(11));
  if (!layers) return std::move(layers).error();
  facts.suspect_layers = std::move(*layers);
  return facts;
}

}  // namespace skep::agent::engine
