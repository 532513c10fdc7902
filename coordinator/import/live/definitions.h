// Reads everything of the source except its rows, and converts it like a dump.

#pragma once

#include <map>
#include <string>
#include <vector>

#include "coordinator/import/dump/converter.h"
#include "coordinator/import/live/member.h"
#include "coordinator/import/live/server_facts.h"

namespace skep::coordinator::live_import {

/// What the source says about itself. All of it is untrusted.
struct Catalog {
  std::map<std::string, std::string> databases{};  // The default collation of each.
  std::string tables{};                            // A dump of the tables and views, without rows.
  std::string accounts{};                          // A dump of the grant tables.
  std::vector<dump::CatalogProgram> programs{};
};

struct Definitions {
  dump::Target target;
  std::vector<dump::Step> steps;  // They create the databases, tables and views.
  dump::Scan scan;                // The findings, accounts and stored programs.
};

/// Changes nothing.
Result<Catalog> read_catalog(const Member& member, const Source& source, const ServerFacts& facts);

/// The user `importer` is left out unless it is the definer of an object. Pure.
Result<Definitions> convert_catalog(const Catalog& catalog, const std::string& importer,
                                    dump::Target target);

}  // namespace skep::coordinator::live_import
