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
#include "coordinator/cli/progress_line.h"
#include "coordinator/context/applied_config.h"
#include "coordinator/context/cluster_reader.h"
#include "coordinator/context/inputs/backup_inputs.h"
#include "coordinator/context/remote.h"
#include "coordinator/context/state_directory.h"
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
                         .data_differs = seen.data_differs};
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

  std::atomic<bool> stop = false;
  Result<void> allowed;
  std::jthread watcher([&](const std::stop_token& done) {
    while (!done.stop_requested() && !interrupted() && allowed) {
      std::this_thread::sleep_for(kProcessPollInterval);
      if (may_continue) allowed = may_continue();
    }
    stop = true;
  });
  ProgressLine line(progress_style(*invocation_));
  std::string phase;
  Tick phase_started{};
  const auto show = [&](const Json& document) {
    const auto status = decode_json<protocol::BackupJobStatus>(document);
    if (!status || status->finished() || status->progress.phase.empty()) return;
    const Tick now = SystemClock().now().tick;
    if (std::exchange(phase, status->progress.phase) != status->progress.phase) {
      phase_started = now;
      line.clear();
    }
    line.callback()(job_progress_text(node(), status->progress, now - phase_started));
  };
  auto result =
      follow(request.id, {.timeout = kFollowJobTimeout, .on_document = show, .cancel = &stop});
  line.clear();
  watcher.request_stop();
  watcher.join();
  if (result || (allowed && !interrupted())) return result;
  auto canceled = query({.arguments = {"cancel", request.id}, .timeout = kJobControlTimeout});
  if (!canceled) return interruption("the job may still be running: " + canceled.error().message);
  RETURN_IF_ERROR(allowed);
  return interruption("interrupted; the job on " + node().value + " was canceled");
}

}  // namespace skep::coordinator
