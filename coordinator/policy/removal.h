// Spare: whether a cluster goes on without the machine of a node, and without its rows.  Pure.

#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "coordinator/model/view.h"

namespace skep::coordinator {

struct RemovalRefusal {
  Reason reason{};
  std::string message;
  std::vector<std::string> fix;
  std::optional<std::int64_t> lose_after = {};  // The --lose-after that would lift the refusal.
};

/// Its member answers from within the Primary, as far as its agent was heard now.
bool is_in_primary(const NodeView& node);

/// Why the machine of this node may not end now; nothing: the others hold every row, and every
/// majority without it.  `apart`: it has a part in none, by the provider's word that it is off or
/// since a recovery went on without it.  `lose_after`: Request's; where the database rests, and the
/// others stand just there, or where this node is lost and was ahead of its group.
std::optional<RemovalRefusal> check_removal(const View& view, const NodeId& node, bool isolated,
                              std::optional<std::int64_t> lose_after = {});

}  // namespace skep::coordinator
