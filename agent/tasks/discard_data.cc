#include "agent/tasks/discard_data.h"

#include <utility>

#include "agent/clients/database.h"
#include "agent/datadir/set_aside.h"
#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent::tasks {
namespace {

constexpr const char* kDiscarding = "deleting the old data";

/// The rename comes first, so that no crash leaves half of a database under its name.
std::vector<Effect> discard_effects(const protocol::NodeSpec& spec,
                                    const std::vector<std::string>& volume) {
  const std::string& copy = spec.task->copy;
  const std::string name = copy.empty() ? "data" : copy;
  const std::string trash = spec.disk.mysql_path + "/" + std::string(datadir::kDiscardedName);
  std::vector<Effect> effects{datadir::delete_tree(trash)};
  if (contains(volume, name))
    effects.emplace_back(datadir::rename_directory(spec.disk.mysql_path + "/" + name, trash));
  // This also syncs the volume's directory, and with it the rename.
  if (copy.empty())
    effects.emplace_back(MakeDirectory{.path = database::data_directory(spec), .mode = 0750});
  effects.emplace_back(datadir::delete_tree(trash));
  return effects;
}

}  // namespace

Result<Step> DiscardDataTask::next(const TaskInput& input) {
  if (!input.result) return input.result.error();
  const protocol::NodeSpec& spec = input.context.spec;
  if (!std::exchange(listing_, true))
    return Step{Execute{kDiscarding, ListDirectory{.path = spec.disk.mysql_path}}};
  if (!effects_) {
    ASSIGN_OR_RETURN(const auto listing, as<DirectoryListing>(input.result));
    const auto volume = listing.names.value_or(std::vector<std::string>{});
    if (!contains(volume, "control"))
      return Error{Code::Unavailable, spec.disk.mysql_path + " is not mounted"};
    effects_ = discard_effects(spec, volume);
  } else if (as<ToolResult>(input.result)) {
    RETURN_IF_ERROR(tool_output(input.result));
  }
  if (started_ == effects_->size()) return Step{Succeeded{"the old data is deleted"}};
  return Step{Execute{kDiscarding, (*effects_)[started_++]}};
}

}  // namespace skep::agent::tasks
