// The volumes, and the files in the data directory.

#include <set>

#include "agent/clients/consul.h"
#include "agent/clients/database.h"
#include "agent/clients/option_file.h"
#include "agent/clients/thin_pool.h"
#include "agent/effects/results.h"
#include "agent/preconditions/checks.h"
#include "common/strings.h"

namespace skep::agent::preconditions {
namespace {

/// A start creates InnoDB's temporary tablespace of 12 MiB, and some dozens of small files.
constexpr Bytes kMinFreeSpace = mib(32);
constexpr std::uint64_t kMinFreeInodes = 200;
/// File systems reject writes a little before they report no space at all.
constexpr Bytes kUnusableSpace = mib(1);

/// Prints the first file in the data directory that passes `tests`, in find's `format`.
RunTool find_in_data(const Node& node, const std::vector<std::string>& tests, const char* format) {
  RunTool tool = probe_tool({"find", database::data_directory(node.spec), "-maxdepth", "2",
                             "-ignore_readdir_race", "!", "-type", "l", "("});
  tool.argv.insert(tool.argv.end(), tests.begin(), tests.end());
  tool.argv.insert(tool.argv.end(), {")", "-printf", format, "-quit"});
  return tool;
}

/// Each node whose data volume is full has a key here in Consul.
constexpr std::string_view kFullPrefix = "skep/galera/full/";

std::string full_key_path(const Node& node) {
  return "/v1/kv/" + std::string(kFullPrefix) + node.spec.node.value;
}

bool writes_binary_log(const Node& node) {
  return !node.spec.is_arbitrator() &&
         database::configured_value(node.spec, node.host, "log_bin").has_value();
}

/// Returns the nodes that have announced a full volume, or nullopt if Consul does not answer.
std::optional<std::set<NodeId>> read_full_nodes(const Node& node, Results results) {
  const auto keys = results.size() > 1 ? http_body(results[1]) : Error{};
  if (!keys) return std::nullopt;
  std::set<NodeId> full;
  for (const protocol::Peer& peer : node.spec.peers) {
    if (contains(keys->value_or(""), std::string(kFullPrefix) + peer.node.value + '"'))
      full.insert(peer.node);
  }
  return full;
}

/// A member that cannot write its binary log waits for space, and stalls the writes of all members
/// (binlog.md). It is killed if the others keep their quorum, and rejoins once there is space.
///
/// The volumes tend to fill up together, and a waiting member does not notice that another has
/// left. So each agent first announces its full volume, and only then counts the announcements.
void evict_if_blocking(const Node& node, const std::set<NodeId>& full, Bytes space,
                       Problem& problem) {
  if (!full.contains(node.spec.node)) {
    problem.repairs = {{consul::put(node.spec.consul.acl.node_token, full_key_path(node))}};
    return;
  }
  if (space >= kUnusableSpace || !node.member.answered) return;
  problem.explanation.cause = "MariaDB waits to write its binary log, which stalls all members.";
  if (2 * full.size() >= node.member.size) return;
  problem = fixed_by_command(node, problem.message, problem.explanation,
                             {"docker", "kill", database::container_name(node.spec)});
}

Problem withdraw_announcement(const Node& node) {
  CallConsul remove = consul::put(node.spec.consul.acl.node_token, full_key_path(node));
  remove.method = "DELETE";
  return {.message =
              node.spec.disk.mysql_path + " has space again, but the other nodes do not know yet",
          .explanation = {.fix = {"The agent tells them, unless the node is paused."}},
          .repairs = {{std::move(remove)}}};
}

}  // namespace

Probes probe_writability(const Node& node) {
  const protocol::DiskSpec& disk = node.spec.disk;
  return {probe_tool({"find", disk.mysql_path, disk.docker_path, "/var/lib/skep", "-maxdepth", "0",
                      "!", "-writable"})};
}

/// This is not repaired: the kernel makes a file system read-only when it finds damage.
Finding check_writability(const Node& node, Results results) {
  ASSIGN_OR_RETURN(const auto paths, tool_output(results[0]));
  if (paths.empty()) return std::nullopt;
  const std::string path = first_line(paths);
  return Problem{
      .message = path + " is read-only",
      .explanation = {.cause = "Its file system was remounted, by hand or after an I/O error.",
                      .fix = {"Check the kernel log: " + node.ssh("dmesg"),
                              "If it shows no errors: " + node.ssh("mount -o remount,rw " + path),
                              "Otherwise: skep replace " + node.spec.node.value}}};
}

Probes probe_free_space(const Node& node) {
  Probes probes{probe_tool({"stat", "--file-system", "--format=%a %S %d %c %n",
                            node.spec.disk.mysql_path, node.spec.disk.docker_path})};
  if (writes_binary_log(node)) {
    probes.emplace_back(consul::get(node.spec.consul.acl.node_token,
                                    "/v1/kv/" + std::string(kFullPrefix) + "?keys"));
  }
  return probes;
}

Finding check_free_space(const Node& node, Results results) {
  enum Column : std::uint8_t { FreeBlocks, BlockSize, FreeInodes, Inodes, Path };
  ASSIGN_OR_RETURN(const auto listing, tool_output(results[0]));
  const auto full = read_full_nodes(node, results);
  for (const std::string& line : split_lines(listing)) {
    const auto cells = split_fields(line);
    if (cells.size() != Path + 1) continue;
    const auto number = [&](Column at) {
      return parse_integer<std::uint64_t>(cells[at]).value_or(0);
    };
    const Bytes space{number(FreeBlocks) * number(BlockSize)};
    const bool no_space = space < kMinFreeSpace;
    // btrfs has no fixed number of inodes, and reports 0.
    if (!no_space && (number(Inodes) == 0 || number(FreeInodes) >= kMinFreeInodes)) continue;
    const std::string command = no_space ? "du -ahx -t 100M " : "du --inodes -x -t 1000 ";
    Problem problem{
        .message = cells[Path] + " has run out of " + (no_space ? "space" : "inodes"),
        .explanation = {.cause = "Docker and MariaDB have to create files to start the member.",
                        .fix = {"See what fills it: " + node.ssh(command + cells[Path]),
                                "Enlarge the disk, or delete files that are not MariaDB's."}}};
    if (cells[Path] == node.spec.disk.mysql_path && no_space && full)
      evict_if_blocking(node, *full, space, problem);
    return problem;
  }
  // Killing the member frees its temporary files, but it stays out until there is more space.
  if (full && full->contains(node.spec.node) && node.member.state == "Synced")
    return withdraw_announcement(node);
  return std::nullopt;
}

Probes probe_thin_pool(const Node& node) {
  if (node.spec.disk.storage_driver != protocol::StorageDriver::DeviceMapper) return {};
  return {thin_pool::probe_status(kProbeTimeout)};
}

Finding check_thin_pool(const Node& node, Results results) {
  ASSIGN_OR_RETURN(const auto pool, thin_pool::read_status(results[0]));
  for (const auto& [name, space] : {std::pair{"data", pool.data}, {"metadata", pool.metadata}}) {
    if (thin_pool::used_percent(space) < 100 - thin_pool::kMinFreePercent) continue;
    return Problem{
        .message = std::string("the thin pool has run out of space for ") + name,
        .explanation = {
            .cause = "Docker creates no containers in a pool that is almost full.",
            .evidence = {format_bytes(space.used) + " of " + format_bytes(space.size) + " used"},
            .fix = {"Find images and containers to remove: " + node.ssh("docker system df -v")}}};
  }
  return std::nullopt;
}

Probes probe_permissions(const Node& node) {
  if (node.spec.is_arbitrator()) return {};
  std::vector<std::string> tests{"!", "-perm", "-u=rw", "-o", "-type", "d", "!", "-perm", "-u=x"};
  // The start program corrects the owners of a stopped member's files.
  if (node.member.state == "Synced") {
    tests.insert(tests.end(), {"-o", "!", "-uid", std::to_string(kDatabaseUser)});
  }
  return {find_in_data(node, tests, "%U %p")};
}

/// The server keeps using the files that it has open, but an SST opens all of them again.
Finding check_permissions(const Node& node, Results results) {
  ASSIGN_OR_RETURN(const auto found, tool_output(results[0]));
  if (found.empty()) return std::nullopt;
  const std::string mysql = std::to_string(kDatabaseUser);
  const std::string data = database::data_directory(node.spec);
  const std::string path = found.substr(found.find(' ') + 1);
  const Explanation explanation{.cause =
                                    "MariaDB and SST need access to all files in " + data + "."};
  if (found.starts_with(mysql + " ")) {
    return fixed_by_command(node, path + " has the wrong permissions", explanation,
                            as_database_user({"chmod", "-R", "u+rwX", data}));
  }
  return fixed_by_command(node, path + " does not belong to MariaDB's user", explanation,
                          {"chown", "-R", "--no-dereference", mysql + ":" + mysql, data});
}

/// MariaDB encodes punctuation in the names of its files, so it did not create shop.bak/orders.ibd.
Probes probe_stray_files(const Node& node) {
  const std::string pattern = database::data_directory(node.spec) + "/*[-. ~]*.ibd";
  return {find_in_data(node, {"-path", pattern, "!", "-name", "#sql*"}, "%p")};
}

Finding check_stray_files(const Node& node, Results results) {
  ASSIGN_OR_RETURN(const auto path, tool_output(results[0]));
  if (path.empty()) return std::nullopt;
  return Problem{
      .message = path + " is a copy of an InnoDB file",
      .explanation = {.cause = "An SST from this member can fail on files that MariaDB has not "
                               "created itself.",
                      .fix = {"Move such copies out of " + database::data_directory(node.spec) +
                              " on " + node.spec.node.value + "."}}};
}

}  // namespace skep::agent::preconditions
