// The constraint of the fields() tables. See protocol/encoding/fields.h.

#pragma once

#include <concepts>
#include <type_traits>

namespace skep::protocol {

/// Matches T and const T, so that one table serves both decoding and encoding.
template <typename M, typename T>
concept Is = std::same_as<std::remove_const_t<M>, T>;

}  // namespace skep::protocol
