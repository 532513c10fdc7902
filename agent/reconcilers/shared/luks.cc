#include "agent/reconcilers/shared/luks.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent::luks {
namespace {

/// Clevis itself would wait for minutes if a server does not answer.
constexpr Duration kClevisTimeout = 30s;

/// All keys are 256 random bits, so a slow derivation would add nothing. Clevis does the same.
std::vector<std::string> with_fast_derivation(std::vector<std::string> arguments) {
  arguments.insert(arguments.end() - 1, {"--pbkdf", "pbkdf2", "--pbkdf-force-iterations", "1000"});
  return arguments;
}

Result<Secret> read_unlock_key(const DiskKey& key, const EffectResult& result) {
  if (key.kind == DiskKey::Kind::File) {
    const auto text = file_text(result);
    if (text && !text->value_or("").empty()) return Secret(**text);
    return Error{Code::NotFound, "cannot read the key file " + key_path(key.slot)};
  }
  const auto passphrase = tool_output(result);
  if (passphrase && !passphrase->empty()) return Secret(*passphrase);
  // The output is not quoted, because it could hold a part of the key.
  const std::string detail = result ? "" : " (" + result.error().message + ")";
  return Error{Code::Unavailable, "no key from the Tang server " + key.url + detail};
}

}  // namespace

std::string key_path(int slot) {
  return std::string(kKeyDirectory) + "/" + std::to_string(slot);
}

std::string planned_uuid(const Claim& claim) {
  return agent::planned_uuid(claim.cluster, claim.node, kEncryptionStep);
}

bool has_header(const Claim& claim, const Disk& partition) {
  return has_file_system(partition, "crypto_LUKS", planned_uuid(claim));
}

RunTool cryptsetup(std::vector<std::string> arguments, const Secret& secret) {
  arguments.insert(arguments.begin(), "cryptsetup");
  return {.argv = std::move(arguments), .input = secret.empty() ? "" : secret.reveal() + "\n"};
}

RunTool with_clevis(std::vector<std::string> argv, const Secret& input) {
  // Clevis saves the header in a temporary file. On a disk, that copy would outlive a rotation.
  // SELinux confines cryptsetup together with LVM, and lets it write nowhere else in /run.
  return {.argv = std::move(argv),
          .input = input.reveal(),
          .environment = {{"TMPDIR", "/run/lvm"}},
          .timeout = kClevisTimeout};
}

RunTool format(const std::string& device, const std::string& uuid, Bytes sector, int slot,
               const Secret& passphrase) {
  // With a larger sector than the disk's, a partition that has grown could fail to open.
  return cryptsetup(with_fast_derivation({"luksFormat", "--batch-mode", "--type", "luks2",
                                          "--cipher", "aes-xts-plain64", "--key-size", "512",
                                          "--sector-size", std::to_string(sector.count), "--uuid",
                                          uuid, "--key-slot", std::to_string(slot), device}),
                    passphrase);
}

RunTool add_key(const std::string& device, int slot, const Secret& key, const Secret& existing) {
  return cryptsetup(with_fast_derivation(
                        {"luksAddKey", "--batch-mode", "--key-slot", std::to_string(slot), device}),
                    Secret(existing.reveal() + "\n" + key.reveal()));
}

std::string tang_pin(const std::string& url, const std::string& thumbprint) {
  return R"({"url":")" + url + R"(","thp":")" + thumbprint + R"("})";
}

RunTool probe_binding(const std::string& url, const std::string& thumbprint) {
  constexpr const char* kScript =
      R"(sealed=$(echo trial | clevis encrypt tang "$1") && printf %s "$sealed" | clevis decrypt)";
  return with_clevis({"sh", "-c", kScript, "try-tang", tang_pin(url, thumbprint)});
}

RunTool probe_server(const std::string& url, const std::string& thumbprint) {
  return {.argv = {"curl", "--silent", "--show-error", "--fail", "--max-time", "3", "--output",
                   "/dev/null", url + "/adv/" + thumbprint}};
}

RunTool probe_unlocking(const Claim& claim, const DiskKey& key) {
  const std::string device = "/dev/disk/by-uuid/" + planned_uuid(claim);
  const std::string slot = std::to_string(key.slot);
  if (key.kind == DiskKey::Kind::File) {
    // SELinux does not let cryptsetup read the file itself.
    constexpr const char* kTryFile =
        R"(cat "$1" | cryptsetup open --test-passphrase --key-slot "$2" "$3")";
    return {.argv = {"sh", "-c", kTryFile, "try-key-file", key_path(key.slot), slot, device}};
  }
  // curl gives up on a dead server much sooner than Clevis.
  constexpr const char* kScript = R"(device=$1 slot=$2; shift 2
"$@" && clevis luks pass -d "$device" -s "$slot" > /dev/null)";
  std::vector<std::string> argv{"sh", "-c", kScript, "try-unlock", device, slot};
  std::ranges::move(probe_server(key.url, key.thumbprint).argv, std::back_inserter(argv));
  return with_clevis(std::move(argv));
}

std::vector<Effect> probe_unlock_keys(const Claim& claim, const std::string& partition) {
  std::vector<Effect> probes;
  for (const DiskKey& key : claim.keys) {
    if (key.kind == DiskKey::Kind::File) probes.emplace_back(ReadFile{key_path(key.slot)});
    if (key.kind != DiskKey::Kind::Tang) continue;
    probes.emplace_back(
        with_clevis({"clevis", "luks", "pass", "-d", partition, "-s", std::to_string(key.slot)}));
  }
  return probes;
}

UnlockKeys read_unlock_keys(const Claim& claim, std::span<const EffectResult> results) {
  UnlockKeys found;
  for (const DiskKey& key : claim.keys) {
    if (!key.unlocks()) continue;
    auto secret = read_unlock_key(key, results[found.probe_count++]);
    if (secret) {
      found.newest = std::move(*secret);
    } else if (!contains(found.failures, secret.error().message)) {
      found.failures.push_back(secret.error().message);
    }
  }
  return found;
}

}  // namespace skep::agent::luks
