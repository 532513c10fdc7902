// Reads everything of the source except its rows, and converts it like a dump.

#pragma once

#include <vector>

#include "coordinator/import/dump/converter.h"
#include "coordinator/import/live/member.h"
#include "coordinator/import/live/server_facts.h"

namespace skep::coordinator::live_import {

struct Definitions {
  dump::Target target;
  std::vector<dump::Step> steps;  // They create the databases, tables and views.
  dump::Scan scan;                // The findings, accounts and stored programs.
};

/// Changes nothing. The account of the import is left out unless it is the definer of an object.
Result<Definitions> read_definitions(const Member& member, const Source& source,
                                     const ServerFacts& facts, dump::Target target);

}  // namespace skep::coordinator::live_import
