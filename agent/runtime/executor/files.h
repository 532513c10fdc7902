// Files: the effects on files and folders of the host.

#pragma once

#include "agent/effects/effect.h"

namespace skep::agent::executor {

Result<FileContents> read(const ReadFile& file);
Result<void> replace(const ReplaceFile& file);
Result<void> remove(const RemoveFile& file);
Result<void> make(const MakeDirectory& directory);
Result<DirectoryListing> list(const ListDirectory& directory);

}  // namespace skep::agent::executor
