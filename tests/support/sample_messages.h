// Sample messages of every kind, with non-default field values.

#pragma once

#include <vector>

#include "protocol/encoding/codec.h"

namespace skep::protocol {

NodeSpec sample_spec();
std::vector<Envelope> messages_of_all_kinds();

}  // namespace skep::protocol
