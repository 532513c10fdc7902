// Runs a function in several forked processes and collects their results.

#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace skep::test {

/// Calls `work` with each of 0 to `jobs` - 1 in its own process, or in this one if `jobs` is 1.
/// Returns the results in order, with nullopt for a process that exited abnormally.
std::vector<std::optional<std::string>> run_in_processes(
    std::size_t jobs, const std::function<std::string(std::size_t)>& work);

}  // namespace skep::test
