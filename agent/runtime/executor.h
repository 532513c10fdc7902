// Performs the effects that the agent's pure core requests. See executor/README.md.

#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string_view>

#include "agent/effects/effect.h"
#include "agent/runtime/executor/hangups.h"

namespace skep::agent {

/// Receives each line of output from a running program.
using ProgressCallback = std::function<void(std::string_view line)>;

class Executor {
 public:
  virtual ~Executor() = default;
  /// Performs `effect`. Blocks until it completes or its timeout expires.
  virtual EffectResult execute(const Effect& effect, const ProgressCallback& progress) = 0;
};

/// Returns an executor for the real host. It keeps connections open and is not thread-safe. Setting
/// `cancel` aborts a running program, HTTP request or wait for a systemd job. If `hangups` is
/// given, it watches the executor's MariaDB connections. Both must outlive the executor.
std::unique_ptr<Executor> make_executor(const std::atomic<bool>& cancel,
                                        const executor::HangupWatcher* hangups = nullptr);

}  // namespace skep::agent
