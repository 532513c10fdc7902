#include "agent/reconcilers/galera/position/facts.h"

#include <algorithm>
#include <charconv>

#include "agent/effects/answers.h"
#include "common/strings.h"

namespace skep::agent::census {
namespace {

// The recovery's last words, with what MariaDB said before them.
constexpr std::uint32_t kLogLines = 40;

std::optional<KeptPosition> parse_kept(std::string_view text) {
  KeptPosition kept;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), kept.round);
  if (error != std::errc()) return std::nullopt;
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  if (!text.starts_with(' ') || !text.ends_with('\n')) return std::nullopt;
  auto position = database::parse_position(text.substr(1, text.size() - 2));
  if (!position) return std::nullopt;
  kept.position = std::move(*position);
  return kept;
}

/// "WORD EPOCH ...\n": packaging/database/README.md.
std::optional<std::uint64_t> epoch_of(std::string_view token) {
  token.remove_prefix(token.find(' ') + 1);  // nothing where there is no blank
  return parse_leading_integer<std::uint64_t>(token);
}

Result<void> read_files(std::span<const Answer> seen, Facts& facts) {
  auto names = as<FolderListed>(seen[0]);
  if (!names) return std::move(names).error().within("data");
  for (const std::string& name : names->names.value_or(std::vector<std::string>{})) {
    if (name != "lost+found") facts.empty = false;
  }
  facts.was_whole = names->names && contains(*names->names, database::kWholeName);
  if (names->names && contains(*names->names, "sst_in_progress")) {
    facts.transfer_asked = facts.was_whole;
    facts.transfer_cut = !facts.transfer_asked;
  }
  auto control = as<FolderListed>(seen[1]);
  if (!control) return std::move(control).error().within("control");
  facts.first_seed_cut = control->names && contains(*control->names, "seeding");
  facts.of_no_member = names->names && database::is_of_no_member(*names->names);
  auto saved = text_of(seen[2]);
  if (!saved) return std::move(saved).error();
  if (*saved) facts.saved = database::parse_grastate(**saved);
  // Garbage beside a database: the recovery finds its position all the same.
  if (*saved && !facts.saved && names->names && contains(*names->names, "ibdata1")) {
    facts.saved.emplace();
  }
  facts.unsure = names->names && database::is_unsure(*names->names, facts.saved);
  auto kept = text_of(seen[3]);
  if (!kept) return std::move(kept).error();
  if (*kept) facts.kept = parse_kept(**kept);
  auto config = text_of(seen[4]);
  if (!config) return std::move(config).error();
  facts.config = std::move(*config);
  auto ahead = text_of(seen[5]);
  if (!ahead) return std::move(ahead).error();
  if (*ahead) facts.ahead = database::parse_ahead(**ahead);
  auto token = text_of(seen[10]);
  if (!token) return std::move(token).error();
  if (*token) facts.token_epoch = epoch_of(**token);
  return {};
}

}  // namespace

bool Facts::has_state() const {
  const bool owned = saved && saved->position.uuid != protocol::kZeroUuid;
  return saved && (owned || ahead || unsure || transfer_asked) && !transfer_cut;
}

std::vector<Effect> looks(const protocol::NodeSpec& spec) {
  const std::string recovery(database::kRecoverContainer);
  const auto reversal = datadir::reversal_sources(spec);
  return {ListFolder{.path = database::data_folder(spec)},
          ListFolder{.path = database::control_folder(spec)},
          ReadFile{.path = database::data_folder(spec) + "/grastate.dat"},
          ReadFile{.path = std::string(database::kPositionPath)},
          ReadFile{.path = std::string(database::kConfigPath)},
          ReadFile{.path = database::data_folder(spec) + "/" + std::string(database::kAheadName)},
          docker::look_at_container(database::container_name(spec)),
          docker::look_at_container(recovery),
          docker::look_at_log(recovery, kLogLines),
          docker::look_at_info(),
          ReadFile{.path = database::control_folder(spec) + "/token"},
          reversal[0],
          reversal[1]};
}

Result<Facts> read(const protocol::NodeSpec& spec, std::span<const Answer> seen) {
  Facts facts;
  if (auto files = read_files(seen, facts); !files) return std::move(files).error();
  auto member = docker::read_container(seen[6]);
  if (!member) return std::move(member).error();
  facts.member = std::move(*member);
  auto recovery = docker::read_container(seen[7]);
  if (!recovery) return std::move(recovery).error();
  facts.recovery = std::move(*recovery);
  if (facts.recovery) {
    auto log = docker::read_log(seen[8]);
    if (!log) return std::move(log).error();
    facts.recovery_log = std::move(*log);
    const auto info = docker::read_info(seen[9]);
    if (!info) return info.error();
    facts.recovered_ago = docker::seconds_between(facts.recovery->finished_at, info->system_time);
  }
  if (!facts.running() && facts.saved) {
    facts.reversed = datadir::read_reversal(spec, seen[11], seen[12]);
  }
  // Without its container nobody knows why it ended; what it holds, the start program proves.
  const bool disowned = facts.saved && facts.saved->position.uuid == protocol::kZeroUuid;
  const bool asked = disowned && facts.was_whole && !facts.transfer_asked && !facts.ahead;
  facts.gave_up = asked && !facts.unsure && !facts.reversed && !facts.running();
  return facts;
}

std::string to_text(const KeptPosition& kept) {
  return std::to_string(kept.round) + " " + to_string(kept.position) + "\n";
}

}  // namespace skep::agent::census
