#include "agent/clients/database.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "agent/clients/option_file.h"
#include "tests/fakes/cluster_host.h"

namespace skep::agent::database {
namespace database_test {

using testing::HasSubstr;
using testing::Not;

constexpr const char* kUuid = "6f1d2c3a-7b1e-11f0-9d55-0242ac110002";

TEST(DatabaseTest, ParsesPositionsStrictly) {
  const auto position = parse_position(std::string(kUuid) + ":10482");
  ASSERT_TRUE(position);
  EXPECT_EQ(position->seqno, 10482);
  EXPECT_TRUE(position->usable());
  EXPECT_FALSE(parse_position(std::string(protocol::kZeroUuid) + ":-1")->usable());
  for (const char* wrong : {"", ":1", "6f1d2c3a:1", "6F1D2C3A-7B1E-11F0-9D55-0242AC110002:1"}) {
    EXPECT_FALSE(parse_position(wrong)) << wrong;
  }
  EXPECT_FALSE(parse_position(std::string(kUuid) + ":"));
  EXPECT_FALSE(parse_position(std::string(kUuid) + ":1x"));
  EXPECT_FALSE(parse_position(std::string(kUuid) + ":99999999999999999999"));
}

TEST(DatabaseTest, ReadsGrastate) {
  const auto saved =
      parse_grastate("# GALERA saved state\nversion: 2.1\nuuid:    " + std::string(kUuid) +
                     "\nseqno:   8\nsafe_to_bootstrap: 1\n");
  ASSERT_TRUE(saved);
  EXPECT_EQ(to_string(saved->position), std::string(kUuid) + ":8");
  EXPECT_TRUE(saved->safe_to_bootstrap);
  EXPECT_FALSE(parse_grastate(""));
  EXPECT_FALSE(parse_grastate("uuid: nonsense\nseqno: 1\n"));
}

TEST(DatabaseTest, ParsesTheAheadMarkerStrictly) {
  EXPECT_EQ(parse_ahead(serialize({.own = 86, .cluster = 25})), (Ahead{.own = 86, .cluster = 25}));
  for (const char* text : {"", "86 25", "25 86\n", "86 25 1\n", "86\n", "a b\n"}) {
    EXPECT_FALSE(parse_ahead(text)) << text;
  }
}

TEST(DatabaseTest, FindsPositionInRecoveryLog) {
  EXPECT_EQ(recovered_position(
                {"InnoDB: 128 rollback segments", "recovered " + std::string(kUuid) + ":7"})
                ->seqno,
            7);
  EXPECT_FALSE(recovered_position({"refused: no position"}));
}

TEST(DatabaseTest, WritesEverySettingIntoTheFile) {
  auto context = support::context_of(0);
  context.spec.endpoint.monitor.password = Secret("hunter2");
  const std::string text = config_text(context.spec, context.host);
  for (const char* line :
       {"wsrep_cluster_address=gcomm://10.78.0.11,10.78.0.12,10.78.0.13\n",
        "ignore_db_dirs=sst_in_progress\n", "\nwsrep_status_file=/run/mysqld/wsrep-status.json\n",
        "wsrep_node_address=10.78.0.11\n", "binlog_format=ROW\n", "wsrep_sst_auth=mysql:\n",
        "innodb_flush_log_at_trx_commit=1\n", "innodb_buffer_pool_size=2048M\n",
        "[sst]\nsst-syslog=-1\ndecompressor=${SKEP_SST_FILTER:-cat}\n", "datadir=/var/lib/mysql\n",
        "wsrep_provider=/usr/lib/libgalera_smm.so\n",
        "[client]\nsocket=/run/mysqld/mysqld.sock\nskip-ssl\n"}) {
    EXPECT_THAT(text, HasSubstr(line));
  }
  EXPECT_THAT(text, Not(HasSubstr("password=")));
  EXPECT_THAT(text, Not(HasSubstr("hunter2")));
}

TEST(DatabaseTest, KeepsItsIdentitiesApartAndOutOfTheFingerprint) {
  auto context = support::context_of(0);
  protocol::NodeSpec& spec = context.spec;
  spec.tls = {};
  EXPECT_THAT(config_text(spec, context.host), Not(HasSubstr("/tls/")));
  spec.tls.identities = {{.domain = protocol::TrustDomain::Galera},
                         {.domain = protocol::TrustDomain::Client}};
  for (const char* text : {";socket.ssl=yes;socket.ssl_ca=/etc/skep/tls/galera/ca.pem;",
                           "\nencrypt=4\ntca=/etc/skep/tls/galera/ca.pem\n",
                           "\nssl_key=/etc/skep/tls/client/key.pem\n"})
    EXPECT_THAT(config_text(spec, context.host), HasSubstr(text));
  EXPECT_THAT(docker::create_body(member_container(spec, context.host)), HasSubstr("/tls/galera"));
  EXPECT_THAT(docker::create_body(recovery_container(spec, 1)), Not(HasSubstr("/tls/")));

  const std::string before = config_fingerprint(spec, context.host);
  spec.tls.identities[0].certificate = "renewed";
  EXPECT_EQ(config_fingerprint(spec, context.host), before);
}

TEST(DatabaseTest, MergesOptionsWithItsDefaults) {
  auto context = support::context_of(0);
  context.spec.tls = {};
  const auto value = [&](const char* name) {
    return configured_value(context.spec, context.host, name).value_or("unset");
  };
  EXPECT_THAT(value("wsrep_mode"), HasSubstr("STRICT_REPLICATION"));
  context.spec.disk.mysql = gib(100);
  context.spec.galera.settings = {"wsrep_mode=", "innodb_buffer_pool_size=8G",
                                  "wsrep_provider_options=gcs.fc_limit=99;gcache.size=1G"};
  EXPECT_EQ(value("wsrep_mode"), "");
  EXPECT_EQ(value("innodb_log_file_size"), "2048M");
  EXPECT_EQ(value("wsrep_provider_options"),
            "\"gcache.size=1024M;gcache.recover=yes;pc.recovery=true;gcs.fc_limit=99\"");
}

TEST(DatabaseTest, LimitsBufferPoolOnContainerMachines) {
  auto context = support::context_of(0);
  context.host.virtualization = "systemd-nspawn";
  EXPECT_THAT(config_text(context.spec, context.host), HasSubstr("innodb_buffer_pool_size=256M\n"));
  context.spec.galera.buffer_pool = gib(1);
  EXPECT_THAT(config_text(context.spec, context.host),
              HasSubstr("innodb_buffer_pool_size=1024M\n"));
}

TEST(DatabaseTest, ContainerDefinitionHasNoBootstrapOrPosition) {
  auto context = support::context_of(0);
  context.spec.galera.bootstrap_node = context.spec.node;
  context.spec.galera.bootstrap_mode = protocol::BootstrapMode::FromPosition;
  context.spec.galera.bootstrap_position = Position{std::string(kUuid), 9};
  context.spec.galera.epoch = 4;
  const std::string body = docker::create_body(member_container(context.spec, context.host));
  for (const char* word : {"new-cluster", "new_cluster", "start_position", "gcomm", kUuid, "seed",
                           "password\":", "\"Cmd\""}) {
    EXPECT_THAT(body, Not(HasSubstr(word)));
  }
  EXPECT_THAT(body, HasSubstr("\"RestartPolicy\":{\"Name\":\"no\"}"));
}

TEST(DatabaseTest, ContainerMountsEntireVolume) {
  const auto context = support::context_of(0);
  EXPECT_THAT(docker::create_body(member_container(context.spec, context.host)),
              HasSubstr(R"("Source":"/opt/mysql","Target":"/skep/volume")"));
}

TEST(DatabaseTest, ContainerLimitsTcpRetries) {
  const auto context = support::context_of(0);
  EXPECT_THAT(docker::create_body(member_container(context.spec, context.host)),
              HasSubstr(R"("Sysctls":{"net.ipv4.tcp_retries2":"6"})"));
}

TEST(DatabaseTest, PeersAndDynamicVariablesKeepFingerprint) {
  auto context = support::context_of(0);
  const std::string before = config_fingerprint(context.spec, context.host);
  context.spec.peers.push_back(context.spec.peers[1]);
  EXPECT_EQ(config_fingerprint(context.spec, context.host), before);
  context.spec.galera.settings = {"max_connections=900"};
  context.spec.galera.donors = {NodeId("sw2")};
  EXPECT_THAT(config_text(context.spec, context.host), HasSubstr("wsrep_sst_donor=sw2,\n"));
  EXPECT_EQ(config_fingerprint(context.spec, context.host), before);
  context.spec.galera.settings = {"back_log=900"};
  EXPECT_NE(config_fingerprint(context.spec, context.host), before);
}

}  // namespace database_test
}  // namespace skep::agent::database
