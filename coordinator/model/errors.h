// Shorthands for the errors that commands return.

#pragma once

#include <string>
#include <vector>

#include "common/explanation.h"
#include "common/result.h"

namespace skep::coordinator {

/// Returns `error` with further lines of Explanation::fix.
inline Error with_fix(Error error, const std::vector<std::string>& fix) {
  error.explanation.fix.insert(error.explanation.fix.end(), fix.begin(), fix.end());
  return error;
}

template <typename T>
Result<T> with_fix(Result<T> result, const std::vector<std::string>& fix) {
  if (result) return result;
  return with_fix(std::move(result).error(), fix);
}

}  // namespace skep::coordinator
