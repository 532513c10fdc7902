#include "tests/sim/quirk.h"

namespace skep::sim {

const std::vector<Quirk>& initial_quirks() {
  static const std::vector<Quirk> kAll = [] {
    std::vector<Quirk> all;
    for (const std::span<const Quirk> group : {host_quirks(), disk_quirks(), docker_quirks()}) {
      all.insert(all.end(), group.begin(), group.end());
    }
    return all;
  }();
  return kAll;
}

}  // namespace skep::sim
