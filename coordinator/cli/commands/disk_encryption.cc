// skep disk encrypt and skep disk passphrase.

#include "coordinator/cli/commands/commands.h"
#include "coordinator/cli/operation_client.h"
#include "coordinator/cli/terminal.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/embedded/cluster_reader.h"
#include "coordinator/pki/credential_store.h"
#include "coordinator/policy/recovery/resync.h"

namespace skep::coordinator {

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const DiskEncryptOptions& options) {
  EncryptParams params;
  for (const std::string& name : options.nodes) {
    ASSIGN_OR_RETURN(const auto node, context.node(name));
    params.nodes.push_back(node.name);
  }
  if (options.nodes.empty()) {
    for (const NodeConfig& node : context.roster) params.nodes.push_back(node.name);
  }
  ASSIGN_OR_RETURN(const auto view, read_view(context));
  RETURN_IF_ERROR(check_no_unique_rows(view, params.nodes));

  print_stderr("Unless they are encrypted already, these nodes are drained and rebooted in turn: " +
               join_names(params.nodes) +
               ".\nEach overwrites its whole data disk, and "
               "gets a full copy of the data from another member (SST).\n");
  print_stderr("Its binary logs are lost, so keep replicas connected and up to date.\n");
  if (view.copy_time) print_stderr("Each copy takes " + estimate_text(*view.copy_time) + ".\n");
  const std::string& cluster = context.config.cluster;
  if (!invocation.yes &&
      !prompt_for_phrase("Your own containers, images and volumes on those nodes will be DELETED.",
                         "encrypt " + cluster)) {
    return not_confirmed(cluster, "--yes");
  }
  return run_operation(invocation, context, {.operation = std::move(params)});
}

Result<int> execute(const Invocation& invocation, const ClusterContext& context,
                    const DiskPassphraseOptions& options) {
  if (invocation.json) return Error{Code::Invalid, "this command has no JSON output"};
  ASSIGN_OR_RETURN(const auto node, context.node(options.node));
  ASSIGN_OR_RETURN(const auto ledger, read_ledger(context));
  if (context.config.disk.encryption.mode == protocol::Encryption::None) {
    print_stderr(
        "skep.yaml has no disks.encryption. This passphrase is of use only if the disk was "
        "encrypted earlier.\n");
  }
  // In every phase of a rotation, all disks have the active version.
  const std::uint64_t version = credential_state(ledger->facts(), Credential::DiskKeys).active();
  ASSIGN_OR_RETURN(const auto material,
                   read_credential(context.state_dir, {Credential::DiskKeys, version}));
  return print_or_fail(protocol::recovery_key(material.secret, node.name).passphrase.reveal() +
                       "\n");
}

}  // namespace skep::coordinator
