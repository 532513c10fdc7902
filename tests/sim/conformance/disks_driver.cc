// Each verb creates its reconciler from scratch, like a newly started agent.

#include "tests/sim/conformance/disks_driver.h"

#include <utility>

#include "agent/reconcile/runner.h"
#include "agent/reconcilers/shared/disk_claim.h"
#include "agent/reconcilers/storage/filesystem/reconciler.h"
#include "agent/reconcilers/storage/lvm/reconciler.h"
#include "agent/reconcilers/storage/mount/reconciler.h"
#include "agent/reconcilers/storage/partition/reconciler.h"
#include "common/strings.h"

namespace skep::sim {
namespace {

using agent::Runner;
using agent::RunTool;

constexpr const char* kDisk = "/dev/vdb";

using Strings = std::vector<std::string>;

Strings drop_first(const Strings& strings, std::ptrdiff_t first) {
  return {strings.begin() + first, strings.end()};
}

/// For example "in use, 1 partition, dos partition table". Omits machine-specific details.
std::string summarize(const agent::DiskProbeResult& probed) {
  Strings parts;
  if (probed.disk.in_use) parts.emplace_back("in use");
  if (const auto count = probed.disk.partitions.size(); count != 0) {
    parts.push_back(std::to_string(count) + " partition");
  }
  for (const agent::Signature& signature : probed.disk.signatures) {
    std::string text = (signature.unfinished ? "unfinished " : "") + signature.type;
    if (signature.partition_table) text += " partition table";
    if (!signature.label.empty()) text += " \"" + signature.label + "\"";
    parts.push_back(std::move(text));
  }
  if (probed.disk.signatures.empty()) parts.emplace_back(probed.first_nonzero ? "bytes" : "empty");
  return join(parts, ", ");
}

/// For example "group skep, docker active, mysql active".
std::string summarize(const agent::lvm::Facts& facts) {
  Strings parts;
  for (const auto& volume : facts.physical) {
    if (volume.device != facts.device) continue;
    parts.push_back(volume.group.empty() ? "no group" : "group " + volume.group);
  }
  for (const auto& volume : facts.logical)
    parts.push_back(volume.name + (volume.active ? " active" : ""));
  return parts.empty() ? "none" : join(parts, ", ");
}

/// Returns a tool's command line, or for an update of the disk claim, its completed steps.
std::string describe_change(const agent::Effect& effect) {
  if (const auto* tool = std::get_if<RunTool>(&effect)) return join(tool->argv, " ");
  const auto* file = std::get_if<agent::ReplaceFile>(&effect);
  if (file == nullptr || file->path != agent::kClaimPath) return "another change";
  const auto claim = agent::decode_claim(file->text);
  if (!claim) return "invalid claim";
  std::vector<std::string> completed;
  for (const auto& [step, progress] : claim->steps) {
    if (progress == agent::Progress::Done) completed.push_back(step);
  }
  return "claim [" + join(completed, " ") + "]";
}

class DisksDriver : public Driver {
 public:
  explicit DisksDriver(std::unique_ptr<DisksMachine> machine) : machine_(std::move(machine)) {
    context_.spec.cluster = ClusterId("00c0ffee00c0ffee");
    context_.spec.node = NodeId("kn1");
    context_.spec.disk.device = kDisk;
    context_.spec.disk.docker_path = "/run/skep-disks/docker";
    context_.spec.disk.mysql_path = "/run/skep-disks/mysql";
    context_.host.os_id = "debian";
    context_.host.device_mapper = true;
  }

  Result<void> perform(const Step& step) override {
    if (step.verb == "run") return run_checked(drop_first(step.arguments, 1));
    if (step.verb == "cut")
      return interrupt_after(step.arguments.at(1), std::stoi(step.arguments.at(2)));
    if (step.verb == "give") return give();
    if (step.verb == "forget") {
      context_.spec.disk.approved_disk.reset();
      const auto done = execute(agent::RemoveFile{.path = agent::kClaimPath});
      return done ? Result<void>{} : done.error();
    }
    return Error{Code::Invalid, "unknown action"};
  }

  Result<std::string> observe(const Step& step, const std::string& /*id*/) override {
    const Strings& arguments = step.arguments;
    if (step.verb == "see") return describe_device(arguments.size() > 1 ? arguments[1] : kDisk);
    if (step.verb == "pass") return run_pass(arguments.at(1));
    if (step.verb == "next") return next_change(arguments.at(1));
    if (step.verb == "exits") return exit_status(drop_first(arguments, 1));
    if (step.verb == "volumes") return volumes();
    return Error{Code::Invalid, "unknown expectation"};
  }

 private:
  agent::EffectResult execute(const agent::Effect& effect) { return machine_->execute(effect); }

