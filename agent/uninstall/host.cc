#include "agent/uninstall/host.h"

#include <algorithm>

#include "agent/reconcile/runner.h"
#include "common/mountinfo.h"
#include "common/reasons/commands.h"
#include "common/reasons/storage.h"
#include "common/strings.h"

namespace skep::agent::uninstall {
namespace {

constexpr int kMaxFailedPasses = 5;
constexpr Duration kPassInterval = 1s;
/// Allows for a slow shutdown of MariaDB.
constexpr Duration kMaxWait = 10min;

}  // namespace

EffectResult Host::execute(const Effect& effect) {
  if (error_) return *error_;
  return dependencies_.execute(effect);
}

void Host::fail(Error failure) {
  if (failure.reason == Reason::None) failure.reason = Reason::UninstallFailed;
  if (!error_) error_ = std::move(failure);
}

std::vector<EffectResult> Host::observe_all(const std::vector<Effect>& probes) {
  std::vector<EffectResult> results;
  results.reserve(probes.size());
  for (const Effect& probe : probes) results.push_back(execute(probe));
  return results;
}

std::optional<std::string> Host::read(const std::string& path) {
  return observe<FileContents>(ReadFile{.path = path, .max_size = mib(16)}).text;
}

Strings Host::list(const std::string& path) {
  return observe<DirectoryListing>(ListDirectory{path}).names.value_or(Strings{});
}

bool Host::exists(const std::string& path) {
  const std::size_t slash = path.rfind('/');
  return contains(list(slash == 0 ? "/" : path.substr(0, slash)), path.substr(slash + 1));
}

bool Host::has_program(const std::string& name) {
  return std::ranges::any_of(
      Strings{"/usr/bin/", "/usr/sbin/", "/sbin/", "/usr/local/bin/"},
      [&](const std::string& directory) { return exists(directory + name); });
}

UnitStatus Host::unit(const std::string& name) {
  return observe<UnitStatus>(InspectUnit{name});
}

std::optional<std::string> Host::try_run(Strings argv, Duration timeout) {
  auto result = as<ToolResult>(
      execute(RunTool{.argv = std::move(argv), .timeout = timeout, .idle_timeout = timeout}));
  if (!result && result.error().code != Code::NotFound) fail(result.error());
  if (!result || result->status != 0) return std::nullopt;
  return std::move(result->out);
}

void Host::change(const std::string& description, const Effect& effect, Explanation explanation) {
  if (error_) return;
  dependencies_.report(description);
  const EffectResult result = execute(effect);
  if (result && !std::holds_alternative<ToolResult>(*result)) return;
  const auto output = tool_output(result);
  if (output) return;
  explanation.evidence.push_back(output.error().message);
  fail({.code = Code::Unavailable,
        .message = "cannot " + description,
        .explanation = std::move(explanation)});
}

void Host::run(const std::string& description, Strings argv, Explanation explanation) {
  change(description, RunTool{.argv = std::move(argv)}, std::move(explanation));
}

void Host::remove(const std::string& path) {
  if (!exists(path)) return;
  for (const std::string& target : mounts_under(*this, path)) {
    fail({.code = Code::Refused,
          .message = "cannot remove " + path + ": a file system is mounted at " + target,
          .reason = Reason::MountPointInUse,
          .explanation = {.fix = {"On the host: umount " + target}}});
  }
  run("remove " + path, {"rm", "-rf", "--one-file-system", path});
}

void Host::remove_if_empty(const std::string& directory) {
  if (exists(directory) && list(directory).empty()) try_run({"rmdir", directory});
}

void Host::converge(const Reconciler& reconciler) {
  WaitHistory history;
  int failures = 0;
  for (Duration waited{0}; !error_; waited += kPassInterval) {
    Runner runner(reconciler, history);
    bool changing = false;  // One change can have several effects.
    while (const auto effect = runner.next()) {
      if (runner.is_changing() && !changing) dependencies_.report(runner.describe());
      changing = runner.is_changing();
      runner.on_result(execute(*effect));
    }
    const auto& outcome = *runner.outcome();
    const Wait* wait = outcome ? std::get_if<Wait>(&*outcome) : nullptr;
    if (outcome && wait == nullptr) return;
    if (!outcome && (outcome.error().code == Code::Refused || ++failures == kMaxFailedPasses))
      return fail(outcome.error());
    if (wait != nullptr) {
      if (waited >= kMaxWait)
        return fail({Code::TimedOut, wait->message, wait->reason, wait->explanation});
      if (history.reason != wait->reason || history.progress != wait->progress ||
          !runner.changes().empty()) {
        history = {.reason = wait->reason, .progress = wait->progress};
      }
      history.elapsed += kPassInterval;
    }
    dependencies_.sleep(kPassInterval);
  }
}

Strings mounts_under(Host& host, const std::string& path) {
  Strings targets;
  for (const MountEntry& entry : parse_mountinfo(host.read("/proc/self/mountinfo").value_or(""))) {
    if ((entry.target + "/").starts_with(path + "/")) targets.insert(targets.begin(), entry.target);
  }
  return targets;
}

}  // namespace skep::agent::uninstall
