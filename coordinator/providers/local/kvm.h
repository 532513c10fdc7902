// Detects whether KVM is usable on this computer.

#pragma once

#include <string>

namespace skep::coordinator::local {

/// Returns whether the node kernel boots under KVM. This takes a trial boot of up to 10 s, because
/// guests hang on some computers that have /dev/kvm. The result is stored in the `cache` directory
/// for each host kernel release. Returns false if the VM image has not been built.
bool kvm_works(const std::string& cache);

}  // namespace skep::coordinator::local
