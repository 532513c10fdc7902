// What the host calls itself, and whom it knows by name.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "common/result.h"

namespace skep::agent::identity {

struct Facts {
  std::string stored_name;                 // /etc/hostname; empty: no such file
  std::string running_name;                // the kernel's
  std::optional<std::string> original_name;  // the one that ours replaced
  std::string hosts;                       // /etc/hosts
};

constexpr const char* kOriginalNamePath = "/var/lib/skep/undo/hostname";

std::vector<Effect> probes();
Result<Facts> read(std::span<const EffectResult> results);

}  // namespace skep::agent::identity
