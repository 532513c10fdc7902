#include "coordinator/config/hosts_from.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/strings.h"
#include "coordinator/config/host_list.h"
#include "coordinator/providers/registry.h"

namespace skep::coordinator::hosts_from_test {

using config::extract_host_list;
using testing::AllOf;
using testing::HasSubstr;
using testing::Not;
using testing::StartsWith;

const std::string kKey = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAI" + std::string(43, 'A');
const std::string kHead = "cluster: vega\nprovider: hosts\nnetwork: {private: 10.0.8.0/24}\n";
const std::string kFile = "hosts_from: {file: hosts.json}\n";
const std::string kOneNode = R"("nodes": {"sw1": {"address": "10.0.8.11"}})";

/// Returns the error, or "" if `json` has a host list.
std::string refusal_of(const std::string& json) {
  const auto list = extract_host_list(json, "skep");
  return list ? "" : list.error().message;
}

std::string with_node(const std::string& attributes) {
  return R"({"nodes": {"sw1": {)" + attributes + "}}}";
}

std::string wrapped(const std::string& name, const std::string& value, bool sensitive = false) {
  return '"' + name + R"(": {"sensitive": )" + (sensitive ? "true" : "false") +
         R"(, "type": ["object", {}], "value": )" + value + "}";
}

ParsedConfig parse_with(const std::string& json, const std::string& settings = kFile) {
  const std::string list = extract_host_list(json, "skep").value();
  return parse_config("skep.yaml", config::join_config_text({kHead + settings, list}));
}

std::string lines_of(const std::vector<Diagnostic>& diagnostics) {
  std::string text;
  for (const Diagnostic& each : diagnostics)
    text += std::to_string(each.line) + ": " + each.key + ": " + each.message + "\n";
  return text;
}

std::string errors_with(const std::string& json, const std::string& settings = kFile) {
  return lines_of(parse_with(json, settings).errors);
}

TEST(HostListTest, AllFormsGiveTheSameList) {
  const std::string bare = "{" + kOneNode + "}";
  const std::string list = extract_host_list(bare, "skep").value();
  for (const std::string& json : {
           std::string(R"({"nodes": [{"name": "sw1", "address": "10.0.8.11"}], "spares": null})"),
           with_node(R"("name": null, "address": "10.0.8.11")"),
           "{" + wrapped("password", R"("hunter2")", true) + "," + wrapped("skep", bare) + "," +
               wrapped("nodes", "[1]") + "}",
           list,
       }) {
    EXPECT_EQ(extract_host_list(json, "skep").value(), list) << json;
  }
  EXPECT_EQ(extract_host_list("{" + wrapped("db", bare) + "}", "db").value(), list);
}

TEST(HostListTest, NothingIsTakenForAnEmptyCluster) {
  EXPECT_EQ(refusal_of(" \n"), "is empty");
  EXPECT_THAT(refusal_of("{}"), HasSubstr("no state"));
  EXPECT_EQ(refusal_of("[]"), "is not a JSON object");
  for (const std::string nodes : {"null", "[]", "{}", R"("sw1")"})
    EXPECT_THAT(refusal_of(R"({"nodes": )" + nodes + "}"), StartsWith("has no nodes")) << nodes;
  EXPECT_THAT(refusal_of("{" + wrapped("skep", "null") + "}"), StartsWith("has no nodes"));
  EXPECT_THAT(refusal_of("{" + wrapped("other", "1") + "}"), HasSubstr("no output named skep"));
}

TEST(HostListTest, NoNodeIsLostSilently) {
  EXPECT_EQ(refusal_of(R"({"nodes": {"sw1": {}, "sw1": {}}})"), "has \"sw1\" twice in one object");
  EXPECT_THAT(refusal_of(R"({"nodes": {"sw1": {}, "sw2": null}})"), HasSubstr("nodes.sw2"));
  EXPECT_THAT(refusal_of(with_node(R"("name": "sw2")")), HasSubstr("another name"));
}

TEST(HostListTest, RefusesEveryTruncationWithoutQuotingIt) {
  const std::string json = "{" + wrapped("password", R"("hunter2")", true) + "," +
                           wrapped("skep", "{" + kOneNode + "}") + "}";
  for (std::size_t size = 1; size < json.size(); ++size)
    EXPECT_EQ(refusal_of(json.substr(0, size)), "is not valid JSON, or is incomplete") << size;
}

TEST(HostListTest, RefusesASensitiveOutput) {
  EXPECT_THAT(refusal_of("{" + wrapped("skep", "{" + kOneNode + "}", true) + "}"),
              HasSubstr("nonsensitive()"));
}

TEST(HostListTest, RefusesUnsafeTextsWithoutQuotingThem) {
  for (const std::string& text : std::vector<std::string>{
           "evil\\n", "evil\\u001b[2J", "evil\\u0000", "evil\\u009b", "evil;id", "$(evil)",
           "evil%h", "evil x", "evil" + std::string(300, 'a')}) {
    for (const std::string& json :
         {with_node(R"("address": ")" + text + '"'), R"({"nodes": {")" + text + R"(": {}}})",
          "{" + kOneNode + R"(, "spares": [")" + text + R"("]})",
          "{" + kOneNode + R"(, "host_keys": {")" + text + R"(": ""}})"})
      EXPECT_THAT(refusal_of(json), AllOf(StartsWith("has an invalid"), Not(HasSubstr("evil"))));
  }
}

TEST(HostListTest, RefusesWhatItMustNotIgnore) {
  EXPECT_THAT(refusal_of("{" + kOneNode + R"(, "host_key": {}})"), HasSubstr("unknown key"));
  EXPECT_THAT(refusal_of("{" + kOneNode + R"(, "host_keys": []})"), HasSubstr("no map"));
  EXPECT_THAT(refusal_of("{" + kOneNode + R"(, "spares": 1})"), HasSubstr("no list"));
  EXPECT_THAT(refusal_of(with_node(R"("key": "/etc/shadow")")), HasSubstr("hosts_from.key"));
}

TEST(HostListTest, LimitsSizeAndDepth) {
  const std::string padding(config::kMaxHostSourceSize.count, ' ');
  EXPECT_THAT(refusal_of("{" + kOneNode + "}" + padding), StartsWith("is larger than"));
  EXPECT_NE(refusal_of(R"({"nodes": )" + std::string(100'000, '[')), "");
}

TEST(ConfigTextTest, SplitsIntoWhatWasJoined) {
  const std::string list = extract_host_list("{" + kOneNode + "}", "skep").value();
  for (const std::string written : {"a: 1\n", "a: 1", "motd: |+\n  text\n\n"}) {
    EXPECT_EQ(config::join_config_text({written, ""}), written);
    const auto parts = config::split_config_text(config::join_config_text({written, list}));
    EXPECT_EQ(parts.written, written);
    EXPECT_EQ(parts.host_list, list);
  }
}

TEST(ConfigTextTest, KeepsSettingsThatFollowAHostList) {
  const std::string text = config::join_config_text({"a: 1\n", "{}"}) + "b: 2\n";
  EXPECT_EQ(config::split_config_text(text).written, text);
}

TEST(HostsFromTest, SuppliesNodesSparesAndHostKeys) {
  const ParsedConfig parsed = parse_with(
      R"({"nodes": {
            "sw1": {"address": "10.0.8.11", "zone": "a", "user": null, "private_address": null},
            "sw2": {"address": "db.example", "private_address": "10.0.8.12", "zone": "b",
                    "user": "rocky", "port": 22, "disk": "/dev/disk/by-id/scsi-0HC_Volume_7"}},
          "spares": {"first": {"address": "10.0.8.21", "zone": "b"}},
          "host_keys": {"10.0.8.11": ")" +
          kKey + R"( root@sw1\n", "db.example": ")" + kKey + R"(", "10.0.8.21": ")" + kKey + "\"}}",
      "hosts_from: {file: a, user: admin, port: 2222, key: id, disk: /dev/vdb}\n"
      "auto_replace: {after: 30m}\n");
  ASSERT_EQ(lines_of(parsed.errors), "");

  const auto fields = [&](std::size_t index) {
    const NodeConfig& node = parsed.config.nodes.at(index);
    return join(std::vector{node.name.value, node.private_address, node.zone, node.user,
                            std::to_string(node.port), node.key, node.disk},
                " ");
  };
  EXPECT_EQ(fields(0), "sw1 10.0.8.11 a admin 2222 id /dev/vdb");
  EXPECT_EQ(fields(1), "sw2 10.0.8.12 b rocky 22 id /dev/disk/by-id/scsi-0HC_Volume_7");
  EXPECT_EQ(parsed.config.auto_replace.spares.at(0).address, "10.0.8.21");
  EXPECT_EQ(parsed.config.host_keys.at("10.0.8.11"), kKey);
}

TEST(HostsFromTest, TheUsualRulesApplyAndNameTheSource) {
  EXPECT_THAT(errors_with(with_node(R"("address": "-oProxyCommand=id")")),
              HasSubstr("4: nodes.sw1.address: \"-oProxyCommand=id\" is not a valid IP address or "
                        "DNS name (in hosts.json)\n"));
  EXPECT_THAT(errors_with(with_node(R"("address": null)"), "hosts_from: {command: [tofu, t0ken]}"),
              HasSubstr("that SSH connects to (in the output of tofu)\n"));
  EXPECT_THAT(errors_with(with_node(R"("adress": "10.0.8.11")")), HasSubstr("mean address?"));
  EXPECT_THAT(errors_with(R"({"nodes": [{"name": "sw1", "address": "10.0.8.11"},
                                        {"name": "sw1", "address": "10.0.8.11"}]})"),
              AllOf(HasSubstr("sw1 is listed twice"), HasSubstr(":22 is already used by sw1")));
  EXPECT_THAT(errors_with("{" + kOneNode + R"(, "host_keys": {}})"),
              HasSubstr("has no key for 10.0.8.11"));
  EXPECT_THAT(errors_with("{" + kOneNode + R"(, "spares": ["10.9.9.9"]})"),
              HasSubstr("4: auto_replace.spares: 10.9.9.9 is not an IP address in"));
}

TEST(HostsFromTest, AnInvalidDefaultIsReportedInSkepYaml) {
  EXPECT_EQ(errors_with("{" + kOneNode + "}", "hosts_from:\n  file: a\n  user: -x\n"),
            "6: nodes[0].user: \"-x\" is not a valid user name\n");
}

TEST(HostsFromTest, HostKeysAndSparesMayBeInEitherPlaceButNotInBoth) {
  const std::string written = kFile + "host_keys: {10.0.8.11: " + kKey + ", 10.0.8.21: " + kKey +
                              "}\nauto_replace: {after: 1h, spares: [10.0.8.21]}\n";
  const ParsedConfig parsed = parse_with("{" + kOneNode + "}", written);
  EXPECT_EQ(lines_of(parsed.errors), "");
  EXPECT_EQ(parsed.config.auto_replace.spares.size(), 1U);
  EXPECT_EQ(errors_with("{" + kOneNode + R"(, "host_keys": {}, "spares": []})", written),
            "5: host_keys: is also in hosts.json; remove it from one of the two\n"
            "6: auto_replace.spares: is also in hosts.json; remove it from one of the two\n");
}

TEST(HostsFromTest, HavingNoSpareIsOnlyAWarning) {
  const ParsedConfig parsed = parse_with("{" + kOneNode + "}", kFile + "auto_replace: {after: 1h}");
  EXPECT_EQ(lines_of(parsed.errors), "");
  EXPECT_THAT(lines_of(parsed.warnings), HasSubstr("no unused spare could replace sw1"));
}

TEST(HostsFromTest, TheRestOfTheFileIsCheckedBeforeTheHostsAreKnown) {
  const auto errors = [](const std::string& text) {
    return lines_of(parse_config("skep.yaml", text).errors);
  };
  EXPECT_EQ(errors(kHead + kFile + "auto_replace: {after: 1h, spares: [10.0.8.21]}"), "");
  EXPECT_THAT(errors(kHead + kFile + "nodes: [{name: sw1, address: 10.0.8.11}]"),
              HasSubstr("nodes: not allowed with `hosts_from`"));
  for (const char* section : {"{file: a, command: [a]}", "{user: a}", "{command: []}"})
    EXPECT_THAT(errors(kHead + "hosts_from: " + section), HasSubstr("set either")) << section;
  EXPECT_THAT(errors(kHead + "hosts_from: {command: tofu output}"), HasSubstr("expected a list"));
  EXPECT_EQ(errors("cluster: vega\n" + kFile),
            "2: hosts_from: applies only to existing hosts (`provider: hosts`)\n");
}

TEST(HostsFromTest, ASavedListIsCheckedAgain) {
  const std::string text = config::join_config_text(
      {kHead + kFile, with_node(R"("address": "10.0.8.11", "key": "/etc/shadow")")});
  EXPECT_THAT(lines_of(parse_config("skep.yaml", text).errors),
              HasSubstr("the saved copy of hosts.json has nodes.sw1.key"));
}

}  // namespace skep::coordinator::hosts_from_test
