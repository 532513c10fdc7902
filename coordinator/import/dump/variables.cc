#include "coordinator/import/dump/variables.h"

#include <utility>

#include "common/strings.h"

namespace skep::coordinator::dump {
namespace {

bool affects_replication(const std::string& variable) {
  return variable == "sql_log_bin" || variable == "server_id" || variable == "skip_replication" ||
         variable.starts_with("wsrep_") || variable.starts_with("binlog_") ||
         variable.starts_with("gtid_") || variable.ends_with("storage_engine");
}

constexpr std::size_t kMaxTrackedVariables = 1000;
constexpr std::size_t kMaxTrackedValueSize = 2000;

/// Reads `@a`, `@@a`, `@@SESSION.a`, `SESSION a` or `a`, and advances `index` to its last token.
std::string read_variable(const Tokens& tokens, std::size_t& index) {
  if (tokens.is(index, {"@"}) && !tokens.is(index + 1, {"@"}))
    return "@" + to_lower(tokens[++index].value);
  index = tokens.skip(index, {"@", ".", "SESSION", "LOCAL"});
  return to_lower(tokens[index].value);
}

}  // namespace

std::vector<std::string> remove_unsafe_assignments(Tokens& tokens) {
  std::vector<std::string> removed;
  bool global_by_default = false;  // A scope keyword also applies to later assignments.
  for (std::size_t item = 1; item < tokens.size(); item = tokens.end_of_item(item) + 1) {
    const bool user_variable = tokens.is(item, {"@"}) && !tokens.is(item + 1, {"@"});
    if (user_variable) continue;
    if (tokens.is(item, {"GLOBAL", "SESSION", "LOCAL"}))
      global_by_default = tokens.is(item, {"GLOBAL"});
    const bool global =
        tokens.is(item, {"@"}) ? tokens.is(item + 2, {"GLOBAL"}) : global_by_default;
    const std::size_t name = tokens.skip(item, {"@", ".", "GLOBAL", "SESSION", "LOCAL"});
    const std::string variable = to_lower(tokens[name].value);
    const bool unsafe = global || affects_replication(variable);
    if (unsafe) removed.push_back(variable);
    if (unsafe || variable == "autocommit")
      tokens.replace(item, tokens.end_of_item(item) - 1, "@skipped=0");
  }
  return removed;
}

DialectTracker::DialectTracker(Server server)
    : server_(std::move(server)),
      values_{{"sql_mode", server_.sql_mode}, {"character_set_client", "utf8mb4"}},
      dialect_(Dialect::of(server_.version, server_.sql_mode, "utf8mb4")) {}

void DialectTracker::on_set(const Tokens& tokens) {
  std::map<std::string, std::string> assigned;  // All expressions see the previous values.
  for (std::size_t item = 1; item < tokens.size(); item = tokens.end_of_item(item) + 1) {
    if (tokens.is(item, {"GLOBAL"})) break;
    if (tokens.is(item, {"NAMES", "CHARSET", "CHARACTER"})) {
      assigned["character_set_client"] = tokens[tokens.skip(item + 1, {"SET"})].value;
      continue;
    }
    std::size_t name = item;
    const std::string variable = read_variable(tokens, name);
    if (values_.contains(variable) ||
        (variable.starts_with('@') && values_.size() + assigned.size() < kMaxTrackedVariables))
      assigned[variable] = evaluate(tokens, tokens.skip(name + 1, {":", "="}), variable);
  }
  for (auto& [variable, value] : assigned) values_[variable] = std::move(value);
  dialect_ = Dialect::of(server_.version, values_["sql_mode"], values_["character_set_client"]);
}

/// Takes any expression for the concatenation of its operands.
std::string DialectTracker::evaluate(const Tokens& tokens, std::size_t begin,
                                     const std::string& variable) const {
  if (tokens.is(begin, {"DEFAULT"})) return variable == "sql_mode" ? server_.sql_mode : "";
  const std::size_t end = tokens.end_of_item(begin);
  std::string value;
  for (std::size_t i = begin; i < end && value.size() < kMaxTrackedValueSize; ++i) {
    if (tokens.is(i, {"@"})) {
      const auto found = values_.find(read_variable(tokens, i));
      if (found != values_.end()) value += found->second;
    } else if (tokens[i].quote != 0 || end == begin + 1) {
      value += tokens[i].value.substr(0, kMaxTrackedValueSize);
    }
  }
  return value;
}

}  // namespace skep::coordinator::dump
