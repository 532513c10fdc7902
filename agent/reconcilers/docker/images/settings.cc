#include "agent/reconcilers/docker/images/settings.h"

namespace skep::agent::images {
namespace {

/// Where no member is to run, nothing is kept from the others by what it was made from.
std::string outdated(const Context& context) {
  const protocol::NodeSpec& wanted = context.spec;
  const protocol::NodeSpec stands = context.standing();
  if (!wanted.galera.run || stands == wanted) return "";
  std::string all;
  const auto add = [&all](bool differs, const char* what) {
    if (differs) all += (all.empty() ? "" : ", ") + std::string(what);
  };
  add(stands.consul != wanted.consul, "Consul");
  add(stands.network != wanted.network, "the probe");
  add(stands.galera != wanted.galera, "the database");
  return all;
}

}  // namespace

SettingsRoom::SettingsRoom(const Context& context)
    : images_(context), outdated_(outdated(context)) {}

std::vector<Effect> SettingsRoom::looks() const {
  return outdated_.empty() ? std::vector<Effect>{} : images_.looks();
}

Result<Decision> SettingsRoom::decide(std::span<const Answer> seen) const {
  if (outdated_.empty()) return Satisfied{};
  auto next = images_.decide(seen);
  if (!next) return next;
  if (auto* pull = std::get_if<Change>(&*next)) {
    pull->failure_explanation.cause = "what runs here goes on as it is.";
    return next;
  }
  return Change{.words = "restart " + outdated_ + " with new settings",
                .effect = RemoveFile{.path = std::string(kMadePath)},
                .disruptive = true};
}

}  // namespace skep::agent::images
