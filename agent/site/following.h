// Decides where a replica starts, and what it asks of its source. Pure.

#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "agent/live_import/decide.h"
#include "agent/site/link.h"

namespace skep::agent::site {

/// Returns the ID of the follower's row. It changes with each of the operator's instructions, and
/// the follower then starts again.
std::uint64_t follower_id(const protocol::SiteSpec& spec);

/// Returns the record that says what the site follows. That is its own copy, except on a primary
/// that has just handed over: it needs its successor's, and gets null until that has taken over.
const Record* governing_record(const protocol::SiteSpec& spec, const MemberSample& own,
                               const std::optional<Answer>& answer);

/// Returns a position that the site's data is known to have reached, or nullopt if the data is
/// neither the seed nor that of a former primary.
std::optional<GtidPosition> start_position(const protocol::SiteSpec& spec, const MemberSample& own,
                                           const Record& record);

/// `applied` is the site's position. `record` may be null.
SourceNeeds source_needs(const protocol::SiteSpec& spec, const MemberSample& own,
                         const Record* record, const GtidPosition& applied);

/// `member` is null unless one has just been found fit.
live_import::SiteTerms site_terms(const protocol::SiteSpec& spec, const Record* record,
                                  const Answer* member);
protocol::ImportSpec import_spec(const protocol::NodeSpec& spec, const Answer* member);

/// Returns what the site has applied for good, or nullopt while its follower may still apply more.
std::optional<GtidPosition> final_position(const std::optional<live_import::Observation>& seen);

}  // namespace skep::agent::site
