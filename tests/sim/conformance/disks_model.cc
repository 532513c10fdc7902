// The simulated machine for `disks` scenarios.

#include "tests/fakes/fake_host.h"
#include "tests/sim/conformance/disks_driver.h"

namespace skep::sim {
namespace {

class DisksModel : public DisksMachine {
 public:
  DisksModel() { host_.disks.add("/dev/vdb", gib(4), "SK-0001"); }

  agent::EffectResult execute(const agent::Effect& effect) override {
    return host_.execute(effect);
  }

 private:
  fakes::FakeHost host_;
};

}  // namespace

std::unique_ptr<DisksMachine> make_disks_model() {
  return std::make_unique<DisksModel>();
}

}  // namespace skep::sim