  Result<std::unique_ptr<agent::Reconciler>> make_reconciler(const std::string& name) const {
    using Pointer = std::unique_ptr<agent::Reconciler>;
    if (name == "partition") return Pointer(new agent::partition::PartitionReconciler(context_));
    if (name == "lvm") return Pointer(new agent::lvm::LvmReconciler(context_));
    if (name == "filesystem") return Pointer(new agent::filesystem::FilesystemReconciler(context_));
    if (name == "mount") return Pointer(new agent::mount::MountReconciler(context_));
    return Error{Code::Invalid, "unknown reconciler " + name};
  }

  std::string describe_device(const std::string& device) {
    const auto result = execute(agent::ProbeDisk{device});
    if (!result) return result.error().code == Code::NotFound ? "none" : result.error().message;
    return summarize(std::get<agent::DiskProbeResult>(*result));
  }

  Result<std::string> run_pass(const std::string& name) {
    auto reconciler = make_reconciler(name);
    if (!reconciler) return std::move(reconciler).error();
    Runner runner(**reconciler);
    while (auto effect = runner.next()) runner.on_result(execute(*effect));
    const auto& end = *runner.outcome();
    if (!end && end.error().code == Code::Refused) {
      return "refused: " + std::string(to_string(end.error().reason));
    }
    if (!end) return end.error().message;
    const auto* wait = std::get_if<agent::Wait>(&*end);
    return wait == nullptr ? std::string("ready") : "waiting: " + wait->message;
  }

  /// Describes the reconciler's next change without making it.
  Result<std::string> next_change(const std::string& name) {
    auto reconciler = make_reconciler(name);
    if (!reconciler) return std::move(reconciler).error();
    Runner runner(**reconciler);
    while (auto effect = runner.next()) {
      if (runner.is_changing()) return describe_change(*effect);
      runner.on_result(execute(*effect));
    }
    return *runner.outcome() ? std::string("nothing") : runner.outcome()->error().message;
  }

  /// Makes `changes` changes, and simulates a crash before the result of the last one arrives.
  Result<void> interrupt_after(const std::string& name, int changes) {
    auto reconciler = make_reconciler(name);
    if (!reconciler) return std::move(reconciler).error();
    Runner runner(**reconciler);
    while (auto effect = runner.next()) {
      const bool last = runner.is_changing() && --changes == 0;
      auto result = execute(*effect);
      if (last) return result ? Result<void>{} : std::move(result).error();
      runner.on_result(std::move(result));
    }
    const auto& end = *runner.outcome();
    return end ? Error{Code::Invalid, name + " finished with fewer changes"} : end.error();
  }

  /// Updates the spec as `skep disk give` does.
  Result<void> give() {
    const auto result = execute(agent::ProbeDisk{kDisk});
    if (!result) return result.error();
    context_.spec.disk.approved_disk = std::get<agent::DiskProbeResult>(*result).disk.serial;
    return {};
  }

  agent::EffectResult run(const Strings& argv) {
    RunTool tool{.argv = argv};
    if (argv.at(0) == "sfdisk" && argv.at(1) != "--dump") {
      const auto result = execute(agent::ProbeDisk{argv.back()});
      if (!result) return result;
      const agent::Disk& disk = std::get<agent::DiskProbeResult>(*result).disk;
      agent::Claim claim;
      claim.size = disk.size;
      const auto plan = agent::partition::plan_for(claim, disk.sector);
      tool.input = agent::partition::script_for(plan, argv.back());
    }
    return execute(tool);
  }

  Result<void> run_checked(const Strings& argv) {
    const auto result = run(argv);
    if (!result) return result.error();
    const auto& output = std::get<agent::ToolResult>(*result);
    if (output.status == 0) return {};
    return Error{Code::Unavailable, std::to_string(output.status) + ": " + output.err};
  }

  Result<std::string> exit_status(const Strings& argv) {
    const auto result = run(argv);
    if (!result) return result.error();
    const auto& output = std::get<agent::ToolResult>(*result);
    return std::to_string(output.status) + " " + output.err;
  }

  Result<std::string> volumes() {
    std::vector<agent::EffectResult> observed;
    for (const auto& probe : agent::lvm::probes()) observed.push_back(execute(probe));
    for (const auto& probe : agent::lvm::follow_up_probes(observed))
      observed.push_back(execute(probe));
    const auto facts = agent::lvm::read(observed);
    if (!facts) return facts.error();
    return summarize(*facts);
  }

  std::unique_ptr<DisksMachine> machine_;
  agent::Context context_;
};

}  // namespace

std::unique_ptr<Driver> make_disks_driver(std::unique_ptr<DisksMachine> machine) {
  return std::make_unique<DisksDriver>(std::move(machine));
}

}  // namespace skep::sim
