// Has the local MariaDB process exited without leaving the cluster?
//
// On that report, the other members shorten their timeouts, and drop the process after 1 s instead
// of 6 s (README.md). A missing report only costs that time. A false one could get a live member
// dropped, because its keepalives are too rare for the short timeouts. So a server that merely does
// not answer is never reported. The evidence has three steps:
//
// 1. Identify: gvwstate.dat names the process and its view. A clean shutdown deletes that file.
// 2. FindProcess: no mariadbd exists.
// 3. Connect: nothing listens on MariaDB's socket.
//
// The order matters. If the file were read last, a server that had started in between could have
// put its own identity there, and a live process would be reported.

#include "agent/failover/exit_detector.h"

#include "agent/effects/results.h"
#include "agent/failover/membership.h"

namespace skep::agent::failover {
namespace {

/// A dying process closes its connections before it disappears. The delay between attempts grows by
/// this step, so that they cover about a second.
constexpr Duration kExitRetryStep{20};
constexpr int kMaxExitAttempts = 10;
/// Galera's own failure detection makes a later answer useless.
constexpr Duration kExitCheckTimeout{3'000};

}  // namespace

void ExitDetector::observe(bool answered, bool running, Tick now) {
  const bool stopped_answering = answered_ && !answered;
  const bool stopped_running = running_ && !running;
  answered_ = answered;
  running_ = running;
  if (!stopped_answering && !stopped_running) return;
  attempts_ = 0;
  if (step_ == Step::Idle) schedule(Step::Identify, now);
}

std::optional<Effect> ExitDetector::next(const protocol::NodeSpec& spec, Tick now) {
  if (!due_ || now < *due_) return std::nullopt;
  due_.reset();
  if (step_ == Step::Identify) return read_membership(spec);
  if (step_ == Step::FindProcess)
    return RunTool{.argv = {"pidof", "mariadbd"}, .timeout = kExitCheckTimeout};
  // Some versions of pidof skip a process that is waiting for the disk.
  return RunSql{.socket = socket_, .statements = {"DO 0"}, .timeout = kExitCheckTimeout};
}

std::optional<protocol::MemberExited> ExitDetector::on_result(const EffectResult& result,
                                                              Tick now) {
  const Step step = std::exchange(step_, Step::Idle);
  if (step == Step::Identify) {
    const auto membership = parse_membership(result);
    if (!membership) return std::nullopt;
    report_ = {.process = membership->self, .view = membership->view};
    schedule(Step::FindProcess, now);
  } else if (step == Step::FindProcess) {
    const auto pidof = as<ToolResult>(result);
    // Status 1 means that there is no such process, unless pidof itself has had an error.
    const bool has_no_process = pidof && pidof->status == 1 && pidof->err.empty();
    if (has_no_process) {
      schedule(Step::Connect, now);
    } else {
      retry(now);
    }
  } else if (!result && result.error().code == Code::NotFound) {
    // Nothing listens. Any other error, such as a timeout, may come from a server that hangs.
    return report_;
  } else {
    retry(now);
  }
  return std::nullopt;
}

void ExitDetector::schedule(Step step, Tick when) {
  step_ = step;
  due_ = when;
}

/// Starts again at the first step, because another process may have started meanwhile.
void ExitDetector::retry(Tick now) {
  if (answered_ || ++attempts_ >= kMaxExitAttempts) return;
  schedule(Step::Identify, now + attempts_ * kExitRetryStep);
}

}  // namespace skep::agent::failover
