#include "coordinator/providers/local/kvm.h"

#include <sys/utsname.h>
#include <unistd.h>

#include <atomic>

#include "common/files.h"
#include "common/processes.h"
#include "common/time.h"
#include "coordinator/providers/local/argv.h"
#include "coordinator/providers/local/system.h"

namespace skep::coordinator::local {
namespace {

/// A working KVM reaches user space in 2 s. A broken one may hang forever.
constexpr Duration kKvmTrialTimeout{10'000};

bool try_boot(const std::string& cache) {
  std::atomic<bool> booted = false;
  Command trial{.argv = kvm_trial_argv(vm_image(cache) + "/vmlinuz", vm_image(cache) + "/initrd")};
  trial.timeout = kKvmTrialTimeout;
  trial.cancel = &booted;
  trial.on_line = [&booted](std::string_view line) {
    if (line.find(kKvmMarker) != std::string_view::npos) booted = true;
  };
  // Only the output matters, not how QEMU exited.
  [[maybe_unused]] const auto result = run(trial);
  return booted;
}

}  // namespace

bool kvm_works(const std::string& cache) {
  if (::access("/dev/kvm", R_OK | W_OK) != 0) return false;
  if (::access(vm_image(cache).c_str(), R_OK) != 0) return false;
  utsname kernel{};
  ::uname(&kernel);
  const std::string path = cache + "/kvm-" + kernel.release;
  const auto cached = read_file(path);
  if (cached && *cached) return **cached == "works\n";
  const bool works = try_boot(cache);
  // If this fails, the trial simply runs again next time.
  [[maybe_unused]] const auto saved = replace_file(path, works ? "works\n" : "does not work\n");
  return works;
}

}  // namespace skep::coordinator::local
