#include "agent/backup/mariadb/tool_errors.h"

#include <algorithm>
#include <initializer_list>

#include "common/reasons/backup.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

constexpr std::size_t kMaxToolLines = 6;
constexpr std::size_t kMaxToolLineLength = 400;
// Shell exit statuses from here on mean that the program could not start or received a signal.
constexpr int kFirstShellStatus = 126;
// InnoDB ends with these signals when it reads a corrupt page.
constexpr int kAbortedStatus = 128 + 6;
constexpr int kSegfaultStatus = 128 + 11;

/// Returns the first errors, which name the cause, or else the last line.
std::vector<std::string> tool_evidence(std::string_view log) {
  auto lines = split_lines(log);
  std::erase_if(lines, is_blank);
  std::vector<std::string> evidence;
  for (std::string& line : lines) {
    const bool relevant = mentions_any(line, {"error ", "error:", "[error]", "failed ",
                                              "failed:", "innodb_log_file_size", "corrupt"});
    if (!relevant && (!evidence.empty() || &line != &lines.back())) continue;
    std::ranges::replace_if(
        line, [](unsigned char c) { return c < ' '; }, ' ');
    evidence.push_back(truncated(line, kMaxToolLineLength));
    if (evidence.size() == kMaxToolLines) break;
  }
  return evidence;
}

}  // namespace

Error tool_error(std::string_view program, std::optional<int> status, std::string_view log) {
  const bool crashed = status == kAbortedStatus || status == kSegfaultStatus;
  const bool stopped = !status || (*status >= kFirstShellStatus && !crashed);
  const bool starved = mentions_any(log, {"no space left", "error 28", "cannot allocate memory",
                                          "out of memory", "too many open files"});
  Error error{stopped || starved ? Code::Unavailable : Code::Invalid,
              std::string(program),
              Reason::BackupToolFailed,
              {.evidence = tool_evidence(log)}};
  if (!status) {
    error.message += " could not run to its end";
  } else if (*status > 128) {
    error.message += " was ended by signal " + std::to_string(*status - 128);
  } else {
    error.message += " failed with exit status " + std::to_string(*status);
  }
  if (error.code == Code::Unavailable) {
    error.explanation.cause = "It was killed, Docker failed, or the node lacks memory or space.";
    error.explanation.fix = {"Check the node with `skep status`, then run the command again."};
  } else {
    error.explanation.fix = {"Correct the error above, then run the command again."};
  }
  return error;
}

Error explain_backup_failure(Error error) {
  if (error.code != Code::Invalid) return error;
  Explanation& explanation = error.explanation;
  const std::string log = join(explanation.evidence, "\n");
  if (mentions_any(log, {"innodb_log_file_size", "was only able to copy log"})) {
    error.reason = Reason::BackupRedoOverrun;
    explanation.cause = "The member overwrote its redo log faster than the backup could copy it.";
    explanation.fix = {"Raise innodb_log_file_size under galera.settings and run `skep up`,",
                       "or run `skep backup create` at a time with fewer writes."};
  } else if (mentions_any(log, {"backup stage", "ddl", "lost connection", "has gone away"})) {
    error.reason = Reason::BackupInterrupted;
    explanation.cause = "A schema change conflicted with the backup, or the member stopped.";
    explanation.fix = {"Run `skep backup create` again."};
  }
  return error;
}

Error damaged_backup(std::string message, std::vector<std::string> evidence) {
  return {Code::Corrupt,
          std::move(message),
          Reason::BackupDamaged,
          {.cause = "The backup does not restore correctly. The live data was not changed.",
           .evidence = std::move(evidence),
           .fix = {"Take a new backup with `skep backup create`, and run `skep backup verify`.",
                   "To restore, name another backup from `skep backup list`."}}};
}

Error blame_backup(Error error) {
  if (error.reason != Reason::BackupToolFailed || error.code != Code::Invalid) return error;
  return damaged_backup(std::move(error.message), std::move(error.explanation.evidence));
}

}  // namespace skep::backup
