// Mutates SoftLayer responses, ownership markers and credentials at random. The parsers must return
// either a valid value or an error.

#include <gtest/gtest.h>

#include <cstdlib>
#include <iostream>

#include "common/random.h"
#include "coordinator/providers/softlayer/catalog.h"
#include "coordinator/providers/softlayer/credentials.h"
#include "coordinator/providers/softlayer/guest.h"
#include "coordinator/providers/softlayer/price.h"
#include "coordinator/providers/softlayer/response.h"

namespace skep::coordinator::softlayer {
namespace softlayer_mutation_test {

constexpr int kInputs = 20'000;

std::uint64_t seed() {
  const char* text = std::getenv("SKEP_SEED");
  return text == nullptr ? 20'261'125 : std::strtoull(text, nullptr, 10);
}

void mutate(std::string& text, Random& random) {
  constexpr std::string_view kLetters = "{}[]:,\"\\0123456789.eE-+truefalsn \n\x00\x80\xff#";
  if (text.empty()) text += ' ';
  const std::size_t pos = random.below(text.size());
  const char letter = kLetters[random.below(kLetters.size())];
  switch (random.below(6)) {
    case 0:
      text[pos] = letter;
      break;
    case 1:
      text[pos] = static_cast<char>(text[pos] ^ static_cast<char>(1U << random.below(8)));
      break;
    case 2:
      text.insert(pos, 1, letter);
      break;
    case 3:
      text.erase(pos, 1 + random.below(8));
      break;
    case 4:
      text.insert(pos, text.substr(random.below(text.size()), 1 + random.below(64)));
      break;
    default:
      text.resize(pos);
      break;
  }
}

const std::string kNonce(32, 'a');

std::vector<std::string> sample_responses() {
  return {R"([{"id": 7, "hostname": "sw1", "domain": "example.com", "provisionDate": "2026",
              "activeTransaction": {"transactionStatus": {"name": "X"}}, "powerState": {"keyName": "RUNNING"},
              "userData": [{"value": "#cloud-config\n# skep vega sw1 )" +
              kNonce +
              R"(\n"}], "tagReferences": [{"tag": {"name": "a"}}], "billingItem": {"id": 1}}])",
          R"({"error": "Internal Error", "code": "SoftLayer_Exception_Public"})",
          R"({"postTaxRecurringHourly": ".217", "postTaxSetup": "0", "currencyShortName": "USD"})",
          R"({"datacenters": [{"template": {"datacenter": {"name": "tor01"}}}], "processors":
              [{"template": {"startCpus": 1}}], "blockDevices": [{"template": {"localDiskFlag": false,
              "blockDevices": [{"device": "0", "diskImage": {"capacity": 25}}]}}]})",
          R"({"access_token": "t", "refresh_token": "r", "expires_in": 3600})",
          "true",
          "<html>x"};
}

TEST(SoftLayerMutation, ParsesOrRejectsMutatedResponses) {
  std::cout << "seed " << seed() << '\n';
  SeededRandom random(seed());
  const auto all = sample_responses();
  Config config;
  config.nodes.emplace_back();
  int succeeded = 0;
  for (int i = 0; i < kInputs; ++i) {
    HttpReply reply{.delivery = Delivery::Answered, .status = random.one_in(3) ? 500 : 200};
    reply.body = all[random.below(all.size())];
    for (std::uint64_t n = random.below(5); n > 0; --n) mutate(reply.body, random);
    const ApiResponse response = parse_response(reply);
    if (!response.ok()) {
      ASSERT_FALSE(to_error(response, "x").message.empty());
      ASSERT_LT(response.message.size(), 1'000U);
    } else {
      ++succeeded;
      if (const auto guests = parse_guests(response.value)) {
        for (const Guest& guest : *guests) ASSERT_GT(guest.id, 0);
      }
      if (const auto quote = parse_quote(response.value, true)) {
        ASSERT_GE(quote->recurring, 0);
      }
      for (const Diagnostic& fault : check_catalog(config, response.value, response.value)) {
        ASSERT_FALSE(fault.message.empty());
      }
    }
    if (const auto token = parse_token(reply, Tick{})) {
      ASSERT_LE(token->expires_at, Tick{Duration{86'400'000}});
    }
  }
  EXPECT_GT(succeeded, 0);
}

TEST(SoftLayerMutation, NeverReturnsAnIncompleteOwnershipMarker) {
  SeededRandom random(seed());
  const std::string original = "#cloud-config\n# skep vega sw1 " + kNonce + "\npackages: []\n";
  int read = 0;
  for (int i = 0; i < kInputs; ++i) {
    std::string text = original;
    for (std::uint64_t n = 1 + random.below(3); n > 0; --n) mutate(text, random);
    const auto mark = parse_marker(text);
    if (!mark) continue;
    ++read;
    ASSERT_EQ(mark->nonce.value.size(), 32U) << text;
    ASSERT_FALSE(mark->cluster.empty() || mark->node.empty()) << text;
  }
  EXPECT_GT(read, 0);
}

TEST(SoftLayerMutation, CredentialErrorsDoNotRevealTheKey) {
  SeededRandom random(seed());
  for (int i = 0; i < kInputs / 4; ++i) {
    std::string text = "[softlayer]\nusername = u\napi_key = ZZZZZZZZ\n";
    for (std::uint64_t n = 1 + random.below(4); n > 0; --n) mutate(text, random);
    const auto read = parse_credentials(text, "file");
    if (read) continue;
    ASSERT_EQ(read.error().message.find("ZZ"), std::string::npos) << text;
  }
}

}  // namespace softlayer_mutation_test
}  // namespace skep::coordinator::softlayer
