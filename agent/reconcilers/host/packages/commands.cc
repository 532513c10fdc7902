#include "agent/reconcilers/host/packages/commands.h"

#include <utility>

#include "agent/reconcilers/host/packages/facts.h"

namespace skep::agent::packages {

RunTool package_tool(std::vector<std::string> argv) {
  return {.argv = std::move(argv),
          .environment = {{"DEBIAN_FRONTEND", "noninteractive"},
                          {"APT_LISTCHANGES_FRONTEND", "none"},
                          {"NEEDRESTART_SUSPEND", "1"}},
          .timeout = kInstallTimeout,
          .idle_timeout = kInstallIdleTimeout};
}

RunTool apt_get(const std::vector<std::string>& arguments) {
  std::vector<std::string> argv{"apt-get", "--quiet", "--assume-yes"};
  for (const char* option :
       {"DPkg::Lock::Timeout=240", "Acquire::Retries=3", "Dpkg::Use-Pty=0",
        "Dpkg::Options::=--force-confdef", "Dpkg::Options::=--force-confold"}) {
    argv.emplace_back("-o");
    argv.emplace_back(option);
  }
  argv.insert(argv.end(), arguments.begin(), arguments.end());
  return package_tool(std::move(argv));
}

RunTool update_apt_lists() {
  return apt_get({"-o", "APT::Update::Error-Mode=any", "-o",
                  "APT::Update::Post-Invoke-Success::=touch " + std::string(kListStampPath),
                  "update"});
}

RunTool configure_unpacked() {
  return package_tool({"dpkg", "--force-confdef", "--force-confold", "--configure", "-a"});
}

}  // namespace skep::agent::packages
