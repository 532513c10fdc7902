#include "agent/failover/timeouts.h"

#include <initializer_list>

#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent::failover {
namespace {

constexpr Duration kProviderTimeout{3'000};

/// The values go back into SQL without escaping, so they may have only these characters.
bool is_duration(std::string_view text) {
  return !text.empty() && text.find_first_not_of("PYDTHMS.0123456789") == std::string_view::npos;
}

/// Sets the options in order. All others keep their values.
RunSql set_options(const std::string& socket, std::initializer_list<std::string> options) {
  RunSql sql{.socket = socket, .timeout = kProviderTimeout};
  for (const std::string& option : options)
    sql.statements.push_back("SET GLOBAL wsrep_provider_options = '" + option + "'");
  return sql;
}

}  // namespace

std::optional<Timeouts> parse_timeouts(std::string_view options) {
  Timeouts timeouts{.keepalive_period = text_between(options, "evs.keepalive_period = ", ";"),
                    .join_retrans_period = text_between(options, "evs.join_retrans_period = ", ";"),
                    .suspect_timeout = text_between(options, "evs.suspect_timeout = ", ";")};
  if (!is_duration(timeouts.keepalive_period) || !is_duration(timeouts.join_retrans_period) ||
      !is_duration(timeouts.suspect_timeout))
    return std::nullopt;
  return timeouts;
}

std::string format_timeouts(const Timeouts& timeouts) {
  return "evs.keepalive_period = " + timeouts.keepalive_period +
         "; evs.join_retrans_period = " + timeouts.join_retrans_period +
         "; evs.suspect_timeout = " + timeouts.suspect_timeout;
}

RunSql query_timeouts(const std::string& socket) {
  return {.socket = socket,
          .statements = {"SET SESSION wsrep_sync_wait = 0", "SELECT @@wsrep_provider_options"},
          .timeout = kProviderTimeout};
}

std::optional<Timeouts> read_timeouts(const EffectResult& result) {
  const auto rows = as<Rows>(result);
  if (!rows || rows->rows.size() != 1 || rows->rows.front().size() != 1) return std::nullopt;
  return parse_timeouts(rows->rows.front().front());
}

// The suspect timeout is shortened last and restored first, so that it always exceeds the periods.
// A member would otherwise suspect a healthy peer between two of its messages.
RunSql shorten_timeouts(const std::string& socket) {
  return set_options(socket, {"evs.keepalive_period=PT0.1S", "evs.join_retrans_period=PT0.1S",
                              "evs.suspect_timeout=PT0.5S"});
}

RunSql restore_timeouts(const std::string& socket, const Timeouts& original) {
  return set_options(socket, {"evs.suspect_timeout=" + original.suspect_timeout,
                              "evs.join_retrans_period=" + original.join_retrans_period,
                              "evs.keepalive_period=" + original.keepalive_period});
}

}  // namespace skep::agent::failover
