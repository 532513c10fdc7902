// The task that changes the definition of a table (agent/tasks/alter/README.md).

#pragma once

#include <cstdint>
#include <string>

#include "common/units.h"
#include "protocol/spec/checksums.h"

namespace skep::protocol {

/// The bundled image with pt-online-schema-change. Nodes receive it only for such a task.
inline constexpr const char* kToolkitImage = "skep/toolkit:1";

enum class AlterPhase : std::uint8_t {
  Plan,     // Only chooses the method.
  Apply,    // Chooses the method, and changes the table.
  CleanUp,  // Removes what the others have created. It can run on any member.
};

constexpr EnumNames<3> enum_names(AlterPhase) {
  return {"plan", "apply", "clean_up"};
}

struct AlterRequest {
  std::uint64_t id = 0;  // Of the operation.
  AlterPhase phase = AlterPhase::Plan;
  TableName table{};
  std::string change{};  // What follows the table's name in ALTER TABLE.
  Bytes free_space{};    // What the fullest member can spare.
  bool operator==(const AlterRequest&) const = default;
};

void fields(Is<AlterRequest> auto& m, auto&& f) {
  f("id", m.id);
  f("phase", m.phase);
  f("table", m.table);
  f("change", m.change);
  f("free_space", m.free_space);
}

}  // namespace skep::protocol
