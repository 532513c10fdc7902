// The operator's `docker save` archive of the swarm manager. Specs name its image by ID, so the
// tag does not matter, and a new archive replaces the containers even if it has the same tag.

#pragma once

#include <string>
#include <string_view>

#include "common/result.h"
#include "protocol/spec/image_sources.h"

namespace skep::coordinator::install {

/// Returns the path of Skep's own copy of the archive.
inline std::string manager_archive_path(const std::string& state_dir) {
  return state_dir + "/manager-image.tar";
}

struct SavedImage {
  std::string bytes;
  protocol::ImageArchive archive;
};

/// Refuses with Reason::ImageArchiveMissing if the file is unreadable or exceeds 256 MiB, and with
/// Reason::ImageArchiveCorrupt unless it is an uncompressed archive of one image.
Result<SavedImage> read_saved_image(const std::string& path);

/// Returns "sha256:HEX", or "" if `tar` is not such an archive.
std::string saved_image_id(std::string_view tar);

}  // namespace skep::coordinator::install
