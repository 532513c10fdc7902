#include "agent/tasks/image_pull.h"

#include <utility>

#include "agent/effects/results.h"
#include "agent/reconcilers/docker/images/decide.h"
#include "common/reasons/docker.h"
#include "common/strings.h"

namespace skep::agent::tasks {
namespace {

/// A pull takes three changes, and two more to clean up after an interrupted one.
constexpr int kMaxPullChanges = 10;

/// Returns why the change has failed, or nullopt if it has succeeded.
std::optional<std::string> pull_failure(const Change& change, const EffectResult& result) {
  if (!result) return result.error().message;
  const auto* response = std::get_if<HttpResult>(&*result);
  if (response == nullptr) return std::nullopt;
  if (response->status == 200 && !contains(response->body, change.failure_marker))
    return std::nullopt;
  return docker_error_message(response->body);
}

}  // namespace

Result<Step> ImagePull::next(const TaskInput& input, const std::string& image) {
  if (const auto change = std::exchange(change_, std::nullopt)) {
    if (const auto failure = pull_failure(*change, input.result)) {
      return Error{Code::Unavailable, "cannot " + change->description + ": " + *failure,
                   change->failure_reason, change->failure_explanation};
    }
  }
  const protocol::NodeSpec& spec = input.context.spec;
  if (probing_) {
    observed_.push_back(input.result);
  } else {
    desired_ = {
        .node = spec.node, .images = {image}, .sources = spec.image_sources, .for_task = true};
  }
  std::vector<Effect> probes = images::probes(desired_);
  if (observed_.size() >= probes.size()) {
    for (Effect& probe : images::follow_up_probes(observed_, desired_))
      probes.push_back(std::move(probe));
  }
  const std::string activity =
      (protocol::is_bundled_image(image) ? "loading " : "pulling ") + image;
  probing_ = observed_.size() < probes.size();
  if (probing_) return Step{Execute{activity, probes[observed_.size()]}};

  ASSIGN_OR_RETURN(const auto facts, images::read(std::exchange(observed_, {}), desired_));
  ASSIGN_OR_RETURN(const auto decision, images::decide(facts, desired_));
  if (const auto* wait = std::get_if<Wait>(&decision))
    return Step{Sleep{activity, wait->recheck_after}};
  const auto* change = std::get_if<Change>(&decision);
  if (change == nullptr) return Step{Succeeded{}};
  if (++changes_ > kMaxPullChanges)
    return Error{Code::Unavailable, image + " is still missing", Reason::ImagePullFailed};
  change_ = *change;
  return Step{Execute{activity, change->effect}};
}

}  // namespace skep::agent::tasks
