// Generates passwords and symmetric keys.

#pragma once

#include <string>

#include "common/random.h"

namespace skep::coordinator {

/// Returns 32 random letters and digits.
std::string random_password(Random& random);

/// Returns 32 random bytes in base64.
std::string random_key(Random& random);

/// Returns 128 random bits in the lower-case format of a UUID.
std::string random_uuid(Random& random);

}  // namespace skep::coordinator
