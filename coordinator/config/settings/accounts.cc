// Declares `databases` and `users`.
//
// `skep plan` compares them with what the cluster has applied; see policy/security/accounts.h.

#include "common/strings.h"
#include "coordinator/config/settings/tables.h"

namespace skep::coordinator::config {

std::string password_source_text(const PasswordSource& source) {
  return source.file.empty() ? join(source.command, " ") : source.file;
}

Settings account_settings() {
  return {
      {.key = "databases",
       .type = Type::Section,
       .description =
           "A list of names, or a map from each name to the following keys. Deleting an entry "
           "keeps the database.",
       .examples = {"[app]"},
       .schema = R"({"type": ["array", "object", "null"], "items": {"type": "string"}})",
       .starter = "Databases for your applications. Deleting an entry never drops data.",
       .initial = "[app]"},
      {.key = "users",
       .type = Type::Section,
       .description =
           "A map from each name to the following keys. The names root, mysql, mariadb.sys, "
           "public and all that start with skep are reserved. Deleting an entry locks the user.",
       .schema = R"({"type": ["array", "object", "null"], "items": {"type": "string"}})",
       .starter =
           "Users for your applications. `skep credentials app` shows how to connect. One wrong "
           "schema change can stop the whole cluster, so only migrations may make them.",
       .initial_entry = R"(migrations: {grants: ["ALL ON app.*"]})"},
  };
}

Settings database_settings() {
  return {
      {.key = "databases.*.character_set",
       .type = Type::Text,
       .shown = kShownElsewhere,
       .description = "The default character set of new tables.",
       .computed_default = "the server's",
       .examples = {"utf8mb4"}},
      {.key = "databases.*.collation",
       .type = Type::Text,
       .shown = kShownElsewhere,
       .description = "The default collation of new tables.",
       .computed_default = "the server's",
       .examples = {"utf8mb4_bin"}},
  };
}

Settings user_settings(protocol::UserSpec& user, const AccountsConfig& accounts) {
  const auto source = accounts.password_sources.find(user.name);
  const bool is_generated = source == accounts.password_sources.end();
  return {
      {.key = "users.*.grants",
       .type = Type::List,
       .shown = kShownElsewhere,
       .description =
           "A list of privileges. An item may end in WITH GRANT OPTION. Skep revokes a privilege "
           "that is deleted from the list.",
       .examples = {"[\"SELECT, INSERT ON shop.*\"]"},
       .starter = "",
       .initial = R"(["SELECT, INSERT, UPDATE, DELETE ON app.*"])"},
      {.key = "users.*.hosts",
       .type = Type::List,
       .shown = kShownElsewhere,
       .description = "The addresses, subnets or patterns from which the user may connect.",
       .default_spelling = "[\"%\"]",
       .examples = {"[10.0.8.0/24]"},
       .schema = R"({"minItems": 1})",
       .starter = "client addresses, or subnets such as 10.0.8.0/24"},
      {.key = "users.*.require_tls",
       .type = Type::Flag,
       .member = &user.require_tls,
       .shown = kShownElsewhere,
       .description =
           "Whether the user must connect with TLS. No user must if `security.tls` is false."},
      {.key = "users.*.max_connections",
       .type = Type::Number,
       .range = {0, 100000},
       .member = &user.max_connections,
       .shown = kShownElsewhere,
       .description = "The limit for each of the hosts on each member. 0 sets no limit.",
       .starter = "0 sets no limit"},
      {.key = "users.*.password",
       .type = Type::Password,
       .shown = is_generated ? "" : password_source_text(source->second),
       .secret = true,
       .description =
           "`{file: PATH}` or `{command: [PROGRAM, ARGUMENT...]}`, whose first line is the "
           "password.",
       .computed_default = "one that Skep generates, which `skep credentials` prints",
       .examples = {"{file: app.secret}"},
       .starter = "or {command: [...]}; by default Skep generates one"},
  };
}

}  // namespace skep::coordinator::config
