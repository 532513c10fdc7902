#include "coordinator/render/driver_settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>

#include "common/strings.h"

namespace skep::coordinator {
namespace {

using namespace fmt::literals;

/// Returns the lifetime in seconds at which a pool replaces its connections before a drain ends.
std::int64_t pool_lifetime(const ClientLogin& login) {
  constexpr Duration kMargin{5'000};
  const Duration lifetime = std::max(login.drain_timeout - kMargin, login.drain_timeout / 2);
  return std::max<std::int64_t>(1, lifetime / std::chrono::seconds(1));
}

/// Returns a string literal for Python, JavaScript, Go or an option file, or with `quote` for PHP.
std::string literal(std::string_view text, char quote = '"') {
  std::string quoted(1, quote);
  for (const char c : text) {
    if (c == quote || c == '\\') quoted += '\\';
    quoted += c == '\n' && quote == '"' ? "\\n" : std::string(1, c);
  }
  return quoted + quote;
}

std::string host_literals(const ClientLogin& login, char quote = '"') {
  std::vector<std::string> literals;
  for (const std::string& host : login.hosts) literals.push_back(literal(host, quote));
  return join(literals, ", ");
}

/// Returns "10.0.0.1:3307,10.0.0.2:3307".
std::string host_list(const ClientLogin& login) {
  const std::string port = ":" + std::to_string(login.port);
  return join(login.hosts, port + ",") + port;
}

/// Fills in a template of source code. The lines that begin with "?" are only for TLS.
std::string fill(std::string_view source, const ClientLogin& login, const Secret& password,
                 char quote = '"') {
  std::string text;
  for (const std::string& line : split_lines(source.substr(1))) {
    if (!line.starts_with('?')) text += line + "\n";
    if (line.starts_with('?') && !login.ca_file.empty()) text += line.substr(1) + "\n";
  }
  return fmt::format(
      fmt::runtime(text), "hosts"_a = host_literals(login, quote), "port"_a = login.port,
      "host"_a = literal(login.hosts.front(), quote),
      "host_list"_a = literal(host_list(login), quote), "user"_a = literal(login.user, quote),
      "password"_a = literal(password.reveal(), quote),
      "database"_a = literal(login.database, quote), "ca"_a = literal(login.ca_file, quote),
      "server_name"_a = literal(login.server_name, quote), "lifetime"_a = pool_lifetime(login));
}

/// Connector/J 2 needs useSsl, and Connector/J 3 sslMode. Neither decodes a URL's parameters.
DriverSettings jdbc(const ClientLogin& login, const Secret& password) {
  constexpr std::int64_t kShortestHikariLifetime = 30;
  const std::int64_t lifetime = std::max(pool_lifetime(login), kShortestHikariLifetime);
  DriverSettings settings{
      fmt::format("jdbc:mariadb:sequential://{}/{}?user={}", host_list(login), login.database,
                  login.user),
      fmt::format("Set the pool's maximum lifetime. For HikariCP: maxLifetime={}000\n", lifetime)};
  if (password.reveal().find_first_of("&=\n") == std::string::npos) {
    settings.text += "&password=" + password.reveal();
  } else {
    settings.notes += "The URL cannot hold this password. Give it to the driver separately.\n";
  }
  settings.text += "&connectTimeout=5000";
  if (!login.ca_file.empty())
    settings.text += "&useSsl=true&sslMode=verify-full&serverSslCert=" + login.ca_file;
  settings.text += "\n";
  return settings;
}

constexpr std::string_view kSqlAlchemy = R"code(
import pymysql
from sqlalchemy import create_engine


def connect():
    for host in [{hosts}]:
        try:
            return pymysql.connect(
                host=host, port={port}, user={user}, password={password},
                database={database}, connect_timeout=5,
                client_flag=pymysql.constants.CLIENT.FOUND_ROWS,
?                ssl={{"ca": {ca}, "check_hostname": True}},
            )
        except pymysql.OperationalError as error:
            last_error = error
    raise last_error


engine = create_engine("mysql+pymysql://", creator=connect, pool_recycle={lifetime}, pool_pre_ping=True)
)code";

constexpr std::string_view kDjango = R"code(
import MySQLdb

DATABASES = {{
    "default": {{
        "ENGINE": "django.db.backends.mysql",
        # Only MariaDB's client library, whose version is 3, accepts several hosts.
        "HOST": {host_list} if MySQLdb.get_client_info().startswith("3.") else {host},
        "PORT": {port},
        "NAME": {database},
        "USER": {user},
        "PASSWORD": {password},
        "CONN_MAX_AGE": {lifetime},
        "OPTIONS": {{
            "charset": "utf8mb4",
            "connect_timeout": 5,
?            "ssl": {{"ca": {ca}}},
?            # Earlier versions of mysqlclient verify the CA, but not the server's name.
?            **({{"ssl_mode": "VERIFY_IDENTITY"}} if MySQLdb.version_info >= (2, 2) else {{}}),
        }},
    }}
}}
)code";

constexpr std::string_view kNode = R"code(
const mysql = require("mysql2/promise");

const cluster = mysql.createPoolCluster({{ restoreNodeTimeout: 1000, removeNodeErrorCount: 1 }});
for (const host of [{hosts}]) {{
  cluster.add({{
    host: {server_name}, // The name to verify. `stream` makes the connection.
    stream: () => require("net").connect({port}, host).setNoDelay(true),
    user: {user},
    password: {password},
    database: {database},
    connectTimeout: 5000,
    // mysql2 has no maximum lifetime, but this closes the connections that are idle.
    maxIdle: 1,
    idleTimeout: {lifetime}000,
?    ssl: {{ ca: require("fs").readFileSync({ca}), verifyIdentity: true }},
  }});
}}
const pool = cluster.of("*", "ORDER");

module.exports = {{ cluster, pool }};
)code";

