// Compares the tables of a source that is no longer written with those of every member.

#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "coordinator/import/live/member.h"
#include "coordinator/import/live/record.h"
#include "protocol/spec/checksums.h"

namespace skep::coordinator::live_import {

struct Compared {
  std::uint64_t tables = 0;
  std::uint64_t rows = 0;
};

/// One table on one server.
struct Reading {
  NodeId server;
  protocol::TableChecksum table{};
};

/// Says how the members differ from the source, whose reading is the first. Returns "" if they do
/// not. Pure.
std::string difference_from_source(const std::vector<Reading>& readings);

/// Fails with Reason::ImportDataDiffers, naming the tables. `record` must have the password.
Result<Compared> compare_with_source(const Members& members, const Record& record,
                                     const OnProgress& on_progress);

}  // namespace skep::coordinator::live_import
