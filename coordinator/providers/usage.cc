#include "coordinator/providers/usage.h"

#include <algorithm>

#include "coordinator/ssh/argv.h"

namespace skep::coordinator {
namespace {

constexpr std::string_view kEndMarker = "end-of-report";
/// Our script never prints this many.
constexpr std::size_t kMaxFindings = 16;

constexpr const char* kScript = R"(
systemctl is-active --quiet skep-agent.service && echo "an agent"
[ -e /var/lib/skep/state.json ] && echo "agent state"
[ -e /var/lib/skep/disk-claim.json ] && echo "a claimed disk"
# The same two files under the names that Skep 0.1 used.
[ -e /var/lib/skep/kept ] && echo "agent state"
[ -e /var/lib/skep/claim ] && echo "a claimed disk"
if command -v vgs > /dev/null; then
  vgs --noheadings -o vg_tags 2> /dev/null | grep -q 'skep\.cluster=' && echo "a claimed disk"
fi
for dir in "$mysql" "$mysql/data"; do
  for file in grastate.dat ibdata1; do [ -e "$dir/$file" ] && echo "a database"; done
done
for name in mariadbd mysqld; do pgrep -x "$name" > /dev/null && echo "a running database"; done
echo end-of-report
)";

}  // namespace

std::string usage_script(const std::string& mysql_path) {
  return "mysql=" + install::shell_quote(mysql_path) + kScript;
}

std::optional<std::vector<std::string>> parse_usage(std::string_view output) {
  std::vector<std::string> findings;
  while (!output.empty()) {
    const auto end = output.find('\n');
    // Complete output ends with a newline.
    if (end == std::string_view::npos) return std::nullopt;
    const std::string_view line = output.substr(0, end);
    output.remove_prefix(end + 1);
    if (line == kEndMarker) return output.empty() ? std::optional(findings) : std::nullopt;
    const bool known = std::ranges::find(findings, line) != findings.end();
    if (!known && findings.size() < kMaxFindings) findings.emplace_back(line);
  }
  return std::nullopt;
}

}  // namespace skep::coordinator
