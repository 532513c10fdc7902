#include "agent/backup/repository/retrying_repository.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <future>

#include "agent/backup/repository/pipe_io.h"
#include "common/explanation.h"
#include "common/log.h"
#include "common/reasons/backup.h"

namespace skep::backup {
namespace {

constexpr Duration kRepositoryRetryInterval{10'000};

/// Stops early at the end of the input.
Result<void> skip_bytes(int pipe, std::uint64_t count) {
  std::string buffer(std::min(count, kib(256).count), '\0');
  for (ssize_t size = 1; count > 0 && size > 0; count -= static_cast<std::uint64_t>(size)) {
    size = TEMP_FAILURE_RETRY(::read(pipe, buffer.data(), std::min(count, buffer.size())));
    if (size < 0) return errno_error("cannot read");
  }
  return {};
}

}  // namespace

bool RetryingRepository::wait_after(const Error& error, Tick last_progress) const {
  const bool may_pass = error.reason == Reason::RepositoryUnreachable ||
                        error.reason == Reason::RepositoryNotMounted ||
                        error.reason == Reason::RepositoryLocked;
  const bool has_nothing_to_lose = error.reason == Reason::RepositoryLocked && !has_transferred_;
  const Duration limit = has_nothing_to_lose ? kFirstLockTimeout : kRetryTimeout;
  if (!may_pass || !has_answered_ || clock_.now().tick - last_progress >= limit) return false;
  log::warn("waiting_for_repository", {{"error", one_line(error)}});
  sleep_(kRepositoryRetryInterval);
  return true;
}

Result<Catalog> RetryingRepository::catalog() {
  for (const Tick start = clock_.now().tick;;) {
    auto catalog = inner_.catalog();
    if (catalog) has_answered_ = true;
    if (catalog || !wait_after(catalog.error(), start)) return catalog;
  }
}

Result<Snapshot> RetryingRepository::upload(const Record& record, const Producer& produce) {
  bool started = false;
  const Producer produce_once = [&](int pipe) {
    started = has_transferred_ = true;
    return produce(pipe);
  };
  for (const Tick start = clock_.now().tick;;) {
    auto uploaded = inner_.upload(record, produce_once);
    if (uploaded || started || !wait_after(uploaded.error(), start)) return uploaded;
  }
}

Result<void> RetryingRepository::copy_to(const Record& record, int output) {
  std::uint64_t delivered = 0;
  for (Tick last_progress = clock_.now().tick;;) {
    const std::uint64_t resumed_at = delivered;
    bool is_wanted = true;
    auto copied = inner_.download(record, [&](int pipe) -> Result<void> {
      RETURN_IF_ERROR(skip_bytes(pipe, resumed_at));
      auto moved = move_stream(pipe, output, [&](Bytes done) {
        has_transferred_ = true;
        delivered = resumed_at + done.count;
        last_progress = clock_.now().tick;
      });
      is_wanted = moved.has_value();
      return moved;
    });
    if (!is_wanted) return {};  // The consumer has stopped early, and has its own result.
    if (copied || !wait_after(copied.error(), last_progress)) return copied;
  }
}

Result<void> RetryingRepository::download(const Record& record, const Consumer& consume) {
  ASSIGN_OR_RETURN(auto pipe, make_bulk_pipe());
  auto copying = std::async(std::launch::async, [&] {
    const Descriptor output = std::move(pipe.write);
    return copy_to(record, output.get());
  });
  auto consumed = consume(pipe.read.get());
  pipe.read.close();
  RETURN_IF_ERROR(copying.get());
  return consumed;
}

}  // namespace skep::backup
