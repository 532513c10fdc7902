#include "protocol/encoding/msgpack_io.h"

#include <cstring>
#include <msgpack/null_visitor.hpp>
#include <msgpack/pack.hpp>
#include <msgpack/unpack.hpp>
#include <utility>

#include "protocol/limits.h"

namespace skep::protocol {
namespace {

/// Most reports fit in this many bytes.
constexpr std::size_t kInitialBufferSize = 512;

using Packer = msgpack::packer<Writer>;

/// Checks the limits without building any values. Returning false stops the parser.
class LimitChecker : public msgpack::null_visitor {
 public:
  // NOLINTBEGIN(readability-identifier-naming): the library calls them by these names.
  bool visit_nil() { return count(); }
  bool visit_boolean(bool) { return count(); }
  bool visit_positive_integer(std::uint64_t) { return count(); }
  bool visit_negative_integer(std::int64_t) { return count(); }
  bool visit_float32(float) { return count(); }
  bool visit_float64(double) { return count(); }
  bool visit_str(const char*, std::uint32_t size) { return count() && fits(size); }
  bool visit_bin(const char*, std::uint32_t size) { return count() && fits(size); }
  bool visit_ext(const char*, std::uint32_t) { return fail("extension types are not allowed"); }
  bool start_array(std::uint32_t elements) { return open(elements); }
  bool start_map(std::uint32_t pairs) { return open(pairs); }
  bool end_array() { return close(); }
  bool end_map() { return close(); }
  void parse_error(std::size_t, std::size_t pos) { at_byte("not MessagePack", pos); }
  void insufficient_bytes(std::size_t, std::size_t pos) { at_byte("truncated", pos); }
  // NOLINTEND(readability-identifier-naming)

  const std::string& error() const { return error_; }

 private:
  bool fail(std::string error) {
    if (error_.empty()) error_ = std::move(error);
    return false;
  }
  void at_byte(const char* what, std::size_t pos) {
    fail(std::string(what) + " at byte " + std::to_string(pos));
  }
  bool count() {
    if (++values_ <= kMaxValues) return true;
    return fail("more than " + std::to_string(kMaxValues) + " values");
  }
  bool fits(std::uint32_t size) {
    return size <= kMaxStringSize.count || fail("string too long: " + std::to_string(size));
  }
  bool open(std::uint32_t elements) {
    if (++depth_ > kMaxNestingDepth)
      return fail("nested deeper than " + std::to_string(kMaxNestingDepth));
    if (elements > kMaxElements) return fail("too many elements: " + std::to_string(elements));
    return count();
  }
  bool close() {
    --depth_;
    return true;
  }

