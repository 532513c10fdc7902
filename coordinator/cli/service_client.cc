#include "coordinator/cli/service_client.h"

#include <nlohmann/json.hpp>
#include <thread>

#include "common/json.h"
#include "common/sha256.h"
#include "common/time.h"
#include "coordinator/api/control/limits.h"
#include "coordinator/api/control/socket.h"
#include "coordinator/cli/progress.h"
#include "coordinator/model/limits.h"
#include "coordinator/service/request_tracker.h"

namespace skep::coordinator {
namespace {

/// Between two runs the service does not respond until its SSH calls end, which can take 120 s.
constexpr Duration kServiceTimeout{180'000};

Tick tick() {
  return SystemClock().now().tick;
}

Result<RequestProgress> request_progress(const ClusterContext& context,
                                         std::uint64_t request_number) {
  ASSIGN_OR_RETURN(
      auto response,
      call_coordinator(context.state_dir, ProgressRequest{request_number}, kControlTimeout));
  return decode_progress(response);
}

/// The service is between two runs, or is being restarted.
bool is_transient(const Error& error) {
  return error.code == Code::Unavailable || error.code == Code::TimedOut;
}

}  // namespace

Result<Submission> submit_to_service(const ClusterContext& context, const Request& request) {
  ChangeRequest change{.request = request};
  if (request.applies_inputs() || replaces_machines(request))
    change.config_sha256 = sha256(context.text);
  auto response = call_coordinator(context.state_dir, change, kControlTimeout);
  // No service is listening. The caller finds out from the lock whether another command is running.
  if (!response && response.error().code == Code::Unavailable) return Submission{};
  if (!response) return std::move(response).error();
  Submission submission{.request_number =
                            static_cast<std::uint64_t>(json_int(*response, "number"))};
  if (!json_at(*response, "held").is_null())
    submission.holder = decode_holder(json_at(*response, "held"));
  if (!json_at(*response, "failed").is_null())
    return Error{Code::Unavailable, json_string(*response, "failed")};
  return submission;
}

Result<ChangeResult> follow_request(const Invocation& invocation, const ClusterContext& context,
                                    std::uint64_t request_number, RunKind kind) {
  catch_interrupts();
  ProgressDisplay display(invocation, kind);
  bool interrupt_sent = false;
  Tick last_response = tick();
  for (;;) {
    if (interrupted() && !interrupt_sent) {
      display.clear();
      if (kind != RunKind::Operate) {
        print_stderr("skep: cancelling `skep " + invocation.command +
                     "`. Each node finishes its current step, and the service keeps monitoring.\n");
      }
      interrupt_sent =
          call_coordinator(context.state_dir, InterruptRequest{request_number}, kControlTimeout)
              .has_value();
    }
    auto progress = request_progress(context, request_number);
    if (!progress && !is_transient(progress.error()))
      return std::move(progress).error().within("cannot follow the progress, which is saved");
    if (!progress && tick() - last_response > kServiceTimeout) {
      return Error{Code::Unavailable, "the service stopped responding; it will resume `skep " +
                                          invocation.command + "` when it is restarted"};
    }
    if (progress) {
      last_response = tick();
      if (progress->view) display.show(sanitize_view(*progress->view));
      if (progress->finished) {
        display.clear();
        if (progress->outcome.error) return std::move(*progress->outcome.error);
        if (!progress->view) return Error{Code::Internal, "the service returned no status"};
        return ChangeResult{.view = sanitize_view(std::move(*progress->view)),
                            .via_service = true,
                            .last_stopped = sanitize(progress->outcome.last_stopped)};
      }
    }
    std::this_thread::sleep_for(kLoopInterval);
  }
}

Result<void> take_over_operation(const ClusterContext& context, OperationId operation) {
  for (const Tick deadline = tick() + kServiceTimeout; tick() < deadline;) {
    const auto response =
        call_coordinator(context.state_dir, HandOverRequest{operation}, kControlTimeout);
    if (!response && !is_transient(response.error())) return response.error();
    const bool ended =
        response ? !json_bool(*response, "following") : response.error().code == Code::Unavailable;
    if (ended) return {};
    std::this_thread::sleep_for(kLoopInterval);
  }
  return coordinator_timeout_error();
}

}  // namespace skep::coordinator
