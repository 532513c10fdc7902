#include "agent/datadir/token.h"

#include <algorithm>
#include <array>

#include "common/strings.h"

namespace skep::agent::datadir {
namespace {

constexpr std::array<std::string_view, 4> kOrderNames{"bootstrap-empty", "bootstrap-from",
                                                      "join-rsync", "join-sst"};

}  // namespace

std::string serialize(const Token& token) {
  std::string text(kOrderNames.at(static_cast<std::size_t>(token.order)));
  text += " " + std::to_string(token.epoch);
  if (token.position) text += " " + to_string(*token.position);
  return text + "\n";
}

Result<Token> parse_token(std::string_view text) {
  const auto fields = split_fields(text);
  const auto* name = fields.empty() ? kOrderNames.end() : std::ranges::find(kOrderNames, fields[0]);
  Token token{.order = static_cast<Order>(name - kOrderNames.begin())};
  const bool has_position = token.order == Order::BootstrapFrom;
  if (name == kOrderNames.end() || fields.size() != (has_position ? 3U : 2U)) {
    return Error{Code::Invalid, "'" + first_line(text) + "' is not a valid token"};
  }
  if (!parse_integer_into(fields[1], token.epoch) || token.epoch == 0) {
    return Error{Code::Invalid, "'" + fields[1] + "' is not a valid epoch"};
  }
  if (!has_position) return token;
  token.position = protocol::parse_position(fields[2]);
  if (!token.position || !token.position->usable()) {
    return Error{Code::Invalid, "cannot bootstrap from " + fields[2]};
  }
  return token;
}

}  // namespace skep::agent::datadir
