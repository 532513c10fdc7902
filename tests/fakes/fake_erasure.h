// The commands that only the erasure of `skep rebuild` runs on a FakeHost.

#pragma once

#include <optional>

#include "agent/effects/effect.h"
#include "tests/fakes/fake_files.h"

namespace skep::fakes {

/// Returns nullopt for any other command.
std::optional<agent::ToolResult> run_erasure_tool(FakeFiles& files, const agent::RunTool& tool);

}  // namespace skep::fakes
