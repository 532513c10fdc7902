// libFuzzer target for state exports. Any input that decodes must survive a round trip.

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "common/check.h"
#include "coordinator/runtime/state/state_file.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace skep::coordinator;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  if (const auto once = decode_state(bytes)) {
    const auto twice = decode_state(encode(*once));
    CHECK(twice && twice->facts == once->facts, "the state changed in a round trip");
  }
  return 0;
}
