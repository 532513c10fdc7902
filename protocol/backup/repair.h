// The request and the result of `skep backup repair`.

#pragma once

#include <string>
#include <vector>

#include "protocol/encoding/is.h"

namespace skep::protocol {

struct RepositoryRepairRequest {
  bool forgets_lost = false;    // Also removes the snapshots that lack data.
  bool has_other_jobs = false;  // A node runs a job, so a shared lock may be in use.
  bool operator==(const RepositoryRepairRequest&) const = default;
};

void fields(Is<RepositoryRepairRequest> auto& m, auto&& f) {
  f("forgets_lost", m.forgets_lost);
  f("has_other_jobs", m.has_other_jobs);
}

/// The texts are for display.
struct RepositoryRepairReport {
  std::vector<std::string> actions{};  // What was changed. Empty if nothing was.
  std::vector<std::string> lost{};     // What lacks data that the repair could not find.
  bool forgot_lost = false;            // The snapshots of `lost` were removed.
  bool operator==(const RepositoryRepairReport&) const = default;
};

void fields(Is<RepositoryRepairReport> auto& m, auto&& f) {
  f("actions", m.actions);
  f("lost", m.lost);
  f("forgot_lost", m.forgot_lost);
}

}  // namespace skep::protocol
