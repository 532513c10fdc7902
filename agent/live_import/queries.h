// The SQL that observes and changes a member's part in a live import. Pure.

#pragma once

#include <span>
#include <vector>

#include "agent/effects/effect.h"
#include "agent/live_import/decide.h"

namespace skep::agent::live_import {

/// Returns the queries for read_observation(), which must run in this order.
std::vector<Effect> observation_queries();

/// See protocol/mariadb/open_accounts.h.
Effect lock_open_accounts();

/// Fails unless the state of the replica and of the member is known. An unreadable row only clears
/// Observation::row_is_known.
Result<Observation> read_observation(std::span<const EffectResult> results);

/// Returns the effects that make `change`, which decide() has returned for `seen`.
std::vector<Effect> change_effects(const Change& change, const Observation& seen,
                                   const protocol::ImportSpec& spec, const NodeId& self,
                                   const std::optional<SiteTerms>& site = std::nullopt);

}  // namespace skep::agent::live_import
