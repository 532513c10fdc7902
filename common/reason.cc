#include "common/reason.h"

#include <algorithm>
#include <functional>
#include <iterator>

#include "common/check.h"
// Generated from the lists: their #include lines, and SKEP_FOR_EACH_REASON.
#include <all_reasons.h>

namespace skep {
namespace {

struct NamedReason {
  ReasonCode code;
  std::string_view name;
};

#define NAMED_REASON(name) {Reason::name, #name},
constexpr NamedReason kReasons[] = {{Reason::None, "None"}, SKEP_FOR_EACH_REASON(NAMED_REASON)};
#undef NAMED_REASON

static_assert(std::ranges::adjacent_find(kReasons, std::greater_equal(), &NamedReason::code) ==
                  std::end(kReasons),
              "common/CMakeLists.txt must name the lists in the order of their numbers");

}  // namespace

std::string_view to_string(ReasonCode reason) {
  const auto* found = std::ranges::lower_bound(kReasons, reason, {}, &NamedReason::code);
  CHECK(found != std::end(kReasons) && found->code == reason, "the reason code is in no list");
  return found->name;
}

std::optional<ReasonCode> parse_reason(std::string_view name) {
  const auto* found = std::ranges::find(kReasons, name, &NamedReason::name);
  if (found == std::end(kReasons)) return std::nullopt;
  return found->code;
}

std::vector<ReasonCode> all_reasons() {
  std::vector<ReasonCode> codes;
  for (const NamedReason& reason : kReasons) codes.push_back(reason.code);
  return codes;
}

}  // namespace skep
