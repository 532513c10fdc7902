// What makes a change unsafe, for all methods or for one. README.md has the reasons.
//
// Each function returns its objection as the end of a sentence, or "" if it has none. `before` is
// the table, and `after` an empty copy of it that has been changed.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "agent/tasks/alter/definition.h"

namespace skep::agent::tasks::alter {

/// Judges the text alone, before it is tried. `change` is what follows the name in ALTER TABLE.
std::string object_to_text(std::string_view change);

std::string object_to_any_method(std::string_view change, const Definition& before,
                                 const Definition& after);

/// For a statement that each member runs by itself.
std::string object_to_statement(std::string_view change, const Definition& before,
                                const Definition& after);

/// Returns the old names of the columns that a statement changes safely only if none of their
/// values ends with white space.
std::vector<std::string> trimmed_columns(std::string_view change, const Definition& before,
                                         const Definition& after);

/// For pt-online-schema-change.
std::string object_to_copy(const protocol::TableName& table, const Definition& before,
                           const Definition& after);

}  // namespace skep::agent::tasks::alter
