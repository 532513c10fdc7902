// Observes the host's users and groups.

#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "agent/clients/service_users.h"
#include "agent/effects/effect.h"

namespace skep::agent::users {

/// A user or a group.
struct Entry {
  std::string name;
  std::uint32_t id = 0;
};
using Entries = std::vector<Entry>;

/// The local entries, and those of a directory service that have a service user's name or ID.
struct Facts {
  Entries users;
  Entries groups;
};

/// Parses the format of /etc/passwd or /etc/group. Skips malformed lines.
Entries parse_entries(std::string_view text);

/// Returns whether an entry has both the name and the ID of `user`.
bool has_entry(const Entries& entries, const ServiceUser& user);

/// The last probe is that for has_joined_quorum().
std::vector<Effect> probes();
Result<Facts> read(std::span<const EffectResult> results);

}  // namespace skep::agent::users
