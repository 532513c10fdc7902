// Lists C++ types and makes examples of them, by the fields() tables that encode them.

#pragma once

#include <fmt/format.h>

#include "common/json_codec.h"
#include "common/secret.h"
#include "protocol/encoding/enum_names.h"
#include "protocol/mariadb/position.h"
#include "tests/unit/compatibility/listing.h"

namespace skep::compatibility {

using json_codec::kIsA;

/// Calls `visit` with a default value of each alternative.
template <typename... Each>
void for_each_alternative(const std::variant<Each...>& /*variant*/, auto visit) {
  (visit(Each{}), ...);
}

/// Returns the name of the encoded type, such as "[string]" or "uint64?". Lists its members or
/// enumerators, if it has any, under the subject `path`.
template <typename T>
std::string list_type(Listing& listing, const std::string& path, const T& value = {}) {
  const auto list_member = [&](std::string_view key, const auto& member) {
    const std::string name(key);
    listing[path].insert(name + ":" + list_type(listing, path + "." + name, member));
  };
  if constexpr (std::same_as<T, bool>) {
    return "bool";
  } else if constexpr (std::integral<T>) {
    return fmt::format("{}int{}", std::is_signed_v<T> ? "" : "u", sizeof(T) * 8);
  } else if constexpr (std::same_as<T, std::string> || std::same_as<T, Secret> || kIsA<T, Id>) {
    return "string";
  } else if constexpr (std::same_as<T, Duration>) {
    return "duration";
  } else if constexpr (std::same_as<T, Utc>) {
    return "time";
  } else if constexpr (std::same_as<T, Bytes>) {
    return "bytes";
  } else if constexpr (std::same_as<T, ReasonCode>) {
    return "reason";
  } else if constexpr (std::same_as<T, Code>) {
    return "code";
  } else if constexpr (protocol::NamedEnum<T>) {
    for (const std::string_view name : enum_names(value)) listing[path].insert(to_word(Json(name)));
    return "enum";
  } else if constexpr (kIsA<T, std::optional>) {
    return list_type<typename T::value_type>(listing, path) + "?";
  } else if constexpr (kIsA<T, std::vector>) {
    return "[" + list_type<typename T::value_type>(listing, path) + "]";
  } else if constexpr (kIsA<T, std::map>) {
    return "{" + list_type<typename T::mapped_type>(listing, path) + "}";
  } else if constexpr (kIsA<T, std::variant>) {
    for_each_alternative(value, [&](const auto& held) { list_member(held.kName, held); });
    return "variant";
  } else {
    json_codec::for_each_field(value, list_member);
    return "object";
  }
}

inline constexpr const char* kExampleUuid = "7f24c1aa-0000-4000-8000-0123456789ab";

/// Returns `value` with something in each number, string, optional and list within it.
template <typename T>
T example(T value = {}) {
  if constexpr (std::integral<T>) {
    value = 1;
  } else if constexpr (std::same_as<T, std::string> || kIsA<T, Id>) {
    value = T("a");
  } else if constexpr (std::same_as<T, Duration> || std::same_as<T, Utc>) {
    value = T(Duration(1'500));
  } else if constexpr (std::same_as<T, protocol::Position>) {
    value = {kExampleUuid, 42};
  } else if constexpr (kIsA<T, std::optional> || kIsA<T, std::vector>) {
    value = T{example<typename T::value_type>()};
  } else if constexpr (requires { fields(value, nullptr); }) {
    fields(value, [](std::string_view, auto& member) { member = example(member); });
  }
  return value;
}

}  // namespace skep::compatibility
