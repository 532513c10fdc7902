// skep serve: monitors and repairs the cluster, and runs the operations that commands submit.

#include <grp.h>
#include <pwd.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <map>
#include <nlohmann/json.hpp>
#include <thread>
#include <utility>

#include "common/backoff.h"
#include "common/explanation.h"
#include "common/files.h"
#include "common/json.h"
#include "common/log.h"
#include "common/random.h"
#include "common/reason.h"
#include "common/sha256.h"
#include "common/strings.h"
#include "common/systemd_notifier.h"
#include "common/time.h"
#include "coordinator/api/http/http_server.h"
#include "coordinator/api/http/metrics.h"
#include "coordinator/cli/applied_config.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/commands/serve_install.h"
#include "coordinator/cli/embedded_coordinator.h"
#include "coordinator/cli/render/status.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/config/limits.h"
#include "coordinator/model/cluster_state.h"
#include "coordinator/model/limits.h"
#include "coordinator/runtime/service/alert_dispatcher.h"
#include "coordinator/runtime/service/alerts.h"
#include "coordinator/runtime/service/installation.h"
#include "coordinator/runtime/service/ledger_failure_alert.h"
#include "coordinator/runtime/service/request_tracker.h"

namespace skep::coordinator {
namespace {

/// The delay before monitoring restarts after an error, such as a full disk or a port in use.
constexpr Duration kWatchRetryInterval{5'000};
/// Monitoring counts as recovered once it has run for this long.
constexpr Duration kWatchStableAfter{20'000};
/// How long a new run needs to rediscover trends, such as how fast a volume is filling.
constexpr Duration kHealthWarmUp{600'000};

constexpr const char* kGroup = "skep";

/// Opens the socket to the group skep, if it exists and this process may assign it.
SocketAccess control_socket_access() {
  const group* entry = ::getgrnam(kGroup);
  if (entry == nullptr) return {};
  const bool can_set_group = ::geteuid() == 0 || ::getegid() == entry->gr_gid;
  return can_set_group ? SocketAccess{.group = entry->gr_gid} : SocketAccess{};
}

std::string user_name(std::uint32_t user) {
  const passwd* entry = ::getpwuid(user);
  return entry != nullptr ? entry->pw_name : std::to_string(user);
}

std::string notify_socket() {
  const char* path = std::getenv("NOTIFY_SOCKET");
  return path == nullptr ? "" : path;
}

std::unique_ptr<AlertDispatcher> make_dispatcher(const WatchConfig& config) {
  std::vector<std::unique_ptr<Notifier>> notifiers;
  if (!config.webhook.empty()) notifiers.push_back(make_webhook_notifier(config.webhook));
  if (!config.command.empty()) notifiers.push_back(make_command_notifier(config.command));
  return std::make_unique<AlertDispatcher>(std::move(notifiers));
}

/// The service's user cannot read a new node's SSH key in the operator's home directory.
std::optional<Error> find_missing_key(const ClusterContext& context, const Ledger& ledger) {
  std::error_code ec;
  for (const NodeConfig& node : context.config.nodes) {
    const bool known = ledger.has(fact::kAgentKey.of(node.name));
    if (known || node.key.empty() || std::filesystem::exists(node.key, ec)) continue;
    return Error{
        Code::Refused,
        node.name.value + ": the service cannot read the SSH key " + node.key,
        Reason::SshKeyMissing,
        {.fix = {"Stop the service and run `sudo skep serve --install`, which copies the key."}}};
  }
  return std::nullopt;
}

/// Runs the submitted operation if there is one, and otherwise monitors, until SIGTERM or SIGINT.
class Service {
 public:
  /// Alerts that are still queued in `dispatcher` will be delivered.
  Service(const Invocation& invocation, const ClusterContext& context, CoordinatorLock& lock,
          Ledger& ledger, std::unique_ptr<AlertDispatcher> dispatcher)
      : invocation_(invocation),
        context_(context),
        lock_(lock),
        ledger_(ledger),
        tracker_(ledger.facts()),
        alerts_(ledger.facts()),
        notify_(notify_socket()),
        dispatcher_(std::move(dispatcher)) {
    lock_.set_request_handler([this](const ControlRequest& request, const Peer& peer) {
      return handle_request(request, peer);
    });
    lock_.publish(ledger_);
    configure_outputs(applied_config(context).watch);
  }

  Result<void> serve() {
    while (!interrupted()) {
      if (tracker_.current() == nullptr) {
        watch();
      } else if (auto result = run_request(*tracker_.current()); !result) {
        return result;
      }
    }
    notify_.stopping();
    return save_alerts_on_exit();
  }

 private:
  Json handle_request(const ControlRequest& request, const Peer& peer) {
    if (const auto* query = std::get_if<ProgressRequest>(&request))
      return tracker_.progress(query->number);
    if (const auto* query = std::get_if<InterruptRequest>(&request)) {
      tracker_.interrupt(query->number);
      return {{"accepted", true}};
    }
    const auto* submitted = std::get_if<ChangeRequest>(&request);
    if (submitted == nullptr) return {{"error", "unknown request"}};
    if (tracker_.current() != nullptr) {
      LockHolder holder = tracker_.current()->holder;
      if (view_) holder.activity = describe_activity(*view_);
      return {{"held", encode_holder(holder)}};
    }
    if (std::string message = describe_config_mismatch(*submitted); !message.empty()) {
      return {{"refused", message}};
    }
    LockHolder holder = current_process_holder("", SystemClock().now().utc);
    holder.pid = peer.pid;
    holder.user = user_name(peer.uid);
    auto facts = tracker_.prepare(*submitted, holder);
    if (!facts) return {{"failed", facts.error().message}};
    const auto synced = ledger_.put(*facts);
    tracker_.commit(synced.has_value());
    if (!synced) return {{"failed", "cannot write the ledger: " + synced.error().message}};
    log::info("operation_accepted", {{"number", tracker_.current()->number},
                                     {"command", tracker_.current()->holder.command},
                                     {"user", holder.user}});
    return {{"number", tracker_.current()->number}};
  }

  /// The service applies its own skep.yaml. Returns "" if the client read the same contents.
  std::string describe_config_mismatch(const ChangeRequest& submitted) const {
    std::error_code ec;
    const std::string file = std::filesystem::absolute(context_.file, ec).string();
    const auto text = read_file(file, kMaxConfigSize);
    const bool same = text && *text && sha256(**text) == submitted.config_sha256;
    if (submitted.config_sha256.empty() || same) return {};
    return "your configuration differs from " + file +
           ", which the service uses; edit that file, or stop the service and run "
           "`sudo skep serve --install` here to replace it";
  }

  /// Sets up alerts and metrics. A failure is logged and does not stop the service.
  void configure_outputs(const WatchConfig& config) {
    if (output_config_ && *output_config_ == config) return;
    output_config_ = config;
    const std::vector<std::string> waiting = dispatcher_->stop();
    dispatcher_ = make_dispatcher(config);
    for (const std::string& json : waiting) dispatcher_->send(json);
    http_.reset();
    if (config.metrics.empty()) return;
    auto http = listen_http(config.metrics);
    if (!http) return log::error("metrics_listen_failed", {{"error", http.error().message}});
    http_ = std::move(*http);
  }

  HttpResponse handle_http(const HttpRequest& request) const {
    if (request.path != "/metrics") return {.status = 404, .body = "Not found. Try /metrics.\n"};
    const ServiceMetrics state{.firing_alerts = alerts_.firing_count(),
                               .operation_in_progress = tracker_.current() != nullptr,
                               .monitoring_failed = is_watch_failing()};
    const std::optional<View> observed = view_ && is_view_settled(*view_) ? view_ : std::nullopt;
    return {.type = kMetricsContentType,
            .body = render_metrics(observed, state, SystemClock().now().utc)};
  }

  /// Returns true if monitoring has failed and has not run for kWatchStableAfter since.
  bool is_watch_failing() const { return !watch_error_.empty() && tracker_.current() == nullptr; }

  void show_last_view() {
    if (view_) lock_.publish(unmonitored_view(*view_, watch_error_, SystemClock().now().utc));
  }

  /// Records the undelivered alerts too, so that the service sends them after its next start.
  Result<void> save_alerts_on_exit() {
    unsaved_alerts_.append(facts_for_undelivered(dispatcher_->stop()));
    return unsaved_alerts_.empty() ? Result<void>{}
                                   : ledger_.put(std::exchange(unsaved_alerts_, {}));
  }

  /// Records an alert only after delivery, so a crash duplicates it rather than losing it. The
  /// fault that raised the alert may also cut this machine's power.
  void save_delivered_alerts() {
    if (unsaved_alerts_.empty() || !dispatcher_->is_delivered()) return;
    if (auto saved = ledger_.put(std::exchange(unsaved_alerts_, {})); !saved) {
      log::error("alert_save_failed", {{"error", saved.error().message}});
    }
  }

  /// Operations disrupt nodes on purpose, so during one only a cluster outage raises an alert, and
  /// during `down` nothing does. The outage matters because the operation may run unattended.
  void send_alerts() {
    save_delivered_alerts();
    const SubmittedRequest* operation = tracker_.current();
    const bool down = operation != nullptr && operation->params.request.kind == RunKind::Down;
    if (down || (operation != nullptr && !was_serving_)) return;
    const Now now = SystemClock().now();
    // Evaluate this before clearing the error: `view_` is still from before the failure.
    const bool has_view = watch_error_.empty() && view_ && is_view_settled(*view_);
    if (now.tick - watch_started_ > kWatchStableAfter) {
      watch_error_.clear();
      watch_failures_ = 0;
    }
    std::vector<Problem> problems;
    if (has_view) problems = find_problems(sanitize_view(*view_));
    if (operation != nullptr) {
      std::erase_if(problems, [](const Problem& problem) {
        return problem.reason != Reason::ClusterNotServing;
      });
    }
    if (watch_failures_ > 1) {
      problems.push_back(not_monitored_problem(
          watch_error_, {"skep status", "journalctl -u 'skep-coordinator@*'"}));
    }
    using Unknown = AlertTracker::Unknown;
    const bool warming_up = has_view && view_->elapsed < kHealthWarmUp;
    const auto update = alerts_.update(problems, now,
                                       !has_view              ? Unknown::All
                                       : operation != nullptr ? Unknown::AllButAvailability
                                       : warming_up           ? Unknown::Health
                                                              : Unknown::Nothing);
    for (const Alert& alert : update.alerts) {
      dispatcher_->send(dump_json(alert_document(context_.config.cluster, alert, now.utc)));
      log::warn(alert.firing ? "alert_firing" : "alert_resolved",
                {{"node", alert.problem.node.value}, {"message", alert.problem.message}});
    }
    unsaved_alerts_.append(update.facts);
  }

  void poll() {
    const Tick now = SystemClock().now().tick;
    lock_.pump(now);
    if (http_) http_->pump([this](const HttpRequest& request) { return handle_http(request); });
  }

  Result<View> run_once(const ClusterContext& context, const Request& request,
                        const std::function<bool()>& should_stop) {
    was_serving_ = false;
    const RunHooks hooks{.on_view =
                             [&](const View& view) {
                               // A new run reports all nodes as lost until they connect.
                               if (!view_ || (is_view_settled(view) && !is_watch_failing()))
                                 view_ = view;
                               // run_request() retries and reports a failure.
                               [[maybe_unused]] const auto saved =
                                   save_config_if_recovering(context, view);
                               was_serving_ = was_serving_ || view.serving;
                               lock_.publish(view);
                               if (is_watch_failing()) show_last_view();
                               if (tracker_.current() != nullptr) tracker_.set_view(view);
                               send_alerts();
                               notify_.ready(view.cluster + " " + describe_cluster(view));
                             },
                         .should_stop =
                             [&] {
                               poll();
                               return interrupted() || should_stop();
                             },
                         .wake_fd = lock_.descriptor()};
    return run_coordinator(context, ledger_, request, hooks);
  }

  void watch() {
    const auto has_request = [this] { return tracker_.current() != nullptr; };
    ClusterContext applied = context_;
    applied.config = applied_config(context_);
    configure_outputs(applied.config.watch);
    watch_started_ = SystemClock().now().tick;
    const auto view = run_once(applied, Request{.kind = RunKind::Watch}, has_request);
    if (interrupted() || has_request()) {
      watch_error_.clear();
      return;
    }
    // Monitoring ends on its own only after an error.
    const std::string message = !view         ? one_line(view.error())
                                : view->error ? one_line(*view->error)
                                              : "monitoring stopped unexpectedly";
    ++watch_failures_;
    if (watch_error_ != message) log::error("monitoring_failed", {{"error", message}});
    watch_error_ = message;
    notify_.ready("not monitoring: " + message);
    watch_started_ = SystemClock().now().tick;
    for (Duration waited{0}; waited < kWatchRetryInterval && !interrupted() && !has_request();
         waited += kLoopInterval) {
      show_last_view();
      poll();
      send_alerts();
      std::this_thread::sleep_for(kLoopInterval);
    }
  }

  /// If the service is stopped meanwhile, the operation stays in the ledger and resumes later.
  Result<void> run_request(const SubmittedRequest& operation) {
    RequestOutcome outcome;
    auto loaded = load_context(invocation_);
    if (std::holds_alternative<int>(loaded)) {
      outcome.error = Error{Code::Invalid, context_.file + " is invalid; run `skep check`"};
    } else {
      ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
      context.approved_orders = operation.params.approved_orders;
      outcome = run_request(context, operation.params.request);
    }
    if (interrupted()) return {};
    log::info("operation_finished",
              {{"number", operation.number}, {"command", operation.holder.command}});
    return ledger_.put(tracker_.finish(std::move(outcome)));
  }

  RequestOutcome run_request(const ClusterContext& context, const Request& request) {
    if (request.kind == RunKind::Up || request.kind == RunKind::Recover) {
      if (auto allowed = check_config_change(context, ledger_); !allowed)
        return {.error = std::move(allowed).error()};
    }
    if (request.kind == RunKind::Up) {
      if (auto missing = find_missing_key(context, ledger_)) return {.error = std::move(missing)};
      if (auto saved = save_applied_config(context); !saved)
        return {.error = std::move(saved).error()};
    }
    auto view = run_once(context, request, [this] { return tracker_.interrupted(); });
    if (!view) return {.error = std::move(view).error()};
    if (auto saved = save_config_if_recovering(context, *view); !saved) {
      return {.error = std::move(saved).error()};
    }
    return {.view = std::move(*view), .last_stopped = describe_last_stopped(ledger_)};
  }

  const Invocation& invocation_;
  const ClusterContext& context_;
  CoordinatorLock& lock_;
  Ledger& ledger_;
  RequestTracker tracker_;
  AlertTracker alerts_;
  FactUpdates unsaved_alerts_;  // Written to the ledger after delivery.
  SystemdNotifier notify_;
  std::optional<View> view_;
  std::string watch_error_;   // Why monitoring last failed. Cleared once it is stable.
  bool was_serving_ = false;  // The cluster has been serving at some point in this run.
  int watch_failures_ = 0;    // Consecutive failures.
  Tick watch_started_{};
  std::optional<WatchConfig> output_config_;
  std::unique_ptr<AlertDispatcher> dispatcher_;  // Never null.
  std::unique_ptr<HttpServer> http_;
};

/// A command such as `sudo skep state import` leaves files owned by root. Retrying cannot help:
/// only a restart restores the owner (ExecStartPre in packaging/systemd).
bool is_owned_by_another_user(const std::string& path) {
  struct stat info {};
  return ::geteuid() != 0 && ::stat(path.c_str(), &info) == 0 && info.st_uid != ::geteuid();
}

/// Returns the fixes for a ledger that cannot be opened: one for a full disk, one for damage.
std::vector<std::string> ledger_repair_steps(const ClusterContext& context) {
  const std::string unit = service_unit_name(context.config.cluster);
  return {"df -h " + context.state_dir + "  # if the disk is full, free space; the service retries",
          "If the ledger is damaged: stop " + unit + ", move " + context.state_dir +
              "/ledger.db* away, run `skep state import FILE` (or `skep adopt` if you have no "
              "export), and start the service."};
}

/// Returns the exit status, or an error if the service failed to start and should retry. The lock
/// is free between attempts, so the operator can inspect and repair the state.
Result<int> serve_once(const Invocation& invocation, const ClusterContext& context,
                       LedgerFailureAlert& startup_alerts,
                       std::unique_ptr<AlertDispatcher>& dispatcher) {
  const std::string& cluster = context.config.cluster;
  if (auto created = create_state_directory(context); !created) return std::move(created).error();
  // Retrying cannot fix missing permissions.
  if (auto allowed = check_state_access(context); !allowed)
    return fail(invocation, cluster, allowed.error());
  auto lock = CoordinatorLock::acquire_for_service(
      context.state_dir, current_process_holder("skep serve", SystemClock().now().utc),
      control_socket_access());
  if (!lock && lock.error().code == Code::Unavailable)
    return fail(invocation, cluster, lock.error());
  if (!lock) return std::move(lock).error();
  auto ledger = open_ledger(context);
  if (!ledger && is_owned_by_another_user(context.state_dir + "/ledger.db")) {
    return fail(invocation, cluster, ledger.error());
  }
  if (!ledger) return std::move(ledger).error();
  if (auto known = startup_alerts.move_to_ledger(**ledger); !known) return std::move(known).error();
  log::info("service_started", {{"cluster", cluster}});
  const auto result = Service(invocation, context, *lock, **ledger, std::move(dispatcher)).serve();
  if (!result) return fail(invocation, cluster, result.error());
  log::info("service_stopped", {{"cluster", cluster}});
  return 0;
}

int serve_with_retries(const Invocation& invocation, const ClusterContext& context) {
  log::to_stderr();
  catch_interrupts();
  auto dispatcher = make_dispatcher(applied_config(context).watch);
  LedgerFailureAlert startup_alerts(context.config.cluster,
                                    context.state_dir + "/ledger-alert.json", *dispatcher);
  SystemdNotifier notify(notify_socket());
  SystemRandom random;
  for (Backoff backoff; !interrupted();) {
    const auto result = serve_once(invocation, context, startup_alerts, dispatcher);
    if (result) return *result;
    const std::string cause = one_line(result.error());
    const Problem problem = not_monitored_problem(cause, ledger_repair_steps(context));
    log::error("service_start_failed",
               {{"error", cause}, {"fix", join(problem.explanation.fix, "; ")}});
    notify.ready("not monitoring: " + cause);
    const Duration delay = backoff.next(random);
    for (Duration waited{0}; waited < delay && !interrupted(); waited += kLoopInterval) {
      startup_alerts.report(problem, SystemClock().now());
      std::this_thread::sleep_for(kLoopInterval);
    }
  }
  const auto stopped = startup_alerts.stop();
  return stopped ? 0 : fail(invocation, context.config.cluster, stopped.error());
}

}  // namespace

int run_command(const Invocation& invocation, const ServeOptions& options) {
  auto loaded = options.install ? load_context(invocation) : load_applied_context(invocation);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  return options.install ? install_service(invocation, context)
                         : serve_with_retries(invocation, context);
}

}  // namespace skep::coordinator
