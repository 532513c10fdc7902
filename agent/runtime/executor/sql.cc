#include "agent/runtime/executor/sql.h"

#include <errmsg.h>
#include <mysql.h>
#include <sys/socket.h>

#include <algorithm>
#include <cstddef>
#include <string_view>

#include "agent/effects/results.h"
#include "agent/runtime/executor/pinned_path.h"

namespace skep::agent::executor {
namespace {

/// The largest expected result, that of `SHOW STATUS`, has about 600 rows.
constexpr std::size_t kMaxSqlRows = 4'096;
/// The limit of one packet and of one result.
constexpr std::size_t kMaxSqlBytes = mib(32).count;

/// libmariadb's timeouts have a resolution of one second.
unsigned whole_seconds(Duration duration) {
  return static_cast<unsigned>(std::max<std::int64_t>(1, duration.count() / 1000));
}

struct ResultFree {
  void operator()(MYSQL_RES* result) const { mysql_free_result(result); }
};

/// Returns whether connecting failed with ENOENT or ECONNREFUSED. libmariadb exposes the errno only
/// at the end of its message.
bool is_not_listening(MYSQL* mysql) {
  const std::string_view text = mysql_error(mysql);
  return mysql_errno(mysql) == CR_CONNECTION_ERROR &&
         (text.ends_with("(2)") || text.ends_with("(111)"));
}

}  // namespace

class Sql::Connection {
 public:
  Connection() : mysql_(mysql_init(nullptr)) {}
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;
  ~Connection() { mysql_close(mysql_); }

  Result<void> open(const std::string& socket, Duration timeout) {
    // The agent is root, so the server must not make it read a file or load a plugin.
    const unsigned local_files = 0;
    mysql_options(mysql_, MYSQL_OPT_LOCAL_INFILE, &local_files);
    mysql_options(mysql_, MARIADB_OPT_RESTRICTED_AUTH, "mysql_native_password");
    mysql_options(mysql_, MYSQL_OPT_MAX_ALLOWED_PACKET, &kMaxSqlBytes);
    const unsigned wait = whole_seconds(timeout);
    mysql_options(mysql_, MYSQL_OPT_CONNECT_TIMEOUT, &wait);
    mysql_options(mysql_, MYSQL_OPT_READ_TIMEOUT, &wait);
    mysql_options(mysql_, MYSQL_OPT_WRITE_TIMEOUT, &wait);
    // Connector/C 3.4 (Debian 13) requires TLS by default, even on a Unix socket.
    const my_bool use_tls = 0;
    mysql_options(mysql_, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &use_tls);
    mysql_options(mysql_, MYSQL_OPT_SSL_ENFORCE, &use_tls);
    if (mysql_real_connect(mysql_, nullptr, "root", nullptr, nullptr, 0, socket.c_str(), 0) ==
        nullptr) {
      Error error = last_error();
      if (is_not_listening(mysql_)) error.code = Code::NotFound;
      // The account was switched to another authentication plugin.
      const unsigned number = mysql_errno(mysql_);
      if (number == CR_PLUGIN_NOT_ALLOWED || number == CR_AUTH_PLUGIN_CANNOT_LOAD)
        error.reason = Reason::SqlAccessDenied;
      return error;
    }
    return {};
  }

  int socket() const { return mysql_get_socket(mysql_); }

  Result<Rows> query(const std::string& statement) {
    if (mysql_real_query(mysql_, statement.data(), statement.size()) != 0) return last_error();
    const std::unique_ptr<MYSQL_RES, ResultFree> result(mysql_use_result(mysql_));
    if (result == nullptr) {
      if (mysql_errno(mysql_) != 0) return last_error();
      return Rows{};
    }
    Rows rows;
    std::size_t bytes = 0;
    const unsigned columns = mysql_num_fields(result.get());
    while (const MYSQL_ROW row = mysql_fetch_row(result.get())) {
      if (rows.rows.size() == kMaxSqlRows || bytes > kMaxSqlBytes) {
        ::shutdown(socket(), SHUT_RDWR);  // Freeing the result would read its remaining rows.
        return Error{Code::Invalid, "the result has more than " + std::to_string(kMaxSqlRows) +
                                        " rows or " + format_bytes(Bytes{kMaxSqlBytes})};
      }
      const unsigned long* lengths = mysql_fetch_lengths(result.get());
      auto& cells = rows.rows.emplace_back();
      for (unsigned i = 0; i < columns; ++i) {
        cells.emplace_back(row[i] == nullptr ? "" : std::string(row[i], lengths[i]));
        bytes += sizeof(std::string) + lengths[i];
      }
    }
    if (mysql_errno(mysql_) != 0) return last_error();
    return rows;
  }

 private:
  Error last_error() const { return sql_error(mysql_errno(mysql_), mysql_error(mysql_)); }

  MYSQL* mysql_;
};

Sql::Sql(const HangupWatcher* hangups) : hangups_(hangups) {}
Sql::~Sql() = default;

Result<Rows> Sql::run(const RunSql& sql) {
  auto& connection = connections_[sql.socket];
  if (connection == nullptr) {
    const auto socket = PinnedPath::open(sql.socket);
    if (!socket) return socket.error();
    auto created = std::make_unique<Connection>();
    auto opened = socket->translate(created->open(socket->get(), sql.timeout));
    if (!opened) return std::move(opened).error().within(sql.socket);
    if (hangups_ != nullptr) hangups_->watch(created->socket());
    connection = std::move(created);
  }
  Rows last;
  for (const auto& statement : sql.statements) {
    auto rows = connection->query(statement);
    if (!rows) {
      // The state of the connection is unknown after an error, so reconnect next time.
      connection.reset();
      return std::move(rows).error().within(sql.socket);
    }
    last = std::move(*rows);
  }
  if (hangups_ == nullptr) connection.reset();
  return last;
}

}  // namespace skep::agent::executor