  std::size_t values_ = 0;
  std::size_t depth_ = 0;
  std::string error_;
};

Result<void> check_limits(std::string_view bytes) {
  LimitChecker checker;
  std::size_t offset = 0;
  if (!msgpack::parse(bytes.data(), bytes.size(), offset, checker)) {
    return Error{Code::Invalid, checker.error().empty() ? "not MessagePack" : checker.error()};
  }
  if (offset != bytes.size()) return Error{Code::Invalid, "trailing bytes"};
  return {};
}

}  // namespace

Writer::Writer() : buffer_(kInitialBufferSize, '\0') {}

void Writer::nil() {
  Packer(*this).pack_nil();
}

void Writer::signed_integer(std::int64_t value) {
  Packer(*this).pack_int64(value);
}

void Writer::unsigned_integer(std::uint64_t value) {
  Packer(*this).pack_uint64(value);
}

void Writer::string(std::string_view value) {
  Packer(*this).pack_str(static_cast<std::uint32_t>(value.size()));
  if (!value.empty()) write(value.data(), value.size());
}

void Writer::array(std::size_t size) {
  Packer(*this).pack_array(static_cast<std::uint32_t>(size));
}

void Writer::map(std::size_t size) {
  Packer(*this).pack_map(static_cast<std::uint32_t>(size));
}

void Writer::boolean(bool value) {
  if (value) {
    Packer(*this).pack_true();
  } else {
    Packer(*this).pack_false();
  }
}

void Writer::write(const char* bytes, std::size_t size) {
  if (used_ + size > buffer_.size()) buffer_.resize(2 * (used_ + size));
  std::memcpy(buffer_.data() + used_, bytes, size);
  used_ += size;
}

std::string Writer::finish() && {
  buffer_.resize(used_);
  return std::move(buffer_);
}

Result<msgpack::object_handle> unpack(std::string_view bytes) {
  if (bytes.size() > kMaxMessageSize.count) return Error{Code::Invalid, "too large"};
  // The library enforces every limit except the total number of values. Each value takes at least
  // one byte, so only a long input needs the extra pass.
  if (bytes.size() > kMaxValues) {
    RETURN_IF_ERROR(check_limits(bytes));
  }
  const msgpack::unpack_limit limit(kMaxElements, kMaxElements, kMaxStringSize.count,
                                    kMaxStringSize.count, 0, kMaxNestingDepth);
  try {
    std::size_t offset = 0;
    auto value = msgpack::unpack(
        bytes.data(), bytes.size(), offset,
        [](msgpack::type::object_type, std::size_t, void*) { return true; }, nullptr, limit);
    if (offset == bytes.size()) return value;
  } catch (const std::exception&) {  // check_limits() gives a more precise message.
  }
  auto checked = check_limits(bytes);
  return checked ? Error{Code::Invalid, "exceeds a size limit"} : std::move(checked).error();
}

bool Reader::boolean(const Value& from, bool& to) {
  if (from.type != msgpack::type::BOOLEAN) return fail("expected a boolean");
  to = from.via.boolean;
  return true;
}

bool Reader::signed_integer(const Value& from, std::int64_t& to) {
  if (from.type == msgpack::type::NEGATIVE_INTEGER) {
    to = from.via.i64;
    return true;
  }
  if (from.type != msgpack::type::POSITIVE_INTEGER) return fail("expected an integer");
  if (!std::in_range<std::int64_t>(from.via.u64)) return fail("number out of range");
  to = static_cast<std::int64_t>(from.via.u64);
  return true;
}

bool Reader::unsigned_integer(const Value& from, std::uint64_t max, std::uint64_t& to) {
  if (from.type != msgpack::type::POSITIVE_INTEGER) return fail("expected an unsigned integer");
  if (from.via.u64 > max) return fail("number out of range");
  to = from.via.u64;
  return true;
}

bool Reader::string(const Value& from, std::string_view& to) {
  if (from.type != msgpack::type::STR) return fail("expected a string");
  to = {from.via.str.ptr, from.via.str.size};
  return true;
}

bool Reader::array(const Value& from, Elements& to) {
  if (from.type != msgpack::type::ARRAY) return fail("expected an array");
  to = {from.via.array.ptr, from.via.array.size};
  return true;
}

bool Reader::map(const Value& from, Pairs& to) {
  if (from.type != msgpack::type::MAP) return fail("expected a map");
  to = {from.via.map.ptr, from.via.map.size};
  return true;
}

bool Reader::fail(std::string_view message) {
  error_ = message;
  return false;
}

bool Reader::fail_at(std::string_view key) {
  error_ = std::string(key) + ": " + error_;
  return false;
}

bool Reader::fail_at(std::size_t index) {
  return fail_at(std::to_string(index));
}

const msgpack::object* find_key(Reader::Pairs pairs, std::string_view key, std::size_t& cursor) {
  for (std::size_t i = 0; i < pairs.size(); ++i) {
    const msgpack::object_kv& pair = pairs[cursor];
    if (++cursor == pairs.size()) cursor = 0;
    if (pair.key.type != msgpack::type::STR) continue;
    if (std::string_view(pair.key.via.str.ptr, pair.key.via.str.size) == key) return &pair.val;
  }
  return nullptr;
}

}  // namespace skep::protocol
