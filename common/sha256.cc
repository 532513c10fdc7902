#include "common/sha256.h"

#include "common/sha256_hasher.h"

namespace skep {

std::string sha256(std::string_view text) {
  Sha256 hash;
  hash.add(text);
  return hash.finish();
}

}  // namespace skep
