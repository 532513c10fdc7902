#include "coordinator/api/control/question.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <optional>

#include "common/json.h"
#include "common/json_codec.h"
#include "coordinator/api/control/limits.h"
#include "coordinator/model/ledger.h"
#include "protocol/fields.h"

namespace skep::coordinator {

/// The members that a client may set. `aim` is handled separately, because not all are allowed.
template <protocol::Is<Request> M, typename F>
void fields(M& m, F&& f) {
  f("until", m.until);
  f("purge", m.purge);
  f("wipe_data", m.wipe_data);
  f("lose_after", m.lose_after);
  f("missing", m.missing);
  f("confirmed_off", m.surely_off);
  f("pause", m.pause);
  f("resume", m.resume);
}

namespace {

struct AimName {
  Aim aim;
  std::string_view name;
};
/// The aims that others may ask for.
constexpr std::array kAims{AimName{Aim::Up, "up"}, AimName{Aim::Down, "down"},
                           AimName{Aim::Recover, "recover"}, AimName{Aim::Pause, "pause"}};

Json document_of(const AskChange& change) {
  const auto* aim = std::ranges::find(kAims, change.request.aim, &AimName::aim);
  Json document = encode_json(change.request);
  document["operation"] = aim == kAims.end() ? std::string_view{} : aim->name;
  document["approved_orders"] = encode_json(change.agreed);
  document["config_sha256"] = change.yaml;
  return document;
}

Result<AskChange> change_of(const Json& document) {
  const auto* aim = std::ranges::find(kAims, json_string(document, "operation"), &AimName::name);
  if (aim == kAims.end() || !document.contains("until")) {
    return Error{Code::Invalid, "the request must name a known operation and a target stage"};
  }
  auto request = decode_json<Request>(document);
  if (!request) return std::move(request).error();
  request->aim = aim->aim;
  // Anything other than a map from node names to order digests approves no order.
  const auto approved = decode_json<softlayer::Agreement>(json_at(document, "approved_orders"));
  return AskChange{.request = std::move(*request),
                   .agreed = approved.value_or(softlayer::Agreement{}),
                   .yaml = json_string(document, "config_sha256")};
}

Result<std::uint64_t> number_of(const Json& document) {
  const std::int64_t number = json_int(document, "number");
  if (number < 1) return Error{Code::Invalid, "a change has a number from 1 on"};
  return static_cast<std::uint64_t>(number);
}

}  // namespace

std::string encode(const Question& asked) {
  struct Encode {
    Json operator()(const AskView&) const { return {{"method", "view"}}; }
    Json operator()(const AskToGiveWay&) const { return {{"method", "yield"}}; }
    Json operator()(const AskEvents& one) const {
      return {{"method", "events"}, {"node", one.node.value}, {"last", one.last}};
    }
    Json operator()(const AskChange& one) const {
      return {{"method", "change"}, {"request", document_of(one)}};
    }
    Json operator()(const AskProgress& one) const {
      return {{"method", "progress"}, {"number", one.number}};
    }
    Json operator()(const AskInterrupt& one) const {
      return {{"method", "interrupt"}, {"number", one.number}};
    }
  };
  return dump_json(std::visit(Encode{}, asked));
}

Result<Question> decode_question(std::string_view line) {
  if (line.size() > kQuestionMax.count) return Error{Code::Invalid, "the question is too long"};
  auto document = parse_json(line);
  if (!document) return std::move(document).error();
  const std::string ask = json_string(*document, "method");
  if (ask == "view") return AskView{};
  if (ask == "yield") return AskToGiveWay{};
  if (ask == "events") {
    const auto last = std::clamp<std::int64_t>(json_int(*document, "last"), 1,
                                               static_cast<std::int64_t>(kEventsShownMost));
    return AskEvents{NodeId(json_string(*document, "node")), static_cast<std::size_t>(last)};
  }
  if (ask == "change") {
    auto change = change_of(json_at(*document, "request"));
    if (!change) return std::move(change).error();
    return std::move(*change);
  }
  if (ask == "progress" || ask == "interrupt") {
    auto number = number_of(*document);
    if (!number) return std::move(number).error();
    if (ask == "progress") return AskProgress{*number};
    return AskInterrupt{*number};
  }
  return Error{Code::NotFound, "not known here: " + ask};
}

std::string encode_change(const AskChange& change) {
  return dump_json(document_of(change));
}

Result<AskChange> decode_change(std::string_view text) {
  auto document = parse_json(text);
  if (!document) return std::move(document).error();
  return change_of(*document);
}

}  // namespace skep::coordinator
