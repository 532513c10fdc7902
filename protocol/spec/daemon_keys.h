// The keys of Docker's daemon.json, and who may set them. Source: dockerd(8), 20.10 to 29.

#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace skep::protocol {

/// A key that skep.yaml may set.
struct DaemonKey {
  /// The values inside a TextMap are strings. Those inside a Map or MapList can have any type.
  enum class Type : std::uint8_t { Flag, Number, Text, TextList, TextMap, Map, MapList };

  std::string_view name;
  Type type;
  /// Docker's default, as JSON, if every supported Docker applies the key on reload. A reload
  /// ignores absent keys, so this value is written to unset the key.
  std::string_view reload_default{};
};

std::span<const DaemonKey> daemon_keys();

/// Returns the element of daemon_keys() with this name, or null.
const DaemonKey* find_daemon_key(std::string_view name);

/// Returns whether Docker applies a change of the key without a restart.
bool is_reloadable_daemon_key(std::string_view name);

/// Returns why neither skep.yaml nor the host may set the key, or "" if it is not reserved.
std::string_view describe_reserved_daemon_key(std::string_view name);

}  // namespace skep::protocol
