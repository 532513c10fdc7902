#include "coordinator/api/control/change_lock.h"

#include <unistd.h>

#include <array>
#include <nlohmann/json.hpp>

#include "common/json.h"
#include "common/json_codec.h"
#include "common/reasons/commands.h"
#include "common/time.h"
#include "coordinator/api/control/limits.h"
#include "coordinator/api/control/request_text.h"
#include "protocol/encoding/fields.h"

namespace skep::coordinator {
namespace {

constexpr Duration kHolderWriteInterval{1'000};

constexpr std::uint32_t kHolderFileMode = 0600;

std::string holder_path(const std::string& directory) {
  return directory + "/holder";
}

std::string serialize_holder(const LockHolder& holder) {
  return dump_json(encode_holder(holder)) + "\n";
}

}  // namespace

Result<ChangeLock> ChangeLock::acquire(const std::string& directory, const LockHolder& holder) {
  const std::string path = directory + "/lock";
  auto lock = FileLock::try_acquire(path);
  // For example, a read-only disk. Code::Unavailable would mean that another command has the lock.
  if (!lock && ::access(path.c_str(), W_OK) != 0)
    return Error{Code::Refused, lock.error().message, Reason::LockNotWritable};
  if (!lock) return std::move(lock).error();
  // The holder file is only informational, so a failed write is not an error.
  [[maybe_unused]] auto result =
      replace_file(holder_path(directory), serialize_holder(holder), kHolderFileMode);
  return ChangeLock(directory, std::move(*lock), holder);
}

ChangeLock::~ChangeLock() {
  if (directory_.empty()) return;
  [[maybe_unused]] auto removed = remove_file(holder_path(directory_));
}

void ChangeLock::set_activity(const std::string& activity, Tick now) {
  if (activity == holder_.activity || now - written_at_ < kHolderWriteInterval) return;
  holder_.activity = activity;
  written_at_ = now;
  [[maybe_unused]] auto result =
      replace_file(holder_path(directory_), serialize_holder(holder_), kHolderFileMode);
}

std::optional<LockHolder> read_holder(const std::string& directory) {
  const auto text = read_file(holder_path(directory), kMaxControlRequestSize);
  if (!text || !*text) return std::nullopt;
  const auto document = parse_json(**text);
  if (!document) return std::nullopt;
  return decode_holder(*document);
}

template <protocol::Is<LockHolder> M, typename F>
void fields(M& m, F&& f) {
  f("pid", m.pid);
  f("user", m.user);
  f("host", m.host);
  f("command", m.command);
  f("since_ms", m.since);
  f("activity", m.activity);
  f("is_service", m.is_service);
}

Json encode_holder(const LockHolder& holder) {
  return encode_json(holder);
}

LockHolder decode_holder(const Json& document) {
  return decode_json<LockHolder>(document).value_or(LockHolder{});
}

LockHolder current_process_holder(const std::string& command, Utc now) {
  std::array<char, 256> host{};
  if (::gethostname(host.data(), host.size() - 1) != 0) host[0] = '\0';
  return {.pid = ::getpid(),
          .user = user_name(::getuid()),
          .host = host.data(),
          .command = command,
          .since = now,
          .activity = ""};
}

Result<FileLock> acquire_hosting_lock(const std::string& directory) {
  return FileLock::try_acquire(directory + "/hosting");
}

}  // namespace skep::coordinator
