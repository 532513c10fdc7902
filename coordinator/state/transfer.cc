#include "coordinator/state/transfer.h"

#include <fmt/format.h>

#include <filesystem>
#include <system_error>

#include "common/files.h"
#include "common/reasons/commands.h"
#include "common/sha256.h"
#include "coordinator/model/ledger/ledger.h"
#include "coordinator/policy/standby/revision.h"
#include "coordinator/policy/standby/takeover.h"
#include "coordinator/state/state_file.h"

namespace skep::coordinator {
namespace {

namespace fs = std::filesystem;

/// Adds the exportable files in `directory` and its immediate subdirectories to `state`.
Result<void> collect_files(const std::string& directory, const std::string& prefix,
                           StateFile& state) {
  ASSIGN_OR_RETURN(const auto names, list_directory(directory + "/" + prefix));
  if (!names) return {};
  for (const std::string& name : *names) {
    const std::string path = prefix + name;
    std::error_code error;
    if (prefix.empty() && fs::is_directory(directory + "/" + path, error)) {
      RETURN_IF_ERROR(collect_files(directory, path + "/", state));
    }
    if (!is_exportable_path(path)) continue;
    ASSIGN_OR_RETURN(auto text, read_file(directory + "/" + path, kMaxExportedFileSize));
    if (text) state.files[path] = std::move(*text);
  }
  return {};
}

Result<void> write_ledger(Ledger& ledger, const StateFile& state) {
  RETURN_IF_ERROR(ledger.put(state.facts.to_updates()));
  for (const Intent& intent : state.intents) {
    ASSIGN_OR_RETURN(auto id, ledger.begin(intent));
    if (intent.state == IntentState::Open) continue;
    RETURN_IF_ERROR(ledger.end(id, intent.state, intent.outcome));
  }
  for (const LedgerEvent& event : state.events) {
    RETURN_IF_ERROR(ledger.record(event));
  }
  return {};
}

}  // namespace

Result<StateFile> export_state(const std::string& directory, const std::string& cluster,
                               const Ledger& ledger, Utc now, std::size_t max_events) {
  StateFile state{.cluster = cluster,
                  .at = now,
                  .facts = ledger.facts(),
                  .intents = ledger.intents(),
                  .events = ledger.events({}, max_events)};
  RETURN_IF_ERROR(collect_files(directory, "", state));
  return state;
}

Result<void> write_state_files(const std::string& directory, const StateFile& state) {
  for (const auto& [path, text] : state.files) {
    if (const auto old = read_file(directory + "/" + path); old && *old == text) continue;
    RETURN_IF_ERROR(make_directory(fs::path(directory + "/" + path).parent_path().string(), 0700));
    // The service's group compares skep.yaml with applied.yaml. All other files are secret.
    const std::uint32_t mode = path.starts_with("applied.") ? 0640 : 0600;
    RETURN_IF_ERROR(replace_file(directory + "/" + path, text, mode));
  }
  return {};
}

std::string lasting_digest(StateFile state) {
  FactUpdates transient;
  for (const FactUpdate& fact : state.facts.to_updates()) {
    if (!is_lasting(fact.id)) transient.add({fact.id, fact.subject, kUnset});
  }
  state.facts.apply(transient);
  state.events.clear();
  state.at = {};
  return sha256(encode(state));
}

Result<Term> import_state(const std::string& directory, const StateFile& state, Random& random,
                          const FactUpdates& changes) {
  const std::string ledger_path = directory + "/ledger.db";
  std::error_code error;
  if (fs::exists(ledger_path, error)) {
    return Error{Code::Refused,
                 directory +
                     " already contains a ledger, so nothing was changed. To replace it, move " +
                     ledger_path + "* elsewhere and retry",
                 Reason::LedgerExists};
  }
  Term term = state.facts.get(fact::kTerm);
  if (term == 0)
    return Error{Code::Invalid, "the export is incomplete: it has no term (ownership counter)"};
  ++term;
  RETURN_IF_ERROR(write_state_files(directory, state));
  const std::string temporary = ledger_path + ".new";
  for (const char* suffix : {"", "-wal", "-shm"}) fs::remove(temporary + suffix, error);
  {
    ASSIGN_OR_RETURN(auto ledger, open_sqlite_ledger(temporary));
    StateFile imported = state;
    imported.facts.apply({{fact::kTerm, term},
                          {fact::kInstanceId, InstanceId(fmt::format("{:016x}", random.next()))}});
    // An operation that was running during the export must not resume here.
    imported.facts.apply({{fact::kSubmittedRequest, kUnset}, {fact::kRequestHolder, kUnset}});
    // The exported alerts may be long resolved, and would suppress new ones.
    for (const auto& [key, alert] : state.facts.all(fact::kActiveAlert)) {
      imported.facts.apply({{fact::kActiveAlert.of(key), kUnset}});
    }
    // Whoever imports a standby's state by hand means to manage the cluster.
    imported.facts.apply(promotion_facts(imported.facts, term));
    imported.facts.apply(changes);
    term = imported.facts.get(fact::kTerm);
    RETURN_IF_ERROR(write_ledger(*ledger, imported));
  }
  // SQLite would apply the WAL of a lost ledger to the new one.
  for (const char* suffix : {"-wal", "-shm"}) {
    RETURN_IF_ERROR(remove_file(ledger_path + suffix));
  }
  // Closing the ledger checkpointed its WAL, so only one file has to be renamed.
  fs::rename(temporary, ledger_path, error);
  if (error) return Error{Code::Unavailable, ledger_path + ": " + error.message()};
  return term;
}

}  // namespace skep::coordinator
