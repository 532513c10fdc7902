#include "common/reason.h"

#include <algorithm>
#include <iterator>

namespace skep {
namespace {

constexpr std::string_view kReasonNames[] = {
#define REASON(name) #name,
#include "common/reasons.def"
#undef REASON
};

}  // namespace

std::string_view to_string(Reason reason) {
  return kReasonNames[static_cast<std::size_t>(reason)];
}

std::optional<Reason> parse_reason(std::string_view name) {
  const auto* found = std::ranges::find(kReasonNames, name);
  if (found == std::end(kReasonNames)) return std::nullopt;
  return static_cast<Reason>(found - std::begin(kReasonNames));
}

}  // namespace skep
