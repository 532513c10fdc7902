// Image archives for FakeDocker. The text of an archive is the name of its image on one line,
// followed by anything that distinguishes one build from another.

#pragma once

#include <string>

#include "agent/clients/docker.h"
#include "protocol/spec/image_sources.h"

namespace skep::fakes {

inline std::string fake_sha256(const std::string& text) {
  return agent::docker::fingerprint(text);
}

inline std::string archive_text(const std::string& image, const std::string& build = "1") {
  return image + "\n" + build;
}

inline protocol::ImageArchive archive_of(const std::string& image, const std::string& build = "1") {
  return {.image = image, .sha256 = fake_sha256(archive_text(image, build))};
}

}  // namespace skep::fakes
