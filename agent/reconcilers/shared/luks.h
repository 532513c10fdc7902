// The LUKS2 container under the data volumes: its names, and the keys that unlock it.
//
// Sources: cryptsetup(8) and clevis-luks-bind(1).

#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "agent/reconcilers/shared/disk_claim.h"

namespace skep::agent::luks {

/// Has a file for each key of the kind File, named by its slot.
inline constexpr const char* kKeyDirectory = "/var/lib/skep/disk-keys";

std::string key_path(int slot);
std::string planned_uuid(const Claim& claim);
/// Returns whether `partition` has the header that Skep created.
bool has_header(const Claim& claim, const Disk& partition);

/// Returns a call of cryptsetup that reads `secret` from its standard input.
RunTool cryptsetup(std::vector<std::string> arguments, const Secret& secret = {});
/// Returns a call of `argv`, which runs clevis.
RunTool with_clevis(std::vector<std::string> argv, const Secret& input = {});

/// Returns the command that creates a container whose only key is `passphrase`, in `slot`.
RunTool format(const std::string& device, const std::string& uuid, Bytes sector, int slot,
               const Secret& passphrase);
/// Returns the command that adds `key` in `slot`, with the authority of the key `existing`.
RunTool add_key(const std::string& device, int slot, const Secret& key, const Secret& existing);

/// Returns the configuration of clevis-encrypt-tang(1), which pins the server's signing key.
std::string tang_pin(const std::string& url, const std::string& thumbprint);
/// Returns a probe that encrypts and decrypts something with the server. It succeeds only if a
/// binding to that server would work.
RunTool probe_binding(const std::string& url, const std::string& thumbprint);
/// Returns a probe that asks the server for the key. It is cheaper, and needs only curl.
RunTool probe_server(const std::string& url, const std::string& thumbprint);
/// Returns a probe that tries `key`, a file or a binding, as at boot, without opening the disk. A
/// server can still offer its signing key after it has lost the one that the binding needs.
RunTool probe_unlocking(const Claim& claim, const DiskKey& key);

/// Returns one probe for each of the claim's keys with which the node can unlock the disk by
/// itself. Their results are secret.
std::vector<Effect> probe_unlock_keys(const Claim& claim, const std::string& partition);

struct UnlockKeys {
  std::optional<Secret> newest;       // Of those that could be had.
  std::vector<std::string> failures;  // For the operator: why each of the others could not.
  std::size_t probe_count = 0;
};
/// `results` begins with those of probe_unlock_keys().
UnlockKeys read_unlock_keys(const Claim& claim, std::span<const EffectResult> results);

}  // namespace skep::agent::luks
