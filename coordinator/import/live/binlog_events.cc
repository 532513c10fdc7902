#include "coordinator/import/live/binlog_events.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/strings.h"
#include "coordinator/import/live/member.h"

namespace skep::coordinator::live_import {
namespace {

constexpr std::size_t kEventsPerPage = 10'000;
/// A file starts with its format, a list of GTIDs and a few checkpoints.
constexpr std::size_t kLeadingEvents = 8;

/// Columns of SHOW BINLOG EVENTS.
enum EventColumn : std::uint8_t { kFile, kStart, kType, kServerId, kEnd, kInfo, kEventColumns };

Result<std::vector<std::string>> list_binlogs(SqlSession& server) {
  ASSIGN_OR_RETURN(const auto rows, server.query("SHOW BINARY LOGS"));
  std::vector<std::string> files;
  for (const SqlRow& row : rows) files.push_back(row.front());
  return files;
}

/// An event ends where the next one starts. The end that the server prints has only 32 bits, and
/// can be 0 within a transaction, so it is used only for the last event.
Result<std::vector<BinlogEvent>> read_page(SqlSession& server, const protocol::FilePosition& start,
                                           std::size_t count) {
  ASSIGN_OR_RETURN(const auto rows,
                   server.query(fmt::format("SHOW BINLOG EVENTS IN {} FROM {} LIMIT {}",
                                            quote_string(start.file), start.offset, count),
                                kLongTimeout));
  std::vector<BinlogEvent> events;
  for (const SqlRow& row : rows) {
    if (row.size() != kEventColumns)
      return Error{Code::Corrupt, "the server listed a malformed event"};
    const std::uint64_t begin = parse_integer<std::uint64_t>(row[kStart]).value_or(0);
    const std::uint32_t end = parse_integer<std::uint32_t>(row[kEnd]).value_or(0);
    if (!events.empty()) events.back().end.offset = begin;
    const auto size = static_cast<std::uint32_t>(end - begin);
    events.push_back({{start.file, begin + size}, row[kType], row[kServerId], row[kInfo]});
  }
  return events;
}

bool starts_at_or_before(const std::vector<BinlogEvent>& leading, const protocol::Gtid& own) {
  for (const BinlogEvent& event : leading) {
    const std::string list = event.type == "Gtid_list" ? trim(event.info, "[]") : "";
    const GtidPosition before = GtidPosition::parse(list).value_or(GtidPosition{});
    if (before.domains.contains(own.domain))
      return before.domains.at(own.domain).sequence <= own.sequence;
    // The first file of a server has an empty list.
    if (const auto first = event.gtid(); first && first->domain == own.domain)
      return first->sequence <= own.sequence;
  }
  return false;
}

}  // namespace

std::optional<protocol::Gtid> BinlogEvent::gtid() const {
  if (type != "Gtid") return std::nullopt;
  return protocol::parse_gtid(text_between(info, "GTID ", " "));
}

Result<void> read_events(SqlSession& server, const protocol::FilePosition& start,
                         const std::function<Result<bool>(const BinlogEvent&)>& on_event) {
  ASSIGN_OR_RETURN(const auto files, list_binlogs(server));
  auto file = std::ranges::find(files, start.file);
  if (file == files.end()) return Error{Code::NotFound, start.file + " has been purged"};
  for (std::uint64_t offset = start.offset; file != files.end();) {
    ASSIGN_OR_RETURN(auto events, read_page(server, {*file, offset}, kEventsPerPage));
    if (events.size() == kEventsPerPage) {
      events.pop_back();  // The next page starts with it.
      offset = events.back().end.offset;
    } else {
      ++file;
      offset = kFirstEventOffset;
    }
    for (const BinlogEvent& event : events) {
      ASSIGN_OR_RETURN(const bool wants_more, on_event(event));
      if (!wants_more) return {};
    }
  }
  return {};
}

Result<protocol::Gtid> read_own_gtid(SqlSession& member) {
  ASSIGN_OR_RETURN(const auto rows,
                   member.query("SELECT @@wsrep_gtid_domain_id, @@gtid_binlog_pos"));
  for (const SqlRow& row : rows) {
    for (const std::string& text : split(row.back(), ',')) {
      const auto gtid = protocol::parse_gtid(text);
      if (gtid && std::to_string(gtid->domain) == row.front()) return *gtid;
    }
  }
  return Error{Code::Corrupt, "the member's binary log has no GTID of the cluster"};
}

Result<std::vector<std::string>> binlogs_after(SqlSession& member, const protocol::Gtid& own) {
  ASSIGN_OR_RETURN(const auto files, list_binlogs(member));
  for (auto file = files.end(); file != files.begin();) {
    --file;
    ASSIGN_OR_RETURN(const auto leading,
                     read_page(member, {*file, kFirstEventOffset}, kLeadingEvents));
    if (starts_at_or_before(leading, own)) return std::vector(file, files.end());
  }
  return std::vector<std::string>();
}

}  // namespace skep::coordinator::live_import
