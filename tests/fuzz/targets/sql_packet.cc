// The target for packets from MariaDB, some of which arrive before TLS has identified the sender.

#include "agent/runtime/executor/sql_packets.h"
#include "common/check.h"
#include "tests/fuzz/targets/targets.h"

namespace skep::fuzz {
namespace {

bool parse_sql_packet(std::string_view packet) {
  using namespace agent::executor::packets;
  CHECK(parse_error(packet).reason != Reason::None, "no reason code");
  const auto greeting = parse_greeting(packet);
  if (greeting) password_proof(Secret("password"), greeting->challenge);
  return greeting || parse_login_retry(packet) || is_end_of_list(packet) || parse_row(packet);
}

}  // namespace

Target sql_packet() {
  using namespace std::string_literals;
  const std::string greeting = "\n11.8.3\0\1\0\0\0challeng\0\xff\xff-\2\0\xff\x81\x15"s +
                               std::string(10, '\0') + "e, continued\0mysql_native_password\0"s;
  return {{greeting, "\xfemysql_native_password\0challenge, continued\0"s, "\6Synced\xfb"s},
          parse_sql_packet};
}

}  // namespace skep::fuzz
