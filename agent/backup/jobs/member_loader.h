// Runs the statements that copy a restored database into the live cluster.

#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "agent/backup/jobs/job_context.h"
#include "agent/backup/scratch/container.h"

namespace skep::backup {

/// Runs one of Skep's own statements on the node's member, with all rights. Fails with
/// Reason::BackupToolFailed.
Result<std::vector<SqlRow>> run_on_member(const JobContext& job, const std::string& statement);

/// A session in the job's new database. An application has made the tables, so its account has
/// rights only there.
class MemberLoader {
 public:
  /// `container` has the member's socket. `settings` are further assignments for SET, if any.
  MemberLoader(const JobContext& job, Container& container, std::string_view settings = {});

  /// Runs a statement, which may be larger than the member's max_allowed_packet, and waits for it.
  Result<void> run(std::string_view statement);

  /// Ends the session, and drops its account.
  Result<void> close();

 private:
  Result<void> connect();
  Result<void> reconnect_with_largest_packets();
  /// Sends `statement` and a query, and returns the number that the query selects.
  Result<std::uint64_t> exchange(std::string_view statement, std::string_view query);

  const JobContext& job_;
  Container& container_;
  std::string settings_;
  std::unique_ptr<Tool> client_;
  Bytes packet_limit_;
};

}  // namespace skep::backup
