#include "protocol/spec/image_sources.h"

#include <algorithm>

namespace skep::protocol {

std::string ImageArchive::file_name() const {
  return sha256 + ".tar";
}

std::string ImageArchive::path() const {
  return std::string(kImageArchiveDirectory) + "/" + file_name();
}

const ImageArchive* ImageSources::find_archive(std::string_view image) const {
  const auto found = std::ranges::find(archives, image, &ImageArchive::image);
  return found == archives.end() ? nullptr : &*found;
}

bool is_bundled_image(std::string_view image) {
  return repository_of(image).starts_with("skep/");
}

std::string registry_of(std::string_view image) {
  const std::string first(image.substr(0, image.find('/')));
  const bool is_host = first == "localhost" || first.find_first_of(".:") != std::string::npos;
  return is_host && first != image && first != "index.docker.io" ? first : "docker.io";
}

std::string repository_of(std::string_view image) {
  for (const std::string_view prefix : {"index.docker.io/", "docker.io/", "library/"}) {
    if (image.starts_with(prefix)) image.remove_prefix(prefix.size());
  }
  return std::string(image.substr(0, image.find_first_of(":@", image.rfind('/') + 1)));
}

}  // namespace skep::protocol
