#include "coordinator/cli/backup_client.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>
#include <tuple>

#include "common/json_codec.h"
#include "common/random.h"
#include "common/reasons/backup.h"
#include "common/reasons/policy.h"
#include "common/sha256.h"
#include "coordinator/backup/inputs.h"
#include "coordinator/backup/pruning.h"
#include "coordinator/cli/progress_line.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/embedded/cluster_reader.h"
#include "coordinator/remote/commands.h"
#include "coordinator/render/backup/job.h"
#include "protocol/encoding/fields.h"

namespace skep::coordinator {
namespace {

constexpr Duration kJobControlTimeout{30'000};
constexpr Duration kArchiveFlushTimeout{60'000};
constexpr Duration kFollowJobTimeout = std::chrono::weeks(1);

/// Equal requests have IDs that begin alike.
std::string job_id_prefix(const protocol::BackupJobRequest& request) {
  return "cli-" + sha256(dump_json(encode_json(request))).substr(0, 12) + "-";
}

std::string new_job_id(const protocol::BackupJobRequest& request) {
  return fmt::format("{}{:016x}", job_id_prefix(request), SystemRandom().next());
}

Error interruption(const std::string& message) {
  return {Code::Unavailable, message, Reason::Interrupted};
}

Error no_backup_node(const std::string& message) {
  return {Code::Unavailable,
          message,
          Reason::NoBackupNode,
          {.cause = "It runs on each reachable data node, once `skep up` has applied `backup`.",
           .fix = {"skep status", "skep up"}}};
}

/// Shows a job's progress, and cancels the call that follows it after Ctrl-C or an error of
/// `may_continue`.
class JobDisplay {
 public:
  JobDisplay(const Invocation& invocation, NodeId place, std::function<Result<void>()> may_continue)
      : place_(std::move(place)),
        line_(progress_style(invocation)),
        watcher_([this, check = std::move(may_continue)](const std::stop_token& done) {
          while (!done.stop_requested() && !interrupted() && allowed_) {
            std::this_thread::sleep_for(kProcessPollInterval);
            if (check) allowed_ = check();
          }
          stop_ = true;
        }) {}

  BackupCall call() {
    return {.timeout = kFollowJobTimeout,
            .on_document = std::bind_front(&JobDisplay::show, this),
            .cancel = &stop_};
  }

  /// Returns the last result of `may_continue`.
  Result<void> finish() {
    line_.clear();
    watcher_.request_stop();
    watcher_.join();
    return allowed_;
  }

 private:
  void show(const Json& document) {
    const auto status = decode_json<protocol::BackupJobStatus>(document);
    if (!status || status->finished() || status->progress.phase.empty()) return;
    const Tick now = SystemClock().now().tick;
    if (std::exchange(phase_, status->progress.phase) != status->progress.phase) {
      phase_started_ = now;
      line_.clear();
    }
    line_.callback()(job_progress_text(place_, status->progress, now - phase_started_));
  }

  NodeId place_;
  ProgressLine line_;
  std::string phase_;
  Tick phase_started_{};
  std::atomic<bool> stop_ = false;
  Result<void> allowed_;
  std::jthread watcher_;  // Last, because it uses the others.
};

}  // namespace

Result<BackupClient> BackupClient::connect(const Invocation& invocation,
                                           const ClusterContext& context) {
  RETURN_IF_ERROR(require_backups(context));
  RETURN_IF_ERROR(check_state_access(context));
  BackupClient client(invocation, context);
  if (!has_ledger(context) || !applied_config(context).backup.enabled) return client;
  ASSIGN_OR_RETURN(const auto machines, find_machines(context));
  if (std::ranges::none_of(machines, &Machine::running)) return client;
  for (const auto read : {read_view, read_complete_view}) {
    ASSIGN_OR_RETURN(const auto view, read(context));
    client.add_nodes(view, machines);
    if (client.has_nodes() || view.down) break;
  }
  return client;
}

void BackupClient::add_nodes(const View& view, const std::vector<Machine>& machines) {
  for (const NodeView& seen : view.nodes) {
    const auto machine = std::ranges::find(machines, seen.name, &Machine::node);
    if (machine == machines.end() || !machine->running || seen.condition == NodeCondition::Lost)
      continue;
    if (!seen.health) continue;
    const Node candidate{.machine = *machine,
                         .status = seen.health->backup.value_or(protocol::BackupStatus{}),
                         .serving = seen.position.source == PositionSource::RunningPrimary,
                         .writer = seen.name == view.writer,
                         .data_differs = seen.data_differs,
                         .is_undisturbed = seen.condition == NodeCondition::None &&
                                           seen.maintenance == Maintenance::None};
    // A service that is only just starting has no status yet. `submit` waits for it.
    if (candidate.status.alive || candidate.serving) nodes_.push_back(candidate);
  }
  std::ranges::stable_sort(nodes_, {}, [](const Node& each) {
    return std::tuple(!each.serving, !each.status.alive, each.data_differs,
                      !each.status.is_backup_node, each.writer);
  });
}

Result<void> BackupClient::select(const std::string& name) {
  ASSIGN_OR_RETURN(const auto wanted, context_->node(name));
  std::erase_if(nodes_, [&](const Node& each) { return each.machine.node != wanted.name; });
  if (!has_nodes()) return no_backup_node(name + " is not running the backup service");
  return {};
}

void BackupClient::avoid_writer() {
  if (!has_nodes() || !nodes_.front().writer) return;
  const auto& running = nodes_.front().status.job;
  if (running && running->kind == protocol::BackupJobKind::Create) return;
  const auto other = std::ranges::find_if(nodes_, [](const Node& each) {
    const bool reaches_repository =
        std::ranges::count(each.status.problems, protocol::BackupActivity::Repository,
                           &protocol::BackupProblem::activity) == 0;
    const bool is_sound_member = each.serving && each.is_undisturbed && !each.data_differs;
    const bool can_back_up = each.status.alive && reaches_repository;
    return !each.writer && is_sound_member && can_back_up;
  });
  if (other != nodes_.end()) std::iter_swap(nodes_.begin(), other);
}

void BackupClient::flush() const {
  if (!context_->config.backup.binlog.enabled || !has_nodes() || !nodes_.front().serving) return;
  protocol::BackupJobRequest request{.kind = protocol::BackupJobKind::Flush};
  request.id = new_job_id(request);
  const auto submitted = submit(request);
  const auto flushed =
      submitted ? follow(request.id, {.timeout = kArchiveFlushTimeout}) : submitted.error();
  if (flushed) return;
  print_stderr(
      "skep: the latest commits may not be archived: " + sanitize(flushed.error().message) + "\n");
}

Result<Json> BackupClient::query(const BackupCall& call) const {
  if (has_nodes()) return run_backup_on_node(*context_, nodes_.front().machine, call);
  return run_backup_here(*context_, call);
}

Result<protocol::BackupJobStatus> BackupClient::submit(
    const protocol::BackupJobRequest& request) const {
  ASSIGN_OR_RETURN(const auto status,
                   query({{"submit"}, dump_json(encode_json(request)), kJobControlTimeout}));
  return decode_json<protocol::BackupJobStatus>(status);
}

Result<void> BackupClient::start_or_join(protocol::BackupJobRequest& request) const {
  const std::string new_id = new_job_id(request);
  const auto& running = nodes_.front().status.job;
  if (running && running->id.starts_with(job_id_prefix(request))) {
    // The health sample is a few seconds old, so that job may have finished or failed.
    request.id = running->id;
    const auto current = submit(request);
    if (current && !current->finished()) {
      print_stderr("The same job has been running since " + clock_time(running->started) +
                   " UTC. Following it.\n");
      return {};
    }
  }
  request.id = new_id;
  const auto submitted = submit(request);
  return submitted ? Result<void>{} : submitted.error();
}

Result<protocol::BackupJobResult> BackupClient::follow(const std::string& id,
                                                       BackupCall call) const {
  call.arguments = {"follow", id};
  ASSIGN_OR_RETURN(const auto document, query(call));
  ASSIGN_OR_RETURN(const auto status, decode_json<protocol::BackupJobStatus>(document));
  if (status.result) return *status.result;
  return status.error.value_or(Error{Code::Unavailable, "the job has not reported a result"});
}

Result<protocol::BackupJobResult> BackupClient::run(
    protocol::BackupJobRequest request, const std::function<Result<void>()>& may_continue) const {
  if (!has_nodes()) return no_backup_node("no node is running the backup service");
  catch_interrupts();
  if (auto started = start_or_join(request); !started)
    return interrupted() ? interruption(started.error().message) : started.error();

  JobDisplay display(*invocation_, node(), may_continue);
  auto result = follow(request.id, display.call());
  const Result<void> allowed = display.finish();
  if (result || (allowed && !interrupted())) return result;
  auto canceled = query({.arguments = {"cancel", request.id}, .timeout = kJobControlTimeout});
  if (!canceled) return interruption("the job may still be running: " + canceled.error().message);
  RETURN_IF_ERROR(allowed);
  return interruption("interrupted; the job on " + node().value + " was canceled");
}

Result<protocol::BackupJobResult> BackupClient::run_deleting(
    const protocol::BackupJobRequest& request) const {
  const bool repairs_without_nodes =
      request.kind == protocol::BackupJobKind::Repair && !has_nodes();
  if (!deletes_on_coordinator(context_->config.backup) && !repairs_without_nodes)
    return run(request);
  ASSIGN_OR_RETURN(const auto access, read_prune_inputs(*context_));
  ASSIGN_OR_RETURN(const auto ledger, read_ledger(*context_));
  catch_interrupts();
  JobDisplay display(*invocation_, NodeId("this computer"), {});
  auto result = run_job_here(*context_, prune_settings(*context_, ledger->facts(), access), request,
                             display.call());
  RETURN_IF_ERROR(display.finish());
  if (!result && interrupted()) return interruption("interrupted; the job was canceled");
  return result;
}

std::vector<protocol::BackupJobKind> BackupClient::running_jobs() const {
  std::vector<protocol::BackupJobKind> kinds;
  for (const Node& each : nodes_) {
    if (each.status.job) kinds.push_back(each.status.job->kind);
  }
  return kinds;
}

}  // namespace skep::coordinator
