// The manager of a classic swarm on one node: its part of the spec, and its part of a health
// sample. The manager is a container that presents all engines as one Docker API.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/ids.h"
#include "common/time.h"
#include "protocol/encoding/enum_names.h"

namespace skep::protocol {

inline constexpr const char* kManagerContainer = "skep-swarm-manager";
inline constexpr std::uint16_t kManagerPort = 3376;
inline constexpr std::uint16_t kEnginePort = 2376;  // Where managers reach the engines.

struct ManagerSpec {
  bool enabled = false;
  /// A name, or the ID ("sha256:...") of the image in the operator's archive. Empty if the
  /// coordinator lacks that archive. An existing container then keeps its image.
  std::string image{};
  bool operator==(const ManagerSpec&) const = default;
};

/// None means that the node is not meant to run a manager, and Down that its manager is silent.
enum class ManagerRole : std::uint8_t { None, Down, Replica, Primary };

constexpr EnumNames<4> enum_names(ManagerRole) {
  return {"none", "down", "replica", "primary"};
}

/// Unlisted means that the manager has not found the engine in Consul, and Pending that it has not
/// connected to it yet.
enum class EngineHealth : std::uint8_t { Unlisted, Pending, Unhealthy, Healthy };

constexpr EnumNames<4> enum_names(EngineHealth) {
  return {"Unlisted", "Pending", "Unhealthy", "Healthy"};
}

/// What a manager says about the engine of one node.
struct ManagedEngine {
  NodeId node;
  EngineHealth health = EngineHealth::Unlisted;
  std::string error{};  // For display.
  bool operator==(const ManagedEngine&) const = default;
};

struct ManagerStatus {
  ManagerRole role = ManagerRole::None;
  std::string error{};                   // For display: why the role is Down.
  std::vector<ManagedEngine> engines{};  // One for each peer, if the manager responds.
  Duration unchanged_for{0};             // The time since the role or an engine's health changed.
  bool operator==(const ManagerStatus&) const = default;
};

}  // namespace skep::protocol
