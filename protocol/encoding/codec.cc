#include "protocol/encoding/codec.h"

#include <algorithm>
#include <array>
#include <limits>
#include <msgpack/object.hpp>
#include <optional>
#include <type_traits>
#include <utility>

#include "common/reasons/state.h"
#include "protocol/encoding/fields.h"
#include "protocol/encoding/msgpack_io.h"
#include "protocol/limits.h"
#include "protocol/version.h"

namespace skep::protocol {
namespace {

using Value = Reader::Value;

/// An envelope is [version, kind, sequence, body].
constexpr std::size_t kEnvelopeSize = 4;

/// In the order of Message. Kinds on the wire count from 1.
constexpr std::array<std::string_view, std::variant_size_v<Message>> kKindNames{
    "hello", "assign", "report", "health", "log_lines", "log_request", "refusal", "member_exited"};

template <typename T>
constexpr bool kIsOptional = false;
template <typename T>
constexpr bool kIsOptional<std::optional<T>> = true;
template <typename T>
constexpr bool kIsVector = false;
template <typename T>
constexpr bool kIsVector<std::vector<T>> = true;
template <typename T>
constexpr bool kIsMap = false;
template <typename T>
constexpr bool kIsMap<std::map<std::string, T>> = true;
template <typename T>
constexpr bool kIsId = false;
template <typename Kind>
constexpr bool kIsId<Id<Kind>> = true;

template <Is<Explanation> M, typename F>
void fields(M& m, F&& f) {
  f("cause", m.cause);
  f("evidence", m.evidence);
  f("fix", m.fix);
}

template <typename T>
void write_value(Writer& out, const T& value);
template <typename T>
bool read_value(Reader& in, const Value& from, T& to);

/// Not inlined, so that a row of a field table compiles to a single call.
template <typename T>
[[gnu::noinline]] void write_field(Writer& out, std::string_view key, const T& value) {
  out.string(key);
  write_value(out, value);
}

template <typename T>
void write_struct(Writer& out, const T& value) {
  std::size_t count = 0;
  fields(value, [&](std::string_view, const auto&) { ++count; });
  out.map(count);
  fields(value, [&](std::string_view key, const auto& field) { write_field(out, key, field); });
}

/// A report fills in at most one member of Findings, so the empty ones are omitted.
void write_struct(Writer& out, const Findings& findings) {
  std::size_t count = 0;
  fields(findings, [&]<typename T>(std::string_view, const T& field) {
    if (field != T{}) ++count;
  });
  out.map(count);
  fields(findings, [&]<typename T>(std::string_view key, const T& field) {
    if (field != T{}) write_field(out, key, field);
  });
}

template <typename T>
void write_value(Writer& out, const T& value) {
  if constexpr (std::is_same_v<T, bool>) {
    out.boolean(value);
  } else if constexpr (std::is_same_v<T, std::int64_t>) {
    out.signed_integer(value);
  } else if constexpr (std::is_unsigned_v<T>) {
    out.unsigned_integer(value);
  } else if constexpr (std::is_enum_v<T>) {
    out.string(to_string(value));
  } else if constexpr (std::is_same_v<T, std::string>) {
    out.string(value);
  } else if constexpr (std::is_same_v<T, Secret>) {
    out.string(value.reveal());
  } else if constexpr (kIsId<T>) {
    out.string(value.value);
  } else if constexpr (std::is_same_v<T, Bytes>) {
    out.unsigned_integer(value.count);
  } else if constexpr (std::is_same_v<T, Duration>) {
    // The receiver would reject the whole message over a longer duration.
    out.signed_integer(std::clamp(value, -kMaxDuration, kMaxDuration).count());
  } else if constexpr (std::is_same_v<T, Utc>) {
    out.signed_integer(std::clamp(value, Utc{}, kMaxTime).time_since_epoch().count());
  } else if constexpr (kIsOptional<T>) {
    value ? write_value(out, *value) : out.nil();
  } else if constexpr (kIsVector<T>) {
    out.array(value.size());
    for (const auto& element : value) write_value(out, element);
  } else if constexpr (kIsMap<T>) {
    out.map(value.size());
    for (const auto& [key, element] : value) write_field(out, key, element);
  } else {
    write_struct(out, value);
  }
}

/// Visits a field table and reads each field from a map. Stops at the first error.
struct FieldReader {
  Reader& in;
  Reader::Pairs pairs{};
  std::size_t cursor = 0;
  bool ok = true;

