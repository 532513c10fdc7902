// The operating systems that local machines can run. Pure.

#pragma once

#include <array>
#include <string>
#include <string_view>
#include <vector>

namespace skep::coordinator::local {

/// The only system that virtual machines can run.
inline constexpr std::string_view kDefaultSystem = "debian12";
inline constexpr std::string_view kElSystem = "el";
/// The only system whose Docker can run a classic swarm.
inline constexpr std::string_view kClassicSwarmSystem = "debian11";
/// The systems that packaging/images/build makes, each with a package mirror.
inline constexpr std::array<std::string_view, 5> kBuiltSystems{kClassicSwarmSystem, kDefaultSystem,
                                                               "debian13", "sid", kElSystem};

/// Returns whether `system` is the path of the user's own root file system. Such a system installs
/// packages from its own sources.
bool is_custom_system(std::string_view system);

/// Returns the directory that holds the root file system. packaging/images/build fills `cache`.
std::string root_file_system(const std::string& cache, const std::string& system);

/// Returns the directory with the kernel, initrd and disk of virtual machines. It is built only on
/// request.
std::string vm_image(const std::string& cache);

/// Returns the public key of a built system's package mirror.
std::string mirror_key_path(const std::string& cache, const std::string& system);

/// Returns the paths that must exist before a machine of `system` can be created.
std::vector<std::string> required_paths(const std::string& cache, const std::string& system);

}  // namespace skep::coordinator::local
