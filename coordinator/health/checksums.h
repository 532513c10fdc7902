// Decides which tables differ between the members, from the checksums that they have reported.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "coordinator/model/ledger/data_check.h"

namespace skep::coordinator {

enum class TableVerdict : std::uint8_t {
  Inconclusive,
  Equal,
  Different,
  Dropped,         // On all members, since it was listed. It may have been renamed.
  ReplacedByView,  // Likewise.
};

/// Judges a table by its readings in this snapshot and in the `previous` one, which may be empty.
TableVerdict judge_table(const Readings& current, const Readings& previous);

/// Adds the results of `check.task` to `check`. `page` has one for each member, of the same seqno.
void add_page(const std::vector<protocol::ChecksumResult>& page, DataCheck& check);

void add_problem(std::string message, DataCheck& check);

}  // namespace skep::coordinator
