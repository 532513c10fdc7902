// The output of `skep events` and `skep local list`. Times are in UTC. Pure.

#pragma once

#include <string>
#include <vector>

#include "coordinator/model/ledger/ledger.h"
#include "coordinator/model/nodes/machine.h"
#include "coordinator/model/view/json_output.h"
#include "coordinator/render/text.h"

namespace skep::coordinator {

std::string events_text(const std::vector<LedgerEvent>& events);
void events_fields(Fields& f, const std::vector<LedgerEvent>& events);

std::string machines_text(const std::vector<Machine>& machines);
void machines_fields(Fields& f, const ProviderEnvironment& environment,
                     const std::vector<Machine>& machines);

}  // namespace skep::coordinator
