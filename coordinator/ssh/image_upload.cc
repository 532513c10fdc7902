// The part of SshInstaller that copies image archives to a node.

#include <fcntl.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "common/descriptor.h"
#include "common/strings.h"
#include "coordinator/config/installed_files.h"
#include "coordinator/ssh/argv.h"
#include "coordinator/ssh/image_archives.h"
#include "coordinator/ssh/saved_image.h"
#include "coordinator/ssh/ssh_installer.h"

namespace skep::coordinator {
namespace {

/// Allows for 70 MB to many nodes at once over a slow link. SSH keepalives detect a dead link.
constexpr Duration kArchiveUploadTimeout{3'600'000};

constexpr const char* kListArchivesScript = R"(
set -e
mkdir -p -m 700 "$1"
rm -f "$1"/*.part
ls "$1"
)";

// Arguments: the path and the size. A broken connection looks like the end of the input, so the
// size is compared. The agent verifies the digest.
constexpr const char* kStoreArchiveScript = R"sh(
set -e
part=$1.$$.part
trap 'rm -f "$part"' EXIT
cat >"$part"
[ "$(wc -c <"$part")" = "$2" ] || { echo "the upload is incomplete" >&2; exit 1; }
sync "$part" 2>/dev/null || sync
mv "$part" "$1"
)sh";

constexpr const char* kRemoveArchivesScript = R"(cd "$1" && shift && rm -f -- "$@")";

}  // namespace

Result<std::vector<std::string>> SshInstaller::deliver_images(
    const Machine& machine, const std::vector<protocol::ImageArchive>& archives) {
  const auto run_script = [&](const char* script, const std::vector<std::string>& arguments,
                              int input = -1) {
    return run_ssh(machine, install::root_command(machine, script, arguments),
                   {.timeout = input < 0 ? install::kSshCommandTimeout : kArchiveUploadTimeout,
                    .cancel = &cancelled_,
                    .input_descriptor = input});
  };
  ASSIGN_OR_RETURN(const auto listing,
                   run_script(kListArchivesScript, {protocol::kImageArchiveDirectory}));
  std::vector<std::string> others = split_lines(listing);
  // The user's shell may print a greeting.
  std::erase_if(others, [](const std::string& name) { return !name.ends_with(".tar"); });

  std::vector<std::string> copied;
  for (const protocol::ImageArchive& archive : archives) {
    if (std::erase(others, archive.file_name()) > 0) continue;
    ASSIGN_OR_RETURN(const auto path,
                     protocol::is_bundled_image(archive.image)
                         ? install::verified_path(installed::images_directory(), archive)
                         : install::manager_archive_path(state_directory_));
    const Descriptor file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    struct stat status {};
    if (!file.is_open() || ::fstat(file.get(), &status) != 0)
      return Error{Code::Unavailable, path + ": " + std::strerror(errno)};
    auto stored = run_script(kStoreArchiveScript, {archive.path(), std::to_string(status.st_size)},
                             file.get());
    if (!stored) return std::move(stored).error().within(archive.image);
    copied.push_back(archive.image);
  }
  if (others.empty()) return copied;
  others.insert(others.begin(), protocol::kImageArchiveDirectory);
  RETURN_IF_ERROR(run_script(kRemoveArchivesScript, others));
  return copied;
}

}  // namespace skep::coordinator
