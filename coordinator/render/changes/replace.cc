#include "coordinator/render/changes/replace.h"

#include "common/strings.h"
#include "coordinator/model/view/status_summary.h"
#include "coordinator/policy/maintenance/removal.h"
#include "coordinator/render/status/why.h"

namespace skep::coordinator {
namespace {

/// `address` is that of the new host, or empty.
std::string replaced_node_text(const View& view, const NodeView& node, const std::string& address,
                               const Style& style) {
  const bool managed = view.capabilities.manages_machines;
  const NodeId successor = replacement_name(node);
  std::string old_machine = trim(node.machine_kind + " " + node.address);
  if (view.capabilities.billed) old_machine += " (ID " + sanitize(node.machine_id) + ")";
  const std::string destroy =
      managed ? labeled_text("Destroy", {old_machine + ", with all its data"}, style)
              : labeled_text("Remove", {old_machine + ", which must never rejoin"}, style);
  const std::string new_machine = managed ? "a new machine" : "host " + address;
  std::string text = node_headline(view, node, style);
  if (!managed && address.empty()) {
    text += destroy;
  } else if (successor == node.name) {
    text += destroy + labeled_text("Add", {new_machine + ", which then joins the cluster"}, style);
  } else {
    text += labeled_text("Add", {new_machine + " as " + successor.value + ", which joins first"},
                         style) +
            destroy;
  }
  if (node.position.source != PositionSource::Excluded) return text;
  return text +
         labeled_text("Warning",
                      {"A recovery excluded this node. It may hold the only copy of some rows."},
                      style);
}

}  // namespace

std::string replace_text(const View& view, const ReplaceParams& params, const Style& style) {
  std::string text;
  std::vector<std::string> addresses;
  for (std::size_t i = 0; i < params.nodes.size(); ++i) {
    const NodeView& node = *find_node(view, params.nodes[i]);
    text +=
        replaced_node_text(view, node, params.addresses.empty() ? "" : params.addresses[i], style);
    if (!node.address.empty()) addresses.push_back(node.address);
  }
  if (view.copy_time)
    text += "\nEach new member needs " + estimate_text(*view.copy_time) + " to copy the data.\n";
  if (addresses.empty()) return text;
  return text + "\n" +
         hanging_text("",
                      "Expect these addresses to change: " + join(addresses, ", ") +
                          ". Clients that use mariadb.service.consul need no change.",
                      style);
}

std::string replace_suggestion(const NodeId& node) {
  return "skep replace " + node.value + "  # if the machine is permanently lost";
}

std::string replace_phrase(const std::string& cluster, const std::string& node) {
  return "replace " + node + " of " + cluster;
}

}  // namespace skep::coordinator
