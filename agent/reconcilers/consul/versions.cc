#include "agent/reconcilers/consul/versions.h"

#include "common/strings.h"
#include "protocol/mariadb/server_settings.h"
#include "protocol/spec/image_sources.h"

namespace skep::agent::consul {

bool is_current_release(const std::string& image) {
  const std::string repository = protocol::repository_of(image);
  if (repository == "hashicorp/consul" && docker::name_and_tag(image).second == "latest")
    return true;
  return repository.ends_with("/consul") &&
         !protocol::is_older_series(protocol::series_of_image(image.substr(0, image.find('@'))),
                                    "1.16");
}

std::optional<Change> clear_rejoin_check(const Facts& facts) {
  // Consul repeats this error for a minute before it exits, so its container appears to be running.
  if (facts.responsive || !facts.has_server_metadata ||
      !contains(join(facts.log, "\n"), "startup error"))
    return std::nullopt;
  const std::string path = std::string(kDataDirectory) + "/" + std::string(kServerMetadataName);
  return Change{.description = "let Consul rejoin after its downtime",
                .effect = RemoveFile{.path = path}};
}

}  // namespace skep::agent::consul
