#include "coordinator/providers/local/services.h"

#include <unistd.h>

#include "common/files.h"
#include "common/processes.h"
#include "coordinator/providers/local/argv.h"
#include "coordinator/providers/local/console.h"
#include "coordinator/providers/local/network.h"
#include "coordinator/providers/local/process.h"
#include "coordinator/providers/local/tool.h"

namespace skep::coordinator::local {
namespace {

struct Service {
  std::string name;
  Argv argv;
  ArgvMatcher matches;
  std::uint16_t port = 0;
  std::string log;
};

Result<void> start(const Service& service) {
  if (find_process(service.matches)) return {};
  auto started = start_detached(service.argv, service.log);
  if (!started) return std::move(started).error().within(service.name);
  return {};
}

Result<void> wait_until_listening(const Service& service, const std::string& address) {
  bool listening = false;
  poll_until(kStartTimeout, [&] {
    listening = is_port_listening(address, service.port);
    return listening || !find_process(service.matches);
  });
  // If our process has exited, another program is listening on the port.
  if (listening && find_process(service.matches)) return {};
  return Error{Code::Unavailable, service.name + " at " + address + ":" +
                                      std::to_string(service.port) +
                                      " is not accepting connections: " + log_tail(service.log)};
}

std::string settings_path(const StatePaths& paths) {
  return paths.local() + "/registry.yml";
}

}  // namespace

Result<void> check_cache(const std::string& cache) {
  for (const char* part :
       {"/node/rootfs", "/node/vm", "/repo/InRelease", "/repo/skep.gpg", "/registry/docker"}) {
    if (::access((cache + part).c_str(), R_OK) == 0) continue;
    return Error{Code::NotFound, cache + part + " is missing; run packaging/images/build"};
  }
  return {};
}

std::string services_listen_address(const EnvironmentRecord& environment) {
  if (environment.machine_kind == "vm") return "127.0.0.1";
  const auto subnet = parse_subnet(environment.subnet);
  return subnet ? address_in(*subnet, 1) : "";
}

Result<void> start_services(const DriverContext& context) {
  const EnvironmentRecord& environment = context.environment;
  const std::string address = services_listen_address(environment);
  const std::string settings = settings_path(context.paths);
  const std::string text =
      registry_settings(context.cache + "/registry", address, environment.registry_port);
  const Service packages{"package server",
                         package_server_argv(context.program, context.cache + "/repo", address,
                                             environment.package_server_port),
                         [&](const auto& argv) {
                           return is_package_server(argv, address, environment.package_server_port);
                         },
                         environment.package_server_port,
                         context.paths.local() + "/package-server.log"};
  const Service registry{"registry", registry_argv(settings),
                         [&](const auto& argv) { return is_registry_of(argv, settings); },
                         environment.registry_port, context.paths.local() + "/registry.log"};
  auto result = replace_file(settings, text);
  if (result) result = start(packages);
  if (result) result = start(registry);
  if (result) result = wait_until_listening(packages, address);
  if (result) result = wait_until_listening(registry, address);
  return result;
}

Result<void> stop_services(const StatePaths& paths, const EnvironmentRecord& environment) {
  const std::string address = services_listen_address(environment);
  auto stopped = kill_all([&](const auto& argv) {
    return is_package_server(argv, address, environment.package_server_port);
  });
  if (!stopped) return std::move(stopped).error().within("package server");
  const std::string settings = settings_path(paths);
  stopped = kill_all([&](const auto& argv) { return is_registry_of(argv, settings); });
  if (!stopped) return std::move(stopped).error().within("registry");
  return {};
}

}  // namespace skep::coordinator::local
