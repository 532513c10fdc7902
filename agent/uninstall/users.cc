// Removes the service users and their groups.

#include "agent/reconcilers/host/users/facts.h"
#include "agent/uninstall/steps.h"

namespace skep::agent::uninstall {

void remove_service_users(Host& host) {
  for (const ServiceUser& user : kServiceUsers) {
    const auto is_listed_in = [&](const char* path) {
      return users::has_entry(users::parse_entries(host.read(path).value_or("")), user);
    };
    const std::string name(user.name);
    if (is_listed_in("/etc/passwd")) host.run("remove the user " + name, {"userdel", name});
    // On most systems, userdel has removed the group too.
    if (is_listed_in("/etc/group")) host.run("remove the group " + name, {"groupdel", name});
  }
}

}  // namespace skep::agent::uninstall
