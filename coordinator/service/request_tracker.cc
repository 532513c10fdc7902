#include "coordinator/service/request_tracker.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/json.h"
#include "common/json_codec.h"
#include "common/strings.h"
#include "coordinator/api/control/change_lock.h"
#include "coordinator/api/control/request_text.h"
#include "coordinator/api/control/view_codec.h"

namespace skep::coordinator {

RequestTracker::RequestTracker(const Facts& facts) {
  last_number_ = facts.get(fact::kRequestNumber);
  auto params = decode_change_request(facts.get(fact::kSubmittedRequest).text);
  if (!params || last_number_ == 0) return;
  const auto holder = parse_json(facts.get(fact::kRequestHolder).text);
  current_ = SubmittedRequest{.number = last_number_,
                              .params = std::move(*params),
                              .holder = holder ? decode_holder(*holder) : LockHolder{}};
}

Result<FactUpdates> RequestTracker::prepare(const ChangeRequest& params, const LockHolder& holder) {
  if (current_) return Error{Code::Unavailable, "another request is in progress"};
  prepared_ = SubmittedRequest{.number = last_number_ + 1, .params = params, .holder = holder};
  prepared_->holder.command = command_name(params.request);
  return FactUpdates{
      {fact::kRequestNumber, prepared_->number},
      {fact::kSubmittedRequest, JsonObject{encode_change_request(params)}},
      {fact::kRequestHolder, JsonObject{dump_json(encode_holder(prepared_->holder))}}};
}

void RequestTracker::commit(bool persisted) {
  if (persisted) {
    last_number_ = prepared_->number;
    current_ = std::move(prepared_);
    interrupted_ = false;
    view_.reset();
    outcomes_.erase(outcomes_.begin(), outcomes_.lower_bound(last_number_ - 1));
  }
  prepared_.reset();
}

void RequestTracker::interrupt(std::uint64_t number) {
  if (current_ && current_->number == number) interrupted_ = true;
}

FactUpdates RequestTracker::finish(RequestOutcome outcome) {
  current_.reset();
  interrupted_ = false;
  view_.reset();
  outcomes_[last_number_] = std::move(outcome);
  return {{fact::kSubmittedRequest, kUnset}, {fact::kRequestHolder, kUnset}};
}

Json RequestTracker::progress(std::uint64_t number) const {
  Json document = Json::object();
  const bool running = current_ && current_->number == number;
  const bool finished = outcomes_.contains(number);
  if (!running && !finished) {
    return {{"error", "the service has no result for request " + std::to_string(number)}};
  }
  document["finished"] = finished;
  const std::optional<View>& view = finished ? outcomes_.at(number).view : view_;
  if (view) document["view"] = encode_view(*view);
  if (!finished) return document;
  const RequestOutcome& outcome = outcomes_.at(number);
  if (outcome.error) document["failed"] = encode_json(*outcome.error);
  document["last_stopped"] = outcome.last_stopped;
  return document;
}

Result<std::string> abandon_request(Ledger& ledger) {
  RequestTracker tracker(ledger.facts());
  if (tracker.current() == nullptr) return std::string{};
  // Dropping the request does not end an operation, so there is nothing to report for one.
  const bool operates = tracker.current()->params.request.kind() == RunKind::Operate;
  std::string command = operates ? "" : tracker.current()->holder.command;
  RETURN_IF_ERROR(ledger.put(tracker.finish({})));
  return command;
}

Result<RequestProgress> decode_progress(const Json& document) {
  if (!json_at(document, "error").is_null())
    return Error{Code::NotFound, json_string(document, "error")};
  RequestProgress progress{.finished = json_bool(document, "finished")};
  if (document.contains("view")) {
    ASSIGN_OR_RETURN(progress.view, decode_view(json_at(document, "view")));
  }
  if (!progress.finished) return progress;
  progress.outcome.view = progress.view;
  progress.outcome.last_stopped = json_string(document, "last_stopped");
  if (document.contains("failed")) {
    ASSIGN_OR_RETURN(progress.outcome.error,
                     decode_json<std::optional<Error>>(json_at(document, "failed")));
  }
  return progress;
}

}  // namespace skep::coordinator
