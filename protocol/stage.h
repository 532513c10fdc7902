// The stages of bringing up a node, in order.

#pragma once

#include <cstdint>

#include "protocol/enum_names.h"

namespace skep::protocol {

enum class Stage : std::uint8_t {
  Ordered,
  Reachable,
  Enrolled,
  Prepared,
  Quorate,
  Swarmed,
  Networked,
  Bootstrapped,
  Serving,
};

constexpr EnumNames<9> enum_names(Stage) {
  return {"ordered", "reachable", "enrolled",     "prepared", "quorate",
          "swarmed", "networked", "bootstrapped", "serving"};
}

}  // namespace skep::protocol
