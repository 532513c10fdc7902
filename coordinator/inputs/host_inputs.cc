#include "coordinator/inputs/host_inputs.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <vector>

#include "common/descriptor.h"
#include "common/explanation.h"
#include "common/files.h"
#include "common/processes.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/cluster/context_hosts.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/config/host_list.h"
#include "coordinator/config/hosts_from.h"
#include "coordinator/config/period.h"
#include "coordinator/render/text.h"
#include "coordinator/runtime/this_process.h"
#include "coordinator/systemd/installation.h"

namespace skep::coordinator {
namespace {

namespace fs = std::filesystem;

/// Whoever can edit the source chooses the machines that get the data, or the program that root
/// runs. The rule is therefore the same as for skep.yaml itself.
Result<void> check_source_is_trusted(const HostsFrom& source, const fs::path& directory) {
  const auto service = find_service_account();
  if (!service || ::geteuid() != 0) return {};
  std::vector<fs::path> paths{directory};
  // Any argument may be a script, as in [python3, inventory.py].
  for (const std::string& name :
       source.command.empty() ? std::vector{source.file} : source.command) {
    const fs::path file = resolve_path(name, directory);
    std::error_code ignored;
    if (fs::is_regular_file(file, ignored)) paths.insert(paths.end(), {file, file.parent_path()});
  }
  for (const fs::path& path : paths) {
    struct stat info {};
    if (::stat(path.c_str(), &info) != 0) continue;
    if (!service->can_edit(info.st_uid, info.st_gid, info.st_mode)) continue;
    return refusal(
        Reason::ConfigNotTrusted,
        "the user or the group skep can edit " + path.string() + ", so Skep ignores hosts_from",
        {.fix = {"Check its contents. Then give it another owner, or run `chmod go-w` on it."}});
  }
  return {};
}

/// Like run(), with `directory` as the command's working directory.
Result<ProcessResult> run_in_directory(const fs::path& directory, const Command& command) {
  const Descriptor previous(::open(".", O_PATH | O_CLOEXEC));
  if (!previous.is_open() || ::chdir(directory.c_str()) != 0)
    return Error{Code::Unavailable, directory.string() + ": " + std::strerror(errno)};
  auto result = skep::run(command);
  if (::fchdir(previous.get()) == 0) return result;
  return Error{Code::Unavailable,
               std::string("cannot return to the working directory: ") + std::strerror(errno)};
}

/// Errors do not quote what the command has printed, which may contain secrets.
Result<std::string> run_hosts_command(const HostsFrom& source, const fs::path& directory) {
  std::string output;
  std::atomic<bool> is_too_large = false;
  const auto collect = [&](std::string_view bytes) {
    if (output.size() + bytes.size() > config::kMaxHostSourceSize.count) is_too_large = true;
    if (!is_too_large) output += bytes;
  };
  Command command{.argv = source.command,
                  .environment = {{"PWD", directory.string()}},
                  .inherit_environment = true,
                  .timeout = source.timeout,
                  .cancel = &is_too_large,
                  .on_output = collect};
  const std::string& program = source.command.front();
  if (contains(program, "/")) command.argv.front() = resolve_path(program, directory);

  const auto result = run_in_directory(directory, command);
  const auto failure = [&](const std::string& what) {
    return Error{Code::Unavailable, program + " " + what + "; run the command by hand to see why"};
  };
  if (is_too_large) return failure("printed more than " + format_bytes(config::kMaxHostSourceSize));
  if (!result && result.error().code == Code::TimedOut)
    return failure("timed out after " + format_timeout(source.timeout));
  if (!result) return result.error();
  if (result->status != 0) return failure("exited with status " + std::to_string(result->status));
  return output;
}

Result<std::string> read_hosts_file(const HostsFrom& source, const fs::path& directory) {
  ASSIGN_OR_RETURN(auto text,
                   read_file(resolve_path(source.file, directory), config::kMaxHostSourceSize));
  if (!text) return Error{Code::NotFound, source.file + ": no such file"};
  return std::move(*text);
}

Result<std::string> read_host_list(const HostsFrom& source, const fs::path& directory) {
  ASSIGN_OR_RETURN(const auto json, source.command.empty() ? read_hosts_file(source, directory)
                                                           : run_hosts_command(source, directory));
  auto list = config::extract_host_list(json, source.output);
  if (!list) list.error().message.insert(0, source.describe() + " ");
  return list;
}

}  // namespace

Result<ClusterContext> with_current_hosts(const ClusterContext& context, OnSourceFailure on_failure,
                                          ConfigFindings& findings) {
  const HostsFrom* source = find_hosts_from(context.config);
  if (source == nullptr) return context;
  if (!check_state_access(context) && !applied_host_list(context).empty()) {
    print_stderr("skep: using the applied hosts; " + source->describe() +
                 " is only read with sudo.\n");
    return with_recorded_hosts(context, &findings);
  }
  const fs::path directory = fs::path(context.state_dir).parent_path();
  RETURN_IF_ERROR(check_source_is_trusted(*source, directory));
  const auto list = read_host_list(*source, directory);
  if (list) return with_hosts(context, *list, &findings);

  if (on_failure == OnSourceFailure::UseRecordedHosts) {
    if (auto recorded = with_recorded_hosts(context)) {
      print_stderr("skep: hosts_from: " + sanitize(list.error().message) +
                   "\nWarning: continuing with the hosts that were last applied.\n");
      return recorded;
    }
  }
  findings.errors.push_back({.line = source->location.line,
                             .column = source->location.column,
                             .key = "hosts_from",
                             .message = list.error().message});
  return Error{Code::Invalid, "hosts_from: " + list.error().message, Reason::ConfigInvalid};
}

}  // namespace skep::coordinator
