#include "coordinator/runtime/service/operation_tracker.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/json.h"
#include "common/json_codec.h"
#include "common/strings.h"
#include "coordinator/api/control/lock.h"
#include "coordinator/api/control/view_codec.h"

namespace skep::coordinator {
namespace {

std::string command_of(const Request& request) {
  if (request.aim == Aim::Recover) return "skep recover";
  if (request.aim == Aim::Pause) return "skep pause";
  if (!request.resume.empty()) return "skep resume";
  return request.aim == Aim::Down ? "skep down" : "skep up";
}

}  // namespace

Desk::Desk(const Facts& facts) {
  last_number_ = facts.get(fact::kOperationNumber);
  auto asked = decode_change(facts.get(fact::kOperationRequest).text);
  if (!asked || last_number_ == 0) return;
  const auto holder = parse_json(facts.get(fact::kOperationHolder).text);
  change_ = Change{.number = last_number_,
                   .asked = std::move(*asked),
                   .holder = holder ? decode_holder(*holder) : Holder{}};
}

Result<FactUpdates> Desk::take(const AskChange& asked, const Holder& holder) {
  if (change_) return Error{Code::Unavailable, "another change is under way"};
  asked_ = Change{.number = last_number_ + 1, .asked = asked, .holder = holder};
  asked_->holder.command = command_of(asked.request);
  return FactUpdates{
      {fact::kOperationNumber, asked_->number},
      {fact::kOperationRequest, JsonObject{encode_change(asked)}},
      {fact::kOperationHolder, JsonObject{dump_json(encode_holder(asked_->holder))}}};
}

void Desk::taken(bool synced) {
  if (synced) {
    last_number_ = asked_->number;
    change_ = std::move(asked_);
    interrupted_ = false;
    view_.reset();
    ended_.reset();
  }
  asked_.reset();
}

void Desk::interrupt(std::uint64_t number) {
  if (change_ && change_->number == number) interrupted_ = true;
}

FactUpdates Desk::end(Outcome outcome) {
  change_.reset();
  interrupted_ = false;
  view_.reset();
  ended_ = std::move(outcome);
  return {{fact::kOperationRequest, kUnset}, {fact::kOperationHolder, kUnset}};
}

Json Desk::progress(std::uint64_t number) const {
  Json document = Json::object();
  const bool under_way = change_ && change_->number == number;
  const bool ended = ended_ && number == last_number_ && !under_way;
  if (!under_way && !ended) {
    return {{"error", "the service does not know how change " + std::to_string(number) + " ended"}};
  }
  document["ended"] = ended;
  const std::optional<View>& view = ended ? ended_->view : view_;
  if (view) document["view"] = encode_view(*view);
  if (!ended) return document;
  if (ended_->error) document["failed"] = encode_json(*ended_->error);
  document["last"] = ended_->last;
  return document;
}

Result<std::string> drop_change(Ledger& ledger) {
  Desk desk(ledger.facts());
  if (desk.change() == nullptr) return std::string{};
  std::string command = desk.change()->holder.command;
  if (auto dropped = ledger.put(desk.end({})); !dropped) return std::move(dropped).error();
  return command;
}

Result<Progress> progress_from(const Json& document) {
  if (!json_at(document, "error").is_null())
    return Error{Code::NotFound, json_string(document, "error")};
  Progress progress{.ended = json_bool(document, "ended")};
  if (document.contains("view")) {
    auto view = decode_view(json_at(document, "view"));
    if (!view) return std::move(view).error();
    progress.view = std::move(*view);
  }
  if (!progress.ended) return progress;
  progress.outcome.view = progress.view;
  progress.outcome.last = json_string(document, "last");
  if (document.contains("failed")) {
    auto failure = decode_json<std::optional<Error>>(json_at(document, "failed"));
    if (!failure) return std::move(failure).error();
    progress.outcome.error = std::move(*failure);
  }
  return progress;
}

}  // namespace skep::coordinator
