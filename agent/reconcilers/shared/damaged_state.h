// Helps to recognize and set aside damaged state of Consul and Docker.
//
// No client of the database can write to their logs, so those may be used for decisions.

#pragma once

#include <span>
#include <string>

#include "agent/reconcilers/reconciler.h"

namespace skep::agent {

/// How many lines to read from the log of a program that has exited. A Go stack trace fits.
inline constexpr std::uint32_t kExitLogLines = 100;

/// Returns the end of a Go program's log, from the line that explains its exit. More lines follow
/// that one after a panic.
std::span<const std::string> exit_report(std::span<const std::string> log);

/// Returns whether an error blames the host, such as a full disk, so that new state would not help.
bool is_host_error(const std::string& message);

/// Renames `path` to `path`.aside. Earlier copies are kept under numbered names.
RunTool move_aside(const std::string& path);

/// Returns the change that stops Docker, sets `path` aside, and starts Docker again.
Change set_docker_state_aside(std::string description, const std::string& path);

/// The fix for a failure whose repair needs a coordinator that sees a leader on another node.
Explanation reset_advice(const std::string& group);

}  // namespace skep::agent
