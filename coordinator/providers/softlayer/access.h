// How Skep logs in to the cluster's guests: their addresses and the SSH key.

#pragma once

#include <string>

#include "coordinator/model/nodes/machine.h"
#include "coordinator/providers/softlayer/config.h"
#include "coordinator/providers/softlayer/guest.h"
#include "coordinator/providers/softlayer/keys.h"

namespace skep::coordinator::softlayer {

/// Returns the path of the private key, given the path of either half of a key pair.
std::string private_key_of(const std::string& path);

class GuestAccess {
 public:
  /// `config` must outlive this object. `state_directory` is the absolute path of .skep.
  GuestAccess(const Config& config, const std::string& state_directory)
      : config_(config), key_directory_(state_directory + "/keys") {}

  /// Returns false if skep.yaml names the operator's own key.
  bool uses_generated_key() const { return softlayer_config(config_).ssh_key.empty(); }
  /// Generates the key pair if it is needed and does not exist.
  Result<void> generate_key() const;
  /// Fails with Code::NotFound if the file does not exist.
  Result<PublicKey> public_key() const;

  /// The caller decides whether the machine is `running`.
  Machine to_machine(const NodeId& node, const Guest& guest) const;

 private:
  std::string private_key_path() const;

  const Config& config_;
  const std::string key_directory_;
};

}  // namespace skep::coordinator::softlayer
