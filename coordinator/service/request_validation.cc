#include "coordinator/service/request_validation.h"

#include <algorithm>
#include <set>

#include "common/explanation.h"
#include "common/reasons/clients.h"
#include "common/reasons/operations.h"
#include "common/strings.h"
#include "coordinator/model/limits.h"
#include "coordinator/model/nodes/roster.h"
#include "coordinator/operations/targets.h"
#include "coordinator/policy/recovery/restore.h"
#include "coordinator/policy/recovery/resync.h"
#include "protocol/mariadb/gtid.h"
#include "protocol/options/member_options.h"

namespace skep::coordinator {
namespace {

constexpr std::size_t kMaxTokenBytes = 64;

Result<void> require_valid(bool valid, const std::string& expectation) {
  if (valid) return {};
  return Error{Code::Invalid, "invalid request: " + expectation};
}

/// Tokens are stored in the ledger, and that of a command is part of a file name.
Result<void> check_token(const std::string& token) {
  const auto is_allowed = [](char c) { return is_letter_digit_or("", c); };
  return require_valid(token.size() <= kMaxTokenBytes && std::ranges::all_of(token, is_allowed),
                       "a token has only letters and digits");
}

Result<void> check_distinct(const std::vector<NodeId>& nodes) {
  const bool distinct = std::set(nodes.begin(), nodes.end()).size() == nodes.size();
  return require_valid(!nodes.empty() && distinct, "name each node once");
}

/// It has no default case, so a new kind of operation does not compile until it is listed. Each
/// operation's plan() looks up the nodes and tables that it names.
struct ParamsValidator {
  const Config& config;
  const View& view;

  Result<void> operator()(const RestartParams&) const { return {}; }
  Result<void> operator()(const ResyncParams&) const { return {}; }
  Result<void> operator()(const RepairParams&) const { return {}; }
  Result<void> operator()(const AlterParams&) const { return {}; }
  Result<void> operator()(const GiveDiskParams&) const { return {}; }
  Result<void> operator()(const AddReplicaParams&) const { return {}; }
  Result<void> operator()(const RemoveReplicaParams&) const { return {}; }
  Result<void> operator()(const SiteSwitchParams&) const { return {}; }
  Result<void> operator()(const SitePromoteParams&) const { return {}; }
  Result<void> operator()(const SiteConfirmParams&) const { return {}; }
  Result<void> operator()(const SiteResumeParams&) const { return {}; }

  Result<void> operator()(const EncryptParams& encrypt) const {
    return check_no_unique_rows(view, encrypt.nodes);
  }

  Result<void> operator()(const ReconfigureParams&) const { return from_skep_yaml(); }
  Result<void> operator()(const UpgradeParams&) const { return from_skep_yaml(); }
  static Result<void> from_skep_yaml() {
    return require_valid(false, "MariaDB's settings come from skep.yaml; run `skep up`");
  }

