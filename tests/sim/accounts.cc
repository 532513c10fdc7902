#include "tests/sim/accounts.h"

#include <algorithm>

#include "tests/sim/recorder.h"

namespace skep::sim {

using namespace coordinator;

namespace {

Secret simulated_password_hash(std::uint64_t version) {
  return Secret("*" + std::string(kSecretMark) + std::to_string(version));
}

}  // namespace

void add_application(Config& config, const std::string& name) {
  protocol::AccountsSpec& spec = config.accounts.spec;
  spec.databases.push_back({.name = name});
  spec.users.push_back({.name = name, .grants = {{{protocol::kAllPrivileges}, name, "*"}}});
  spec.init_scripts.push_back({.name = name, .checksum = name, .parts = {Secret("DO 1;")}});
}

void load_passwords(Config& config, const Facts& facts, const Request& request) {
  std::vector<OperationParams> pending;
  for (const Operation& each : facts.get(fact::kOperations)) pending.push_back(each.params);
  if (const auto* rotation = request.operation<RotatePasswordParams>())
    pending.emplace_back(*rotation);
  for (protocol::UserSpec& user : config.accounts.spec.users) {
    std::uint64_t version = facts.get(fact::kPasswordVersion.of(user.name));
    for (const OperationParams& params : pending) {
      const auto* rotation = std::get_if<RotatePasswordParams>(&params);
      if (rotation != nullptr && rotation->user == user.name) version = rotation->version;
    }
    user.password_hash = simulated_password_hash(version);
    config.accounts.password_ids[user.name] = "password " + std::to_string(version);
  }
}

std::string describe_account_mismatch(const Config& config, const Facts& facts,
                                      const fakes::FakeAccounts& actual) {
  for (const protocol::UserSpec& user : config.accounts.spec.users) {
    const std::string& name = user.name;
    const auto account = actual.state.accounts.find({name, "%"});
    if (account == actual.state.accounts.end() || !actual.state.databases.contains(name))
      return "the user or database " + name + " is missing. ";
    if (account->second.authentication.hash !=
        simulated_password_hash(facts.get(fact::kPasswordVersion.of(name))))
      return "the user " + name + " has the wrong password. ";
    if (std::ranges::count(actual.scripts_started, name) != 1)
      return "the init script " + name + " did not run exactly once. ";
  }
  return "";
}

}  // namespace skep::sim
