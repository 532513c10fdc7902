#include "agent/uninstall/baseline.h"

#include <nlohmann/json.hpp>

#include "agent/uninstall/steps.h"
#include "common/json.h"
#include "protocol/encoding/state_file.h"

namespace skep::agent::uninstall {

void record_baseline(Host& host) {
  if (host.exists(kBaselinePath) || host.exists(protocol::kSpecPath)) return;
  Baseline baseline;
  observe_identity(host, baseline);
  observe_network(host, baseline);
  observe_software(host, baseline);
  const Json json{{"files", baseline.files},
                  {"paths", baseline.paths},
                  {"enabled_units", baseline.enabled_units},
                  {"active_units", baseline.active_units},
                  {"packages", baseline.packages},
                  {"nft_tables", baseline.nft_tables},
                  {"dropped_forward", baseline.dropped_forward},
                  {"docker_group", baseline.docker_group}};
  host.change("record the original state of the host",
              ReplaceFile{.path = kBaselinePath, .text = dump_json(json, 1) + "\n", .mode = 0600});
}

std::optional<Baseline> read_baseline(Host& host) {
  const auto text = host.read(kBaselinePath);
  if (!text) return std::nullopt;
  const auto json = parse_json(*text);
  if (!json) {
    host.fail({.code = Code::Corrupt,
               .message = std::string(kBaselinePath) + " is damaged",
               .explanation = {.fix = {"Delete it. The host then keeps the name that Skep gave it, "
                                       "and what Docker has left behind."}}});
    return std::nullopt;
  }
  Baseline baseline{.paths = json_strings(*json, "paths"),
                    .enabled_units = json_strings(*json, "enabled_units"),
                    .active_units = json_strings(*json, "active_units"),
                    .packages = json_strings(*json, "packages"),
                    .nft_tables = json_strings(*json, "nft_tables"),
                    .dropped_forward = json_strings(*json, "dropped_forward"),
                    .docker_group = json_bool(*json, "docker_group")};
  for (const auto& file : json_object(*json, "files").items())
    baseline.files[file.key()] = json_string(file.value());
  return baseline;
}

}  // namespace skep::agent::uninstall
