#include "agent/datadir/start_steps.h"

#include "agent/clients/server_state.h"
#include "common/strings.h"
#include "protocol/report/set_aside.h"

namespace skep::agent::datadir {

void StartPlan::write(Directory directory, std::string_view name, std::string text) {
  add(Write{directory, std::string(name), std::move(text)});
}

void StartPlan::remove(std::initializer_list<std::string_view> names) {
  for (const std::string_view name : names) {
    if (contains(facts.names, name)) add(Remove{Directory::Data, std::string(name)});
  }
}

void StartPlan::write_grastate(std::string_view uuid, bool safe_to_bootstrap) {
  const database::SavedState state{{.uuid = std::string(uuid)}, safe_to_bootstrap};
  write(Directory::Data, database::kGrastateName, serialize(state));
}

void StartPlan::record_series() {
  if (facts.server_series.empty() || facts.server_series == facts.data_series) return;
  write(Directory::Data, database::kSeriesName, facts.server_series + "\n");
}

void StartPlan::recover_position() {
  record_series();
  add(RecoverPosition{.binary_log = previous_binary_log(facts)});
}

void StartPlan::set_data_aside() {
  if (facts.data.kind == Kind::Empty) return;
  // The state moves first, so that a partly moved database never claims a position.
  std::vector<std::string> names;
  for (const std::string_view name :
       {database::kIntactName, database::kInconsistentName, database::kSavedViewName,
        database::kAheadName, database::kGrastateName}) {
    if (contains(facts.names, name)) names.emplace_back(name);
  }
  for (const std::string& name : facts.names) {
    if (!contains(names, name)) names.push_back(name);
  }
  const std::string target = std::string(protocol::kReplacedPrefix) + std::to_string(token->epoch);
  add(SetAside{std::move(names), target});
  add(Log{"moved the old data to " + target + ", next to the data directory"});
}

}  // namespace skep::agent::datadir
