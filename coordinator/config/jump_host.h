// The host through which every SSH connection to a node goes (`ssh.jump_host` in skep.yaml).

#pragma once

#include <cstdint>
#include <string>

namespace skep::coordinator {

struct JumpHost {
  std::string address;  // An IP address or a DNS name.
  std::uint16_t port = 22;
  std::string user = "root";
  std::string key{};       // A path, like NodeConfig::key.
  std::string host_key{};  // "ssh-ed25519 AAAA...". If empty, it is pinned on first use.
};

}  // namespace skep::coordinator
