#include "coordinator/set_aside/copies.h"

#include <algorithm>
#include <functional>
#include <thread>

#include "common/machine_name.h"
#include "common/reasons/galera.h"
#include "common/strings.h"
#include "coordinator/embedded/cluster_reader.h"
#include "coordinator/model/view/status_summary.h"
#include "coordinator/remote/commands.h"
#include "coordinator/render/text.h"
#include "coordinator/ssh/argv.h"
#include "protocol/report/set_aside.h"

namespace skep::coordinator::set_aside {
namespace {

/// Measuring or deleting a copy with many tables takes minutes.
constexpr Duration kScriptTimeout{900'000};
/// An agent lists its copies every five seconds.
constexpr Duration kReportTimeout{15'000};
constexpr Duration kReportPollInterval{500};

constexpr std::string_view kHeldName = "data";

constexpr const char* kListScript = R"sh(
for name in $names; do
  [ -d "$name" ] && [ ! -L "$name" ] || continue
  [ -e "$name$acknowledged" ] && state=acknowledged || state=new
  echo "$name/$(du -s -B1 "./$name" | cut -f1)/$(changed_at)/$state"
done
)sh";

/// Any start of the member changes the directory. The rename keeps the agent from starting it on
/// half a database, and leaves an ordinary copy if the deletion is interrupted.
constexpr const char* kDeleteHeldScript = R"sh(
[ "$(changed_at)" = "$listed_at" ] || { echo "$PWD/$name has changed, so it was kept" >&2; exit 1; }
rm -rf --one-file-system "$doomed"
mv --no-target-directory "$name" "$doomed"
mkdir -p -m 750 "$name"
sync .
rm -rf --one-file-system "$doomed")sh";

/// Runs `script` in the node's MariaDB volume, and returns its output.
Result<std::string> run_in_volume(const ClusterContext& context, const Machine& machine,
                                  const std::string& script) {
  const std::string prefix = "set -e; cd " + install::shell_quote(context.config.disk.mysql_path) +
                             "; acknowledged=" + std::string(protocol::kAcknowledgedSuffix) +
                             "\n"
                             R"sh(changed_at() { date -ud "@$(stat -c %Z "./$name")" +%FT%TZ; })sh"
                             "\n";
  ASSIGN_OR_RETURN(const auto result,
                   run_script(context, machine, prefix + script, {}, kScriptTimeout));
  if (result.status == 0) return result.out;
  return Error{Code::Unavailable, machine.node.value + ": " + sanitize(trim(result.err))};
}

/// With `held`, lists the data directory instead of the copies.
Result<std::vector<Copy>> list_node(const ClusterContext& context, const std::string& node,
                                    bool held = false) {
  ASSIGN_OR_RETURN(const auto machine, find_machine(context, node));
  const std::string names(held ? kHeldName : "*.*");
  ASSIGN_OR_RETURN(const auto output,
                   run_in_volume(context, machine, "names='" + names + "'" + kListScript));
  std::vector<Copy> copies;
  for (const std::string& line : split_lines(output)) {
    const auto cells = split(line, '/');
    if (cells.size() != 4 || (!held && !protocol::is_set_aside_name(cells[0]))) continue;
    copies.push_back(
        {.machine = machine,
         .name = cells[0],
         .path = context.config.disk.mysql_path + "/" + cells[0],
         .size = Bytes{parse_integer<std::uint64_t>(cells[1]).value_or(0)},
         .created_at = sanitize(cells[2]),
         .needs_acknowledgement = cells[3] == "new" && protocol::is_unrequested_copy(cells[0])});
  }
  return copies;
}

Result<Copy> find_held_data(const ClusterContext& context, const std::string& node) {
  // The status is read second, so it stays true for as long as the directory is unchanged.
  ASSIGN_OR_RETURN(const auto found, list_node(context, node, /*held=*/true));
  ASSIGN_OR_RETURN(const auto view, read_complete_view(context));
  const NodeView* state = found.empty() ? nullptr : find_node(view, found.front().machine.node);
  const bool is_held = state != nullptr && state->condition != NodeCondition::Lost &&
                       state->health && !state->health->galera.container_running &&
                       std::ranges::count(state->reconcilers, Reason::NoSpaceToSetAside,
                                          &ReconcilerView::reason) > 0;
  if (is_held && std::ranges::any_of(view.nodes, serves_clients)) return found.front();
  return Error{.code = Code::Invalid,
               .message = node +
                          " has no copy named \"data\". The data directory counts as one only "
                          "while there is no space to set it aside and another member is serving",
               .explanation = {.fix = {"skep why " + node}}};
}

/// Runs `script` with $name set, and waits while the agent's report of the copy `is_stale`.
Result<void> change_copy(const ClusterContext& context, const Copy& copy, const std::string& script,
                         const std::function<bool(const protocol::SetAsideData&)>& is_stale) {
  RETURN_IF_ERROR(
      run_in_volume(context, copy.machine,
                    "name=" + install::shell_quote(copy.name) + "; " + script + "; sync ."));
  const Tick started = SystemClock().now().tick;
  while (SystemClock().now().tick - started < kReportTimeout) {
    const auto view = read_view(context);
    const NodeView* node = view ? find_node(*view, copy.machine.node) : nullptr;
    if (node == nullptr || !node->health) break;
    const auto& all = node->health->set_aside;
    const auto reported = std::ranges::find(all, copy.path, &protocol::SetAsideData::path);
    if (reported == all.end() || !is_stale(*reported)) break;
    std::this_thread::sleep_for(kReportPollInterval);
  }
  return {};
}

}  // namespace

Result<Inventory> list_copies(const ClusterContext& context, const std::string& node) {
  Inventory inventory;
  if (!node.empty()) {
    ASSIGN_OR_RETURN(inventory.copies, list_node(context, node));
    return inventory;
  }
  for (const NodeConfig& each : context.roster) {
    if (each.role == NodeRole::Arbitrator) continue;
    if (const auto copies = list_node(context, each.name.value)) {
      inventory.copies.insert(inventory.copies.end(), copies->begin(), copies->end());
    } else {
      inventory.unreachable.push_back(copies.error().message);
    }
  }
  return inventory;
}

Result<Copy> find_copy(const ClusterContext& context, const std::string& node,
                       const std::string& name) {
  if (name == kHeldName) return find_held_data(context, node);
  ASSIGN_OR_RETURN(const auto copies, list_node(context, node));
  for (const Copy& copy : copies) {
    if (name == copy.name || name == copy.path) return copy;
  }
  return Error{.code = Code::Invalid,
               .message = node + " has no copy named \"" + name + "\"",
               .explanation = {.fix = {"skep set-aside list"}}};
}

Result<void> acknowledge_copy(const ClusterContext& context, const Copy& copy) {
  return change_copy(context, copy, R"(touch "$name$acknowledged")",
                     &protocol::SetAsideData::needs_acknowledgement);
}

Result<void> delete_copy(const ClusterContext& context, const Copy& copy) {
  const std::string script = copy.name == kHeldName
                                 ? "listed_at=" + install::shell_quote(copy.created_at) +
                                       " doomed=" + std::string(protocol::kReplacedPrefix) +
                                       "deleted" + kDeleteHeldScript
                                 : R"(rm -rf --one-file-system "$name" "$name$acknowledged")";
  return change_copy(context, copy, script, [](const auto&) { return true; });
}

void inventory_fields(Fields& f, const Inventory& inventory) {
  f.nested("copies", inventory.copies, [](Fields& c, const Copy& copy) {
    c("node", configured_name(copy.machine.node));
    c("name", copy.name);
    c("path", copy.path);
    c("bytes", copy.size);
    c("created_at", copy.created_at);
    c("needs_acknowledgement", copy.needs_acknowledgement);
  });
  f("unreachable", inventory.unreachable, "One error for each node that was not checked.");
}

}  // namespace skep::coordinator::set_aside
