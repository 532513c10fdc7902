// Determines what a statement does, and to which object.

#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "coordinator/import/dump/tokens.h"

namespace skep::coordinator::dump {

enum class Kind : std::uint8_t {
  Use,
  Set,
  Database,  // CREATE, ALTER or DROP DATABASE.
  Table,     // The same for a table or sequence.
  Index,
  Program,    // The same for a view, routine, trigger or event.
  Insert,     // INSERT or REPLACE.
  Modify,     // UPDATE, DELETE, TRUNCATE or RENAME TABLE.
  Account,    // Changes users, roles or privileges.
  Extension,  // Changes plugins, loadable functions or foreign servers.
  Indirect,   // CALL, or dynamic SQL.
  Local,      // Would affect only one member, such as CHANGE MASTER.
  Unneeded,   // Takes locks, groups transactions or flushes caches.
  Other,      // Needs no conversion.
  Unsupported,
};

struct Classified {
  Kind kind = Kind::Other;
  std::string database{};  // Empty if the name is not qualified.
  std::string name{};
  std::size_t body = 0;  // The index of the first token after the name.
};

/// This many tokens are enough for classify().
inline constexpr std::size_t kLeadingTokens = 32;

Classified classify(const Tokens& tokens);

/// Reads the table name at `index`.
Classified read_name(Kind kind, const Tokens& tokens, std::size_t index);

}  // namespace skep::coordinator::dump
