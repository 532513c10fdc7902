#include "agent/runtime/executor/sql.h"

#include <errmsg.h>
#include <fcntl.h>
#include <mysql.h>
#include <sys/socket.h>

#include <algorithm>
#include <cstddef>
#include <functional>
#include <future>
#include <string_view>

#include "agent/effects/results.h"
#include "agent/runtime/executor/abandoned_sql.h"
#include "agent/runtime/executor/damaged_status.h"
#include "agent/runtime/executor/pinned_path.h"
#include "common/descriptor.h"
#include "common/job_account.h"
#include "common/reasons/galera.h"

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

  /// Errors start with the path of the socket.
  Result<void> open(const RunSql& sql, const char* user = "root", const char* password = nullptr) {
    ASSIGN_OR_RETURN(const auto socket, PinnedPath::open(sql.socket));
    auto opened = socket.translate(log_in(socket.get(), sql.timeout, user, password));
    if (!opened) return std::move(opened).error().within(sql.socket);
    return {};
  }

  int socket() const { return mysql_get_socket(mysql_); }

  /// Sends `comment` before each statement, and stops at the first error. Returns the rows of the
  /// last statement.
  Result<Rows> run(const std::vector<std::string>& statements, const std::string& comment = "") {
    Result<Rows> last = Rows{};
    for (const std::string& statement : statements) {
      last = repeat_while_damaged([&] { return query(comment + statement); });
      if (!last) break;
    }
    return last;
  }

  /// Runs statements that are separated by semicolons, and returns the rows of all of them.
  Result<Rows> run_script(const std::string& script) {
    ASSIGN_OR_RETURN(Rows all, query(script));
    while (mysql_more_results(mysql_) != 0) {
      if (mysql_next_result(mysql_) != 0) return last_error();
      RETURN_IF_ERROR(read_rows(all, {}));
    }
    return all;
  }

  Result<void> allow_scripts() {
    if (mysql_set_server_option(mysql_, MYSQL_OPTION_MULTI_STATEMENTS_ON) != 0) return last_error();
    return {};
  }

  /// Creates a job account that lasts as long as this connection, and logs `job` in with it.
  Result<void> open_job(const RunSql& sql, Connection& job) {
    auto login = run(create_job_account_sql(sql.grants));
    if (!login) return std::move(login).error().within("cannot create a job account");
    if (login->rows.size() != 1 || login->rows[0].size() != 2)
      return Error{Code::Corrupt, "MariaDB returned no login for the job account"};
    return job.open(sql, login->rows[0][0].c_str(), login->rows[0][1].c_str());
  }

  /// Fails if the server still runs statements with `comment` that were given up after `timeout`.
  Result<void> check_none_abandoned(const std::string& comment, Duration timeout) {
    const auto abandoned = query(kListSessions, [&](const std::vector<std::string>& session) {
      const std::string_view user = abandoning_user(session, comment, timeout);
      return user == "root" || user.starts_with("skep_job_");
    });
    if (abandoned && !abandoned->rows.empty()) return Error{Code::Unavailable, kStillRunning};
    // A server that refuses the list may still accept the statements, such as a new password.
    const unsigned number = mysql_errno(mysql_);
    if (!abandoned && number >= CR_MIN_ERROR && number <= CR_MAX_ERROR) return abandoned.error();
    return {};
  }

 private:
  Result<void> log_in(const std::string& socket, Duration timeout, const char* user,
                      const char* password) {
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
    if (mysql_real_connect(mysql_, nullptr, user, password, nullptr, 0, socket.c_str(), 0) ==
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

  using RowFilter = std::function<bool(const std::vector<std::string>&)>;

  Result<Rows> query(const std::string& statement, const RowFilter& keep = {}) {
    if (mysql_real_query(mysql_, statement.data(), statement.size()) != 0) return last_error();
    Rows rows;
    RETURN_IF_ERROR(read_rows(rows, keep));
    return rows;
  }

  /// Appends the rows of the current result, if it has any.
  Result<void> read_rows(Rows& rows, const RowFilter& keep) {
    const std::unique_ptr<MYSQL_RES, ResultFree> result(mysql_use_result(mysql_));
    if (result == nullptr) {
      if (mysql_errno(mysql_) != 0) return last_error();
      return {};
    }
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
      if (keep && !keep(cells)) rows.rows.pop_back();
    }
    if (mysql_errno(mysql_) != 0) return last_error();
    return {};
  }

  Error last_error() const { return sql_error(mysql_errno(mysql_), mysql_error(mysql_)); }

  MYSQL* mysql_;
};

