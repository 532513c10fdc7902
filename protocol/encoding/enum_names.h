// Conversion between enumerators and the stable names by which they are sent and stored.

#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <string_view>

namespace skep::protocol {

template <std::size_t N>
using EnumNames = std::array<std::string_view, N>;

/// An enum opts in by declaring `constexpr EnumNames<N> enum_names(E)` in its own namespace. The
/// function returns one name for each enumerator, in declaration order.
template <typename E>
concept NamedEnum = requires(E value) {
  enum_names(value);
};

template <NamedEnum E>
inline constexpr auto kEnumNames = enum_names(E{});

template <NamedEnum E>
constexpr std::string_view to_string(E value) {
  return kEnumNames<E>[static_cast<std::size_t>(value)];
}

/// The inverse of to_string(). Returns nullopt for an unknown name.
template <NamedEnum E>
constexpr std::optional<E> parse_enum(std::string_view text) {
  for (std::size_t i = 0; i < kEnumNames<E>.size(); ++i) {
    if (kEnumNames<E>[i] == text) return static_cast<E>(i);
  }
  return std::nullopt;
}

}  // namespace skep::protocol
