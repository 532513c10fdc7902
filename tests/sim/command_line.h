// The command line of `sim`, and the files of seeds, which use the same options.

#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/result.h"
#include "tests/sim/simulation.h"

namespace skep::sim {

struct CommandLine {
  Options options;         ///< Applies to every run. `options.seed` is the first seed.
  bool has_seed = false;   ///< Whether --seed was given.
  std::uint64_t runs = 0;  ///< 0 means a replay of the single run `options.seed`.
  std::size_t jobs = 1;
  std::string regressions_file;
  std::string safe_stops_file;
  bool trace = false;
  bool expect_failure = false;
};

/// Applies `arguments` on top of `command`. Returns nullopt on a usage error.
std::optional<CommandLine> parse_command_line(const std::vector<std::string>& arguments,
                                              CommandLine command = {});

/// Returns the arguments that reproduce a run.
std::string to_arguments(const Options& options);

/// Reads lines of the form "SEED [OPTION...] # comment". A line's options are added to `defaults`.
/// Fails if the file cannot be read or a line is malformed.
Result<std::vector<Options>> read_runs(const std::string& path, const Options& defaults);

extern const char* const kUsage;

}  // namespace skep::sim
