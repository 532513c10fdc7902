#include "agent/reconcilers/storage/encryption/reconciler.h"

#include <algorithm>

#include "agent/reconcilers/storage/encryption/key_plan.h"
#include "agent/reconcilers/storage/encryption/keys.h"
#include "common/machine_name.h"
#include "common/reasons/storage.h"

namespace skep::agent::encryption {
namespace {

constexpr Duration kUnlockRetryInterval = 5s;

Error not_encrypted(const Claim& claim) {
  return {Code::Unavailable,
          "the data disk is not encrypted yet",
          Reason::DiskNotEncrypted,
          {.cause = "It was formatted before disks.encryption was set.",
           .fix = {"skep disk encrypt " + configured_name(claim.node).value}}};
}

/// An interrupted luksFormat leaves either no signature or its own.
bool is_half_created(const Disk& partition) {
  return std::ranges::all_of(partition.signatures, [](const Signature& signature) {
    return signature.type == "crypto_LUKS";
  });
}

/// Nothing is stored in the container before its step is done, so it can simply be created again.
Result<Decision> create_container(const Facts& facts, const protocol::EncryptionSpec& spec) {
  const Claim& claim = *facts.claim;
  const Disk& partition = facts.partition.disk;
  const bool started = claim.step(kEncryptionStep) == Progress::Started;
  const bool empty = partition.signatures.empty() && facts.partition.is_blank(claim.random);
  const bool writable = empty || claim.approved || (started && is_half_created(partition));
  if (!writable || partition.in_use || facts.is_open) {
    return refusal(
        Reason::DeviceNotEmpty, facts.device + " is not empty, or is in use",
        {.cause = "Another program has written to the partition. Skep has not overwritten it.",
         .evidence = {describe(partition)},
         .fix = start_over_hints(claim.node, "")});
  }
  const auto passphrase =
      find_passphrase(spec, spec.recovery_keys.empty() ? "" : spec.recovery_keys.back().id);
  if (!passphrase) {
    return Wait{.reason = Reason::AwaitingDiskPassphrase,
                .message = "waiting for the coordinator to send the recovery passphrase",
                .explanation = {.fix = {"skep up"}},
                .recheck_after = kUnlockRetryInterval};
  }
  if (!started) return record_step(claim, kEncryptionStep, Progress::Started);
  Claim next = claim;
  next.keys = {{kFirstSlot, DiskKey::Kind::Recovery, spec.recovery_keys.back().id}};
  return Change{.description = "encrypt " + facts.device,
                .effect = luks::format(facts.device, luks::planned_uuid(claim), facts.sector,
                                       kFirstSlot, *passphrase),
                .followed_by = {record_step(next, kEncryptionStep, Progress::Done).effect}};
}

Error header_lost(const Facts& facts) {
  return refusal(Reason::EncryptionHeaderLost,
                 facts.device + " no longer has the LUKS header that Skep created",
                 {.cause = "The partition was overwritten or is damaged. Its data cannot be "
                           "decrypted without the header. Skep has not overwritten it.",
                  .evidence = {describe(facts.partition.disk)},
                  .fix = start_over_hints(facts.claim->node, "")});
}

std::vector<std::string> describe_key_failures(const Facts& facts) {
  std::vector<std::string> lines = facts.unlock_keys.failures;
  for (const auto& [url, why] : facts.unusable_servers)
    lines.push_back("cannot bind to " + url + ": " + why);
  return lines;
}

Explanation explain_locked_disk(const Facts& facts) {
  return {.cause =
              "The node needs one of its keys to unlock the disk. The data is intact, and "
              "the node continues as soon as it gets a key.",
          .evidence = describe_key_failures(facts),
          .fix = {"Start one of the Tang servers, if the disk is bound to any.",
                  "If the keys are lost for good, set other servers in disks.tang, or remove "
                  "it and set `encryption: system-disk`. Then run `skep up`."}};
}

Change unlock(const Facts& facts) {
  return {.description = "unlock " + facts.device,
          .effect = luks::cryptsetup({"open", "--type", "luks2", facts.device, kCryptName},
                                     *facts.unlock_keys.newest),
          .failure_reason = Reason::DiskLocked,
          .failure_explanation = {
              .cause = "The kernel may lack dm-crypt, or the key file may be damaged.",
              .fix = {"Check the kernel log: skep ssh " + facts.claim->node.value + " -- dmesg",
                      "A damaged key file is replaced once you delete it from " +
                          std::string(luks::kKeyDirectory) + " and run `skep up`."}}};
}

Error keys_outdated(const Facts& facts) {
  return {Code::Unavailable,
          "the data disk lacks some of its keys",
          Reason::DiskKeysOutdated,
          {.cause = "A Tang server is unreachable or has another thumbprint, or the coordinator "
                    "has not sent the recovery passphrase. The disk keeps its old keys meanwhile.",
           .evidence = describe_key_failures(facts),
           .fix = {"Start the server, or correct disks.tang in skep.yaml. Then run `skep up`."}}};
}

}  // namespace

Result<Decision> decide(const Facts& facts, const protocol::EncryptionSpec& spec) {
  if (!facts.claim)
    return Error{Code::Unavailable, "no data disk has been chosen yet", Reason::DiskNotClaimed};
  const Claim& claim = *facts.claim;
  if (!claim.encrypted && spec.mode != protocol::Encryption::None) return not_encrypted(claim);
  if (!claim.encrypted) return Satisfied{};
  if (facts.device.empty())
    return Error{Code::Unavailable, "the data disk is not attached", Reason::ClaimedDiskMissing};
  if (claim.step(kEncryptionStep) != Progress::Done) return create_container(facts, spec);
  if (!luks::has_header(claim, facts.partition.disk)) return header_lost(facts);
  if (!facts.header) {
    return Error{Code::Unavailable, "cryptsetup cannot read the header of " + facts.device,
                 Reason::EncryptionHeaderLost};
  }
  if (auto change = forget_lost_keys(facts)) return *std::move(change);
  if (!facts.is_open && facts.unlock_keys.newest) return unlock(facts);
  if (auto change = add_missing_key(facts, spec)) return *std::move(change);
  if (!facts.is_open) {
    return Wait{.reason = Reason::DiskLocked,
                .message = "the data disk is locked, and none of its keys is available",
                .explanation = explain_locked_disk(facts),
                .recheck_after = kUnlockRetryInterval};
  }
  if (!missing_keys(claim, spec).empty()) return keys_outdated(facts);
  if (auto change = remove_old_key(facts, spec)) return *std::move(change);
  return Satisfied{};
}

EncryptionReconciler::EncryptionReconciler(const Context& context)
    : spec_(context.spec.disk.encryption), down_(context.spec.down) {}

bool EncryptionReconciler::is_tolerable(const Error& error,
                                        std::span<const EffectResult> results) const {
  if (error.reason == Reason::DiskNotEncrypted) return true;
  const auto facts = read(spec_, results);
  return facts && facts->is_open && facts->claim->step(kEncryptionStep) == Progress::Done;
}

Result<Decision> EncryptionReconciler::decide(std::span<const EffectResult> results) const {
  ASSIGN_OR_RETURN(const auto facts, read(spec_, results));
  // A teardown only needs the disk unlocked, although that can take a new key.
  if (down_ && facts.is_open) return Satisfied{};
  auto decision = encryption::decide(facts, spec_);
  // A node without its keys does not come back from a reboot, so `drift: report` holds nothing.
  if (auto* change = decision ? std::get_if<Change>(&*decision) : nullptr)
    change->restores_service = true;
  return decision;
}

}  // namespace skep::agent::encryption
