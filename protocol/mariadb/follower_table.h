// The table through which the members choose the one that replicates from another server.

#pragma once

#include <string_view>

namespace skep::protocol {

/// Follows "CREATE TABLE". agent/live_import/decide.h describes the columns.
inline constexpr std::string_view kFollowerTableDefinition = R"(skep.import_follower (
  cluster BINARY(36) PRIMARY KEY, position BLOB NOT NULL, earlier_gtids BLOB NOT NULL,
  id BIGINT UNSIGNED NOT NULL DEFAULT 0, started_id BIGINT UNSIGNED NOT NULL DEFAULT 0,
  version BIGINT UNSIGNED NOT NULL DEFAULT 0, exact BOOL NOT NULL DEFAULT TRUE,
  node VARBINARY(255) NOT NULL DEFAULT '', address VARBINARY(255) NOT NULL DEFAULT '',
  error BLOB NOT NULL DEFAULT '') ENGINE=InnoDB)";

}  // namespace skep::protocol
