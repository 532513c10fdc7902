#include "coordinator/import/live/lost_position.h"

#include <fmt/format.h>

#include <utility>

#include "common/explanation.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "coordinator/import/live/alignment.h"

namespace skep::coordinator::live_import {
namespace {

// The index hint refuses a view before it is opened. The read waits for DDL that the lost follower
// has started, and that this member is still running.
constexpr const char* kSelectStart =
    "SELECT version, exact, LEFT(position, 300), LEFT(earlier_gtids, 8192),"
    " @@wsrep_gtid_domain_id, @@server_id FROM skep.import_follower USE INDEX (PRIMARY) LIMIT 1";

/// Where the follower last started, in the source's log and in the cluster's.
struct LastStart {
  std::uint64_t version = 0;
  bool is_exact = false;
  protocol::FilePosition source{};
  protocol::Gtid cluster{};
  std::string own_server_id{};
};

Error copy_must_be_repeated(std::string evidence) {
  return refusal(
      Reason::ImportStopped, "the position is lost, so the copy must be repeated",
      {"Continuing could skip a transaction of the source, or apply one twice.",
       {std::move(evidence)},
       {"skep import abort  # then drop the databases that it names, and import again"}});
}

Result<LastStart> read_last_start(const Member& member) {
  ASSIGN_OR_RETURN(const auto rows, member.query(kSelectStart, kLongTimeout));
  if (rows.size() != 1 || rows[0].size() != 6)
    return copy_must_be_repeated("skep.import_follower has been changed");
  const SqlRow& row = rows[0];
  LastStart start{.version = parse_integer<std::uint64_t>(row[0]).value_or(0),
                  .is_exact = row[1] == "1",
                  .own_server_id = row[5]};
  if (start.is_exact) return start;
  const auto position = protocol::FilePosition::parse(row[2]);
  for (const std::string& text : split(row[3], ',')) {
    const auto gtid = protocol::parse_gtid(text);
    if (!position || !gtid || std::to_string(gtid->domain) != row[4]) continue;
    start.source = *position;
    start.cluster = *gtid;
    return start;
  }
  return copy_must_be_repeated("the follower was lost just after it had skipped a transaction");
}

/// Returns false if the member's binary logs do not reach back to `start`.
Result<bool> add_applied(const Member& member, const LastStart& start, Alignment& alignment,
                         const OnProgress& on_progress) {
  ASSIGN_OR_RETURN(const auto session, member.connect());
  RETURN_IF_ERROR(session->query(kSelectStart, kLongTimeout));
  ASSIGN_OR_RETURN(const auto files, binlogs_after(*session, start.cluster));
  if (files.empty()) return false;
  TransactionReader reader({});
  bool is_after_start = false;
  const auto add = [&](const BinlogEvent& event) -> Result<bool> {
    if (const auto gtid = event.gtid(); gtid && gtid->domain == start.cluster.domain)
      is_after_start = gtid->sequence > start.cluster.sequence;
    auto transaction = reader.add(event);
    if (transaction && is_after_start)
      alignment.add_applied(std::move(*transaction), start.own_server_id);
    RETURN_IF_ERROR(on_progress("Reading the cluster's binary log"));
    return true;
  };
  RETURN_IF_ERROR(read_events(*session, {files.front(), kFirstEventOffset}, add));
  return true;
}

Result<Alignment> read_applied(const Members& members, const LastStart& start,
                               const OnProgress& on_progress) {
  std::optional<Error> unread;
  for (const Member& member : members) {
    Alignment alignment(start.source);
    const auto added = add_applied(member, start, alignment, on_progress);
    if (added && *added) return alignment;
    if (!added) unread = Error(added.error()).within(member.name.value);
  }
  // A member that is away may have the logs.
  if (unread) return *unread;
  return copy_must_be_repeated("no member has the binary logs since the follower's last start");
}

}  // namespace

Result<void> recover_file_position(const Members& members, SqlSession& source,
                                   const protocol::ImportSpec& spec,
                                   const OnProgress& on_progress) {
  ASSIGN_OR_RETURN(const auto start, read_last_start(members.front()));
  if (start.is_exact) return {};
  ASSIGN_OR_RETURN(auto alignment, read_applied(members, start, on_progress));

  TransactionReader reader(spec.ignored_tables);
  const auto read =
      read_events(source, start.source, [&](const BinlogEvent& event) -> Result<bool> {
        RETURN_IF_ERROR(on_progress("Reading the source's binary log"));
        const auto transaction = reader.add(event);
        return !transaction || alignment.add_source(*transaction);
      });
  if (!read && read.error().code == Code::NotFound)
    return copy_must_be_repeated("on the source, " + read.error().message);
  RETURN_IF_ERROR(read);
  const auto position = alignment.result();
  if (!position) return copy_must_be_repeated(position.error().message);

  ASSIGN_OR_RETURN(
      const auto updated,
      members.front().query(fmt::format(
          "UPDATE skep.import_follower USE INDEX (PRIMARY) SET version = version + 1, exact = TRUE,"
          " position = {} WHERE version = {}; SELECT ROW_COUNT()",
          quote_string(position->text()), start.version)));
  if (updated == std::vector<SqlRow>{{"1"}}) return {};
  return Error{Code::Unavailable, "a member has changed the import's position meanwhile"};
}

}  // namespace skep::coordinator::live_import
