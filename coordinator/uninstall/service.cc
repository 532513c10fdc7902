#include "coordinator/uninstall/service.h"

#include <csignal>
#include <filesystem>
#include <thread>

#include "common/processes.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "coordinator/api/control/change_lock.h"
#include "coordinator/runtime/this_process.h"
#include "coordinator/systemd/installation.h"

namespace skep::coordinator::uninstall {
namespace {

namespace fs = std::filesystem;

constexpr Duration kServiceStopTimeout{30'000};
constexpr Duration kServicePollInterval{100};

/// Another cluster on this computer may have the same name, and with it the same unit.
bool is_installed(const ClusterContext& context, const std::string& unit) {
  const auto shown = skep::run({.argv = {"systemctl", "show", "-p", "WorkingDirectory", unit}});
  std::error_code ec;
  return shown &&
         fs::equivalent(text_between(shown->out, "=", "\n") + "/.skep", context.state_dir, ec);
}

Result<void> remove_unit(const std::string& unit) {
  print_stderr("Disabling " + unit + "\n");
  const auto result = skep::run({.argv = {"systemctl", "disable", "--now", unit}});
  if (!result || result->status != 0) {
    return Error{Code::Unavailable,
                 "cannot disable " + unit,
                 Reason::UninstallFailed,
                 {.evidence = {result ? trim(result->err) : result.error().message},
                  .fix = {"Run this command with sudo."}}};
  }
  std::error_code ec;
  fs::remove_all("/etc/systemd/system/" + unit + ".d", ec);
  (void)skep::run({.argv = {"systemctl", "daemon-reload"}});
  return {};
}

}  // namespace

Result<void> remove_service(const ClusterContext& context) {
  const std::string& cluster = context.config.cluster;
  if (const std::string unit = service_unit_name(cluster); is_installed(context, unit)) {
    RETURN_IF_ERROR(remove_unit(unit));
  }
  // The record of a holder that was killed is stale, so it counts only while the lock is held.
  const LockHolder self = current_process_holder("skep uninstall", SystemClock().now().utc);
  const auto is_locked = [&] { return !ChangeLock::acquire(context.state_dir, self); };
  const auto holder = is_locked() ? read_holder(context.state_dir) : std::nullopt;
  if (!holder || !holder->is_service || holder->host != self.host || holder->pid <= 0) return {};
  print_stderr("Stopping `skep serve` (process " + std::to_string(holder->pid) + ")\n");
  ::kill(holder->pid, SIGTERM);
  // If it does not stop, the caller fails to take the lock and names it.
  for (Duration waited{0}; waited < kServiceStopTimeout && is_locked();
       waited += kServicePollInterval) {
    std::this_thread::sleep_for(kServicePollInterval);
  }
  return {};
}

}  // namespace skep::coordinator::uninstall
