// The cluster that a command acts on: its configuration and where its state is stored.

#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "common/result.h"
#include "coordinator/config/config.h"
#include "coordinator/model/view/view.h"
#include "coordinator/options/my_cnf.h"

namespace skep::coordinator {

struct ClusterContext {
  Config config;
  std::string file;       // Path of skep.yaml, as shown in messages.
  std::string text;       // Contents of that file.
  std::string state_dir;  // Absolute path of the state directory, which may not exist yet.
  std::vector<NodeConfig> roster{};  // The result of read_roster() when the context was loaded.

  /// Returns the roster's entry for a node name or a machine name. Fails with Code::Invalid,
  /// suggesting a similar name, if there is none.
  Result<NodeConfig> node(const std::string& name) const;
  /// Returns the machine names for `names`, without duplicates. Fails like node().
  Result<std::vector<NodeId>> machines(const std::vector<std::string>& names) const;
};

/// What the parser has found in skep.yaml.
struct ConfigFindings {
  std::string file;
  std::vector<Diagnostic> errors;
  std::vector<Diagnostic> warnings;
};

/// Parses the skep.yaml at `config`. If that is empty, searches from the current directory upwards.
/// Fails with Reason::ConfigInvalid if the file has errors, which `findings` then lists.
///
/// `option_files` replaces the files of galera.config_file. If it has no functions, none is read.
Result<ClusterContext> load_context(
    const std::string& config, ConfigFindings* findings = nullptr,
    const std::optional<options::FileSource>& option_files = std::nullopt);

/// Returns access to the files that a skep.yaml in `directory` names.
options::FileSource files_relative_to(const std::filesystem::path& directory);

/// Asks the running coordinator for the status. Fails with Code::Unavailable if there is none.
Result<View> request_view(const ClusterContext& context);

/// Returns the cluster's machines (model/nodes/roster.h). A user who may not read the ledger gets
/// only their names, from the service. If neither is available, returns the nodes of skep.yaml.
std::vector<NodeConfig> read_roster(const ClusterContext& context);

/// Makes a path from skep.yaml absolute. `directory` is the directory of that file. Under sudo,
/// "~/" stays the home of the calling user if that user owns `directory`.
std::string resolve_path(const std::string& path, const std::filesystem::path& directory);

/// Applies resolve_path() to the file paths of `config`. The copies that were made for the service
/// take precedence.
void resolve_paths(Config& config, const std::filesystem::path& directory);

/// Returns the nodes with the key paths from skep.yaml, ignoring copies in the state directory.
std::vector<NodeConfig> nodes_as_written(const ClusterContext& context);

/// Fails with Reason::SshKeyPathAmbiguous if sudo turns a key path that starts with "~/" into
/// root's key, although another user set up the cluster.
Result<void> check_key_paths_under_sudo(const ClusterContext& context);

}  // namespace skep::coordinator
