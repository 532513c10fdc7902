// Tries a dump's definitions on an empty scratch server with the cluster's image and settings.

#pragma once

#include <memory>
#include <string>
#include <vector>

#include "coordinator/import/dump/trial.h"
#include "coordinator/remote/sql_session.h"

namespace skep::coordinator {

/// The server runs on a node, in a container without a network, and ends with this object.
class Rehearsal {
 public:
  /// Does not wait for the server. `target` must outlive the result.
  static Result<Rehearsal> start(const ClusterContext& context, const Machine& machine,
                                 const dump::Target& target);

  /// Takes the steps of the dump in order.
  Result<void> run(const dump::Step& step);

  /// Tries the accounts too. Fails if the server does, but not if a statement does.
  Result<dump::TrialResult> finish(const dump::Scan& scan);

 private:
  Rehearsal(std::unique_ptr<SqlSession> session, const dump::Target& target)
      : session_(std::move(session)), trial_(target) {}

  std::unique_ptr<SqlSession> session_;
  dump::Trial trial_;
};

}  // namespace skep::coordinator
