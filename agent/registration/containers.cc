#include "agent/registration/containers.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "agent/clients/docker.h"
#include "common/ipv4.h"

namespace skep::agent::registration {
namespace {

std::vector<Binding> read_bindings(const JsonView& ports) {
  std::vector<Binding> bindings;
  for (const JsonView& port : ports.elements()) {
    const std::string address = port["IP"].text();
    const auto host_port = port["PublicPort"].number();
    if (!host_port || !parse_ipv4(address) || address.starts_with("127.")) continue;
    bindings.push_back({port["PrivatePort"].number().value_or(0), port["Type"].text(),
                        address == "0.0.0.0" ? "" : address, *host_port});
  }
  std::sort(bindings.begin(), bindings.end());  // Docker's order is random.
  const auto same_port = [](const Binding& a, const Binding& b) {
    return a.container_port == b.container_port && a.protocol == b.protocol;
  };
  bindings.erase(std::unique(bindings.begin(), bindings.end(), same_port), bindings.end());
  return bindings;
}

void add_setting(std::string_view key, std::string value, Metadata& metadata) {
  constexpr std::string_view kPrefix = "SERVICE_";
  const bool known = key.ends_with("_NAME") || key.ends_with("_TAGS") || key.ends_with("_IGNORE");
  if (known && key.starts_with(kPrefix))
    metadata.settings[std::string(key.substr(kPrefix.size()))] = std::move(value);
}

}  // namespace

std::vector<Container> read_containers(const JsonView& list) {
  std::vector<Container> containers;
  for (const JsonView& entry : list.elements()) {
    if (entry["State"].text() != "running" || entry["Labels"][docker::kConfigLabel].exists())
      continue;
    Container container{.id = entry["Id"].text(), .bindings = read_bindings(entry["Ports"])};
    // The other names, such as "/web/cache", are those of links.
    for (const JsonView& name : entry["Names"].elements()) {
      if (name.text().rfind('/') == 0) container.name = name.text().substr(1);
    }
    if (!container.bindings.empty()) containers.push_back(std::move(container));
  }
  std::ranges::reverse(containers);
  return containers;
}

Metadata read_metadata(const JsonView& container) {
  const JsonView config = container["Config"];
  Metadata metadata{.image = config["Image"].text()};
  for (const JsonView& entry : config["Env"].elements()) {
    const std::string variable = entry.text();
    if (const auto equals = variable.find('='); equals != std::string::npos)
      add_setting(variable.substr(0, equals), variable.substr(equals + 1), metadata);
  }
  for (const auto& [key, value] : config["Labels"].members())
    add_setting(key, value.text(), metadata);
  return metadata;
}

}  // namespace skep::agent::registration
