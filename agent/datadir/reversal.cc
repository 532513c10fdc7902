#include "agent/datadir/reversal.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "agent/clients/database.h"
#include "agent/clients/server_state.h"
#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent::datadir {
namespace {

bool consume(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

bool consume(std::string_view& text, std::int64_t& number) {
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  return error == std::errc();
}

/// Matches from the start of the message, and more of it than a table's name could supply.
std::optional<database::Ahead> parse_reversal_message(std::string_view line) {
  line.remove_prefix(std::min(line.size(), line.find_first_not_of(" \t")));
  if (!consume(line, R"("msg": "WSREP: )")) return std::nullopt;
  const std::string_view location = line.substr(0, line.find(' '));
  if (!contains(location, "gcs_group.cpp:group_post_state_exchange():")) return std::nullopt;
  line.remove_prefix(location.size());
  database::Ahead ahead;
  std::int64_t surplus = 0;
  const bool matches = consume(line, " Reversing history: ") && consume(line, ahead.own) &&
                       consume(line, " -> ") && consume(line, ahead.cluster) &&
                       consume(line, ", this member has applied ") && consume(line, surplus) &&
                       consume(line, " more events than the primary component");
  return matches && ahead.own > ahead.cluster ? std::optional(ahead) : std::nullopt;
}

}  // namespace

std::optional<database::Ahead> parse_reversal(std::string_view status_file) {
  // Line by line, because invalid UTF-8 from a client would make a JSON parser reject the file.
  for (const std::string& line : split_lines(status_file)) {
    if (trim(line).starts_with(R"("warnings":)")) break;
    if (const auto ahead = parse_reversal_message(line)) return ahead;
  }
  return std::nullopt;
}

std::array<ReadFile, 2> reversal_sources(const protocol::NodeSpec& spec) {
  return {ReadFile{.path = std::string(database::kStatusFilePath)},
          ReadFile{.path = database::data_directory(spec) + "/" +
                           std::string(database::kInconsistentName)}};
}

std::optional<Reversal> read_reversal(const protocol::NodeSpec& spec,
                                      const EffectResult& status_file, const EffectResult& copy) {
  const std::array results{&status_file, &copy};
  for (std::size_t i = 0; i < results.size(); ++i) {
    const auto text = file_text(*results[i]);
    if (!text || !*text) continue;
    if (const auto ahead = parse_reversal(**text)) {
      return Reversal{.ahead = *ahead, .source = reversal_sources(spec)[i].path};
    }
  }
  return std::nullopt;
}

Effect record_reversal(const protocol::NodeSpec& spec, const Reversal& reversal, bool recorded) {
  if (recorded) return RemoveFile{.path = reversal.source};
  return database::write_ahead_marker(spec, reversal.ahead);
}

}  // namespace skep::agent::datadir
