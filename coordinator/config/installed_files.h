// Locates the files that come with the `skep` program.
//
// A build directory and an installed package (/usr/lib/skep, or an unpacked tarball) have the same
// layout, and everything is found relative to the running program. See packaging/README.md.

#pragma once

#include <string>

namespace skep::coordinator::installed {

/// Returns the absolute path of the directory that contains bin/skep, such as "/usr/lib/skep".
std::string root();

/// Returns whether this program comes from a package or tarball, rather than a build directory.
bool is_packaged();

/// Returns the absolute path to execute in order to run `skep` again. Use it instead of
/// /proc/self/exe, which in a package is the dynamic loader.
std::string program();

/// Returns the path of the archive that becomes /opt/skep on each node. It may not exist.
std::string agent_bundle();

/// Returns the directory with the archives of Skep's container images: $SKEP_IMAGES if it is set,
/// ROOT/images in a package or if it exists, and otherwise ~/.cache/skep/images.
std::string images_directory();

/// Returns the absolute path of the JSON Schema for skep.yaml, or "" if the file is missing.
std::string config_schema();

}  // namespace skep::coordinator::installed
