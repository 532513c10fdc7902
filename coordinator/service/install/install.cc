#include "coordinator/service/install/install.h"

#include <unistd.h>

#include <filesystem>
#include <map>

#include "common/explanation.h"
#include "common/files.h"
#include "common/processes.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "coordinator/cluster/service_inputs.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/config/installed_files.h"
#include "coordinator/service/install/filesystem.h"
#include "coordinator/service/install/move_state.h"
#include "coordinator/systemd/installation.h"

namespace skep::coordinator {
namespace {

namespace fs = std::filesystem;

/// Maps each path under the installation's root to the file that it is copied from.
std::map<fs::path, fs::path> files_to_install() {
  std::error_code ec;
  std::map<fs::path, fs::path> files{{"bin/skep", installed::program()}};
  const auto add_directory = [&](const fs::path& name, const fs::path& source) {
    for (const fs::directory_entry& entry : fs::directory_iterator(source, ec)) {
      if (entry.is_regular_file(ec)) files[name / entry.path().filename()] = entry.path();
    }
  };
  if (installed::is_packaged()) {
    for (const char* name : {"lib", "libexec", "loader"})
      add_directory(name, fs::path(installed::root()) / name);
  }
  // Without these the service still runs, but cannot set up new machines.
  add_directory("images", installed::images_directory());
  if (const fs::path bundle = installed::agent_bundle(); fs::exists(bundle, ec))
    files[bundle.filename()] = bundle;
  return files;
}

/// Returns the path of a `skep` that the service can run. A package under /usr is used in place.
/// Anything else may be in a home directory, and is copied to /usr/local/lib/skep.
Result<std::string> install_program() {
  const std::string root = installed::root();
  if (root.starts_with("/usr/") && installed::images_directory() == root + "/images")
    return installed::program();

  // Each file is replaced atomically and durably: it may be in use, and must survive a power cut.
  const fs::path prefix = "/usr/local/lib/skep";
  const auto files = files_to_install();
  std::error_code ec;
  for (const auto& [name, source] : files) {
    const fs::path temporary = (prefix / name).concat(".new");
    RETURN_IF_ERROR(make_directory(temporary.parent_path()));
    fs::copy_file(source, temporary, fs::copy_options::overwrite_existing, ec);
    if (!ec) fs::permissions(temporary, fs::perms(0755), ec);
    if (ec) return filesystem_error("copy to " + temporary.string(), ec);
  }
  RETURN_IF_ERROR(sync_file_system(prefix));
  for (const auto& [name, source] : files) {
    fs::rename((prefix / name).concat(".new"), prefix / name, ec);
    if (ec) return filesystem_error(prefix / name, ec);
  }
  RETURN_IF_ERROR(sync_file_system(prefix));
  return (prefix / "bin/skep").string();
}

/// The unit needs the "+" prefix of ExecStartPre= and ProtectSystem=strict.
constexpr int kOldestSystemd = 232;

/// Returns 0 if systemd is not running.
int running_systemd_version() {
  if (::access("/run/systemd/system", F_OK) != 0) return 0;
  const auto result = skep::run({.argv = {"systemctl", "--version"}});  // "systemd 252 (252.38-1)"
  const auto fields = split_fields(result ? first_line(result->out) : "");
  return fields.size() < 2 ? 0 : parse_leading_integer<int>(fields[1]).value_or(0);
}

Result<void> run_tool(const std::vector<std::string>& argv) {
  auto result = skep::run(Command{.argv = argv});
  if (!result) return std::move(result).error().within(argv.front());
  if (result->status == 0) return {};
  return Error{Code::Unavailable, argv.front() + " " + argv.back() + ": " + result->err};
}

Result<void> write_unit_files(const ClusterContext& context, const fs::path& file) {
  // No term can keep a standby from spending money, so it gets no credential until its promotion.
  ASSIGN_OR_RETURN(const auto has_credential,
                   is_standby(context) ? false : store_provider_credential(context));
  ASSIGN_OR_RETURN(auto program, install_program());
  ServiceLayout layout{.cluster = context.config.cluster, .program = program};
  layout.local = context.config.capabilities.on_this_computer;
  layout.directory = file.parent_path().string();
  layout.config_file = file.filename().string();
  layout.has_credential = has_credential;
  layout.systemd_version = running_systemd_version();
  for (const ServiceFile& unit_file : service_files(layout)) {
    RETURN_IF_ERROR(unit_file.text.empty() ? remove_file(unit_file.path)
                                           : replace_file(unit_file.path, unit_file.text));
  }
  return {};
}

}  // namespace

Result<void> prepare_service_install(const ClusterContext& context) {
  if (running_systemd_version() < kOldestSystemd) {
    return refusal(Reason::ServiceNotSupported,
                   "cannot install the service: systemd is not running, or is older than version " +
                       std::to_string(kOldestSystemd),
                   {.fix = {"skep serve  # run it in the foreground"}});
  }
  if (::geteuid() != 0)
    return refusal(Reason::RootRequired, "installing the service requires root",
                   {.fix = {"sudo skep serve --install"}});
  RETURN_IF_ERROR(undo_interrupted_move(context));
  if (has_ledger(context) || is_standby(context)) return {};
  return refusal(Reason::ClusterNotCreated, "the cluster has not been created yet",
                 {.fix = {"skep up"}});
}

Result<void> install_service_files(const ClusterContext& context, const fs::path& file) {
  const std::string& cluster = context.config.cluster;
  // The credential and the drop-ins of another cluster with this name must not be overwritten.
  RETURN_IF_ERROR(check_home_is_unused(context, service_home(cluster)));
  RETURN_IF_ERROR(write_unit_files(context, file));
  RETURN_IF_ERROR(run_tool({"systemd-sysusers", "skep.conf"}));
  if (!context.config.capabilities.on_this_computer) {
    RETURN_IF_ERROR(move_cluster_directory(context, file, service_home(cluster)));
  }
  return run_tool({"systemctl", "daemon-reload"});
}

Result<void> restart_promoted_service(const ClusterContext& context) {
  const std::string& cluster = context.config.cluster;
  if (!belongs_to_service(cluster, context.state_dir)) return {};
  Result<void> written;
  if (context.config.capabilities.billed)
    written = write_unit_files(context, service_home(cluster) + "/skep.yaml");
  RETURN_IF_ERROR(run_tool({"systemctl", "daemon-reload"}));
  RETURN_IF_ERROR(run_tool({"systemctl", "restart", service_unit_name(cluster)}));
  return written;
}

Result<void> enable_service(const std::string& cluster) {
  return run_tool({"systemctl", "enable", "--now", service_unit_name(cluster)});
}

}  // namespace skep::coordinator
