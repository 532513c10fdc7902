#include "agent/clients/data_files.h"

#include <utility>

#include "common/strings.h"

namespace skep::agent::database {

std::optional<SavedState> parse_grastate(std::string_view text) {
  const auto value = [text](std::string_view key) { return trim(text_between(text, key, "\n")); };
  std::string uuid = value("uuid:");
  if (!protocol::is_uuid(uuid)) return std::nullopt;
  const auto seqno = parse_integer<std::int64_t>(value("seqno:"));
  return SavedState{.position = {.uuid = std::move(uuid), .seqno = seqno.value_or(-1)},
                    .safe_to_bootstrap = value("safe_to_bootstrap:") == "1"};
}

std::string serialize(const SavedState& state) {
  return "# GALERA saved state\nversion: 2.1\nuuid:    " + state.position.uuid +
         "\nseqno:   " + std::to_string(state.position.seqno) +
         "\nsafe_to_bootstrap: " + (state.safe_to_bootstrap ? "1" : "0") + "\n";
}

std::optional<Ahead> parse_ahead(std::string_view text) {
  const auto fields = split_fields(text);
  Ahead ahead;
  const bool valid = text.ends_with('\n') && fields.size() == 2 &&
                     parse_integer_into(fields[0], ahead.own) &&
                     parse_integer_into(fields[1], ahead.cluster) && ahead.own > ahead.cluster;
  return valid ? std::optional(ahead) : std::nullopt;
}

std::string serialize(const Ahead& ahead) {
  return std::to_string(ahead.own) + " " + std::to_string(ahead.cluster) + "\n";
}

}  // namespace skep::agent::database
