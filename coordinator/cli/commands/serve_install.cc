#include "coordinator/cli/commands/serve_install.h"

#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>

#include "common/files.h"
#include "common/processes.h"
#include "common/reason.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/cluster_context.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/embedded_coordinator.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/runtime/service/installation.h"
#include "coordinator/ssh/bundle.h"

namespace skep::coordinator {
namespace {

namespace fs = std::filesystem;

constexpr const char* kInstallPrefix = "/usr/local/lib/skep";

Result<void> run_tool(const std::vector<std::string>& argv) {
  auto result = skep::run(Command{.argv = argv});
  if (!result) return std::move(result).error().within(argv.front());
  if (result->status == 0) return {};
  return Error{Code::Unavailable, argv.front() + " " + argv.back() + ": " + result->err};
}

Error filesystem_error(const std::string& what, const std::error_code& ec) {
  return Error{Code::Unavailable, what + ": " + ec.message()};
}

/// Lets the service's user enter `directory`, regardless of root's umask.
void make_traversable(const fs::path& directory, std::error_code& ec) {
  using fs::perms;
  fs::permissions(directory, perms::owner_all | perms::group_exec | perms::others_exec,
                  fs::perm_options::add, ec);
}

/// Copies atomically and durably: the target may be running, and must survive a power cut.
Result<void> copy_program(const fs::path& from, const fs::path& to) {
  std::error_code ec;
  fs::create_directories(to.parent_path(), ec);
  make_traversable(kInstallPrefix, ec);
  if (!ec) make_traversable(to.parent_path(), ec);
  if (ec) return filesystem_error(to.parent_path().string(), ec);
  const fs::path temporary = to.string() + ".new";
  fs::copy_file(from, temporary, fs::copy_options::overwrite_existing, ec);
  if (!ec) fs::permissions(temporary, fs::perms(0755), ec);
  if (ec) return filesystem_error("copy to " + to.string(), ec);
  // Sync the contents before the rename, and the rename before returning.
  if (auto synced = sync_file_system(to.parent_path().string()); !synced) return synced;
  fs::rename(temporary, to, ec);
  if (ec) return filesystem_error("copy to " + to.string(), ec);
  return sync_file_system(to.parent_path().string());
}

/// Returns a path to this program that the service's user can run. Copies it if it is outside /usr.
Result<std::string> install_program() {
  std::error_code ec;
  const fs::path self = fs::read_symlink("/proc/self/exe", ec);
  if (ec) return filesystem_error("/proc/self/exe", ec);
  if (self.string().starts_with("/usr/")) return self.string();
  const fs::path home = kInstallPrefix;
  if (auto done = copy_program(self, home / "bin/skep"); !done) return std::move(done).error();
  // Without this archive the service still runs, but cannot install agents.
  if (fs::exists(bundle_path(), ec)) {
    if (auto done = copy_program(bundle_path(), home / "opt-skep.tar"); !done) {
      return std::move(done).error();
    }
  }
  return (home / "bin/skep").string();
}

/// Copies a directory recursively, skipping sockets and symbolic links.
Result<void> copy_state(const fs::path& from, const fs::path& to) {
  std::error_code ec;
  fs::create_directory(to, ec);
  if (ec) return filesystem_error(to.string(), ec);
  for (const fs::directory_entry& entry : fs::directory_iterator(from, ec)) {
    if (entry.is_socket() || entry.is_symlink()) continue;
    const fs::path target = to / entry.path().filename();
    if (entry.is_directory()) {
      if (auto done = copy_state(entry.path(), target); !done) return done;
    } else {
      fs::copy_file(entry.path(), target, ec);
      if (ec) return filesystem_error(target.string(), ec);
    }
  }
  fs::permissions(to, fs::status(from, ec).permissions(), ec);
  return ec ? filesystem_error(to.string(), ec) : Result<void>{};
}

/// Copies each node's SSH key into `state`, where the service's user can read it.
Result<void> copy_keys(const ClusterContext& context, const fs::path& state) {
  std::error_code ec;
  if (auto named = check_key_paths_under_sudo(context); !named) return named;
  for (const NodeConfig& node : nodes_as_written(context)) {
    if (node.key.empty()) {
      return Error{Code::Refused,
                   context.file + ":" + std::to_string(node.line) + ": " + node.name.value +
                       " has no `key`, and the service cannot use your default SSH keys",
                   Reason::SshKeyMissing,
                   {.fix = {"Add an absolute path, such as `key: /home/anna/.ssh/id_ed25519`."}}};
    }
    auto text = read_file(node.key);
    if (!text) return std::move(text).error();
    const std::string copy = copied_key_path(state.string(), node.name);
    if (!*text && fs::exists(copy, ec)) continue;  // An earlier installation copied it.
    if (!*text) return Error{Code::NotFound, node.key + ": no such file"};
    auto saved = replace_file(copy, **text, 0600);
    if (!saved) return saved;
  }
  return {};
}

/// Moves skep.yaml to `home` and leaves a symbolic link.
Result<void> move_config(const ClusterContext& context, const fs::path& file,
                         const fs::path& home) {
  std::error_code ec;
  if (fs::read_symlink(file, ec) == home / "skep.yaml") return {};
  if (auto saved = replace_file((home / "skep.yaml").string(), context.text, 0660); !saved)
    return saved;
  return replace_with_link(file.string(), (home / "skep.yaml").string());
}

/// Deletes the old ledger so that it cannot be used by mistake, but only once the new one is
/// synced.
Result<void> remove_old_state(const ClusterContext& context, const fs::path& home) {
  if (auto synced = sync_file_system(home.string()); !synced) return synced;
  std::error_code ec;
  const std::string old = context.state_dir + ".moved";
  fs::remove_all(old, ec);
  return ec ? filesystem_error(old, ec) : Result<void>{};
}

/// Moves skep.yaml and the state to `home` and leaves symbolic links. After a crash at any point,
/// either exactly one ledger is in use or undo_interrupted_move() restores the original.
Result<void> move_cluster_directory(const ClusterContext& context, const fs::path& file,
                                    const fs::path& home) {
  std::error_code ec;
  const fs::path state = context.state_dir;
  if (fs::is_symlink(state, ec)) {
    // Already installed: copy only the keys and skep.yaml, which may have changed.
    if (auto removed = remove_old_state(context, home); !removed) return removed;
    if (auto keys = copy_keys(context, home / ".skep"); !keys) return keys;
    return move_config(context, file, home);
  }
  if (fs::exists(home / ".skep", ec)) {
    return Error{Code::Refused,
                 "both " + home.string() + " and " + state.string() + " contain a ledger",
                 Reason::LedgerExists,
                 {.fix = {"Move the outdated one away."}}};
  }
  fs::create_directories(home, ec);
  if (!ec) make_traversable(home.parent_path(), ec);
  if (ec) return filesystem_error(home.string(), ec);
  ::chmod(home.c_str(), 0750);
  const fs::path temporary = home / ".skep.new";
  fs::remove_all(temporary, ec);
  if (auto copied = copy_state(state, temporary); !copied) return copied;
  if (auto keys = copy_keys(context, temporary); !keys) return keys;
  if (auto synced = sync_file_system(home.string()); !synced) return synced;
  fs::rename(state, state.string() + ".moved", ec);
  if (!ec) fs::create_directory_symlink(home / ".skep", state, ec);
  // This comes last, so that two usable ledgers never exist at the same time.
  if (!ec) fs::rename(temporary, home / ".skep", ec);
  if (ec) return filesystem_error(state.string(), ec);
  if (auto moved = move_config(context, file, home); !moved) return moved;
  return remove_old_state(context, home);
}

Result<void> install_files(const ClusterContext& context, const fs::path& file) {
  const std::string& cluster = context.config.cluster;
  auto program = install_program();
  if (!program) return std::move(program).error();
  ServiceLayout layout{.cluster = cluster, .program = *program};
  layout.local = context.config.capabilities.on_this_computer;
  layout.directory = file.parent_path().string();
  layout.config_file = file.filename().string();
  for (const ServiceFile& unit_file : service_files(layout)) {
    if (auto written = replace_file(unit_file.path, unit_file.text); !written) return written;
  }
  if (auto created = run_tool({"systemd-sysusers", "/etc/sysusers.d/skep.conf"}); !created)
    return created;
  if (!layout.local) {
    if (auto moved = move_cluster_directory(context, file, service_home(cluster)); !moved)
      return moved;
  }
  return run_tool({"systemctl", "daemon-reload"});
}

}  // namespace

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

int install_service(const Invocation& invocation, const ClusterContext& context) {
  const std::string& cluster = context.config.cluster;
  std::error_code ec;
  if (!fs::exists("/run/systemd/system", ec)) {
    return refuse(invocation, cluster, Reason::ServiceNotSupported,
                  "cannot install the service: systemd is not running",
                  {"skep serve  # run it in the foreground"});
  }
  if (::geteuid() != 0) {
    return refuse(invocation, cluster, Reason::RootRequired, "installing the service requires root",
                  {"sudo skep serve --install"});
  }
  if (context.config.capabilities.billed) {
    return refuse(invocation, cluster, Reason::ServiceNotSupported,
                  "cannot install the service for the " + context.config.provider +
                      " provider: its user would need your credentials",
                  {"skep serve  # run it as your own user"});
  }
  if (auto undone = undo_interrupted_move(context); !undone)
    return fail(invocation, cluster, undone.error());
  if (!has_ledger(context)) {
    return refuse(invocation, cluster, Reason::ClusterNotCreated,
                  "the cluster has not been created yet", {"skep up"});
  }
  const fs::path file =
      fs::absolute(invocation.config.empty() ? context.file : invocation.config, ec);
  {
    auto acquired = acquire_lock(invocation, context);
    if (const int* status = std::get_if<int>(&acquired)) return *status;
    if (auto done = install_files(context, file.lexically_normal()); !done) {
      return fail(invocation, cluster, done.error(), {"skep serve --install"});
    }
  }
  if (auto enabled = run_tool({"systemctl", "enable", "--now", service_unit_name(cluster)});
      !enabled) {
    return fail(invocation, cluster, enabled.error(),
                {"journalctl -u " + service_unit_name(cluster)});
  }
  const std::string unit = service_unit_name(cluster);
  print("Installed and started " + unit +
        ".\nRoot and members of the group skep can run status, up and down.\n" +
        next_steps({"skep status", "journalctl -u " + unit + "  # show its log",
                    "systemctl disable --now " + unit + "  # turn it off"}));
  return 0;
}

}  // namespace skep::coordinator
