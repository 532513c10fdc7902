#include "coordinator/cli/service_client.h"

#include <nlohmann/json.hpp>
#include <thread>

#include "common/json.h"
#include "common/reason.h"
#include "common/sha256.h"
#include "common/time.h"
#include "coordinator/api/control/limits.h"
#include "coordinator/api/control/socket.h"
#include "coordinator/cli/progress.h"
#include "coordinator/model/limits.h"
#include "coordinator/runtime/service/operation_tracker.h"

namespace skep::coordinator {
namespace {

/// A service between two runs waits for calls under way, ssh's 120 s at most; then it is gone.
constexpr Duration kServiceGone{180'000};

Tick tick() {
  return SystemClock().now().tick;
}

Result<Progress> ask_for_progress(const ClusterContext& context, std::uint64_t number) {
  auto answer = ask_host(context.folder, AskProgress{number}, kAnswerPatience);
  if (!answer) return std::move(answer).error();
  return progress_from(*answer);
}

/// The service is between two runs, or is being restarted.
bool may_come_back(const Error& error) {
  return error.code == Code::Unavailable || error.code == Code::TimedOut;
}

}  // namespace

Result<Begun> ask_service(const ClusterContext& context, const Request& request) {
  AskChange change{.request = request, .agreed = context.agreed};
  if (request.aim == Aim::Up && request.resume.empty()) change.yaml = sha256(context.text);
  auto answer = ask_host(context.folder, change, kAnswerPatience);
  // Nobody is there, or somebody who takes no changes: the locks say which.
  if (!answer && answer.error().code == Code::Unavailable) return Begun{};
  if (!answer) return std::move(answer).error();
  Begun begun{.number = static_cast<std::uint64_t>(json_int(*answer, "number"))};
  if (!json_at(*answer, "held").is_null()) begun.holder = decode_holder(json_at(*answer, "held"));
  if (!json_at(*answer, "failed").is_null())
    return Error{Code::Unavailable, json_string(*answer, "failed")};
  if (!json_at(*answer, "refused").is_null())
    return Error{Code::Refused, json_string(*answer, "refused"), Reason::ServiceConfigDiffers};
  return begun;
}

Result<Changed> follow(const Invocation& invocation, const ClusterContext& context,
                       std::uint64_t number) {
  catch_interrupts();
  ShownProgress shown(invocation);
  bool asked_to_end = false;
  Tick heard = tick();
  for (;;) {
    if (interrupted() && !asked_to_end) {
      shown.end();
      tell("skep: the service ends this `skep " + invocation.command +
           "` here and goes on watching; what a node has begun it finishes\n");
      // Whether it heard shows in the next answer.
      asked_to_end = ask_host(context.folder, AskInterrupt{number}, kAnswerPatience).has_value();
    }
    auto progress = ask_for_progress(context, number);
    if (!progress && !may_come_back(progress.error())) return std::move(progress).error();
    if (!progress && tick() - heard > kServiceGone) {
      return Error{Code::Unavailable, "the service went away; this `skep " + invocation.command +
                                          "` is on record, and goes on when it is started again"};
    }
    if (progress) {
      heard = tick();
      if (progress->ended) {
        shown.end();
        if (progress->outcome.error) return std::move(*progress->outcome.error);
        if (!progress->view) return Error{Code::Internal, "the service told of no view"};
        return Changed{.view = cleaned(std::move(*progress->view)),
                       .served = true,
                       .last = clean(progress->outcome.last)};
      }
      if (progress->view) shown.show(cleaned(*progress->view));
    }
    std::this_thread::sleep_for(kLoopWait);
  }
}

}  // namespace skep::coordinator
