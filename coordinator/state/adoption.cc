#include "coordinator/state/adoption.h"

#include <filesystem>

#include "common/random.h"
#include "coordinator/state/adopted_credentials.h"
#include "coordinator/state/transfer.h"

namespace skep::coordinator {
namespace {

namespace fs = std::filesystem;

/// Whatever is left of the old secrets may be out of date.
Result<void> set_old_keys_aside(const std::string& directory) {
  for (const char* name : {"secrets", "operator", "applied.yaml"}) {
    std::error_code ec;
    const std::string path = directory + "/" + name;
    if (!fs::exists(path, ec)) continue;
    fs::remove_all(path + ".before", ec);
    fs::rename(path, path + ".before", ec);
    if (ec) return Error{Code::Unavailable, path + ": " + ec.message()};
  }
  return {};
}

}  // namespace

Result<Term> create_adopted_ledger(const std::string& directory, StateFile state) {
  state.facts.apply({{fact::kAdoptionPending, true}});
  keep_client_authority(directory, state);
  RETURN_IF_ERROR(set_old_keys_aside(directory));
  SystemRandom random;
  return import_state(directory, state, random);
}

Result<void> complete_adoption(const std::string& directory) {
  ASSIGN_OR_RETURN(const auto ledger, open_sqlite_ledger(directory + "/ledger.db"));
  return ledger->put({{fact::kAdoptionPending, kUnset}});
}

}  // namespace skep::coordinator
