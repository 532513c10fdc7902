#include "agent/core/persistent_state.h"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "agent/clients/json.h"

namespace skep::agent {

std::string write_kept(const protocol::Kept& kept) {
  nlohmann::json object;
  object["cluster"] = kept.cluster.value;
  object["term"] = kept.term;
  object["instance"] = kept.instance.value;
  object["goal"] = kept.goal;
  object["epoch"] = kept.epoch;
  object["begun"] = kept.begun;
  object["state_uuid"] = kept.state_uuid;
  object["highest_seqno"] = kept.highest_seqno;
  object["lowered_in"] = kept.lowered_in;
  object["recover_round"] = kept.recover_round;
  object["knows_of_made"] = true;
  return object.dump(1, ' ', false, nlohmann::json::error_handler_t::replace) + "\n";
}

Result<protocol::Kept> read_kept(std::string_view from) {
  const JsonDocument document(from);
  const Json object = document.root();
  if (!object.is_object()) return Error{Code::Corrupt, "kept: not a JSON object"};
  std::optional<Error> wrong;
  const auto number = [&](const char* key, std::int64_t least) {
    const Json found = object[key];
    const std::int64_t value = found.number().value_or(least - 1);
    if (!found.is_there() || value >= least) return std::max(value, least);
    wrong = Error{Code::Corrupt, std::string("kept: ") + key + ": not a number that fits here"};
    return least;
  };
  const auto counter = [&](const char* key) { return static_cast<std::uint64_t>(number(key, 0)); };
  protocol::Kept kept{.cluster = ClusterId(object["cluster"].text()),
                      .term = counter("term"),
                      .instance = InstanceId(object["instance"].text()),
                      .goal = counter("goal"),
                      .epoch = counter("epoch"),
                      .begun = counter("begun"),
                      .state_uuid = object["state_uuid"].text(),
                      .highest_seqno = number("highest_seqno", -1),
                      .lowered_in = counter("lowered_in"),
                      .recover_round = counter("recover_round")};
  if (wrong) return *std::move(wrong);
  if (kept.cluster.empty() && (kept.term > 0 || kept.epoch > 0)) {
    return Error{Code::Corrupt, "kept: a term or an epoch without a cluster"};
  }
  return kept;
}

bool knows_of_made(std::string_view text) {
  const JsonDocument document(text);
  return document.root()["knows_of_made"].flag().value_or(false);
}

}  // namespace skep::agent
