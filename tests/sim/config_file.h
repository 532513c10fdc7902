// The simulated skep.yaml: what the operator means it to say, and temporary mistakes in it.

#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "coordinator/config/config.h"
#include "tests/sim/environment.h"

namespace skep::sim {

/// No machine can be ordered or installed under this name.
inline constexpr const char* kMisspelledName = "sw99";

/// Methods that take a node accept the name of its machine too.
class ConfigFile {
 public:
  ConfigFile(Environment& env, coordinator::Config config);

  /// Returns the file as a command would read it now, including any mistakes in its list of nodes.
  coordinator::Config read() const;

  /// Appends a node with the first unused name, and returns that name.
  NodeId add_node();
  void remove_node(const NodeId& node);
  void set_disk(const NodeId& node, const std::string& device);
  /// Returns an address for an additional existing host.
  std::string new_host_address();
  /// Chooses another image of the configured release series.
  void use_next_image();
  /// Removes the settings and the image with which MariaDB cannot run.
  void correct_server_settings();

  // Faults.
  void change_random_setting();
  /// `on_noticed` is called when the operator corrects the name, within a minute.
  void misspell_for_a_while(const NodeId& node, std::function<void()> on_noticed);
  void omit_for_a_while(const NodeId& node);

  bool intends(const NodeId& node) const;
  bool has_ever_listed(const NodeId& node) const;
  /// Returns the intended nodes, except for an arbitrator.
  std::vector<NodeId> data_nodes() const;
  bool uses_classic_swarm() const { return intended.swarm == protocol::SwarmKind::Classic; }
  bool uses_hosts_provider() const { return !intended.capabilities.manages_machines; }

  coordinator::Config intended;

 private:
  Environment& env_;
  NodeId misspelled_;
  NodeId omitted_;
  std::set<NodeId> ever_listed_{NodeId(kMisspelledName)};
  std::size_t added_hosts_ = 0;
  int patch_release_ = 0;
};

}  // namespace skep::sim
