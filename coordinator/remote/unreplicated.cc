#include "coordinator/remote/unreplicated.h"

#include <fcntl.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <optional>

#include "common/descriptor.h"
#include "common/files.h"
#include "common/json_codec.h"
#include "common/processes.h"
#include "common/strings.h"
#include "coordinator/remote/commands.h"
#include "coordinator/ssh/host_output.h"
#include "protocol/backup/settings.h"

namespace skep::coordinator {
namespace {

constexpr const char* kUnreplicatedScript = R"sh(
set -o pipefail
program=$1 gtid=$2 container=$3
"$program" unreplicated "$gtid" |
  docker exec -i "$container" mariadb-binlog --no-defaults --verbose -
)sh";

constexpr Duration kUnreplicatedTimeout = std::chrono::hours(12);
/// skep-backup reads all of the member's binlogs before it prints anything.
constexpr Duration kUnreplicatedIdleTimeout = std::chrono::minutes(30);
constexpr std::size_t kQuotedExportErrorBytes = 500;

Error export_file_error(const std::string& path) {
  return {Code::Unavailable, "cannot write " + path + ": " + std::strerror(errno)};
}

/// skep-backup reports its count or its error as a line of JSON on standard error.
Result<std::uint64_t> read_export_result(const ProcessResult& result, const Machine& machine) {
  if (result.status == install::kSshFailureStatus)
    return install::ssh_error(machine, result.status, result.err);
  std::optional<std::uint64_t> count;
  for (const std::string& line : split_lines(result.err)) {
    const auto document = parse_json(line);
    if (!document) continue;
    if (const auto error = decode_json<Error>(json_at(*document, "error"))) return *error;
    if (const auto number = decode_json<std::uint64_t>(json_at(*document, "transactions")))
      count = *number;
  }
  if (result.status == 0 && count) return *count;
  return Error{Code::Unavailable,
               "the export has ended with status " + std::to_string(result.status),
               Reason::None,
               {.evidence = split_lines(last_bytes(result.err, kQuotedExportErrorBytes))}};
}

Result<std::uint64_t> stream_unreplicated(const std::vector<std::string>& argv,
                                          const Machine& machine, const Descriptor& file) {
  Result<void> written;
  std::atomic<bool> cannot_write{false};
  const auto write_output = [&](std::string_view bytes) {
    if (written) written = write_all(file.get(), bytes);
    cannot_write = !written;
  };
  const auto result = skep::run({.argv = argv,
                                 .inherit_environment = true,
                                 .timeout = kUnreplicatedTimeout,
                                 .idle_timeout = kUnreplicatedIdleTimeout,
                                 .cancel = &cannot_write,
                                 .on_output = write_output});
  if (!written) return std::move(written).error().within("cannot write the file");
  if (!result) return result.error();
  return read_export_result(*result, machine);
}

}  // namespace

Result<std::uint64_t> save_unreplicated(const std::vector<std::string>& argv,
                                        const Machine& machine, const std::string& path) {
  std::string partial = path + ".partial-XXXXXX";
  const Descriptor file(::mkostemp(partial.data(), O_CLOEXEC));
  if (!file.is_open()) return export_file_error(path);
  auto count = stream_unreplicated(argv, machine, file);
  // Unlike rename(), link() fails if the name is taken.
  if (count && (::fsync(file.get()) != 0 || ::link(partial.c_str(), path.c_str()) != 0))
    count = export_file_error(path);
  RETURN_IF_ERROR(remove_file(partial));  // This also syncs the directory.
  return count;
}

Result<std::uint64_t> fetch_unreplicated(const ClusterContext& context, const Machine& machine,
                                         const protocol::Gtid& replicated,
                                         const std::string& path) {
  const std::string container = member_container(machine.node.value);
  const std::vector<std::string> pipeline{"bash",
                                          "-c",
                                          kUnreplicatedScript,
                                          "skep",
                                          protocol::kBackupProgram,
                                          protocol::to_string(replicated),
                                          container};
  const std::string line = root_command(
      machine,
      with_container_check(machine.node.value, container, ContainerCheck::Running, pipeline));
  ASSIGN_OR_RETURN(const auto argv, ssh_arguments(context, machine, false, line));
  return save_unreplicated(argv, machine, path);
}

}  // namespace skep::coordinator
