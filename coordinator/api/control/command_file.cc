#include "coordinator/api/control/command_file.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "common/files.h"
#include "common/json_codec.h"
#include "common/strings.h"
#include "protocol/encoding/is.h"

namespace skep::coordinator {

void fields(protocol::Is<CommandReport> auto& m, auto&& f) {
  f("activity", m.activity);
  f("ended", m.ended);
  f("succeeded", m.succeeded);
  f("reason", m.reason);
  f("at_ms", m.at);
}

namespace {

constexpr std::string_view kCommandFilePrefix = "command-";
/// Every report is padded to one sector, so a later one needs no space on a disk that has filled
/// up.
constexpr std::size_t kCommandFileSize = 512;
constexpr std::size_t kMaxActivitySize = 160;
/// The service runs as another user. The state directory keeps everyone else out.
constexpr mode_t kCommandFileMode = 0644;

std::string command_file_path(const std::string& directory, const std::string& token) {
  return directory + "/" + std::string(kCommandFilePrefix) + token;
}

CommandReport read_command_report(const std::string& path) {
  const Descriptor file(::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_NOFOLLOW | O_CLOEXEC));
  if (!file.is_open()) return {.running = errno != ENOENT};  // In doubt, the lock stays taken.
  // The lock comes first: once it is free, the content is final.
  const bool running = ::flock(file.get(), LOCK_SH | LOCK_NB) != 0;
  std::array<char, kCommandFileSize + 1> text{};
  const bool filled = ::read(file.get(), text.data(), kCommandFileSize) > 0;
  const Json document = parse_json(filled ? text.data() : "").value_or(Json());
  CommandReport report = decode_json<CommandReport>(document).value_or(CommandReport{});
  report.running = running;
  return report;
}

}  // namespace

Result<CommandFile> CommandFile::create(const std::string& directory, const std::string& token) {
  const std::string path = command_file_path(directory, token);
  Descriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, kCommandFileMode));
  if (!file.is_open() || ::fchmod(file.get(), kCommandFileMode) != 0 ||
      ::flock(file.get(), LOCK_EX) != 0)
    return Error{Code::Unavailable, path + ": " + std::strerror(errno)};
  CommandFile created(std::move(file));
  created.write({});
  return created;
}

void CommandFile::set_activity(const std::string& activity) {
  write({.activity = truncated(activity, kMaxActivitySize)});
}

void CommandFile::finish(const Result<void>& result) {
  write({.ended = true,
         .succeeded = result.has_value(),
         .reason = result ? Reason::None : result.error().reason});
  ::fsync(file_.get());
  file_.close();
}

/// If this fails, the operation is recorded as abandoned. The command still prints its result.
void CommandFile::write(CommandReport report) {
  report.at = SystemClock().now().utc;
  std::string text = dump_json(encode_json(report));
  text.resize(kCommandFileSize, ' ');
  [[maybe_unused]] const ssize_t written = ::pwrite(file_.get(), text.data(), text.size(), 0);
}

CommandReports read_command_reports(const std::string& directory) {
  CommandReports reports;
  const auto names = list_directory(directory).value_or(std::nullopt);
  for (const std::string& name : names.value_or(std::vector<std::string>{})) {
    if (name.starts_with(kCommandFilePrefix))
      reports[name.substr(kCommandFilePrefix.size())] = read_command_report(directory + "/" + name);
  }
  return reports;
}

void remove_command_files(const std::string& directory,
                          const std::vector<std::string>& unrecorded) {
  for (const auto& [token, report] : read_command_reports(directory)) {
    if (!report.running && !contains(unrecorded, token))
      (void)remove_file(command_file_path(directory, token));
  }
}

}  // namespace skep::coordinator
