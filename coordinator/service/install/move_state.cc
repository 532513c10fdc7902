#include "coordinator/service/install/move_state.h"

#include <sys/stat.h>

#include "common/files.h"
#include "common/reasons/commands.h"
#include "coordinator/cluster/service_inputs.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/config/host_list.h"
#include "coordinator/providers/ssh_keys.h"
#include "coordinator/service/install/filesystem.h"
#include "coordinator/systemd/installation.h"
#include "protocol/encoding/state_file.h"

namespace skep::coordinator {
namespace {

namespace fs = std::filesystem;

/// Copies a directory recursively, skipping sockets and symbolic links.
Result<void> copy_state(const fs::path& from, const fs::path& to) {
  std::error_code ec;
  fs::create_directory(to, ec);
  if (ec) return filesystem_error(to.string(), ec);
  for (const fs::directory_entry& entry : fs::directory_iterator(from, ec)) {
    if (entry.is_socket() || entry.is_symlink()) continue;
    const fs::path target = to / entry.path().filename();
    if (entry.is_directory()) {
      RETURN_IF_ERROR(copy_state(entry.path(), target));
    } else {
      fs::copy_file(entry.path(), target, ec);
      if (ec) return filesystem_error(target.string(), ec);
    }
  }
  fs::permissions(to, fs::status(from, ec).permissions(), ec);
  return ec ? filesystem_error(to.string(), ec) : Result<void>{};
}

/// Copies the nodes' SSH keys and the provider's files into `state`, for the service's user.
Result<void> copy_inputs(const ClusterContext& context, const fs::path& state) {
  std::error_code ec;
  RETURN_IF_ERROR(copy_provider_files(context, state));
  if (context.config.capabilities.manages_machines) return {};  // The provider has the key.
  RETURN_IF_ERROR(check_key_paths_under_sudo(context));
  for (const NodeConfig& node : nodes_as_written(context)) {
    ASSIGN_OR_RETURN(auto text, read_file(node.key));
    const std::string copy = copied_key_path(state.string(), node.name);
    // An earlier installation may have copied it.
    if (!text && !node.key.empty() && fs::exists(copy, ec)) continue;
    RETURN_IF_ERROR(check_service_can_use_key(node.key, node.name.value));
    if (!text) return Error{Code::NotFound, node.key + ": no such file"};
    RETURN_IF_ERROR(replace_file(copy, *text, 0600));
  }
  return {};
}

/// Moves skep.yaml to `home`, where only root can edit it, and leaves a symbolic link.
Result<void> move_config(const ClusterContext& context, const fs::path& file,
                         const fs::path& home) {
  std::error_code ec;
  if (fs::read_symlink(file, ec) == home / "skep.yaml") return {};
  const auto service = find_service_account();
  if (!service) return Error{Code::NotFound, "the user skep does not exist"};
  const std::string written = config::split_config_text(context.text).written;
  RETURN_IF_ERROR(replace_file((home / "skep.yaml").string(), written, 0640, service->group));
  return replace_with_link(file.string(), (home / "skep.yaml").string());
}

/// Deletes the old ledger so that it cannot be used by mistake, but only once the new one is
/// synced.
Result<void> remove_old_state(const ClusterContext& context, const fs::path& home) {
  RETURN_IF_ERROR(sync_file_system(home.string()));
  std::error_code ec;
  const std::string old = context.state_dir + ".moved";
  fs::remove_all(old, ec);
  return ec ? filesystem_error(old, ec) : Result<void>{};
}

}  // namespace

Result<void> check_home_is_unused(const ClusterContext& context, const fs::path& home) {
  std::error_code ec;
  // On a node, the agent has its files beside `home`.
  const bool is_agents = fs::exists(protocol::kStatePath, ec) && fs::exists(home, ec) &&
                         !fs::exists(home / ".skep", ec) && !fs::exists(home / ".skep.new", ec);
  if (is_agents) {
    return Error{Code::Refused,
                 home.string() + " exists, and may belong to the agent of this node",
                 Reason::FileExists,
                 {.fix = {"Install the service on another machine."}}};
  }
  if (fs::is_symlink(context.state_dir, ec) || !fs::exists(home / ".skep", ec)) return {};
  return Error{Code::Refused,
               "both " + home.string() + " and " + context.state_dir + " contain a ledger",
               Reason::LedgerExists,
               {.fix = {"Move the outdated one away."}}};
}

Result<void> move_cluster_directory(const ClusterContext& context, const fs::path& file,
                                    const fs::path& home) {
  std::error_code ec;
  const fs::path state = context.state_dir;
  if (fs::is_symlink(state, ec)) {
    // Already installed: copy only the keys and skep.yaml, which may have changed.
    RETURN_IF_ERROR(remove_old_state(context, home));
    RETURN_IF_ERROR(copy_inputs(context, home / ".skep"));
    return move_config(context, file, home);
  }
  fs::create_directories(home, ec);
  if (!ec) make_traversable(home.parent_path(), ec);
  if (ec) return filesystem_error(home.string(), ec);
  ::chmod(home.c_str(), 0750);
  const fs::path temporary = home / ".skep.new";
  fs::remove_all(temporary, ec);
  RETURN_IF_ERROR(copy_state(state, temporary));
  RETURN_IF_ERROR(copy_inputs(context, temporary));
  RETURN_IF_ERROR(sync_file_system(home.string()));
  fs::rename(state, state.string() + ".moved", ec);
  if (!ec) fs::create_directory_symlink(home / ".skep", state, ec);
  // This comes last, so that two usable ledgers never exist at the same time.
  if (!ec) fs::rename(temporary, home / ".skep", ec);
  if (ec) return filesystem_error(state.string(), ec);
  RETURN_IF_ERROR(move_config(context, file, home));
  return remove_old_state(context, home);
}

Result<void> undo_interrupted_move(const ClusterContext& context) {
  if (!is_half_moved(context)) return {};
  std::error_code ec;
  fs::remove(context.state_dir, ec);  // A dangling link, if it exists.
  if (!ec) fs::rename(context.state_dir + ".moved", context.state_dir, ec);
  return ec ? filesystem_error(context.state_dir, ec) : Result<void>{};
}

Result<void> replace_with_link(const std::string& file, const std::string& to) {
  std::error_code ec;
  const std::string link = file + ".link";
  const std::string old = file + ".moved";
  fs::remove(link, ec);
  if (!ec) fs::create_symlink(to, link, ec);
  if (!ec) fs::remove(old, ec);
  if (!ec) fs::create_hard_link(file, old, ec);
  if (!ec) fs::rename(link, file, ec);
  return ec ? filesystem_error(file, ec) : Result<void>{};
}

}  // namespace skep::coordinator
