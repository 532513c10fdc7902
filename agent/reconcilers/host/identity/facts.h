// Observes the host name, /etc/hosts and the login banner.

#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "common/result.h"

namespace skep::agent::identity {

/// pam_motd shows the files of this directory after /etc/motd.
inline constexpr const char* kBannerPath = "/etc/motd.d/skep";

struct Facts {
  std::string stored_name;   // From /etc/hostname. Empty if the file is missing.
  std::string running_name;  // From the kernel.
  std::string hosts;         // The contents of /etc/hosts.
  std::string banner;        // The contents of kBannerPath.
};

std::vector<Effect> probes();
Result<Facts> read(std::span<const EffectResult> results);

}  // namespace skep::agent::identity
