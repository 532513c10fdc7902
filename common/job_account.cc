#include "common/job_account.h"

#include "common/sql.h"
#include "common/strings.h"

namespace skep {
namespace {

// The limit on waiting for locks keeps these statements from outliving a client that has given up.
constexpr const char* kJobOwnerSettings =
    "SET NAMES utf8mb4, wsrep_on = OFF, sql_log_bin = OFF, sql_mode = '', autocommit = 1,"
    " tx_read_only = OFF, old_passwords = OFF, group_concat_max_len = 1048576,"
    " lock_wait_timeout = 30, wait_timeout = 31536000";

// The first client logs in as its system user, root or mysql, both of which have all rights.
// The password reaches the other client through a pipe, so it is in no argument, variable or file.
constexpr const char* kJobScript = R"sh(
IFS= read -rd '' create && IFS= read -rd '' drop || exit 1
coproc mariadb --batch --skip-column-names --unbuffered --skip-reconnect --binary-mode \
  --default-character-set=utf8mb4
exec 3<&"${COPROC[0]}" 4>&"${COPROC[1]}"
printf %s "$create" >&4
read -r user password <&3 || exit 1
"$1" --defaults-extra-file=<(printf '[client]\nuser=%s\npassword=%s\n' "$user" "$password") \
  "${@:2}" 3<&- 4>&-
status=$?
(printf "%s; SELECT 1 LIMIT 1;\n" "$drop" >&4) 2>/dev/null && read -r <&3
exit $status
)sh";

}  // namespace

std::vector<std::string> create_job_account_sql(const Grants& grants) {
  std::vector<std::string> statements{
      kJobOwnerSettings,
      "SET @abandoned = (SELECT GROUP_CONCAT(User, '@localhost') FROM mysql.global_priv"
      " WHERE Host = 'localhost' AND User RLIKE '^" +
          std::string(kJobUserPattern) + "$' AND IS_FREE_LOCK(User))",
      "EXECUTE IMMEDIATE IFNULL(CONCAT('DROP USER IF EXISTS ', @abandoned), 'DO 0')",
      "SET @job_user = CONCAT('skep_job_', LOWER(HEX(RANDOM_BYTES(8)))),"
      " @job_password = HEX(RANDOM_BYTES(24))",
      "SET @job_account = CONCAT(@job_user, '@localhost')", "DO GET_LOCK(@job_user, 0)",
      // The server's logs can show this statement, so it has only the hash.
      "EXECUTE IMMEDIATE CONCAT('CREATE USER ', @job_account, ' IDENTIFIED BY PASSWORD ',"
      " QUOTE(PASSWORD(@job_password)))"};
  for (const std::string& grant : grants) {
    statements.push_back("EXECUTE IMMEDIATE CONCAT(" + quote_string("GRANT " + grant + " TO ") +
                         ", @job_account)");
  }
  statements.emplace_back("SELECT @job_user, @job_password LIMIT 1");
  return statements;
}

JobCommand with_job_account(const std::vector<std::string>& client, const Grants& grants) {
  JobCommand command{
      .argv = {"bash", "-c", kJobScript, "skep"},
      .input = join(create_job_account_sql(grants), ";\n") + ";\n" + '\0' + kDropJobAccount + '\0'};
  command.argv.insert(command.argv.end(), client.begin(), client.end());
  return command;
}

}  // namespace skep
