#include <zmq.h>

#include <array>

#include "common/check.h"
#include "protocol/transport/transport.h"

namespace skep::protocol {

CurveKeys generate_curve_keys() {
  // A Z85 key has 40 characters and a terminating NUL.
  std::array<char, 41> public_key{};
  std::array<char, 41> secret_key{};
  CHECK(zmq_curve_keypair(public_key.data(), secret_key.data()) == 0,
        "libzmq was built without CURVE");
  return {.public_key = public_key.data(), .secret_key = Secret(secret_key.data())};
}

}  // namespace skep::protocol
