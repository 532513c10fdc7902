#include "coordinator/import/dump/account_statement.h"

#include <vector>

#include "common/sql.h"
#include "common/strings.h"

namespace skep::coordinator::dump {
namespace {

bool touches_previous(const Tokens& tokens, std::size_t index) {
  return index > 0 && index < tokens.size() && tokens[index - 1].end == tokens[index].begin;
}

bool is_word(const Token& token) {
  const char first = token.keyword.empty() ? ' ' : token.keyword.front();
  return static_cast<unsigned char>(first) >= 0x80 || is_letter_digit_or("_$", first);
}

/// Like Tokens::find(), but ignores names: after "." or "@", even a reserved word is one.
std::size_t find_keyword(const Tokens& tokens, std::size_t start, std::string_view keyword) {
  std::size_t found = tokens.find(start, {keyword});
  while (found < tokens.size() && tokens.is(found - 1, {".", "@"}))
    found = tokens.find(found + 1, {keyword});
  return found;
}

/// Returns the index of the keyword that precedes the accounts.
std::size_t find_account_list(const Tokens& tokens) {
  if (tokens.is(0, {"GRANT"})) return find_keyword(tokens, 1, "TO");
  if (tokens.is(0, {"REVOKE"})) return find_keyword(tokens, 1, "FROM");
  if (tokens.is(0, {"SET"})) return find_keyword(tokens, 1, "FOR");
  return tokens.find(1, {"USER", "ROLE"});
}

std::vector<AccountName> changed_accounts(const Tokens& tokens, std::size_t first) {
  std::vector<AccountName> accounts;
  for (std::size_t item = first; item < tokens.size(); item = tokens.end_of_item(item) + 1) {
    accounts.push_back(read_account_name(tokens, item));
    if (tokens.is(0, {"RENAME"}))
      accounts.push_back(read_account_name(tokens, accounts.back().end + 1));
  }
  if (accounts.empty()) accounts.push_back({"root", "localhost"});
  return accounts;
}

void list_accounts(const Tokens& tokens, std::size_t keyword,
                   const std::vector<AccountName>& accounts, Findings::Names& listed) {
  for (std::size_t i = 0; i < accounts.size(); ++i) {
    const AccountName& account = accounts[i];
    const std::string name = tokens.is(keyword, {"ROLE"}) ? account.user : account.text();
    const bool renamed = tokens.is(0, {"RENAME"});
    if (tokens.is(0, {"DROP"}) || (renamed && i % 2 == 0)) {
      listed.erase(name);
    } else if (tokens.is(0, {"CREATE"}) || renamed ||
               (tokens.is(0, {"GRANT"}) && tokens.is(account.end, {"IDENTIFIED"}))) {
      listed.insert(name);
    }
  }
}

/// These statements run last, when the dump's current database is no longer selected.
void qualify_granted_object(Tokens& tokens, std::size_t keyword, const std::string& database) {
  if (database.empty() || find_keyword(tokens, 1, "ON") > keyword || tokens.is(keyword - 2, {"."}))
    return;
  const std::size_t name = keyword - 1;
  tokens.replace(name, name, quote_identifier(database) + "." + std::string(tokens.spelling(name)));
}

Result<std::string> rebuild_edited(const Tokens& tokens) {
  const std::string edited = tokens.text();
  return rebuild(Tokens(edited, kMaxTokens, tokens.dialect()));
}

}  // namespace

AccountName read_account_name(const Tokens& tokens, std::size_t index) {
  if (tokens.is(index, {"CURRENT_USER", "CURRENT_ROLE"}))
    return {"root", "localhost", index + (tokens.is(index + 1, {"("}) ? 3 : 1)};
  if (!tokens.is(index + 1, {"@"})) return {.user = tokens[index].value, .end = index + 1};
  std::string host = tokens[index + 2].value;
  std::size_t end = index + 3;
  while (touches_previous(tokens, end) && tokens[index + 2].quote == 0 &&
         (is_word(tokens[end]) || tokens.is(end, {"."})))
    host += tokens[end++].value;
  return {tokens[index].value, std::move(host), end};
}

Result<std::string> convert_account_statement(Tokens& tokens, const std::string& database,
                                              const Target& target, Findings& findings) {
  if (tokens.is(0, {"SET"}) && tokens.end_of_item(1) < tokens.size())
    return Error{Code::Invalid, "SET " + tokens[1].keyword + " must be a statement of its own"};
  if (tokens.is(0, {"SET"}) && tokens.is(1, {"ROLE"})) return rebuild(tokens);
  const std::size_t keyword = find_account_list(tokens);
  const std::size_t first = tokens.skip(keyword + 1, {"IF", "NOT", "EXISTS"});
  const std::vector<AccountName> accounts = changed_accounts(tokens, first);
  for (const AccountName& account : accounts) {
    if (!target.protects(account.user)) continue;
    if (accounts.size() > 1) return Error{Code::Invalid, "a dump may not change " + account.text()};
    // Root needs the dump's roles in order to grant them to others.
    const bool grants_role = tokens.is(0, {"GRANT"}) && find_keyword(tokens, 1, "ON") > keyword;
    if (grants_role && account.text() == "root@localhost" &&
        !tokens.is(account.end, {"IDENTIFIED"})) {
      // Other members would apply a grant to CURRENT_USER by creating an anonymous account.
      tokens.replace(first, account.end - 1, "root@localhost");
      return rebuild_edited(tokens);
    }
    findings.protected_accounts.insert(account.text());
    return "";
  }
  list_accounts(tokens, keyword, accounts, findings.accounts);
  if (tokens.is(0, {"GRANT", "REVOKE"})) qualify_granted_object(tokens, keyword, database);
  // An import that has failed must be repeatable.
  if (tokens.is(0, {"CREATE"}) && first == 2)
    tokens.replace(keyword, keyword, tokens[keyword].keyword + " IF NOT EXISTS");
  return rebuild_edited(tokens);
}

Result<std::string> rebuild(const Tokens& tokens) {
  std::string sql;
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    const Token& token = tokens[i];
    // Two quotations that touch would become one.
    if (i > 0 && (!touches_previous(tokens, i) || (token.quote != 0 && tokens[i - 1].quote != 0)))
      sql += ' ';
    if (token.quote != 0) {
      sql += tokens.dialect().quotes_name(token.quote) ? quote_identifier(token.value)
                                                       : quote_string(token.value);
    } else if ((is_word(token) && !mentions_any(token.value, {"`", "\\"})) ||
               tokens.is(i, {"(", ")", ",", ".", "@", "*", "="}) ||
               (tokens.is(i, {"-"}) && is_word(tokens[i + 1]))) {
      sql += token.value;
    } else {
      return Error{Code::Invalid,
                   "the statement has an unexpected \"" + token.value.substr(0, 1) + "\""};
    }
  }
  return sql;
}

std::string without_passwords(const std::string& statement) {
  Tokens tokens(statement, kMaxTokens);
  for (std::size_t i = 1; i < tokens.size(); ++i) {
    if (tokens[i].quote != '\'' && !tokens[i].keyword.starts_with("0X")) continue;
    const std::size_t before = i - (tokens.is(i - 1, {"(", "X"}) ? 2 : 1);
    if (tokens.is(before, {"BY", "USING", "AS", "=", "PASSWORD", "OLD_PASSWORD"}))
      tokens.replace(i, i, "'...'");
  }
  return tokens.text();
}

}  // namespace skep::coordinator::dump
