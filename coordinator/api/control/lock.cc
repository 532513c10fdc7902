#include "coordinator/api/control/lock.h"

#include <pwd.h>
#include <unistd.h>

#include <array>
#include <nlohmann/json.hpp>

#include "common/json.h"
#include "common/json_codec.h"
#include "common/reason.h"
#include "common/time.h"
#include "coordinator/api/control/limits.h"
#include "protocol/fields.h"

namespace skep::coordinator {
namespace {

/// Words of what the holder does now are written no more often.
constexpr Duration kHolderEvery{1'000};

constexpr std::uint32_t kPrivate = 0600;

std::string holder_path(const std::string& folder) {
  return folder + "/holder";
}

std::string text_of(const Holder& holder) {
  return dump_json(encode_holder(holder)) + "\n";
}

std::string user_name() {
  const passwd* entry = ::getpwuid(::getuid());
  return entry != nullptr ? entry->pw_name : std::to_string(::getuid());
}

}  // namespace

Result<ChangeLock> ChangeLock::take(const std::string& folder, const Holder& holder) {
  const std::string path = folder + "/lock";
  auto lock = FileLock::take(path);
  // A read-only disk, say: Unavailable would say that somebody holds it.
  if (!lock && ::access(path.c_str(), W_OK) != 0)
    return Error{Code::Refused, lock.error().message, Reason::LockNotWritable};
  if (!lock) return std::move(lock).error();
  // Its words are for people: that they could not be written stops nothing.
  [[maybe_unused]] auto told = replace_file(holder_path(folder), text_of(holder), kPrivate);
  return ChangeLock(folder, std::move(*lock), holder);
}

ChangeLock::~ChangeLock() {
  if (folder_.empty()) return;
  [[maybe_unused]] auto removed = remove_file(holder_path(folder_));
}

void ChangeLock::doing(const std::string& words, Tick now) {
  if (words == holder_.doing || now - written_ < kHolderEvery) return;
  holder_.doing = words;
  written_ = now;
  [[maybe_unused]] auto told = replace_file(holder_path(folder_), text_of(holder_), kPrivate);
}

std::optional<Holder> read_holder(const std::string& folder) {
  const auto text = read_file(holder_path(folder), kQuestionMax);
  if (!text || !*text) return std::nullopt;
  const auto document = parse_json(**text);
  if (!document) return std::nullopt;
  return decode_holder(*document);
}

template <protocol::Is<Holder> M, typename F>
void fields(M& m, F&& f) {
  f("pid", m.pid);
  f("user", m.user);
  f("host", m.host);
  f("command", m.command);
  f("since_ms", m.since);
  f("activity", m.doing);
  f("is_service", m.is_service);
}

Json encode_holder(const Holder& holder) {
  return encode_json(holder);
}

Holder decode_holder(const Json& document) {
  return decode_json<Holder>(document).value_or(Holder{});
}

Holder this_process(const std::string& command, Utc now) {
  std::array<char, 256> host{};
  if (::gethostname(host.data(), host.size() - 1) != 0) host[0] = '\0';
  return {.pid = ::getpid(),
          .user = user_name(),
          .host = host.data(),
          .command = command,
          .since = now,
          .doing = ""};
}

Result<FileLock> take_hosting(const std::string& folder) {
  return FileLock::take(folder + "/hosting");
}

}  // namespace skep::coordinator
