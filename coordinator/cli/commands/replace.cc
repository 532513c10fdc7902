// skep replace: destroys a node's machine and brings up a new one.

#include "coordinator/cli/commands/replace.h"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>
#include <sstream>
#include <thread>

#include "common/reason.h"
#include "common/time.h"
#include "coordinator/cli/cancellation.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/cluster_reader.h"
#include "coordinator/cli/command_line.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/commands/limits.h"
#include "coordinator/cli/commands/up.h"
#include "coordinator/cli/provider_factory.h"
#include "coordinator/cli/purchase.h"
#include "coordinator/cli/remote.h"
#include "coordinator/cli/render/replace.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/cluster_state.h"
#include "coordinator/model/json_output.h"
#include "coordinator/policy/positions.h"
#include "coordinator/policy/removal.h"
#include "coordinator/policy/stop_order.h"
#include "coordinator/providers/softlayer/order.h"
#include "coordinator/ssh/argv.h"

namespace skep::coordinator {
namespace {

/// A member that was told to end has left, and the others have applied what it had: they lag by
/// some hundred rows at most, where flow control holds (galera.md 4.5).
constexpr Duration kCatchUpTimeout{60'000};

using softlayer::CancelTarget;

/// The machine that bears a node's name now.
struct CurrentMachine {
  std::string id;  // a guest's number, a local machine's host key; empty: there is none
  std::string message;
  bool off = false;                  // by the provider's word
  std::vector<CancelTarget> guests;  // it, where it was bought
};

Result<CurrentMachine> find_current_guest(const ClusterContext& context, const NodeId& node) {
  auto provider = make_softlayer(context);
  if (!provider) return std::move(provider).error();
  auto targets = (*provider)->canceller().find_guests(std::array{node});
  if (!targets) return std::move(targets).error();
  if (targets->empty()) return CurrentMachine{};
  const CancelTarget& entry = targets->front();
  const std::string id = std::to_string(entry.id);
  return CurrentMachine{
      .id = id,
      .message = entry.gone ? "guest " + id + ", already deleted" : describe(entry.guest),
      .off = entry.gone || entry.guest.halted,
      .guests = *targets};
}

Result<CurrentMachine> find_current_machine(const ClusterContext& context, const NodeId& node) {
  if (context.config.provider == ProviderKind::SoftLayer) return find_current_guest(context, node);
  const auto machines = make_local(context, ClusterId{})->describe();
  if (!machines) return machines.error();
  const auto found = std::ranges::find(*machines, node, &Machine::node);
  if (found == machines->end()) return CurrentMachine{};
  return CurrentMachine{.id = found->host_key,
                        .message = found->kind + " machine " + found->private_address,
                        .off = !found->running,
                        .guests = {}};
}

Result<void> destroy_machine(const ClusterContext& context, const NodeId& node,
                             const CurrentMachine& old) {
  if (context.config.provider != ProviderKind::SoftLayer) {
    return make_local(context, ClusterId{})->destroy(node);
  }
  auto provider = make_softlayer(context);
  if (!provider) return std::move(provider).error();
  return cancel_guests(**provider, old.guests);
}

bool is_node_excluded(const Ledger& ledger, const NodeId& node) {
  return ledger.has(fact::kExcluded.of(node));
}

/// Its member leaves in order, so that the others need not wait for its silence; the answer is the
/// seqno that it had reached.  The agent would start it again, and is stopped first; whatever ends
/// this here, `up` starts both.
Result<std::int64_t> stop_member(const ClusterContext& context, const NodeId& node) {
  const auto machine = find_machine(context, node.value);
  if (!machine) return machine.error();
  const std::string member = install::shell_quote("db-" + node.value);
  const auto result =
      run_script(context, *machine,
                 "systemctl stop skep-agent && docker stop -t 300 " + member +
                     " >/dev/null && docker container inspect --format "
                     "'{{.State.Status}}' " +
                     member + " && sed -n 's/^seqno: */seqno /p' " +
                     install::shell_quote(context.config.disk.mysql_path) + "/data/grastate.dat\n",
                 {}, kMemberStopTimeout);
  if (!result) return result.error();
  std::istringstream output(result->out);
  std::string state;
  std::string word;
  std::int64_t seqno = -1;
  if (output >> state >> word >> seqno && state == "exited") return seqno;
  return Error{Code::Unavailable,
               node.value + ": cannot stop MariaDB: " + result->err + result->out};
}

/// A member receives rows before it applies them: what one that has left had reached may be nowhere
/// else yet, and is lost with its machine if the others end now.  Nothing: they hold all of it.
Result<std::optional<RemovalRefusal>> wait_for_others(const UpOptions& options,
                                                      const ClusterContext& context,
                                                      const NodeId& node, bool excluded) {
  const SystemClock clock;
  for (const Tick deadline = clock.now().tick + kCatchUpTimeout;;) {
    const auto view = read_view(context);
    if (!view) return view.error();
    auto blocker = check_removal(*view, node, excluded, options.lose_after);
    if (!blocker || interrupted() || clock.now().tick > deadline) return blocker;
    std::this_thread::sleep_for(kWatchInterval);
  }
}

Result<void> forget(const ClusterContext& context, Ledger& ledger, const Intent& intent) {
  auto facts = forget_machines(context, ledger, std::array{intent.node});
  if (!facts) return std::move(facts).error();
  // The others are told where their peers are: once, when there is another, not twice.
  facts->keep(fact::kPrivateAddress.of(intent.node));
  facts->set(fact::kReplaced.of(intent.node), true);
  return ledger.transact([&](Ledger& open) {
    auto written = open.put(*facts);
    return written ? open.end(intent.id, IntentState::Done, {}) : written;
  });
}

int abort_replacement(const Invocation& invocation, const ClusterContext& context, Ledger& ledger,
                      const Intent& intent, const RemovalRefusal& blocker) {
  const auto off = ledger.end(intent.id, IntentState::Failed, {.message = blocker.message});
  if (!off) return fail(invocation, context.config.cluster, off.error(), {"skep up"});
  return refuse(invocation, context.config.cluster, blocker.reason,
                blocker.message + "; the replacement of " + intent.node.value + " was aborted",
                blocker.fix);
}

/// Repeats the safety checks, because the cluster may have changed during the prompt.
std::optional<int> drain_node(const Invocation& invocation, const UpOptions& options,
                              const ClusterContext& context, Ledger& ledger, const Intent& intent,
                              bool off) {
  const std::string& cluster = context.config.cluster;
  const std::vector<std::string> fix{"skep up"};
  const auto view = read_view(context);
  if (!view) return fail(invocation, cluster, view.error(), fix);
  const bool excluded = off || is_node_excluded(ledger, intent.node);
  if (const auto blocker = check_removal(*view, intent.node, excluded, options.lose_after)) {
    return abort_replacement(invocation, context, ledger, intent, *blocker);
  }
  const auto node = std::ranges::find(view->nodes, intent.node, &NodeView::name);
  if (node == view->nodes.end() || !is_in_primary(*node)) return std::nullopt;
  print_stderr("Stopping MariaDB on " + intent.node.value + "\n");
  {
    const auto acquired = acquire_lock_for_change(invocation, context);
    if (const int* status = std::get_if<int>(&acquired)) return *status;
    const auto reached = stop_member(context, intent.node);
    // The others hold their majorities either way: they only wait a few seconds for its silence.
    if (!reached)
      print_stderr("skep: " + sanitize(reached.error().message) + "; continuing anyway\n");
    // Whoever goes on after a cut here, or recovers the cluster, asks for these rows, too.
    if (reached && *reached > view->highest_seqno) {
      const auto written = ledger.put({{fact::kHighestSeqno, *reached}});
      if (!written) return fail(invocation, cluster, written.error(), fix);
    }
  }
  auto blocker = wait_for_others(options, context, intent.node, excluded);
  if (!blocker) return fail(invocation, cluster, blocker.error(), fix);
  if (!*blocker) return std::nullopt;
  (*blocker)->fix = fix;  // starts its member again
  return abort_replacement(invocation, context, ledger, intent, **blocker);
}

std::optional<int> resume_replacement(const Invocation& invocation, const UpOptions& options,
                                      const ClusterContext& context, Ledger& ledger,
                                      const Intent& intent) {
  const std::string& cluster = context.config.cluster;
  const std::vector<std::string> fix{"skep up"};
  const auto old = find_current_machine(context, intent.node);
  if (!old) return fail(invocation, cluster, old.error(), fix);
  const bool exists = old->id == intent.as<ReplaceIntent>().machine_id;
  if (exists) {
    if (const auto status = drain_node(invocation, options, context, ledger, intent, old->off))
      return status;
  }
  const auto acquired = acquire_lock_for_change(invocation, context);
  if (const int* status = std::get_if<int>(&acquired)) return *status;
  Result<void> done;
  // What is left of one that was gone half when this was killed goes, too; another machine stays.
  if (exists || old->id.empty()) done = destroy_machine(context, intent.node, *old);
  if (done) done = forget(context, ledger, intent);
  if (!done) return fail(invocation, cluster, done.error(), fix);
  print_stderr("Destroyed the old machine of " + intent.node.value + "\n");
  return std::nullopt;
}

std::optional<int> confirm(const Invocation& invocation, const ReplaceOptions& options,
                           const std::string& cluster, const CurrentMachine& old) {
  if (!old.guests.empty())
    return confirm_cancellation(invocation, options.confirm, cluster, old.guests);
  const std::string phrase = replace_phrase(cluster, options.node);
  if (confirm_phrase(options.confirm, "This cannot be undone.", phrase)) return std::nullopt;
  return refuse_unconfirmed(invocation, cluster, "--confirm \"" + phrase + "\"");
}

std::vector<Intent> open_replacements(const Ledger& ledger) {
  std::vector<Intent> open = ledger.intents(IntentKind::Replace);
  std::erase_if(open, [](const Intent& entry) { return entry.state != IntentState::Open; });
  return open;
}

/// The machine that came in the place of another may still be on its way; of one that fell silent,
/// or wants a person, nothing more comes.
bool is_making_progress(const NodeView& node) {
  return node.condition != NodeCondition::Lost && node.condition != NodeCondition::Refused;
}

/// Price and sentence before anything is written; the exit status where it ends here, told. Nothing
/// where a replacement that was begun goes on.
std::optional<int> start_replacement(const Invocation& invocation, const ReplaceOptions& options,
                                     ClusterContext& context, Ledger& ledger) {
  const std::string& cluster = context.config.cluster;
  const NodeId node(options.node);
  const auto is_its = [&](const Intent& entry) { return entry.node == node; };
  if (std::ranges::any_of(open_replacements(ledger), is_its)) return std::nullopt;
  const auto old = find_current_machine(context, node);
  if (!old) return fail(invocation, cluster, old.error());
  const bool destroyed = ledger.has(fact::kReplaced.of(node));
  if (old->id.empty()) {
    if (destroyed) return std::nullopt;
    return refuse(invocation, cluster, Reason::MachineNotFound,
                  options.node + " has no machine to replace", {"skep up"});
  }
  const auto observed = read_view(context);
  if (!observed) return fail(invocation, cluster, observed.error());
  const View view = sanitize_view(*observed);
  const auto shown = std::ranges::find(view.nodes, node, &NodeView::name);
  if (destroyed && (shown == view.nodes.end() || is_making_progress(*shown))) return std::nullopt;
  const bool excluded = is_node_excluded(ledger, node);
  auto blocker = check_account(view, old->guests);
  if (!blocker) blocker = check_removal(view, node, old->off || excluded, options.lose_after);
  if (blocker) {
    return refuse(invocation, cluster, blocker->reason, blocker->message + "; nothing was changed",
                  blocker->fix);
  }
  if (!invocation.json) {
    print_stderr(replace_text(view, *shown, old->message, excluded, progress_style(invocation)) +
                 "\n");
  }
  auto approved = approve_orders(invocation, context, options.order, node);
  if (const int* status = std::get_if<int>(&approved)) return *status;
  if (const auto status = confirm(invocation, options, cluster, *old)) return status;
  context.approved_orders = std::move(std::get<softlayer::OrderApproval>(approved));
  const auto acquired = acquire_lock_for_change(invocation, context);
  if (const int* status = std::get_if<int>(&acquired)) return *status;
  const auto begun =
      ledger.begin({.node = node, .params = ReplaceIntent{old->id}, .at = SystemClock().now().utc});
  if (!begun) return fail(invocation, cluster, begun.error());
  return std::nullopt;
}

/// Nobody here ends a host or orders one: the old one is forgotten, and a person sets up another.
int forget_host(const Invocation& invocation, const ReplaceOptions& options,
                const ClusterContext& context) {
  const std::string& cluster = context.config.cluster;
  const NodeId node(options.node);
  const auto observed = read_view(context);
  if (!observed) return fail(invocation, cluster, observed.error());
  const View view = sanitize_view(*observed);
  const auto shown = std::ranges::find(view.nodes, node, &NodeView::name);
  if (shown != view.nodes.end() && shown->health && shown->condition != NodeCondition::Lost) {
    return refuse(invocation, cluster, Reason::NodeStillOnline,
                  "cannot replace " + options.node +
                      ": it is still online, and the hosts provider cannot power it off",
                  {"Shut the old host down permanently.", "skep replace " + options.node});
  }
  const auto ledger = open_ledger(context);
  if (!ledger) return fail(invocation, cluster, ledger.error());
  const bool excluded = is_node_excluded(**ledger, node);
  const auto blocker = check_removal(view, node, excluded, options.lose_after);
  if (blocker && !view.state_uuid.empty()) {
    return refuse(invocation, cluster, blocker->reason, blocker->message + "; nothing was changed",
                  blocker->fix);
  }
  const std::string phrase = replace_phrase(cluster, options.node);
  if (!confirm_phrase(options.confirm, "The old host must be off and must never come back.",
                      phrase)) {
    return refuse_unconfirmed(invocation, cluster, "--confirm \"" + phrase + "\"");
  }
  const auto acquired = acquire_lock_for_change(invocation, context);
  if (const int* status = std::get_if<int>(&acquired)) return *status;
  auto facts = forget_machines(context, **ledger, std::array{node});
  if (!facts) return fail(invocation, cluster, facts.error());
  // Its disk may turn up again, with rows that the others went on without.
  const auto loss = check_removal(view, node, excluded) ? options.lose_after : std::nullopt;
  if (loss && !view.state_uuid.empty()) {
    facts->set(fact::kExcluded.of(node), Exclusion{Position{view.state_uuid, *loss}});
  }
  if (const auto written = (*ledger)->put(*facts); !written)
    return fail(invocation, cluster, written.error());
  const std::string message = "Removed the old host of " + options.node + ". In " + context.file +
                              ", set the node's new address or delete the node.";
  if (invocation.json) {
    print_json(json_envelope(invocation.command, cluster, view.at,
                             {{"node", options.node}, {"message", message}}));
  } else {
    print(message + "\n" +
          next_steps({"skep up" + (loss ? " --lose-after " + std::to_string(*loss) : "")}));
  }
  return 0;
}

}  // namespace

std::optional<int> resume_replacements(const Invocation& invocation, const UpOptions& options,
                                       const ClusterContext& context) {
  const auto ledger = open_ledger_or_empty(context);
  // Whoever may only ask the service reads no ledger; and nothing is replaced beside a service.
  if (!ledger) return std::nullopt;
  for (const Intent& entry : open_replacements(**ledger)) {
    if (const auto status = resume_replacement(invocation, options, context, **ledger, entry))
      return status;
  }
  return std::nullopt;
}

void finish_replacements(const ClusterContext& context, const View& view) {
  const auto ledger = open_ledger_or_empty(context);
  if (!ledger) return;
  for (const NodeView& node : view.nodes) {
    const auto replaced = fact::kReplaced.of(node.name);
    const bool serves =
        node.condition == NodeCondition::None && node.stage == protocol::Stage::Serving;
    if (!serves || !(*ledger)->get(replaced)) continue;
    // What fails is done by the next `up`.
    (void)(*ledger)->put({{replaced, kUnset}});
  }
}

int run_command(const Invocation& invocation, const ReplaceOptions& options) {
  auto loaded = load_context(invocation);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  const std::string& cluster = context.config.cluster;
  if (const auto known = context.node(options.node); !known)
    return fail(invocation, cluster, known.error());
  {
    // Whoever holds the cluster is told before anything is asked.
    const auto acquired = acquire_lock(invocation, context);
    if (const int* status = std::get_if<int>(&acquired)) return *status;
  }
  if (context.config.provider == ProviderKind::Hosts)
    return forget_host(invocation, options, context);
  {
    const auto ledger = open_ledger(context);
    if (!ledger) return fail(invocation, cluster, ledger.error());
    if (const auto status = start_replacement(invocation, options, context, **ledger))
      return *status;
  }
  // From here on it is what any `up` goes on with.
  Invocation up = invocation;
  up.command = "up";
  const UpOptions up_options{.lose_after = options.lose_after, .order = options.order};
  up.retry_arguments = retry_arguments(up_options);
  return bring_up(up, up_options, context);
}

}  // namespace skep::coordinator
