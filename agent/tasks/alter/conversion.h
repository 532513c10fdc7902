// What becomes of a column's values when it gets another type.
//
// MariaDB does not document this, so the rules allow only what is known to be safe.
// tests/integration/table_tasks.cc tries each pair of types that they allow on a real server.

#pragma once

#include <cstdint>

#include "agent/tasks/alter/definition.h"

namespace skep::agent::tasks::alter {

/// A value is *kept* if a client reads the same text as before. Only a number or a time may gain
/// or lose zeros that mean nothing.
enum class Conversion : std::uint8_t {
  Widening,  // All values are kept, even by INSERT IGNORE.
  Checked,   // ALTER TABLE in strict mode keeps all values, or fails.
  Trimming,  // Likewise, except that it may drop trailing white space.
  Lossy,     // Even strict mode may change a value, with at most a note.
};

Conversion classify_conversion(const Column& from, const Column& to);

}  // namespace skep::agent::tasks::alter
