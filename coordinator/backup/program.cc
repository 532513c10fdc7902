#include "coordinator/backup/program.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>

#include "common/json_codec.h"
#include "common/strings.h"
#include "coordinator/backup/inputs.h"
#include "coordinator/config/installed_files.h"
#include "coordinator/providers/machine_control.h"
#include "coordinator/remote/commands.h"
#include "coordinator/ssh/bundle.h"
#include "coordinator/ssh/host_output.h"
#include "coordinator/systemd/installation.h"
#include "protocol/backup/state.h"

namespace skep::coordinator {
namespace {

/// The trap cleans up even if `skep` is killed.
constexpr const char* kRunBackupScript = R"sh(
bundle=$1
shift
trap 'rm -rf "$bundle"' EXIT
unpack_bundle "$bundle" || exit
[ -x "$bundle/bin/skep-backup" ] || { echo "$bundle is mounted noexec; set TMPDIR" >&2; exit 1; }
"$bundle/lib/ld-linux-x86-64.so.2" --library-path "$bundle/lib" "$bundle/bin/skep-backup" \
  --config - "$@"
)sh";

Result<ProcessResult> start_backup_program(std::vector<std::string> argv, std::string input,
                                           const BackupCall& call) {
  const auto on_line = [&](std::string_view line) {
    if (!call.on_document) return;
    if (const auto document = parse_json(line)) call.on_document(*document);
  };
  return skep::run({.argv = std::move(argv),
                    .input = std::move(input),
                    .inherit_environment = true,
                    .timeout = call.timeout,
                    .max_output = Bytes{2 * protocol::kMaxSealedStateSize.count},
                    .on_line = on_line,
                    .cancel = call.cancel});
}

Result<Json> last_backup_document(const ProcessResult& result, const std::string& where) {
  const auto lines = split_lines(result.out);
  const Json document = lines.empty() ? Json() : parse_json(lines.back()).value_or(Json());
  if (result.status == 0) return Result<Json>(tl::in_place, document);
  if (const auto error = decode_json<Error>(json_at(document, "error"))) return *error;
  constexpr std::size_t kQuotedBytes = 500;
  return Error{Code::Unavailable,
               "skep-backup exited with status " + std::to_string(result.status) + " on " + where,
               Reason::None,
               {.evidence = split_lines(last_bytes(result.err, kQuotedBytes))}};
}

void add_proxy_variables(protocol::BackupSettings& settings) {
  for (const char* name : {"http_proxy", "https_proxy", "no_proxy"}) {
    const char* value = std::getenv(name);
    if (value == nullptr) value = std::getenv(to_upper(name).c_str());
    if (value != nullptr) settings.proxy_environment[name] = Secret(value);
  }
}

/// Returns the service's account if root would otherwise leave files of its own in `directory`.
std::optional<ServiceAccount> account_to_assume(const std::string& directory) {
  const auto service = find_service_account();
  struct stat info {};
  const bool is_owner =
      service && ::stat(directory.c_str(), &info) == 0 && info.st_uid == service->user;
  return is_owner && ::geteuid() == 0 ? service : std::nullopt;
}

}  // namespace

Result<Json> run_backup_on_node(const ClusterContext& context, const Machine& machine,
                                const BackupCall& call) {
  std::vector<std::string> remote{protocol::kBackupProgram};
  remote.insert(remote.end(), call.arguments.begin(), call.arguments.end());
  ASSIGN_OR_RETURN(const auto argv,
                   ssh_arguments(context, machine, false, root_command(machine, remote)));
  auto result = start_backup_program(argv, call.input, call);
  if (!result) return std::move(result).error().within(machine.node.value);
  if (result->status == install::kSshFailureStatus)
    return install::ssh_error(machine, result->status, result->err);
  return last_backup_document(*result, machine.node.value);
}

Result<Json> run_backup_here(const ClusterContext& context, const BackupCall& call) {
  ASSIGN_OR_RETURN(const auto access, read_backup_inputs(context));
  return run_backup_here(context, {.backup = {.repository = access}}, call);
}

Result<Json> run_backup_here(const ClusterContext& context, protocol::BackupSettings settings,
                             const BackupCall& call) {
  std::string& location = settings.backup.repository.location;
  if (location.empty()) location = backup_directory(context.state_dir);
  settings.cluster_name = context.config.cluster;
  settings.on_coordinator = true;
  add_proxy_variables(settings);
  ASSIGN_OR_RETURN(auto input, install::read_upload_stream(installed::agent_bundle()));
  std::error_code ec;
  std::string& bundle = settings.paths.bundle;
  bundle = std::filesystem::absolute(std::filesystem::temp_directory_path(ec) / "skep.XXXXXX", ec);
  if (::mkdtemp(bundle.data()) == nullptr)
    return Error{Code::Unavailable, "cannot create " + bundle + ": " + std::strerror(errno)};

  const std::string script = std::string(install::kBundleFunctions) + kRunBackupScript;
  std::vector<std::string> argv{"sh", "-c", script, "skep", bundle};
  argv.insert(argv.end(), call.arguments.begin(), call.arguments.end());
  const auto account = account_to_assume(settings.paths.spool);
  if (account && ::chown(bundle.c_str(), account->user, account->group) == 0) {
    argv.insert(argv.begin(), {"setpriv", "--reuid=" + std::to_string(account->user),
                               "--regid=" + std::to_string(account->group), "--clear-groups"});
  }
  const bool is_job = call.arguments.front() == "run";
  if (is_job && settings.paths.cache.empty()) settings.paths.cache = bundle + "/cache";
  input += protocol::encode_backup_settings(settings).reveal() + call.input;
  auto result = start_backup_program(argv, std::move(input), call);
  std::filesystem::remove_all(bundle, ec);
  if (!result) return std::move(result).error().within("cannot read the backup repository");
  return last_backup_document(*result, "this computer");
}

}  // namespace skep::coordinator
