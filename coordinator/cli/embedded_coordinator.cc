#include "coordinator/cli/embedded_coordinator.h"

#include <filesystem>

#include "coordinator/cli/provider_factory.h"
#include "coordinator/ssh/bundle.h"
#include "coordinator/ssh/ssh_installer.h"
#include "coordinator/version.h"
#include "protocol/limits.h"

namespace skep::coordinator {

namespace fs = std::filesystem;

std::string bundle_path() {
  std::error_code problem;
  const fs::path bin = fs::read_symlink("/proc/self/exe", problem).parent_path();
  const fs::path beside = bin.parent_path() / "opt-skep.tar";
  return fs::exists(beside, problem) ? beside.string()
                                     : (bin.parent_path() / "lib/skep/opt-skep.tar").string();
}

std::string agent_version() {
  using protocol::kBuildIdShown;
  const auto id = install::build_id_of(bundle_path());
  if (!id || id->size() < kBuildIdShown) return "";
  return std::string(kVersion) + "+" + id->substr(0, kBuildIdShown);
}

Result<View> run_coordinator(const ClusterContext& context, Ledger& ledger, const Request& request,
                             const Host& host) {
  const auto provider = make_provider(context, ledger.get(fact::kClusterId));
  SshInstaller installer(context.folder, bundle_path());
  // A read-only run installs nothing, so it accepts agents of any version.
  return run(context.config, request,
             Doors{.provider = *provider,
                   .installer = installer,
                   .ledger = ledger,
                   .folder = context.folder,
                   .agent_version = request.aim == Aim::Look ? "" : agent_version()},
             host);
}

}  // namespace skep::coordinator
