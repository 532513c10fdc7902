#include "coordinator/providers/local/services.h"

#include <unistd.h>

#include "common/processes.h"
#include "common/reason.h"
#include "common/reasons/commands.h"
#include "coordinator/config/installed_files.h"
#include "coordinator/providers/local/argv.h"
#include "coordinator/providers/local/backup_server.h"
#include "coordinator/providers/local/console.h"
#include "coordinator/providers/local/network.h"
#include "coordinator/providers/local/process.h"
#include "coordinator/providers/local/system.h"
#include "coordinator/providers/local/tool.h"

namespace skep::coordinator::local {
namespace {

struct HostService {
  std::string name;
  std::string address;
  std::uint16_t port = 0;
  ArgvMatcher process;
};

HostService package_service(const EnvironmentRecord& environment) {
  const std::string address = services_listen_address(environment);
  const std::uint16_t port = environment.package_server_port;
  return {"package server", address, port,
          [=](const auto& argv) { return is_package_server(argv, address, port); }};
}

HostService backup_service(const EnvironmentRecord& environment) {
  const std::string address = services_listen_address(environment);
  const std::uint16_t port = environment.backup_server_port;
  return {"backup server", address, port,
          [=](const auto& argv) { return is_backup_server(argv, address, port); }};
}

Result<void> start_service(const HostService& service, const std::vector<std::string>& argv,
                           const std::string& log) {
  if (!find_process(service.process)) {
    auto started = start_detached(argv, log);
    if (!started) return std::move(started).error().within(service.name);
  }
  bool listening = false;
  poll_until(kStartTimeout, [&] {
    listening = is_port_listening(service.address, service.port);
    return listening || !find_process(service.process);
  });
  // If our process has exited, another program is listening on the port.
  if (listening && find_process(service.process)) return {};
  return Error{Code::Unavailable, service.name + " at " + service.address + ":" +
                                      std::to_string(service.port) +
                                      " is not accepting connections: " + log_tail(log)};
}

Error not_prepared(const std::string& missing, const LocalConfig& config) {
  std::string command =
      "sudo " + (installed::is_packaged() ? installed::root() + "/" : "") + "packaging/playground";
  if (config.machines == MachineKind::Vm) {
    command += " --system vm";
  } else if (config.system != kDefaultSystem && !is_custom_system(config.system)) {
    command += " --system " + config.system;
  }
  return Error{Code::NotFound,
               "this computer is not prepared for local machines",
               Reason::PrerequisiteMissing,
               {.evidence = {missing + " is missing"}, .fix = {command}}};
}

}  // namespace

Result<void> check_prerequisites(const std::string& cache, const LocalConfig& config) {
  const bool vm = config.machines == MachineKind::Vm;
  std::vector<std::string> paths = required_paths(cache, config.system);
  if (vm) paths.push_back(vm_image(cache));
  for (const std::string& path : paths) {
    if (::access(path.c_str(), R_OK) == 0) continue;
    if (!is_custom_system(config.system)) return not_prepared(path, config);
    return Error{
        Code::NotFound,
        path + " is missing; local.system must be a root file system with systemd and sshd"};
  }
  for (const char* tool :
       {"ssh", "ssh-keygen", "ip", vm ? "qemu-system-x86_64" : "systemd-nspawn"}) {
    if (!tool_succeeds({"sh", "-c", std::string("command -v ") + tool}))
      return not_prepared(tool, config);
  }
  return {};
}

std::string services_listen_address(const EnvironmentRecord& environment) {
  if (environment.machine_kind == "vm") return "127.0.0.1";
  const auto subnet = parse_subnet(environment.subnet);
  return subnet ? address_in(*subnet, 1) : "";
}

Result<void> start_services(const DriverContext& context) {
  const HostService packages = package_service(context.environment);
  RETURN_IF_ERROR(start_service(packages,
                                package_server_argv(context.program, context.cache + "/mirror",
                                                    packages.address, packages.port),
                                context.paths.local() + "/package-server.log"));
  RETURN_IF_ERROR(ensure_backup_login(context.paths));
  const HostService backups = backup_service(context.environment);
  RETURN_IF_ERROR(kill_all([&](const auto& argv) {
    return backups.process(argv) && has_other_delete_setting(context, argv);
  }));
  return start_service(backups, backup_server_argv(context, backups.address),
                       context.paths.local() + "/backup-server.log");
}

Result<void> stop_services(const EnvironmentRecord& environment) {
  for (const HostService& service : {package_service(environment), backup_service(environment)}) {
    auto stopped = kill_all(service.process);
    if (!stopped) return std::move(stopped).error().within(service.name);
  }
  return {};
}

}  // namespace skep::coordinator::local
