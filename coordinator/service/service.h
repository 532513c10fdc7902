// The main loop of `skep serve`. See coordinator/service/README.md.

#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "common/systemd_notifier.h"
#include "coordinator/alerts/alert_dispatcher.h"
#include "coordinator/alerts/alerts.h"
#include "coordinator/alerts/periodic_outputs.h"
#include "coordinator/api/control/coordinator_lock.h"
#include "coordinator/api/http/http_server.h"
#include "coordinator/cluster/cluster_context.h"
#include "coordinator/service/console/console.h"
#include "coordinator/service/request_tracker.h"
#include "coordinator/service/scheduled_pruner.h"
#include "coordinator/service/standby/witness_feed.h"

namespace skep::coordinator {

/// Returns the socket on which systemd expects status messages, or "".
std::string notify_socket();

class Service {
 public:
  /// `config` is the path of skep.yaml, as for load_context(). All references must outlive the
  /// service. Alerts that are queued in `dispatcher` are delivered.
  Service(std::string config, const ClusterContext& context, CoordinatorLock& lock, Ledger& ledger,
          std::unique_ptr<AlertDispatcher> dispatcher);

  /// Runs the submitted request if there is one, and otherwise monitors, until SIGTERM or SIGINT.
  /// Also returns once is_superseded(). Fails if the ledger cannot be written.
  Result<void> serve();

  /// Returns whether another coordinator has taken over, and its state if a node had a copy.
  bool is_superseded() const { return is_superseded_; }
  const std::optional<StateFile>& newer_state() const { return newer_state_; }

 private:
  // Clients.
  Json handle_request(const ControlRequest& request, const Peer& peer);
  Json submit(const ChangeRequest& change, const Peer& peer);
  void interrupt(std::uint64_t number, const Peer& peer);
  Result<void> authorize(const ControlRequest& request, const Peer& peer);
  Result<void> check_same_config(const ChangeRequest& submitted) const;
  void audit(const LedgerEvent& event);
  void audit_refusal(const Peer& peer, const Error& error);
  HttpResponse handle_http(const HttpRequest& request) const;
  void show_last_view();
  void poll();

  // Alerts and metrics.
  void configure_outputs(const WatchConfig& config);
  void listen_for_metrics();
  void retry_ports(Tick now);
  std::optional<View> with_own_warnings(const View& view) const;
  bool is_watch_failing() const;
  bool is_disrupting() const;
  void update_alerts();
  void save_delivered_alerts();
  Result<void> save_alerts_on_exit();

  // Runs of the coordinator.
  bool must_stop() const;
  void poll_witnesses(Tick now);
  Result<View> run_once(const ClusterContext& context, const Request& request,
                        const std::function<bool()>& should_stop);
  void watch();
  Result<void> run_request(const SubmittedRequest& submitted);
  Result<ClusterContext> load_current_context(const ChangeRequest& change) const;
  Result<View> load_and_run(const SubmittedRequest& submitted);

  std::string config_;
  const ClusterContext& context_;
  CoordinatorLock& lock_;
  Ledger& ledger_;
  RequestTracker tracker_;
  std::map<std::uint32_t, Tick> refusal_logged_at_;  // By user ID.
  AlertTracker alerts_;
  FactUpdates unsaved_alerts_;  // Written to the ledger after delivery.
  SystemdNotifier notify_;
  std::optional<View> view_;
  std::string watch_error_;   // Why monitoring last failed. Cleared once it is stable.
  bool was_serving_ = false;  // The cluster has been serving at some point in this run.
  bool following_ = false;    // This run has started or resumed an operation.
  int watch_failures_ = 0;    // Consecutive failures.
  Tick watch_started_{};
  std::optional<WatchConfig> output_config_;
  std::unique_ptr<AlertDispatcher> dispatcher_;  // Never null.
  std::unique_ptr<PeriodicOutputs> periodic_;    // Never null.
  std::unique_ptr<HttpServer> http_;
  std::string metrics_error_;  // Why `http_` is null although metrics are configured.
  Tick ports_retry_at_{};
  Console console_{context_.state_dir};
  ScheduledPruner pruner_;

  std::optional<WitnessFeed> feed_;  // Set with watch.standby.
  Tick witnesses_polled_at_;
  Tick standby_seen_at_;
  bool is_superseded_ = false;
  std::optional<StateFile> newer_state_;
};

}  // namespace skep::coordinator
