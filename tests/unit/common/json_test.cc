#include "common/json.h"

#include <gtest/gtest.h>

#include "common/json_codec.h"
#include "common/reasons/providers.h"

namespace skep::json_test {

TEST(JsonTest, RoundTrips) {
  const Json value = {{"text", "a \"b\" \n ü"}, {"null", nullptr}, {"array", {-42, 1.5, true}}};
  EXPECT_EQ(parse_json(dump_json(value)).value(), value);
}

TEST(JsonTest, RejectsMalformedText) {
  for (const char* text : {"", "{", "{} x", "1e999", "\"\xff\"", "\"\\"}) {
    EXPECT_FALSE(parse_json(text)) << text;
  }
}

TEST(JsonTest, LimitsNesting) {
  const auto nested = [](std::size_t n) { return std::string(n, '[') + std::string(n, ']'); };
  EXPECT_TRUE(parse_json(nested(kMaxJsonDepth)));
  EXPECT_FALSE(parse_json(nested(kMaxJsonDepth + 1)));
  EXPECT_FALSE(parse_json(nested(100'000)));
  EXPECT_TRUE(parse_json(dump_json("\"" + nested(100)))) << "brackets in strings do not count";
  EXPECT_FALSE(parse_json(R"(["]]\\", )" + nested(kMaxJsonDepth) + "]"));
}

TEST(JsonTest, ReplacesInvalidUtf8WhenPrinting) {
  EXPECT_EQ(dump_json("\xff\xfe"), "\"\xef\xbf\xbd\xef\xbf\xbd\"");
}

TEST(JsonTest, MissingAndMistypedValuesReadAsEmpty) {
  const Json value = {{"a", {{"b", 7}}}, {"text", "x"}};
  EXPECT_EQ(json_int(value, "a.b"), 7);
  EXPECT_EQ(json_string(value, "a.b"), "");
  for (const char* path : {"text", "missing", "a.b.c"}) {
    EXPECT_EQ(json_int(value, path), 0);
    EXPECT_EQ(json_double(value, path), 0);
    EXPECT_FALSE(json_bool(value, path));
    EXPECT_TRUE(json_array(value, path).empty());
    EXPECT_TRUE(json_object(value, path).empty());
  }
}

struct Sample {
  std::uint16_t port = 22;
  std::map<NodeId, Bytes> sizes;
  std::vector<Duration> delays;
  std::optional<Error> error;
};

void fields(auto& m, auto&& f) {
  f("port", m.port);
  f("sizes", m.sizes);
  f("delays_ms", m.delays);
  f("error", m.error);
}

TEST(JsonCodecTest, RoundTrips) {
  const Sample sample{.port = 80,
                      .sizes = {{NodeId("a.b"), Bytes{UINT64_MAX}}},
                      .delays = {Duration(-5)},
                      .error = Error{Code::Denied, "m", Reason::MachineNotFound, {.fix = {"f"}}}};
  const Sample copy = decode_json<Sample>(*parse_json(dump_json(encode_json(sample)))).value();
  EXPECT_EQ(copy.port, sample.port);
  EXPECT_EQ(copy.sizes, sample.sizes);
  EXPECT_EQ(copy.delays, sample.delays);
  ASSERT_TRUE(copy.error);
  EXPECT_EQ(copy.error->code, Code::Denied);
  EXPECT_EQ(copy.error->reason, Reason::MachineNotFound);
  EXPECT_EQ(copy.error->explanation, sample.error->explanation);
}

TEST(JsonCodecTest, IgnoresUnknownKeysAndKeepsDefaults) {
  EXPECT_EQ(decode_json<Sample>({{"unknown", 1}}).value().port, 22);
}

TEST(JsonCodecTest, RejectsWrongTypesAndOutOfRangeValues) {
  for (const char* text :
       {"[]", R"({"port": 65536})", R"({"port": -1})", R"({"port": 1.5})", R"({"sizes": [1]})",
        R"({"delays_ms": ["1"]})", R"({"error": {"code": 99}})"}) {
    EXPECT_FALSE(decode_json<Sample>(*parse_json(text))) << text;
  }
}

}  // namespace skep::json_test
