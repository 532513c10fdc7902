// Reads `host_keys`.

#include <array>

#include "common/base64.h"
#include "common/strings.h"
#include "coordinator/config/readers.h"

namespace skep::coordinator::config {
namespace {

/// Splits a decoded key into its fields, each of which has a 32-bit length (RFC 4251, section 5).
/// Returns no fields if one is incomplete.
std::vector<std::string> host_key_fields(std::string_view bytes) {
  constexpr std::size_t kLengthBytes = 4;
  std::vector<std::string> parts;
  while (!bytes.empty()) {
    std::size_t size = 0;
    for (const char c : bytes.substr(0, kLengthBytes))
      size = size << 8U | static_cast<unsigned char>(c);
    if (bytes.size() < kLengthBytes + size) return {};
    parts.emplace_back(bytes.substr(kLengthBytes, size));
    bytes.remove_prefix(kLengthBytes + size);
  }
  return parts;
}

/// Returns the type and key in a line of a .pub file, or "" if `line` is not one.
std::string parse_host_key(const std::string& line) {
  constexpr std::array<std::string_view, 5> kTypes{"ssh-ed25519", "ssh-rsa", "ecdsa-sha2-nistp256",
                                                   "ecdsa-sha2-nistp384", "ecdsa-sha2-nistp521"};
  const std::vector<std::string> words = split_fields(line);
  if (words.size() < 2 || std::ranges::count(kTypes, words[0]) == 0) return "";
  const std::vector<std::string> parts = host_key_fields(decode_base64(words[1]).value_or(""));
  const std::size_t count = words[0] == "ssh-ed25519" ? 2 : 3;
  return parts.size() == count && parts[0] == words[0] ? words[0] + " " + words[1] : "";
}

}  // namespace

void read_host_keys(Section& top, Config& config) {
  const Tree* keys = top.find("host_keys");
  if (keys == nullptr) return;
  if (config.capabilities.manages_machines)
    return top.add_error(*keys, "host_keys", "applies only to existing hosts (`provider: hosts`)");
  Section section = top.section("host_keys");
  for (const Entry& entry : keys->entries) {
    config.host_keys[entry.key] = parse_host_key(entry.value.text);
    if (!config.host_keys[entry.key].empty()) continue;
    section.errors().add(
        entry.location, section.full_key(entry.key),
        "expected a whole public key such as \"ssh-ed25519 AAAA...\"; copy it from "
        "/etc/ssh/ssh_host_ed25519_key.pub on the host");
  }
  // Otherwise a mistyped address would leave its host unpinned.
  for (const NodeConfig& node : config.nodes) {
    if (node.address.empty() || config.host_keys.contains(node.address) ||
        config.host_keys.contains(node.address + ":" + std::to_string(node.port))) {
      continue;
    }
    top.add_error(*keys, "host_keys",
                  "has no key for " + node.address + ", the address of " + node.name.value);
  }
}

}  // namespace skep::coordinator::config
