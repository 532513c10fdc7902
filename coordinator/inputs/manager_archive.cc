#include "coordinator/inputs/manager_archive.h"

#include "common/files.h"
#include "coordinator/cluster/state_directory.h"
#include "coordinator/runtime/this_process.h"
#include "coordinator/ssh/saved_image.h"

namespace skep::coordinator {
namespace {

bool needs_manager_archive(const Config& config) {
  return config.swarm == protocol::SwarmKind::Classic && !config.classic.manager_archive.empty();
}

Result<install::SavedImage> read_manager_copy(const ClusterContext& context) {
  return install::read_saved_image(install::manager_archive_path(context.state_dir));
}

Result<void> update_manager_copy(const ClusterContext& context) {
  ASSIGN_OR_RETURN(const auto original,
                   install::read_saved_image(context.config.classic.manager_archive));
  const auto copy = read_manager_copy(context);
  if (copy && copy->archive == original.archive) return {};
  RETURN_IF_ERROR(create_state_directory(context));
  return replace_file(install::manager_archive_path(context.state_dir), original.bytes);
}

}  // namespace

Result<void> check_manager_archive(const Config& config) {
  if (!needs_manager_archive(config)) return {};
  const auto original = install::read_saved_image(config.classic.manager_archive);
  return original ? Result<void>{} : original.error();
}

void copy_manager_archive(const ClusterContext& context) {
  if (!needs_manager_archive(context.config)) return;
  if (const auto updated = update_manager_copy(context); !updated)
    print_stderr("skep: " + updated.error().message + "; the swarm managers get no new image\n");
}

void add_manager_archive_change(const ClusterContext& context, std::vector<PlanLine>& lines) {
  if (!needs_manager_archive(context.config)) return;
  const auto original = install::read_saved_image(context.config.classic.manager_archive);
  const auto copy = read_manager_copy(context);
  if (!original || !copy || original->archive.image == copy->archive.image) return;
  lines.push_back({.action = PlanAction::ChangeSetting,
                   .target = "classic.manager_image",
                   .detail = "the archive has a new image",
                   .consequence = "applied online"});
}

void add_manager_archive(const ClusterContext& context, protocol::ImageSources& sources) {
  if (context.config.classic.manager_archive.empty()) return;
  if (const auto copy = read_manager_copy(context)) sources.archives.push_back(copy->archive);
}

}  // namespace skep::coordinator
