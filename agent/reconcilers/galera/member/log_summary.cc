#include "agent/reconcilers/galera/member/log_summary.h"

#include <algorithm>
#include <span>
#include <string_view>

namespace skep::agent::galera {
namespace {

bool log_contains(std::span<const std::string> lines, std::string_view marker) {
  return std::ranges::any_of(
      lines, [marker](const std::string& line) { return line.find(marker) != std::string::npos; });
}

}  // namespace

std::string describe_phase(const std::vector<std::string>& log) {
  struct Row {
    std::string_view marker;
    std::string_view description;
  };
  // clang-format off
  constexpr Row kTable[] = {  // See galera.md 1.4. The last matching log line wins.
      {"skep-db-start: accepted the token bootstrap-empty", "initializing the database"},
      {"skep-db-start: starting mariadbd",  "starting"},
      {"gcomm: connecting to group",        "connecting to the other members"},
      {"restore pc from disk successfully", "waiting for the last Primary Component's members"},
      {"State transfer required",           "requesting a state transfer"},
      {"No donor candidates",               "waiting for a free donor"},
      {"Running: 'wsrep_sst_",              "waiting for a state transfer from a donor"},
      {"Proceeding with SST",               "receiving a full copy from a donor (SST)"},
      {"Running IST",                       "starting, to receive missed transactions (IST)"},
      {"Receiving IST",                     "receiving missed transactions from a donor (IST)"},
      {"IST received",                      "finishing its state transfer"},
      {"Shifting JOINER -> JOINED",         "catching up with the cluster"},
  };
  // clang-format on
  for (auto line = log.rbegin(); line != log.rend(); ++line) {
    for (const Row& row : kTable) {
      if (line->find(row.marker) != std::string::npos) return std::string(row.description);
    }
  }
  return log.size() < kLogLines ? "recovering its position" : "joining the cluster";
}

std::optional<protocol::TransferKind> transfer_kind(const std::vector<std::string>& log) {
  // The SST script runs before an IST as well, and an SST ends with an IST (galera.md 10.6).
  const bool bypassed = log_contains(log, "Running IST");
  if (!bypassed && log_contains(log, "Running: 'wsrep_sst_") &&
      log_contains(log, "--role 'joiner'"))
    return protocol::TransferKind::Sst;
  if (bypassed || log_contains(log, "Receiving IST") || log_contains(log, "IST received"))
    return protocol::TransferKind::Ist;
  if (!log.empty() && log.size() < kLogLines) return protocol::TransferKind::None;
  return std::nullopt;
}

}  // namespace skep::agent::galera
