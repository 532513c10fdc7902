// The output of `skep events` and `skep local list`. Times are in UTC. Pure.

#pragma once

#include <string>
#include <vector>

#include "common/json.h"
#include "coordinator/model/ledger/ledger.h"
#include "coordinator/model/nodes/machine.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

std::string events_text(const std::vector<LedgerEvent>& events);
Json events_json(const std::string& cluster, Utc at, const std::vector<LedgerEvent>& events);

std::string machines_text(const std::vector<Machine>& machines);
Json machines_json(const std::string& cluster, Utc at, const ProviderEnvironment& environment,
                   const std::vector<Machine>& machines);

}  // namespace skep::coordinator
