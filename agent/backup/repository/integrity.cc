#include "agent/backup/repository/integrity.h"

#include <limits>

#include "agent/backup/repository/pipe_io.h"
#include "agent/backup/repository/restic_calls.h"
#include "agent/backup/restic/errors.h"
#include "common/strings.h"

namespace skep::backup {

Result<CheckSummary> check_repository(const ResticSetup& setup, CheckDepth depth) {
  constexpr Bytes kMaxSummarySize = mib(16);
  bool has_finished = false;
  ResticSetup checking = setup;
  checking.accepts_error = [&](std::string_view line) {
    has_finished = has_finished || line.ends_with(R"("Fatal: repository contains errors"})");
    return line.starts_with(R"({"message_type":"error")");
  };
  std::vector<std::string> command{"check", "--no-lock"};
  // Reading data takes a pack's worth of memory for each connection.
  command.push_back(depth == CheckDepth::Data ? "--read-data" : setup.many_connections);
  std::string output;
  const auto checked = read_from_restic(checking, command, collect_into(output, kMaxSummarySize));
  if (checked) return CheckSummary{};
  if (is_restic_crash(checked.error())) return CheckSummary{.errors = 1};
  const auto summary = parse_check_summary(output);
  if (has_finished && summary && summary->errors > 0) return *summary;
  return checked.error();
}

Result<void> rebuild_index(const ResticSetup& setup) {
  RETURN_IF_ERROR(
      run_restic(setup, {"repair", "index", "--read-all-packs", setup.many_connections}));
  return {};
}

Result<GuardedPrune> prune_guarded(const ResticSetup& setup,
                                   const std::vector<std::string>& options,
                                   std::uint64_t allowed_duplicates) {
  RETURN_IF_ERROR(rebuild_index(setup));
  std::vector<std::string> command{"prune", "--quiet=false", "--verbose"};
  command.insert(command.end(), options.begin(), options.end());
  GuardedPrune prune;
  // More than ten messages follow "duplicates:  12 blobs / 9.1 MiB" before the first deletion.
  const auto pruned = follow_restic(setup, command, [&](std::string_view line) {
    if (line.starts_with("to repack:")) prune.report.append(line).append("\n");
    if (!line.starts_with("duplicates:")) return true;
    prune.duplicates = parse_integer<std::uint64_t>(trim(text_between(line, ":", "blobs")))
                           .value_or(std::numeric_limits<std::uint64_t>::max());
    return prune.duplicates <= allowed_duplicates;
  });
  if (prune.duplicates <= allowed_duplicates) {
    RETURN_IF_ERROR(pruned);
  } else {
    RETURN_IF_ERROR(run_restic(setup, {"unlock"}));
  }
  return prune;
}

}  // namespace skep::backup
