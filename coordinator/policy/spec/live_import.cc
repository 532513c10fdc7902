#include "coordinator/policy/spec/live_import.h"

namespace skep::coordinator {

std::optional<protocol::ImportSpec> build_import_spec(const PolicyInput& input) {
  const auto id = input.state.find(fact::kImportId);
  if (!id) return std::nullopt;
  protocol::ImportSpec spec = input.config.live_import;
  // The IDs differ if the file with the login is missing.
  if (!input.state.has(fact::kImportSource) || spec.id != *id) return {{.id = *id}};
  spec.interrupted_ddl = input.state.get(fact::kImportInterruptedDdl);
  return spec;
}

FactUpdates record_import(const ImportChange& change) {
  return {{fact::kImportId, change.id},
          {fact::kImportSource, change.source},
          {fact::kImportInterruptedDdl, kUnset}};
}

}  // namespace skep::coordinator
