#include "coordinator/api/control/permissions.h"

#include <nlohmann/json.hpp>
#include <optional>

#include "common/explanation.h"
#include "common/reasons/commands.h"
#include "common/strings.h"
#include "coordinator/api/control/request_text.h"
#include "protocol/options/member_options.h"

namespace skep::coordinator {
namespace {

// The two visitors copy the fields that a member may set, and leave the others at their defaults.
// A request is permitted if it equals its copy, so a new field needs root until it is added here.

struct PermittedParams {
  using Copy = std::optional<OperationParams>;
  Copy operator()(const RestartParams& restart) const {
    return RestartParams{.nodes = restart.nodes,
                         .reboot = restart.reboot,
                         .update_packages = restart.update_packages};
  }
  Copy operator()(const SwitchoverParams& switchover) const {
    return SwitchoverParams{.node = switchover.node};
  }
  Copy operator()(const EjectParams& eject) const {
    return EjectParams{.node = eject.node, .duration = eject.duration};
  }
  Copy operator()(const auto& /*only_for_root*/) const { return std::nullopt; }
};

struct PermittedRequest {
  using Copy = std::optional<Request>;
  /// It applies the service's own skep.yaml, which only root can edit.
  Copy operator()(const UpRequest& up) const {
    return UpRequest{.until = up.until, .resume = up.resume, .keeps_config = up.keeps_config};
  }
  Copy operator()(const DownRequest&) const { return DownRequest{}; }
  /// With all nodes present, a recovery loses nothing.
  Copy operator()(const RecoverRequest&) const { return RecoverRequest{}; }
  Copy operator()(const PauseRequest& pause) const { return PauseRequest{.nodes = pause.nodes}; }
  Copy operator()(const OperateRequest& operate) const {
    OperateRequest copy{.abort_operation = operate.abort_operation,
                        .token = operate.token,
                        .detach = operate.detach};
    if (!operate.operation) return copy;
    copy.operation = std::visit(PermittedParams{}, *operate.operation);
    return copy.operation ? Copy(copy) : std::nullopt;
  }
  Copy operator()(const auto& /*only_for_root*/) const { return std::nullopt; }
};

Error needs_root(const std::string& action) {
  return refusal(Reason::RootRequired, "only root may " + action + ". Nothing was changed",
                 {.fix = {"Run this command with sudo."}});
}

Result<void> authorize_fields(const Request& request) {
  const std::optional<Request> permitted = std::visit(PermittedRequest{}, request);
  if (permitted == request) return {};
  const std::string action = "run `" + command_name(request) + "`";
  if (!permitted) return needs_root(action);
  std::vector<std::string> excess;
  const auto permitted_fields = requested_fields(*permitted);
  for (const auto& [key, value] : requested_fields(request)) {
    if (!permitted_fields.contains(key)) excess.push_back(key);
  }
  return needs_root(excess.empty() ? action : action + " with " + join(excess, ", "));
}

/// An abort can destroy a new machine or undo root's settings. A member may therefore abort and
/// resume only the kinds of operation that a member may start.
Result<void> authorize_steering(const Facts& facts, const std::string& verb) {
  const std::vector<Operation>& unfinished = facts.get(fact::kOperations);
  if (unfinished.empty() || std::visit(PermittedParams{}, unfinished.back().params)) return {};
  return needs_root(verb + " operation " + std::to_string(unfinished.back().id) + " (" +
                    unfinished.back().title + ")");
}

/// It has no default case, so a new method does not compile until it is listed.
struct MemberRights {
  const Facts& facts;
  bool owns_current_change;

  Result<void> operator()(const ViewRequest&) const { return {}; }
  Result<void> operator()(const EventsRequest&) const { return {}; }
  Result<void> operator()(const ProgressRequest&) const { return {}; }
  /// The console is read-only.
  Result<void> operator()(const ConsoleRequest&) const { return {}; }
  Result<void> operator()(const YieldRequest&) const { return needs_root("stop the coordinator"); }
  Result<void> operator()(const InterruptRequest&) const {
    return owns_current_change ? Result<void>{} : needs_root("interrupt another user's command");
  }
  Result<void> operator()(const HandOverRequest& hand_over) const {
    return authorize_abort(hand_over.operation);
  }
  Result<void> operator()(const ChangeRequest& change) const {
    RETURN_IF_ERROR(authorize_fields(change.request));
    const auto* operate = std::get_if<OperateRequest>(&change.request);
    if (operate == nullptr) return {};
    if (operate->abort_operation) return authorize_abort(*operate->abort_operation);
    return operate->operation ? Result<void>{} : authorize_steering(facts, "resume");
  }

  /// The service may start an operation of its own before it runs the request, and the ID of that
  /// one can be guessed.
  Result<void> authorize_abort(OperationId id) const {
    if (id > facts.get(fact::kLastOperation)) return needs_root("abort a future operation");
    return authorize_steering(facts, "abort");
  }
};

}  // namespace

Result<void> authorize_member(const ControlRequest& request, const Facts& facts,
                              bool owns_current_change) {
  return std::visit(MemberRights{facts, owns_current_change}, request);
}

void hide_secrets_from_member(Json& response) {
  if (!response.is_structured()) return;
  if (json_at(response, "settings").is_array())
    response["settings"] = options::without_secrets(json_strings(response, "settings"));
  for (Json& member : response) hide_secrets_from_member(member);
}

}  // namespace skep::coordinator
