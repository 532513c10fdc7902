// Reads everything of the source except its rows, and converts it like a dump.

#pragma once

#include <string>

#include "coordinator/cli/commands/live_import/member.h"
#include "coordinator/cli/commands/live_import/server_facts.h"
#include "coordinator/dump/converter.h"

namespace skep::coordinator::live_import {

struct Definitions {
  std::string before_rows;  // Client input that creates databases, tables, routines and views.
  std::string after_rows;   // Client input that creates triggers and events.
  dump::Scan scan;          // The findings and the accounts.
};

/// Changes nothing. The account of the import is left out unless it is the definer of an object.
Result<Definitions> read_definitions(const Member& member, const Source& source,
                                     const ServerFacts& facts, dump::Target target);

}  // namespace skep::coordinator::live_import
