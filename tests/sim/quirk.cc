#include "tests/sim/quirk.h"

namespace skep::sim {

const std::vector<Legacy>& legacies() {
  static const std::vector<Legacy> kAll = [] {
    std::vector<Legacy> all;
    for (const std::span<const Legacy> some :
         {legacies_of_hosts(), legacies_of_disks(), legacies_of_engines()}) {
      all.insert(all.end(), some.begin(), some.end());
    }
    return all;
  }();
  return kAll;
}

}  // namespace skep::sim
