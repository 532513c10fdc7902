// Keeps the records from which `skep down --purge` undoes what Skep did. See paths.h.

#pragma once

#include <optional>

#include "agent/reconcilers/host/packages/facts.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::packages {

/// Returns the effect that adds `names` to the record at `path`.
ReplaceFile add_to_record(const Facts& facts, const char* path, const Names& names);

/// Returns the signing keys that rpm has, by the names under which it erases them.
Names signing_keys(const Facts& facts);

/// After an installation, returns the change that records the keys that it imported. A preview
/// cannot tell which those will be.
std::optional<Change> record_new_keys(const Facts& facts);

}  // namespace skep::agent::packages
