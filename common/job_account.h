// A job account is a temporary MariaDB account with only the rights for one job.
//
// Root must not touch what an application has made. Even describing a view can call the stored
// functions in it, with the rights of whoever asked. SECURITY.md lists the jobs and their rights.
//
// The account exists on one server only. Creating it needs no quorum, uses no seqno and writes no
// binary log. Its random password is never stored, so an account that a crash has left behind is
// useless, and the next job on that server removes it.

#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace skep {

/// Each has the form "PRIVILEGES ON OBJECT", such as "SELECT, PROCESS ON *.*".
using Grants = std::vector<std::string>;

/// Shows the tables and columns in information_schema, but no rows. Whatever may open a view should
/// have no other right: a function for which PUBLIC has EXECUTE still runs.
inline constexpr const char* kDescribeTables = "REFERENCES ON *.*";

/// A regular expression for the user names of job accounts. Their host is localhost.
inline constexpr std::string_view kJobUserPattern = "skep_job_[0-9a-f]{16}";

/// Returns statements for a session of root that does nothing else. The last one selects the user
/// name and the password. Other jobs leave the account alone while that session is connected.
std::vector<std::string> create_job_account_sql(const Grants& grants);

/// Drops the account, in the session that created it.
inline constexpr const char* kDropJobAccount =
    "EXECUTE IMMEDIATE CONCAT('DROP USER IF EXISTS ', @job_account)";

/// A command for a member's container. Its standard input must start with `input`.
struct JobCommand {
  std::vector<std::string> argv;
  std::string input;
};

/// Wraps a MariaDB client program, such as {"mariadb", "--batch"}, so that it logs in with a job
/// account. The account is dropped when the program exits. The exit status is the program's, or 1
/// if the account could not be created.
JobCommand with_job_account(const std::vector<std::string>& client, const Grants& grants);

}  // namespace skep
