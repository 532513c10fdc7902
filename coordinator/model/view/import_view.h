// The state of a live import, as status, metrics and `skep import` show it.

#pragma once

#include <optional>
#include <string>

#include "common/result.h"
#include "protocol/spec/live_import.h"

namespace skep::coordinator {

struct ImportView {
  std::string source;  // Its URL, without the password.
  protocol::ImportStatus status{};
  /// Unset if changes are arriving. Otherwise it has Reason::ImportStopped, and says what to do.
  std::optional<Error> problem{};
};

}  // namespace skep::coordinator
