// skep cancel, settle: what ends a purchase, or says what became of one.

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <filesystem>
#include <set>
#include <string_view>

#include "coordinator/cli/commands/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/commands/guests.h"
#include "coordinator/cli/commands/look.h"
#include "coordinator/cli/commands/purchase.h"
#include "coordinator/cli/commands/terminal.h"
#include "coordinator/model/cluster_state.h"
#include "coordinator/policy/removal.h"
#include "coordinator/ssh/ssh_installer.h"

namespace skep::coordinator {
namespace {

using softlayer::Doomed;

/// Of the YAML or not: whom the ledger knows or wants, and who has no guest.
std::vector<NodeId> without_guest(const Ledger& ledger, SoftLayerProvider& provider) {
  constexpr std::string_view kHead = "node/";
  const std::vector<NodeId> bought = provider.bought();
  const std::vector<NodeId> wanted = provider.to_buy();
  std::set<NodeId> nodes(wanted.begin(), wanted.end());
  for (const auto& [name, value] : ledger.facts(std::string(kHead))) {
    if (!value.empty())
      nodes.insert(NodeId(name.substr(kHead.size(), name.rfind('/') - kHead.size())));
  }
  for (const NodeId& node : bought) nodes.erase(node);
  // Its guest was not taken over with the others, and may serve beside them (state/inherit.cc).
  std::erase_if(nodes, [&](const NodeId& node) {
    const bool left_behind = !ledger.fact(of_node(node, "left_behind")).value_or("").empty();
    return left_behind && !bought.empty() && std::ranges::find(wanted, node) == wanted.end();
  });
  return {nodes.begin(), nodes.end()};
}

/// What the ledger knows of machines that are gone is forgotten; their purchases stay on record.
/// Says the same when it is run again.
Result<void> forget_gone(const Place& place, SoftLayerProvider& provider) {
  auto ledger = open_ledger(place);
  if (!ledger) return std::move(ledger).error();
  const std::vector<NodeId> without = without_guest(**ledger, provider);
  if (without.empty()) return {};
  auto gone = forget_machines(place, **ledger, without);
  if (!gone) return std::move(gone).error();
  const bool all = provider.bought().empty();
  if (all) {
    // The last of the data went with them: the next `up` begins a new history.
    for (const char* fact : {"state_uuid", "highest_seqno", "last_stopped", "last_stopped_position",
                             "last_member", "down/wipe_data", "down/purge"}) {
      (*gone)[fact] = "";
    }
    (*gone)["wiped_epoch"] = (*ledger)->fact("epoch").value_or("");
    (*gone)["down"] = "done";
  }
  if (auto put = (*ledger)->put(*gone); !put) return put;
  return all ? provider.remove_key() : Result<void>{};
}

/// Those that the line names, else all that were bought: a guest outlives its line in the YAML.
Result<std::vector<NodeId>> nodes_of(const Call& call, const Place& place,
                                     SoftLayerProvider& provider) {
  const std::vector<NodeId> bought = provider.bought();
  if (call.nodes.empty()) return bought;
  std::vector<NodeId> nodes;
  for (const std::string& name : call.nodes) {
    const NodeId node(name);
    const bool known = std::ranges::find(bought, node) != bought.end();
    if (auto named = place.node(name); !named && !known) return std::move(named).error();
    nodes.push_back(node);
  }
  return nodes;
}

/// What is forgotten would be bought once more beside it; the exit status, told.
std::optional<int> lives_elsewhere(const Call& call, const Place& place,
                                   const std::vector<Doomed>& doomed) {
  if (std::ranges::none_of(doomed, &Doomed::gone)) return std::nullopt;
  const auto view = look(place);
  if (!view) return fail(call, place.config.cluster, view.error());
  const auto held = of_another_account(*view, doomed);
  if (!held) return std::nullopt;
  return fail(call, place.config.cluster, Exit::Refused, held->words + "; nothing was cancelled",
              held->next);
}

/// Where some guests end the others go on, with every row and every majority; the exit status where
/// they would not, told.
std::optional<int> not_spared(const Call& call, const Place& place,
                              const std::vector<Doomed>& doomed) {
  const std::string& cluster = place.config.cluster;
  const auto ledger = look_into_ledger(place);
  if (!ledger) return fail(call, cluster, ledger.error());
  const auto says = [&](const Doomed& one, const char* what) {
    return !(*ledger)->fact(of_node(one.node, what)).value_or("").empty();
  };
  if ((*ledger)->fact("state_uuid").value_or("").empty()) return std::nullopt;  // nobody has rows
  // An adopted node has its key on record only once its agent is installed anew.
  const bool adopts = !(*ledger)->fact("adopt").value_or("").empty();
  std::vector<Doomed> lived_in = doomed;
  std::erase_if(lived_in, [&](const Doomed& one) {
    return one.gone || (!adopts && !says(one, "agent_key"));
  });
  if (lived_in.empty()) return std::nullopt;
  const Doomed& first = lived_in.front();
  if (const std::string& name = first.node.value; !place.node(name)) {
    return fail(call, cluster, Exit::Refused,
                place.file + " does not name " + name +
                    ", so that nobody sees whether the others have all its rows; nothing was "
                    "cancelled",
                {"write " + name + " there again", again(call)});
  }
  const auto view = look(place);
  if (!view) return fail(call, cluster, view.error());
  auto held = held_back(*view, first.node, first.guest.halted || says(first, "left_out"));
  if (!held && lived_in.size() > 1) {
    held = Held{"one node is taken out at a time", {"skep cancel " + first.node.value}};
  }
  if (!held) return std::nullopt;
  return fail(call, cluster, Exit::Refused, held->words + "; nothing was cancelled", held->next);
}

/// A new guest of that name would be refused by the host key of the old one, and billed.
bool is_half_forgotten(const Place& place, const Ledger& ledger, const NodeId& node) {
  std::error_code problem;
  return !ledger.fact(of_node(node, "agent_key")).value_or("").empty() ||
         std::filesystem::exists(install::known_hosts_path(place.folder, node), problem);
}

}  // namespace

std::optional<int> end_cancelled(const Call& call, const Place& place) {
  if (place.config.provider != ProviderKind::SoftLayer) return std::nullopt;
  const auto ledger = look_into_ledger(place);
  // Whoever may only ask the service reads no ledger; and nothing is cancelled beside a service.
  if (!ledger) return std::nullopt;
  const std::string& cluster = place.config.cluster;
  auto provider = make_softlayer(place);
  if (!provider) return fail(call, cluster, provider.error());
  const std::vector<NodeId> bought = (*provider)->bought();
  const std::vector<Intent> cancels = (*ledger)->intents("cancel");
  const bool was_cut = std::ranges::any_of(cancels, [&](const Intent& one) {
    return one.state == IntentState::Done && std::ranges::find(bought, one.node) == bought.end() &&
           is_half_forgotten(place, **ledger, one.node);
  });
  if (!was_cut) return std::nullopt;
  const auto taken = take_seat_to_change(call, place);
  if (const int* status = std::get_if<int>(&taken)) return *status;
  const auto done = forget_gone(place, **provider);
  return done ? std::nullopt : std::optional(fail(call, cluster, done.error(), {again(call)}));
}

int cancel_command(const Call& call) {
  auto opened = open_place(call);
  if (const int* status = std::get_if<int>(&opened)) return *status;
  const Place& place = *std::get<std::unique_ptr<Place>>(opened);
  const std::string& cluster = place.config.cluster;
  {
    // Whoever holds the cluster is told before anything is asked.
    const auto taken = take_seat(call, place);
    if (const int* status = std::get_if<int>(&taken)) return *status;
  }
  auto provider = make_softlayer(place);
  if (!provider) return fail(call, cluster, provider.error());
  const auto nodes = nodes_of(call, place, **provider);
  if (!nodes) return fail(call, cluster, nodes.error());
  softlayer::Cancel& cancel = (*provider)->cancellation();
  const auto doomed = call.surplus ? cancel.surplus(*nodes) : cancel.of_nodes(*nodes);
  if (!doomed) return fail(call, cluster, doomed.error());
  if (!doomed->empty()) {
    if (const auto status = lives_elsewhere(call, place, *doomed)) return *status;
    // Where all end nobody is to go on.
    const bool some = !call.surplus && doomed->size() < (*provider)->bought().size();
    const auto held = [&] { return some ? not_spared(call, place, *doomed) : std::nullopt; };
    if (const auto status = held()) return *status;
    if (const auto status = confirm_end(call, cluster, *doomed)) return *status;
    // The sentence took its time.
    if (const auto status = held()) return *status;
  }
  const auto taken = take_seat_to_change(call, place);
  if (const int* status = std::get_if<int>(&taken)) return *status;
  if (doomed->empty()) {
    if (auto done = forget_gone(place, **provider); !done) return fail(call, cluster, done.error());
    const std::string whose = call.nodes.empty() ? cluster : joined(*nodes);
    return told_guests(call, cluster, {},
                       call.surplus ? "no guest of " + whose + " is there twice"
                                    : "no guest of " + whose + " is in the ledger");
  }
  if (auto ended = end_all(**provider, *doomed); !ended) {
    // Without the same names it would end all guests.
    return fail(call, cluster, ended.error(), {again(call)});
  }
  if (auto done = forget_gone(place, **provider); !done) {
    return fail(call, cluster, done.error(), {again(call)});
  }
  return told_guests(call, cluster, *doomed, cancelled_words(doomed->size()));
}

int settle_command(const Call& call) {
  auto opened = open_place(call);
  if (const int* status = std::get_if<int>(&opened)) return *status;
  const Place& place = *std::get<std::unique_ptr<Place>>(opened);
  const std::string& cluster = place.config.cluster;
  if (const auto known = place.node(call.node); !known) return fail(call, cluster, known.error());
  auto taken = take_seat(call, place);
  if (const int* status = std::get_if<int>(&taken)) return *status;
  auto provider = make_softlayer(place);
  if (!provider) return fail(call, cluster, provider.error());
  const std::string bought_not = call.node + " was not bought";
  const std::string is_guest = call.node + " is guest ";
  const std::string line = call.say ? *call.say : asked(settle_question(call.node));
  softlayer::Cancel& cancel = (*provider)->cancellation();
  Result<void> done = Error{Code::Refused, "neither \"" + bought_not + "\" nor \"" + is_guest +
                                               "NUMBER\" was said; nothing was changed"};
  if (line == bought_not) {
    const char* user = std::getenv("USER");
    done = cancel.was_not_bought(NodeId(call.node), user == nullptr ? "somebody" : user);
  } else if (line.starts_with(is_guest)) {
    std::int64_t guest = 0;
    const char* end = line.data() + line.size();
    const auto read = std::from_chars(line.data() + is_guest.size(), end, guest);
    if (read.ec == std::errc{} && read.ptr == end) done = cancel.is_guest(NodeId(call.node), guest);
  }
  if (!done) return fail(call, cluster, done.error());
  return told_guests(call, cluster, {}, call.node + ": written down.  next: skep up");
}

}  // namespace skep::coordinator
