// libFuzzer target for the protocol codec. Any input that decodes must survive a round trip.

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "common/check.h"
#include "protocol/codec.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace skep::protocol;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  if (const auto once = decode(bytes)) {
    const auto twice = decode(encode(*once));
    CHECK(twice && *twice == *once, "a message changed in a round trip");
  }
  if (const auto spec = decode_node_spec(bytes)) {
    const auto twice = decode_node_spec(encode(*spec));
    CHECK(twice && *twice == *spec, "a spec changed in a round trip");
  }
  return 0;
}
