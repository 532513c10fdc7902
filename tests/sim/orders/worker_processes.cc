#include "tests/sim/orders/worker_processes.h"

#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>

#include "common/check.h"

namespace skep::test {
namespace {

struct WorkerProcess {
  pid_t process = 0;
  std::FILE* output = nullptr;
};

WorkerProcess start_worker(std::size_t number,
                           const std::function<std::string(std::size_t)>& work) {
  int pipe_fds[2];
  CHECK(::pipe(pipe_fds) == 0, "pipe() failed");
  std::fflush(nullptr);
  const pid_t process = ::fork();
  CHECK(process >= 0, "fork() failed");
  if (process > 0) {
    ::close(pipe_fds[1]);
    return {.process = process, .output = ::fdopen(pipe_fds[0], "r")};
  }
  ::close(pipe_fds[0]);
  const std::string text = work(number);
  std::FILE* const out = ::fdopen(pipe_fds[1], "w");
  std::fwrite(text.data(), 1, text.size(), out);
  std::fclose(out);
  ::_exit(0);
}

std::optional<std::string> join_worker(const WorkerProcess& worker) {
  std::string text;
  char bytes[4096];
  while (const std::size_t count = std::fread(bytes, 1, sizeof bytes, worker.output)) {
    text.append(bytes, count);
  }
  std::fclose(worker.output);
  int status = 0;
  ::waitpid(worker.process, &status, 0);
  return status == 0 ? std::optional(text) : std::nullopt;
}

}  // namespace

std::vector<std::optional<std::string>> run_in_processes(
    std::size_t jobs, const std::function<std::string(std::size_t)>& work) {
  if (jobs == 1) return {work(0)};
  std::vector<WorkerProcess> workers;
  for (std::size_t number = 0; number < jobs; ++number)
    workers.push_back(start_worker(number, work));
  // A worker that finishes early blocks on its pipe until it is read.
  std::vector<std::optional<std::string>> outputs;
  for (const WorkerProcess& worker : workers) outputs.push_back(join_worker(worker));
  return outputs;
}

}  // namespace skep::test
