#include "coordinator/cli/commands/place.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdlib>
#include <filesystem>

#include "common/files.h"
#include "coordinator/cli/commands/terminal.h"
#include "coordinator/config/nearest.h"
#include "coordinator/limits.h"
#include "coordinator/model/cluster_state.h"
#include "coordinator/providers/hosts/hosts.h"
#include "coordinator/ssh/bundle.h"
#include "coordinator/ssh/ssh_installer.h"
#include "coordinator/version.h"
#include "protocol/limits.h"

namespace skep::coordinator {
namespace {

namespace fs = std::filesystem;

constexpr std::uint32_t kOwnerOnly = 0700;
/// As a service's skep.yaml: the group skep may compare the two.
constexpr std::uint32_t kAppliedFile = 0640;

std::string ledger_path(const Place& place) {
  return place.folder + "/ledger.db";
}

/// "~/.ssh/id" and paths relative to the YAML, as people write them there.
std::string key_path(const std::string& written, const fs::path& folder) {
  if (written.empty()) return written;
  const char* home = std::getenv("HOME");
  if (written.starts_with("~/") && home != nullptr) return home + written.substr(1);
  return written.starts_with('/') ? written : (folder / written).string();
}

/// `folder` is the YAML's.  A key beside the ledger comes first.
void find_files(Config& config, const fs::path& folder) {
  std::error_code problem;
  SoftLayerConfig& softlayer = config.softlayer;
  for (std::string* own :
       {&softlayer.credentials.file, &softlayer.ssh_key, &softlayer.user_data, &softlayer.ca}) {
    *own = key_path(*own, folder);
  }
  for (NodeConfig& node : config.nodes) {
    const std::string own = own_key_path((folder / ".skep").string(), node.name);
    node.key = fs::exists(own, problem) ? own : key_path(node.key, folder);
  }
}

std::string applied_path(const Place& place) {
  return place.folder + "/applied.yaml";
}

/// "r:5000/skep/mariadb:10.11-2" -> "10.11"; empty: its tag names none.
std::string series(const std::string& image) {
  constexpr std::string_view kDigits = "0123456789";
  const std::size_t colon = image.find(':', image.rfind('/') + 1);
  if (colon == std::string::npos) return "";
  const std::string tag = image.substr(colon + 1);
  const std::size_t dot = tag.find('.');
  if (dot == 0 || dot == std::string::npos || tag.find_first_not_of(kDigits) != dot) return "";
  return tag.substr(0, tag.find_first_not_of(kDigits, dot + 1));
}

/// Stands where a provider could not be made: it says why.
class NoProvider : public Provider {
 public:
  explicit NoProvider(Error why) : why_(std::move(why)) {}
  Result<Ground> prepare() override { return why_; }
  Result<Machine> order(const NodeId&) override { return why_; }
  Result<std::vector<Machine>> describe() override { return why_; }

