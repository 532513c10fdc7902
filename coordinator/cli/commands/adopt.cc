// skep adopt: takes a cluster over whose ledger is lost, by what its nodes keep.
//
// The new ledger stands first; from then on every step is repeatable, and `skep adopt` goes on
// where it was.

#include "coordinator/cli/render/adopt.h"

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <thread>

#include "common/random.h"
#include "common/reason.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/provider_factory.h"
#include "coordinator/cli/remote.h"
#include "coordinator/cli/render/status.h"
#include "coordinator/cli/render/up_end.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/json_output.h"
#include "coordinator/pki/secrets.h"
#include "coordinator/providers/softlayer/order.h"
#include "coordinator/runtime/state/inherit.h"
#include "coordinator/runtime/state/inherit_guests.h"
#include "coordinator/runtime/state/move.h"

namespace skep::coordinator {
namespace {

namespace fs = std::filesystem;

Result<Bequest> ask_node(const ClusterContext& context, const Machine& machine) {
  auto ended = run_script(context, machine, bequest_script());
  if (!ended) return std::move(ended).error();
  if (ended->status != 0) {
    return Error{Code::Unavailable, machine.node.value + ": " + ended->err};
  }
  return read_bequest(machine.node, ended->out);
}

/// What is to be taken over: the machines, and of guests that were bought how the account has them.
struct Estate {
  std::vector<Machine> machines;
  std::vector<softlayer::Doomed> guests;
  std::string key;  // the fingerprint of the one that Skep made for them
};

/// By their mark: the ledger that knew their ids is lost.
Result<Estate> find_guests(const ClusterContext& context) {
  auto provider = make_softlayer(context);
  if (!provider) return std::move(provider).error();
  auto guests = (*provider)->cancellation().orphans();
  if (!guests) return std::move(guests).error();
  Estate estate{.machines = {}, .guests = {}, .key = (*provider)->made_key()};
  for (softlayer::Doomed& one : *guests) {
    if (!context.node(one.node.value)) continue;
    const auto other = std::ranges::find(estate.guests, one.node, &softlayer::Doomed::node);
    if (other != estate.guests.end()) {
      return Error{Code::Refused,
                   "two guests bear the mark of " + one.node.value + ": " + words_of(other->guest) +
                       " and " + words_of(one.guest) + "; one must go first: skep orphans",
                   Reason::DuplicateMachine};
    }
    estate.machines.push_back((*provider)->machine_of(one.node, one.guest));
    estate.machines.back().running = one.guest.running;
    estate.guests.push_back(std::move(one));
  }
  return estate;
}

Result<Estate> find_estate(const ClusterContext& context) {
  if (context.config.provider == ProviderKind::SoftLayer) return find_guests(context);
  auto machines = find_machines(context);
  if (!machines) return std::move(machines).error();
  return Estate{.machines = std::move(*machines), .guests = {}, .key = ""};
}

/// Every node of the YAML at once; one that is not heard may know of a higher term.
Result<std::vector<Bequest>> ask_nodes(const ClusterContext& context,
                                       const std::vector<Machine>& machines) {
  std::string off;
  for (const NodeConfig& node : context.config.nodes) {
    const auto found = std::ranges::find(machines, node.name, &Machine::node);
    if (found == machines.end() || !found->running) {
      off += (off.empty() ? "" : ", ") + node.name.value;
    }
  }
  if (!off.empty()) {
    return Error{Code::Unavailable, off + " must be heard first: its machine does not run"};
  }
  std::vector<Result<Bequest>> answers(machines.size(), Error{Code::Internal, "not asked"});
  {
    std::vector<std::jthread> asks;
    for (std::size_t i = 0; i < machines.size(); ++i) {
      asks.emplace_back([&, i] { answers[i] = ask_node(context, machines[i]); });
    }
  }
  std::vector<Bequest> all;
  for (Result<Bequest>& answer : answers) {
    if (!answer) return std::move(answer).error().within("every node must be heard");
    all.push_back(std::move(*answer));
  }
  return all;
}

/// Whoever lost the ledger may have lost these to others: none is used again.
Result<void> set_old_keys_aside(const ClusterContext& context) {
  for (const char* name : {"secrets", "ca", "operator", "applied.yaml"}) {
    std::error_code problem;
    const std::string path = context.folder + "/" + name;
    if (!fs::exists(path, problem)) continue;
    fs::remove_all(path + ".before", problem);
    fs::rename(path, path + ".before", problem);
    if (problem) return Error{Code::Unavailable, path + ": " + problem.message()};
  }
  return {};
}

Result<Term> make_ledger(const ClusterContext& context, StateFile state) {
  state.facts.apply({{fact::kAdoptionPending, true}});
  if (auto aside = set_old_keys_aside(context); !aside) return std::move(aside).error();
  SystemRandom random;
  return put_state(context.folder, state, random);
}

/// The exit status where it ends here.
std::optional<int> take_over(const Invocation& invocation, const AdoptOptions& options,
                             const ClusterContext& context) {
  const std::string& cluster = context.config.cluster;
  const auto estate = find_estate(context);
  if (!estate) return fail(invocation, cluster, estate.error());
  const auto bequests = ask_nodes(context, estate->machines);
  if (!bequests && bequests.error().reason == Reason::NodeStateUnsupported) {
    return fail(invocation, cluster, bequests.error());
  }
  if (!bequests) {
    return fail(
        invocation, cluster, bequests.error(),
        {"bring it back, or, where it is gone for good and off, take it out of " + context.file,
         "skep adopt"});
  }
  auto state = inherit(context.config, *bequests, SystemClock().now().utc);
  if (!state) return fail(invocation, cluster, state.error());
  if (const auto put = inherit_guests(*state, estate->guests, estate->key); !put) {
    return fail(invocation, cluster, put.error());
  }
  tell(adopt_text(cluster, *bequests, left_behind(context.config, *bequests),
                  progress_style(invocation)));
  const std::string sentence = "adopt " + cluster;
  if (options.confirm != cluster && !typed("Whoever held it before is obeyed no more.", sentence)) {
    return refuse(invocation, cluster, Reason::ConfirmationRequired,
                  "not confirmed: it wants the sentence \"" + sentence +
                      "\" typed, or --confirm=" + cluster + "; nothing was changed");
  }
  auto taken = take_seat_to_change(invocation, context);
  if (const int* status = std::get_if<int>(&taken)) return *status;
  const auto term = make_ledger(context, *state);
  if (!term) return fail(invocation, cluster, term.error());
  return std::nullopt;
}

/// Returns a shell script that sets the root password through stdin, to keep it out of `ps`.
std::string password_script(const std::string& node, const std::string& password) {
  // Which accounts there are differs by image; what is not there is passed over.
  return "docker exec -i db-" + node +
         " mariadb --user=root --batch <<'SQL'\n"
         "ALTER USER IF EXISTS root@localhost IDENTIFIED VIA unix_socket OR mysql_native_password "
         "USING PASSWORD('" +
         password +
         "');\n"
         "ALTER USER IF EXISTS root@'%' IDENTIFIED BY '" +
         password + "';\nSQL\n";
}

/// Through the socket inside a member that serves; its statements reach all.  Root keeps its entry
/// by the socket; whoever knew the old password has none any more.
Result<void> set_password(const ClusterContext& context, const View& view) {
  const auto secrets = read_secrets(context.folder);
  if (!secrets) return secrets.error();
  if (!*secrets) return Error{Code::Corrupt, "there is no root password to set"};
  const auto member = std::ranges::find(view.nodes, protocol::Stage::Serving, &NodeView::stage);
  if (member == view.nodes.end()) return Error{Code::Unavailable, "no member serves"};
  const auto machine = find_machine(context, member->name.value);
  if (!machine) return machine.error();
  const auto ended = run_script(
      context, *machine, password_script(member->name.value, (*secrets)->root_password.reveal()));
  if (!ended) return ended.error();
  if (ended->status == 0) return {};
  return Error{Code::Unavailable, member->name.value + ": root's password: " + ended->err};
}

int go_on(const Invocation& invocation, const ClusterContext& context) {
  const std::string& cluster = context.config.cluster;
  const std::vector<std::string> again{"skep adopt"};
  const auto ended = change(invocation, context, Request{.aim = Aim::Up});
  if (const int* status = std::get_if<int>(&ended)) return *status;
  const View& view = std::get<Changed>(ended).view;
  const int exit_code = exit_of(view, as_wanted(view));
  if (exit_code != 0) {
    if (invocation.json) {
      print_document(up_document(view, exit_code));
    } else {
      print(up_end_text(view, result_style(invocation), again.front()));
    }
    return exit_code;
  }
  if (auto set = set_password(context, view); !set)
    return fail(invocation, cluster, set.error(), again);
  auto ledger = open_ledger(context);
  if (!ledger) return fail(invocation, cluster, ledger.error(), again);
  if (auto put = (*ledger)->put({{fact::kAdoptionPending, kUnset}}); !put) {
    return fail(invocation, cluster, put.error(), again);
  }
  const std::string words = cluster + " is adopted, in term " +
                            std::to_string((*ledger)->get(fact::kTerm)) +
                            ": a new CA, new certificates on every node, a new root password";
  if (invocation.json) {
    print_document(json_envelope("adopt", cluster, view.at, {{"words", words}}));
  } else {
    print(words + "\n  next   skep verify · skep status · skep state export FILE\n");
  }
  return 0;
}

}  // namespace

int run_command(const Invocation& invocation, const AdoptOptions& options) {
  auto opened = load_context(invocation);
  if (const int* status = std::get_if<int>(&opened)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(opened);
  if (has_ledger(context)) {
    auto ledger = open_ledger(context);
    if (!ledger) return fail(invocation, context.config.cluster, ledger.error());
    if (!(*ledger)->get(fact::kAdoptionPending)) {
      return refuse(invocation, context.config.cluster, Reason::LedgerExists,
                    "there is a ledger in " + context.folder + ": nothing needs to be adopted",
                    {"skep status", "skep up"});
    }
  } else if (const auto status = take_over(invocation, options, context)) {
    return *status;
  }
  return go_on(invocation, context);
}

}  // namespace skep::coordinator
