#include "agent/registration/registrar.h"

#include <algorithm>
#include <utility>

#include "agent/clients/consul.h"
#include "agent/clients/docker.h"
#include "agent/effects/results.h"
#include "common/log.h"
#include "common/strings.h"

namespace skep::agent::registration {
namespace {

/// Combines a burst of events.
constexpr Duration kEventDelay{250};
/// Repairs what no event announces, such as a service that was removed by hand.
constexpr Duration kPassInterval{30'000};
constexpr Duration kFirstRetryDelay{500};
constexpr Duration kLongestRetryDelay{8'000};
/// The servers need a moment to extend the node's policy after the feature is turned on.
constexpr Duration kReportFailureAfter{30'000};
constexpr std::size_t kMaxProblems = 8;
constexpr std::size_t kMaxProblemBytes = 200;

}  // namespace

void Registrar::set_spec(const protocol::NodeSpec& spec, Tick now) {
  const bool active = !spec.down && spec.target_stage >= protocol::Stage::Quorate;
  const protocol::ConsulAclSpec& acl = spec.consul.acl;
  if (active == active_ && spec.consul.register_containers == enabled_ && acl.node_token == token_)
    return;
  active_ = active;
  enabled_ = spec.consul.register_containers;
  token_ = acl.node_token;
  token_version_ = acl.version;
  problems_.clear();
  schedule(now);
}

void Registrar::on_docker_event(Tick now) {
  last_event_ = now;
  if (enabled_) schedule(now + kEventDelay);
}

std::optional<Effect> Registrar::next(Tick now) {
  if (const auto start = due(); start && *start <= now) {
    step_ = Step::ListServices;
    due_.reset();
    failed_status_.reset();
    observed_.containers.clear();
  }
  if (step_ == Step::Idle || in_flight_) return std::nullopt;
  in_flight_ = true;
  return request();
}

Effect Registrar::request() const {
  if (step_ == Step::ListServices) return consul::get(token_, "/v1/agent/services");
  if (step_ == Step::ListContainers) return CallDocker{.method = "GET", .path = "/containers/json"};
  if (step_ == Step::Inspect) return docker::inspect_container(next_to_inspect()->id);
  CallConsul call = plan_.calls.front();
  call.token = token_;
  return call;
}

void Registrar::on_result(const EffectResult& result, Tick now) {
  in_flight_ = false;
  if (step_ == Step::Apply) {
    const auto response = as<HttpResult>(result);
    if (!response) return retry_later(now);
    if (!http_body(result)) failed_status_ = response->status;
    plan_.calls.pop_front();
  } else if (!observe(result)) {
    return retry_later(now);
  } else if (step_ == Step::ListServices && enabled_) {
    step_ = Step::ListContainers;
  } else if (next_to_inspect() != nullptr) {
    step_ = Step::Inspect;
  } else {
    step_ = Step::Apply;
    plan_ = plan_changes(observed_, token_version_);
  }
  if (step_ == Step::Apply && plan_.calls.empty()) finish_pass(now);
}

bool Registrar::observe(const EffectResult& result) {
  // One stuck container must not hold up the others. The next pass tries it again.
  if (step_ == Step::Inspect && !result && result.error().code == Code::TimedOut) {
    const Container stuck = *next_to_inspect();
    log::warn("container_inspection_timed_out", {{"container", stuck.name}});
    std::erase_if(observed_.containers, [&](const Container& each) { return each.id == stuck.id; });
    return true;
  }
  const JsonDocument document(http_body(result).value_or(std::nullopt).value_or(""));
  if (!document.is_json()) return false;
  if (step_ == Step::ListServices) {
    observed_.registered = read_registered(document.root());
  } else if (step_ == Step::ListContainers) {
    observed_.containers = read_containers(document.root());
    std::erase_if(observed_.metadata, [this](const auto& entry) {
      return std::ranges::count(observed_.containers, entry.first, &Container::id) == 0;
    });
  } else {
    observed_.metadata.emplace(next_to_inspect()->id, read_metadata(document.root()));
  }
  return true;
}

const Container* Registrar::next_to_inspect() const {
  for (const Container& container : observed_.containers) {
    if (!observed_.metadata.contains(container.id)) return &container;
  }
  return nullptr;
}

void Registrar::finish_pass(Tick now) {
  problems_ = std::exchange(plan_.skipped, {});
  if (failed_status_) {
    failing_since_ = failing_since_.value_or(now);
    // Consul's own message is left out, because it may quote the container's environment.
    if (now - *failing_since_ >= kReportFailureAfter)
      problems_.push_back("Consul rejects a change with status " + std::to_string(*failed_status_));
    retry_later(now);
  } else {
    step_ = Step::Idle;
    failing_since_.reset();
    retry_delay_ = Duration{0};
    // Docker 20.10.5 lists a container as running for a while after it has reported its exit.
    if (enabled_) schedule(now + std::clamp(now - last_event_, kEventDelay, kPassInterval));
  }
  problems_.resize(std::min(problems_.size(), kMaxProblems));
  for (std::string& problem : problems_) problem = truncated(problem, kMaxProblemBytes);
}

/// A Docker or Consul that does not respond is reported by its own reconciler.
void Registrar::retry_later(Tick now) {
  step_ = Step::Idle;
  retry_delay_ = std::clamp(2 * retry_delay_, kFirstRetryDelay, kLongestRetryDelay);
  schedule(now + retry_delay_);
}

void Registrar::schedule(Tick when) {
  due_ = std::min(due_.value_or(when), when);
}

}  // namespace skep::agent::registration
