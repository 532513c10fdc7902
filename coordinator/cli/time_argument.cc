#include "coordinator/cli/time_argument.h"

#include <chrono>
#include <optional>
#include <string>

#include "common/strings.h"
#include "coordinator/config/period.h"

namespace skep::coordinator {
namespace {

/// If `text` starts like `shape`, in which 0 stands for any digit, removes that part and returns
/// its digits as one number.
std::optional<int> consume_digits(std::string_view& text, std::string_view shape) {
  if (text.size() < shape.size()) return std::nullopt;
  int number = 0;
  for (std::size_t i = 0; i < shape.size(); ++i) {
    if (shape[i] == '0' ? !is_digits(text.substr(i, 1)) : shape[i] != text[i]) return std::nullopt;
    if (shape[i] == '0') number = number * 10 + (text[i] - '0');
  }
  text.remove_prefix(shape.size());
  return number;
}

std::optional<Duration> from_hhmm(std::optional<int> hhmm) {
  if (!hhmm || *hhmm / 100 > 23 || *hhmm % 100 > 59) return std::nullopt;
  return std::chrono::hours(*hhmm / 100) + std::chrono::minutes(*hhmm % 100);
}

/// Leaves the zone in `text`. Drops fractions, because binlogs record whole seconds.
std::optional<Utc> consume_date_and_time(std::string_view& text) {
  const int digits = consume_digits(text, "0000-00-00").value_or(0);
  const auto date = std::chrono::year(digits / 10'000) / (digits / 100 % 100) / (digits % 100);
  const auto time = from_hhmm(consume_digits(text, text.starts_with('t') ? "t00:00" : " 00:00"));
  const auto second = consume_digits(text, ":00");
  if (second && consume_digits(text, ".0"))
    text.remove_prefix(std::min(text.size(), text.find_first_not_of("0123456789")));
  if (!date.ok() || !time || second > 59) return std::nullopt;
  return std::chrono::sys_days(date) + *time + std::chrono::seconds(second.value_or(0));
}

std::optional<Duration> parse_utc_offset(std::string_view text) {
  if (text == "z" || text == "utc") return Duration{0};
  const bool west = text.starts_with('-');
  if (!west && !text.starts_with('+')) return std::nullopt;
  text.remove_prefix(1);
  const auto offset = from_hhmm(consume_digits(text, contains(text, ":") ? "00:00" : "0000"));
  if (!offset || !text.empty()) return std::nullopt;
  return west ? -*offset : *offset;
}

}  // namespace

Result<Utc> parse_time_argument(std::string_view text, Utc now) {
  const std::string given = trim(text);
  const std::string lower = to_lower(given);
  if (const auto fields = split_fields(lower); fields.size() == 2 && fields[1] == "ago") {
    const auto age = parse_period(fields[0]);
    if (age && now - *age > Utc{}) return Utc(std::chrono::floor<std::chrono::seconds>(now - *age));
  }
  std::string_view rest = lower;
  const auto time = consume_date_and_time(rest);
  if (const auto offset = parse_utc_offset(trim(rest)); time && offset) return *time - *offset;
  if (time && rest.empty()) {
    return Error{Code::Invalid, "\"" + given + "\" has no time zone; write \"" + given +
                                    " UTC\", or add an offset such as +01:00"};
  }
  return Error{Code::Invalid, "\"" + given + "\" is not a time such as 2026-11-23T14:05:00Z, " +
                                  R"("2026-11-23 15:05 +01:00" or "10m ago")"};
}

}  // namespace skep::coordinator
