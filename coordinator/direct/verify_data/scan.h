// Reads all tables on all members, with one thread on each that rests half of the time.

#pragma once

#include <functional>
#include <string>
#include <vector>

#include "coordinator/direct/verify_data/comparison.h"
#include "coordinator/direct/verify_data/snapshot.h"

namespace skep::coordinator::verify_data {

/// Receives a line such as "Comparing shop.orders (table 3 of 12): 5000 of about 91000 rows".
using OnProgress = std::function<void(const std::string&)>;

/// Returns a reading without rows for each member. `tables` has one listing for each member.
Readings empty_readings(const std::vector<Member>& members, const std::vector<Tables>& tables,
                        const TableName& name);

/// The share of the time in which a reader works.
enum class Pace : bool { Half, Full };

/// Fills in the row counts and checksums. The readers need the savepoint of kReleaseTables.
Result<void> read_table(Sessions& readers, const TableName& name, Readings& readings, Pace pace,
                        const OnProgress& on_progress);

/// Compares the tables that exist at the start. Fails if no snapshot can be taken at all.
Result<Comparison> scan(const std::vector<Member>& members, const OnProgress& on_progress);

}  // namespace skep::coordinator::verify_data
