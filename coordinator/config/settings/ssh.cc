// Declares `ssh` and `host_keys`.

#include "common/strings.h"
#include "coordinator/config/settings/tables.h"

namespace skep::coordinator::config {
namespace {

/// Keys of one type begin alike, so only their ends are shown.
std::string host_key_text(const std::string& key) {
  constexpr std::size_t kShownBytes = 16;
  return key.empty() ? "" : "..." + last_bytes(key, kShownBytes);
}

PlanValues host_key_entries(const HostKeys& keys) {
  PlanValues entries;
  for (const auto& [address, key] : keys) entries[address].text = host_key_text(key);
  return entries;
}

std::string jump_host_text(const std::optional<JumpHost>& jump) {
  return jump ? jump->user + "@" + jump->address + ":" + std::to_string(jump->port) : "";
}

}  // namespace

Settings ssh_settings(Config& config) {
  const bool is_remote = !config.capabilities.on_this_computer;
  return {
      {.key = "host_keys",
       .type = Type::Map,
       .entries = host_key_entries(config.host_keys),
       .description =
           "For the hosts provider: a map from ADDRESS or ADDRESS:PORT to that host's public SSH "
           "key, as in `/etc/ssh/ssh_host_ed25519_key.pub`. Every SSH connection to the host "
           "then accepts only this key. If present, the map must cover the `address` of every "
           "node, and any host given to `skep replace --with`.",
       .computed_default =
           "trust the key that a host presents first, and accept no other afterwards",
       .schema = R"({"additionalProperties": {"type": "string"}})"},
      {.key = "ssh",
       .type = Type::Section,
       .description = "How Skep connects to the nodes.",
       .starter = is_remote ? "A host through which Skep makes all SSH connections, if it cannot "
                              "reach the nodes directly."
                            : nullptr},
      {.key = "ssh.jump_host",
       .type = Type::Section,
       .shown = jump_host_text(config.jump_host),
       .description = "A host through which every SSH connection to a node goes. Not for the local "
                      "provider. Its sshd must allow TCP forwarding. The agent is never forwarded.",
       .starter = ""},
  };
}

Settings jump_host_settings(JumpHost& jump) {
  return {
      {.key = "ssh.jump_host.address",
       .type = Type::Text,
       .shown = kShownElsewhere,
       .description = "Its IP address or DNS name. Required.",
       .examples = {"bastion.example.com"},
       .starter = ""},
      {.key = "ssh.jump_host.user",
       .type = Type::Text,
       .shown = kShownElsewhere,
       .description = "The SSH user, who needs neither a shell nor sudo.",
       .default_spelling = "root",
       .starter = ""},
      {.key = "ssh.jump_host.port",
       .type = Type::Number,
       .range = kPortRange,
       .member = &jump.port,
       .shown = kShownElsewhere,
       .description = "The SSH port.",
       .starter = ""},
      {.key = "ssh.jump_host.key",
       .type = Type::Text,
       .member = &jump.key,
       .description = "The path of the SSH key, as for a node.",
       .computed_default = "the keys in the agent, and ssh's default keys",
       .examples = {"~/.ssh/id_ed25519"},
       .starter = "by default ssh-agent and ssh's usual keys"},
      {.key = "ssh.jump_host.host_key",
       .type = Type::Text,
       .shown = host_key_text(jump.host_key),
       .description = "Its public SSH key. Required if `host_keys` is present.",
       .computed_default = "trust the key that it presents first, and accept no other afterwards"},
  };
}

}  // namespace skep::coordinator::config