constexpr std::string_view kGo = R"code(
package main

import (
	"context"
?	"crypto/tls"
?	"crypto/x509"
	"database/sql"
	"net"
?	"os"
	"time"

	"github.com/go-sql-driver/mysql"
)

func openDB() (*sql.DB, error) {{
	mysql.RegisterDialContext("skep", func(ctx context.Context, _ string) (c net.Conn, err error) {{
		dialer := net.Dialer{{Timeout: 5 * time.Second}}
		for _, host := range []string{{{hosts}}} {{
			if c, err = dialer.DialContext(ctx, "tcp", host+":{port}"); err == nil {{
				break
			}}
		}}
		return c, err
	}})
	config := mysql.NewConfig()
	config.Net, config.Addr = "skep", {server_name}
	config.User, config.Passwd, config.DBName = {user}, {password}, {database}
?	ca, err := os.ReadFile({ca})
?	if err != nil {{
?		return nil, err
?	}}
?	roots := x509.NewCertPool()
?	roots.AppendCertsFromPEM(ca)
?	mysql.RegisterTLSConfig("skep", &tls.Config{{RootCAs: roots, ServerName: config.Addr}})
?	config.TLSConfig = "skep"
	connector, err := mysql.NewConnector(config)
	if err != nil {{
		return nil, err
	}}
	db := sql.OpenDB(connector)
	db.SetConnMaxLifetime({lifetime} * time.Second)
	return db, nil
}}
)code";

constexpr std::string_view kPhp = R"code(
<?php
// Do not add PDO::ATTR_PERSISTENT. A worker that keeps running should reconnect every {lifetime} s.
function connect_database(): PDO
{{
    foreach ([{hosts}] as $host) {{
        try {{
            $dsn = "mysql:host=$host;port={port};charset=utf8mb4;dbname=" . {database};
            return new PDO($dsn, {user}, {password}, [
                PDO::ATTR_ERRMODE => PDO::ERRMODE_EXCEPTION,
                PDO::ATTR_TIMEOUT => 5,
?                PDO::MYSQL_ATTR_SSL_CA => {ca},
?                PDO::MYSQL_ATTR_SSL_VERIFY_SERVER_CERT => true,
            ]);
        }} catch (PDOException $error) {{
            continue;
        }}
    }}
    throw $error;
}}
)code";

constexpr std::string_view kOptionFile = R"code(
[client]
host={host}
port={port}
user={user}
password={password}
?ssl-ca={ca}

[client-mariadb]
host={host_list}
?ssl-verify-server-cert

[mysql]
database={database}
)code";

DriverSettings environment(const ClientLogin& login, const Secret& password) {
  return {fmt::format(
      "DB_HOST={}\nDB_HOSTS={}\nDB_PORT={}\nDB_NAME={}\nDB_USER={}\nDB_PASSWORD={}\nDB_SSL_CA={}\n"
      "DB_POOL_LIFETIME={}\n",
      login.hosts.front(), join(login.hosts, ","), login.port, shell_word(login.database),
      shell_word(login.user), shell_word(password.reveal()), shell_word(login.ca_file),
      pool_lifetime(login))};
}

}  // namespace

std::vector<std::string> driver_formats() {
  return {"jdbc", "sqlalchemy", "django", "node", "go", "php", "my.cnf", "env"};
}

DriverSettings driver_settings(const std::string& format, const ClientLogin& login,
                               const Secret& password) {
  if (format == "jdbc") return jdbc(login, password);
  if (format == "sqlalchemy") return {fill(kSqlAlchemy, login, password)};
  if (format == "django") return {fill(kDjango, login, password)};
  if (format == "node") return {fill(kNode, login, password)};
  if (format == "go") return {fill(kGo, login, password)};
  if (format == "php") return {fill(kPhp, login, password, '\'')};
  if (format == "my.cnf") return {fill(kOptionFile, login, password)};
  return environment(login, password);
}

}  // namespace skep::coordinator
