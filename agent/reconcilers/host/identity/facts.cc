#include "agent/reconcilers/host/identity/facts.h"

#include "agent/effects/results.h"
#include "common/strings.h"

namespace skep::agent::identity {
namespace {

/// Returns the first word that is not in a comment. Source: hostname(5).
std::string parse_hostname(const std::string& text) {
  for (const std::string& line : split_lines(text)) {
    const auto fields = split_fields(line);
    if (!fields.empty() && !fields[0].starts_with('#')) return fields[0];
  }
  return "";
}

}  // namespace

std::vector<Effect> probes() {
  return {ReadFile{.path = "/etc/hostname"}, ReadFile{.path = "/proc/sys/kernel/hostname"},
          ReadFile{.path = "/etc/hosts"}, ReadFile{.path = kBannerPath}};
}

Result<Facts> read(std::span<const EffectResult> results) {
  std::vector<std::optional<std::string>> texts;
  for (const EffectResult& result : results) {
    ASSIGN_OR_RETURN(auto text, file_text(result));
    texts.push_back(std::move(text));
  }
  Facts facts;
  facts.stored_name = parse_hostname(texts[0].value_or(""));
  facts.running_name = parse_hostname(texts[1].value_or(""));
  facts.hosts = texts[2].value_or("");
  facts.banner = texts[3].value_or("");
  return facts;
}

}  // namespace skep::agent::identity
