// Reads `host_keys` and `ssh`.

#include <algorithm>
#include <array>
#include <cctype>

#include "common/base64.h"
#include "common/strings.h"
#include "coordinator/config/readers.h"

namespace skep::coordinator::config {
namespace {

constexpr const char* kExpectedHostKey =
    "expected a whole public key such as \"ssh-ed25519 AAAA...\"; copy it from "
    "/etc/ssh/ssh_host_ed25519_key.pub on the host";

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

/// Reads a name or an address that neither ssh nor a shell can take for anything else.
void read_ssh_word(Section& section, const std::string& key, std::string_view punctuation,
                   std::string& out) {
  const Tree* value = section.find(key);
  if (value == nullptr || !section.read_scalar(*value, section.full_key(key), out)) return;
  const auto allowed = [punctuation](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 ||
           punctuation.find(c) != std::string_view::npos;
  };
  if (out.empty() || out.starts_with('-') || !std::ranges::all_of(out, allowed))
    section.add_error(*value, key, "\"" + out + "\" is not a valid " + key);
}

JumpHost read_jump_host(Section section, const Tree& tree, const Config& config) {
  JumpHost jump;
  section.read_declared(jump_host_settings(jump));
  read_ssh_word(section, "address", "-._:", jump.address);
  const Tree* address = section.find("address");
  if (address == nullptr) {
    section.add_error(tree, "address", "missing; set the jump host's IP address or DNS name");
  } else if (std::ranges::count(jump.address, ':') == 1) {
    section.add_error(*address, "address", "cannot include a port; use `port`");
  }
  read_ssh_word(section, "user", "-._@", jump.user);
  if (const Tree* host_key = section.find("host_key")) {
    jump.host_key = parse_host_key(host_key->text);
    if (jump.host_key.empty()) section.add_error(*host_key, "host_key", kExpectedHostKey);
  } else if (!config.host_keys.empty()) {
    section.add_error(tree, "host_key", "missing; with `host_keys`, the jump host needs one too");
  }
  section.report_unknown_keys();
  return jump;
}

}  // namespace

void read_ssh(Section section, Config& config) {
  section.read_declared(ssh_settings(config));
  if (const Tree* jump = section.find("jump_host")) {
    if (config.capabilities.on_this_computer) {
      section.add_error(*jump, "jump_host", "does not apply to machines on this computer");
    } else if (jump->kind != Tree::Kind::Map) {
      section.add_error(*jump, "jump_host",
                        "expected a map such as {address: bastion.example.com, user: anna}");
    } else {
      config.jump_host = read_jump_host(section.section("jump_host"), *jump, config);
    }
  }
  section.report_unknown_keys();
}

void read_host_keys(Section& top, Config& config) {
  const Tree* keys = top.find("host_keys");
  if (keys == nullptr) return;
  if (config.capabilities.manages_machines)
    return top.add_error(*keys, "host_keys", "applies only to existing hosts (`provider: hosts`)");
  Section section = top.section("host_keys");
  for (const Entry& entry : keys->entries) {
    config.host_keys[entry.key] = parse_host_key(entry.value.text);
    if (!config.host_keys[entry.key].empty()) continue;
    section.errors().add(entry.location, section.full_key(entry.key), kExpectedHostKey);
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
