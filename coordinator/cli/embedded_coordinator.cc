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
  std::error_code ec;
  const fs::path bin = fs::read_symlink("/proc/self/exe", ec).parent_path();
  const fs::path in_build_tree = bin.parent_path() / "opt-skep.tar";
  return fs::exists(in_build_tree, ec) ? in_build_tree.string()
                                       : (bin.parent_path() / "lib/skep/opt-skep.tar").string();
}

std::string agent_version() {
  using protocol::kBuildIdDigits;
  const auto id = install::read_build_id(bundle_path());
  if (!id || id->size() < kBuildIdDigits) return "";
  return std::string(kVersion) + "+" + id->substr(0, kBuildIdDigits);
}

Result<View> run_coordinator(const ClusterContext& context, Ledger& ledger, const Request& request,
                             const RunHooks& hooks) {
  const auto provider = make_provider(context, ledger.get(fact::kClusterId));
  if (!provider) return provider.error();
  SshInstaller installer(context.state_dir, bundle_path());
  // A read-only run installs nothing, so it accepts agents of any version.
  return run(context.config, request,
             Dependencies{.provider = **provider,
                          .installer = installer,
                          .ledger = ledger,
                          .directory = context.state_dir,
                          .agent_version = request.kind == RunKind::Observe ? "" : agent_version()},
             hooks);
}

}  // namespace skep::coordinator
