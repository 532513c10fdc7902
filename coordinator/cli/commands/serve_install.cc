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

constexpr const char* kProgramHome = "/usr/local/lib/skep";

Result<void> tool(const std::vector<std::string>& argv) {
  auto ended = skep::run(Command{.argv = argv});
  if (!ended) return std::move(ended).error().within(argv.front());
  if (ended->status == 0) return {};
  return Error{Code::Unavailable, argv.front() + " " + argv.back() + ": " + ended->err};
}

Error failed(const std::string& what, const std::error_code& problem) {
  return Error{Code::Unavailable, what + ": " + problem.message()};
}

/// For the service's user, whatever root's umask is; also where it was made before.
void open_folder(const fs::path& folder, std::error_code& problem) {
  using fs::perms;
  fs::permissions(folder, perms::owner_all | perms::group_exec | perms::others_exec,
                  fs::perm_options::add, problem);
}

/// In one stroke and synced, also over a program that runs: a unit will call it after a power cut.
Result<void> copy_program(const fs::path& from, const fs::path& to) {
  std::error_code problem;
  fs::create_directories(to.parent_path(), problem);
  open_folder(kProgramHome, problem);
  if (!problem) open_folder(to.parent_path(), problem);
  if (problem) return failed(to.parent_path().string(), problem);
  const fs::path fresh = to.string() + ".new";
  fs::copy_file(from, fresh, fs::copy_options::overwrite_existing, problem);
  if (!problem) fs::permissions(fresh, fs::perms(0755), problem);
  if (problem) return failed("copy to " + to.string(), problem);
  // Its bytes before its name, and that before we go on.
  if (auto synced = flush_file_system(to.parent_path().string()); !synced) return synced;
  fs::rename(fresh, to, problem);
  if (problem) return failed("copy to " + to.string(), problem);
  return flush_file_system(to.parent_path().string());
}

/// Where the service's user may run it: a build's program lies in somebody's home.
Result<std::string> place_program() {
  std::error_code problem;
  const fs::path self = fs::read_symlink("/proc/self/exe", problem);
  if (problem) return failed("/proc/self/exe", problem);
  if (self.string().starts_with("/usr/")) return self.string();
  const fs::path home = kProgramHome;
  if (auto done = copy_program(self, home / "bin/skep"); !done) return std::move(done).error();
  // Agents are installed from it; where there is none the service installs none.
  if (fs::exists(bundle_path(), problem)) {
    if (auto done = copy_program(bundle_path(), home / "opt-skep.tar"); !done) {
      return std::move(done).error();
    }
  }
  return (home / "bin/skep").string();
}

/// All that is a file or a folder; locks and sockets are of those who held them.
Result<void> copy_state(const fs::path& from, const fs::path& to) {
  std::error_code problem;
  fs::create_directory(to, problem);
  if (problem) return failed(to.string(), problem);
  for (const fs::directory_entry& entry : fs::directory_iterator(from, problem)) {
    if (entry.is_socket() || entry.is_symlink()) continue;
    const fs::path target = to / entry.path().filename();
    if (entry.is_directory()) {
      if (auto done = copy_state(entry.path(), target); !done) return done;
    } else {
      fs::copy_file(entry.path(), target, problem);
      if (problem) return failed(target.string(), problem);
    }
  }
  fs::permissions(to, fs::status(from, problem).permissions(), problem);
  return problem ? failed(to.string(), problem) : Result<void>{};
}

/// Keys that lie in somebody's home come along, one for each node.
Result<void> copy_keys(const ClusterContext& context, const fs::path& state) {
  std::error_code problem;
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
    const std::string own = copied_key_path(state.string(), node.name);
    if (!*text && fs::exists(own, problem)) continue;  // it came along before
    if (!*text) return Error{Code::NotFound, node.key + ": no such file"};
    auto kept = replace_file(own, **text, 0600);
    if (!kept) return kept;
  }
  return {};
}

/// Leaves a link to where it went.
Result<void> move_file(const ClusterContext& context, const fs::path& file, const fs::path& home) {
  std::error_code problem;
  if (fs::read_symlink(file, problem) == home / "skep.yaml") return {};
  if (auto kept = replace_file((home / "skep.yaml").string(), context.text, 0660); !kept)
    return kept;
  return leave_link(file.string(), (home / "skep.yaml").string());
}

/// A second copy of a ledger is a danger; before the first is on the disk it is the only one.
Result<void> remove_old(const ClusterContext& context, const fs::path& home) {
  if (auto synced = flush_file_system(home.string()); !synced) return synced;
  std::error_code problem;
  const std::string old = context.folder + ".moved";
  fs::remove_all(old, problem);
  return problem ? failed(old, problem) : Result<void>{};
}

