// skep serve --install: the coordinator as a systemd service of this machine, under its own user.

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

/// For the service's user, whatever root's umask is; also where it was made before.
void make_traversable(const fs::path& directory, std::error_code& ec) {
  using fs::perms;
  fs::permissions(directory, perms::owner_all | perms::group_exec | perms::others_exec,
                  fs::perm_options::add, ec);
}

/// In one stroke and synced, also over a program that runs: a unit will call it after a power cut.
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
  // Its bytes before its name, and that before we go on.
  if (auto synced = sync_file_system(to.parent_path().string()); !synced) return synced;
  fs::rename(temporary, to, ec);
  if (ec) return filesystem_error("copy to " + to.string(), ec);
  return sync_file_system(to.parent_path().string());
}

/// Where the service's user may run it: a build's program lies in somebody's home.
Result<std::string> install_program() {
  std::error_code ec;
  const fs::path self = fs::read_symlink("/proc/self/exe", ec);
  if (ec) return filesystem_error("/proc/self/exe", ec);
  if (self.string().starts_with("/usr/")) return self.string();
  const fs::path home = kInstallPrefix;
  if (auto done = copy_program(self, home / "bin/skep"); !done) return std::move(done).error();
  // Agents are installed from it; where there is none the service installs none.
  if (fs::exists(bundle_path(), ec)) {
    if (auto done = copy_program(bundle_path(), home / "opt-skep.tar"); !done) {
      return std::move(done).error();
    }
  }
  return (home / "bin/skep").string();
}

/// All that is a file or a folder; locks and sockets are of those who held them.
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

/// Keys that lie in somebody's home come along, one for each node.
Result<void> copy_keys(const ClusterContext& context, const fs::path& state) {
  std::error_code ec;
  if (auto named = check_key_paths_under_sudo(context); !named) return named;
  for (const NodeConfig& node : nodes_as_written(context)) {
    if (node.key.empty()) {
      return Error{Code::Refused,
                   context.file + ":" + std::to_string(node.line) + ": " + node.name.value +
                       " names no key: the service's own user has none of yours; write key: "
                       "/home/anna/.ssh/id_ed25519, say, with its whole path",
                   Reason::SshKeyMissing};
    }
    auto text = read_file(node.key);
    if (!text) return std::move(text).error();
    const std::string copy = copied_key_path(state.string(), node.name);
    if (!*text && fs::exists(copy, ec)) continue;  // it came along before
    if (!*text) return Error{Code::NotFound, node.key + ": no such file"};
    auto saved = replace_file(copy, **text, 0600);
    if (!saved) return saved;
  }
  return {};
}

/// Leaves a link to where it went.
Result<void> move_config(const ClusterContext& context, const fs::path& file, const fs::path& home) {
  std::error_code ec;
  if (fs::read_symlink(file, ec) == home / "skep.yaml") return {};
  if (auto saved = replace_file((home / "skep.yaml").string(), context.text, 0660); !saved)
    return saved;
  return replace_with_link(file.string(), (home / "skep.yaml").string());
}

/// A second copy of a ledger is a danger; before the first is on the disk it is the only one.
Result<void> remove_old_state(const ClusterContext& context, const fs::path& home) {
  if (auto synced = sync_file_system(home.string()); !synced) return synced;
  std::error_code ec;
  const std::string old = context.state_dir + ".moved";
  fs::remove_all(old, ec);
  return ec ? filesystem_error(old, ec) : Result<void>{};
}

/// The folder becomes /var/lib/skep/CLUSTER, and links remain: cut anywhere, one ledger is in use,
/// or `take_back` finds it.
Result<void> move_cluster_directory(const ClusterContext& context, const fs::path& file, const fs::path& home) {
  std::error_code ec;
  const fs::path state = context.state_dir;
  if (fs::is_symlink(state, ec)) {
    // Installed before: what the operator has changed since comes along.
    if (auto removed = remove_old_state(context, home); !removed) return removed;
    if (auto keys = copy_keys(context, home / ".skep"); !keys) return keys;
    return move_config(context, file, home);
  }
  if (fs::exists(home / ".skep", ec)) {
    return Error{Code::Refused,
                 "there is a ledger in " + home.string() + " and one in " + state.string() +
                     ": take one of them away",
                 Reason::LedgerExists};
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
  // Last: beside the old folder it would be a second ledger, and nobody knew which to take.
  if (!ec) fs::rename(temporary, home / ".skep", ec);
  if (ec) return filesystem_error(state.string(), ec);
  if (auto moved = move_config(context, file, home); !moved) return moved;
  return remove_old_state(context, home);
}

Result<void> install_files(const ClusterContext& context, const fs::path& file) {
  const std::string& cluster = context.config.cluster;
  auto program = install_program();
  if (!program) return std::move(program).error();
  ServiceLayout site{.cluster = cluster, .program = *program};
  site.local = context.config.provider == ProviderKind::Local;
  site.directory = file.parent_path().string();
  site.config_file = file.filename().string();
  for (const ServiceFile& unit_file : service_files(site)) {
    if (auto written = replace_file(unit_file.path, unit_file.text); !written) return written;
  }
  if (auto created = run_tool({"systemd-sysusers", "/etc/sysusers.d/skep.conf"}); !created) return created;
  if (!site.local) {
    if (auto moved = move_cluster_directory(context, file, service_home(cluster)); !moved) return moved;
  }
  return run_tool({"systemctl", "daemon-reload"});
}

}  // namespace

Result<void> undo_interrupted_move(const ClusterContext& context) {
  if (!is_half_moved(context)) return {};
  std::error_code ec;
  fs::remove(context.state_dir, ec);  // a link that leads nowhere yet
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
    return refuse(
        invocation, cluster, Reason::ServiceNotSupported,
        "no systemd runs here, so there is nothing to install into; `skep serve` watches for "
        "as long as it runs");
  }
  if (::geteuid() != 0) {
    return refuse(invocation, cluster, Reason::RootRequired,
                  "a service is installed by root; nothing was changed",
                  {"sudo skep serve --install"});
  }
  if (context.config.provider == ProviderKind::SoftLayer) {
    return refuse(
        invocation, cluster, Reason::ServiceNotSupported,
        "a service has a user of its own, who would need your credentials to order and "
        "cancel: none is installed for guests; `skep serve` watches for as long as it runs",
        {"skep serve"});
  }
  if (auto undone = undo_interrupted_move(context); !undone) return fail(invocation, cluster, undone.error());
  if (!has_ledger(context)) {
    return refuse(invocation, cluster, Reason::ClusterNotCreated, "there is nothing to watch yet",
                  {"skep up"});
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
  if (auto enabled = run_tool({"systemctl", "enable", "--now", service_unit_name(cluster)}); !enabled) {
    return fail(invocation, cluster, enabled.error(), {"journalctl -u " + service_unit_name(cluster)});
  }
  print(cluster + " is watched by " + service_unit_name(cluster) +
        "\n  asks   root, and members of the group skep: skep status · skep up · skep down\n"
        "  next   skep status · journalctl -u " +
        service_unit_name(cluster) + " · systemctl disable --now " + service_unit_name(cluster) + "\n");
  return 0;
}

}  // namespace skep::coordinator
