// Coordinator: the whole of it, hosted by whichever program: the CLI for one command, the service
// for good.
//
// One loop thread owns ledger, fleet and sockets; a bounded worker pool talks to
// the provider and installs.  Its decisions are plan/'s and core's.

#pragma once

#include <functional>
#include <memory>
#include <string>

#include "common/result.h"
#include "coordinator/config/config.h"
#include "coordinator/model/ledger.h"
#include "coordinator/model/request.h"
#include "coordinator/model/view.h"
#include "coordinator/providers/provider.h"
#include "coordinator/ssh/installer.h"

namespace skep::coordinator {

struct Dependencies {
  Provider& provider;
  Installer& installer;
  Ledger& ledger;
  std::string directory;  // of the cluster's state: CA, keys and secrets, made there once, mode 0600
  std::string agent_version;  // what agents of this build say in Hello; others are installed again;
                              // empty: any
};

/// Runs until the aim is reached, cannot be reached without a person, or `stop` says so.
/// `changed` is called on the loop thread with each new View, at most ten times a second and
/// whenever `wakes` is readable; `stop` is asked at every turn.
struct RunHooks {
  std::function<void(const View&)> on_view;
  std::function<bool()> should_stop;
  int wake_fd = -1;  // readable when `stop` has something to do: it is asked at once then
};

Result<View> run(const Config& config, const Request& request, Dependencies dependencies, const RunHooks& hooks);

}  // namespace skep::coordinator
