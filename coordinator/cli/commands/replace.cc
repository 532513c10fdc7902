// skep replace NODE: ends a node's machine and brings another up in its place.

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
constexpr Duration kCatchUpPatience{60'000};

using softlayer::Doomed;

/// The machine that bears a node's name now.
struct Incumbent {
  std::string id;  // a guest's number, a local machine's host key; empty: there is none
  std::string words;
  bool off = false;            // by the provider's word
  std::vector<Doomed> guests;  // it, where it was bought
};

Result<Incumbent> bought_incumbent(const ClusterContext& context, const NodeId& node) {
  auto provider = make_softlayer(context);
  if (!provider) return std::move(provider).error();
  auto doomed = (*provider)->cancellation().of_nodes(std::array{node});
  if (!doomed) return std::move(doomed).error();
  if (doomed->empty()) return Incumbent{};
  const Doomed& one = doomed->front();
  const std::string id = std::to_string(one.id);
  return Incumbent{.id = id,
                   .words = one.gone ? "guest " + id + ", gone already" : words_of(one.guest),
                   .off = one.gone || one.guest.halted,
                   .guests = *doomed};
}

Result<Incumbent> incumbent(const ClusterContext& context, const NodeId& node) {
  if (context.config.provider == ProviderKind::SoftLayer) return bought_incumbent(context, node);
  const auto machines = make_local(context, ClusterId{})->describe();
  if (!machines) return machines.error();
  const auto found = std::ranges::find(*machines, node, &Machine::node);
  if (found == machines->end()) return Incumbent{};
  return Incumbent{.id = found->host_key,
                   .words = found->kind + " machine " + found->private_address,
                   .off = !found->running,
                   .guests = {}};
}

Result<void> end_machine(const ClusterContext& context, const NodeId& node, const Incumbent& old) {
  if (context.config.provider != ProviderKind::SoftLayer) {
    return make_local(context, ClusterId{})->destroy(node);
  }
  auto provider = make_softlayer(context);
  if (!provider) return std::move(provider).error();
  return end_all(**provider, old.guests);
}

bool left_out(const Ledger& ledger, const NodeId& node) {
  return ledger.has(fact::kExcluded.of(node));
}

/// Its member leaves in order, so that the others need not wait for its silence; the answer is the
/// seqno that it had reached.  The agent would start it again, and is stopped first; whatever ends
/// this here, `up` starts both.
Result<std::int64_t> leave_in_order(const ClusterContext& context, const NodeId& node) {
  const auto machine = find_machine(context, node.value);
  if (!machine) return machine.error();
  const std::string member = install::quoted("db-" + node.value);
  const auto ended =
      run_script(context, *machine,
                 "systemctl stop skep-agent && docker stop -t 300 " + member +
                     " >/dev/null && docker container inspect --format "
                     "'{{.State.Status}}' " +
                     member + " && sed -n 's/^seqno: */seqno /p' " +
                     install::quoted(context.config.disk.mysql_path) + "/data/grastate.dat\n",
                 {}, kStopPatience);
  if (!ended) return ended.error();
  std::istringstream said(ended->out);
  std::string state;
  std::string word;
  std::int64_t seqno = -1;
  if (said >> state >> word >> seqno && state == "exited") return seqno;
  return Error{Code::Unavailable,
               node.value + ": its member does not stop: " + ended->err + ended->out};
}

/// A member receives rows before it applies them: what one that has left had reached may be nowhere
/// else yet, and is lost with its machine if the others end now.  Nothing: they hold all of it.
Result<std::optional<Held>> wait_for_others(const UpOptions& options, const ClusterContext& context,
                                            const NodeId& node, bool apart) {
  const SystemClock clock;
  for (const Tick deadline = clock.now().tick + kCatchUpPatience;;) {
    const auto view = look(context);
    if (!view) return view.error();
    auto held = held_back(*view, node, apart, options.lose_after);
    if (!held || interrupted() || clock.now().tick > deadline) return held;
    std::this_thread::sleep_for(kWatchEvery);
  }
}

Result<void> forget(const ClusterContext& context, Ledger& ledger, const Intent& intent) {
  auto facts = forget_machines(context, ledger, std::array{intent.node});
  if (!facts) return std::move(facts).error();
  // The others are told where their peers are: once, when there is another, not twice.
  facts->keep(fact::kPrivateAddress.of(intent.node));
  facts->set(fact::kReplaced.of(intent.node), true);
  return ledger.together([&](Ledger& open) {
    auto put = open.put(*facts);
    return put ? open.end(intent.id, IntentState::Done, {}) : put;
  });
}

int call_off(const Invocation& invocation, const ClusterContext& context, Ledger& ledger,
             const Intent& intent, const Held& held) {
  const auto off = ledger.end(intent.id, IntentState::Failed, {.message = held.words});
  if (!off) return fail(invocation, context.config.cluster, off.error(), {"skep up"});
  return refuse(invocation, context.config.cluster, held.reason,
                held.words + "; " + intent.node.value + " keeps its machine, and is not replaced",
                held.next);
}

/// What stands is ended only where that is safe now, whatever was seen before the sentence.
std::optional<int> take_out(const Invocation& invocation, const UpOptions& options,
                            const ClusterContext& context, Ledger& ledger, const Intent& intent,
                            bool off) {
  const std::string& cluster = context.config.cluster;
  const std::vector<std::string> next{"skep up"};
  const auto view = look(context);
  if (!view) return fail(invocation, cluster, view.error(), next);
  const bool apart = off || left_out(ledger, intent.node);
  if (const auto held = held_back(*view, intent.node, apart, options.lose_after)) {
    return call_off(invocation, context, ledger, intent, *held);
  }
  const auto node = std::ranges::find(view->nodes, intent.node, &NodeView::name);
  if (node == view->nodes.end() || !takes_part(*node)) return std::nullopt;
  tell(intent.node.value + " leaves the cluster in order\n");
  {
    const auto taken = take_seat_to_change(invocation, context);
    if (const int* status = std::get_if<int>(&taken)) return *status;
    const auto reached = leave_in_order(context, intent.node);
    // The others hold their majorities either way: they only wait a few seconds for its silence.
    if (!reached) tell("skep: " + clean(reached.error().message) + "; it ends all the same\n");
    // Whoever goes on after a cut here, or recovers the cluster, asks for these rows, too.
    if (reached && *reached > view->highest_seqno) {
      const auto put = ledger.put({{fact::kHighestSeqno, *reached}});
      if (!put) return fail(invocation, cluster, put.error(), next);
    }
  }
  auto held = wait_for_others(options, context, intent.node, apart);
  if (!held) return fail(invocation, cluster, held.error(), next);
  if (!*held) return std::nullopt;
  (*held)->next = next;  // starts its member again
  return call_off(invocation, context, ledger, intent, **held);
}

std::optional<int> end_one(const Invocation& invocation, const UpOptions& options,
                           const ClusterContext& context, Ledger& ledger, const Intent& intent) {
  const std::string& cluster = context.config.cluster;
  const std::vector<std::string> next{"skep up"};
  const auto old = incumbent(context, intent.node);
  if (!old) return fail(invocation, cluster, old.error(), next);
  const bool stands = old->id == intent.as<ReplaceIntent>().machine_id;
  if (stands) {
    if (const auto status = take_out(invocation, options, context, ledger, intent, old->off))
      return status;
  }
  const auto taken = take_seat_to_change(invocation, context);
  if (const int* status = std::get_if<int>(&taken)) return *status;
  Result<void> done;
  // What is left of one that was gone half when this was killed goes, too; another machine stays.
  if (stands || old->id.empty()) done = end_machine(context, intent.node, *old);
  if (done) done = forget(context, ledger, intent);
  if (!done) return fail(invocation, cluster, done.error(), next);
  tell(intent.node.value + " has no machine any more; another takes its name\n");
  return std::nullopt;
}

std::optional<int> confirm(const Invocation& invocation, const ReplaceOptions& options,
                           const std::string& cluster, const Incumbent& old) {
  if (!old.guests.empty()) return confirm_end(invocation, options.confirm, cluster, old.guests);
  const std::string sentence = replace_sentence(cluster, options.node);
  if (confirm_phrase(options.confirm, "It ends at once.", sentence)) return std::nullopt;
  return refuse(invocation, cluster, Reason::ConfirmationRequired,
                "not confirmed: it wants the sentence \"" + sentence +
                    "\" typed, or --confirm; nothing was changed");
}

std::vector<Intent> begun(const Ledger& ledger) {
  std::vector<Intent> open = ledger.intents(IntentKind::Replace);
  std::erase_if(open, [](const Intent& one) { return one.state != IntentState::Open; });
  return open;
}

/// The machine that came in the place of another may still be on its way; of one that fell silent,
/// or wants a person, nothing more comes.
bool comes(const NodeView& node) {
  return node.beside != Beside::Lost && node.beside != Beside::Refused;
}

/// Price and sentence before anything is written; the exit status where it ends here, told. Nothing
/// where a replacement that was begun goes on.
std::optional<int> begin(const Invocation& invocation, const ReplaceOptions& options,
                         ClusterContext& context, Ledger& ledger) {
  const std::string& cluster = context.config.cluster;
  const NodeId node(options.node);
  const auto is_its = [&](const Intent& one) { return one.node == node; };
  if (std::ranges::any_of(begun(ledger), is_its)) return std::nullopt;
  const auto old = incumbent(context, node);
  if (!old) return fail(invocation, cluster, old.error());
  const bool ended = ledger.has(fact::kReplaced.of(node));
  if (old->id.empty()) {
    if (ended) return std::nullopt;
    return refuse(invocation, cluster, Reason::MachineNotFound,
                  options.node + " has no machine that could be replaced", {"skep up"});
  }
  const auto seen = look(context);
  if (!seen) return fail(invocation, cluster, seen.error());
  const View view = cleaned(*seen);
  const auto shown = std::ranges::find(view.nodes, node, &NodeView::name);
  if (ended && (shown == view.nodes.end() || comes(*shown))) return std::nullopt;
  const bool apart = left_out(ledger, node);
  auto held = of_another_account(view, old->guests);
  if (!held) held = held_back(view, node, old->off || apart, options.lose_after);
  if (held) {
    return refuse(invocation, cluster, held->reason, held->words + "; nothing was changed",
                  held->next);
  }
  if (!invocation.json) {
    tell(replace_text(view, *shown, old->words, apart, progress_style(invocation)) + "\n");
  }
  auto agreed = agree_to_order(invocation, context, options.order, node);
  if (const int* status = std::get_if<int>(&agreed)) return *status;
  if (const auto status = confirm(invocation, options, cluster, *old)) return status;
  context.agreed = std::move(std::get<softlayer::Agreement>(agreed));
  const auto taken = take_seat_to_change(invocation, context);
  if (const int* status = std::get_if<int>(&taken)) return *status;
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
  const auto seen = look(context);
  if (!seen) return fail(invocation, cluster, seen.error());
  const View view = cleaned(*seen);
  const auto shown = std::ranges::find(view.nodes, node, &NodeView::name);
  if (shown != view.nodes.end() && shown->health && shown->beside != Beside::Lost) {
    return refuse(invocation, cluster, Reason::NodeStillOnline,
                  options.node +
                      "'s agent speaks, and nobody here can end a host of provider hosts; "
                      "nothing was changed",
                  {"switch the old host off for good", "skep replace " + options.node});
  }
  const auto ledger = open_ledger(context);
  if (!ledger) return fail(invocation, cluster, ledger.error());
  const bool apart = left_out(**ledger, node);
  const auto held = held_back(view, node, apart, options.lose_after);
  if (held && !view.state_uuid.empty()) {
    return refuse(invocation, cluster, held->reason, held->words + "; nothing was changed",
                  held->next);
  }
  const std::string sentence = replace_sentence(cluster, options.node);
  if (!confirm_phrase(options.confirm, "Its host is off, and never comes back.", sentence)) {
    return refuse(invocation, cluster, Reason::ConfirmationRequired,
                  "not confirmed: it wants the sentence \"" + sentence +
                      "\" typed, or --confirm; nothing was changed");
  }
  const auto taken = take_seat_to_change(invocation, context);
  if (const int* status = std::get_if<int>(&taken)) return *status;
  auto facts = forget_machines(context, **ledger, std::array{node});
  if (!facts) return fail(invocation, cluster, facts.error());
  // Its disk may turn up again, with rows that the others went on without.
  const auto loss = held_back(view, node, apart) ? options.lose_after : std::nullopt;
  if (loss && !view.state_uuid.empty()) {
    facts->set(fact::kExcluded.of(node), Exclusion{Position{view.state_uuid, *loss}});
  }
  if (const auto put = (*ledger)->put(*facts); !put) return fail(invocation, cluster, put.error());
  const std::string words = options.node + "'s host is forgotten: write another's address at " +
                            options.node + " in " + context.file + ", or take " + options.node +
                            " out of it";
  if (invocation.json) {
    print_document(json_envelope(invocation.command, cluster, view.at,
                                 {{"node", options.node}, {"words", words}}));
  } else {
    print(words + "\n  next   skep up" +
          (loss ? " --lose-after " + std::to_string(*loss) : std::string{}) + "\n");
  }
  return 0;
}

}  // namespace

