#include "tests/sim/orders/worker_processes.h"

#include <sys/wait.h>
#include <unistd.h>

#include <cstdio>

#include "common/check.h"

namespace skep::test {
namespace {

struct Share {
  pid_t process = 0;
  std::FILE* told = nullptr;
};

Share begin(std::size_t number, const std::function<std::string(std::size_t)>& work) {
  int ends[2];
  CHECK(::pipe(ends) == 0, "no pipe to a process of ours");
  std::fflush(nullptr);
  const pid_t process = ::fork();
  CHECK(process >= 0, "no process for a share of the work");
  if (process > 0) {
    ::close(ends[1]);
    return {.process = process, .told = ::fdopen(ends[0], "r")};
  }
  ::close(ends[0]);
  const std::string text = work(number);
  std::FILE* const out = ::fdopen(ends[1], "w");
  std::fwrite(text.data(), 1, text.size(), out);
  std::fclose(out);
  ::_exit(0);
}

std::optional<std::string> end(const Share& share) {
  std::string text;
  char bytes[4096];
  while (const std::size_t count = std::fread(bytes, 1, sizeof bytes, share.told)) {
    text.append(bytes, count);
  }
  std::fclose(share.told);
  int status = 0;
  ::waitpid(share.process, &status, 0);
  return status == 0 ? std::optional(text) : std::nullopt;
}

}  // namespace

std::vector<std::optional<std::string>> shared(
    std::size_t jobs, const std::function<std::string(std::size_t)>& work) {
  if (jobs == 1) return {work(0)};
  std::vector<Share> shares;
  for (std::size_t number = 0; number < jobs; ++number) shares.push_back(begin(number, work));
  // Who has ended waits with what it tells until its turn comes.
  std::vector<std::optional<std::string>> told;
  for (const Share& one : shares) told.push_back(end(one));
  return told;
}

}  // namespace skep::test