/// The folder becomes /var/lib/skep/CLUSTER, and links remain: cut anywhere, one ledger is in use,
/// or `take_back` finds it.
Result<void> move_place(const ClusterContext& context, const fs::path& file, const fs::path& home) {
  std::error_code problem;
  const fs::path state = context.folder;
  if (fs::is_symlink(state, problem)) {
    // Installed before: what the operator has changed since comes along.
    if (auto removed = remove_old(context, home); !removed) return removed;
    if (auto keys = copy_keys(context, home / ".skep"); !keys) return keys;
    return move_file(context, file, home);
  }
  if (fs::exists(home / ".skep", problem)) {
    return Error{Code::Refused,
                 "there is a ledger in " + home.string() + " and one in " + state.string() +
                     ": take one of them away",
                 Reason::LedgerExists};
  }
  fs::create_directories(home, problem);
  if (!problem) open_folder(home.parent_path(), problem);
  if (problem) return failed(home.string(), problem);
  ::chmod(home.c_str(), 0750);
  const fs::path fresh = home / ".skep.new";
  fs::remove_all(fresh, problem);
  if (auto copied = copy_state(state, fresh); !copied) return copied;
  if (auto keys = copy_keys(context, fresh); !keys) return keys;
  if (auto synced = flush_file_system(home.string()); !synced) return synced;
  fs::rename(state, state.string() + ".moved", problem);
  if (!problem) fs::create_directory_symlink(home / ".skep", state, problem);
  // Last: beside the old folder it would be a second ledger, and nobody knew which to take.
  if (!problem) fs::rename(fresh, home / ".skep", problem);
  if (problem) return failed(state.string(), problem);
  if (auto moved = move_file(context, file, home); !moved) return moved;
  return remove_old(context, home);
}

Result<void> set_up(const ClusterContext& context, const fs::path& file) {
  const std::string& cluster = context.config.cluster;
  auto program = place_program();
  if (!program) return std::move(program).error();
  Site site{.cluster = cluster, .program = *program};
  site.local = context.config.provider == ProviderKind::Local;
  site.folder = file.parent_path().string();
  site.file = file.filename().string();
  for (const WrittenFile& one : files_for(site)) {
    if (auto written = replace_file(one.path, one.text); !written) return written;
  }
  if (auto made = tool({"systemd-sysusers", "/etc/sysusers.d/skep.conf"}); !made) return made;
  if (!site.local) {
    if (auto moved = move_place(context, file, home_of(cluster)); !moved) return moved;
  }
  return tool({"systemctl", "daemon-reload"});
}

}  // namespace

Result<void> take_back(const ClusterContext& context) {
  if (!is_half_moved(context)) return {};
  std::error_code problem;
  fs::remove(context.folder, problem);  // a link that leads nowhere yet
  if (!problem) fs::rename(context.folder + ".moved", context.folder, problem);
  return problem ? failed(context.folder, problem) : Result<void>{};
}

Result<void> leave_link(const std::string& file, const std::string& to) {
  std::error_code problem;
  const std::string link = file + ".link";
  const std::string old = file + ".moved";
  fs::remove(link, problem);
  if (!problem) fs::create_symlink(to, link, problem);
  if (!problem) fs::remove(old, problem);
  if (!problem) fs::create_hard_link(file, old, problem);
  if (!problem) fs::rename(link, file, problem);
  return problem ? failed(file, problem) : Result<void>{};
}

int install_service(const Invocation& invocation, const ClusterContext& context) {
  const std::string& cluster = context.config.cluster;
  std::error_code problem;
  if (!fs::exists("/run/systemd/system", problem)) {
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
  if (auto back = take_back(context); !back) return fail(invocation, cluster, back.error());
  if (!has_ledger(context)) {
    return refuse(invocation, cluster, Reason::ClusterNotCreated, "there is nothing to watch yet",
                  {"skep up"});
  }
  const fs::path file =
      fs::absolute(invocation.config.empty() ? context.file : invocation.config, problem);
  {
    auto taken = take_seat(invocation, context);
    if (const int* status = std::get_if<int>(&taken)) return *status;
    if (auto done = set_up(context, file.lexically_normal()); !done) {
      return fail(invocation, cluster, done.error(), {"skep serve --install"});
    }
  }
  if (auto on = tool({"systemctl", "enable", "--now", unit_of(cluster)}); !on) {
    return fail(invocation, cluster, on.error(), {"journalctl -u " + unit_of(cluster)});
  }
  print(cluster + " is watched by " + unit_of(cluster) +
        "\n  asks   root, and members of the group skep: skep status · skep up · skep down\n"
        "  next   skep status · journalctl -u " +
        unit_of(cluster) + " · systemctl disable --now " + unit_of(cluster) + "\n");
  return 0;
}

}  // namespace skep::coordinator
