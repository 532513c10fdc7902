#include "agent/tasks/set_data_aside.h"

#include <string>
#include <utility>
#include <vector>

#include "agent/clients/database.h"
#include "agent/datadir/set_aside.h"
#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent::tasks {

Result<Step> SetDataAsideTask::next(const TaskInput& input) {
  if (!input.result) return input.result.error();
  const protocol::NodeSpec& spec = input.context.spec;
  const std::string data = database::data_directory(spec);
  const auto execute = [this](Phase next_phase, Effect effect) {
    phase_ = next_phase;
    return Step{Execute{"setting the data aside", std::move(effect)}};
  };
  const auto listed = [&] {
    return as<DirectoryListing>(input.result)->names.value_or(std::vector<std::string>{});
  };
  // This also syncs the volume's directory, and with it the rename.
  const MakeDirectory recreate{.path = data, .mode = 0750};

  switch (phase_) {
    case Phase::Start:
      return execute(Phase::ListedVolume, ListDirectory{.path = spec.disk.mysql_path});
    case Phase::ListedVolume:
      if (!contains(listed(), "control"))
        return Error{Code::Unavailable, spec.disk.mysql_path + " is not mounted"};
      target_ = datadir::resynced_path(spec, listed());
      return execute(Phase::ListedData, ListDirectory{.path = data});
    case Phase::ListedData:
      // An interrupted run of the task may have renamed the directory already.
      if (listed().empty()) return execute(Phase::Recreated, recreate);
      return execute(Phase::Renamed,
                     RunTool{.argv = {"mv", "--no-target-directory", data, target_}});
    case Phase::Renamed:
      RETURN_IF_ERROR(tool_output(input.result));
      return execute(Phase::Recreated, recreate);
    case Phase::Recreated:
      break;
  }
  return Step{Succeeded{"the data is set aside"}};
}

}  // namespace skep::agent::tasks
