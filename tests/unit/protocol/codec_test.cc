#include "protocol/encoding/codec.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <set>
#include <sstream>

#include "common/reasons/agent.h"
#include "common/reasons/state.h"
#include "protocol/encoding/fields.h"
#include "protocol/limits.h"
#include "protocol/version.h"
#include "source_root.h"
#include "tests/support/sample_messages.h"

namespace skep::protocol {
namespace codec_test {

using testing::HasSubstr;

std::string hex(const std::string& bytes) {
  constexpr std::string_view kDigits = "0123456789abcdef";
  std::string text;
  for (const char c : bytes) {
    const auto byte = static_cast<unsigned char>(c);
    text += kDigits[byte >> 4U];
    text += kDigits[byte & 15U];
  }
  return text;
}

/// Builds an envelope by hand, to produce input that the encoder would never write.
std::string envelope(std::uint32_t version, std::uint8_t kind, const std::string& body) {
  std::string bytes = "\x94";
  bytes += '\xcd';
  bytes += static_cast<char>(version >> 8U);
  bytes += static_cast<char>(version & 0xFFU);
  bytes += static_cast<char>(kind);
  bytes += '\x07';
  return bytes + body;
}

std::string text(const std::string& value) {
  return static_cast<char>(0xa0U | value.size()) + value;
}

const std::string kEmptyMap = "\x80";

TEST(Codec, RoundTripsEveryKindOfMessage) {
  for (const Envelope& sent : messages_of_all_kinds()) {
    const auto decoded = decode(encode(sent));
    ASSERT_TRUE(decoded) << decoded.error().message;
    EXPECT_EQ(*decoded, sent) << "kind " << sent.message.index() + 1;
  }
}

TEST(Codec, RoundTripsDefaultValues) {
  for (const Envelope& sent :
       {Envelope{1, Hello{}}, Envelope{2, Assign{}}, Envelope{3, Report{}}, Envelope{4, Health{}},
        Envelope{5, LogLines{}}, Envelope{6, LogRequest{}}, Envelope{7, Refusal{}},
        Envelope{8, MemberExited{}}}) {
    const auto decoded = decode(encode(sent));
    ASSERT_TRUE(decoded) << decoded.error().message;
    EXPECT_EQ(*decoded, sent);
  }
}

TEST(Codec, RoundTripsASpecFileExceptForTheRecoveryPassphrase) {
  NodeSpec spec = sample_spec();
  const auto decoded = decode_node_spec(encode(spec));
  ASSERT_TRUE(decoded) << decoded.error().message;
  EXPECT_NE(*decoded, spec);
  spec.disk.encryption.recovery_keys.at(0).passphrase = {};
  EXPECT_EQ(*decoded, spec);
}

TEST(Codec, IgnoresUnknownFields) {
  const auto decoded = decode(envelope(
      kVersion, 7, "\x82" + text("message") + text("no") + text("colour") + "\x93\x01\x02\x03"));
  ASSERT_TRUE(decoded) << decoded.error().message;
  EXPECT_EQ(std::get<Refusal>(decoded->message).message, "no");
}

TEST(Codec, MatchesKeysExactly) {
  for (const char* other : {"messag", "messagz", "message_later"}) {
    const auto decoded = decode(envelope(kVersion, 7, "\x81" + text(other) + text("no")));
    ASSERT_TRUE(decoded) << decoded.error().message;
    EXPECT_EQ(std::get<Refusal>(decoded->message).message, "") << other;
  }
}

TEST(Codec, LeavesAMissingFieldAtItsDefault) {
  const auto decoded = decode(envelope(kVersion, 4, kEmptyMap));
  ASSERT_TRUE(decoded) << decoded.error().message;
  EXPECT_EQ(std::get<Health>(decoded->message), Health{});
}

TEST(Codec, AcceptsEveryEarlierMinorVersionAndTheNext) {
  for (std::uint32_t version = make_version(2, 0); version <= kVersion + 1; ++version) {
    EXPECT_EQ(decode(envelope(version, 7, kEmptyMap)).value().version, version);
    EXPECT_EQ(decode(encode(1, Health{}, version)).value().version, version);
  }
}

TEST(Codec, RejectsIncompatibleVersions) {
  for (const std::uint32_t version :
       {make_version(1, 6), make_version(3, 0), kVersion + 2, std::uint32_t{0}}) {
    const auto decoded = decode(envelope(version, 7, kEmptyMap));
    ASSERT_FALSE(decoded);
    EXPECT_EQ(decoded.error().code, Code::NotFound);
    EXPECT_EQ(decoded.error().reason, Reason::ProtocolVersionUnsupported);
    EXPECT_THAT(decoded.error().message, HasSubstr("is not compatible with version 2.2"));
  }
}

TEST(Codec, NamesVersion01WhenRefusingItsPeers) {
  const auto decoded = decode(envelope(make_version(1, 6), 1, kEmptyMap));
  ASSERT_FALSE(decoded);
  EXPECT_THAT(decoded.error().message, HasSubstr("1.6 (Skep 0.1)"));
}

TEST(Codec, RefusesSpecFilesOfOtherFormats) {
  const std::string bare_map = "\x81" + text("node") + text("sw1");  // As Skep 0.1 wrote it.
  EXPECT_TRUE(decode_node_spec("\x92\x02" + bare_map));
  for (const std::string& bytes : {bare_map, "\x92\x03" + bare_map}) {
    const auto decoded = decode_node_spec(bytes);
    ASSERT_FALSE(decoded);
    EXPECT_EQ(decoded.error().reason, Reason::NodeStateUnsupported);
  }
}

TEST(Codec, ReadsReasonsByNameAndToleratesUnknownOnes) {
  for (const auto& [name, reason] : {std::pair("PermitRequired", Reason::PermitRequired),
                                     std::pair("AddedInALaterVersion", Reason::None)}) {
    const auto decoded = decode(envelope(kVersion, 3, "\x81" + text("reason") + text(name)));
    ASSERT_TRUE(decoded) << decoded.error().message;
    EXPECT_EQ(std::get<Report>(decoded->message).reason, reason);
  }
}

TEST(Codec, RefusesAPositionWithAMalformedUuid) {
  NodeSpec spec = sample_spec();
  spec.galera.bootstrap_position->uuid += "\njoin";
  EXPECT_FALSE(decode_node_spec(encode(spec)));
}

TEST(Codec, RecognizesARefusalOfAnyVersion) {
  for (const std::uint32_t version :
       {make_version(1, 6), make_version(3, 0), kVersion + 2, kVersion}) {
    EXPECT_TRUE(is_refusal(envelope(version, 7, kEmptyMap)));
    EXPECT_FALSE(is_refusal(envelope(version, 1, kEmptyMap)));
  }
  EXPECT_FALSE(is_refusal("\x07"));
  EXPECT_FALSE(is_refusal(""));
}

TEST(Codec, AnswersAnUnknownKindWithNotFound) {
  for (const auto kind : std::vector<std::uint8_t>{0, 9, 100}) {
    const auto decoded = decode(envelope(kVersion, kind, kEmptyMap));
    ASSERT_FALSE(decoded);
    EXPECT_EQ(decoded.error().code, Code::NotFound);
    EXPECT_EQ(decoded.error().message, "message: unknown kind " + std::to_string(kind));
  }
}

TEST(Codec, ErrorNamesThePathOfTheBadField) {
  const auto decoded = decode(envelope(
      kVersion, 2,
      "\x81" + text("spec") + "\x81" + text("disk") + "\x81" + text("layout") + text("zfs")));
  ASSERT_FALSE(decoded);
  EXPECT_EQ(decoded.error().code, Code::Invalid);
  EXPECT_EQ(decoded.error().message, "message: assign: spec: disk: layout: unknown enumerator");
}

TEST(Codec, RejectsValuesOfTheWrongType) {
  EXPECT_FALSE(decode(envelope(kVersion, 7, "\x81" + text("message") + "\x05")));
  EXPECT_FALSE(decode(envelope(kVersion, 7, "\x81" + text("sequence") + "\xff")));
  EXPECT_FALSE(decode(envelope(kVersion, 7, "\x81" + text("sequence") + "\xc0")));
  EXPECT_FALSE(decode(envelope(kVersion, 7, "\xc0")));
  EXPECT_FALSE(decode(envelope(kVersion, 7, "\x90")));
  EXPECT_FALSE(decode(envelope(kVersion, 5, "\x81" + text("lines") + "\x92\xa1x\x01")));
}

TEST(Codec, RejectsADurationAboveOneYear) {
  const auto decoded = decode(
      envelope(kVersion, 4, "\x81" + text("age_ms") + "\xcf\x7f\xff\xff\xff\xff\xff\xff\xff"));
  ASSERT_FALSE(decoded);
  EXPECT_EQ(decoded.error().message, "message: health: age_ms: longer than a year");
}

// If a clock is off by years, the health sample that reports it must still be accepted.
TEST(Codec, ClampsDurationsWhenEncoding) {
  const Health health{.age = 3 * kMaxDuration, .clock_offset = -3 * kMaxDuration};
  const auto decoded = decode(encode({.sequence = 1, .message = health}));
  ASSERT_TRUE(decoded) << decoded.error().message;
  EXPECT_EQ(std::get<Health>(decoded->message).age, kMaxDuration);
  EXPECT_EQ(std::get<Health>(decoded->message).clock_offset, -kMaxDuration);
}

TEST(Codec, RejectsDeepNesting) {
  std::string deep;
  for (std::size_t i = 0; i < kMaxNestingDepth; ++i) deep += '\x91';
  const auto decoded = decode(envelope(kVersion, 7, deep + "\x01"));
  ASSERT_FALSE(decoded);
  EXPECT_EQ(decoded.error().message, "message: nested deeper than 16");
}

TEST(Codec, RejectsAHugeContainerBeforeAllocating) {
  // Five bytes that declare an array of four billion elements.
  const auto decoded = decode(envelope(kVersion, 7, "\xdd\xff\xff\xff\xff"));
  ASSERT_FALSE(decoded);
  EXPECT_EQ(decoded.error().message, "message: too many elements: 4294967295");
}

TEST(Codec, RejectsTooManyValues) {
  LogLines lines{.lines = std::vector<std::string>(kMaxElements)};
  EXPECT_TRUE(decode(encode({1, lines})));
  lines.lines.emplace_back();
  EXPECT_FALSE(decode(encode({1, lines})));

  std::string wide = "\xdc\x0f\xff";  // 4,095 lists of five
  for (int i = 0; i < 4'095; ++i) wide += "\x95\x01\x01\x01\x01\x01";
  const auto decoded = decode(envelope(kVersion, 7, wide));
  ASSERT_FALSE(decoded);
  EXPECT_EQ(decoded.error().message, "message: more than 16384 values");
}

TEST(Codec, RejectsAnOversizedString) {
  const std::string fits(kMaxStringSize.count, 'x');
  EXPECT_TRUE(decode(encode({1, Refusal{.message = fits}})));
  const auto decoded = decode(encode({1, Refusal{.message = fits + "x"}}));
  ASSERT_FALSE(decoded);
  EXPECT_EQ(decoded.error().message, "message: string too long: 65537");
}

TEST(Codec, RejectsAnOversizedMessage) {
  const auto decoded = decode(std::string(kMaxMessageSize.count + 1, '\x01'));
  ASSERT_FALSE(decoded);
  EXPECT_EQ(decoded.error().message, "message: too large");
}

TEST(Codec, RejectsTruncatedMessagesAndTrailingBytes) {
  for (const Envelope& sent : messages_of_all_kinds()) {
    const std::string bytes = encode(sent);
    for (std::size_t size = 0; size < bytes.size(); ++size) {
      const auto decoded = decode(std::string_view(bytes).substr(0, size));
      ASSERT_FALSE(decoded);
      ASSERT_EQ(decoded.error().code, Code::Invalid);
    }
    EXPECT_FALSE(decode(bytes + "\x01"));
  }
}

TEST(Codec, MatchesTheExampleInTheReadme) {
  std::ifstream file(SOURCE_ROOT "/protocol/README.md");
  std::stringstream all;
  all << file.rdbuf();
  std::string shown;
  for (const char c : all.str()) {
    if (c != '\n' && c != ' ') shown += c;
  }
  const Hello hello{.node = NodeId("sw1"), .agent_version = "0.1.0", .boot_id = "b1"};
  const Refusal refusal{.sequence = 1, .message = "not known"};
  EXPECT_THAT(shown, HasSubstr(hex(encode({1, hello}))));
  EXPECT_THAT(shown, HasSubstr(hex(encode({1, refusal}))));
}

// Checks that no member is missing from a field table: the table must have as many rows as the
// struct accepts initializers.
struct Anything {
  template <typename T>
  operator T() const;  // NOLINT(google-explicit-constructor)
};

template <typename T, std::size_t... I>
constexpr bool accepts_initializers(std::index_sequence<I...> /*count*/) {
  return requires {
    T{(static_cast<void>(I), Anything{})...};
  };
}

template <typename T, std::size_t N = 40>
constexpr std::size_t member_count() {
  if constexpr (N == 0 || accepts_initializers<T>(std::make_index_sequence<N>{})) {
    return N;
  } else {
    return member_count<T, N - 1>();
  }
}

struct IgnoreRow {
  void operator()(const char*, const auto&) const {}
};

/// Checks the table of T, and those of all structs that T contains. Adds their names to `checked`.
template <typename T>
void check_tables(std::set<std::string>& checked) {
  if constexpr (requires { typename T::mapped_type; }) {
    check_tables<typename T::mapped_type>(checked);
  } else if constexpr (requires { typename T::value_type; }) {
    check_tables<typename T::value_type>(checked);
  } else if constexpr (requires(T value) { fields(value, IgnoreRow{}); }) {
    std::size_t rows = 0;
    T value;
    fields(value, [&]<typename Member>(const char*, Member&) {
      ++rows;
      check_tables<Member>(checked);
    });
    const std::string name = testing::internal::GetTypeName<T>();
    EXPECT_EQ(rows, member_count<T>()) << name;
    checked.insert(name);
  }
}

TEST(TableTest, HasEveryField) {
  std::set<std::string> checked;
  [&]<typename... Body>(std::type_identity<std::variant<Body...>>) {
    (check_tables<Body>(checked), ...);
  }(std::type_identity<Message>{});
  check_tables<NodeSpec>(checked);
  check_tables<RepositorySummary>(checked);
  EXPECT_THAT(checked,
              testing::IsSupersetOf({"skep::protocol::Blocker", "skep::protocol::DiskSpec"}));
}

}  // namespace codec_test
}  // namespace skep::protocol
