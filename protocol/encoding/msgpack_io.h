// MessagePack primitives for the codec.
//
// Nothing here is a template or inline: the codec calls these functions from several hundred
// fields, and expanding them at each one makes it very slow to compile.

#pragma once

#include <cstddef>
#include <cstdint>
#include <msgpack/object_fwd.hpp>
#include <msgpack/unpack_decl.hpp>
#include <span>
#include <string>
#include <string_view>

#include "common/result.h"

namespace skep::protocol {

/// Appends MessagePack values to a buffer.
class Writer {
 public:
  Writer();

  void nil();
  void boolean(bool value);
  void signed_integer(std::int64_t value);
  void unsigned_integer(std::uint64_t value);
  void string(std::string_view value);
  /// Starts an array. The caller then writes `size` values.
  void array(std::size_t size);
  /// Starts a map. The caller then writes `size` pairs of a key and a value.
  void map(std::size_t size);

  /// Appends raw bytes. This is the stream interface that msgpack::packer requires.
  void write(const char* bytes, std::size_t size);
  std::string finish() &&;

 private:
  std::string buffer_;
  std::size_t used_ = 0;
};

/// Parses `bytes` as exactly one value. Strings in the result point into `bytes`. Fails with
/// Code::Invalid if the input is malformed or exceeds a limit in limits.h.
Result<msgpack::object_handle> unpack(std::string_view bytes);

/// Converts parsed values. Each function returns false, and sets error(), if the value has the
/// wrong type or is out of range.
class Reader {
 public:
  using Value = msgpack::object;
  using Elements = std::span<const Value>;
  using Pairs = std::span<const msgpack::object_kv>;

  bool boolean(const Value& from, bool& to);
  bool signed_integer(const Value& from, std::int64_t& to);
  bool unsigned_integer(const Value& from, std::uint64_t max, std::uint64_t& to);
  bool string(const Value& from, std::string_view& to);
  bool array(const Value& from, Elements& to);
  bool map(const Value& from, Pairs& to);

  /// Sets error() and returns false.
  bool fail(std::string_view message);
  /// Prefixes error() with the key or index at which it occurred, and returns false.
  bool fail_at(std::string_view key);
  bool fail_at(std::size_t index);

  const std::string& error() const { return error_; }

 private:
  std::string error_;
};

/// Returns the value for `key`, or null. The search starts at `cursor`, wraps around, and leaves
/// `cursor` after the match, so reading keys in the order they were written takes linear time.
const msgpack::object* find_key(Reader::Pairs pairs, std::string_view key, std::size_t& cursor);

}  // namespace skep::protocol
