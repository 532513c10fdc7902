#include "agent/reconcilers/host/packages/reconciler.h"

#include <algorithm>
#include <set>

#include "agent/effects/answers.h"

namespace skep::agent::packages {
namespace {

void add(std::vector<std::string>& to, const std::vector<std::string>& names) {
  for (const auto& name : names) {
    if (std::find(to.begin(), to.end(), name) == to.end()) to.push_back(name);
  }
}

}  // namespace

PackagesRoom::PackagesRoom(const Context& context)
    : system_(context.host.os_id + " " + context.host.os_version) {
  const auto backend = backend_of(context.host);
  known_ = backend.has_value();
  wanted_.backend = backend.value_or(Backend::Apt);
  // `down` wants the engine back where somebody removed it, to take off what ran in it; no more.
  const bool down = context.spec.down;
  auto names = down ? std::vector<std::string>{"engine"} : needs(context);
  if (!down) add(names, context.spec.packages.install);
  for (const auto& name : names) {
    add(wanted_.install, resolved(name, wanted_.backend));
    if (auto program = program_of(name); !program.empty()) programs_.push_back(program);
  }
  wanted_.brings = wanted_.install;
  add(wanted_.brings, engine_packages(wanted_.backend));
  wanted_.engine = resolved("engine", wanted_.backend);
  if (!down) wanted_.hold = engine_packages(wanted_.backend);
  for (const auto& name : context.spec.packages.hold) {
    if (!down) add(wanted_.hold, resolved(name, wanted_.backend));
  }
  wanted_.engine_source = engine_source(context.host);
  wanted_.docker_path = context.spec.disk.docker_path;
  wanted_.node = context.spec.node.value;
  wanted_.engine_lacks_btrfs =
      is_el(context.host) && context.spec.disk.file_system == protocol::FileSystem::Btrfs;
}

std::vector<Effect> PackagesRoom::looks() const {
  if (!known_) return {};
  std::vector<std::string> names = wanted_.install;
  add(names, wanted_.hold);
  return packages::looks(wanted_.backend, names);
}

std::vector<Effect> PackagesRoom::further_looks(std::span<const Answer> seen) const {
  if (!known_ || wanted_.engine_source.empty()) return {};
  const auto facts = read(wanted_.backend, seen);
  if (!facts) return proof();
  if (!lacks_engine(*facts, wanted_)) return {};
  return look_for_source(wanted_.backend, wanted_.engine.front());
}

Result<Decision> PackagesRoom::decide(std::span<const Answer> seen) const {
  if (!known_) {
    return refusal(Reason::UnsupportedOs, "no way to install packages on \"" + system_ +
                                              "\": Debian, Ubuntu and the EL family are known");
  }
  auto facts = read(wanted_.backend, seen);
  if (!facts) {
    // All that it is for is there: a killed yum is no reason to leave a member down.
    const auto programs = seen.subspan(looks().size());
    if (!programs.empty() && proved(programs)) return Satisfied{};
    return std::move(facts).error();
  }
  return packages::decide(*facts, wanted_);
}

std::vector<Effect> PackagesRoom::proof() const {
  return {ListFolder{.path = "/usr/bin"}, ListFolder{.path = "/usr/sbin"},
          ListFolder{.path = "/sbin"}};
}

Result<void> PackagesRoom::proved(std::span<const Answer> seen) const {
  std::set<std::string> there;
  for (const Answer& answer : seen) {
    auto listed = as<FolderListed>(answer);
    if (!listed) return std::move(listed).error();
    if (listed->names) there.insert(listed->names->begin(), listed->names->end());
  }
  for (const auto& program : programs_) {
    if (!there.contains(program)) {
      return Error{Code::Corrupt, "its package is installed, but there is no " + program,
                   Reason::ProgramMissing};
    }
  }
  return {};
}

}  // namespace skep::agent::packages
