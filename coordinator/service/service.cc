#include "coordinator/service/service.h"

#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <thread>
#include <utility>

#include "common/explanation.h"
#include "common/files.h"
#include "common/log.h"
#include "common/reasons/commands.h"
#include "common/reasons/health.h"
#include "common/reasons/state.h"
#include "common/strings.h"
#include "coordinator/alerts/receivers.h"
#include "coordinator/api/control/permissions.h"
#include "coordinator/api/control/request_text.h"
#include "coordinator/api/http/metrics.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/context_hosts.h"
#include "coordinator/config/limits.h"
#include "coordinator/embedded/embedded_coordinator.h"
#include "coordinator/inputs/option_file_inputs.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/view/status_summary.h"
#include "coordinator/pki/repository_access.h"
#include "coordinator/render/text.h"
#include "coordinator/runtime/this_process.h"
#include "coordinator/service/request_validation.h"

namespace skep::coordinator {
namespace {

/// The delay before monitoring restarts after an error, such as a full disk or a port in use.
constexpr Duration kWatchRetryInterval{5'000};
/// Monitoring counts as recovered once it has run for this long.
constexpr Duration kWatchStableAfter{20'000};
/// How long a new run needs to rediscover trends, such as how fast a volume is filling.
constexpr Duration kHealthWarmUp{600'000};

/// One user's refused requests are logged at most this often, so that they cannot push the other
/// events out of the log.
constexpr Duration kRefusalLogInterval{60'000};
constexpr std::size_t kMaxLoggedRefusalBytes = 300;

constexpr Duration kPortRetryInterval{5'000};
/// Leaves time to restart the standby's machine.
constexpr Duration kStandbyMissingAfter{300'000};

Problem standby_missing_problem() {
  return {.reason = Reason::StandbyMissing,
          .message = "no standby is watching the cluster",
          .explanation = {.fix = {"Start `skep serve --standby` on another machine, or remove "
                                  "watch.standby from skep.yaml."}}};
}

ActiveCondition port_warning(const std::string& subject, const std::string& error) {
  return {
      .severity = Severity::Warning,
      .reason = Reason::ServicePortUnavailable,
      .subject = subject,
      .message = "the service cannot open the port of its " + subject + ": " + error,
      .explanation = {.cause = "It tries again every few seconds. The database is not affected.",
                      .fix = {"sudo ss -ltnp  # find the program that has the port"}}};
}

constexpr Duration kConsoleExpiryNotice = std::chrono::days(14);

ActiveCondition console_expiry_warning(Utc expiry) {
  return {.severity = Severity::Warning,
          .reason = Reason::CertificateExpiring,
          .subject = "console",
          .message = "the console's certificate is valid only until " + format_rfc3339(expiry),
          .explanation = {
              .cause = "Browsers will refuse it. The database is not affected.",
              .fix = {"Renew the files of console.certificate and console.key.", "sudo skep up"}}};
}

bool has_exited(int pid) {
  return pid > 0 && ::kill(pid, 0) != 0 && errno == ESRCH;
}

/// The service's user cannot read a new node's SSH key in the operator's home directory.
std::optional<Error> find_missing_key(const ClusterContext& context, const Ledger& ledger) {
  std::error_code ec;
  for (const NodeConfig& node : context.roster) {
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

/// A member of the group cannot copy the login of a new repository. Its `up` would record that
/// repository as applied, while the nodes kept the old one.
Result<void> check_repository_is_copied(const ClusterContext& context) {
  const BackupConfig& backup = context.config.backup;
  if (!backup.enabled || backup.repository.empty()) return {};
  ASSIGN_OR_RETURN(const auto copy, read_repository_access(context.state_dir));
  if (copy.location == backup.repository) return {};
  return refusal(Reason::RootRequired, "the service has no login for the new backup.repository",
                 {.fix = {"sudo skep up"}});
}

}  // namespace

std::string notify_socket() {
  const char* path = std::getenv("NOTIFY_SOCKET");
  return path == nullptr ? "" : path;
}

Service::Service(std::string config, const ClusterContext& context, CoordinatorLock& lock,
                 Ledger& ledger, std::unique_ptr<AlertDispatcher> dispatcher)
    : config_(std::move(config)),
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
  lock_.set_authorizer(
      [this](const ControlRequest& request, const Peer& peer) { return authorize(request, peer); });
  lock_.publish(ledger_);
  configure_outputs(applied_config(context).watch);
  console_.configure(applied_config(context).console);
}

Result<void> Service::serve() {
  while (!must_stop()) {
    if (tracker_.current() == nullptr) {
      watch();
    } else if (auto result = run_request(*tracker_.current()); !result) {
      return result;
    }
  }
  if (is_superseded_) return {};
  notify_.stopping();
  return save_alerts_on_exit();
}

Json Service::handle_request(const ControlRequest& request, const Peer& peer) {
  if (const auto* query = std::get_if<ProgressRequest>(&request))
    return tracker_.progress(query->number);
  if (const auto* query = std::get_if<InterruptRequest>(&request)) {
    interrupt(query->number, peer);
    return {{"accepted", true}};
  }
  if (std::holds_alternative<ConsoleRequest>(request)) {
    const auto link = console_.link();
    return link ? Json{{"url", link->reveal()}} : Json{{"failed", link.error().message}};
  }
  const auto* submitted = std::get_if<ChangeRequest>(&request);
  if (submitted == nullptr) return {{"error", "unknown request"}};
  return submit(*submitted, peer);
}

Json Service::submit(const ChangeRequest& change, const Peer& peer) {
  if (tracker_.current() != nullptr) {
    LockHolder holder = tracker_.current()->holder;
    if (view_) holder.activity = describe_activity(*view_);
    return {{"held", encode_holder(holder)}};
  }
  auto valid = check_same_config(change);
  if (valid) {
    valid = validate_request(change.request, operating_config(context_), ledger_.facts(),
                             view_.value_or(View{}));
  }
  if (!valid) {
    audit_refusal(peer, valid.error());
    return refusal_response(valid.error());
  }
  LockHolder holder = current_process_holder("", SystemClock().now().utc);
  holder.pid = peer.pid;
  holder.user = user_name(peer.uid);
  auto facts = tracker_.prepare(change, holder);
  if (!facts) return {{"failed", facts.error().message}};
  const auto synced = ledger_.put(*facts);
  tracker_.commit(synced.has_value());
  if (!synced) return {{"failed", "cannot write the ledger: " + synced.error().message}};
  if (const auto event = request_event(change.request, peer, holder.since)) audit(*event);
  return {{"number", tracker_.current()->number}};
}

void Service::interrupt(std::uint64_t number, const Peer& peer) {
  if (tracker_.interrupted()) return;
  tracker_.interrupt(number);
  if (!tracker_.interrupted()) return;
  audit({.at = SystemClock().now().utc,
         .kind = EventKind::RequestInterrupted,
         .message =
             describe_peer(peer) + " interrupted `" + tracker_.current()->holder.command + "`"});
}

Result<void> Service::authorize(const ControlRequest& request, const Peer& peer) {
  const SubmittedRequest* current = tracker_.current();
  // Without a change, there is nothing that the peer could take from another user.
  const bool owns_current = current == nullptr || current->holder.user == user_name(peer.uid);
  auto allowed = authorize_member(request, ledger_.facts(), owns_current);
  if (!allowed) audit_refusal(peer, allowed.error());
  return allowed;
}

/// The service applies its own skep.yaml. Fails unless the client has read the same contents, and
/// the service has the hosts that the client has seen.
Result<void> Service::check_same_config(const ChangeRequest& submitted) const {
  if (submitted.config_sha256.empty()) return {};
  std::error_code ec;
  const std::string file = std::filesystem::absolute(context_.file, ec).string();
  const auto text = read_file(file, kMaxConfigSize);
  if (text && *text && find_submitted_hosts(context_, **text, submitted.config_sha256)) return {};
  return refusal(Reason::ServiceConfigDiffers,
                 "your configuration differs from " + file +
                     ", which the service uses; edit that file, or stop the service and run "
                     "`sudo skep serve --install` here to replace it");
}

/// The journal gets the event too, because the ledger keeps only the latest ones.
void Service::audit(const LedgerEvent& event) {
  log::info(protocol::to_string(event.kind), {{"message", event.message}});
  if (const auto recorded = ledger_.record(event); !recorded)
    log::error("event_not_recorded", {{"error", recorded.error().message}});
}

void Service::audit_refusal(const Peer& peer, const Error& error) {
  const Now now = SystemClock().now();
  const auto [last, is_first] = refusal_logged_at_.try_emplace(peer.uid, now.tick);
  if (!is_first && now.tick - last->second < kRefusalLogInterval) return;
  last->second = now.tick;
  // The message may quote the request.
  audit({.at = now.utc,
         .kind = EventKind::RequestRefused,
         .message = describe_peer(peer) + " was refused: " +
                    sanitize(truncated(first_line(error.message), kMaxLoggedRefusalBytes))});
}

/// Sets up alerts and metrics. A failure is logged and does not stop the service.
void Service::configure_outputs(const WatchConfig& config) {
  if (output_config_ && *output_config_ == config) return;
  output_config_ = config;
  replace_dispatcher(dispatcher_, config);
  if (!config.standby) feed_.reset();
  if (config.standby && !feed_) feed_.emplace(context_, /*for_standby=*/false);
  periodic_ = std::make_unique<PeriodicOutputs>(context_.config.cluster, config);
  http_.reset();
  metrics_error_.clear();
  if (!config.metrics.empty()) listen_for_metrics();
}

void Service::listen_for_metrics() {
  auto http = listen_http(output_config_->metrics);
  const std::string error = http ? "" : http.error().message;
  if (!http && error != metrics_error_) log::error("metrics_listen_failed", {{"error", error}});
  metrics_error_ = error;
  if (http) http_ = std::move(*http);
}

/// A port may be in use for a moment, or its address may appear only after the service has started.
void Service::retry_ports(Tick now) {
  if (now < ports_retry_at_) return;
  ports_retry_at_ = now + kPortRetryInterval;
  if (!metrics_error_.empty()) listen_for_metrics();
  if (!console_.listen_error().empty()) console_.configure(applied_config(context_).console);
}

/// Returns nullopt if the service has nothing to add.
std::optional<View> Service::with_own_warnings(const View& view) const {
  std::vector<ActiveCondition> conditions;
  if (!metrics_error_.empty()) conditions.push_back(port_warning("metrics", metrics_error_));
  if (!console_.listen_error().empty())
    conditions.push_back(port_warning("console", console_.listen_error()));
  const auto expiry = console_.certificate_expiry();
  if (expiry && *expiry - SystemClock().now().utc < kConsoleExpiryNotice)
    conditions.push_back(console_expiry_warning(*expiry));
  if (conditions.empty()) return std::nullopt;
  std::ranges::copy(view.verdict.conditions, std::back_inserter(conditions));
  View amended = view;
  amended.verdict = make_verdict(std::move(conditions), "", view.verdict.age);
  return amended;
}

HttpResponse Service::handle_http(const HttpRequest& request) const {
  if (request.path != "/metrics") return {.status = 404, .body = "Not found. Try /metrics.\n"};
  const ServiceMetrics state{.firing_alerts = alerts_.firing().size(),
                             .request_in_progress = is_disrupting(),
                             .monitoring_failed = is_watch_failing()};
  const std::optional<View> observed = view_ && is_view_settled(*view_) ? view_ : std::nullopt;
  return {.type = kMetricsContentType,
          .body = render_metrics(observed, state, SystemClock().now().utc)};
}

/// Returns true if monitoring has failed and has not run for kWatchStableAfter since.
bool Service::is_watch_failing() const {
  return !watch_error_.empty() && tracker_.current() == nullptr;
}

void Service::show_last_view() {
  console_.mark_stale(watch_error_);
  if (view_) lock_.publish(unmonitored_view(*view_, watch_error_, SystemClock().now().utc));
}

/// Records the undelivered alerts too, so that the service sends them after its next start.
Result<void> Service::save_alerts_on_exit() {
  unsaved_alerts_.append(facts_for_undelivered(dispatcher_->stop()));
  return unsaved_alerts_.empty() ? Result<void>{} : ledger_.put(std::exchange(unsaved_alerts_, {}));
}

/// Records an alert only after delivery, so a crash duplicates it rather than losing it. The
/// fault that raised the alert may also cut this machine's power.
void Service::save_delivered_alerts() {
  if (unsaved_alerts_.empty() || !dispatcher_->is_delivered()) return;
  if (auto saved = ledger_.put(std::exchange(unsaved_alerts_, {})); !saved) {
    log::error("alert_save_failed", {{"error", saved.error().message}});
  }
}

/// Such a request may disrupt any node on purpose. An operation marks the node that it works on.
bool Service::is_disrupting() const {
  if (tracker_.current() == nullptr) return false;
  const Request& request = tracker_.current()->params.request;
  const bool operating =
      request.runs_operations() && was_serving_ && view_ && current_operation(*view_) != nullptr;
  return !request.maintains() && !operating;
}

/// While is_disrupting(), only an outage or other harm to clients raises an alert, and during
/// `down` or `rebuild` nothing does. The harm matters because the request may run unattended.
void Service::update_alerts() {
  save_delivered_alerts();
  const Now now = SystemClock().now();
  periodic_->report_alerts(alerts_.firing(), now);
  const bool disrupting = is_disrupting();
  if (disrupting && (!was_serving_ || tracker_.current()->params.request.kind() == RunKind::Down))
    return;
  if (disrupting && view_ && view_->rebuild.unfinished) return;
  // Evaluate this before clearing the error: `view_` is still from before the failure.
  const bool has_view = watch_error_.empty() && view_ && is_view_settled(*view_);
  if (now.tick - watch_started_ > kWatchStableAfter) {
    watch_error_.clear();
    watch_failures_ = 0;
  }
  std::vector<Problem> problems;
  if (has_view) problems = find_problems(sanitize_view(*view_));
  if (watch_failures_ > 1) {
    problems.push_back(
        not_monitored_problem(watch_error_, {"skep status", "journalctl -u 'skep-coordinator@*'"}));
  }
  if (feed_ && witnesses_polled_at_ - standby_seen_at_ >= kStandbyMissingAfter)
    problems.push_back(standby_missing_problem());

  using Unknown = AlertTracker::Unknown;
  const bool warming_up = has_view && view_->elapsed < kHealthWarmUp;
  const auto update = alerts_.update(problems, now,
                                     !has_view    ? Unknown::All
                                     : disrupting ? Unknown::MaybePlanned
                                     : warming_up ? Unknown::Health
                                                  : Unknown::Nothing);
  send_alerts(*dispatcher_, context_.config.cluster, update.alerts, now.utc);
  unsaved_alerts_.append(update.facts);
}

bool Service::must_stop() const {
  return interrupted() || is_superseded_;
}

void Service::poll_witnesses(Tick now) {
  if (!feed_ || now - witnesses_polled_at_ < protocol::kWitnessInterval / 2) return;
  witnesses_polled_at_ = now;
  const ClusterState state{ledger_.facts(), {}};
  if (auto copy = feed_->poll(state.facts);
      copy && coordinator::is_superseded(state.facts, copy->facts))
    newer_state_ = std::move(copy);
  is_superseded_ = newer_state_ || feed_->witnesses().is_outvoted(state, now);
  if (state.has(fact::kStandby) || !feed_->witnesses().is_standby_missing(state, now))
    standby_seen_at_ = now;
}

void Service::poll() {
  const Tick now = SystemClock().now().tick;
  poll_witnesses(now);
  retry_ports(now);
  lock_.pump(now);
  if (http_) http_->pump([this](const HttpRequest& request) { return handle_http(request); });
}

Result<View> Service::run_once(const ClusterContext& context, const Request& request,
                               const std::function<bool()>& should_stop) {
  was_serving_ = false;
  following_ = false;
  const auto on_view = [&](const View& observed) {
    const std::optional<View> amended = with_own_warnings(observed);
    if (amended) lock_.publish(*amended);
    const View& view = amended ? *amended : observed;
    // A new run reports all nodes as lost until they connect.
    if (!view_ || (is_view_settled(view) && !is_watch_failing())) view_ = view;
    was_serving_ = was_serving_ || view.serving;
    following_ = view.followed_operation != 0;
    if (is_watch_failing()) {
      show_last_view();
    } else if (is_view_settled(view)) {
      console_.update(context, view, [this](std::size_t last) { return ledger_.events({}, last); });
    }
    if (request.kind() != RunKind::Watch) tracker_.set_view(view);
    if (request.kind() == RunKind::Watch && is_view_settled(view))
      pruner_.update(context, ledger_.facts(), view, SystemClock().now());
    update_alerts();
    if (!is_watch_failing()) periodic_->report_alive(SystemClock().now().tick);
    notify_.ready(view.cluster + " " + describe_cluster(view));
  };
  const auto poll_and_check = [&] {
    poll();
    return must_stop() || should_stop();
  };
  return execute_request(context, lock_, ledger_, request, {on_view, poll_and_check});
}

void Service::watch() {
  const auto has_request = [this] { return tracker_.current() != nullptr; };
  configure_outputs(applied_config(context_).watch);
  console_.configure(applied_config(context_).console);
  watch_started_ = SystemClock().now().tick;
  const auto view = run_once(context_, WatchRequest{}, has_request);
  if (must_stop() || has_request()) {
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
  for (Duration waited{0}; waited < kWatchRetryInterval && !must_stop() && !has_request();
       waited += kLoopInterval) {
    show_last_view();
    poll();
    update_alerts();
    std::this_thread::sleep_for(kLoopInterval);
  }
}

/// If the service is stopped meanwhile, the request stays in the ledger and resumes later.
Result<void> Service::run_request(const SubmittedRequest& submitted) {
  auto view = load_and_run(submitted);
  if (must_stop()) return {};
  log::info("request_finished",
            {{"number", submitted.number}, {"command", submitted.holder.command}});
  if (!view) return ledger_.put(tracker_.finish({.error = std::move(view).error()}));
  return ledger_.put(
      tracker_.finish({.view = std::move(*view), .last_stopped = describe_last_stopped(ledger_)}));
}

/// Only a request that applies skep.yaml needs galera.config_file, which root must have copied.
Result<ClusterContext> Service::load_current_context(const ChangeRequest& change) const {
  ConfigFindings findings;
  const options::FileSource files = change.request.applies_edits()
                                        ? copied_option_files(context_.state_dir)
                                        : options::FileSource{};
  auto context = load_context_without_hosts(config_, &findings, files);
  if (context) context = with_submitted_hosts(*context, change.config_sha256, &findings, files);
  // The client has found no error, or it would not have asked. The service may read other files.
  if (!context && !findings.errors.empty()) {
    const Diagnostic& first = findings.errors.front();
    context.error().message = findings.file + ": " + first.key + ": " + first.message;
  }
  return context;
}

Result<View> Service::load_and_run(const SubmittedRequest& submitted) {
  const Request& request = submitted.params.request;
  const auto should_stop = [&] {
    // Monitoring continues the operation of a client that was killed, and another can follow it.
    return tracker_.interrupted() ||
           (request.kind() == RunKind::Operate && following_ && has_exited(submitted.holder.pid));
  };
  if (!reads_current_config(request)) return run_once(context_, request, should_stop);

  ASSIGN_OR_RETURN(const auto context, load_current_context(submitted.params));
  if (request.applies_inputs()) {
    RETURN_IF_ERROR(check_repository_is_copied(context));
    if (auto missing = find_missing_key(context, ledger_)) return std::move(*missing);
  }
  return run_once(context, request, should_stop);
}

}  // namespace skep::coordinator
