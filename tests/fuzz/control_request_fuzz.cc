// libFuzzer target for control socket requests. Any input that decodes must survive a round trip.

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "common/check.h"
#include "coordinator/api/control/control_request.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace skep::coordinator;
  const std::string_view line(reinterpret_cast<const char*>(data), size);
  if (const auto once = decode_control_request(line)) {
    const auto twice = decode_control_request(encode(*once));
    CHECK(twice && *twice == *once, "a request changed in a round trip");
  }
  return 0;
}
