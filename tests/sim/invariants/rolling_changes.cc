// A member that begins again does so by the image and settings that it had, until its node has
// leave for others.

#include "agent/reconcile/context.h"
#include "protocol/codec.h"
#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

/// All that runs there has stood in this round, and there was no leave to make it anew since.
bool is_kept(const Site& site) {
  const auto read = [&site](const std::string& path) {
    return protocol::decode_node_spec(site.file(path).value_or(""));
  };
  const auto made = read(std::string(agent::kMadePath));
  const auto goal = read("/var/lib/skep/spec");
  return made && goal && made->swarm.cluster == goal->swarm.cluster;
}

class Turns : public Checker {
 public:
  std::string_view name() const override { return "rolling-changes"; }

  std::string look(const Truth& truth) override {
    for (const auto& [node, site] : truth.sites) {
      Site::Begun& before = known_[node];
      const Site::Begun& now = site->begun();
      if (now.times == before.times) continue;
      const std::string by = std::exchange(before, now).by;
      if (by.empty() || !is_kept(*site)) continue;
      ++looked_at_;
      if (by != now.by) return node.value + " begins by " + now.by + " without leave, after " + by;
    }
    return "";
  }

 private:
  std::map<NodeId, Site::Begun> known_;
};

}  // namespace

std::unique_ptr<Checker> check_turns() {
  return std::make_unique<Turns>();
}

}  // namespace skep::sim
