// Shares: work that is shared among processes, each with a number; what each has found comes back
// as text.

#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace skep::test {

/// `work` runs in `jobs` processes at once, given 0 to jobs - 1; in this one where `jobs` is 1.
/// Nothing: that process came to no end of its own.
std::vector<std::optional<std::string>> run_in_processes(std::size_t jobs,
                                               const std::function<std::string(std::size_t)>& work);

}  // namespace skep::test
