#include "coordinator/api/control/request_text.h"

#include <pwd.h>

#include <algorithm>
#include <limits>
#include <nlohmann/json.hpp>

#include "common/files.h"
#include "common/strings.h"

namespace skep::coordinator {
namespace {

/// Enough to recognize the change of an ALTER TABLE.
constexpr std::size_t kMaxLoggedValueBytes = 300;

struct CommandName {
  std::string operator()(const UpRequest& up) const {
    return up.rebuild ? "rebuild" : up.resume.empty() ? "up" : "resume";
  }
  std::string operator()(const DownRequest&) const { return "down"; }
  std::string operator()(const RecoverRequest&) const { return "recover"; }
  std::string operator()(const PauseRequest&) const { return "pause"; }
  std::string operator()(const OperateRequest& operate) const {
    if (operate.abort_operation) return "operation abort";
    const std::optional<OperationParams>& params = operate.operation;
    if (!params) return "operation resume";
    if (std::holds_alternative<RemoveParams>(*params)) return "machine cancel";
    if (std::holds_alternative<GiveDiskParams>(*params)) return "disk give";
    if (std::holds_alternative<AddReplicaParams>(*params)) return "replica add";
    if (std::holds_alternative<RemoveReplicaParams>(*params)) return "replica remove";
    if (std::holds_alternative<RotatePasswordParams>(*params)) return "credentials";
    std::string kind(operation_kind(*params));
    std::ranges::replace(kind, '_', ' ');  // Such as "replica_switch".
    return kind;
  }
  std::string operator()(const RecordRequest& record) const {
    if (record.live_import) return "import";
    if (record.promote_to != 0) return "promote";
    return record.data_check.empty() ? "acknowledge" : "verify --data";
  }
  std::string operator()(const CommandRequest&) const { return "operation"; }
  std::string operator()(const ObserveRequest&) const { return "status"; }
  std::string operator()(const WatchRequest&) const { return "serve"; }
};

/// A command repeats these while it works, and they only continue or end that work.
bool is_bookkeeping(const Request& request) {
  const auto* command = std::get_if<CommandRequest>(&request);
  return (command != nullptr && !command->start) ||
         !request.options<RecordRequest>().data_check.empty();
}

/// Returns the user whose login has started the process. sudo and su do not change it.
std::optional<std::uint32_t> login_uid(int pid) {
  const auto text = read_file("/proc/" + std::to_string(pid) + "/loginuid");
  const auto uid = text && *text ? parse_integer<std::uint32_t>(**text) : std::nullopt;
  return uid == std::numeric_limits<std::uint32_t>::max() ? std::nullopt : uid;
}

}  // namespace

std::string command_name(const Request& request) {
  return "skep " + std::visit(CommandName{}, request);
}

std::map<std::string, std::string> requested_fields(const Request& request) {
  Json members = encode_request(request);
  // An operation is an object with one key, its kind.
  const Json operation = json_at(members, "operation");
  for (const Json& params : operation) members.update(params);
  for (const char* key : {"kind", "operation", "token", "server", "from", "to"}) members.erase(key);
  if (request.options<UpRequest>().until == protocol::Stage::Serving) members.erase("until");

  std::map<std::string, std::string> requested;
  for (const auto& [key, value] : members.items()) {
    const bool is_unset = value.empty() || value == false || value == Json("");
    if (!is_unset) requested[key] = truncated(dump_json(value), kMaxLoggedValueBytes);
  }
  return requested;
}

std::string user_name(std::uint32_t uid) {
  const passwd* entry = ::getpwuid(uid);
  return entry != nullptr ? entry->pw_name : std::to_string(uid);
}

std::string describe_peer(const Peer& peer) {
  const std::uint32_t login = peer.uid == 0 ? login_uid(peer.pid).value_or(0) : 0;
  return user_name(peer.uid) + (login == 0 ? "" : " (logged in as " + user_name(login) + ")");
}

std::optional<LedgerEvent> request_event(const Request& request, const Peer& peer, Utc now) {
  if (is_bookkeeping(request)) return std::nullopt;
  std::vector<std::string> details;
  for (const auto& [key, value] : requested_fields(request)) details.push_back(key + "=" + value);
  return LedgerEvent{.at = now,
                     .kind = EventKind::RequestAccepted,
                     .message = describe_peer(peer) + " requested `" + command_name(request) + "`" +
                                (details.empty() ? "" : ": " + join(details, " "))};
}

}  // namespace skep::coordinator
