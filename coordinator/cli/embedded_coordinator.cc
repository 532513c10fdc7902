#include "coordinator/cli/embedded_coordinator.h"

#include <algorithm>
#include <functional>

#include "common/json_codec.h"
#include "coordinator/cli/nodes/backup_program.h"
#include "coordinator/cli/nodes/remote.h"
#include "coordinator/cli/provider_factory.h"
#include "coordinator/config/installed_files.h"
#include "coordinator/runtime/state/state_saver.h"
#include "coordinator/ssh/bundle.h"
#include "coordinator/ssh/ssh_installer.h"
#include "coordinator/version.h"
#include "protocol/limits.h"

namespace skep::coordinator {
namespace {

Result<void> put_state(const ClusterContext& context, Provider& provider, const NodeConfig& node,
                       const protocol::SealedState& state, const std::atomic<bool>& cancel) {
  ASSIGN_OR_RETURN(const auto machines, provider.describe(std::span(&node, 1)));
  const auto machine = std::ranges::find(machines, node.name, &Machine::node);
  if (machine == machines.end()) return Error{Code::NotFound, node.name.value + " has no machine"};
  const auto spooled = run_backup_on_node(context, *machine,
                                          {.arguments = {"put-state"},
                                           .input = dump_json(encode_json(state)),
                                           .timeout = kRemoteScriptTimeout,
                                           .cancel = &cancel});
  return spooled ? Result<void>{} : spooled.error();
}

}  // namespace

std::string agent_version() {
  using protocol::kBuildIdDigits;
  const auto id = install::read_build_id(installed::agent_bundle());
  if (!id || id->size() < kBuildIdDigits) return "";
  return std::string(kVersion) + "+" + id->substr(0, kBuildIdDigits);
}

Result<View> run_coordinator(const ClusterContext& context, Ledger& ledger, const Request& request,
                             const RunHooks& hooks) {
  ASSIGN_OR_RETURN(const auto provider, make_provider(context, ledger.get(fact::kClusterId)));
  SshInstaller installer(context.state_dir, installed::agent_bundle());
  // A read-only run installs nothing, so it accepts agents of any version.
  const bool read_only = request.kind() == RunKind::Observe;
  const Dependencies dependencies{.provider = *provider,
                                  .installer = installer,
                                  .ledger = ledger,
                                  .directory = context.state_dir,
                                  .agent_version = read_only ? "" : agent_version()};
  if (read_only) return run_coordinator(context.config, request, dependencies, hooks);
  StateSaver saver(context.config, context.state_dir, ledger,
                   std::bind_front(put_state, std::cref(context), std::ref(*provider)));
  RunHooks saving = hooks;
  saving.on_view = [&](const View& view) {
    if (hooks.on_view) hooks.on_view(view);
    saver.observe(view, SystemClock().now());
  };
  auto view = run_coordinator(context.config, request, dependencies, saving);
  if (view) saver.finish(*view, SystemClock().now());
  return view;
}

}  // namespace skep::coordinator
