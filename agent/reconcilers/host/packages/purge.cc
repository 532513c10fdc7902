#include "agent/reconcilers/host/packages/purge.h"

#include <iterator>
#include <utility>

#include "agent/effects/answers.h"
#include "agent/reconcilers/host/packages/decide.h"
#include "agent/reconcilers/host/packages/facts.h"
#include "common/strings.h"

namespace skep::agent::packages {
namespace {

struct Brought {
  std::vector<std::string> goes;
  std::string stays;  // as lines
};

Result<Brought> read_brought(const Answer& seen, Backend backend) {
  auto text = text_of(seen);
  if (!text) return std::move(text).error();
  Brought brought;
  for (const std::string& name : split_lines(text->value_or(""))) {
    if (is_for_disks(name, backend)) {
      brought.stays += name + "\n";
    } else {
      brought.goes.push_back(name);
    }
  }
  return brought;
}

/// Both refuse what another package needs, where apt and dnf would remove that one, too.  Never
/// dpkg's own purge: with that docker.io empties /var/lib/docker.
std::vector<std::string> removal(Backend backend, const std::string& name, bool tries) {
  const bool apt = backend == Backend::Apt;
  std::vector<std::string> argv{apt ? "dpkg" : "rpm"};
  if (tries) argv.emplace_back(apt ? "--simulate" : "--test");
  argv.emplace_back(apt ? "--remove" : "--erase");
  argv.push_back(name);
  return argv;
}

Result<bool> may_go(const Answer& tried) {
  auto ended = as<ToolEnded>(tried);
  if (!ended) return std::move(ended).error();
  if (auto opened = opened_database(*ended); !opened) return std::move(opened).error();
  const auto says = [&ended](std::string_view words) {
    return ended->err.find(words) != std::string::npos;
  };
  // dpkg ends well over one that is not there, rpm does not.
  if (ended->status == 0) return !says("ignoring request");
  // Of a kernel's modules rpm has one package for each kernel, and by their name it removes none.
  if (says("dependenc") || says("is not installed") || says("specifies multiple")) return false;
  return output_of(tried).error();
}

}  // namespace

PurgeRoom::PurgeRoom(std::unique_ptr<Room> room, const Context& context)
    : room_(std::move(room)),
      backend_(backend_of(context.host).value_or(Backend::Apt)),
      purges_(context.spec.purge),
      ours_(purges_ ? 3 : 1) {}

std::vector<Effect> PurgeRoom::looks() const {
  std::vector<Effect> all;
  if (purges_) all = {ReadFile{.path = kBroughtPath}, ReadFile{.path = kDropInPath}};
  all.emplace_back(ReadFile{.path = kInitramfsPath});
  std::ranges::move(room_->looks(), std::back_inserter(all));
  return all;
}

std::vector<Effect> PurgeRoom::further_looks(std::span<const Answer> seen) const {
  std::vector<Effect> all;
  if (!purges_) return all;
  const auto brought = read_brought(seen[0], backend_);
  if (!brought) return all;
  for (const std::string& name : brought->goes) {
    all.emplace_back(RunTool{.argv = removal(backend_, name, /*tries=*/true)});
  }
  return all;
}

Result<Decision> PurgeRoom::decide(std::span<const Answer> seen) const {
  auto decision = room_->decide(seen.subspan(ours_));
  if (!decision || !std::holds_alternative<Satisfied>(*decision)) return decision;
  auto initramfs = text_of(seen[ours_ - 1]);
  if (!initramfs) return std::move(initramfs).error();
  if (auto change = free_initramfs(*initramfs)) return *std::move(change);
  if (!purges_) return Satisfied{};
  const auto brought = read_brought(seen[0], backend_);
  if (!brought) return brought.error();
  const auto& names = brought->goes;
  if (names.empty()) return Satisfied{};
  const auto tried = seen.last(names.size());
  for (std::size_t at = 0; at < names.size(); ++at) {
    auto goes = may_go(tried[at]);
    if (!goes) return std::move(goes).error().within("whether " + names[at] + " may go");
    if (!*goes) continue;
    return Change{.words = "remove the package " + names[at],
                  .effect = RunTool{.argv = removal(backend_, names[at], /*tries=*/false),
                                    .environment = {{"DEBIAN_FRONTEND", "noninteractive"}},
                                    .deadline = kInstallDeadline,
                                    .silence = kInstallSilence}};
  }
  auto drop_in = text_of(seen[1]);
  if (!drop_in) return std::move(drop_in).error();
  // It would keep an engine that somebody installs here later from starting.
  if (*drop_in) {
    return Change{.words = "remove the drop-in of the engine's package",
                  .effect = RemoveFile{.path = kDropInPath}};
  }
  // What is left of them is somebody else's from now on.
  return Change{.words = "forget which packages came with Skep",
                .effect = ReplaceFile{.path = kBroughtPath, .text = brought->stays}};
}

Findings PurgeRoom::found(std::span<const Answer> seen) const {
  return room_->found(seen.subspan(ours_));
}

}  // namespace skep::agent::packages
