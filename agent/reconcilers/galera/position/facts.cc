#include "agent/reconcilers/galera/position/facts.h"

#include <algorithm>
#include <charconv>

#include "agent/datadir/token.h"
#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent::position {
namespace {

// Enough for the recovery's result and MariaDB's last messages.
constexpr std::uint32_t kLogLines = 40;
// Shorter ones report no progress, so that a recovery that keeps being killed does not seem to make
// any.
constexpr std::int64_t kLongRecoverySeconds = 240;

std::optional<CachedPosition> parse_cached_position(std::string_view text) {
  CachedPosition cached;
  const auto [end, error] =
      std::from_chars(text.data(), text.data() + text.size(), cached.generation);
  if (error != std::errc()) return std::nullopt;
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  if (!text.starts_with(' ') || !text.ends_with('\n')) return std::nullopt;
  auto position = database::parse_position(text.substr(1, text.size() - 2));
  if (!position) return std::nullopt;
  cached.position = std::move(*position);
  return cached;
}

Result<void> read_files(std::span<const EffectResult> results, Facts& facts) {
  auto names = as<DirectoryListing>(results[0]);
  if (!names) return std::move(names).error().within("data");
  auto control = as<DirectoryListing>(results[1]);
  if (!control) return std::move(control).error().within("control");
  facts.bootstrap_unconfirmed =
      control->names && contains(*control->names, database::kBootstrappingName);
  ASSIGN_OR_RETURN(auto saved, file_text(results[2]));
  facts.data = datadir::classify(names->names.value_or(std::vector<std::string>{}), saved,
                                 facts.bootstrap_unconfirmed);
  ASSIGN_OR_RETURN(auto cached, file_text(results[3]));
  if (cached) facts.cached = parse_cached_position(*cached);
  ASSIGN_OR_RETURN(facts.config, file_text(results[4]));
  ASSIGN_OR_RETURN(auto ahead, file_text(results[5]));
  if (ahead) facts.ahead = database::parse_ahead(*ahead);
  ASSIGN_OR_RETURN(auto token, file_text(results[10]));
  if (const auto parsed = datadir::parse_token(token.value_or(""))) {
    facts.token_epoch = parsed->epoch;
  }
  return {};
}

}  // namespace

bool Facts::has_state() const {
  // The recovery finds out whether a requested SST has begun.
  return data.has_position() || data.kind == datadir::Kind::SstAbandoned ||
         (data.kind == datadir::Kind::SstRequested && data.saved);
}

std::vector<Effect> probes(const protocol::NodeSpec& spec) {
  const std::string recovery(database::kRecoverContainer);
  const auto reversal = datadir::reversal_sources(spec);
  return {
      ListDirectory{.path = database::data_directory(spec)},
      ListDirectory{.path = database::control_directory(spec)},
      ReadFile{.path = database::data_directory(spec) + "/grastate.dat"},
      ReadFile{.path = std::string(database::kPositionPath)},
      ReadFile{.path = std::string(database::kConfigPath)},
      ReadFile{.path = database::data_directory(spec) + "/" + std::string(database::kAheadName)},
      docker::inspect_container(database::container_name(spec)),
      docker::inspect_container(recovery),
      docker::get_logs(recovery, kLogLines),
      docker::get_info(),
      ReadFile{.path = database::control_file(spec, database::kTokenName)},
      reversal[0],
      reversal[1]};
}

std::vector<Effect> follow_up_probes(const protocol::NodeSpec& spec,
                                     std::span<const EffectResult> results) {
  const auto recovery = docker::read_container(results[7]).value_or(std::nullopt);
  if (!recovery || !recovery->running()) return {};
  const auto info = docker::read_info(results[9]);
  if (!info ||
      docker::seconds_between(recovery->started_at, info->system_time) < kLongRecoverySeconds)
    return {};
  return {
      RunTool{.argv = {"du", "-s", "--time", "--time-style=+%T", database::data_directory(spec)}}};
}

Result<Facts> read(const protocol::NodeSpec& spec, std::span<const EffectResult> results) {
  Facts facts;
  RETURN_IF_ERROR(read_files(results, facts));
  ASSIGN_OR_RETURN(facts.member, docker::read_container(results[6]));
  ASSIGN_OR_RETURN(facts.recovery, docker::read_container(results[7]));
  if (facts.recovery) {
    ASSIGN_OR_RETURN(facts.recovery_log, docker::read_log(results[8]));
    ASSIGN_OR_RETURN(const auto info, docker::read_info(results[9]));
    facts.seconds_since_recovery =
        docker::seconds_between(facts.recovery->finished_at, info.system_time);
  }
  if (const auto usage = as<ToolResult>(results.back()))
    facts.last_write = text_between(usage->out, "\t", "\t");
  if (!facts.running() && (facts.data.saved || facts.data.has_position())) {
    facts.reversal = datadir::read_reversal(spec, results[11], results[12]);
  }
  return facts;
}

std::string serialize(const CachedPosition& cached) {
  return std::to_string(cached.generation) + " " + to_string(cached.position) + "\n";
}

}  // namespace skep::agent::position
