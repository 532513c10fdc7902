#include "coordinator/cli/known_secrets.h"

#include "common/files.h"
#include "common/strings.h"
#include "coordinator/api/console/token.h"
#include "coordinator/backup/pruning.h"
#include "coordinator/cluster/applied_config.h"
#include "coordinator/pki/account_store.h"
#include "coordinator/pki/credential_store.h"
#include "coordinator/pki/repository_access.h"
#include "coordinator/pki/site_secrets.h"

namespace skep::coordinator {
namespace {

/// Takes every line of every file, so that a new kind of secret cannot be forgotten here.
void add_stored_secrets(const std::string& directory, std::vector<Secret>& secrets) {
  // The last line of a PEM block can be short enough to occur by chance.
  constexpr std::size_t kMinPemLine = 16;
  const auto names = list_directory(directory);
  if (!names || !*names) return;
  for (const std::string& name : **names) {
    const auto text = read_file(directory + "/" + name);
    if (!text || !*text) continue;
    const bool pem = contains(**text, "-----BEGIN");
    for (const std::string& line : split_crlf_lines(**text)) {
      if (pem && (line.starts_with("-----") || line.size() < kMinPemLine)) continue;
      secrets.emplace_back(line);
      if (!pem) secrets.push_back(native_password_hash(Secret(line)));
    }
  }
}

void add_node_tokens(const ClusterContext& context, std::vector<Secret>& secrets) {
  for (const auto& [id, material] : read_keyring(context.state_dir).entries) {
    if (id.kind == Credential::DiskKeys) {
      for (const NodeConfig& machine : context.roster)
        secrets.push_back(protocol::recovery_key(material.secret, machine.name).passphrase);
    }
    if (id.kind != Credential::ConsulTokens && id.kind != Credential::NodeKeys) continue;
    for (const NodeConfig& machine : context.roster) {
      const Secret token = protocol::consul_token(material.secret, machine.name.value);
      secrets.insert(secrets.end(), {token, protocol::consul_recovery_token(token)});
    }
  }
}

void add_repository_secrets(const Result<protocol::RepositoryAccess>& access,
                            std::vector<Secret>& secrets) {
  if (!access) return;
  secrets.push_back(access->password);
  for (const auto& [name, value] : access->environment) {
    if (!name.ends_with("_REGION") && !name.ends_with("_USERNAME")) secrets.push_back(value);
  }
}

void add_configured_secrets(const Config& config, std::vector<Secret>& secrets) {
  const WatchConfig& watch = config.watch;
  for (const std::string& url : {watch.webhook, watch.slack, watch.alertmanager, watch.heartbeat})
    secrets.emplace_back(url);
  const std::string& proxy = config.http_proxy.url.reveal();
  if (contains(proxy, "@")) secrets.emplace_back(text_between(proxy, "://", "@"));
}

}  // namespace

std::vector<Secret> known_secrets(const ClusterContext& context) {
  std::vector<Secret> secrets;
  add_stored_secrets(context.state_dir + "/secrets", secrets);
  add_node_tokens(context, secrets);
  add_repository_secrets(read_repository_access(context.state_dir), secrets);
  add_repository_secrets(read_prune_login(context), secrets);
  add_repository_secrets(read_site_secrets(context.state_dir).seed_repository, secrets);
  add_configured_secrets(context.config, secrets);
  add_configured_secrets(applied_config(context), secrets);
  secrets.push_back(read_console_token(context.state_dir).value_or(Secret()));
  return secrets;
}

}  // namespace skep::coordinator
