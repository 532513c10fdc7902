// Performs the effects on files and directories. Errors are those of common/files.h and
// pinned_path.h.

#pragma once

#include "agent/effects/effect.h"

namespace skep::agent::executor {

Result<FileContents> read(const ReadFile& file);
/// Never grants a permission that the existing file lacks, because the file may contain secrets.
Result<void> replace(const ReplaceFile& file);
Result<void> remove(const RemoveFile& file);
/// Inside a service's directory, creates no missing parents.
Result<void> make(const MakeDirectory& directory);
Result<DirectoryListing> list(const ListDirectory& directory);

}  // namespace skep::agent::executor