std::optional<int> end_replaced(const Invocation& invocation, const UpOptions& options,
                                const ClusterContext& context) {
  const auto ledger = open_ledger_or_empty(context);
  // Whoever may only ask the service reads no ledger; and nothing is replaced beside a service.
  if (!ledger) return std::nullopt;
  for (const Intent& one : begun(**ledger)) {
    if (const auto status = end_one(invocation, options, context, **ledger, one)) return status;
  }
  return std::nullopt;
}

void close_replaced(const ClusterContext& context, const View& view) {
  const auto ledger = open_ledger_or_empty(context);
  if (!ledger) return;
  for (const NodeView& node : view.nodes) {
    const auto replaced = fact::kReplaced.of(node.name);
    const bool serves = node.beside == Beside::None && node.stage == protocol::Stage::Serving;
    if (!serves || !(*ledger)->get(replaced)) continue;
    // What fails is done by the next `up`.
    (void)(*ledger)->put({{replaced, kUnset}});
  }
}

int run_command(const Invocation& invocation, const ReplaceOptions& options) {
  auto opened = load_context(invocation);
  if (const int* status = std::get_if<int>(&opened)) return *status;
  ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(opened);
  const std::string& cluster = context.config.cluster;
  if (const auto known = context.node(options.node); !known)
    return fail(invocation, cluster, known.error());
  {
    // Whoever holds the cluster is told before anything is asked.
    const auto taken = take_seat(invocation, context);
    if (const int* status = std::get_if<int>(&taken)) return *status;
  }
  if (context.config.provider == ProviderKind::Hosts)
    return forget_host(invocation, options, context);
  {
    const auto ledger = open_ledger(context);
    if (!ledger) return fail(invocation, cluster, ledger.error());
    if (const auto status = begin(invocation, options, context, **ledger)) return *status;
  }
  // From here on it is what any `up` goes on with.
  Invocation up = invocation;
  up.command = "up";
  const UpOptions up_options{.lose_after = options.lose_after, .order = options.order};
  up.retry_arguments = retry_arguments(up_options);
  return bring_up(up, up_options, context);
}

}  // namespace skep::coordinator
