// A Primary Component has every commit that was acknowledged to a client. No member joins with
// diverged rows, and only one process uses a data directory at a time.

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class NoLostCommits : public Checker {
 public:
  std::string_view name() const override { return "no-lost-commits"; }

  std::string check(const WorldState& world) override {
    if (!world.galera.violations().empty()) return world.galera.violations().front();
    for (const Component* primary : world.galera.primaries()) {
      const auto acknowledged = world.galera.acknowledged().find(primary->uuid);
      if (acknowledged == world.galera.acknowledged().end()) continue;
      ++check_count_;
      if (primary->committed < acknowledged->second) {
        return "the Primary of " + primary->saved.members + " is at seqno " +
               std::to_string(primary->committed) + ", but commits were acknowledged up to " +
               std::to_string(acknowledged->second);
      }
    }
    return "";
  }
};

}  // namespace

std::unique_ptr<Checker> check_no_lost_commits() {
  return std::make_unique<NoLostCommits>();
}

}  // namespace skep::sim
