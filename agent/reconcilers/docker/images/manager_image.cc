#include "agent/reconcilers/docker/images/manager_image.h"

#include "agent/reconcilers/docker/images/decide.h"

namespace skep::agent::images {
namespace {

constexpr Duration kManagerArchiveRetryInterval = 10s;
constexpr Duration kPostponedImageInterval = 2s;

}  // namespace

ManagerImageReconciler::ManagerImageReconciler(const Context& context)
    : desired_{.node = context.spec.node, .sources = context.spec.image_sources} {
  const protocol::NodeSpec& spec = context.spec;
  if (spec.down || spec.manager.image.empty()) return;
  from_archive_ = spec.image_sources.find_archive(spec.manager.image) != nullptr;
  // The reconcilers share one pull marker, and a slow registry must not delay the member's start.
  postponed_ = context.settings_pending || (!from_archive_ && context.serving != Serving::Yes);
  if (!postponed_) desired_.images = {spec.manager.image};
}

std::optional<Duration> ManagerImageReconciler::retry_interval() const {
  return from_archive_ ? std::optional(kManagerArchiveRetryInterval) : std::nullopt;
}

std::optional<Duration> ManagerImageReconciler::poll_interval() const {
  return postponed_ ? std::optional(kPostponedImageInterval) : std::nullopt;
}

std::vector<Effect> ManagerImageReconciler::probes() const {
  return desired_.images.empty() ? std::vector<Effect>{} : images::probes(desired_);
}

std::vector<Effect> ManagerImageReconciler::follow_up_probes(
    std::span<const EffectResult> results) const {
  return results.empty() ? std::vector<Effect>{} : images::follow_up_probes(results, desired_);
}

Result<Decision> ManagerImageReconciler::decide(std::span<const EffectResult> results) const {
  if (desired_.images.empty()) return Satisfied{};
  ASSIGN_OR_RETURN(const auto facts, read(results, desired_));
  ASSIGN_OR_RETURN(auto next, images::decide(facts, desired_));
  // A wait would keep the node from completing its stage.
  if (const auto* wait = std::get_if<Wait>(&next))
    return Error{Code::Unavailable, wait->message, wait->reason, wait->explanation};
  if (auto* change = std::get_if<Change>(&next)) {
    change->failure_explanation.cause = "The swarm manager needs this image, but MariaDB does not.";
    change->failure_explanation.fix.emplace_back(
        "classic.manager_image can also be the path of a `docker save` archive, or `none`.");
    // ImagesReconciler removes the marker of a failed pull, and reports a discarded archive.
    change->affects =
        facts.missing.empty() ? protocol::reconciler::kManager : protocol::reconciler::kImages;
  }
  return next;
}

}  // namespace skep::agent::images
