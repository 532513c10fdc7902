// Reads `databases`, `users` and `galera.init_scripts`.

#include <algorithm>
#include <utility>

#include "common/strings.h"
#include "coordinator/config/grant.h"
#include "coordinator/config/readers.h"

namespace skep::coordinator::config {
namespace {

struct NameRules {
  std::string punctuation;
  std::vector<std::string> reserved;  // In addition to all that start with "skep".
};

/// Returns the entries of `key` that have valid names. A list item is a name without settings.
std::vector<Entry> named_entries(Section& top, const std::string& key, const NameRules& rules) {
  const Tree* value = top.find(key);
  if (value == nullptr) return {};
  const auto is_name = [](const Tree& tree) { return tree.kind == Tree::Kind::Scalar; };
  if (is_name(*value) || !std::ranges::all_of(value->items, is_name)) {
    top.add_error(*value, key, "expected a list of names, or a `NAME: {settings}` line for each");
    return {};
  }
  std::vector<Entry> all = value->entries;
  for (const Tree& item : value->items) all.push_back({item.location, item.text, {}});
  std::vector<Entry> valid;
  for (Entry& entry : all) {
    const auto reject = [&](std::string message) {
      top.errors().add(entry.location, key + "." + entry.key, std::move(message));
    };
    const std::string lower = to_lower(entry.key);
    if (!is_plain_name(entry.key, rules.punctuation) || entry.key.starts_with('-')) {
      reject("not a valid name (up to 64 letters, digits and any of " + rules.punctuation + ")");
    } else if (lower.starts_with("skep") || contains(rules.reserved, lower)) {
      reject("this name is reserved for MariaDB or Skep; choose another");
    } else if (std::ranges::count(valid, entry.key, &Entry::key) > 0) {
      reject("this name is listed twice");
    } else {
      valid.push_back(std::move(entry));
    }
  }
  return valid;
}

/// Replaces `out` with the distinct items of the list `key`, if that key exists.
template <typename T>
void read_parsed_list(Section& section, const std::string& key, std::vector<T>& out, auto parse) {
  const Tree* value = section.find(key);
  if (value == nullptr) return;
  std::vector<std::string> texts;
  section.read_strings(key, texts);
  out.clear();
  for (const std::string& text : texts) {
    Result<T> parsed = parse(text);
    if (!parsed) {
      const auto item = std::ranges::find(value->items, text, &Tree::text);
      section.add_error(*item, key, parsed.error().message);
    } else if (std::ranges::count(out, *parsed) == 0) {
      out.push_back(std::move(*parsed));
    }
  }
}

/// Reads the name of a character set or collation, in the spelling that the server reports.
std::string read_encoding_name(Section& section, const std::string& key) {
  std::string name;
  section.read_string(key, name);
  name = to_lower(name);
  if (!name.empty() && !is_plain_name(name, "_"))
    section.add_error(*section.find(key), key, "\"" + name + "\" is not a valid name");
  if (name == "utf8" || name.starts_with("utf8_"))
    name.insert(std::string_view("utf8").size(), "mb3");
  return name;
}

void read_user_password(Section& user, const std::string& name, AccountsConfig& accounts) {
  const Tree* value = user.find("password");
  if (value == nullptr) return;
  if (auto source = read_password_source(user)) {
    accounts.password_sources[name] = *std::move(source);
    return;
  }
  user.add_error(
      *value, "password",
      "expected either {file: PATH} or {command: [PROGRAM, ARGUMENT]}; without this key, "
      "Skep generates a password");
}

void read_database_user(Section section, const std::string& name, Config& config) {
  AccountsConfig& accounts = config.accounts;
  protocol::UserSpec user{.name = name};
  section.read_declared(user_settings(user, accounts), "users.*");
  read_parsed_list(section, "grants", user.grants, parse_grant);
  read_parsed_list(section, "hosts", user.hosts, parse_client_host);
  const Tree* hosts = section.find("hosts");
  if (hosts != nullptr && hosts->kind == Tree::Kind::List && hosts->items.empty())
    section.add_error(*hosts, "hosts", "list at least one host, or remove the user");
  const Tree* requirement = section.find("require_tls");
  if (requirement != nullptr && user.require_tls && !config.security.tls)
    section.add_error(*requirement, "require_tls", "cannot be met, because security.tls is false");
  read_user_password(section, name, accounts);
  section.report_unknown_keys();
  accounts.spec.users.push_back(std::move(user));
}

}  // namespace

std::optional<PasswordSource> read_password_source(Section& owner) {
  const Tree* value = owner.find("password");
  if (value == nullptr || value->kind != Tree::Kind::Map) return std::nullopt;
  PasswordSource source;
  Section section = owner.section("password");
  section.read_string("file", source.file);
  section.read_strings("command", source.command);
  section.report_unknown_keys();
  if (source.file.empty() == source.command.empty()) return std::nullopt;
  return source;
}

void read_accounts(Section& top, Config& config) {
  const NameRules databases{"_$-", {"mysql", "sys", "information_schema", "performance_schema"}};
  for (const Entry& entry : named_entries(top, "databases", databases)) {
    Section section(top.errors(), entry.value, "databases." + entry.key);
    section.read_declared(database_settings(), "databases.*");
    config.accounts.spec.databases.push_back({entry.key,
                                              read_encoding_name(section, "character_set"),
                                              read_encoding_name(section, "collation")});
    section.report_unknown_keys();
  }
  const NameRules users{"_.-", {"root", "mysql", "mariadb.sys", "public"}};
  for (const Entry& entry : named_entries(top, "users", users))
    read_database_user({top.errors(), entry.value, "users." + entry.key}, entry.key, config);
}

void read_init_scripts(Section& galera, Config& config) {
  const auto parse_path = [&](const std::string& path) -> Result<protocol::InitScript> {
    const std::string name = path.substr(path.rfind('/') + 1);
    if (!is_plain_name(name, "_.- ") || name.starts_with('.'))
      return Error{Code::Invalid, "\"" + path + "\" must end in a file name such as 01-schema.sql"};
    if (!config.accounts.script_paths.emplace(name, path).second)
      return Error{Code::Invalid, "two scripts are named " + name + "; rename one"};
    return protocol::InitScript{name};
  };
  read_parsed_list(galera, "init_scripts", config.accounts.spec.init_scripts, parse_path);
}

}  // namespace skep::coordinator::config
