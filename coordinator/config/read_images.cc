// Reads `registries` and `classic`, and checks the choice of images.

#include <algorithm>

#include "common/strings.h"
#include "coordinator/config/readers.h"
#include "protocol/spec/image_sources.h"

namespace skep::coordinator::config {
namespace {

bool is_registry_host(const std::string& text) {
  return text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789.-:") == std::string::npos &&
         protocol::registry_of(text + "/image") == text;
}

}  // namespace

void read_registries(Section& top, Config& config) {
  const Tree* value = top.find("registries");
  if (value == nullptr) return;
  if (value->kind != Tree::Kind::Map)
    return top.add_error(*value, "registries", "expected a `HOST: {user, password}` line for each");
  for (const Entry& entry : value->entries) {
    const std::string key = "registries." + entry.key;
    Section section(top.errors(), entry.value, key);
    RegistryAccount account;
    section.read_declared(registry_settings(account), "registries.*");
    const auto password = read_password_source(section);
    section.report_unknown_keys();
    if (!is_registry_host(entry.key)) {
      top.errors().add(entry.location, key,
                       "not the host of a registry, such as docker.io or r.example.com:5000");
    } else if (account.user.empty() || !password) {
      top.errors().add(entry.location, key,
                       "expected a user, and a password as either {file: PATH} or "
                       "{command: [PROGRAM, ARGUMENT]}");
    } else {
      account.password = *password;
      config.registries[entry.key] = account;
    }
  }
}

void read_classic(Section section, Config& config) {
  std::string& image = config.classic.manager_image;
  // Machines on this computer have no route to a registry.
  image = config.capabilities.on_this_computer ? kNoManagerImage : "swarm:1.2.9";
  section.read_declared(image_settings(config));
  if (image.find_first_of("/.~") == 0 || image.ends_with(".tar") || contains(image, ".tar."))
    config.classic.manager_archive = image;
  section.report_unknown_keys();
}

void check_images(Diagnostics& errors, Diagnostics& warnings, const Tree& nodes,
                  const Config& config) {
  const std::string& server = config.galera.image;
  // Ubuntu packages garbd separately, whereas UBI's Galera package includes it.
  if (protocol::repository_of(server) == "mariadb" && !contains(server, "ubi") &&
      std::ranges::count(config.nodes, NodeRole::Arbitrator, &NodeConfig::role) > 0) {
    errors.add(nodes.location, "galera.image",
               server + " lacks garbd, which an arbitrator needs; use a -ubi tag or Skep's image");
  }
  if (!config.capabilities.on_this_computer && config.consul.image.starts_with("skep/consul:1.8")) {
    warnings.add(nodes.location, "consul.image",
                 "the bundled Consul 1.8 has been out of support since 2021; for security fixes, "
                 "set a current hashicorp/consul image before the first `skep up`");
  }
}

}  // namespace skep::coordinator::config