  Result<void> operator()(const ReplaceParams& replace) const {
    RETURN_IF_ERROR(require_valid(!replace.automatic, "only the service sets `automatic`"));
    RETURN_IF_ERROR(check_distinct(replace.nodes));
    return check_no_unique_rows(view, replace.nodes);
  }
  Result<void> operator()(const RemoveParams& removal) const {
    RETURN_IF_ERROR(check_distinct(removal.nodes));
    return removal.whole_cluster ? Result<void>{} : check_no_unique_rows(view, removal.nodes);
  }
  Result<void> operator()(const SwitchoverParams& switchover) const {
    ASSIGN_OR_RETURN(const NodeId writer, avoid_differing_writer(view, switchover.node));
    if (writer == switchover.node) return {};
    return refusal(Reason::CannotBeWriter, "a member's data differs, so name the new writer",
                   {.fix = {"skep switchover " + writer.value}});
  }
  Result<void> operator()(const EjectParams& eject) const {
    RETURN_IF_ERROR(require_valid(!eject.automatic, "only the service sets `automatic`"));
    return require_valid(eject.duration > Duration{0} && eject.duration <= kMaxEjection,
                         "the time of an ejection is out of range");
  }
  Result<void> operator()(const RotateParams& rotate) const {
    return require_valid(!rotate.finish || rotate.scope == RotationScope::ClientCa,
                         "`finish` applies only to client-ca");
  }
  /// The name becomes part of a path.
  Result<void> operator()(const RotatePasswordParams& rotate) const {
    const auto& users = config.accounts.spec.users;
    return require_valid(std::ranges::count(users, rotate.user, &protocol::UserSpec::name) > 0,
                         "skep.yaml declares no such user");
  }
  Result<void> operator()(const RestoreParams& restore) const {
    for (const std::string& line : restore.server.settings) {
      if (const auto usable = options::check_member_option(line); !usable)
        return require_valid(false,
                             options::printable_option_name(line) + ": " + usable.error().message);
    }
    return {};
  }
  Result<void> operator()(const SiteStopParams& stop) const {
    return require_valid(protocol::parse_gtid(stop.before).has_value(), "`before` is a GTID");
  }
  Result<void> operator()(const CommandParams&) const {
    return require_valid(false, "a command starts its operation with the kind `command`");
  }
};

struct RequestValidator {
  const Config& config;  // With the roster as its nodes.
  const Facts& facts;
  const View& view;

  Result<void> operator()(const UpRequest& up) const {
    RETURN_IF_ERROR(check_token(up.token));
    RETURN_IF_ERROR(require_valid(!up.rebuild || (!up.token.empty() && !up.keeps_config),
                                  "a rebuild has a token, and applies skep.yaml"));
    RETURN_IF_ERROR(check_known(up.resume));
    RETURN_IF_ERROR(check_known(up.confirmed_removals));
    RETURN_IF_ERROR(check_no_unique_rows(view, up.confirmed_removals));
    return check_may_start();
  }
  Result<void> operator()(const DownRequest&) const { return {}; }
  Result<void> operator()(const RecoverRequest& recover) const {
    RETURN_IF_ERROR(check_known(recover.missing));
    RETURN_IF_ERROR(check_known(recover.assume_off));
    return check_may_start();
  }
  Result<void> operator()(const PauseRequest& pause) const {
    RETURN_IF_ERROR(check_distinct(pause.nodes));
    return check_known(pause.nodes);
  }
  Result<void> operator()(const OperateRequest& operate) const {
    RETURN_IF_ERROR(check_token(operate.token));
    if (!operate.operation) return {};
    RETURN_IF_ERROR(require_valid(!operate.abort_operation, "start an operation or abort one"));
    // The same parameters only resume it. It may have removed some of its nodes by now.
    const std::vector<Operation>& unfinished = facts.get(fact::kOperations);
    const bool resumes = !unfinished.empty() && !unfinished.back().failure &&
                         unfinished.back().params == *operate.operation;
    if (resumes) return {};
    return std::visit(ParamsValidator{config, view}, *operate.operation);
  }
  Result<void> operator()(const RecordRequest& record) const {
    return check_token(record.data_check);
  }
  Result<void> operator()(const CommandRequest& command) const {
    return command.start ? check_token(command.start->token) : Result<void>{};
  }
  Result<void> operator()(const ObserveRequest&) const { return not_a_change(); }
  Result<void> operator()(const WatchRequest&) const { return not_a_change(); }
  static Result<void> not_a_change() { return require_valid(false, "it asks for no change"); }

  Result<void> check_known(const std::vector<NodeId>& nodes) const {
    for (const NodeId& node : nodes) {
      if (std::ranges::count(config.nodes, node, &NodeConfig::name) == 0)
        return operations::unknown_node_error(node);
    }
    return {};
  }

  /// The service suspends a restore only while the cluster is stopped.
  Result<void> check_may_start() const {
    return facts.has(fact::kDown) ? check_no_suspended_restore(facts) : Result<void>{};
  }
};

}  // namespace

Result<void> validate_request(const Request& request, const Config& config, const Facts& facts,
                              const View& view) {
  const Config roster = resolve_roster(config, facts);
  return std::visit(RequestValidator{roster, facts, view}, request);
}

}  // namespace skep::coordinator
