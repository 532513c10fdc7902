// The coordinator's sealed state: the input of `skep-backup put-state` and the output of
// `get-state`.

#pragma once

#include <string>

#include "common/ids.h"
#include "common/time.h"
#include "common/units.h"
#include "protocol/encoding/is.h"

namespace skep::protocol {

/// The size limit of a SealedState as JSON.
inline constexpr Bytes kMaxSealedStateSize = mib(16);

struct SealedState {
  ClusterId cluster;
  std::string key_id;       // Identifies the recovery key. It is a hash, and cannot seal or open.
  Utc time{};               // When the state was exported.
  std::string box;          // In base64.
  std::uint64_t newer = 0;  // For `get-state`: how many states in the repository are dated later.
  bool operator==(const SealedState&) const = default;
};

template <Is<SealedState> M, typename F>
void fields(M& m, F&& f) {
  f("cluster", m.cluster);
  f("key_id", m.key_id);
  f("time", m.time);
  f("box", m.box);
  f("newer", m.newer);
}

}  // namespace skep::protocol
