// What lies in the database's folder, and what runs on it.

#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "agent/clients/database.h"
#include "agent/datadir/reversal.h"
#include "agent/effects/effect.h"
#include "common/result.h"

namespace skep::agent::census {

/// A position that was found and kept: it stays true until a member starts here.
struct KeptPosition {
  std::uint64_t round = 0;
  database::Position position;
};

struct Facts {
  bool empty = true;            // nothing but lost+found
  bool transfer_cut = false;    // sst_in_progress, and what was there before is gone
  bool transfer_asked = false;  // sst_in_progress, and it may not have begun: a recovery tells
  bool was_whole = false;       // when the member started (database.h)
  bool gave_up = false;         // it asked, was not ahead of its group, and no copy came
  bool first_seed_cut = false;  // a first seed began here and was never confirmed
  bool of_no_member = false;    // its data are a backup, or the like (database.h)
  bool unsure = false;          // it ended in a schema change (database.h)
  std::optional<database::SavedState> saved;
  std::optional<database::Ahead> ahead;       // as kept beside the data
  std::optional<datadir::Reversal> reversed;  // Until it is recorded.
  std::optional<docker::Container> member;
  std::optional<docker::Container> recovery;
  std::vector<std::string> recovery_log;
  std::optional<std::int64_t> recovered_ago;  // seconds since that ended
  std::optional<KeptPosition> kept;
  std::optional<std::string> config;
  std::optional<std::uint64_t> token_epoch;  // of a token that no member took

  bool running() const { return member && member->running(); }
  /// A directory that a position can be recovered from.
  bool has_state() const;
};

std::vector<Effect> looks(const protocol::NodeSpec& spec);
Result<Facts> read(const protocol::NodeSpec& spec, std::span<const Answer> seen);

/// "ROUND UUID:SEQNO\n".
std::string to_text(const KeptPosition& kept);

}  // namespace skep::agent::census
