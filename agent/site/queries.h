// The SQL that reads and writes the tables of records.h. Pure.
//
// Their contents are not trusted: a row that no agent can have written counts as missing.

#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/effects/effect.h"
#include "agent/site/gate.h"
#include "agent/site/records.h"
#include "protocol/spec/node_spec.h"

namespace skep::agent::site {

/// What a member, of this site or of another, says about itself.
struct MemberSample {
  Gate gate{};
  bool is_writer = false;  // Known only in single-writer mode.
  std::string history{};   // Its state UUID and Galera cluster name.
  std::string series{};
  GtidPosition logged{};                 // @@gtid_binlog_pos
  std::vector<std::string> addresses{};  // Of the data members in its view.
  Utc time{};
  std::optional<Record> record{};
  bool record_is_known = false;  // It could be read, or is missing.
};

/// Returns the state UUID with which `history` begins.
std::string uuid_of(const std::string& history);

/// Two queries, for parse_sample(). The first fails outside the Primary Component.
std::vector<std::string> sample_queries();
Result<MemberSample> parse_sample(const Result<Rows>& variables, const Result<Rows>& record);

struct Observation {
  MemberSample member{};
  std::map<SiteNumber, Report> reports{};  // Those that were asked for, and could be read.
};

/// Returns the queries on the node's own member for read_observation(), which needs the same
/// `sites`.
std::vector<Effect> observation_queries(const std::vector<SiteNumber>& sites);
Result<Observation> read_observation(const std::vector<SiteNumber>& sites,
                                     std::span<const EffectResult> results);

/// Stores `record` with the next version and a new heartbeat. Fails if the row does not have
/// `record.version`. A site that is superseded keeps its last heartbeat.
RunSql store_record(const Record& record);

/// Like store_record(), and in the same transaction removes the follower's row, so that no replica
/// starts again. Fails unless that row has `follower_version`, which is unset if there is none.
/// Also takes over the events that were enabled on the former primary.
RunSql store_promotion(const Record& record, std::optional<std::uint64_t> follower_version);

/// Creates the follower's row unless the data with `state_uuid` has one. The members then continue
/// after `position`. Unless it is exact, they continue after what their binlogs have.
RunSql create_follower_row(const std::string& state_uuid, const GtidPosition& position,
                           bool is_exact);
/// Gives that row the ID of the spec, and clears its error.
RunSql resume_following(std::uint64_t id);

/// Returns a statement with which `site` replaces its report on another site.
std::string update_report(SiteNumber site, const Report& report);
/// Remembers where the members of `site` are, in this site's copy of its report.
RunSql store_addresses(SiteNumber site, const std::vector<std::string>& addresses);

/// Checks the primary's tables, and the accounts of the paired sites. Fails with
/// Reason::SqlTableMissing if they need repair_pairings().
RunSql check_pairings(const protocol::SiteSpec& spec);
RunSql repair_pairings(const protocol::SiteSpec& spec);
/// Closes the sessions that former sites have on this member, which outlive their accounts. Fails
/// while the accounts exist.
RunSql disconnect_sites(const std::vector<SiteNumber>& sites);

/// Returns patterns for the tables that describe one cluster's members, and that replicas ignore.
std::vector<std::string> unreplicated_tables();

}  // namespace skep::agent::site
