#include "agent/reconcilers/host/users/reconciler.h"

#include <fmt/format.h>

#include <utility>

#include "common/reasons/host.h"

namespace skep::agent::users {
namespace {

/// `kind` is "user" or "group".
Result<void> check_unique(const Entries& entries, const std::string& kind, const NodeId& node) {
  const std::string change_id =
      "skep ssh " + node.value + (kind == "user" ? " -- usermod --uid" : " -- groupmod --gid");
  for (const ServiceUser& own : kServiceUsers) {
    for (const auto& [name, id] : entries) {
      if (id == own.id && name != own.name) {
        return refusal(
            Reason::UserIdInUse,
            fmt::format("the {} {} has the ID {}, which is reserved for {}", kind, name, id,
                        own.name),
            {.cause = "It could read the files and keys of the container that runs under this ID.",
             .fix = {fmt::format("Give it an unused ID: {} NEW_ID {}", change_id, name),
                     "If that fails because the ID is in use, edit the ID with vipw.",
                     "If it comes from LDAP or a similar service, change it there."}});
      }
      if (name == own.name && id != own.id) {
        return refusal(Reason::UserIdInUse,
                       fmt::format("the {} {} has the ID {} instead of {}", kind, name, id, own.id),
                       {.cause = "Skep uses this name to reserve the ID of one of its containers.",
                        .fix = {fmt::format("{} {} {}", change_id, own.id, name)}});
      }
    }
  }
  return {};
}

RunTool add_group(const ServiceUser& user) {
  return {.argv = {"groupadd", "--gid", std::to_string(user.id), std::string(user.name)}};
}

RunTool add_user(const ServiceUser& user) {
  const std::string id = std::to_string(user.id);
  return {.argv = {"useradd", "--uid", id, "--gid", id, "--system", "--no-log-init",
                   "--home-dir=/nonexistent", "--shell=/usr/sbin/nologin", std::string(user.name)}};
}

}  // namespace

Result<Decision> decide(const Facts& facts, const NodeId& node) {
  RETURN_IF_ERROR(check_unique(facts.users, "user", node));
  RETURN_IF_ERROR(check_unique(facts.groups, "group", node));
  std::vector<Effect> steps;
  for (const ServiceUser& user : kServiceUsers) {
    if (!has_entry(facts.groups, user)) steps.emplace_back(add_group(user));
    if (!has_entry(facts.users, user)) steps.emplace_back(add_user(user));
  }
  if (steps.empty()) return Satisfied{};
  return Change{.description = "create the service users",
                .effect = steps.front(),
                .followed_by = std::vector<Effect>(steps.begin() + 1, steps.end())};
}

}  // namespace skep::agent::users
