// A start token: a single-use order from the agent to the start program.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/result.h"
#include "protocol/mariadb/position.h"

namespace skep::agent::datadir {

enum class Order : std::uint8_t {
  BootstrapEmpty,  // Create a database and a new cluster.
  BootstrapFrom,   // Form a Primary Component, if the data is exactly at Token::position.
  JoinRsync,       // Join, using rsync if an SST is needed.
  JoinSst,         // Set the data aside and join by SST.
};

struct Token {
  Order order{};
  std::uint64_t epoch = 0;
  std::optional<protocol::Position> position{};  // Only for Order::BootstrapFrom.
};

/// Returns "ORDER EPOCH\n", or "bootstrap-from EPOCH UUID:SEQNO\n".
std::string serialize(const Token& token);

/// Fails with Code::Invalid for another format, epoch 0, or a position that is not usable.
Result<Token> parse_token(std::string_view text);

}  // namespace skep::agent::datadir
