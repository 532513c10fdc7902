// The entry point for running the coordinator, used by both commands and the service.
//
// The calling thread owns the ledger (the coordinator's database), the sockets and the decision
// logic in core/. Provider and SSH calls run on a bounded pool of workers.

#pragma once

#include <functional>
#include <memory>
#include <string>

#include "common/result.h"
#include "coordinator/config/config.h"
#include "coordinator/model/ledger/ledger.h"
#include "coordinator/model/request.h"
#include "coordinator/model/view/view.h"
#include "coordinator/providers/provider.h"
#include "coordinator/ssh/installer.h"

namespace skep::coordinator {

struct Dependencies {
  Provider& provider;
  Installer& installer;
  Ledger& ledger;
  std::string directory;      // The state directory, which holds the CA and the secrets.
  std::string agent_version;  // Agents of other versions are reinstalled. Empty accepts any.
};

/// Optional callbacks, invoked on the thread that called run_coordinator().
struct RunHooks {
  /// Receives a status snapshot up to ten times a second, and whenever `wake_fd` is readable.
  std::function<void(const View&)> on_view;
  /// Called on every loop iteration. Returning true interrupts the run.
  std::function<bool()> should_stop;
  int wake_fd = -1;  // When this is readable, both callbacks are invoked without delay.
};

/// Runs until `request` is fulfilled, cannot proceed without an operator, or is interrupted.
/// Returns the final view, with View::error set in the last two cases. Fails only if the ledger or
/// the key files cannot be used.
Result<View> run_coordinator(const Config& config, const Request& request,
                             const Dependencies& dependencies, const RunHooks& hooks);

}  // namespace skep::coordinator