 private:
  Error why_;
};

/// An `up` keeps its YAML only beside a ledger that is open.  An `adopt` that failed has set it
/// aside.
bool has_lost_ledger(const Place& place) {
  std::error_code problem;
  const std::string applied = applied_path(place);
  const bool was_here = fs::exists(applied, problem) || fs::exists(applied + ".before", problem);
  return was_here && (!has_ledger(place) || fs::is_empty(ledger_path(place), problem));
}

Result<void> is_of(const Ledger& ledger, const std::string& name) {
  const std::string known = ledger.fact("name").value_or(name);
  if (known == name) return {};
  return Error{Code::Refused, "the ledger here is that of cluster " + known + ", not " + name +
                                  "; give each cluster a folder of its own"};
}

Result<void> same_cluster(Ledger& ledger, const std::string& name) {
  if (auto same = is_of(ledger, name); !same) return same;
  return ledger.fact("name") ? Result<void>{} : ledger.put({{"name", name}});
}

}  // namespace

std::string bundle_path() {
  std::error_code problem;
  const fs::path bin = fs::read_symlink("/proc/self/exe", problem).parent_path();
  const fs::path beside = bin.parent_path() / "opt-skep.tar";
  return fs::exists(beside, problem) ? beside.string()
                                     : (bin.parent_path() / "lib/skep/opt-skep.tar").string();
}

std::string own_key_path(const std::string& folder, const NodeId& node) {
  return folder + "/node-keys/" + node.value;
}

Result<NodeConfig> Place::node(const std::string& name) const {
  const auto found = std::ranges::find(config.nodes, NodeId(name), &NodeConfig::name);
  if (found != config.nodes.end()) return *found;
  std::vector<std::string> names;
  for (const NodeConfig& one : config.nodes) names.push_back(one.name.value);
  const auto meant = config::nearest(name, names);
  return Error{Code::Invalid,
               file + " names no node " + name +
                   (meant ? "; did you mean " + *meant + "?" : "; it has " + join(names, " "))};
}

std::variant<std::unique_ptr<Place>, int> open_place(const Call& call) {
  const std::string found = call.config.empty() ? find_config(".") : call.config;
  if (found.empty()) {
    return fail(call, "", Exit::Usage, "no skep.yaml here or in a folder above",
                {"skep init", "-c FILE"});
  }
  std::error_code problem;
  const fs::path path = fs::absolute(found, problem);
  auto text = read_file(path.string(), Bytes{kConfigMax.count + 1});
  if (!text && ::access(path.c_str(), R_OK) != 0 && errno == EACCES) {
    return fail(call, "", Exit::Refused,
                path.lexically_normal().string() +
                    " is another user's, a service's say, which answers root, and who was in the "
                    "group skep when they logged in: run this command with sudo");
  }
  if (!text) return fail(call, "", Exit::Usage, text.error().message);
  if (!*text) return fail(call, "", Exit::Usage, found + ": no such file", {"skep init"});

  auto place = std::make_unique<Place>();
  place->file = fs::proximate(path, fs::current_path(problem), problem).string();
  if (place->file.empty()) place->file = found;
  Parsed parsed = parse_config(place->file, **text);
  if (!parsed.faults.empty()) {
    if (call.json) {
      print_document(
          faults_document(call.command, place->file, parsed.faults, SystemClock().now().utc));
    } else {
      tell(faults_text(place->file, parsed.faults));
    }
    return static_cast<int>(Exit::Usage);
  }
  const bool says_them = call.command == "up" || call.command == "check" || call.command == "plan";
  if (says_them) tell(remarks_text(place->file, parsed.remarks));
  place->config = std::move(parsed.config);
  place->text = std::move(**text);
  const fs::path folder = path.lexically_normal().parent_path();
  place->folder = (folder / ".skep").string();
  find_files(place->config, folder);
  return place;
}

std::variant<std::unique_ptr<Place>, int> open_place_to_watch(const Call& call) {
  std::error_code problem;
  const std::string found = call.config.empty() ? find_config(".") : call.config;
  const fs::path folder = fs::absolute(found, problem).lexically_normal().parent_path();
  auto place = std::make_unique<Place>();
  place->file = found;
  place->folder = (folder / ".skep").string();
  const auto text = read_file(applied_path(*place), Bytes{kConfigMax.count + 1});
  if (found.empty() || !text || !*text) return open_place(call);
  Parsed parsed = parse_config(place->file, **text);
  if (!parsed.faults.empty()) return open_place(call);  // written by a build that knew other keys
  place->config = std::move(parsed.config);
  place->text = **text;
  find_files(place->config, folder);
  return place;
}

bool is_half_moved(const Place& place) {
  std::error_code problem;
  // One that may not be looked into is there.
  return fs::status(place.folder, problem).type() == fs::file_type::not_found &&
         fs::exists(place.folder + ".moved/ledger.db", problem);
}

Result<void> make_state_folder(const Place& place) {
  if (is_half_moved(place)) {
    return Error{Code::Refused, place.folder +
                                    " is half moved, by a `skep serve --install` that was cut; "
                                    "nothing was changed. `sudo skep serve --install` goes on"};
  }
  return make_folder(place.folder, kOwnerOnly);
}

Result<void> keep_applied(const Place& place) {
  return replace_file(applied_path(place), place.text, kAppliedFile);
}

bool is_applied(const Place& place) {
  const auto text = read_file(applied_path(place), kConfigMax);
  return text && *text == place.text;
}

bool may_read_applied(const Place& place) {
  return ::access(applied_path(place).c_str(), R_OK) == 0 || errno != EACCES;
}

Config applied_config(const Place& place) {
  const auto text = read_file(applied_path(place), Bytes{kConfigMax.count + 1});
  if (!text || !*text) return place.config;
  Parsed parsed = parse_config(place.file, **text);
  // Written by a build that knew other keys: what the operator has now is the best there is.
  if (!parsed.faults.empty()) return place.config;
  find_files(parsed.config, fs::path(place.folder).parent_path());
  return std::move(parsed.config);
}

Result<void> may_apply(const Place& place, const Ledger& ledger) {
  // A service has had its ledger open since before the YAML was edited.
  if (auto same = is_of(ledger, place.config.cluster); !same) return same;
  const auto fact = [&](const std::string& name) { return ledger.fact(name).value_or(""); };
  const Config before = applied_config(place);
  const Config& now = place.config;
  // Data outlive a `down`; the history ends with them.
  const bool has_data = !fact("state_uuid").empty();
  const std::string of_data = series(before.galera.image);
  const std::string of_image = series(now.galera.image);
  if (has_data && !of_data.empty() && !of_image.empty() && of_data != of_image) {
    return Error{Code::Refused,
                 place.file + ": galera.image is of MariaDB " + of_image +
                     ", and the data are of " + of_data +
                     "; nothing was changed. Skep does not run mariadb-upgrade: dump, a new "
                     "cluster, restore"};
  }
  if (fact("down") == "done") return {};
  // Each from the fact on by which it stands: a subnet that hosts refuse can still be another.
  const std::array<std::array<std::string, 4>, 3> fixed{
      {{"gate/seeded", "galera.cluster_name", before.galera.cluster_name, now.galera.cluster_name},
       {"gate/quorate", "consul.datacenter", before.consul.datacenter, now.consul.datacenter},
       {"network_id", "network.subnet", before.overlay_subnet, now.overlay_subnet}}};
  for (const auto& [since, key, was, is] : fixed) {
    if (was == is || fact(since).empty()) continue;
    return Error{Code::Refused,
                 place.file + ": " + key + " is " + was +
                     " for as long as the cluster stands, and not " + is +
                     "; nothing was changed. Write that again, or `skep down` first"};
  }
  return {};
}

std::vector<NodeConfig> nodes_as_written(const Place& place) {
  std::vector<NodeConfig> nodes = parse_config(place.file, place.text).config.nodes;
  for (NodeConfig& node : nodes) {
    node.key = key_path(node.key, fs::path(place.folder).parent_path());
  }
  return nodes;
}

Result<void> names_keys_for_root(const Place& place) {
  const char* caller = std::getenv("SUDO_USER");
  struct stat seen {};
  const bool roots = ::stat(place.folder.c_str(), &seen) == 0 && seen.st_uid == 0;
  if (caller == nullptr || std::string_view(caller) == "root" || roots) return {};
  for (const NodeConfig& node : parse_config(place.file, place.text).config.nodes) {
    if (!node.key.starts_with("~/")) continue;
    return Error{Code::Refused, place.file + ":" + std::to_string(node.line) + ": the key of " +
                                    node.name.value + " is " + node.key +
                                    ", and under sudo ~ is root's home; write its whole path"};
  }
  return {};
}

bool has_ledger(const Place& place) {
  std::error_code problem;
  // One that may not be looked for is there: `open_ledger` says that it wants sudo.
  return fs::status(ledger_path(place), problem).type() != fs::file_type::not_found;
}

Result<void> may_look_inside(const Place& place) {
  if (::access(place.folder.c_str(), R_OK) == 0 || errno != EACCES) return {};
  return Error{Code::Refused, place.folder +
                                  " is another user's, with the ledger and the keys to the nodes: "
                                  "run this command with sudo"};
}

Result<std::unique_ptr<Ledger>> open_ledger(const Place& place) {
  if (auto made = make_state_folder(place); !made) return std::move(made).error();
  if (auto may = may_look_inside(place); !may) return std::move(may).error();
  if (has_lost_ledger(place)) {
    return Error{Code::Refused, ledger_path(place) +
                                    ": is gone or empty since the last `up`, and none is made in "
                                    "its place; take away what is left of it, then `skep state "
                                    "import FILE`, or `skep adopt`"};
  }
  auto ledger = open_sqlite_ledger(ledger_path(place));
  if (!ledger) return std::move(ledger).error().within(ledger_path(place));
  if (auto same = same_cluster(**ledger, place.config.cluster); !same) {
    return std::move(same).error();
  }
  return ledger;
}

Result<std::unique_ptr<Ledger>> look_into_ledger(const Place& place) {
  if (has_ledger(place) || has_lost_ledger(place)) return open_ledger(place);
  return make_memory_ledger();
}

Result<std::map<std::string, std::string>> forget_machines(const Place& place, const Ledger& ledger,
                                                           std::span<const NodeId> nodes) {
  // Another machine has another host key.
  for (const NodeId& node : nodes) {
    auto removed = remove_file(install::known_hosts_path(place.folder, node));
    if (!removed) return std::move(removed).error();
  }
  return without_machines(ledger, nodes);
}

std::unique_ptr<LocalProvider> make_local(const Place& place, const ClusterId& cluster) {
  return std::make_unique<LocalProvider>(
      place.config, cluster,
      LocalProvider::Place{.state = place.folder, .cache = local_cache(), .program = ""});
}

Result<std::unique_ptr<SoftLayerProvider>> make_softlayer(const Place& place) {
  if (place.config.provider != ProviderKind::SoftLayer) {
    const bool local = place.config.provider == ProviderKind::Local;
    return Error{Code::Invalid,
                 place.file + " has provider " + name(place.config.provider) +
                     ": only guests of softlayer are bought and cancelled. " +
                     (local ? "`skep local destroy` ends all machines"
                            : "A host that is switched off is forgotten by `skep replace NODE`")};
  }
  // Where it is lost the account is asked all the same: by `adopt` and `orphans`.
  Result<std::unique_ptr<Ledger>> ledger = make_memory_ledger();
  if (has_ledger(place)) ledger = open_ledger(place);
  if (!ledger) return std::move(ledger).error();
  return std::make_unique<SoftLayerProvider>(
      place.config, std::move(*ledger),
      SoftLayerProvider::Place{.state = place.folder, .agreed = place.agreed});
}

std::unique_ptr<Provider> make_provider(const Place& place, const ClusterId& cluster) {
  if (place.config.provider == ProviderKind::SoftLayer) {
    auto made = make_softlayer(place);
    if (made) return std::move(*made);
    return std::make_unique<NoProvider>(std::move(made).error());
  }
  if (place.config.provider == ProviderKind::Hosts) {
    return std::make_unique<HostsProvider>(place.config);
  }
  return make_local(place, cluster);
}

std::unique_ptr<Installer> make_installer(const Place& place) {
  return std::make_unique<SshInstaller>(place.folder, bundle_path());
}

std::string agent_version() {
  using protocol::kBuildIdShown;
  const auto id = install::build_id_of(bundle_path());
  if (!id || id->size() < kBuildIdShown) return "";
  return std::string(kVersion) + "+" + id->substr(0, kBuildIdShown);
}

}  // namespace skep::coordinator