/// A connection whose statements run on a thread of their own.
class Sql::Session {
 public:
  Session() = default;
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;
  ~Session() {
    if (result_.valid()) {
      ::shutdown(socket_.get(), SHUT_RDWR);
      result_.wait();
    }
    if (!owner_) return;
    // The server would not notice that the client has gone until it has something to send.
    (void)owner_->run({"EXECUTE IMMEDIATE CONCAT('KILL USER ', @job_account)"});
    (void)owner_->run({kDropJobAccount});
  }

  Result<void> open(const RunInSession& first) {
    const RunSql login{.socket = first.socket, .timeout = first.timeout, .grants = first.grants};
    if (first.grants.empty()) {
      RETURN_IF_ERROR(connection_.open(login));
    } else {
      auto owner = std::make_unique<Connection>();
      RETURN_IF_ERROR(owner->open({.socket = first.socket}));
      owner_ = std::move(owner);
      RETURN_IF_ERROR(owner_->open_job(login, connection_));
    }
    socket_ = Descriptor(::fcntl(connection_.socket(), F_DUPFD_CLOEXEC, 0));
    return connection_.allow_scripts();
  }

  Result<std::optional<Rows>> run(const RunInSession& sql) {
    if (sql.sql.empty() != result_.valid())
      return Error{Code::Internal, "the session " + sql.session + " is used out of turn"};
    if (!sql.sql.empty()) {
      result_ = std::async(std::launch::async,
                           [this, script = sql.sql] { return connection_.run_script(script); });
    }
    if (sql.wait == Duration{0} || result_.wait_for(sql.wait) != std::future_status::ready)
      return std::optional<Rows>();
    ASSIGN_OR_RETURN(Rows rows, result_.get());
    return std::optional(std::move(rows));
  }

 private:
  std::unique_ptr<Connection> owner_;  // Of the job account.
  Connection connection_;
  Descriptor socket_;  // A duplicate, because libmariadb closes its own after an error.
  std::future<Result<Rows>> result_;
};

Sql::Sql(const HangupWatcher* hangups) : hangups_(hangups) {}
Sql::~Sql() = default;

Result<Rows> Sql::run_as_job(const RunSql& sql) {
  Connection owner;
  RETURN_IF_ERROR(owner.open(sql));
  const std::string comment = batch_comment(sql.statements);
  RETURN_IF_ERROR(owner.check_none_abandoned(comment, sql.timeout));
  Connection job;
  const auto opened = owner.open_job(sql, job);
  auto rows = opened ? job.run(sql.statements, comment) : opened.error();
  (void)owner.run({kDropJobAccount});  // If this fails, the next job drops the account.
  return rows;
}

Result<Rows> Sql::run(const RunSql& sql) {
  if (!sql.grants.empty()) return run_as_job(sql);
  auto& connection = connections_[sql.socket];
  if (connection == nullptr) {
    auto created = std::make_unique<Connection>();
    RETURN_IF_ERROR(created->open(sql));
    if (hangups_ != nullptr) hangups_->watch(created->socket());
    connection = std::move(created);
  }
  const std::string comment = batch_comment(sql.statements);
  const auto clear = finished_batches().take(sql.socket, comment)
                         ? Result<void>{}
                         : connection->check_none_abandoned(comment, sql.timeout);
  auto rows = clear ? connection->run(sql.statements, comment) : clear.error();
  if (rows) finished_batches().add(sql.socket, comment);
  // The state of the connection is unknown after an error, so reconnect next time.
  if (!rows || hangups_ == nullptr) connection.reset();
  if (!rows) return std::move(rows).error().within(sql.socket);
  return rows;
}

Result<std::optional<Rows>> Sql::run(const RunInSession& sql) {
  if (!sessions_.contains(sql.session)) {
    auto created = std::make_unique<Session>();
    RETURN_IF_ERROR(created->open(sql));
    sessions_[sql.session] = std::move(created);
  }
  return sessions_[sql.session]->run(sql);
}

void Sql::close_sessions() {
  sessions_.clear();
}

}  // namespace skep::agent::executor
