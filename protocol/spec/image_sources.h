// The part of a node spec that says where images come from.
//
// An image whose name starts with "skep/" is bundled: it comes with Skep as an archive, which the
// coordinator copies to each node. It is never pulled, because that name on Docker Hub is not ours.
// The operator's archive of the swarm manager is copied too. Every other image is pulled.

#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "common/secret.h"

namespace skep::protocol {

/// The directory on a node that has the delivered archives.
inline constexpr const char* kImageArchiveDirectory = "/var/lib/skep/images";

/// A file for `docker load`.
struct ImageArchive {
  std::string image;   // "skep/mariadb:11.8"
  std::string sha256;  // Of the file, as lower-case hex digits.

  /// Returns its name in kImageArchiveDirectory. Each build of an image has a name of its own.
  std::string file_name() const;
  /// Returns its absolute path on a node.
  std::string path() const;
  bool operator==(const ImageArchive&) const = default;
};

struct RegistryLogin {
  std::string registry;  // As registry_of() returns it.
  Secret auth;           // The value of Docker's X-Registry-Auth header.
  bool operator==(const RegistryLogin&) const = default;
};

struct ImageSources {
  std::vector<ImageArchive> archives{};
  std::vector<RegistryLogin> logins{};

  /// Returns null if there is no archive of `image`.
  const ImageArchive* find_archive(std::string_view image) const;
  bool operator==(const ImageSources&) const = default;
};

bool is_bundled_image(std::string_view image);

/// Returns "r.example:5000" for "r.example:5000/db:1", and "docker.io" for a name without a host.
std::string registry_of(std::string_view image);

/// Returns the name without its tag, its digest and Docker Hub's prefixes: "mariadb" for
/// "docker.io/library/mariadb:11.8".
std::string repository_of(std::string_view image);

}  // namespace skep::protocol
