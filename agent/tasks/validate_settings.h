// Pulls the image of new settings, and has its server binary parse them in a temporary container
// that has no access to the data. Fails with Reason::SettingsRejected or Reason::WrongImageSeries.

#pragma once

#include <cstdint>
#include <vector>

#include "agent/tasks/image_pull.h"
#include "agent/tasks/task.h"

namespace skep::agent::tasks {

class ValidateSettingsTask : public Task {
 public:
  Result<Step> next(const TaskInput& input) override;
  std::vector<Effect> cleanup() const override;

 private:
  enum class Phase : std::uint8_t { Pull, RemoveContainer, WriteConfig, RunServer, SetTimeZone };

  Step enter(Phase phase, Effect effect);

  Phase phase_ = Phase::Pull;
  ImagePull pull_;
};

}  // namespace skep::agent::tasks
