#include "agent/failover/membership.h"

#include "agent/clients/data_files.h"
#include "agent/clients/database.h"
#include "agent/clients/last_view.h"
#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent::failover {

ReadFile read_membership(const protocol::NodeSpec& spec) {
  return {.path = database::data_directory(spec) + "/" + std::string(database::kSavedViewName)};
}

std::optional<Membership> parse_membership(const EffectResult& result) {
  const std::string text = file_text(result).value_or(std::nullopt).value_or("");
  const auto view = galera::parse_saved_view(text);
  if (!view) return std::nullopt;

  Membership membership{.view = *view, .self = text_between(text, "my_uuid: ", "\n")};
  for (const std::string& line : split_lines(text)) {
    const std::string process = text_between(line, "member: ", " ");
    if (!process.empty()) membership.others.push_back(process);
  }
  // A process that has started but not joined has written its own UUID beside the previous view. It
  // was never in that view, so there is nothing for the other members to drop.
  if (std::erase(membership.others, membership.self) != 1) return std::nullopt;
  return membership;
}

}  // namespace skep::agent::failover
