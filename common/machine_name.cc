#include "common/machine_name.h"

#include <string>
#include <string_view>

#include "common/strings.h"

namespace skep {
namespace {

constexpr std::string_view kGenerationInfix = "-gen";

}  // namespace

std::uint32_t machine_generation(const NodeId& machine) {
  const std::string_view name = machine.value;
  const std::size_t infix = name.rfind(kGenerationInfix);
  if (infix == std::string_view::npos || infix == 0) return 1;
  const std::string_view digits = name.substr(infix + kGenerationInfix.size());
  return digits.starts_with('0') ? 1 : parse_integer<std::uint32_t>(digits).value_or(1);
}

NodeId configured_name(const NodeId& machine) {
  if (machine_generation(machine) == 1) return machine;
  return NodeId(machine.value.substr(0, machine.value.rfind(kGenerationInfix)));
}

NodeId successor_name(const NodeId& machine) {
  return NodeId(configured_name(machine).value + std::string(kGenerationInfix) +
                std::to_string(machine_generation(machine) + 1));
}

}  // namespace skep
