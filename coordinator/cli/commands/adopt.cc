// skep adopt: rebuilds a lost ledger from the state on the nodes, and takes over the cluster.
//
// The new ledger is written first. Every later step is idempotent, so running it again resumes.

#include "coordinator/cli/render/adopt.h"

#include <algorithm>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <thread>

#include "common/machine_name.h"
#include "common/random.h"
#include "common/reason.h"
#include "coordinator/cli/change.h"
#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/provider_factory.h"
#include "coordinator/cli/remote.h"
#include "coordinator/cli/render/status.h"
#include "coordinator/cli/render/summary.h"
#include "coordinator/cli/state_directory.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/model/json_output.h"
#include "coordinator/pki/secrets.h"
#include "coordinator/runtime/state/rebuild.h"
#include "coordinator/runtime/state/transfer.h"

namespace skep::coordinator {
namespace {

namespace fs = std::filesystem;

Result<NodeSnapshot> fetch_snapshot(const ClusterContext& context, const Machine& machine) {
  auto result = run_script(context, machine, node_snapshot_script());
  if (!result) return std::move(result).error();
  if (result->status != 0) {
    return Error{Code::Unavailable, machine.node.value + ": " + result->err};
  }
  return parse_node_snapshot(machine.node, result->out);
}

Result<Inventory> find_inventory(const ClusterContext& context) {
  if (auto allowed = check_state_access(context); !allowed) return std::move(allowed).error();
  const auto provider = make_provider(context);
  if (!provider) return provider.error();
  return (*provider)->discover();
}

/// Reads all nodes in parallel. Each must respond, because any of them may have the highest term.
Result<std::vector<NodeSnapshot>> fetch_snapshots(const ClusterContext& context,
                                                  const std::vector<Machine>& machines) {
  std::string off;
  for (const NodeConfig& node : context.config.nodes) {
    const auto runs_node = [&](const Machine& machine) {
      return machine.running && configured_name(machine.node) == node.name;
    };
    if (std::ranges::none_of(machines, runs_node)) {
      off += (off.empty() ? "" : ", ") + node.name.value;
    }
  }
  if (!off.empty()) {
    return Error{Code::Unavailable, "adoption needs every node, but these are not running: " + off};
  }
  std::vector<Result<NodeSnapshot>> responses(machines.size(), Error{Code::Internal, "not asked"});
  {
    std::vector<std::jthread> threads;
    for (std::size_t i = 0; i < machines.size(); ++i) {
      threads.emplace_back([&, i] { responses[i] = fetch_snapshot(context, machines[i]); });
    }
  }
  std::vector<NodeSnapshot> snapshots;
  for (Result<NodeSnapshot>& response : responses) {
    if (!response) return std::move(response).error().within("adoption needs every node");
    snapshots.push_back(std::move(*response));
  }
  return snapshots;
}

/// The old secrets may have leaked when the ledger was lost, so none of them is reused.
Result<void> set_old_keys_aside(const ClusterContext& context) {
  for (const char* name : {"secrets", "ca", "operator", "applied.yaml"}) {
    std::error_code ec;
    const std::string path = context.state_dir + "/" + name;
    if (!fs::exists(path, ec)) continue;
    fs::remove_all(path + ".before", ec);
    fs::rename(path, path + ".before", ec);
    if (ec) return Error{Code::Unavailable, path + ": " + ec.message()};
  }
  return {};
}

Result<Term> create_adopted_ledger(const ClusterContext& context, StateFile state) {
  state.facts.apply({{fact::kAdoptionPending, true}});
  if (auto aside = set_old_keys_aside(context); !aside) return std::move(aside).error();
  SystemRandom random;
  return import_state(context.state_dir, state, random);
}

/// Asks for confirmation and creates the ledger. On failure, returns the exit status.
std::optional<int> start_adoption(const Invocation& invocation, const AdoptOptions& options,
                                  const ClusterContext& context) {
  const std::string& cluster = context.config.cluster;
  const auto inventory = find_inventory(context);
  if (!inventory) return fail(invocation, cluster, inventory.error());
  const auto snapshots = fetch_snapshots(context, inventory->machines);
  if (!snapshots && snapshots.error().reason == Reason::NodeStateUnsupported) {
    return fail(invocation, cluster, snapshots.error());
  }
  if (!snapshots) {
    return fail(
        invocation, cluster, snapshots.error(),
        {"Bring the node back. If it is permanently off, remove it from " + context.file + ".",
         "skep adopt"});
  }
  auto state = rebuild_state(context.config, *snapshots, SystemClock().now().utc);
  if (!state) return fail(invocation, cluster, state.error());
  state->facts.apply(inventory->facts);
  state->intents.insert(state->intents.end(), inventory->intents.begin(), inventory->intents.end());
  print_stderr(adopt_text(cluster, *snapshots, unlisted_peers(context.config, *snapshots),
                          progress_style(invocation)));
  const std::string phrase = "adopt " + cluster;
  if (options.confirm != cluster &&
      !prompt_for_phrase("The nodes will stop accepting the previous coordinator.", phrase)) {
    return refuse_unconfirmed(invocation, cluster, "--confirm " + cluster);
  }
  auto acquired = acquire_lock_for_change(invocation, context);
  if (const int* status = std::get_if<int>(&acquired)) return *status;
  const auto term = create_adopted_ledger(context, *state);
  if (!term) return fail(invocation, cluster, term.error());
  return std::nullopt;
}

/// Returns a shell script that sets the root password through stdin, to keep it out of `ps`.
std::string password_script(const std::string& node, const std::string& password) {
  // The root accounts differ between images.
  return "docker exec -i " + member_container(node) +
         " mariadb --user=root --batch <<'SQL'\n"
         "ALTER USER IF EXISTS root@localhost IDENTIFIED VIA unix_socket OR mysql_native_password "
         "USING PASSWORD('" +
         password +
         "');\n"
         "ALTER USER IF EXISTS root@'%' IDENTIFIED BY '" +
         password + "';\nSQL\n";
}

/// Changes the root password on one serving member, which replicates it to the others. Root can
/// still log in through the Unix socket.
Result<void> set_password(const ClusterContext& context, const View& view) {
  const auto secrets = read_secrets(context.state_dir);
  if (!secrets) return secrets.error();
  if (!*secrets)
    return Error{Code::Corrupt, "the new root password is missing from " + context.state_dir};
  const auto member = std::ranges::find_if(view.nodes, [](const NodeView& node) {
    return node.stage == protocol::Stage::Serving && !node.arbitrator;
  });
  if (member == view.nodes.end())
    return Error{Code::Unavailable, "cannot change the root password: no member is serving"};
  const auto machine = find_machine(context, member->name.value);
  if (!machine) return machine.error();
  const auto result = run_script(
      context, *machine, password_script(member->name.value, (*secrets)->root_password.reveal()));
  if (!result) return result.error();
  if (result->status == 0) return {};
  return Error{Code::Unavailable,
               member->name.value + ": cannot change the root password: " + result->err};
}

int finish_adoption(const Invocation& invocation, const ClusterContext& context) {
  const std::string& cluster = context.config.cluster;
  const std::vector<std::string> retry{"skep adopt"};
  const auto result = run_change(invocation, context, Request{.kind = RunKind::Up});
  if (const int* status = std::get_if<int>(&result)) return *status;
  const View& view = std::get<ChangeResult>(result).view;
  const int exit_code = exit_status(view, is_fully_serving(view));
  if (exit_code != 0) {
    if (invocation.json) {
      print_json(up_json(view, exit_code));
    } else {
      print(up_summary_text(view, result_style(invocation), retry.front()));
    }
    return exit_code;
  }
  if (auto set = set_password(context, view); !set)
    return fail(invocation, cluster, set.error(), retry);
  auto ledger = open_ledger(context);
  if (!ledger) return fail(invocation, cluster, ledger.error(), retry);
  if (auto written = (*ledger)->put({{fact::kAdoptionPending, kUnset}}); !written) {
    return fail(invocation, cluster, written.error(), retry);
  }
  const std::string message = "Adopted cluster " + cluster + " (coordinator term " +
                              std::to_string((*ledger)->get(fact::kTerm)) +
                              "). The CA, the certificates and the root password are new.";
  if (invocation.json) {
    print_json(json_envelope("adopt", cluster, view.at, {{"message", message}}));
  } else {
    print(message + "\n" + next_steps({"skep verify", "skep state export FILE"}));
  }
  return 0;
}

}  // namespace

int run_command(const Invocation& invocation, const AdoptOptions& options) {
  auto loaded = load_context(invocation);
  if (const int* status = std::get_if<int>(&loaded)) return *status;
  const ClusterContext& context = *std::get<std::unique_ptr<ClusterContext>>(loaded);
  if (has_ledger(context)) {
    auto ledger = open_ledger(context);
    if (!ledger) return fail(invocation, context.config.cluster, ledger.error());
    if (!(*ledger)->get(fact::kAdoptionPending)) {
      return refuse(invocation, context.config.cluster, Reason::LedgerExists,
                    "nothing to adopt: " + context.state_dir + " already has a ledger",
                    {"skep status", "skep up"});
    }
  } else if (const auto status = start_adoption(invocation, options, context)) {
    return *status;
  }
  return finish_adoption(invocation, context);
}

}  // namespace skep::coordinator
