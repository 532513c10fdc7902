#include <zmq.h>

#include <array>

#include "common/check.h"
#include "protocol/transport.h"

namespace skep::protocol {

CurveKeys generate_curve_keys() {
  // Z85: 40 characters and the end of the string.
  std::array<char, 41> public_key{};
  std::array<char, 41> secret_key{};
  CHECK(zmq_curve_keypair(public_key.data(), secret_key.data()) == 0, "libzmq without CURVE");
  return {.public_key = public_key.data(), .secret_key = Secret(secret_key.data())};
}

}  // namespace skep::protocol
