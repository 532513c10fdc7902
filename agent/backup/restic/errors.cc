#include "agent/backup/restic/errors.h"

#include <algorithm>
#include <initializer_list>
#include <nlohmann/json.hpp>

#include "common/json.h"
#include "common/reasons/backup.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

/// How long requests may fail while restic opens the repository, and once work is under way.
constexpr Duration kOpenRetryLimit{2'000};
constexpr Duration kTransferRetryLimit{12'000};
constexpr std::size_t kMaxErrorLines = 4;
constexpr std::size_t kMaxErrorLineBytes = 400;

/// Source: restic manual, "Scripting".
constexpr int kExitNoRepository = 10;
constexpr int kExitLocked = 11;
constexpr int kExitWrongPassword = 12;

constexpr std::string_view kShortFilePanic = "panic: runtime error: slice bounds out of range";

bool mentions_missing_file(std::string_view text) {
  return mentions_any(text, {"does not exist", "no such file"});
}

ReasonCode classify_restic_text(std::string_view text) {
  using namespace Reason;
  if (contains(text, kShortFilePanic)) return RepositoryCorrupted;
  if (mentions_any(text, {"restic-temp-pack"})) return RepositoryFailed;  // The node's own disk.
  if (mentions_any(text, {"(507)", "no space left", "quota exceeded", "minimum free drive",
                          "cap exceeded"})) {
    return RepositoryFull;
  }
  if (mentions_any(text, {"x509:", "host key", "host identification"})) return RepositoryUntrusted;
  if (mentions_any(text, {"(401)", "(403)", "access denied", "permission denied", "access key id",
                          "signature we calculated", "no credentials", "read-only file system"})) {
    return mentions_any(text, {"remove(<"}) ? RepositoryAppendOnly : RepositoryAccessDenied;
  }
  if (mentions_any(text, {"dial tcp", "timeout", "timed out", "connection re", "connection lost",
                          "sftp session", "broken pipe", "ssh command exited", ": eof", "(502)",
                          "(503)", "(504)", "input/output error", "stale file handle"})) {
    return RepositoryUnreachable;
  }
  if (mentions_any(text, {"ciphertext verification", "invalid data returned", "too short", "(416)",
                          "not found in repository", "not found in the index", "already contains",
                          "index is not complete", "packs from index missing", "readfull(<",
                          "failed loading snapshot", "decodeindex", "does not match real size",
                          "pack size does not match", "fatal: unmarshal", "maximum number of keys",
                          "only supported kdf", "invalid crypto params", "config or key"}) ||
      (mentions_any(text, {"load(<"}) && mentions_missing_file(text))) {
    return RepositoryCorrupted;
  }
  return RepositoryFailed;
}

/// The rest of such a message can quote the lock, which anyone may have written. A failed request
/// has a line of its own.
bool is_about_unreadable_lock(std::string_view text) {
  return text.starts_with("unable to create lock in backend") ||
         text.starts_with("invalid lock file");
}

constexpr const char* kRepairCommand = "skep backup repair";

struct RepositoryProblem {
  Code code;
  std::string message;
  std::string cause;
  std::vector<std::string> fix;
};

RepositoryProblem describe_repository_problem(ReasonCode reason) {
  switch (reason) {
    case Reason::RepositoryNotFound:
      return {Code::Refused,
              "there is no backup repository at this location",
              "The location is wrong, or the cluster has not made its first backup yet.",
              {"Check backup.repository in skep.yaml.", "skep backup create  # for a new cluster"}};
    case Reason::RepositoryUnreachable:
      return {Code::Unavailable,
              "the backup repository is unreachable",
              "Its server is down, or the network does not let the connection through.",
              {"Check the server, DNS, firewalls and http_proxy. Backups resume by themselves."}};
    case Reason::RepositoryStalled:
      return {Code::Unavailable,
              "restic hung while it used the backup repository, and was stopped",
              "A mount or the server does not respond, or the node's system disk is full.",
              {"Check the repository's mount or server, and `df -h /` on the node. The work is "
               "retried, on another node if one can do it.",
               "skep backup list  # shows whether the repository answers again"}};
    case Reason::RepositoryUntrusted:
      return {Code::Refused,
              "the server of the backup repository is not trusted",
              "Its TLS certificate or SSH host key is unknown, or has changed.",
              {"Correct backup.ca_file or backup.known_hosts_file, and run `skep up`."}};
    case Reason::RepositoryAccessDenied:
      return {Code::Refused,
              "access to the backup repository is denied",
              "The login is wrong, or lacks a permission.",
              {"Correct backup.environment_file or backup.ssh_key_file, and run `skep up`.",
               "For a mounted path, let the nodes' user skep-backup write to it."}};
    case Reason::RepositoryPasswordWrong:
      return {Code::Refused,
              "the password of the backup repository is wrong",
              "The repository is encrypted with another password.",
              {"Put that password in backup.password_file (by default, backup.password).",
               "skep up  # if the cluster exists"}};
    case Reason::RepositoryFull:
      return {Code::Unavailable,
              "the backup repository is full",
              "Its disk or quota is exhausted. The existing backups can still be restored.",
              {"Add space. Even pruning needs a little.",
               "Lower backup.keep and backup.binlog.keep, then: skep up && skep backup prune"}};
    case Reason::RepositoryCorrupted:
      return {
          Code::Corrupt,
          "the backup repository is corrupted",
          "One of its files is damaged, missing or forged. New backups could reuse damaged data.",
          {kRepairCommand}};
    case Reason::RepositoryLocked:
      return {Code::Unavailable,
              "the backup repository is locked",
              "A prune is running, or a lock is left over, damaged or forged.",
              {"If a prune or a backup is running, retry when it has ended. Otherwise:",
               kRepairCommand}};
    case Reason::RepositoryAppendOnly:
      return {Code::Refused,
              "the backup repository does not allow deleting",
              "It is append-only, or the login may not delete.",
              {"Set backup.prune in skep.yaml to an address or a login that may delete, and that "
               "no node has (see `man skep.yaml`).",
               "Then run `skep up`, and repeat the command."}};
    default:
      return {Code::Unavailable,
              "restic could not use the backup repository",
              "",
              {"Check the log and the free space of the repository's server and of the node.",
               std::string(kRepairCommand) + "  # if they show nothing"}};
  }
}

}  // namespace

Error repository_error(ReasonCode reason, std::vector<std::string> evidence) {
  const RepositoryProblem problem = describe_repository_problem(reason);
  return {problem.code, problem.message, reason, {problem.cause, std::move(evidence), problem.fix}};
}

bool is_restic_crash(const Error& error) {
  return contains(join(error.explanation.evidence, "\n"), kShortFilePanic);
}

void ResticErrors::add(std::string_view line, Tick now) {
  if (give_up_) return;  // The rest is about the interruption.
  if (contains(line, "operation successful after")) {
    failing_since_.reset();
    if (!skipped_) lines_.clear();
    return;
  }
  std::string text(line);
  if (const auto json = parse_json(line)) {
    text = json_string(*json, "message") + json_string(*json, "error.message");
  }
  if (const std::size_t retry = text.find(" returned error, retrying"); retry != text.npos) {
    text.erase(retry, text.find(':', retry) - retry);
    failing_since_ = failing_since_.value_or(now);
    const ReasonCode reason = classify_restic_text(text);
    const bool unreachable = reason == Reason::RepositoryUnreachable;
    const Duration limit = std::max(kTransferRetryLimit, unreachable ? outage_limit_ : Duration{});
    give_up_ = (!unreachable && reason != Reason::RepositoryFailed) ||
               (contains(text, "<config") && now - started_ >= kOpenRetryLimit) ||
               now - *failing_since_ >= limit;
  }
  // After a permanent error, restic waits forever for content that it no longer reads.
  give_up_ = give_up_ || (text.starts_with("Save(<") && contains(text, ">) failed: "));
  skipped_ = skipped_ || text.starts_with("Ignoring ") || text.starts_with("unable to remove ") ||
             text.starts_with("could not load snapshots");
  text = truncated(text, kMaxErrorLineBytes);
  std::ranges::replace_if(
      text, [](char c) { return c < ' ' || c > '~'; }, ' ');
  if (text.ends_with("@@@")) return;  // The frame of a warning from ssh.
  if (is_blank(text) || contains(lines_, trim(text))) return;
  give_up_ = give_up_ || text.starts_with(kShortFilePanic);               // A stack trace follows.
  if (lines_.size() == kMaxErrorLines) lines_.erase(lines_.begin() + 1);  // The first is the cause.
  lines_.push_back(trim(text));
}

void ResticErrors::add_stall(std::string evidence) {
  if (give_up_) return;
  give_up_ = stalled_ = true;
  lines_.push_back(std::move(evidence));
}

Result<void> ResticErrors::outcome(int exit_status) const {
  if (exit_status == 0 && !skipped_ && !give_up_) return {};
  const std::string text = join(lines_, "\n");
  ReasonCode reason = classify_restic_text(text);
  if (stalled_ && reason == Reason::RepositoryFailed) reason = Reason::RepositoryStalled;
  if (exit_status == kExitNoRepository || contains(text, "bucket does not exist")) {
    reason = Reason::RepositoryNotFound;
  }
  if (exit_status == kExitLocked || is_about_unreadable_lock(text))
    reason = Reason::RepositoryLocked;
  if (exit_status == kExitWrongPassword) reason = Reason::RepositoryPasswordWrong;
  if (contains(text, "failed to load snapshot") && mentions_missing_file(text)) {
    return Error{Code::NotFound,
                 "a snapshot was removed from the backup repository while it was being read",
                 Reason::RepositoryFailed,
                 {.evidence = lines_, .fix = {"Run the command again."}}};
  }
  if (!lines_.empty()) return repository_error(reason, lines_);
  return repository_error(reason, {"restic exited with status " + std::to_string(exit_status)});
}

}  // namespace skep::backup
