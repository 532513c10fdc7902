// Sequential access to the machine that is being uninstalled.
//
// The first failure is remembered. After it no effect is performed and every read returns nothing,
// so a step need not check each call, and never changes the machine after a failed observation.

#pragma once

#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "agent/effects/results.h"
#include "agent/reconcilers/reconciler.h"

namespace skep::agent::uninstall {

using Strings = std::vector<std::string>;

class Host {
 public:
  struct Dependencies {
    std::function<EffectResult(const Effect&)> execute;
    std::function<void(Duration)> sleep;
    std::function<void(const std::string& description)> report;  // Called before each change.
  };
  explicit Host(Dependencies dependencies) : dependencies_(std::move(dependencies)) {}

  /// Returns the first failure, which always has a reason.
  const std::optional<Error>& error() const { return error_; }
  void fail(Error failure);

  /// Returns the value of `result`, or records its failure and returns T{}.
  template <typename T>
  T value_of(Result<T> result) {
    if (result) return std::move(*result);
    fail(std::move(result).error());
    return {};
  }

  /// Returns the result of a read-only effect.
  template <typename T>
  T observe(const Effect& effect) {
    return value_of(as<T>(execute(effect)));
  }
  std::vector<EffectResult> observe_all(const std::vector<Effect>& probes);
  std::optional<std::string> read(const std::string& path);
  /// Returns the entries of a directory, or none if it does not exist.
  Strings list(const std::string& path);
  bool exists(const std::string& path);
  bool has_program(const std::string& name);
  UnitStatus unit(const std::string& name);

  /// Returns a program's output, or nullopt if it is not installed or has a nonzero exit status.
  /// Neither is a failure.
  std::optional<std::string> try_run(Strings argv, Duration timeout = 60s);

  /// Makes a change. If it fails, the error has `explanation`.
  void change(const std::string& description, const Effect& effect, Explanation explanation = {});
  void run(const std::string& description, Strings argv, Explanation explanation = {});
  /// Removes a file or tree if it exists. Fails rather than delete from a mounted file system.
  void remove(const std::string& path);
  void remove_if_empty(const std::string& directory);

  /// Runs passes until the reconciler is ready. Gives up after a few failures or a long wait.
  void converge(const Reconciler& reconciler);

 private:
  EffectResult execute(const Effect& effect);

  Dependencies dependencies_;
  std::optional<Error> error_;
};

/// Returns the mount points at and below `path`, the most recently mounted first.
Strings mounts_under(Host& host, const std::string& path);

}  // namespace skep::agent::uninstall
