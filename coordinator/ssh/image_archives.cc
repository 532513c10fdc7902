#include "coordinator/ssh/image_archives.h"

#include <algorithm>
#include <utility>

#include "common/explanation.h"
#include "common/files.h"
#include "common/reasons/docker.h"
#include "common/sha256.h"
#include "common/strings.h"
#include "coordinator/config/installed_files.h"
#include "protocol/mariadb/server_settings.h"

namespace skep::coordinator::install {
namespace {

constexpr std::string_view kArchiveSuffix = ".tar";

std::string how_to_restore(const std::string& image) {
  if (installed::is_packaged()) return "If Skep's files are damaged, reinstall its package.";
  const std::string series =
      image.starts_with("skep/mariadb:") ? protocol::series_of_image(image) : "";
  // `skep serve --install` gives the service a copy of the images.
  const bool is_copy = installed::images_directory() == installed::root() + "/images";
  return "sudo packaging/images/build" + (series.empty() ? "" : " --mariadb " + series) +
         (is_copy ? "  # then stop the service, and repeat `sudo skep serve --install`"
                  : "  # then run skep with sudo too");
}

Error missing_archive(const std::string& image, std::string evidence) {
  return refusal(
      Reason::ImageArchiveMissing, "Skep has no archive of " + image,
      {.cause = "Images named skep/... come with Skep, and are never pulled from Docker Hub.",
       .evidence = {std::move(evidence)},
       .fix = {how_to_restore(image),
               "Or name another image in skep.yaml, such as the official mariadb:VERSION."}});
}

}  // namespace

bool is_sha256(const std::string& text) {
  return text.size() == 64 && text.find_first_not_of("0123456789abcdef") == std::string::npos;
}

std::vector<protocol::ImageArchive> list_archives(const std::string& directory) {
  const auto index = read_file(directory + "/SHA256SUMS");
  std::vector<protocol::ImageArchive> archives;
  for (const std::string& line : split_lines(index ? index->value_or("") : "")) {
    const auto fields = split_fields(line);
    if (fields.size() != 2 || !is_sha256(fields[0]) || !fields[1].ends_with(kArchiveSuffix))
      continue;
    std::string name = fields[1].substr(0, fields[1].size() - kArchiveSuffix.size());
    if (!contains(name, "-")) continue;
    name[name.find('-')] = ':';
    archives.push_back({.image = "skep/" + name, .sha256 = fields[0]});
  }
  return archives;
}

Result<std::string> verified_path(const std::string& directory,
                                  const protocol::ImageArchive& archive) {
  std::string name = archive.image.substr(archive.image.find('/') + 1);
  std::ranges::replace(name, ':', '-');
  std::string path = directory + "/" + name + std::string(kArchiveSuffix);
  const auto digest = sha256_of_file(path);
  if (!digest) return missing_archive(archive.image, digest.error().message);
  if (*digest == archive.sha256) return path;
  return refusal(Reason::ImageArchiveCorrupt, "the archive of " + archive.image + " is corrupt",
                 {.cause = "The file was damaged, or replaced while Skep was running.",
                  .evidence = {path + " has SHA-256 " + *digest, "expected " + archive.sha256},
                  .fix = {how_to_restore(archive.image), "skep up"}});
}

Result<void> verify_archives(const std::string& directory, const std::vector<std::string>& images) {
  const protocol::ImageSources available{.archives = list_archives(directory)};
  std::vector<std::string> names;
  for (const protocol::ImageArchive& archive : available.archives) names.push_back(archive.image);
  for (const std::string& image : images) {
    if (!protocol::is_bundled_image(image)) continue;
    const protocol::ImageArchive* archive = available.find_archive(image);
    if (archive == nullptr) {
      return missing_archive(
          image, directory + " has " + (names.empty() ? "no images" : join(names, ", ")));
    }
    RETURN_IF_ERROR(verified_path(directory, *archive));
  }
  return {};
}

}  // namespace skep::coordinator::install
