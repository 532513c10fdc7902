#include "agent/datadir/start_facts.h"

#include "agent/clients/server_state.h"
#include "common/strings.h"

namespace skep::agent::datadir {

StartFacts read_start_facts(const std::vector<std::string>& names, const FileReader& read) {
  using enum Directory;
  const auto text = [&](Directory in, std::string_view name) {
    return read(in, name).value_or("");
  };
  StartFacts facts;
  facts.names = names;
  facts.bootstrapping = read(Control, database::kBootstrappingName).has_value();
  facts.lost_vote = database::reports_lost_vote(text(Socket, database::kStatusFileName));
  facts.cluster_uuid = trim(text(Control, database::kClusterUuidName));
  facts.data_series = trim(text(Data, database::kSeriesName));
  facts.ahead = database::parse_ahead(text(Data, database::kAheadName));
  facts.grastate = read(Data, database::kGrastateName);
  facts.saved_view = read(Data, database::kSavedViewName);
  facts.intact = read(Data, database::kIntactName);
  facts.token = read(Control, database::kTokenName);
  facts.epoch = read(Control, database::kEpochName);
  facts.data = classify(names, facts.grastate, facts.bootstrapping);
  return facts;
}

}  // namespace skep::agent::datadir
