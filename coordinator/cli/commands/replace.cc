// skep replace NODE: ends a node's machine and brings another up in its place.

#include "coordinator/cli/commands/replace.h"

#include <algorithm>
#include <array>
#include <sstream>
#include <thread>

#include "coordinator/cli/commands/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/commands/guests.h"
#include "coordinator/cli/commands/look.h"
#include "coordinator/cli/commands/purchase.h"
#include "coordinator/cli/commands/remote.h"
#include "coordinator/cli/commands/terminal.h"
#include "coordinator/cli/commands/up.h"
#include "coordinator/cli/render/replace.h"
#include "coordinator/model/cluster_state.h"
#include "coordinator/policy/positions.h"
#include "coordinator/policy/removal.h"
#include "coordinator/providers/softlayer/order.h"
#include "coordinator/ssh/argv.h"

namespace skep::coordinator {
namespace {

using softlayer::Doomed;

constexpr const char* kReplace = "replace";

/// The machine that bears a node's name now.
struct Incumbent {
  std::string id;  // a guest's number, a local machine's host key; empty: there is none
  std::string words;
  bool off = false;            // by the provider's word
  std::vector<Doomed> guests;  // it, where it was bought
};

Result<Incumbent> bought_incumbent(const Place& place, const NodeId& node) {
  auto provider = make_softlayer(place);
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

Result<Incumbent> incumbent(const Place& place, const NodeId& node) {
  if (place.config.provider == ProviderKind::SoftLayer) return bought_incumbent(place, node);
  const auto machines = make_local(place, ClusterId{})->describe();
  if (!machines) return machines.error();
  const auto found = std::ranges::find(*machines, node, &Machine::node);
  if (found == machines->end()) return Incumbent{};
  return Incumbent{.id = found->host_key,
                   .words = found->kind + " machine " + found->private_address,
                   .off = !found->running,
                   .guests = {}};
}

Result<void> end_machine(const Place& place, const NodeId& node, const Incumbent& old) {
  if (place.config.provider != ProviderKind::SoftLayer) {
    return make_local(place, ClusterId{})->destroy(node);
  }
  auto provider = make_softlayer(place);
  if (!provider) return std::move(provider).error();
  return end_all(**provider, old.guests);
}

bool left_out(const Ledger& ledger, const NodeId& node) {
  return !ledger.fact(of_node(node, "left_out")).value_or("").empty();
}

/// Its member leaves in order, so that the others need not wait for its silence; the answer is the
/// seqno that it had reached.  The agent would start it again, and is stopped first; whatever ends
/// this here, `up` starts both.
Result<std::int64_t> leave_in_order(const Place& place, const NodeId& node) {
  const auto machine = find_machine(place, node.value);
  if (!machine) return machine.error();
  const std::string member = install::quoted("db-" + node.value);
  const auto ended =
      run_script(place, *machine,
                 "systemctl stop skep-agent && docker stop -t 300 " + member +
                     " >/dev/null && docker container inspect --format "
                     "'{{.State.Status}}' " +
                     member + " && sed -n 's/^seqno: */seqno /p' " +
                     install::quoted(place.config.disk.mysql_path) + "/data/grastate.dat\n",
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
Result<std::optional<Held>> wait_for_others(const Call& call, const Place& place,
                                            const NodeId& node, bool apart) {
  const SystemClock clock;
  for (const Tick deadline = clock.now().tick + kCatchUpPatience;;) {
    const auto view = look(place);
    if (!view) return view.error();
    auto held = held_back(*view, node, apart, call.lose_after);
    if (!held || interrupted() || clock.now().tick > deadline) return held;
    std::this_thread::sleep_for(kWatchEvery);
  }
}

Result<void> forget(const Place& place, Ledger& ledger, const Intent& intent) {
  auto facts = forget_machines(place, ledger, std::array{intent.node});
  if (!facts) return std::move(facts).error();
  // The others are told where their peers are: once, when there is another, not twice.
  facts->erase(of_node(intent.node, "private_address"));
  (*facts)[of_node(intent.node, "replaced")] = "yes";
  return ledger.together([&](Ledger& open) {
    auto put = open.put(*facts);
    return put ? open.end(intent.id, IntentState::Done, "gone") : put;
  });
}

int call_off(const Call& call, const Place& place, Ledger& ledger, const Intent& intent,
             const Held& held) {
  const auto off = ledger.end(intent.id, IntentState::Failed, held.words);
  if (!off) return fail(call, place.config.cluster, off.error(), {"skep up"});
  return fail(call, place.config.cluster, Exit::Refused,
              held.words + "; " + intent.node.value + " keeps its machine, and is not replaced",
              held.next);
}

/// What stands is ended only where that is safe now, whatever was seen before the sentence.
std::optional<int> take_out(const Call& call, const Place& place, Ledger& ledger,
                            const Intent& intent, bool off) {
  const std::string& cluster = place.config.cluster;
  const std::vector<std::string> next{"skep up"};
  const auto view = look(place);
  if (!view) return fail(call, cluster, view.error(), next);
  const bool apart = off || left_out(ledger, intent.node);
  if (const auto held = held_back(*view, intent.node, apart, call.lose_after)) {
    return call_off(call, place, ledger, intent, *held);
  }
  const auto node = std::ranges::find(view->nodes, intent.node, &NodeView::name);
  if (node == view->nodes.end() || !takes_part(*node)) return std::nullopt;
  tell(intent.node.value + " leaves the cluster in order\n");
  {
    const auto taken = take_seat_to_change(call, place);
    if (const int* status = std::get_if<int>(&taken)) return *status;
    const auto reached = leave_in_order(place, intent.node);
    // The others hold their majorities either way: they only wait a few seconds for its silence.
    if (!reached) tell("skep: " + clean(reached.error().message) + "; it ends all the same\n");
    // Whoever goes on after a cut here, or recovers the cluster, asks for these rows, too.
    if (reached && *reached > view->highest_seqno) {
      const auto put = ledger.put({{"highest_seqno", std::to_string(*reached)}});
      if (!put) return fail(call, cluster, put.error(), next);
    }
  }
  auto held = wait_for_others(call, place, intent.node, apart);
  if (!held) return fail(call, cluster, held.error(), next);
  if (!*held) return std::nullopt;
  (*held)->next = next;  // starts its member again
  return call_off(call, place, ledger, intent, **held);
}

std::optional<int> end_one(const Call& call, const Place& place, Ledger& ledger,
                           const Intent& intent) {
  const std::string& cluster = place.config.cluster;
  const std::vector<std::string> next{"skep up"};
  const auto old = incumbent(place, intent.node);
  if (!old) return fail(call, cluster, old.error(), next);
  const bool stands = old->id == intent.detail;
  if (stands) {
    if (const auto status = take_out(call, place, ledger, intent, old->off)) return status;
  }
  const auto taken = take_seat_to_change(call, place);
  if (const int* status = std::get_if<int>(&taken)) return *status;
  Result<void> done;
  // What is left of one that was gone half when this was killed goes, too; another machine stays.
  if (stands || old->id.empty()) done = end_machine(place, intent.node, *old);
  if (done) done = forget(place, ledger, intent);
  if (!done) return fail(call, cluster, done.error(), next);
  tell(intent.node.value + " has no machine any more; another takes its name\n");
  return std::nullopt;
}

std::optional<int> confirm(const Call& call, const std::string& cluster, const Incumbent& old) {
  if (!old.guests.empty()) return confirm_end(call, cluster, old.guests);
  const std::string sentence = replace_sentence(cluster, call.node);
  if (said_so(call, "It ends at once.", sentence)) return std::nullopt;
  return fail(call, cluster, Exit::Refused,
              "not confirmed: it wants the sentence \"" + sentence +
                  "\" typed, or --say; nothing was changed");
}

std::vector<Intent> begun(const Ledger& ledger) {
  std::vector<Intent> open = ledger.intents(kReplace);
  std::erase_if(open, [](const Intent& one) { return one.state != IntentState::Begun; });
  return open;
}

/// The machine that came in the place of another may still be on its way; of one that fell silent,
/// or wants a person, nothing more comes.
bool comes(const NodeView& node) {
  return node.beside != Beside::Lost && node.beside != Beside::Refused;
}

/// Price and sentence before anything is written; the exit status where it ends here, told. Nothing
/// where a replacement that was begun goes on.
std::optional<int> begin(const Call& call, Place& place, Ledger& ledger) {
  const std::string& cluster = place.config.cluster;
  const NodeId node(call.node);
  const auto is_its = [&](const Intent& one) { return one.node == node; };
  if (std::ranges::any_of(begun(ledger), is_its)) return std::nullopt;
  const auto old = incumbent(place, node);
  if (!old) return fail(call, cluster, old.error());
  const bool ended = !ledger.fact(of_node(node, "replaced")).value_or("").empty();
  if (old->id.empty()) {
    if (ended) return std::nullopt;
    return fail(call, cluster, Exit::Refused, call.node + " has no machine that could be replaced",
                {"skep up"});
  }
  const auto seen = look(place);
  if (!seen) return fail(call, cluster, seen.error());
  const View view = cleaned(*seen);
  const auto shown = std::ranges::find(view.nodes, node, &NodeView::name);
  if (ended && (shown == view.nodes.end() || comes(*shown))) return std::nullopt;
  const bool apart = left_out(ledger, node);
  auto held = of_another_account(view, old->guests);
  if (!held) held = held_back(view, node, old->off || apart, call.lose_after);
  if (held) {
    return fail(call, cluster, Exit::Refused, held->words + "; nothing was changed", held->next);
  }
  if (!call.json) {
    tell(replace_text(view, *shown, old->words, apart, progress_style(call)) + "\n");
  }
  auto agreed = agree_to_order(call, place, node);
  if (const int* status = std::get_if<int>(&agreed)) return *status;
  if (const auto status = confirm(call, cluster, *old)) return status;
  place.agreed = std::move(std::get<softlayer::Agreement>(agreed));
  const auto taken = take_seat_to_change(call, place);
  if (const int* status = std::get_if<int>(&taken)) return *status;
  const auto begun = ledger.begin(
      {.kind = kReplace, .node = node, .detail = old->id, .at = SystemClock().now().utc});
  if (!begun) return fail(call, cluster, begun.error());
  return std::nullopt;
}

/// Nobody here ends a host or orders one: the old one is forgotten, and a person sets up another.
int forget_host(const Call& call, const Place& place) {
  const std::string& cluster = place.config.cluster;
  const NodeId node(call.node);
  const auto seen = look(place);
  if (!seen) return fail(call, cluster, seen.error());
  const View view = cleaned(*seen);
  const auto shown = std::ranges::find(view.nodes, node, &NodeView::name);
  if (shown != view.nodes.end() && shown->health && shown->beside != Beside::Lost) {
    return fail(call, cluster, Exit::Refused,
                call.node +
                    "'s agent speaks, and nobody here can end a host of provider hosts; "
                    "nothing was changed",
                {"switch the old host off for good", "skep replace " + call.node});
  }
  const auto ledger = open_ledger(place);
  if (!ledger) return fail(call, cluster, ledger.error());
  const bool apart = left_out(**ledger, node);
  const auto held = held_back(view, node, apart, call.lose_after);
  if (held && !view.state_uuid.empty()) {
    return fail(call, cluster, Exit::Refused, held->words + "; nothing was changed", held->next);
  }
  const std::string sentence = replace_sentence(cluster, call.node);
  if (!said_so(call, "Its host is off, and never comes back.", sentence)) {
    return fail(call, cluster, Exit::Refused,
                "not confirmed: it wants the sentence \"" + sentence +
                    "\" typed, or --say; nothing was changed");
  }
  const auto taken = take_seat_to_change(call, place);
  if (const int* status = std::get_if<int>(&taken)) return *status;
  auto facts = forget_machines(place, **ledger, std::array{node});
  if (!facts) return fail(call, cluster, facts.error());
  // Its disk may turn up again, with rows that the others went on without.
  const auto loss = held_back(view, node, apart) ? call.lose_after : std::nullopt;
  if (loss) (*facts)[of_node(node, "left_out")] = words(Position{view.state_uuid, *loss});
  if (const auto put = (*ledger)->put(*facts); !put) return fail(call, cluster, put.error());
  const std::string words = call.node + "'s host is forgotten: write another's address at " +
                            call.node + " in " + place.file + ", or take " + call.node +
                            " out of it";
  if (call.json) {
    print_document(
        answer(call.command, cluster, view.at).set("node", call.node).set("words", words));
  } else {
    print(words + "\n  next   skep up" +
          (loss ? " --lose-after " + std::to_string(*loss) : std::string{}) + "\n");
  }
  return 0;
}

}  // namespace

std::optional<int> end_replaced(const Call& call, const Place& place) {
  const auto ledger = look_into_ledger(place);
  // Whoever may only ask the service reads no ledger; and nothing is replaced beside a service.
  if (!ledger) return std::nullopt;
  for (const Intent& one : begun(**ledger)) {
    if (const auto status = end_one(call, place, **ledger, one)) return status;
  }
  return std::nullopt;
}

void close_replaced(const Place& place, const View& view) {
  const auto ledger = look_into_ledger(place);
  if (!ledger) return;
  for (const NodeView& node : view.nodes) {
    const std::string fact = of_node(node.name, "replaced");
    const bool serves = node.beside == Beside::None && node.stage == protocol::Stage::Serving;
    if (!serves || (*ledger)->fact(fact).value_or("").empty()) continue;
    // What fails is done by the next `up`.
    (void)(*ledger)->put({{fact, ""}});
  }
}

int replace_command(const Call& call) {
  auto opened = open_place(call);
  if (const int* status = std::get_if<int>(&opened)) return *status;
  Place& place = *std::get<std::unique_ptr<Place>>(opened);
  const std::string& cluster = place.config.cluster;
  if (const auto known = place.node(call.node); !known) return fail(call, cluster, known.error());
  {
    // Whoever holds the cluster is told before anything is asked.
    const auto taken = take_seat(call, place);
    if (const int* status = std::get_if<int>(&taken)) return *status;
  }
  if (place.config.provider == ProviderKind::Hosts) return forget_host(call, place);
  {
    const auto ledger = open_ledger(place);
    if (!ledger) return fail(call, cluster, ledger.error());
    if (const auto status = begin(call, place, **ledger)) return *status;
  }
  // From here on it is what any `up` goes on with.
  Call up = call;
  up.command = "up";
  return bring_up(up, place);
}

}  // namespace skep::coordinator
