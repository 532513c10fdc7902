#include "agent/backup/progress/stall_detector.h"

#include <algorithm>

#include "common/strings.h"

namespace skep::backup {
namespace {

/// The unit of CPU times in /proc, which is the same on all x86-64 kernels.
constexpr Duration kClockTick{10};

const ProcessUsage* find_in_state(const std::vector<ProcessUsage>& processes, char state) {
  const auto found = std::ranges::find(processes, state, &ProcessUsage::state);
  return found == processes.end() ? nullptr : &*found;
}

}  // namespace

std::optional<ProcessUsage> parse_process_usage(std::string_view stat, std::string_view io) {
  // The name is in parentheses, and may contain any character.
  const std::size_t open = stat.find('(');
  const std::size_t close = stat.rfind(')');
  if (close == stat.npos || open > close) return std::nullopt;
  const auto fields = split_fields(stat.substr(close + 1));
  constexpr std::size_t kUserTime = 11;
  constexpr std::size_t kSystemTime = 12;
  if (fields.size() <= kSystemTime) return std::nullopt;
  const auto number = [&](std::size_t at) {
    return parse_integer<std::int64_t>(fields[at]).value_or(0);
  };
  ProcessUsage usage{.pid = parse_leading_integer<int>(stat).value_or(0),
                     .parent = static_cast<int>(number(1)),
                     .name = std::string(stat.substr(open + 1, close - open - 1)),
                     .state = fields[0].front(),
                     .cpu = kClockTick * (number(kUserTime) + number(kSystemTime))};
  // Asynchronous I/O, which InnoDB uses, counts only in the last two.
  for (const char* key : {"rchar: ", "wchar: ", "\nread_bytes: ", "\nwrite_bytes: "})
    usage.io.count += parse_integer<std::uint64_t>(text_between(io, key, "\n")).value_or(0);
  return usage;
}

void StallDetector::note_progress(Tick now) {
  progress_at_ = now;
  cpu_ = {};
  io_ = {};
}

std::optional<std::string> StallDetector::observe(const std::vector<ProcessUsage>& processes,
                                                  Tick now) {
  std::map<int, ProcessUsage> current;
  for (const ProcessUsage& process : processes) {
    const ProcessUsage& before = previous_[process.pid];
    cpu_ += std::max(process.cpu, before.cpu) - before.cpu;
    io_.count += std::max(process.io, before.io).count - before.io.count;
    current[process.pid] = process;
  }
  previous_ = std::move(current);
  if (cpu_ >= limits_.cpu || io_ >= limits_.io) note_progress(now);

  const ProcessUsage* stopped = find_in_state(processes, 'T');
  stopped_since_ = stopped != nullptr ? std::optional(stopped_since_.value_or(now)) : std::nullopt;
  if (stopped != nullptr && now - *stopped_since_ >= kMaxStoppedTime)
    return stopped->name + " was stopped by a signal";
  if (now - progress_at_ < limits_.time) return std::nullopt;
  std::string text = "no CPU time or I/O for " + format_duration(limits_.time);
  if (const ProcessUsage* blocked = find_in_state(processes, 'D'))
    text += "; " + blocked->name + " waits for a disk or a mount";
  return text;
}

}  // namespace skep::backup
