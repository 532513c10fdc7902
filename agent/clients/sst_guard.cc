#include "agent/clients/sst_guard.h"

#include <algorithm>

#include "common/strings.h"

namespace skep::agent::database {

Result<void> check_sst_method(std::string_view method, bool can_encrypt_rsync) {
  if (method == "mariabackup" || (method == "rsync" && can_encrypt_rsync)) return {};
  return Error{Code::Refused, "refusing an SST by " + std::string(method) +
                                  ", which might not be encrypted; use mariabackup"};
}

Result<std::vector<std::string>> guard_sst(std::vector<std::string> arguments,
                                           std::string_view series, bool keeps_data) {
  const auto value_of = [&](std::string_view option) {
    const auto found = std::ranges::find(arguments, option);
    return found == arguments.end() ? found : found + 1;
  };
  const auto role = value_of("--role");
  const auto address = value_of("--address");
  if (role == arguments.end() || address == arguments.end())
    return Error{Code::Invalid, "the SST script needs --role and --address"};

  // An address is HOST[:PORT][/MODULE/...]. The script passes the module on without using it.
  const std::string prefix = "/mariadb-";
  const std::string_view ist_only = "-ist-only";
  if (*role == "joiner") {
    if (!contains(*address, ":")) address->append(":4444");
    address->append(prefix).append(series).append(keeps_data ? ist_only : "");
    arguments.insert(arguments.begin(),
                     {"--defaults-group-suffix", std::string(kJoinerGroupSuffix)});
    return arguments;
  }
  const std::string joiner = text_between(*address, prefix, "/");
  if (joiner == series || contains(arguments, "--bypass")) return arguments;
  if (joiner.ends_with(ist_only))
    return Error{Code::Refused, "refusing an SST to a joiner that must set its data aside first"};
  return Error{Code::Refused, "refusing an SST from MariaDB " + std::string(series) + " to " +
                                  (joiner.empty() ? "an unknown release series" : joiner)};
}

}  // namespace skep::agent::database
