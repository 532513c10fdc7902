// The SQL that summarizes a member's accounts and schemas, and parsers for its results.
//
// The server computes the checksums, so that neither definitions nor password hashes leave it. Each
// parser returns nullopt if its query failed.

#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>

#include "agent/effects/effect.h"
#include "protocol/report/catalog.h"

namespace skep::agent::catalog {

/// Where the member is in its history.
struct Marker {
  std::int64_t seqno = -1;
  /// The numbers of statements that the server has begun, including replicated ones.
  std::uint64_t account_statements = 0;
  std::uint64_t schema_statements = 0;
  bool ddl_running = false;
  std::string series;  // As in protocol::Catalog.
  std::string version;
};

/// Waits until the member has applied all earlier writes of the cluster.
RunSql marker_query();
std::optional<Marker> read_marker(const EffectResult& result);

RunSql accounts_query();
/// Reads the definition of every table, but opens none in its storage engine.
RunSql tables_query();
/// Reads the views, triggers, routines, events and foreign keys, which needs other rights.
RunSql programs_query();
/// Adds up the results of the queries above. `valid` stays empty.
std::optional<protocol::CatalogDigest> read_digest(std::span<const EffectResult> results);

RunSql not_innodb_query();
RunSql without_primary_key_query();
RunSql sequences_query();
/// Lists the procedures and packages that run as an account which `read_only` does not stop.
RunSql privileged_procedures_query();
std::optional<protocol::TableList> read_tables(const EffectResult& result);

}  // namespace skep::agent::catalog
