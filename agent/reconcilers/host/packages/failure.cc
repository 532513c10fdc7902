#include "agent/reconcilers/host/packages/failure.h"

#include <algorithm>
#include <span>
#include <string_view>
#include <utility>

#include "common/reasons/host.h"
#include "common/strings.h"

namespace skep::agent::packages {
namespace {

constexpr Duration kLockRecheckInterval{5'000};
constexpr std::size_t kMaxEvidenceLines = 5;

// Parts of messages, in lower case.
constexpr std::string_view kLockMessages[]{
    "already locked by",  "transaction lock",          "holding the yum lock", "existing lock",
    "could not get lock", "locked by another process", "failed to obtain lock"};
constexpr std::string_view kSignatureMessages[]{"gpg check failed",
                                                "is not signed",
                                                "public key for",
                                                "signature verification",
                                                "not correct for this package",
                                                "problem opening package",
                                                "invalid gpg key",
                                                "no_pubkey",
                                                "signatures were invalid",
                                                "openpgp check",
                                                "failed to import openpgp"};
constexpr std::string_view kConflictMessages[]{"conflicts with", "conflicts:", " obsoletes ",
                                               "remove is disabled"};
constexpr std::string_view kMirrorMessages[]{"curl error",
                                             "status code:",
                                             "failed to download",
                                             "error downloading",
                                             "failed to fetch",
                                             "all mirrors were",
                                             "no more mirrors",
                                             "valid baseurl",
                                             "key retrieval failed",
                                             "could not resolve",
                                             "does not have a release file",
                                             "checksum doesn't match"};

/// Returns the distinct lines of the output. Those of stderr come last.
Names output_lines(const Desired& desired, const ToolResult& failed) {
  std::string text = failed.out + "\n" + failed.err;
  if (const std::string& url = desired.proxy.url.reveal(); contains(url, "@")) {
    const std::string login = text_between(url, "://", "@") + "@";
    for (auto at = text.find(login); at != std::string::npos; at = text.find(login))
      text.erase(at, login.size());
  }
  Names lines;
  for (const std::string& line : split_lines(text)) {
    if (!is_blank(line) && !contains(lines, trim(line))) lines.push_back(trim(line));
  }
  return lines;
}

Names last_lines(Names lines) {
  if (lines.size() > kMaxEvidenceLines) lines.erase(lines.begin(), lines.end() - kMaxEvidenceLines);
  return lines;
}

Names lines_with(Names lines, std::span<const std::string_view> messages) {
  std::erase_if(lines, [&](const std::string& line) {
    const std::string lower = to_lower(line);
    return std::ranges::none_of(messages, [&](auto message) { return contains(lower, message); });
  });
  return last_lines(std::move(lines));
}

Error classify_failure(const Desired& desired, const ToolResult& failed, const Names& lines) {
  const std::string program = manager_program(desired.backend);
  if (Names evidence = lines_with(lines, kSignatureMessages); !evidence.empty()) {
    return {Code::Unavailable,
            "a package or repository has no valid signature",
            Reason::PackageSignatureInvalid,
            {.cause = "The mirror is damaged, has been tampered with, or signs with another key.",
             .evidence = std::move(evidence),
             .fix = {"Repair the mirror, or the node's key for it.",
                     "For Docker's packages, engine.repository_key can name another key."}}};
  }
  if (Names evidence = lines_with(lines, kConflictMessages); !evidence.empty()) {
    return {Code::Unavailable,
            "packages conflict with each other",
            Reason::PackageConflict,
            {.cause = "Skep does not remove packages to resolve a conflict.",
             .evidence = std::move(evidence),
             .fix = {"Remove the one that is not needed from packages.extra, or from the host: " +
                     desired.on_node(program + " remove -y PACKAGE")}}};
  }
  if (Names evidence = lines_with(lines, kMirrorMessages); !evidence.empty()) {
    return {Code::Unavailable,
            "cannot download from a package repository",
            Reason::PackageMirrorUnreachable,
            {.cause = "The mirror is down or incomplete, or the node cannot reach it.",
             .evidence = std::move(evidence),
             .fix = {"Restore the mirror, or the node's access to it.",
                     "Or set http_proxy.url, or engine.repository for another mirror of Docker's "
                     "packages, and run `skep up`."}}};
  }
  if (const Names unknown = unknown_packages(failed); !unknown.empty()) {
    return {Code::Unavailable,
            "no package repository has " + join(unknown, " "),
            Reason::PackageUnavailable,
            {.cause = "The name is wrong for this distribution, or a repository is not enabled.",
             .evidence = {lines.back()},
             .fix = {"Correct packages.extra and run `skep up`, or enable a repository on " +
                     desired.node + " that has the package."}}};
  }
  return {Code::Unavailable,
          program + " did not complete (exit status " + std::to_string(failed.status) + ")",
          Reason::PackageManagerFailed,
          {.evidence = last_lines(lines),
           .fix = {"Correct the problem on the node: skep ssh " + desired.node}}};
}

}  // namespace

Diagnosis diagnose(const Desired& desired, const ToolResult& failed) {
  const Names lines = output_lines(desired, failed);
  Names evidence = lines_with(lines, kLockMessages);
  if (evidence.empty()) return {classify_failure(desired, failed, lines)};
  return {
      {Code::Unavailable,
       "another program holds the package manager's lock",
       Reason::PackageManagerLocked,
       {.cause = "An automatic update or another installation is running.",
        .evidence = std::move(evidence),
        .fix = {"Let it finish, or find and stop it if it hangs: " + desired.on_node("ps -ef")}}},
      kLockRecheckInterval};
}

Names unknown_packages(const ToolResult& failed) {
  constexpr std::pair<std::string_view, std::string_view> kAroundName[]{
      {"No match for argument: ", "\n"},  // dnf
      {"No package ", " available"},      // yum
      {"Unable to locate package ", "\n"},
      {"E: Package '", "' has no installation candidate"},
      {"' for '", "' was not found"}};
  Names names;
  for (const std::string& line : split_lines(failed.out + "\n" + failed.err)) {
    for (const auto& [open, close] : kAroundName) {
      if (contains(line, open)) names.push_back(text_between(line, open, close));
    }
  }
  return names;
}

}  // namespace skep::agent::packages
