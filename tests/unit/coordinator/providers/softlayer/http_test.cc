// Tests the real provider, HTTP client and ledger against the fake API on the loopback interface.

#include <arpa/inet.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <filesystem>
#include <thread>

#include "common/explanation.h"
#include "common/files.h"
#include "common/log.h"
#include "common/processes.h"
#include "common/reasons/commands.h"
#include "common/reasons/providers.h"
#include "common/strings.h"
#include "coordinator/providers/softlayer/approval.h"
#include "coordinator/providers/softlayer/curl_client.h"
#include "coordinator/providers/softlayer/softlayer.h"
#include "tests/fakes/softlayer/server.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator::softlayer {
namespace http_test {

using fakes::ApiFault;
using testing::HasSubstr;
using testing::Not;

constexpr const char* kSecretKey = "PLANTED-5f1d2c3a7b1e11f09d55";

class SoftLayerHttpTest : public testing::Test {
 protected:
  SoftLayerHttpTest() : service("skep", kSecretKey), server(service, 0) {
    service.fingerprint = lab::md5_fingerprint;
    config.path = "vega.yaml";
    config.cluster = "vega";
    config.provider = "softlayer";
    softlayer_config(config).domain = "example.com";
    softlayer_config(config).endpoint = server.base();
    softlayer_config(config).route_check.reset();
    softlayer_config(config).credentials.file = directory.path() + "/cred";
    softlayer_config(config).shape.datacenter = "tor01";
    for (const char* name : {"sw1", "sw2"}) {
      NodeConfig node;
      node.name = NodeId(name);
      guest_shape(node) = softlayer_config(config).shape;
      config.nodes.push_back(node);
    }
    EXPECT_TRUE(replace_file(softlayer_config(config).credentials.file,
                             std::string("username = skep\napi_key = ") + kSecretKey + "\n", 0600));
  }

