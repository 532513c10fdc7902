// Runs the packages reconciler's preview, with all files of the package manager redirected to the
// scratch directory.

#include "agent/effects/results.h"
#include "agent/inspect/checks.h"
#include "agent/reconcilers/host/packages/commands.h"
#include "agent/reconcilers/host/packages/failure.h"
#include "agent/reconcilers/host/packages/paths.h"
#include "agent/reconcilers/host/packages/preview.h"
#include "agent/reconcilers/host/packages/repository.h"
#include "agent/reconcilers/host/packages/vault.h"
#include "common/reasons/commands.h"
#include "common/reasons/host.h"
#include "common/strings.h"

namespace skep::agent::inspect {
namespace {

using packages::Backend;

/// Allows for the metadata of Enterprise Linux, about 30 MB, on a slow link.
constexpr Duration kSourceCommandTimeout{60'000};

/// The hooks of other packages write outside apt's directories.
std::string scratch_apt_config(const std::string& scratch) {
  return "Dir::State::Lists \"" + scratch + "/lists\";\nDir::Cache \"" + scratch +
         "\";\nDir::Log \"" + scratch + "\";\nDir::Etc::SourceList \"" + scratch +
         R"(/sources.list";
#clear APT::Update;
#clear AptCli::Hooks;
#clear APT::Install;
APT::Update::Error-Mode "any";
Acquire::Languages "none";
Acquire::Retries "1";
Acquire::http::Timeout "5";
)";
}

class PackageSandbox {
 public:
  PackageSandbox(const Host& host, packages::Facts facts)
      : host_(host), desired_(packages::make_desired(host.context)), facts_(std::move(facts)) {}

  /// Returns what packages::accept_preview() makes of the simulated `transaction`.
  Result<Decision> preview(const packages::Transaction& transaction, bool add_repository) {
    RETURN_IF_ERROR(desired_.backend == Backend::Apt ? prepare_apt(add_repository)
                                                     : prepare_rpm(add_repository));
    std::vector<EffectResult> results;
    for (Effect& probe : packages::preview_probes(facts_, desired_, transaction))
      results.push_back(execute(std::move(probe)));
    return packages::accept_preview(facts_, desired_, transaction, results);
  }

 private:
  Result<void> prepare_rpm(bool add_repository) {
    if (!add_repository) return {};
    const std::string text = packages::repository_text(desired_);
    facts_.files[packages::repository_path(desired_.backend)] = text;
    return execute_steps({ReplaceFile{host_.scratch + "/docker.repo", text, 0600}});
  }

  Result<void> prepare_apt(bool add_repository) const {
    ASSIGN_OR_RETURN(const auto own, file_text(host_.execute(ReadFile{"/etc/apt/sources.list"})));
    std::string sources = own.value_or("") + "\n";
    // apt downloads as the user _apt.
    std::vector<Effect> steps{
        MakeDirectory{.path = host_.scratch}, MakeDirectory{.path = host_.scratch + "/lists"},
        ReplaceFile{host_.scratch + "/apt.conf", scratch_apt_config(host_.scratch)}};
    if (add_repository) {
      const std::string key = host_.scratch + "/docker.asc";
      const std::string_view installed_key = packages::kAptKeyPath;
      sources += packages::repository_text(desired_);
      sources.replace(sources.rfind(installed_key), installed_key.size(), key);
      steps.emplace_back(RunTool{.argv = {"/usr/lib/apt/apt-helper", "download-file",
                                          packages::docker_repository(desired_).key_url, key}});
    }
    steps.emplace_back(ReplaceFile{host_.scratch + "/sources.list", sources, 0600});
    steps.emplace_back(RunTool{.argv = {"apt-get", "--quiet", "update"}});
    return execute_steps(steps);
  }

  Result<void> execute_steps(const std::vector<Effect>& steps) const {
    for (const Effect& step : steps) {
      const EffectResult result = execute(step);
      if (!result) return result.error();
      const auto* tool = std::get_if<ToolResult>(&*result);
      if (tool != nullptr && tool->status != 0) return packages::diagnose(desired_, *tool).error;
    }
    return {};
  }

  EffectResult execute(Effect effect) const {
    packages::use_proxy(desired_.proxy, effect);
    if (auto* tool = std::get_if<RunTool>(&effect)) {
      for (std::string& option : scratch_options()) tool->argv.push_back(std::move(option));
      tool->timeout = kSourceCommandTimeout;
    }
    return host_.execute(effect);
  }

  std::vector<std::string> scratch_options() const {
    const std::string& scratch = host_.scratch;
    if (desired_.backend == Backend::Apt) return {"-c", scratch + "/apt.conf"};
    return {"--setopt=cachedir=" + scratch + "/cache", "--setopt=persistdir=" + scratch + "/state",
            "--setopt=reposdir=/etc/yum.repos.d," + scratch, "--setopt=timeout=5",
            desired_.backend == Backend::Yum ? "--setopt=logfile=" + scratch + "/yum.log"
                                             : "--setopt=logdir=" + scratch};
  }

  const Host& host_;
  packages::Desired desired_;
  packages::Facts facts_;
};

bool asks_for_repository(const Result<Decision>& decision, const std::string& path) {
  const auto* change = decision ? std::get_if<Change>(&*decision) : nullptr;
  const auto* file = change == nullptr ? nullptr : std::get_if<ReplaceFile>(&change->effect);
  return file != nullptr && file->path == path;
}

}  // namespace

CheckResult check_sources(const Host& host, packages::Facts facts) {
  const packages::Desired desired = packages::make_desired(host.context);
  const auto transaction = packages::next_transaction(facts, desired);
  if (!transaction) return CheckResult::pass(Check::Sources, "not contacted: nothing to install");
  if (packages::switch_to_vault(facts, desired)) {
    return CheckResult::warn(
        Check::Sources, Reason::NotChecked, "not tested",
        {.cause = "This release has no mirrors any more. Skep will use the vault.",
         .fix = {host.remote("curl --head https://vault.centos.org/")}});
  }
  const std::string path = packages::repository_path(desired.backend);
  const bool needs_repository =
      transaction->installs_docker && transaction->docker.docker_ce && !facts.file(path);
  PackageSandbox sandbox(host, std::move(facts));
  auto decision = sandbox.preview(*transaction, needs_repository && !desired.repository.empty());
  if (asks_for_repository(decision, path)) decision = sandbox.preview(*transaction, true);
  if (!decision) {
    CheckResult result = from_error(Check::Sources, decision.error());
    // The reconciler repairs some of these, such as an interrupted dpkg run.
    if (result.reason == Reason::PackageManagerFailed) result.status = protocol::CheckStatus::Warn;
    return result;
  }
  if (const auto* wait = std::get_if<Wait>(&*decision))
    return CheckResult::warn(Check::Sources, wait->reason, wait->message, wait->explanation);
  return CheckResult::pass(Check::Sources, "can " + transaction->describe());
}

}  // namespace skep::agent::inspect
