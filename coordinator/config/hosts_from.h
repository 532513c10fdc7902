// The section `hosts_from`: a command or a file that lists the hosts, in place of `nodes`.

#pragma once

#include <any>
#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "common/time.h"
#include "coordinator/config/config.h"
#include "coordinator/config/tree.h"

namespace skep::coordinator {

/// The provider of existing machines stores this in Config::provider_settings.
struct HostsFrom {
  std::vector<std::string> command{};
  std::string file{};           // As written.
  std::string output = "skep";  // Which of the outputs of `tofu output -json` is the host list.
  Duration timeout = std::chrono::seconds(30);

  // For the nodes that do not have these keys themselves.
  std::string user = NodeConfig{}.user;
  std::uint16_t port = NodeConfig{}.port;
  std::string key{};
  std::string disk{};

  config::Location location{};  // Where errors in the host list are reported.

  bool is_set() const { return !command.empty() || !file.empty(); }
  /// Names the source for messages. It leaves out the arguments, which may contain a token.
  std::string describe() const {
    return command.empty() ? file : "the output of " + command.front();
  }
};

/// Returns null if skep.yaml lists the nodes itself.
inline const HostsFrom* find_hosts_from(const Config& config) {
  const auto* source = std::any_cast<HostsFrom>(&config.provider_settings);
  return source != nullptr && source->is_set() ? source : nullptr;
}

}  // namespace skep::coordinator