  std::unique_ptr<SoftLayerProvider> provider_with(OrderApproval approved) {
    approval = std::move(approved);
    auto ledger = open_sqlite_ledger(directory.path() + "/ledger.db");
    EXPECT_TRUE(ledger);
    return std::make_unique<SoftLayerProvider>(config, std::move(*ledger), directory.path());
  }
  /// Approves a new guest for every node at its current price.
  OrderApproval approve() {
    const auto quote = provider_with({})->quote(config.nodes);
    EXPECT_TRUE(quote) << (quote ? "" : quote.error().message);
    return quote ? quote->approval : OrderApproval{};
  }
  std::unique_ptr<SoftLayerProvider> provider() { return provider_with(approve()); }
  /// Orders a configured node with the latest approval.
  Result<Machine> order(Provider& cloud, const NodeId& name) {
    return cloud.order(*std::ranges::find(config.nodes, name, &NodeConfig::name), approval[name]);
  }
  void finish_provisioning() {
    constexpr Duration kLongEnough{20 * 60'000};
    server.advance(kLongEnough);
    skipped += kLongEnough;
  }
  std::size_t billed() { return service.billed(clock.now().tick + skipped).size(); }
  /// Injects `fault` into the next call whose URL contains `text`.
  void inject_once(std::string text, ApiFault fault) {
    server.locked([&] {
      service.inject_fault = [this, pattern = std::move(text),
                              fault](const fakes::ApiRequest& ask) {
        if (ask.target.find(pattern) == std::string::npos) return ApiFault::None;
        const ApiFault injected = fault;  // The next line destroys this lambda's captures.
        service.inject_fault = nullptr;
        return injected;
      };
    });
  }
  ApiClient make_api(HttpClient& client) {
    return {client,
            {.clock = clock, .random = random, .sleep = [this](Duration) { ++sleeps; }},
            [this] { return load_credentials(softlayer_config(config).credentials); }};
  }

  test::TempDirectory directory;
  fakes::FakeSoftLayer service;
  lab::SoftLayerServer server;
  Config config;
  SystemClock clock;
  SystemRandom random;
  OrderApproval approval;
  Duration skipped{0};
  int sleeps = 0;
};

TEST_F(SoftLayerHttpTest, PricesOrdersOnceAndCancels) {
  const auto cloud = provider();
  const auto prices = cloud->quote(config.nodes);
  ASSERT_TRUE(prices) << prices.error().message;
  ASSERT_EQ(prices->lines.size(), 2U);
  EXPECT_THAT(prices->lines.back().detail, HasSubstr("USD an hour each"));
  ASSERT_TRUE(cloud->prepare());
  for (int i = 0; i < 2; ++i) {
    for (const auto& node : config.nodes) {
      const auto machine = order(*cloud, node.name);
      ASSERT_TRUE(machine) << machine.error().message;
      EXPECT_FALSE(machine->running);
    }
  }
  EXPECT_EQ(service.orders(), 2U);
  EXPECT_EQ(service.keys().size(), 1U);
  finish_provisioning();
  // A new process finds the guests in the ledger and cancels them.
  const auto other = provider();
  EXPECT_EQ(other->billing_account()->purchased_nodes().size(), 2U);
  for (const auto& node : config.nodes) ASSERT_TRUE(other->destroy(node.name, ""));
  EXPECT_EQ(billed(), 0U);
  EXPECT_TRUE(service.keys().empty());
}

TEST_F(SoftLayerHttpTest, OrdersASuccessorThatIsNotInTheFile) {
  const auto cloud = provider();
  ASSERT_TRUE(order(*cloud, NodeId("sw2")));
  std::vector<NodeConfig> successors{config.nodes[0], config.nodes[1]};
  successors[0].name = NodeId("sw1-gen2");
  successors[1].name = NodeId("sw2-gen2");
  guest_shape(successors[1]).cores = 4;
  const auto quote = cloud->quote(successors);
  ASSERT_TRUE(quote);
  const auto buy = [&](const NodeConfig& node) {
    return cloud->order(node, quote->approval.at(node.name));
  };

  for (int i = 0; i < 2; ++i) ASSERT_TRUE(buy(successors[1]));
  EXPECT_NE(cloud->describe(successors)->at(0).id, "");

  // The last poll is recent, but did not ask for this name.
  server.locked([&] { service.add_guest("sw1-gen2", "example.com", "x", clock.now().tick); });
  const auto conflict = buy(successors[0]);
  ASSERT_FALSE(conflict);
  EXPECT_EQ(conflict.error().reason, Reason::MachineNameConflict);
  EXPECT_EQ(service.orders(), 2U);
}

TEST_F(SoftLayerHttpTest, ReplacesAGuestInPlaceOnlyOnce) {
  const NodeId node("sw1");
  const auto cloud = provider();
  ASSERT_TRUE(order(*cloud, node));
  finish_provisioning();
  const std::string old_id = order(*cloud, node)->id;
  const OrderApproval replacement = cloud->quote(config.nodes)->approval;

  for (int i = 0; i < 2; ++i) ASSERT_TRUE(cloud->destroy(node, old_id));
  EXPECT_TRUE(cloud->describe(config.nodes)->empty());
  const auto used_up = order(*cloud, node);
  ASSERT_FALSE(used_up);
  EXPECT_EQ(used_up.error().reason, Reason::OrderNotApproved);

  approval = replacement;
  ASSERT_TRUE(order(*cloud, node));
  finish_provisioning();
  ASSERT_TRUE(cloud->destroy(node, old_id));
  EXPECT_EQ(billed(), 1U) << "the new guest has another ID";
  EXPECT_EQ(service.keys().size(), 1U);
}

TEST_F(SoftLayerHttpTest, DestroysAnAbandonedOrderWhoseReplyWasLost) {
  const NodeId node("sw1");
  const auto cloud = provider();
  inject_once("Virtual_Guest/createObject", ApiFault::LostAfter);
  ASSERT_THAT(order(*cloud, node)->message, HasSubstr("no clear response"));
  server.advance(Duration{90'000});  // Into the first provisioning transaction.

  for (const char* stage : {"searching", "provisioning"}) {
    const auto early = cloud->destroy(node, "");
    ASSERT_FALSE(early) << stage;
    EXPECT_EQ(early.error().code, Code::Unavailable) << stage;
  }
  finish_provisioning();

  EXPECT_TRUE(cloud->destroy(node, ""));
  finish_provisioning();
  EXPECT_EQ(billed(), 0U);
  EXPECT_EQ(service.orders(), 1U);
}

TEST_F(SoftLayerHttpTest, FindsGuestAfterLostReplyWithoutOrderingAgain) {
  const auto cloud = provider();
  ASSERT_TRUE(cloud->prepare());
  inject_once("Virtual_Guest/createObject", ApiFault::LostAfter);
  const auto lost = order(*cloud, NodeId("sw1"));
  ASSERT_TRUE(lost) << lost.error().message;
  EXPECT_THAT(lost->message, HasSubstr("no clear response"));
  const auto found = order(*cloud, NodeId("sw1"));
  ASSERT_TRUE(found) << found.error().message;
  EXPECT_THAT(found->message, HasSubstr("guest 10"));
  EXPECT_EQ(service.orders(), 1U);
}

TEST_F(SoftLayerHttpTest, UnknownOutcomeSurvivesRestart) {
  {
    const auto cloud = provider();
    ASSERT_TRUE(cloud->prepare());
    inject_once("Virtual_Guest/createObject", ApiFault::EmptyBefore);
    ASSERT_TRUE(order(*cloud, NodeId("sw1")));
  }
  const auto other = provider();
  const auto again = order(*other, NodeId("sw1"));
  ASSERT_TRUE(again) << again.error().message;
  EXPECT_THAT(again->message, HasSubstr("not known yet"));
  EXPECT_EQ(service.orders(), 0U);
  ASSERT_TRUE(other->billing_account()->settle_as_not_bought(NodeId("sw1"), "anna"));
  // The approval was given while the first order was unsettled, so it does not cover a new one.
  ASSERT_TRUE(other->prepare());
  EXPECT_FALSE(order(*other, NodeId("sw1")));
  const auto approved = provider();
  ASSERT_TRUE(approved->prepare());
  ASSERT_TRUE(order(*approved, NodeId("sw1")));
  EXPECT_EQ(service.orders(), 1U);
}

TEST_F(SoftLayerHttpTest, RefusesToSettleOrderWithForeignGuest) {
  const NodeId node("sw1");
  const auto cloud = provider();
  ASSERT_TRUE(cloud->prepare());
  inject_once("Virtual_Guest/createObject", ApiFault::LostBefore);
  ASSERT_TRUE(order(*cloud, node));
  const auto add_foreign = [&](const char* user_data) {
    GuestId guest = 0;
    server.locked(
        [&] { guest = service.add_guest("sw1", "example.com", user_data, clock.now().tick); });
    return guest;
  };
  const auto taken =
      cloud->billing_account()->settle_as_guest(node, add_foreign("#cloud-config\n"));
  ASSERT_FALSE(taken);
  EXPECT_EQ(taken.error().code, Code::Refused);
  // Without user data to check, the operator's choice is accepted.
  EXPECT_TRUE(cloud->billing_account()->settle_as_guest(node, add_foreign("")));
}

TEST_F(SoftLayerHttpTest, RetriesReadsAfterTransientFaults) {
  CurlClient client({.base = server.base()});
  for (const ApiFault fault :
       {ApiFault::LostBefore, ApiFault::LostAfter, ApiFault::ErrorBefore, ApiFault::EmptyBefore,
        ApiFault::InternalBefore, ApiFault::Html, ApiFault::RateLimited}) {
    ApiClient api = make_api(client);
    sleeps = 0;
    inject_once("getVirtualGuests", fault);
    const auto guests = api.guests("example.com", {});
    EXPECT_TRUE(guests) << static_cast<int>(fault);
    // After a rate limit error, the rate limiter adds a second delay.
    EXPECT_EQ(sleeps, fault == ApiFault::RateLimited ? 2 : 1) << static_cast<int>(fault);
  }
}

TEST_F(SoftLayerHttpTest, ReadsAllPagesAndReappliesIgnoredFilter) {
  for (int i = 0; i < 120; ++i) {
    service.add_guest("w" + std::to_string(i), i % 2 == 0 ? "example.com" : "other.org", "",
                      clock.now().tick);
  }
  CurlClient client({.base = server.base()});
  ApiClient api = make_api(client);
  EXPECT_EQ(api.guests("example.com", {})->size(), 60U);
  server.locked([&] {
    service.inject_fault = [](const fakes::ApiRequest&) { return ApiFault::FilterIgnored; };
  });
  const std::vector<NodeId> cloud{NodeId("w4")};
  const auto found = api.guests("example.com", cloud);
  ASSERT_TRUE(found);
  ASSERT_EQ(found->size(), 1U);
  EXPECT_EQ(found->front().hostname, "w4");
}

// Without overlapping pages, the 51st guest would become the 50th and appear on neither page.
TEST_F(SoftLayerHttpTest, MissesNoGuestIfAnotherDisappearsBetweenPages) {
  std::vector<GuestId> ids;
  for (int i = 0; i < 60; ++i) {
    ids.push_back(service.add_guest("w" + std::to_string(i), "example.com", "", clock.now().tick));
  }
  std::size_t pages = 0;
  std::size_t gone = 0;
  std::size_t vanishing = 1;
  server.locked([&] {
    service.inject_fault = [&](const fakes::ApiRequest&) {
      if (++pages % 2 == 0 && gone < vanishing) {
        auto* guest = service.find(ids[gone++]);
        // Backdate the cancellation so that the guest is already gone.
        guest->cancelled = guest->at - guest->behavior.reclaim;
      }
      return ApiFault::None;
    };
  });
  CurlClient client({.base = server.base()});
  ApiClient api = make_api(client);
  const auto guests = api.guests("example.com", {});
  ASSERT_TRUE(guests) << guests.error().message;
  std::vector<GuestId> found;
  for (const Guest& guest : *guests) found.push_back(guest.id);
  EXPECT_EQ(found, std::vector<GuestId>(ids.begin() + 1, ids.end()));

  server.locked([&] { vanishing = ids.size(); });
  const auto unstable = api.guests("example.com", {});
  ASSERT_FALSE(unstable);
  EXPECT_EQ(unstable.error().code, Code::Unavailable);
  EXPECT_THAT(unstable.error().message, HasSubstr("a guest may be missing"));
}

TEST_F(SoftLayerHttpTest, DistinguishesNotSentFromMaybeSent) {
  CurlClient client({.base = "http://127.0.0.1:1/rest/v3.1/"});
  const Login login{.user = "skep", .key = Secret(kSecretKey)};
  EXPECT_EQ(client.send(get_options(), login).delivery, Delivery::NotSent);
  CurlClient nowhere({.base = "https://no-such-host.invalid/rest/v3.1/"});
  EXPECT_EQ(nowhere.send(get_options(), login).delivery, Delivery::NotSent);
  CurlClient unknown({.base = "gopher://127.0.0.1/"});
  EXPECT_EQ(unknown.send(get_options(), login).delivery, Delivery::NotSent);
  // The server reads the request and then closes the connection, sends a header so large that curl
  // reports "out of memory", or sends something other than HTTP.
  const std::string endless =
      "HTTP/1.1 200 OK\r\nX-Trace: " + std::string(200'000, 'a') + "\r\n\r\n";
  const int listening = ::socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in name{};
  name.sin_family = AF_INET;
  name.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  ASSERT_EQ(::bind(listening, reinterpret_cast<sockaddr*>(&name), sizeof name), 0);
  ASSERT_EQ(::listen(listening, 1), 0);
  socklen_t size = sizeof name;
  ASSERT_EQ(::getsockname(listening, reinterpret_cast<sockaddr*>(&name), &size), 0);
  std::thread hangs_up([&] {
    for (const std::string& response : {std::string(), endless, std::string("ordered\r\n")}) {
      const int connection = ::accept(listening, nullptr, nullptr);
      char buffer[4096];
      const ssize_t bytes_read = ::read(connection, buffer, sizeof buffer);
      EXPECT_GT(bytes_read, 0);
      ::send(connection, response.data(), response.size(), MSG_NOSIGNAL);
      ::close(connection);
    }
  });
  CurlClient truncated(
      {.base = "http://127.0.0.1:" + std::to_string(ntohs(name.sin_port)) + "/rest/v3.1/"});
  const GuestOrder order{.node = NodeId("sw1"), .shape = {}, .domain = "example.com"};
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(truncated.send(create_guest(order), login).delivery, Delivery::MaybeSent) << i;
  }
  hangs_up.join();
  ::close(listening);
}

TEST_F(SoftLayerHttpTest, VerifiesTlsAgainstConfiguredCa) {
  const std::string key = directory.path() + "/key.pem";
  const std::string certificate = directory.path() + "/cert.pem";
  const auto created =
      run({.argv = {"openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                    "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=127.0.0.1", "-addext",
                    "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", certificate}});
  ASSERT_TRUE(created && created->status == 0);
  const lab::SoftLayerServer secure(service, 0, {.certificate = certificate, .key = key});
  const Login login{.user = "skep", .key = Secret(kSecretKey)};
  CurlClient with_ca({.base = secure.base(), .ca = certificate});
  EXPECT_TRUE(parse_response(with_ca.send(get_options(), login)).ok());
  CurlClient without_ca({.base = secure.base()});
  EXPECT_EQ(without_ca.send(get_options(), login).delivery, Delivery::NotSent);
}

TEST_F(SoftLayerHttpTest, ObtainsAndRenewsToken) {
  ASSERT_TRUE(replace_file(softlayer_config(config).credentials.file,
                           std::string("iam_api_key = ") + kSecretKey + "\n", 0600));
  service.bearer = "token-1";
  server.token_response =
      R"({"access_token": "token-1", "refresh_token": "r", "expires_in": 3600})";
  std::string origin = server.base();
  origin.resize(origin.find("/rest/"));
  CurlClient client({.base = server.base(), .token_endpoint = origin + "/identity/token"});
  ApiClient api = make_api(client);
  EXPECT_TRUE(api.call(get_options()).ok());
  service.bearer = "token-2";
  server.token_response =
      R"({"access_token": "token-2", "refresh_token": "r", "expires_in": 3600})";
  inject_once("getCreateObjectOptions", ApiFault::TokenExpired);
  EXPECT_TRUE(api.call(get_options()).ok());
}

TEST_F(SoftLayerHttpTest, ReportsWrongCredentialsWithoutRetryingOrQuotingThem) {
  ASSERT_TRUE(replace_file(softlayer_config(config).credentials.file,
                           "username = skep\napi_key = PLANTED-wrong\n", 0600));
  softlayer_config(config).lines["credentials"] = 7;
  const auto environment = provider_with({})->prepare();
  ASSERT_FALSE(environment);
  EXPECT_EQ(environment.error().code, Code::Denied);
  EXPECT_THAT(environment.error().message, HasSubstr("vega.yaml:7: softlayer.credentials: "));
  EXPECT_THAT(environment.error().message, HasSubstr("Invalid API token."));
  EXPECT_THAT(environment.error().message, Not(HasSubstr("PLANTED")));
  EXPECT_EQ(service.calls(), 1U);
}

TEST_F(SoftLayerHttpTest, ReportsMissingCredentialsWithoutCallingApi) {
  softlayer_config(config).credentials.file = directory.path() + "/nowhere";
  softlayer_config(config).lines["credentials"] = 7;
  const auto environment = provider_with({})->prepare();
  ASSERT_FALSE(environment);
  EXPECT_EQ(environment.error().code, Code::Denied);
  EXPECT_THAT(environment.error().message, HasSubstr("vega.yaml:7: softlayer.credentials: "));
  EXPECT_THAT(environment.error().message, HasSubstr("/nowhere: no such file"));
  EXPECT_THAT(environment.error().message, Not(HasSubstr("rejected")));
  EXPECT_EQ(service.calls(), 0U);
}

TEST_F(SoftLayerHttpTest, ReportsCatalogErrorsBeforeOrdering) {
  guest_shape(config.nodes[1]).datacenter = "tor1";
  guest_shape(config.nodes[1]).lines["datacenter"] = 9;
  guest_shape(config.nodes[1]).disks_gb = {27};
  guest_shape(config.nodes[0]).public_vlan = 2222222;
  guest_shape(config.nodes[0]).private_vlan = 99;
  const auto environment = provider_with({})->prepare();
  ASSERT_FALSE(environment);
  EXPECT_EQ(environment.error().code, Code::Invalid);
  for (const char* message :
       {"vega.yaml:9: softlayer.datacenter: tor1 is not available; did you mean tor01?",
        "softlayer.disks: 27 is not available", "2222222 is a private VLAN (router bcr01a.tor01)",
        "99 is not a VLAN of this account"}) {
    EXPECT_THAT(environment.error().message, HasSubstr(message));
  }
  EXPECT_EQ(service.orders(), 0U);
}

TEST_F(SoftLayerHttpTest, ReportsDatacenterLimitWhenPricing) {
  guest_shape(config.nodes[1]).datacenter = "mon01";
  guest_shape(config.nodes[1]).cores = 32;
  guest_shape(config.nodes[1]).lines["cores"] = 12;
  const auto unapproved = provider_with({});
  const auto prices = unapproved->quote(config.nodes);
  ASSERT_FALSE(prices);
  EXPECT_EQ(prices.error().code, Code::Invalid);
  EXPECT_THAT(prices.error().message,
              HasSubstr("vega.yaml:12: softlayer.cores: "
                        "SoftLayer cannot provide sw2 as configured in mon01: "
                        "Unable to find price for core capacity of 32."));
}

TEST_F(SoftLayerHttpTest, OrdersOnlyApprovedGuests) {
  const OrderApproval approved = approve();
  const auto refused = [&](SoftLayerProvider& cloud, const char* node) {
    const auto ordered = order(cloud, NodeId(node));
    return !ordered && ordered.error().code == Code::Refused ? ordered.error().message : "";
  };
  const auto unapproved = provider_with({});
  ASSERT_TRUE(unapproved->prepare());
  EXPECT_THAT(refused(*unapproved, "sw1"), HasSubstr("price has not been approved"));

  // After the approval, one node's disk changes and another node is added.
  guest_shape(config.nodes[1]).disks_gb = {1000};
  NodeConfig more = config.nodes[0];
  more.name = NodeId("sw3");
  config.nodes.push_back(more);
  const auto cloud = provider_with(approved);
  ASSERT_TRUE(cloud->prepare());
  EXPECT_THAT(refused(*cloud, "sw2"), HasSubstr("differs from what was approved"));
  EXPECT_THAT(refused(*cloud, "sw3"), HasSubstr("price has not been approved"));
  EXPECT_EQ(service.orders(), 0U);
  ASSERT_TRUE(order(*cloud, NodeId("sw1")));
  EXPECT_EQ(service.orders(), 1U);
}

TEST_F(SoftLayerHttpTest, OrdersOnlyWithARouteToThePrivateNetwork) {
  auto& route_check = softlayer_config(config).route_check;
  const auto refusal_of = [this](const char* node) {
    const auto ordered = order(*provider(), NodeId(node));
    return ordered ? Reason::None : ordered.error().reason;
  };
  route_check = ListenAddress{"127.0.0.1", 1};
  EXPECT_EQ(refusal_of("sw1"), Reason::NoRouteToMachines);

  route_check = parse_listen_address(std::string(text_between(server.base(), "//", "/")));
  config.jump_host = JumpHost{.address = "127.0.0.1", .port = 1};
  EXPECT_EQ(refusal_of("sw1"), Reason::JumpHostUnreachable);
  EXPECT_EQ(service.orders(), 0U);

  config.jump_host.reset();
  EXPECT_EQ(refusal_of("sw1"), Reason::None);

  route_check = ListenAddress{"127.0.0.1", 1};
  softlayer_config(config).ssh_over_public = true;
  EXPECT_EQ(refusal_of("sw2"), Reason::None);
  EXPECT_EQ(service.orders(), 2U);
}

TEST_F(SoftLayerHttpTest, OrdersNothingIfPriceChanged) {
  CurlClient client({.base = server.base()});
  ApiClient api = make_api(client);
  auto quotes = fetch_quotes(api, config, config.nodes);
  ASSERT_TRUE(quotes);
  quotes->front().recurring -= 1;
  const auto cloud = provider_with(
      {{NodeId("sw1"), approval_digest(config, config.nodes[0], quotes->front(), 0)}});
  ASSERT_TRUE(cloud->prepare());
  EXPECT_FALSE(order(*cloud, NodeId("sw1")));
  EXPECT_EQ(service.orders(), 0U);
}

TEST_F(SoftLayerHttpTest, AdoptsMarkedGuestsAfterLedgerLoss) {
  const auto before = provider();
  ASSERT_TRUE(before->prepare());
  for (const auto& node : config.nodes) ASSERT_TRUE(order(*before, node.name));
  finish_provisioning();
  for (const char* end : {"", "-wal", "-shm"}) {
    std::filesystem::remove(directory.path() + "/ledger.db" + end);
  }
  {
    const auto lost = provider();
    ASSERT_TRUE(lost->prepare());
    const auto stopped = order(*lost, NodeId("sw1"));
    ASSERT_FALSE(stopped);
    EXPECT_THAT(full_text(stopped.error()), HasSubstr("skep machine orphans"));
  }
  const auto inventory = provider_with({})->discover();
  ASSERT_TRUE(inventory);
  ASSERT_EQ(inventory->machines.size(), 2U);
  {
    const auto ledger = open_sqlite_ledger(directory.path() + "/ledger.db");
    ASSERT_TRUE(ledger);
    ASSERT_TRUE((*ledger)->put(inventory->facts));
    for (const Intent& intent : inventory->intents) {
      const auto id = (*ledger)->begin(intent);
      ASSERT_TRUE(id);
      ASSERT_TRUE((*ledger)->end(*id, intent.state, intent.outcome));
    }
  }
  const auto after = provider_with({});
  EXPECT_EQ(after->billing_account()->purchased_nodes().size(), 2U);
  EXPECT_TRUE(after->billing_account()->find_untracked()->empty());
  const auto machine = order(*after, NodeId("sw1"));
  ASSERT_TRUE(machine) << machine.error().message;
  EXPECT_TRUE(machine->running);
  EXPECT_EQ(service.orders(), 2U);
  // The new ledger also records that Skep owns the SSH key.
  for (const auto& node : config.nodes) ASSERT_TRUE(after->destroy(node.name, ""));
  EXPECT_TRUE(service.keys().empty());
}

TEST_F(SoftLayerHttpTest, DoesNotAdoptAGuestThatWasJustCancelled) {
  const auto before = provider();
  for (const auto& node : config.nodes) ASSERT_TRUE(order(*before, node.name));
  finish_provisioning();
  ASSERT_TRUE(before->destroy(NodeId("sw2"), ""));

  const auto inventory =
      SoftLayerProvider(config, make_memory_ledger(), directory.path()).discover();

  ASSERT_TRUE(inventory);
  ASSERT_EQ(inventory->machines.size(), 1U);
  EXPECT_EQ(inventory->machines.front().node, NodeId("sw1"));
}

// This happens if `skep machine cancel` runs with another account's credentials.
TEST_F(SoftLayerHttpTest, RefusesToOrderIfCancelledGuestIsStillBilled) {
  const NodeId node("sw1");
  const auto before = provider();
  ASSERT_TRUE(before->prepare());
  ASSERT_TRUE(order(*before, node));
  {
    const auto ledger = open_sqlite_ledger(directory.path() + "/ledger.db");
    ASSERT_TRUE(ledger);
    OrderJournal journal(**ledger);
    const GuestId guest = journal.current_purchase(node)->guest;
    ASSERT_TRUE(journal.begin_cancel(node, guest, clock.now().utc));
    ASSERT_TRUE(journal.record_cancelled(guest));
  }
  const auto after = provider();
  ASSERT_TRUE(after->prepare());
  const auto stopped = order(*after, node);
  ASSERT_FALSE(stopped);
  EXPECT_THAT(full_text(stopped.error()), HasSubstr("skep machine orphans"));
  EXPECT_EQ(after->billing_account()->find_untracked()->size(), 1U);
  EXPECT_EQ(service.orders(), 1U);
}

TEST_F(SoftLayerHttpTest, RefusesToOrderInWrongAccount) {
  const auto ledger = open_sqlite_ledger(directory.path() + "/ledger.db");
  ASSERT_TRUE(ledger);
  OrderJournal journal(**ledger);
  const auto record_ready = [&](const NodeId& node, GuestId guest) {
    ASSERT_TRUE(journal.begin_purchase(node, generate_nonce(random),
                                       clock.now().utc - 2 * kListingTimeout));
    ASSERT_TRUE(journal.record_bought(*journal.current_purchase(node), guest));
    ASSERT_TRUE(journal.record_ready(*journal.current_purchase(node)));
  };
  record_ready(NodeId("sw1"), 77);
  const auto cloud = provider();
  ASSERT_TRUE(cloud->prepare());
  const auto refused = order(*cloud, NodeId("sw2"));
  ASSERT_FALSE(refused);
  EXPECT_THAT(full_text(refused.error()), HasSubstr("in the ledger: 77 of sw1"));
  EXPECT_EQ(service.orders(), 0U);
  // One recorded guest confirms the account, even if skep.yaml no longer lists its node.
  server.locked([&] {
    record_ready(NodeId("sw0"), service.add_guest("sw0", "example.com", "", clock.now().tick));
  });
  ASSERT_TRUE(order(*cloud, NodeId("sw2")));
  EXPECT_EQ(service.orders(), 1U);
}

// Otherwise `recover --missing` could bootstrap a second cluster next to the running one.
TEST_F(SoftLayerHttpTest, DoesNotReportGuestsAsOffInWrongAccount) {
  const auto bought = [&](const NodeId& node, GuestId guest) {
    const auto ledger = open_sqlite_ledger(directory.path() + "/ledger.db");
    ASSERT_TRUE(ledger);
    OrderJournal journal(**ledger);
    ASSERT_TRUE(journal.begin_purchase(node, generate_nonce(random),
                                       clock.now().utc - 2 * kListingTimeout));
    ASSERT_TRUE(journal.record_bought(*journal.current_purchase(node), guest));
    ASSERT_TRUE(journal.record_ready(*journal.current_purchase(node)));
  };
  bought(NodeId("sw1"), 1);
  bought(NodeId("sw2"), 2);
  const auto other_account = provider_with({})->describe(config.nodes);
  ASSERT_TRUE(other_account) << other_account.error().message;
  ASSERT_EQ(other_account->size(), 2U);
  for (const Machine& machine : *other_account) EXPECT_TRUE(!machine.running && machine.may_run);

  GuestId here = 0;
  server.locked([&] { here = service.add_guest("sw1", "example.com", "", clock.now().tick); });
  bought(NodeId("sw1"), here);
  const auto own_account = provider_with({})->describe(config.nodes);
  ASSERT_TRUE(own_account) << own_account.error().message;
  EXPECT_FALSE(own_account->back().may_run) << "sw2 is gone";
  EXPECT_TRUE(own_account->back().missing);
}

TEST_F(SoftLayerHttpTest, UploadsTheKeyAgainIfItWasDeletedBetweenOrders) {
  const auto cloud = provider();
  ASSERT_TRUE(order(*cloud, NodeId("sw1")));
  CurlClient client({.base = server.base()});
  ASSERT_TRUE(make_api(client).call(delete_key(service.keys().begin()->first)).ok());

  EXPECT_TRUE(order(*cloud, NodeId("sw2")));
  EXPECT_EQ(service.orders(), 2U);
  EXPECT_EQ(service.keys().size(), 1U);
}

TEST_F(SoftLayerHttpTest, RefusesASystemThatSkepDoesNotRunOn) {
  guest_shape(config.nodes[0]).os = "WIN_2022-STD_64";
  const auto quote = provider_with({})->quote(config.nodes);
  ASSERT_TRUE(quote);
  ASSERT_EQ(quote->errors.size(), 1U);
  EXPECT_THAT(quote->errors[0].message, HasSubstr("does not run on WIN_2022-STD_64"));
}

TEST_F(SoftLayerHttpTest, ReusesExistingKeyAndDoesNotRemoveIt) {
  ASSERT_TRUE(run(
      {.argv = {"ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", directory.path() + "/own"}}));
  softlayer_config(config).ssh_key = directory.path() + "/own.pub";
  CurlClient client({.base = server.base()});
  ApiClient api = make_api(client);
  std::string text = **read_file(softlayer_config(config).ssh_key);
  text.pop_back();
  ASSERT_TRUE(api.call(create_key("existing key", text)).ok());
  const auto cloud = provider();
  ASSERT_TRUE(cloud->prepare());
  EXPECT_EQ(service.keys().size(), 1U);
  for (const auto& node : config.nodes) ASSERT_TRUE(cloud->destroy(node.name, ""));
  EXPECT_EQ(service.keys().size(), 1U);
}

TEST_F(SoftLayerHttpTest, ReportsMissingOrderPermission) {
  const auto cloud = provider();
  ASSERT_TRUE(cloud->prepare());
  server.locked([&] { service.forbidden = {"createObject"}; });
  const auto refused = order(*cloud, NodeId("sw1"));
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, Code::Refused);
  EXPECT_THAT(refused.error().message, HasSubstr("permission to createObject"));
  EXPECT_EQ(refused.error().reason, Reason::ProviderPermissionDenied);
  EXPECT_FALSE(refused.error().explanation.fix.empty());
  // Once the permission is granted, a retry succeeds.
  server.locked([&] { service.forbidden.clear(); });
  EXPECT_TRUE(order(*cloud, NodeId("sw1")));
  EXPECT_EQ(service.orders(), 1U);
}

TEST_F(SoftLayerHttpTest, KeepsGuestInLedgerIfCancellationIsForbidden) {
  const auto cloud = provider();
  ASSERT_TRUE(cloud->prepare());
  ASSERT_TRUE(order(*cloud, NodeId("sw1")));
  finish_provisioning();
  server.locked([&] { service.forbidden = {"deleteObject"}; });
  const std::vector<NodeId> nodes{NodeId("sw1")};
  const auto refused = cloud->destroy(nodes.front(), "");
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, Code::Refused);
  EXPECT_THAT(refused.error().message, HasSubstr("permission to deleteObject"));
  EXPECT_EQ(cloud->billing_account()->find_guests(nodes)->size(), 1U);
  EXPECT_EQ(service.billed(clock.now().tick).size(), 1U);
}

TEST_F(SoftLayerHttpTest, DoesNotLeakCredentialsToFilesChildrenLogsOrMessages) {
  // Pass the key through the environment, to check that child processes do not inherit it.
  softlayer_config(config).credentials = {.environment = true};
  std::filesystem::remove(directory.path() + "/cred");
  ::setenv("SL_USERNAME", "skep", 1);
  ::setenv("SL_API_KEY", kSecretKey, 1);
  log::to_file(directory.path() + "/log");
  std::string message;
  {
    const auto cloud = provider();
    const auto environment = cloud->prepare();
    ASSERT_TRUE(environment) << environment.error().message;
    inject_once("Virtual_Guest/createObject", ApiFault::ErrorAfter);
    for (const auto& node : config.nodes) message += order(*cloud, node.name)->message;
    inject_once("getVirtualGuests", ApiFault::Html);
    server.locked([&] { service.forbidden = {"getObject"}; });
    const std::vector<NodeId> nodes{NodeId("sw2")};
    message += cloud->billing_account()->find_guests(nodes).error().message;
  }
  const auto child = run({.argv = {"sh", "-c", "env; cat /proc/*/cmdline"}});
  ASSERT_TRUE(child);
  message += child->out;
  ::unsetenv("SL_API_KEY");
  log::to_stderr();
  EXPECT_THAT(message, Not(HasSubstr(kSecretKey)));
  // The base64 form used by HTTP basic authentication must not leak either.
  const std::string encoded = "c2tlcDpQTEFOVEVE";  // skep:PLANTED
  int files_checked = 0;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(directory.path())) {
    if (!entry.is_regular_file()) continue;
    ++files_checked;
    const auto text = read_file(entry.path().string());
    ASSERT_TRUE(text && *text);
    EXPECT_THAT(**text, Not(HasSubstr(kSecretKey))) << entry.path();
    EXPECT_THAT(**text, Not(HasSubstr(encoded))) << entry.path();
  }
  EXPECT_GE(files_checked, 4);
  rlimit core{};
  ASSERT_EQ(::getrlimit(RLIMIT_CORE, &core), 0);
  EXPECT_EQ(core.rlim_max, 0U);
}

}  // namespace http_test
}  // namespace skep::coordinator::softlayer
