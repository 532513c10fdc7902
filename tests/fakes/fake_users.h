// The tools that change a fake host's /etc/passwd and /etc/group.

#pragma once

#include <optional>

#include "agent/effects/effect.h"
#include "tests/fakes/fake_files.h"

namespace skep::fakes {

/// Handles useradd, groupadd, userdel and groupdel. Returns nullopt for any other command.
std::optional<agent::ToolResult> run_user_tool(FakeFiles& files, const agent::RunTool& tool);

}  // namespace skep::fakes
