// Data disks of local machines: sparse files, which containers see as loop devices.

#pragma once

#include <string>

#include "common/result.h"
#include "common/units.h"

namespace skep::coordinator::local {

/// Creates a sparse file of `size`. An existing non-empty file may hold data and is left unchanged.
Result<void> ensure_disk(const std::string& path, Bytes size);

/// Returns the file's loop device, such as "/dev/loop3", attaching one if necessary.
Result<std::string> attach_loop_device(const std::string& path);

/// Detaches the file's loop device, if any, and waits until the kernel has released it: two loop
/// devices on one file would have separate caches. Fails with Code::TimedOut if it stays in use.
Result<void> detach_loop_device(const std::string& path);

/// Removes `directory` recursively, if it exists. Fails with Reason::MountPointInUse if a file
/// system is mounted at its subdirectory `root`. An empty `root` skips that check.
Result<void> remove_tree(const std::string& directory, const std::string& root);

}  // namespace skep::coordinator::local
