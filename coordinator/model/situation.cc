#include "coordinator/model/situation.h"

namespace skep::coordinator {

namespace {

/// What a `down` that is done had not been asked for.
bool asks_for_more(const Request& request, const Record& record) {
  const bool wipes = request.wipe_data && record.get(fact::kWipedEpoch) != record.get(fact::kEpoch);
  return wipes || (request.purge && record.get(fact::kPurgedIncarnation) != round_of(record));
}

}  // namespace

bool takes_down(const Situation& situation) {
  if (situation.request.aim == Aim::Down) {
    return !down_done(situation.record) || asks_for_more(situation.request, situation.record);
  }
  return situation.request.climbs() && down_begun(situation.record);
}

}  // namespace skep::coordinator
