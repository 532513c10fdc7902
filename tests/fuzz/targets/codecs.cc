// Targets for Skep's own formats.

#include <fmt/format.h>

#include <filesystem>
#include <sstream>

#include "common/check.h"
#include "common/sha256.h"
#include "coordinator/api/control/control_request.h"
#include "coordinator/state/state_file.h"
#include "protocol/encoding/codec.h"
#include "tests/fuzz/targets/targets.h"
#include "tests/support/sample_messages.h"

namespace skep::fuzz {
namespace {

bool check_round_trip(std::string_view input, auto decode) {
  const auto once = decode(input);
  if (!once) return false;
  const auto twice = decode(encode(*once));
  CHECK(twice && *twice == *once, "the value changed in a round trip");
  return true;
}

}  // namespace

Target message() {
  std::vector<std::string> seeds{encode(protocol::sample_spec())};
  for (const auto& envelope : protocol::messages_of_all_kinds()) seeds.push_back(encode(envelope));
  return {seeds, [](std::string_view input) {
            return check_round_trip(input, protocol::decode) ||
                   check_round_trip(input, protocol::decode_node_spec);
          }};
}

Target control_request() {
  using namespace coordinator;
  const std::vector<ControlRequest> requests{
      ViewRequest{}, EventsRequest{NodeId("sw1"), 200}, ProgressRequest{12},
      ChangeRequest{RecoverRequest{.missing = {NodeId("sw3")}}}};
  std::vector<std::string> seeds;
  for (const ControlRequest& request : requests) seeds.push_back(encode(request));
  return {seeds,
          [](std::string_view input) { return check_round_trip(input, decode_control_request); }};
}

/// The input is the JSON line. The fuzzer could not guess the length and checksum around it.
Target state_export() {
  coordinator::StateFile exported{.cluster = "vega", .files = {{"secrets/passwords.1", "secret"}}};
  exported.facts.apply({{coordinator::fact::kClusterId, ClusterId("c1")}});
  std::istringstream sample(encode(exported));
  std::string header, seed;
  std::getline(sample, header);
  std::getline(sample, seed);
  header.erase(header.rfind(' '));

  const auto run = [header](std::string_view input) {
    const std::string text = fmt::format("{} {}\n{}\n", header, input.size(), input);
    const auto state = coordinator::decode_state(text + "sha256 " + sha256(text) + "\n");
    if (!state) return false;
    for (const auto& [path, contents] : state->files) {
      const std::filesystem::path target = std::filesystem::path("/state") / path;
      CHECK(target.lexically_normal().string().starts_with("/state/"), "a path escapes");
    }
    return true;
  };
  return {{seed}, run};
}

}  // namespace skep::fuzz
