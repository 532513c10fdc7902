// Secrets never appear in reports, events, ledger facts, command lines, environment variables,
// container specifications or world-readable files.

#include "tests/sim/invariants/checker.h"

namespace skep::sim {
namespace {

class NoSecretLeaks : public Checker {
 public:
  std::string_view name() const override { return "no-secret-leaks"; }

  std::string check(const WorldState& world) override {
    check_count_ = world.recorder.texts_scanned;
    if (world.recorder.leaks.empty()) return "";
    const Recorder::Leak& leak = world.recorder.leaks.front();
    const std::string who = leak.node.empty() ? "the coordinator" : leak.node.value;
    return who + " leaked a secret in " + leak.where;
  }
};

}  // namespace

std::unique_ptr<Checker> check_no_secret_leaks() {
  return std::make_unique<NoSecretLeaks>();
}

}  // namespace skep::sim
