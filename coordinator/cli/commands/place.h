// Place: the cluster that a command is about: its configuration and its state folder.

#pragma once

#include <map>
#include <memory>
#include <span>
#include <string>
#include <variant>

#include "common/result.h"
#include "coordinator/cli/commands/call.h"
#include "coordinator/config/config.h"
#include "coordinator/model/ledger.h"
#include "coordinator/providers/local/local.h"
#include "coordinator/providers/provider.h"
#include "coordinator/providers/softlayer/softlayer.h"
#include "coordinator/ssh/installer.h"

namespace skep::coordinator {

struct Place {
  Config config;
  std::string file;             // as the operator reads it: "skep.yaml"
  std::string text;             // of that file
  std::string folder;           // of the state: absolute, mode 0700 once it is made
  softlayer::Agreement agreed;  // guests are for money: nothing else is ordered

  /// Code::NotFound where the YAML does not name it.
  Result<NodeConfig> node(const std::string& name) const;
};

/// Finds and reads the YAML.  What is wrong with it has been told then; the exit status is given.
std::variant<std::unique_ptr<Place>, int> open_place(const Call& call);

/// For a service, which keeps what stands: by the YAML of the last `up` where there is one, so that
/// one that is half edited, or gone, ends no watch.
std::variant<std::unique_ptr<Place>, int> open_place_to_watch(const Call& call);

/// Code::Refused: it is half moved, and another would begin another cluster.
Result<void> make_state_folder(const Place& place);
/// A `serve --install` was cut after it had set the folder aside, and before a link led to another.
bool is_half_moved(const Place& place);

/// The YAML as the last `up` or `recover` took it, for whoever keeps what stands: what was written
/// since waits for the next `up`.
Result<void> keep_applied(const Place& place);
/// It is the present one.
bool is_applied(const Place& place);
/// False: it is there, and closed to this user.
bool may_read_applied(const Place& place);
/// The present YAML where there is none yet, or none that may be read.
Config applied_config(const Place& place);
/// Code::Refused: it changes what the nodes have in common while they stand.  One that took it
/// alone would be out of the cluster.
Result<void> may_apply(const Place& place, const Ledger& ledger);

/// Each node's key where the YAML says, whatever copy of it lies with the ledger.
std::vector<NodeConfig> nodes_as_written(const Place& place);
/// Code::Refused: under sudo ~ is root's home, where another key may lie than the one that a person
/// has brought the cluster up with.
Result<void> names_keys_for_root(const Place& place);

/// Code::Refused: the folder is another user's, a service's say.  Members of its group may ask
/// that, and no more.
Result<void> may_look_inside(const Place& place);

/// Opened, made where there never was one; Code::Refused: it is lost, or of a cluster with another
/// name.
bool has_ledger(const Place& place);
Result<std::unique_ptr<Ledger>> open_ledger(const Place& place);
/// The ledger as it is; one in memory where there never was one.
Result<std::unique_ptr<Ledger>> look_into_ledger(const Place& place);

/// These nodes' machines are gone: the facts by which the ledger forgets them, to be put in one
/// stroke.  Their host keys are forgotten at once.  Says the same when it is run again.
Result<std::map<std::string, std::string>> forget_machines(const Place& place, const Ledger& ledger,
                                                           std::span<const NodeId> nodes);

/// `place` outlives what is made here.
std::unique_ptr<Provider> make_provider(const Place& place, const ClusterId& cluster);
/// Code::Invalid: the YAML has another provider.
Result<std::unique_ptr<SoftLayerProvider>> make_softlayer(const Place& place);
std::unique_ptr<LocalProvider> make_local(const Place& place, const ClusterId& cluster);
std::unique_ptr<Installer> make_installer(const Place& place);
/// /opt/skep as an archive: beside the build's programs, or where a package puts it.
std::string bundle_path();
/// A node's ssh key that lies with the ledger, for a coordinator that has a user of its own.
std::string own_key_path(const std::string& folder, const NodeId& node);
/// What an agent says of itself that was installed from our bundle; empty where there is no bundle.
std::string agent_version();

}  // namespace skep::coordinator