  /// Not inlined, so that a row of a field table compiles to a single call.
  template <typename T>
  [[gnu::noinline]] void operator()(std::string_view key, T& field) {
    const Value* value = ok ? find_key(pairs, key, cursor) : nullptr;
    if (value != nullptr) ok = read_value(in, *value, field) || in.fail_at(key);
  }
};

template <typename T>
bool read_struct(Reader& in, const Value& from, T& to) {
  FieldReader reader{in};
  if (!in.map(from, reader.pairs)) return false;
  fields(to, reader);
  return reader.ok;
}

template <typename T>
bool read_vector(Reader& in, const Value& from, std::vector<T>& to) {
  Reader::Elements elements;
  if (!in.array(from, elements)) return false;
  to = std::vector<T>(elements.size());
  for (std::size_t i = 0; i < elements.size(); ++i) {
    if (!read_value(in, elements[i], to[i])) return in.fail_at(i);
  }
  return true;
}

template <typename T>
bool read_map(Reader& in, const Value& from, std::map<std::string, T>& to) {
  Reader::Pairs pairs;
  if (!in.map(from, pairs)) return false;
  for (const auto& pair : pairs) {
    std::string_view key;
    T element{};
    if (!in.string(pair.key, key) || !read_value(in, pair.val, element)) return false;
    to.insert_or_assign(to.end(), std::string(key), std::move(element));
  }
  return true;
}

/// Reads one of the types that are encoded as a string.
template <typename T>
bool read_string(Reader& in, const Value& from, T& to) {
  std::string_view text;
  if (!in.string(from, text)) return false;
  if constexpr (std::is_same_v<T, ReasonCode>) {
    // A newer peer may have more reason codes. The rest of its report is still valid.
    to = parse_reason(text).value_or(ReasonCode{});
  } else if constexpr (std::is_enum_v<T>) {
    const auto parsed = parse_enum<T>(text);
    if (!parsed) return in.fail("unknown enumerator");
    to = *parsed;
  } else if constexpr (std::is_same_v<T, Secret>) {
    to = Secret(std::string(text));
  } else {
    to = text;
  }
  return true;
}

template <typename T>
bool read_value(Reader& in, const Value& from, T& to) {
  if constexpr (std::is_same_v<T, bool>) {
    return in.boolean(from, to);
  } else if constexpr (std::is_same_v<T, std::int64_t>) {
    return in.signed_integer(from, to);
  } else if constexpr (std::is_unsigned_v<T>) {
    std::uint64_t number = 0;
    if (!in.unsigned_integer(from, std::numeric_limits<T>::max(), number)) return false;
    to = static_cast<T>(number);
    return true;
  } else if constexpr (std::is_enum_v<T> || std::is_same_v<T, std::string> ||
                       std::is_same_v<T, Secret>) {
    return read_string(in, from, to);
  } else if constexpr (kIsId<T>) {
    return read_string(in, from, to.value);
  } else if constexpr (std::is_same_v<T, Bytes>) {
    return read_value(in, from, to.count);
  } else if constexpr (std::is_same_v<T, Duration>) {
    std::int64_t count = 0;
    if (!in.signed_integer(from, count)) return false;
    to = Duration(count);
    return (to >= -kMaxDuration && to <= kMaxDuration) || in.fail("longer than a year");
  } else if constexpr (std::is_same_v<T, Utc>) {
    std::int64_t count = 0;
    if (!in.signed_integer(from, count)) return false;
    to = Utc(Duration(count));
    return (to >= Utc{} && to <= kMaxTime) || in.fail("time out of range");
  } else if constexpr (std::is_same_v<T, Position>) {
    return read_struct(in, from, to) && (is_uuid(to.uuid) || in.fail("malformed UUID"));
  } else if constexpr (kIsOptional<T>) {
    to.reset();
    return from.is_nil() || read_value(in, from, to.emplace());
  } else if constexpr (kIsVector<T>) {
    return read_vector(in, from, to);
  } else if constexpr (kIsMap<T>) {
    return read_map(in, from, to);
  } else {
    return read_struct(in, from, to);
  }
}

/// Reads the alternative of Message that has the given index.
template <std::size_t... I>
bool read_body(Reader& in, const Value& from, std::size_t index, Message& to,
               std::index_sequence<I...> /*alternatives*/) {
  return ((index == I && read_struct(in, from, to.emplace<I>())) || ...) ||
         in.fail_at(kKindNames[index]);
}

std::string format_version(std::uint64_t version) {
  return std::to_string(version / 256) + "." + std::to_string(version % 256);
}

Error unsupported_version(std::uint64_t version) {
  return {Code::NotFound,
          "protocol version " + format_version(version) +
              (version / 256 == 1 ? " (Skep 0.1)" : "") + " is not compatible with version " +
              format_version(kVersion) + "; run the same Skep release on the coordinator and nodes",
          Reason::ProtocolVersionUnsupported};
}

Result<void> read_envelope(const Value& from, Envelope& to) {
  Reader in;
  Reader::Elements parts;
  std::uint64_t version = 0;
  std::uint64_t kind = 0;
  if (!in.array(from, parts) || parts.size() < kEnvelopeSize ||
      !read_value(in, parts[0], version) || !read_value(in, parts[1], kind) ||
      !read_value(in, parts[2], to.sequence)) {
    return Error{Code::Invalid, "expected [version, kind, sequence, body]"};
  }
  if (!is_readable(version)) return unsupported_version(version);
  to.version = static_cast<std::uint32_t>(version);
  if (kind == 0 || kind > kKindNames.size()) {
    return Error{Code::NotFound, "unknown kind " + std::to_string(kind)};
  }
  constexpr auto kAlternatives = std::make_index_sequence<kKindNames.size()>{};
  if (read_body(in, parts[3], kind - 1, to.message, kAlternatives)) return {};
  return Error{Code::Invalid, in.error()};
}

}  // namespace

std::string encode(const Envelope& envelope) {
  return encode(envelope.sequence, envelope.message, envelope.version);
}

std::string encode(std::uint64_t sequence, const Message& message, std::uint32_t version) {
  Writer out;
  out.array(kEnvelopeSize);
  out.unsigned_integer(version);
  out.unsigned_integer(message.index() + 1);
  out.unsigned_integer(sequence);
  std::visit([&](const auto& body) { write_struct(out, body); }, message);
  return std::move(out).finish();
}

Result<Envelope> decode(std::string_view bytes) {
  auto unpacked = unpack(bytes);
  Result<Envelope> envelope;
  auto read = unpacked ? read_envelope(unpacked->get(), *envelope) : unpacked.error();
  if (!read) envelope = std::move(read).error().within("message");
  return envelope;
}

bool is_refusal(std::string_view bytes) {
  const auto unpacked = unpack(bytes);
  Reader in;
  Reader::Elements parts;
  std::uint64_t kind = 0;
  return unpacked && in.array(unpacked->get(), parts) && parts.size() >= kEnvelopeSize &&
         read_value(in, parts[1], kind) && kind == Message(Refusal{}).index() + 1;
}

std::string encode(NodeSpec spec) {
  spec.disk.encryption.forget_passphrases();
  Writer out;
  out.array(2);
  out.unsigned_integer(kStateFormat);
  write_struct(out, spec);
  return std::move(out).finish();
}

Result<NodeSpec> decode_node_spec(std::string_view bytes) {
  auto unpacked = unpack(bytes);
  if (!unpacked) return std::move(unpacked).error().within("spec");
  Reader in;
  Reader::Elements parts;
  std::uint64_t format = 0;
  if (!in.array(unpacked->get(), parts) || parts.size() != 2 || !read_value(in, parts[0], format) ||
      format != kStateFormat) {
    return Error{Code::Invalid, "spec: written by an incompatible version of Skep",
                 Reason::NodeStateUnsupported};
  }
  NodeSpec spec;
  if (!read_struct(in, parts[1], spec)) return Error{Code::Invalid, "spec: " + in.error()};
  return spec;
}

}  // namespace skep::protocol
