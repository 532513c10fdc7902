#include "agent/backup/repository/state_spool.h"

#include <unistd.h>

#include <cerrno>
#include <cstdio>

#include "agent/backup/repository/pipe_io.h"
#include "common/explanation.h"
#include "common/files.h"
#include "common/json_codec.h"
#include "common/reasons/backup.h"

namespace skep::backup {
namespace {

/// The file is renamed for its upload, so that a newer state can arrive meanwhile.
constexpr const char* kWaitingState = "/state.waiting";
constexpr const char* kUploadingState = "/state.uploading";

}  // namespace

Result<void> spool_state(const std::string& directory, const protocol::SealedState& state) {
  return replace_file(directory + kWaitingState, dump_json(encode_json(state)), 0600);
}

bool has_spooled_state(const std::string& directory) {
  return ::access((directory + kWaitingState).c_str(), F_OK) == 0 ||
         ::access((directory + kUploadingState).c_str(), F_OK) == 0;
}

Result<void> upload_spooled_state(const std::string& directory, Repository& repository,
                                  const protocol::BackupSettings& settings) {
  const std::string path = directory + kUploadingState;
  if (std::rename((directory + kWaitingState).c_str(), path.c_str()) != 0 && errno != ENOENT) {
    return errno_error(path);
  }
  ASSIGN_OR_RETURN(const auto text, read_file(path, protocol::kMaxSealedStateSize));
  if (!text) return {};
  const auto state = decode_json<protocol::SealedState>(parse_json(*text).value_or(Json()));
  const Claimant claimant = claimant_of(settings);
  if (!state || state->cluster != claimant.cluster) return remove_file(path);

  ASSIGN_OR_RETURN(const auto catalog, repository.catalog());
  ASSIGN_OR_RETURN(const auto claim, decide_claim(catalog, claimant));
  if (claim) return Error{Code::Unavailable, "the backup repository has not been claimed yet"};
  const auto added = repository.add(
      StateRecord{.cluster = state->cluster, .key_id = state->key_id, .time = state->time},
      state->box);
  return added ? remove_file(path) : added.error();
}

Result<protocol::SealedState> fetch_state(Repository& repository, const std::string& key_id,
                                          std::uint64_t skip) {
  ASSIGN_OR_RETURN(const auto catalog, repository.catalog());
  const std::vector<std::string> alternatives{
      "skep state adopt  # rebuilds the state from the nodes instead",
      "skep restore  # without --recovery-key, if the nodes are lost too"};
  if (catalog.states.empty()) {
    return refusal(Reason::StateNotInRepository, "the backup repository contains no saved state",
                   {.fix = alternatives});
  }
  std::optional<Error> unreadable;
  for (std::uint64_t newer = skip; newer < catalog.states.size(); ++newer) {
    const StateRecord& state = catalog.states[catalog.states.size() - 1 - newer];
    if (state.key_id != key_id) continue;
    auto box = repository.read(state, protocol::kMaxSealedStateSize);
    if (box) return protocol::SealedState{state.cluster, key_id, state.time, *box, newer};
    const bool may_pass =
        box.error().code == Code::Unavailable && box.error().reason != Reason::RepositoryFailed;
    if (may_pass) return box.error();
    if (!unreadable) unreadable = box.error();
  }
  if (unreadable) return *unreadable;
  const StateRecord& newest = catalog.states.back();
  return refusal(Reason::RecoveryKeyMismatch, "the saved state needs another recovery key",
                 {.cause = "This key is for another cluster, or has been replaced.",
                  .evidence = {"the state of " + format_rfc3339(newest.time) +
                               " is sealed to key " + newest.key_id + ", not " + key_id},
                  .fix = alternatives});
}

}  // namespace skep::backup
