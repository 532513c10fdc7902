// The steps of `skep import FILE`, which reads the dump twice: to check it, and to load it.

#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "coordinator/cluster/cluster_context.h"
#include "coordinator/import/dump/dump_file.h"
#include "coordinator/import/loader.h"
#include "coordinator/model/view/view.h"

namespace skep::coordinator {

using ImportProgress = std::function<void(const dump::ReadProgress&)>;

/// Like read_import_target(), and adds `database` (--database) and what skep.yaml declares.
Result<dump::Target> read_dump_target(const ClusterContext& context, const InContainer& member,
                                      const std::string& database);

/// Makes one pass over the file, and calls `run` for each step. Fails like dump::read_dump().
Result<dump::Scan> convert_dump(const std::string& path, const dump::Target& target,
                                const ImportProgress& progress, const ImportWork::Run& run);

struct DumpInput {
  std::string file;
  /// Calls convert_dump() for the file, with the caller's display of progress.
  std::function<Result<dump::Scan>(const ImportWork::Run&)> pass;
};

/// Scans the dump, and tries its definitions on a scratch server on `machine`. Changes nothing.
/// Calls `on_untried` with the number of statements that it could not try, if there are any. Fails
/// with Reason::DumpNotImportable if it finds an obstacle.
Result<dump::Scan> check_dump(const ClusterContext& context, const View& view,
                              const Machine& machine, const dump::Target& target,
                              const DumpInput& input,
                              const std::function<void(std::uint64_t)>& on_untried);

/// Like load_import(), but also fails if the file no longer has the size that `scan` found.
Result<std::vector<std::string>> load_dump(const InContainer& member, const dump::Target& target,
                                           const dump::Scan& scan, const DumpInput& input,
                                           const std::function<Result<void>()>& before_accounts);

}  // namespace skep::coordinator
