#include "agent/tasks/encryption_tasks.h"

#include "agent/effects/results.h"
#include "agent/reconcilers/shared/luks.h"
#include "common/reasons/storage.h"
#include "protocol/report/set_aside.h"

namespace skep::agent::tasks {
namespace {

/// SELinux confines cryptsetup together with LVM, and keeps it out of Skep's own directory.
constexpr const char* kTrialFile = "/run/lvm/skep-encryption-trial";
constexpr const char* kTrialMapping = "skep_trial";
constexpr const char* kMarkingDisk = "marking the disk";

Result<void> check_nothing_set_aside(const protocol::NodeSpec& spec, const EffectResult& volume) {
  ASSIGN_OR_RETURN(const auto listing, as<DirectoryListing>(volume));
  for (const std::string& name : listing.names.value_or(std::vector<std::string>{})) {
    if (!protocol::is_set_aside_name(name)) continue;
    return refusal(Reason::CannotEncryptDisk,
                   spec.disk.mysql_path + "/" + name + " was set aside. The disk was not changed",
                   {.fix = {"skep set-aside list"}});
  }
  return {};
}

}  // namespace

TryEncryptionTask::TryEncryptionTask(const Context& context) {
  const Secret passphrase("not a secret");
  const std::string uuid = planned_uuid(context.spec.cluster, context.spec.node, "trial");
  const std::string activity = "trying dm-crypt";
  trials_ = {{activity, RunTool{.argv = {"truncate", "--size=20M", kTrialFile}}},
             {activity, luks::format(kTrialFile, uuid, Bytes{512}, 0, passphrase)},
             {activity, luks::cryptsetup({"open", kTrialFile, kTrialMapping}, passphrase)},
             {"trying blkdiscard", RunTool{.argv = {"blkdiscard", "--zeroout",
                                                    std::string("/dev/mapper/") + kTrialMapping}}}};
  const protocol::EncryptionSpec& spec = context.spec.disk.encryption;
  if (spec.mode != protocol::Encryption::Tang) return;
  for (const auto& [url, thumbprint] : spec.tang)
    trials_.push_back({"trying the Tang server " + url, luks::probe_binding(url, thumbprint)});
}

Result<Step> TryEncryptionTask::next(const TaskInput& input) {
  if (const auto output = tool_output(input.result); started_ > 0 && !output) {
    return refusal(Reason::CannotEncryptDisk,
                   trials_[started_ - 1].activity + " failed. No disk was changed",
                   {.cause = "Encryption needs cryptsetup, a kernel with dm-crypt, and all Tang "
                             "servers. A container cannot use it.",
                    .evidence = {output.error().message},
                    .fix = {"skep check", "skep up  # installs what is missing"}});
  }
  if (started_ == trials_.size()) return Succeeded{"the node can use encryption"};
  return trials_[started_++];
}

std::vector<Effect> TryEncryptionTask::cleanup() const {
  return {luks::cryptsetup({"close", kTrialMapping}), RemoveFile{kTrialFile}};
}

Result<Step> WipeDiskTask::mark_claim(const EffectResult& disks) {
  ASSIGN_OR_RETURN(const auto listing, as<DiskListing>(disks));
  const Disk* disk = claimed_disk(*claim_, listing.disks);
  if (disk == nullptr)
    return Error{Code::Unavailable, "the data disk is not attached", Reason::ClaimedDiskMissing};
  claim_->unwiped = disk->size;
  return Execute{kMarkingDisk, write_claim(*claim_)};
}

Result<Step> WipeDiskTask::next(const TaskInput& input) {
  const protocol::NodeSpec& spec = input.context.spec;
  if (!input.result) return input.result.error();
  switch (phase_) {
    case Phase::Initial:
      phase_ = Phase::ReadClaim;
      return Execute{kMarkingDisk, probe_claim()};
    case Phase::ReadClaim: {
      ASSIGN_OR_RETURN(claim_, claim_from_result(input.result));
      if (!claim_) return Error{Code::Unavailable, "no disk is claimed", Reason::DiskNotClaimed};
      if (claim_->encrypted || claim_->unwiped) break;
      phase_ = Phase::ListedVolume;
      return Execute{kMarkingDisk, ListDirectory{spec.disk.mysql_path}};
    }
    case Phase::ListedVolume:
      RETURN_IF_ERROR(check_nothing_set_aside(spec, input.result));
      phase_ = Phase::ListedDisks;
      return Execute{kMarkingDisk, ListDisks{}};
    case Phase::ListedDisks:
      phase_ = Phase::Marked;
      return mark_claim(input.result);
    case Phase::Marked:
      break;
  }
  return Succeeded{"the data is given up"};
}

}  // namespace skep::agent::tasks
