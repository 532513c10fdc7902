#include "agent/reconcilers/host/packages/decide.h"

#include <algorithm>

#include "agent/reconcilers/host/packages/cluster_store.h"
#include "agent/reconcilers/host/packages/commands.h"
#include "agent/reconcilers/host/packages/failure.h"
#include "agent/reconcilers/host/packages/holds.h"
#include "agent/reconcilers/host/packages/kernel.h"
#include "agent/reconcilers/host/packages/preview.h"
#include "agent/reconcilers/host/packages/records.h"
#include "agent/reconcilers/host/packages/repository.h"
#include "agent/reconcilers/host/packages/vault.h"
#include "common/reasons/agent.h"
#include "common/reasons/host.h"
#include "common/strings.h"

namespace skep::agent::packages {
namespace {

constexpr std::string_view kInitramfsOn = "update_initramfs=yes\n";
constexpr std::string_view kInitramfsOff =
    "update_initramfs=no  # skep: restored to yes after package installation\n";

std::string replaced(std::string text, std::string_view from, std::string_view to) {
  return text.replace(text.find(from), from.size(), to);
}

Wait await_cloud_init(const Desired& desired) {
  return {.reason = Reason::AwaitingCloudInit,
          .message = "waiting for cloud-init to finish",
          .explanation = {.cause = "cloud-init may still change repositories, packages and disks.",
                          .evidence = {"/run/cloud-init/result.json does not exist yet"},
                          .fix = {desired.on_node("cloud-init status --long"),
                                  "If it will never finish: " +
                                      desired.on_node("touch /run/cloud-init/result.json")}},
          .recheck_after = Duration(2'000)};
}

std::optional<Change> prepare_apt(const Facts& facts, const Desired& desired) {
  if (facts.interrupted) {
    return Change{.description = "finish the interrupted dpkg run",
                  .effect = configure_unpacked(),
                  .reprobe_on_failure = true};
  }
  if (!facts.list_is_fresh) return refresh_apt_lists(facts, desired);
  if (std::ranges::none_of(facts.packages, [](const auto& entry) { return entry.second.broken; }))
    return std::nullopt;
  return Change{.description = "repair the interrupted installation",
                .effect = apt_get({"--no-install-recommends", "--fix-broken", "install"})};
}

Change update_system(const Facts& facts, const Desired& desired) {
  // A new kernel needs its initramfs.
  if (auto change = restore_initramfs_updates(facts.file(kInitramfsPath))) return *change;
  if (!installed_docker_version(facts, desired).empty()) {
    if (auto change = hold_docker(facts, desired)) return *change;
  }
  return {.description = "update the system's packages",
          .effect = upgrade_all(desired.backend),
          .followed_by = {ReplaceFile{kUpdatedStampPath, ""}}};
}

/// Returns the next step that must precede `transaction`, or Satisfied if there is none.
Result<Decision> prepare(const Facts& facts, const Desired& desired,
                         const std::optional<Transaction>& transaction) {
  const bool is_new = !facts.joined_quorum && !desired.down;
  if (is_new && facts.cloud_init_running) return await_cloud_init(desired);
  RETURN_IF_ERROR(check_conflicts(facts, desired));
  if (is_new) {
    RETURN_IF_ERROR(check_cluster_store(facts, desired));
  }

  const bool installs_docker = transaction && transaction->installs_docker;
  if (!docker_packages(facts, desired).docker_ce) {
    if (auto change = remove_repository(facts, desired)) return *std::move(change);
  } else if (facts.file(repository_path(desired.backend)) ||
             (installs_docker && !desired.repository.empty())) {
    if (auto change = define_repository(facts, desired)) return *std::move(change);
  }
  const bool updates = is_new && desired.update && !facts.file(kUpdatedStampPath);
  if (!transaction && !updates) return Satisfied{};
  if (auto change = switch_to_vault(facts, desired)) return *std::move(change);
  if (auto change = prepare_apt(facts, desired)) return *std::move(change);
  if (updates) return update_system(facts, desired);
  return Satisfied{};
}

bool is_prepared(const Result<Decision>& step) {
  return step && std::holds_alternative<Satisfied>(*step);
}

/// Without Skep's configuration, Docker would apply the metadata of a thin pool to a new pool on
/// loop devices. Of the conditions with "|", one must hold (systemd.unit(5)).
std::string start_conditions(const std::string& docker_path) {
  return "# Written by Skep.\n[Unit]\nConditionPathIsMountPoint=" + docker_path +
         "\nConditionPathExists=|!" + docker_path +
         "/devicemapper\nConditionPathExists=|/etc/systemd/system/docker.service.d/20-skep.conf\n";
}

Change install(const Facts& facts, const Desired& desired, const Transaction& transaction) {
  // This must precede the installation, because the package's script starts Docker.
  const std::string conditions = start_conditions(desired.docker_path);
  if (transaction.installs_docker && facts.file(kDropInPath) != conditions) {
    return {.description = "prevent Docker from starting without its volume",
            .effect = ReplaceFile{kDropInPath, conditions}};
  }
  // Rebuilding the initramfs takes a third of the installation time. Only extra packages may need
  // it.
  const std::string initramfs = facts.file(kInitramfsPath).value_or("");
  if (transaction.essential && desired.extra.empty() && contains(initramfs, kInitramfsOn)) {
    return {
        .description = "suspend initramfs updates",
        .effect = ReplaceFile{kInitramfsPath, replaced(initramfs, kInitramfsOn, kInitramfsOff)}};
  }
  Change change{.description = transaction.describe(),
                .effect = transaction_command(facts, desired, transaction, Mode::Install),
                .disruptive = !transaction.replaced_version.empty()};
  // Some packages restart the daemon, and others leave the old version running.
  if (change.disruptive)
    change.followed_by.emplace_back(ChangeUnit{UnitVerb::Restart, "docker.service"});
  change.followed_by.emplace_back(RemoveFile{kPreviewedPath});
  return change;
}

Decision finish(const Facts& facts, const Desired& desired) {
  if (auto change = restore_initramfs_updates(facts.file(kInitramfsPath))) return *change;
  if (auto change = record_new_keys(facts)) return *change;
  if (desired.down) return Satisfied{};
  if (auto change = hold_docker(facts, desired)) return *change;
  if (auto change = load_modules(facts, desired)) return *change;
  return Satisfied{};
}

Result<Decision> next_step(const Facts& facts, const Desired& desired,
                           const std::optional<Transaction>& transaction,
                           std::span<const EffectResult> results) {
  if (auto step = prepare(facts, desired, transaction); !is_prepared(step)) return step;
  if (!transaction) return finish(facts, desired);
  if (is_previewed(facts, *transaction)) return install(facts, desired, *transaction);
  return accept_preview(facts, desired, *transaction, results);
}

}  // namespace

std::optional<Change> restore_initramfs_updates(const std::optional<std::string>& config) {
  if (!config || !contains(*config, kInitramfsOff)) return std::nullopt;
  return Change{.description = "resume initramfs updates",
                .effect = ReplaceFile{.path = kInitramfsPath,
                                      .text = replaced(*config, kInitramfsOff, kInitramfsOn)}};
}

std::vector<Effect> follow_up_probes(const Facts& facts, const Desired& desired) {
  const auto transaction = next_transaction(facts, desired);
  if (!transaction || is_previewed(facts, *transaction)) return {};
  if (!is_prepared(prepare(facts, desired, transaction))) return {};
  return preview_probes(facts, desired, *transaction);
}

Result<Decision> decide(const Facts& facts, const Desired& desired,
                        std::span<const EffectResult> results) {
  const auto transaction = next_transaction(facts, desired);
  auto decision = next_step(facts, desired, transaction, results);
  auto* change = decision ? std::get_if<Change>(&*decision) : nullptr;
  if (change == nullptr) return decision;
  if (transaction && transaction->essential) change->restores_service = true;
  use_proxy(desired.proxy, change->effect);
  for (Effect& effect : change->followed_by) use_proxy(desired.proxy, effect);
  if (change->failure_reason == Reason::ChangeFailed)
    change->diagnose = [desired](const ToolResult& failed) { return diagnose(desired, failed); };
  return decision;
}

}  // namespace skep::agent::packages
