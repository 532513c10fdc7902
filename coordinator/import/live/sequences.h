// Sequences are copied instead of replicated. README.md says why.

#pragma once

#include <vector>

#include "coordinator/import/live/member.h"
#include "protocol/mariadb/tables.h"

namespace skep::coordinator::live_import {

Result<std::vector<protocol::TableName>> list_sequences(SqlSession& source);

/// Gives the cluster all sequences of the source, with their current settings and next values.
Result<void> copy_sequences(SqlSession& source, const Member& member);

}  // namespace skep::coordinator::live_import
