// Follows a password from its source through the state directory to `skep credentials`.

#include "coordinator/render/credentials.h"

#include <gmock/gmock.h>

#include "coordinator/inputs/account_inputs.h"
#include "coordinator/state/state_file.h"
#include "tests/support/temp_directory.h"

namespace skep::coordinator {
namespace credentials_test {

using testing::HasSubstr;

class PasswordTest : public testing::Test {
 protected:
  AccountsConfig load(const Request& request = UpRequest{}) {
    AccountsConfig loaded = accounts;
    EXPECT_TRUE(load_accounts(directory.path(), facts, request, random, loaded));
    return loaded;
  }
  void confirm(const AccountsConfig& loaded) {
    facts.apply({{fact::kAppliedPassword.of("app"), loaded.password_ids.at("app")},
                 {fact::kStateUuid, "uuid"}});
  }
  std::optional<Secret> printed() {
    return read_applied_password(directory.path(), facts, accounts, "app").value();
  }

  skep::test::TempDirectory directory;
  SeededRandom random{1};
  Facts facts;
  AccountsConfig accounts{.spec = {.users = {{.name = "app"}}}};
};

TEST_F(PasswordTest, IsPrintedOnlyWhileItIsKnownToWork) {
  EXPECT_TRUE(load().spec.users[0].keep_existing_password);
  EXPECT_FALSE(printed());
  confirm(load());
  EXPECT_FALSE(load().spec.users[0].keep_existing_password);
  const Secret first = printed().value();

  const auto rotated = load(OperateRequest{.operation = RotatePasswordParams{"app", 1}});
  EXPECT_EQ(printed(), first);
  facts.apply({{fact::kPasswordVersion.of("app"), 1}});
  EXPECT_FALSE(printed());
  confirm(load());
  EXPECT_NE(printed(), first);
  EXPECT_EQ(native_password_hash(printed().value()), rotated.spec.users[0].password_hash);
  for (const auto& file : std::filesystem::directory_iterator(directory / "secrets"))
    EXPECT_TRUE(is_exportable_path("secrets/" + file.path().filename().string()));
}

TEST_F(PasswordTest, IsTheFirstLineOfACommand) {
  accounts.password_sources["app"].command = {"printf", "secret\\r\\nmore\\n"};
  ASSERT_TRUE(store_account_inputs(directory.path(), read_account_inputs(accounts).value()));
  EXPECT_EQ(load().spec.users[0].password_hash.reveal(),
            "*14E65567ABDB5135D0CFD9A70B3032C179A49EE7");
  for (const char* script : {"echo hunter2; echo hunter2 >&2; exit 1", "echo"}) {
    accounts.password_sources["app"].command = {"sh", "-c", script};
    const auto inputs = read_account_inputs(accounts);
    ASSERT_FALSE(inputs);
    EXPECT_THAT(inputs.error().message, testing::Not(HasSubstr("hunter2")));
  }
}

TEST(ClientLoginTest, PrefersAServingNodeAndQuotesThePassword) {
  Config config;
  config.accounts.spec.databases = {{"other"}, {"shop"}};
  const View view{.nodes = {{.condition = NodeCondition::Lost, .address = "10.0.0.1"},
                            {.stage = protocol::Stage::Serving, .address = "10.0.0.2"}}};
  const auto login =
      client_login(config, view, {.name = "app", .grants = {{{"SELECT"}, "shop", "*"}}}, "/ca");
  const std::string text = credentials_text(login.value(), Secret("a@'/ é"));
  EXPECT_THAT(text, testing::Not(HasSubstr("mysql://")));
  EXPECT_THAT(text, HasSubstr("mariadb -h 10.0.0.2 -P 3307 -u app -p'a@'\\''/ é' "
                              "--ssl-ca=/ca --ssl-verify-server-cert shop\n"));
}

}  // namespace credentials_test
}  // namespace skep::coordinator
