#include "coordinator/providers/ssh_keys.h"

#include <unistd.h>

#include "common/explanation.h"
#include "common/files.h"
#include "common/processes.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "coordinator/ssh/ssh_installer.h"

namespace skep::coordinator {

Result<std::string> run_ssh_keygen(std::vector<std::string> arguments) {
  constexpr Duration kTimeout{10'000};  // It takes tens of milliseconds.
  arguments.insert(arguments.begin(), "ssh-keygen");
  ASSIGN_OR_RETURN(auto result, skep::run({.argv = arguments, .timeout = kTimeout}));
  if (result.status == 0) return std::move(result.out);
  return Error{Code::Unavailable, join(arguments, " ") + ": " + trim(result.err)};
}

Result<void> ensure_ssh_key(const std::string& path, const std::string& comment) {
  // The public key is written last, so if it exists the pair is complete.
  if (::access((path + ".pub").c_str(), F_OK) == 0) return {};
  // ssh-keygen does not sync, so its files can be empty after a power cut. Copy them durably.
  const std::string temporary = path + ".new";
  for (const std::string& suffix : {temporary, temporary + ".pub"}) {
    RETURN_IF_ERROR(remove_file(suffix));
  }
  RETURN_IF_ERROR(
      run_ssh_keygen({"-q", "-t", "ed25519", "-N", "", "-C", comment, "-f", temporary}));
  for (const auto& [suffix, mode] : {std::pair{"", 0600U}, std::pair{".pub", 0644U}}) {
    ASSIGN_OR_RETURN(auto text, read_file(temporary + suffix));
    if (!text) return Error{Code::NotFound, temporary + suffix + ": no such file"};
    RETURN_IF_ERROR(replace_file(path + suffix, *text, mode));
    RETURN_IF_ERROR(remove_file(temporary + suffix));
  }
  return {};
}

Result<void> check_service_can_use_key(const std::string& path, const std::string& owner) {
  std::string problem = owner + " has no `key`";
  if (!path.empty()) {
    if (::access(path.c_str(), F_OK) != 0 && ::access((path + ".pub").c_str(), F_OK) != 0)
      return {};
    if (run_ssh_keygen({"-y", "-P", "", "-f", path})) return {};
    problem = "the key of " + owner + ", " + path + ", is not a private key without a passphrase";
  }
  return refusal(
      Reason::SshKeyMissing,
      problem + ", and the service cannot use your ssh-agent or default keys",
      {.cause = "The service runs as the user skep, also while you are logged out.",
       .fix = {
           "ssh-keygen -t ed25519 -N '' -f service.key  # a key for the service",
           "Add service.key.pub to authorized_keys on each host, name service.key as its key in "
           "skep.yaml, and try again.",
           "skep serve  # or run it in your own session, with your agent"}});
}

Result<void> forget_host_key(const std::string& state_directory, const NodeId& node) {
  return remove_file(install::known_hosts_path(state_directory, node));
}

}  // namespace skep::coordinator
