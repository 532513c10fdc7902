#include "protocol/mariadb/position.h"

#include "common/strings.h"

namespace skep::protocol {
namespace {

constexpr std::size_t kUuidLength = 36;

}  // namespace

bool is_uuid(std::string_view text) {
  if (text.size() != kUuidLength) return false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const bool dash = i == 8 || i == 13 || i == 18 || i == 23;
    const char c = text[i];
    const bool hex = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
    if (dash ? c != '-' : !hex) return false;
  }
  return true;
}

std::string to_string(const Position& position) {
  return position.uuid + ":" + std::to_string(position.seqno);
}

std::optional<Position> parse_position(std::string_view text) {
  if (text.size() <= kUuidLength || text[kUuidLength] != ':') return std::nullopt;
  const std::string_view uuid = text.substr(0, kUuidLength);
  const auto seqno = parse_integer<std::int64_t>(text.substr(kUuidLength + 1));
  if (!is_uuid(uuid) || !seqno) return std::nullopt;
  return Position{.uuid = std::string(uuid), .seqno = *seqno};
}

std::string recovered_position_text(std::string_view log) {
  const std::string text = text_between(log, "WSREP: Recovered position: ", "\n");
  return text.substr(0, text.find_first_of(", "));
}

}  // namespace skep::protocol
