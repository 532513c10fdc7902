// The archives of the bundled images on this computer.
//
// Their directory has NAME-TAG.tar for each image skep/NAME:TAG, and the index SHA256SUMS in the
// format of sha256sum(1).

#pragma once

#include <string>
#include <vector>

#include "common/result.h"
#include "protocol/spec/image_sources.h"

namespace skep::coordinator::install {

/// Returns whether `text` consists of 64 lower-case hex digits.
bool is_sha256(const std::string& text);

/// Returns the well-formed entries of the index. A missing or unreadable index has none, because a
/// cluster whose nodes have their images can be managed without it.
std::vector<protocol::ImageArchive> list_archives(const std::string& directory);

/// Returns the path of the archive after hashing it, which takes up to a second. Refuses with
/// Reason::ImageArchiveMissing or Reason::ImageArchiveCorrupt.
Result<std::string> verified_path(const std::string& directory,
                                  const protocol::ImageArchive& archive);

/// Like verified_path(), for each of `images` that is bundled.
Result<void> verify_archives(const std::string& directory, const std::vector<std::string>& images);

}  // namespace skep::coordinator::install
