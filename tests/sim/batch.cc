#include "tests/sim/batch.h"

#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <atomic>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <utility>

#include "common/check.h"
#include "tests/sim/batch_codec.h"
#include "tests/sim/command_line.h"

namespace skep::sim {
namespace {

constexpr std::size_t kMaxFailuresPerWorker = 10;

/// The arguments of the current run, so that a failed CHECK in the product can be replayed.
std::atomic<const char*> current_run{""};

void on_abort(int /*signal*/) {
  std::fprintf(stderr, "aborted in: sim %s\n", current_run.load());
  std::signal(SIGABRT, SIG_DFL);
  std::abort();
}

/// Executes every `batch.jobs`-th run, starting at index `shard`.
BatchResult run_shard(const Batch& batch, std::size_t shard) {
  std::signal(SIGABRT, on_abort);
  BatchResult result;
  const std::size_t max_failures = batch.stop_at_first_failure ? 1 : kMaxFailuresPerWorker;
  for (std::size_t i = shard; i < batch.runs.size(); i += batch.jobs) {
    const std::string arguments = to_arguments(batch.runs[i]);
    current_run = arguments.c_str();
    const RunResult run = simulate(batch.runs[i]);
    current_run = "";
    result.stats.add(run.stats);
    if (run.violation) result.failures.push_back({i, *run.violation});
    if (result.failures.size() == max_failures) break;
  }
  return result;
}

struct WorkerProcess {
  pid_t pid = 0;
  int pipe = -1;  ///< -1 after end of file.
  std::string output;
};

WorkerProcess start_worker(const Batch& batch, std::size_t shard) {
  std::array<int, 2> ends{};
  CHECK(::pipe(ends.data()) == 0, "pipe() failed");
  std::fflush(nullptr);
  const pid_t pid = ::fork();
  CHECK(pid >= 0, "fork() failed");
  if (pid == 0) {
    ::close(ends[0]);
    const std::string text = encode_batch_result(run_shard(batch, shard));
    std::FILE* out = ::fdopen(ends[1], "w");
    std::fwrite(text.data(), 1, text.size(), out);
    std::fclose(out);
    ::_exit(0);
  }
  ::close(ends[1]);
  return {.pid = pid, .pipe = ends[0], .output = {}};
}

/// Reads once from the worker. Returns false at end of file.
bool read_output(WorkerProcess& worker) {
  std::array<char, 4096> buffer{};
  const ssize_t count = ::read(worker.pipe, buffer.data(), buffer.size());
  if (count > 0) {
    worker.output.append(buffer.data(), static_cast<std::size_t>(count));
    return true;
  }
  ::close(std::exchange(worker.pipe, -1));
  return false;
}

BatchResult reap(const WorkerProcess& worker) {
  int status = 0;
  ::waitpid(worker.pid, &status, 0);
  BatchResult result;
  result.worker_crashed = status != 0 || !decode_batch_result(worker.output, result);
  return result;
}

}  // namespace

BatchResult run_batch(const Batch& batch) {
  if (batch.jobs == 1) return run_shard(batch, 0);
  std::vector<WorkerProcess> workers;
  for (std::size_t i = 0; i < batch.jobs; ++i) workers.push_back(start_worker(batch, i));
  BatchResult total;
  bool stopping = false;
  for (std::size_t running = workers.size(); running > 0;) {
    std::vector<pollfd> pipes;
    for (const WorkerProcess& worker : workers) pipes.push_back({worker.pipe, POLLIN, 0});
    ::poll(pipes.data(), pipes.size(), -1);
    for (std::size_t i = 0; i < workers.size(); ++i) {
      if (pipes[i].revents == 0 || read_output(workers[i])) continue;
      --running;
      const BatchResult result = reap(workers[i]);
      if (stopping) continue;
      total.stats.add(result.stats);
      total.failures.insert(total.failures.end(), result.failures.begin(), result.failures.end());
      total.worker_crashed = total.worker_crashed || result.worker_crashed;
      stopping = batch.stop_at_first_failure && (total.worker_crashed || !total.failures.empty());
      for (const WorkerProcess& worker : workers) {
        if (stopping && worker.pipe >= 0) ::kill(worker.pid, SIGTERM);
      }
    }
  }
  return total;
}

}  // namespace skep::sim
