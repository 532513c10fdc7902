#include "agent/backup/jobs/member_loader.h"

#include <fmt/format.h>
#include <unistd.h>

#include <utility>

#include "agent/backup/mariadb/tool_errors.h"
#include "agent/backup/member/member_sql.h"
#include "agent/backup/repository/pipe_io.h"
#include "common/job_account.h"
#include "common/load_grants.h"
#include "common/reasons/backup.h"
#include "common/strings.h"

namespace skep::backup {
namespace {

constexpr Duration kSchemaChangeTimeout{600'000};
constexpr Bytes kLargestPacket = gib(1);
constexpr Bytes kPacketOverhead{64};
constexpr std::size_t kMaxAnswerLength = 32;

/// The session may be idle for as long as the scratch server takes to find the next rows.
constexpr std::string_view kLoadSettings =
    "autocommit = 1, max_statement_time = 0, wait_timeout = 31536000, sql_select_limit = DEFAULT,"
    " time_zone = '+00:00', system_versioning_insert_history = 1";

/// Returns nullopt if the input ends first.
std::optional<std::uint64_t> read_number_line(int descriptor) {
  std::string line;
  char c = 0;
  while (line.size() < kMaxAnswerLength && TEMP_FAILURE_RETRY(::read(descriptor, &c, 1)) == 1) {
    if (c == '\n') return parse_integer<std::uint64_t>(line);
    line += c;
  }
  return std::nullopt;
}

}  // namespace

Result<std::vector<SqlRow>> run_on_member(const JobContext& job, const std::string& statement) {
  auto rows = run_sql(job.settings.paths.socket,
                      {"SET NAMES utf8mb4, sql_mode='', max_statement_time=0", statement},
                      kSchemaChangeTimeout);
  if (rows) return rows;
  return Error{rows.error().code,
               "cannot restore into " + job.request.as_name + ": " + rows.error().message,
               Reason::BackupToolFailed,
               {.fix = {"Check the name and `skep status`, then run the command again."}}};
}

MemberLoader::MemberLoader(const JobContext& job, Container& container, std::string_view settings)
    : job_(job),
      container_(container),
      settings_(fmt::format("{}, {}{}{}", kLoadSettings, kLoadRowsUnchanged,
                            settings.empty() ? "" : ", ", settings)) {}

Result<void> MemberLoader::run(std::string_view statement) {
  if (!client_) RETURN_IF_ERROR(connect());
  const bool fits = statement.size() + kPacketOverhead.count <= packet_limit_.count;
  if (!fits && packet_limit_ < kLargestPacket) RETURN_IF_ERROR(reconnect_with_largest_packets());
  RETURN_IF_ERROR(exchange(statement, ";\nSELECT 1;\n"));
  return {};
}

Result<void> MemberLoader::close() {
  if (!client_) return {};
  auto ended = std::exchange(client_, nullptr)->wait();
  // The tool is the shell that creates the job account, but the error is the client's.
  if (!ended) {
    std::string& message = ended.error().message;
    message.replace(0, message.find(' '), "loading the tables");
  }
  return ended;
}

Result<void> MemberLoader::connect() {
  auto command = client_command();
  command.insert(command.end(),
                 {"--unbuffered", "--skip-column-names", "--init-command=SET " + settings_,
                  "--database=" + job_.request.as_name});
  const JobCommand restricted =
      with_job_account(command, {grant_on_database(kLoadPrivileges, job_.request.as_name)});
  ASSIGN_OR_RETURN(client_, container_.launch(restricted.argv));
  ASSIGN_OR_RETURN(packet_limit_.count,
                   exchange(restricted.input, "SELECT @@max_allowed_packet;\n"));
  return {};
}

// A row can be larger than any statement that the member accepts: several statements may have
// built it, escaping can double it, and the limit may have been lowered since. A session cannot
// change its limit, but keeps the global one of the moment it connected. So that is raised just for
// this moment, and put back unless somebody else has changed it meanwhile.
Result<void> MemberLoader::reconnect_with_largest_packets() {
  RETURN_IF_ERROR(close());
  RETURN_IF_ERROR(
      run_on_member(job_, fmt::format("SET GLOBAL max_allowed_packet = {}", kLargestPacket.count)));
  const std::string put_back =
      fmt::format("SET GLOBAL max_allowed_packet = IF({0} = {1}, {2}, {0})",
                  "@@global.max_allowed_packet", kLargestPacket.count, packet_limit_.count);
  auto connected = connect();
  RETURN_IF_ERROR(run_on_member(job_, put_back));
  return connected;
}

Result<std::uint64_t> MemberLoader::exchange(std::string_view statement, std::string_view query) {
  if (write_fully(client_->input(), statement) && write_fully(client_->input(), query)) {
    if (const auto answer = read_number_line(client_->output())) return *answer;
  }
  RETURN_IF_ERROR(close());  // The client exits at the first error.
  return tool_error("loading the tables", std::nullopt, "");
}

}  // namespace skep::backup
