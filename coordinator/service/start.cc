#include "coordinator/service/start.h"

#include <grp.h>
#include <sys/stat.h>
#include <unistd.h>

#include <nlohmann/json.hpp>
#include <thread>
#include <utility>

#include "common/backoff.h"
#include "common/explanation.h"
#include "common/log.h"
#include "common/random.h"
#include "common/strings.h"
#include "common/systemd_notifier.h"
#include "common/time.h"
#include "coordinator/alerts/ledger_failure_alert.h"
#include "coordinator/alerts/periodic_outputs.h"
#include "coordinator/alerts/receivers.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/model/limits.h"
#include "coordinator/runtime/this_process.h"
#include "coordinator/service/service.h"
#include "coordinator/service/standby/standby.h"
#include "coordinator/state/standby_copy.h"
#include "coordinator/state/transfer.h"
#include "coordinator/systemd/installation.h"

namespace skep::coordinator {
namespace {

constexpr const char* kGroup = "skep";

struct ServiceEnd {
  std::optional<Error> error;
  bool stepped_down = false;
};

/// Opens the socket to the group skep, if it exists and this process may assign it.
SocketAccess control_socket_access() {
  const group* entry = ::getgrnam(kGroup);
  if (entry == nullptr) return {};
  const bool can_set_group = ::geteuid() == 0 || ::getegid() == entry->gr_gid;
  return can_set_group ? SocketAccess{.group = entry->gr_gid} : SocketAccess{};
}

/// A command such as `sudo skep state import` leaves files owned by root. Retrying cannot help:
/// only a restart restores the owner (ExecStartPre in packaging/systemd).
bool is_owned_by_another_user(const std::string& path) {
  struct stat info {};
  return ::geteuid() != 0 && ::stat(path.c_str(), &info) == 0 && info.st_uid != ::geteuid();
}

/// Returns the fixes for a ledger that cannot be opened: one for a full disk, one for damage.
std::vector<std::string> ledger_repair_steps(const ClusterContext& context) {
  const std::string unit = service_unit_name(context.config.cluster);
  return {
      "df -h " + context.state_dir + "  # if the disk is full, free space; the service retries",
      "If the ledger is damaged: stop " + unit + ", move " + context.state_dir +
          "/ledger.db* away, run `skep state import FILE` (or `skep state adopt` if you have no "
          "export), and start the service."};
}

/// Without a newer copy, the standby starts from this coordinator's own state, which it then finds
/// to be outdated. A takeover that has failed goes back to the copy that it began with.
ServiceEnd become_standby(const ClusterContext& context, std::unique_ptr<Ledger> ledger,
                          std::optional<StateFile> state) {
  if (!state && !ledger->has(fact::kTakeoverFrom)) {
    auto own =
        export_state(context.state_dir, context.config.cluster, *ledger, SystemClock().now().utc);
    if (!own) return ServiceEnd{own.error()};
    state = *std::move(own);
  }
  ledger.reset();
  if (auto done = step_down(context.state_dir, state); !done) return ServiceEnd{done.error()};
  log::warn("service_stepped_down", {{"message", "another coordinator manages the cluster"}});
  return ServiceEnd{.stepped_down = true};
}

/// Returns how the service has ended, or an error if it failed to start and should retry. The lock
/// is free between attempts, so the operator can inspect and repair the state.
Result<ServiceEnd> serve_once(const std::string& config, const ClusterContext& context,
                              LedgerFailureAlert& startup_alerts, const FactUpdates& standby_alerts,
                              std::unique_ptr<AlertDispatcher>& dispatcher) {
  const std::string& cluster = context.config.cluster;
  RETURN_IF_ERROR(create_state_directory(context));
  // Retrying cannot fix missing permissions.
  if (auto allowed = check_state_access(context); !allowed) return ServiceEnd{allowed.error()};
  auto lock = CoordinatorLock::acquire_for_service(
      context.state_dir, current_process_holder("skep serve", SystemClock().now().utc),
      control_socket_access());
  if (!lock && lock.error().code == Code::Unavailable) return ServiceEnd{lock.error()};
  if (!lock) return std::move(lock).error();
  auto ledger = open_ledger(context);
  if (!ledger && is_owned_by_another_user(context.state_dir + "/ledger.db")) {
    return ServiceEnd{ledger.error()};
  }
  if (!ledger) return std::move(ledger).error();
  RETURN_IF_ERROR(startup_alerts.move_to_ledger(**ledger));
  if (!standby_alerts.empty()) {
    RETURN_IF_ERROR((*ledger)->put(standby_alerts));
  }
  log::info("service_started", {{"cluster", cluster}});
  Service service(config, context, *lock, **ledger, std::move(dispatcher));
  if (const auto result = service.serve(); !result) return ServiceEnd{result.error()};
  if (service.is_superseded())
    return become_standby(context, *std::move(ledger), service.newer_state());
  log::info("service_stopped", {{"cluster", cluster}});
  return ServiceEnd{};
}

/// Retries until the ledger opens, and then runs the service. It takes over the standby's alerts.
ServiceEnd serve_ledger(const std::string& config, const ClusterContext& context,
                        std::unique_ptr<AlertDispatcher> dispatcher,
                        const FactUpdates& standby_alerts) {
  const WatchConfig watch = applied_config(context).watch;
  PeriodicOutputs periodic(context.config.cluster, watch);
  LedgerFailureAlert startup_alerts(context.config.cluster,
                                    context.state_dir + "/ledger-alert.json", *dispatcher);
  SystemdNotifier notify(notify_socket());
  SystemRandom random;
  for (Backoff backoff; !interrupted();) {
    const auto result = serve_once(config, context, startup_alerts, standby_alerts, dispatcher);
    if (result) return *result;
    const std::string cause = one_line(result.error());
    const Problem problem = not_monitored_problem(cause, ledger_repair_steps(context));
    log::error("service_start_failed",
               {{"error", cause}, {"fix", join(problem.explanation.fix, "; ")}});
    notify.ready("not monitoring: " + cause);
    const Duration delay = backoff.next(random);
    for (Duration waited{0}; waited < delay && !interrupted(); waited += kLoopInterval) {
      startup_alerts.report(problem, SystemClock().now());
      periodic.report_alerts(startup_alerts.firing(), SystemClock().now());
      std::this_thread::sleep_for(kLoopInterval);
    }
  }
  const auto stopped = startup_alerts.stop();
  return stopped ? ServiceEnd{} : ServiceEnd{stopped.error()};
}

}  // namespace

Result<void> run_service(const std::string& config, const ClusterContext& context) {
  log::to_stderr();
  catch_interrupts();
  for (;;) {
    auto dispatcher = make_dispatcher(applied_config(context).watch);
    FactUpdates standby_alerts;
    if (is_waiting_standby(context.state_dir)) {
      ASSIGN_OR_RETURN(standby_alerts, run_standby(context, dispatcher));
    }
    const ServiceEnd end = serve_ledger(config, context, std::move(dispatcher), standby_alerts);
    if (end.error) return *end.error;
    if (!end.stepped_down) return {};
  }
}

}  // namespace skep::coordinator
