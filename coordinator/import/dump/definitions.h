// Rewrites the definitions of tables and sequences so that Galera replicates them.
// Source: MariaDB manual, "MariaDB Galera Cluster - Known Limitations".

#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "common/result.h"
#include "coordinator/import/dump/tokens.h"

namespace skep::coordinator::dump {

// In these functions, `body` is the index of the first token after the object's name.

/// Changes the engine in a CREATE or ALTER statement to InnoDB, and removes options that InnoDB
/// rejects. Returns the previous engine, or "" if it did not change. Fails with Code::Invalid if an
/// InnoDB table would behave differently.
Result<std::string> convert_to_innodb(Tokens& tokens, std::size_t body);

/// Makes a CREATE SEQUENCE statement NOCACHE if Galera requires it. Returns whether it did.
bool disable_sequence_cache(Tokens& tokens, std::size_t body);

/// Returns the lower-case first token of each item in the column list at `body`. In a dump, these
/// are the columns' names, followed by keywords such as "primary".
std::vector<std::string> column_names(const Tokens& tokens, std::size_t body);

}  // namespace skep::coordinator::dump
