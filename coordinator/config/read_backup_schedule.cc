// Reads backup.schedule and backup.verify.

#include <algorithm>
#include <optional>

#include "common/strings.h"
#include "coordinator/config/period.h"
#include "coordinator/config/readers.h"

namespace skep::coordinator::config {
namespace {

constexpr Duration kLongestBackupInterval = std::chrono::days(365);

/// Returns 0 for "off".
std::optional<Duration> parse_interval(const std::string& text) {
  constexpr std::string_view kEvery = "every ";
  if (text == "off") return Duration{0};
  if (text == "hourly") return std::chrono::hours(1);
  if (text == "daily") return std::chrono::days(1);
  if (text == "weekly") return std::chrono::weeks(1);
  const auto period = parse_period(text.substr(text.starts_with(kEvery) ? kEvery.size() : 0));
  return period > Duration{0} && period <= kLongestBackupInterval ? period : std::nullopt;
}

std::optional<Duration> parse_time_of_day(const std::string& text) {
  const auto parts = split(text, ':');
  if (parts.size() != 2 || parts[1].size() != 2) return std::nullopt;
  const auto hour = parse_integer<unsigned>(parts[0]);
  const auto minute = parse_integer<unsigned>(parts[1]);
  if (!hour || !minute || *hour > 23 || *minute > 59) return std::nullopt;
  return std::chrono::hours(*hour) + std::chrono::minutes(*minute);
}

std::optional<protocol::BackupSchedule> parse_schedule(const std::string& text) {
  using protocol::BackupSchedule;
  if (const auto interval = parse_interval(text)) {
    const Duration usual = BackupSchedule{}.offset;
    return BackupSchedule{*interval, *interval == Duration{0} ? *interval : usual % *interval};
  }
  auto fields = split_fields(text);
  if (fields.size() == 3 && fields.back() == "utc") fields.pop_back();
  const auto time = fields.size() == 2 ? parse_time_of_day(fields[1]) : std::nullopt;
  if (!time) return std::nullopt;
  if (fields[0] == "daily") return BackupSchedule{std::chrono::days(1), *time};
  const auto* day = std::ranges::find(kScheduleDays, fields[0]);
  if (day == kScheduleDays.end()) return std::nullopt;
  return BackupSchedule{std::chrono::weeks(1),
                        std::chrono::days(day - kScheduleDays.begin()) + *time};
}

}  // namespace

void read_backup_schedule(Section& backup, protocol::BackupSchedule& schedule) {
  const auto read = [&](const char* key, auto parse, auto& out, const char* examples) {
    const Tree* value = backup.find(key);
    std::string text;
    if (value == nullptr || !backup.read_scalar(*value, backup.full_key(key), text)) return;
    if (const auto parsed = parse(to_lower(text))) {
      out = *parsed;
    } else {
      backup.add_error(*value, key, "\"" + text + "\" is not valid; use a form like " + examples);
    }
  };
  read("schedule", parse_schedule, schedule,
       "`daily 02:00`, `sunday 02:00` (both in UTC), `every 6h` or `off`");
  read("verify", parse_interval, schedule.verify_interval, "`weekly`, `every 3d` or `off`");
}

}  // namespace skep::coordinator::config
