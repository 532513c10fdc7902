#include "coordinator/ssh/saved_image.h"

#include <charconv>
#include <filesystem>
#include <nlohmann/json.hpp>
#include <utility>

#include "common/explanation.h"
#include "common/files.h"
#include "common/json.h"
#include "common/reasons/docker.h"
#include "common/sha256.h"
#include "coordinator/ssh/image_archives.h"

namespace skep::coordinator::install {
namespace {

constexpr Bytes kMaxSavedImageSize = mib(256);

/// Returns the contents of a file in `tar`, or "". Source: POSIX, pax, "ustar Interchange Format".
std::string_view tar_member(std::string_view tar, std::string_view name) {
  constexpr std::size_t kBlock = 512;
  for (std::size_t at = 0; at + kBlock <= tar.size();) {
    const std::string_view header = tar.substr(at, kBlock);
    const std::string_view octal = header.substr(124, 12);
    std::size_t size = 0;
    if (std::from_chars(octal.data(), octal.data() + octal.size(), size, 8).ec != std::errc{})
      break;
    at += kBlock;
    if (header.substr(0, header.find('\0')) == name) return tar.substr(at, size);
    at += (size + kBlock - 1) / kBlock * kBlock;
  }
  return "";
}

Error unusable_saved_image(ReasonCode reason, const std::string& message) {
  return refusal(reason, "classic.manager_image: " + message,
                 {.cause = "The swarm managers need this image, but MariaDB does not.",
                  .fix = {"docker save -o FILE swarm:1.2.9  # on a computer that has the image",
                          "Or set classic.manager_image to the name of an image, or to `none`."}});
}

}  // namespace

std::string saved_image_id(std::string_view tar) {
  const Json manifest = Json::parse(tar_member(tar, "manifest.json"), nullptr, false);
  if (!manifest.is_array() || manifest.size() != 1) return "";
  const auto config = manifest[0].find("Config");
  if (config == manifest[0].end() || !config->is_string()) return "";
  // The file is HEX.json, or blobs/sha256/HEX since Docker 25.
  const std::string id = std::filesystem::path(config->get<std::string>()).stem().string();
  return is_sha256(id) ? "sha256:" + id : "";
}

Result<SavedImage> read_saved_image(const std::string& path) {
  auto bytes = read_file(path, kMaxSavedImageSize);
  if (!bytes || !*bytes) {
    return unusable_saved_image(Reason::ImageArchiveMissing,
                                bytes ? path + ": no such file" : bytes.error().message);
  }
  protocol::ImageArchive archive{.image = saved_image_id(**bytes), .sha256 = sha256(**bytes)};
  if (!archive.image.empty()) return SavedImage{std::move(**bytes), std::move(archive)};
  return unusable_saved_image(Reason::ImageArchiveCorrupt,
                              path + " is not an uncompressed `docker save` archive of one image");
}

}  // namespace skep::coordinator::install
