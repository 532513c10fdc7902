#include "agent/runtime/executor/damaged_status.h"

#include <algorithm>
#include <cstdint>
#include <string>

#include "common/strings.h"

namespace skep::agent::executor {
namespace {

constexpr int kMaxStatusAttempts = 5;

bool is_printable_text(const std::string& text) {
  return !text.empty() && std::ranges::all_of(text, [](char c) { return c >= ' ' && c <= '~'; });
}

/// "10.0.0.1:3306,,10.0.0.3:3306". An arbitrator's entry is empty, and so is a new joiner's list.
bool is_address_list(const std::string& text) {
  return text.find_first_not_of("0123456789.:,") == std::string::npos;
}

}  // namespace

bool is_damaged_status(const Rows& rows) {
  bool primary = false;
  bool has_state = false;
  bool has_view = false;
  bool bad_seqno = false;
  for (const auto& row : rows.rows) {
    if (row.size() != 2) return false;
    const std::string name = to_lower(row[0]);
    if (name == "wsrep_cluster_status") primary = row[1] == "Primary";
    if (name == "wsrep_local_state_comment") has_state = is_printable_text(row[1]);
    if (name == "wsrep_incoming_addresses") has_view = is_address_list(row[1]);
    if (name == "wsrep_last_committed") bad_seqno = !parse_integer<std::int64_t>(row[1]);
  }
  return primary && (!has_state || !has_view || bad_seqno);
}

Result<Rows> repeat_while_damaged(const std::function<Result<Rows>()>& query) {
  for (int attempt = 1;; ++attempt) {
    auto rows = query();
    if (!rows || attempt == kMaxStatusAttempts || !is_damaged_status(*rows)) return rows;
  }
}

}  // namespace skep::agent::executor
