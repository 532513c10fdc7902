#include "agent/reconcilers/classic/manager/facts.h"

#include <utility>

#include "agent/clients/tls_identity.h"
#include "agent/effects/results.h"

namespace skep::agent::manager {
namespace {

constexpr std::uint32_t kLogLines = 3;

enum ProbeIndex : std::uint8_t { kContainer, kToken, kLog, kIdentity, kImage };

}  // namespace

std::vector<Effect> probes(const protocol::NodeSpec& spec) {
  std::vector<Effect> all{docker::inspect_container(protocol::kManagerContainer),
                          ReadFile{.path = kTokenPath}};
  if (!is_wanted(spec)) return all;
  all.emplace_back(docker::get_logs(protocol::kManagerContainer, kLogLines));
  InspectIdentity identity = tls::inspect(spec, protocol::TrustDomain::Engine);
  identity.usage.client = true;
  all.emplace_back(std::move(identity));
  if (const std::string& image = spec.manager.image; !image.empty())
    all.emplace_back(CallDocker{.method = "GET", .path = "/images/" + image + "/json"});
  return all;
}

Result<Facts> read(std::span<const EffectResult> results) {
  ASSIGN_OR_RETURN(auto container, docker::read_container(results[kContainer]));
  ASSIGN_OR_RETURN(auto token, file_text(results[kToken]));
  Facts facts{.container = std::move(container), .token = std::move(token)};
  if (results.size() <= kLog) return facts;
  if (auto log = docker::read_log(results[kLog])) facts.log = std::move(*log);
  ASSIGN_OR_RETURN(facts.identity, as<InstalledIdentity>(results[kIdentity]));
  if (results.size() <= kImage) return facts;
  const auto image = http_body(results[kImage]);
  facts.has_image = image && image->has_value();
  return facts;
}

}  // namespace skep::agent::manager
