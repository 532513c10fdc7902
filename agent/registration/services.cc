#include "agent/registration/services.h"

#include <cstddef>
#include <utility>

#include "agent/clients/consul.h"
#include "common/strings.h"

namespace skep::agent::registration {
namespace {

constexpr std::size_t kMaxNameBytes = 63;  // One DNS label.
constexpr std::size_t kMaxTagBytes = 2048;

std::string setting(const Metadata& metadata, const std::string& key) {
  const auto found = metadata.settings.find(key);
  return found == metadata.settings.end() ? "" : found->second;
}

/// SERVICE_80_TAGS overrides SERVICE_TAGS.
std::string port_setting(const Metadata& metadata, const std::string& port, const char* key) {
  const std::string specific = port + "_" + key;
  return setting(metadata, metadata.settings.contains(specific) ? specific : key);
}

/// "registry:5000/shop/web:1.2" -> "web"
std::string image_base_name(const std::string& image) {
  const std::string last = image.substr(image.rfind('/') + 1);
  return last.substr(0, last.find_first_of(":@"));
}

std::string service_name(const Metadata& metadata, const std::string& port, bool several_ports) {
  std::string name = setting(metadata, port + "_NAME");
  if (!name.empty()) return name;
  name = setting(metadata, "NAME");
  if (name.empty()) name = image_base_name(metadata.image);
  return several_ports ? name + "-" + port : name;
}

bool is_dns_label(const std::string& name) {
  return !name.empty() && name.size() <= kMaxNameBytes &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_") == std::string::npos;
}

}  // namespace

Result<std::vector<Service>> services_of(const Container& container, const Metadata& metadata) {
  std::vector<Service> services;
  for (const Binding& binding : container.bindings) {
    const std::string port = std::to_string(binding.container_port);
    if (!port_setting(metadata, port, "IGNORE").empty()) continue;
    // Consul ignores case when it looks a service up, so "MariaDB" would get the database's
    // clients.
    Service service{
        .id = std::string(kServiceIdPrefix) + container.name + ":" + port + ":" + binding.protocol,
        .name = to_lower(service_name(metadata, port, container.bindings.size() > 1)),
        .address = binding.address,
        .port = binding.host_port};
    if (consul::is_cluster_service(service.name))
      return Error{Code::Invalid, "the service name of port " + port + " is reserved"};
    if (!is_dns_label(service.name))
      return Error{Code::Invalid, "the service name of port " + port + " is not valid in DNS"};

    const std::string tags = port_setting(metadata, port, "TAGS");
    if (tags.size() > kMaxTagBytes)
      return Error{Code::Invalid, "the tags of port " + port + " exceed 2 KiB"};
    for (const std::string& tag : split(tags, ',')) {
      if (!is_blank(tag)) service.tags.push_back(trim(tag));
    }
    if (binding.protocol != "tcp") service.tags.push_back(binding.protocol);
    services.push_back(std::move(service));
  }
  return services;
}

}  // namespace skep::agent::registration
