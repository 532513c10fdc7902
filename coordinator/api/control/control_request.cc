#include "coordinator/api/control/control_request.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <optional>

#include "common/json.h"
#include "common/json_codec.h"
#include "coordinator/api/control/limits.h"
#include "coordinator/model/ledger/ledger.h"
#include "protocol/encoding/fields.h"

namespace skep::coordinator {

// The members that a client may set. A service that was stopped has its last request in the ledger
// in this form, so the keys must stay.

void fields(protocol::Is<UpRequest> auto& m, auto&& f) {
  f("until", m.until);
  f("lose_after", m.lose_after);
  f("resume", m.resume);
  f("rebuild", m.rebuild);
  f("token", m.token);
  f("approved_orders", m.approved_orders);
  f("confirmed_removals", m.confirmed_removals);
  f("backup_confirmed", m.backup_confirmed);
  f("skip_checks", m.skip_checks);
  f("keeps_config", m.keeps_config);
}

void fields(protocol::Is<DownRequest> auto& m, auto&& f) {
  f("purge", m.purge);
  f("wipe_data", m.wipe_data);
}

void fields(protocol::Is<RecoverRequest> auto& m, auto&& f) {
  f("lose_after", m.lose_after);
  f("missing", m.missing);
  f("confirmed_off", m.assume_off);
}

void fields(protocol::Is<PauseRequest> auto& m, auto&& f) {
  f("pause", m.nodes);
}

void fields(protocol::Is<OperateRequest> auto& m, auto&& f) {
  f("operation", m.operation);
  f("abort_operation", m.abort_operation);
  f("detach", m.detach);
  f("token", m.token);
  f("approved_orders", m.approved_orders);
  f("skip_checks", m.skip_checks);
}

void fields(protocol::Is<ImportChange> auto& m, auto&& f) {
  f("id", m.id);
  f("source", m.source);
}

void fields(protocol::Is<RecordRequest> auto& m, auto&& f) {
  f("live_import", m.live_import);
  f("data_check", m.data_check);
  f("stop_data_check", m.stop_data_check);
  f("promote_to", m.promote_to);
}

void fields(protocol::Is<CommandRequest> auto& m, auto&& f) {
  f("start", m.start);
}

namespace {

struct RequestCodec {
  RunKind kind;
  std::string_view name;
  Json (*encode)(const Request&);
  Result<Request> (*decode)(const Json&);
};

template <typename T>
constexpr RequestCodec codec_for(RunKind kind, std::string_view name) {
  return {kind, name, [](const Request& request) { return encode_json(request.options<T>()); },
          [](const Json& document) -> Result<Request> {
            ASSIGN_OR_RETURN(auto options, decode_json<T>(document));
            return Request(std::move(options));
          }};
}

/// The kinds of run that a client may request.
constexpr std::array kRequestCodecs{
    codec_for<UpRequest>(RunKind::Up, "up"),
    codec_for<DownRequest>(RunKind::Down, "down"),
    codec_for<RecoverRequest>(RunKind::Recover, "recover"),
    codec_for<PauseRequest>(RunKind::Pause, "pause"),
    codec_for<OperateRequest>(RunKind::Operate, "operate"),
    codec_for<RecordRequest>(RunKind::Record, "record"),
    codec_for<CommandRequest>(RunKind::Command, "command"),
};

Json change_to_json(const ChangeRequest& change) {
  Json document = encode_request(change.request);
  document["config_sha256"] = change.config_sha256;
  return document;
}

Result<ChangeRequest> change_from_json(const Json& document) {
  const auto* codec =
      std::ranges::find(kRequestCodecs, json_string(document, "kind"), &RequestCodec::name);
  if (codec == kRequestCodecs.end() || !document.contains("until"))
    return Error{Code::Invalid, "the request must name a known kind and a target stage"};
  ChangeRequest change{.config_sha256 = json_string(document, "config_sha256")};
  ASSIGN_OR_RETURN(change.request, codec->decode(document));
  return change;
}

/// `known` is `sent` after decoding and encoding it, which drops what is unknown.
Result<void> check_fields_are_known(const Json& sent, const Json& known) {
  if (!sent.is_object()) return {};
  for (const auto& [key, value] : sent.items()) {
    if (!known.contains(key)) return Error{Code::Invalid, "unknown field " + key};
    RETURN_IF_ERROR(check_fields_are_known(value, known.at(key)));
  }
  return {};
}

Result<std::uint64_t> parse_request_number(const Json& document) {
  const std::int64_t number = json_int(document, "number");
  if (number < 1) return Error{Code::Invalid, "the request number must be positive"};
  return static_cast<std::uint64_t>(number);
}

}  // namespace

std::string encode(const ControlRequest& control_request) {
  struct Encode {
    Json operator()(const ViewRequest&) const { return {{"method", "view"}}; }
    Json operator()(const YieldRequest&) const { return {{"method", "yield"}}; }
    Json operator()(const ConsoleRequest&) const { return {{"method", "console"}}; }
    Json operator()(const EventsRequest& request) const {
      return {{"method", "events"}, {"node", request.node.value}, {"last", request.last}};
    }
    Json operator()(const ChangeRequest& request) const {
      return {{"method", "change"}, {"request", change_to_json(request)}};
    }
    Json operator()(const ProgressRequest& request) const {
      return {{"method", "progress"}, {"number", request.number}};
    }
    Json operator()(const InterruptRequest& request) const {
      return {{"method", "interrupt"}, {"number", request.number}};
    }
    Json operator()(const HandOverRequest& request) const {
      return {{"method", "hand_over"}, {"operation", request.operation}};
    }
  };
  return dump_json(std::visit(Encode{}, control_request));
}

Result<ControlRequest> decode_control_request(std::string_view line) {
  if (line.size() > kMaxControlRequestSize.count)
    return Error{Code::Invalid, "the request is too long"};
  ASSIGN_OR_RETURN(auto document, parse_json(line));
  const std::string method = json_string(document, "method");
  if (method == "view") return ViewRequest{};
  if (method == "yield") return YieldRequest{};
  if (method == "console") return ConsoleRequest{};
  if (method == "hand_over") {
    const std::int64_t id = json_int(document, "operation");
    if (id < 1) return Error{Code::Invalid, "the operation ID must be positive"};
    return HandOverRequest{static_cast<OperationId>(id)};
  }
  if (method == "events") {
    const auto last = std::clamp<std::int64_t>(json_int(document, "last"), 1,
                                               static_cast<std::int64_t>(kMaxEventsPerResponse));
    return EventsRequest{NodeId(json_string(document, "node")), static_cast<std::size_t>(last)};
  }
  if (method == "change") {
    ASSIGN_OR_RETURN(auto change, change_from_json(json_at(document, "request")));
    RETURN_IF_ERROR(check_fields_are_known(json_at(document, "request"), change_to_json(change)));
    return change;
  }
  if (method == "progress" || method == "interrupt") {
    ASSIGN_OR_RETURN(auto number, parse_request_number(document));
    if (method == "progress") return ProgressRequest{number};
    return InterruptRequest{number};
  }
  return Error{Code::NotFound, "unknown method: " + method};
}

Json encode_request(const Request& request) {
  Json document{{"kind", ""}, {"until", "serving"}};
  const auto* codec = std::ranges::find(kRequestCodecs, request.kind(), &RequestCodec::kind);
  if (codec != kRequestCodecs.end()) {
    document["kind"] = codec->name;
    document.update(codec->encode(request));
  }
  return document;
}

std::string encode_change_request(const ChangeRequest& change) {
  return dump_json(change_to_json(change));
}

Result<ChangeRequest> decode_change_request(std::string_view text) {
  ASSIGN_OR_RETURN(auto document, parse_json(text));
  return change_from_json(document);
}

}  // namespace skep::coordinator
