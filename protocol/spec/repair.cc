#include "protocol/spec/repair.h"

#include "common/explanation.h"
#include "common/reasons/operations.h"

namespace skep::protocol {

Error repair_refusal(const TableName& table, const NodeId& source, const std::string& obstacle) {
  return refusal(
      Reason::TableNotRepairable,
      "cannot repair " + printable_name(table) + ": " + obstacle + ". Nothing was changed",
      {.fix = {"skep resync NODE --from " + configured_name(source).value +
               "  # for each member that differs; it replaces all of its data"}});
}

}  // namespace skep::protocol
