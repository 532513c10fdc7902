// Explains why a package manager failed.
//
// apt, dnf and yum use one exit status for nearly all errors, so this reads their messages (in the
// C locale). Every failure is retried, so a message that is not recognized only costs the advice.

#pragma once

#include "agent/reconcilers/host/packages/desired.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::packages {

/// Returns a wait with Reason::PackageManagerLocked, or an error whose reason is
/// PackageSignatureInvalid, PackageConflict, PackageMirrorUnreachable, PackageUnavailable or
/// otherwise PackageManagerFailed. The evidence quotes the output, without the proxy's login.
Diagnosis diagnose(const Desired& desired, const ToolResult& failed);

/// Returns the requested packages that no repository has, with or without their versions.
Names unknown_packages(const ToolResult& failed);

}  // namespace skep::agent::packages
