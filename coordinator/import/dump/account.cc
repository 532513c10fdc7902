#include "coordinator/import/dump/account.h"

#include <map>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/sql.h"
#include "common/strings.h"
#include "coordinator/import/dump/target.h"

namespace skep::coordinator::dump {
namespace {

using ColumnOptions = std::map<std::string, std::string>;  // From a column to its SQL keyword.

void add_method(Account& account, const SystemRow& source) {
  std::string plugin = source["plugin"];
  std::string hash = source["authentication_string"];
  if (hash.empty()) hash = source["password"];
  constexpr std::size_t kOldHashLength = 16;
  if (plugin.empty() && hash.size() != kOldHashLength) plugin = "mysql_native_password";
  // MySQL's roles have no password either. MariaDB's version of this plugin needs one.
  if (plugin == kSha2Plugin && hash.empty()) plugin = "mysql_native_password";
  if (contains({"mysql_native_password", "ed25519", "unix_socket", kSha2Plugin}, plugin))
    account.methods.push_back({std::move(plugin), std::move(hash)});
}

/// Returns the scalar members of `object`, in the notation of mysql.user.
SystemRow json_columns(const nlohmann::json& object) {
  SystemRow row;
  for (const auto& [key, value] : object.items()) {
    if (value.is_string()) row.values[key] = value.get<std::string>();
    if (value.is_number()) row.values[key] = value.dump();
    if (value.is_boolean()) row.values[key] = value.get<bool>() ? "Y" : "N";
  }
  return row;
}

std::string tls_requirement(const SystemRow& row) {
  // mysql.user has the names of the types, and mysql.global_priv has their numbers.
  const std::string type = row["ssl_type"];
  if (type.empty() || type == "0") return "";
  if (type == "ANY" || type == "1") return " REQUIRE SSL";
  std::string details;
  for (const auto& [column, option] : ColumnOptions{
           {"ssl_cipher", "CIPHER"}, {"x509_issuer", "ISSUER"}, {"x509_subject", "SUBJECT"}}) {
    if (!row[column].empty()) details += " " + option + " " + quote_string(row[column]);
  }
  return " REQUIRE" + (details.empty() ? " X509" : details);
}

bool is_number(std::string_view text) {
  if (text.starts_with('-')) text.remove_prefix(1);
  return text.find_first_not_of(".0123456789") == std::string_view::npos;
}

std::string resource_limits(const SystemRow& row) {
  std::string limits;
  for (const auto& [column, option] :
       ColumnOptions{{"max_questions", "MAX_QUERIES_PER_HOUR"},
                     {"max_updates", "MAX_UPDATES_PER_HOUR"},
                     {"max_connections", "MAX_CONNECTIONS_PER_HOUR"},
                     {"max_user_connections", "MAX_USER_CONNECTIONS"},
                     {"max_statement_time", "MAX_STATEMENT_TIME"}}) {
    const std::string value = row[column];
    if (is_number(value) && !trim(value, "0.").empty()) limits += " " + option + " " + value;
  }
  return limits.empty() ? "" : " WITH" + limits;
}

std::string password_expiry(const SystemRow& row) {
  if (row["password_expired"] == "Y" || row["password_last_changed"] == "0")
    return " PASSWORD EXPIRE";
  const int days = parse_integer<int>(row["password_lifetime"]).value_or(-1);
  if (days == 0) return " PASSWORD EXPIRE NEVER";
  return days < 0 ? "" : " PASSWORD EXPIRE INTERVAL " + std::to_string(days) + " DAY";
}

}  // namespace

Account account_from_user_table(const SystemRow& row) {
  Account account{.row = row, .privileges = privileges_from_columns(row)};
  add_method(account, row);
  return account;
}

Result<Account> account_from_global_priv(const SystemRow& row) {
  const auto document = nlohmann::json::parse(row["priv"], nullptr, /*allow_exceptions=*/false);
  if (!document.is_object())
    return Error{Code::Invalid, "mysql.global_priv has a malformed row for " + row["user"]};
  Account account{.row = json_columns(document)};
  account.row.values["user"] = row["user"];
  account.row.values["host"] = row["host"];
  account.privileges =
      privileges_from_bits(parse_integer<std::uint64_t>(account.row["access"]).value_or(0));
  if (!document.contains("auth_or")) {
    add_method(account, account.row);
    return account;
  }
  // An empty alternative refers to the method at the top level.
  for (const auto& alternative : document["auth_or"])
    add_method(account, alternative.empty() ? account.row : json_columns(alternative));
  return account;
}

std::string account_options(const Account& account) {
  std::vector<std::string> methods;
  methods.reserve(account.methods.size());
  for (const auto& [plugin, hash] : account.methods)
    methods.push_back(hash.empty() ? plugin : plugin + " USING " + quote_string(hash));
  if (methods.empty()) methods.emplace_back("mysql_native_password USING 'invalid'");
  const SystemRow& row = account.row;
  return " IDENTIFIED VIA " + join(methods, " OR ") + tls_requirement(row) + resource_limits(row) +
         (row["account_locked"] == "Y" ? " ACCOUNT LOCK" : "") + password_expiry(row);
}

}  // namespace skep::coordinator::dump
