#include "agent/reconcilers/host/packages/purge.h"

#include <iterator>
#include <utility>

#include "agent/effects/results.h"
#include "agent/reconcilers/host/packages/decide.h"
#include "agent/reconcilers/host/packages/facts.h"
#include "common/strings.h"

namespace skep::agent::packages {
namespace {

struct InstallRecord {
  std::vector<std::string> removable;
  std::string retained;  // One name per line.
};

Result<InstallRecord> read_install_record(const EffectResult& result, Backend backend) {
  auto text = file_text(result);
  if (!text) return std::move(text).error();
  InstallRecord install_record;
  for (const std::string& name : split_lines(text->value_or(""))) {
    if (is_storage_package(name, backend)) {
      install_record.retained += name + "\n";
    } else {
      install_record.removable.push_back(name);
    }
  }
  return install_record;
}

/// dpkg and rpm refuse to remove a package that another depends on, whereas apt and dnf would
/// remove both. Never use `dpkg --purge`: it makes docker.io empty /var/lib/docker.
std::vector<std::string> removal_command(Backend backend, const std::string& name, bool dry_run) {
  const bool apt = backend == Backend::Apt;
  std::vector<std::string> argv{apt ? "dpkg" : "rpm"};
  if (dry_run) argv.emplace_back(apt ? "--simulate" : "--test");
  argv.emplace_back(apt ? "--remove" : "--erase");
  argv.push_back(name);
  return argv;
}

Result<bool> is_removable(const EffectResult& dry_run) {
  auto tool = as<ToolResult>(dry_run);
  if (!tool) return std::move(tool).error();
  if (auto opened = check_rpm_database(*tool); !opened) return std::move(opened).error();
  const auto mentions = [&tool](std::string_view description) {
    return tool->err.find(description) != std::string::npos;
  };
  // For a package that is not installed, dpkg succeeds with a warning and rpm fails.
  if (tool->status == 0) return !mentions("ignoring request");
  // rpm keeps one modules package per kernel and refuses to remove them by their common name.
  if (mentions("dependenc") || mentions("is not installed") || mentions("specifies multiple"))
    return false;
  return tool_output(dry_run).error();
}

}  // namespace

PurgeReconciler::PurgeReconciler(std::unique_ptr<Reconciler> inner, const Context& context)
    : inner_(std::move(inner)),
      backend_(detect_backend(context.host).value_or(Backend::Apt)),
      purges_(context.spec.purge),
      own_probe_count_(purges_ ? 3 : 1) {}

std::vector<Effect> PurgeReconciler::probes() const {
  std::vector<Effect> all;
  if (purges_) all = {ReadFile{.path = kInstallRecordPath}, ReadFile{.path = kDropInPath}};
  all.emplace_back(ReadFile{.path = kInitramfsPath});
  std::ranges::move(inner_->probes(), std::back_inserter(all));
  return all;
}

std::vector<Effect> PurgeReconciler::follow_up_probes(std::span<const EffectResult> results) const {
  std::vector<Effect> all;
  if (!purges_) return all;
  const auto install_record = read_install_record(results[0], backend_);
  if (!install_record) return all;
  for (const std::string& name : install_record->removable) {
    all.emplace_back(RunTool{.argv = removal_command(backend_, name, /*dry_run=*/true)});
  }
  return all;
}

Result<Decision> PurgeReconciler::decide(std::span<const EffectResult> results) const {
  auto decision = inner_->decide(results.subspan(own_probe_count_));
  if (!decision || !std::holds_alternative<Satisfied>(*decision)) return decision;
  auto initramfs = file_text(results[own_probe_count_ - 1]);
  if (!initramfs) return std::move(initramfs).error();
  if (auto change = restore_initramfs_updates(*initramfs)) return *std::move(change);
  if (!purges_) return Satisfied{};
  const auto install_record = read_install_record(results[0], backend_);
  if (!install_record) return install_record.error();
  const auto& names = install_record->removable;
  if (names.empty()) return Satisfied{};
  const auto dry_run = results.last(names.size());
  for (std::size_t at = 0; at < names.size(); ++at) {
    auto removable = is_removable(dry_run[at]);
    if (!removable)
      return std::move(removable).error().within("check whether " + names[at] + " can be removed");
    if (!*removable) continue;
    return Change{.description = "remove package " + names[at],
                  .effect = RunTool{.argv = removal_command(backend_, names[at], /*dry_run=*/false),
                                    .environment = {{"DEBIAN_FRONTEND", "noninteractive"}},
                                    .timeout = kInstallTimeout,
                                    .idle_timeout = kInstallIdleTimeout}};
  }
  auto drop_in = file_text(results[1]);
  if (!drop_in) return std::move(drop_in).error();
  // The drop-in would prevent a Docker that is installed later from starting.
  if (*drop_in) {
    return Change{.description = "remove the drop-in for docker.service",
                  .effect = RemoveFile{.path = kDropInPath}};
  }
  // Packages that could not be removed are no longer Skep's responsibility.
  return Change{
      .description = "update the record of installed packages",
      .effect = ReplaceFile{.path = kInstallRecordPath, .text = install_record->retained}};
}

Findings PurgeReconciler::findings(std::span<const EffectResult> results) const {
  return inner_->findings(results.subspan(own_probe_count_));
}

}  // namespace skep::agent::packages
