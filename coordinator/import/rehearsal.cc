#include "coordinator/import/rehearsal.h"

#include <utility>

#include "common/strings.h"
#include "coordinator/remote/commands.h"

namespace skep::coordinator {
namespace {

/// A definition is slow only if it computes something, as CREATE TABLE ... SELECT can.
constexpr Duration kRehearsalTimeout{600'000};

// Only the settings that decide whether a definition is valid reach the server.
constexpr const char* kRehearsalHostScript = R"sh(
member=$1 server_script=$2
shift 2
settings=$(grep -iE '^(loose.)?(sql.mode|old.mode|character.set|collation|lower.case|max.allowed|explicit.def|plugin.load|innodb.(page.size|strict|default.row))' \
  /etc/skep/galera/skep.cnf)
exec docker run --rm -i --network none --log-driver none --cap-drop ALL --user 999:999 \
  --security-opt no-new-privileges --entrypoint sh -e "SETTINGS=$settings" \
  "$(docker inspect -f '{{.Image}}' "$member")" -c "$server_script" sh "$@"
)sh";

// The container ends when the client's input does.
constexpr const char* kRehearsalServerScript = R"sh(
cd /tmp && mkdir files || exit
printf '%s\n' '[mariadbd]' datadir=/tmp/data socket=/tmp/socket pid-file=/tmp/pid skip-networking \
  innodb_buffer_pool_size=64M innodb_log_file_size=16M innodb_flush_log_at_trx_commit=0 \
  innodb_stats_persistent=0 debug_no_sync sync_frm=0 secure_file_priv=/tmp/files \
  max_statement_time=300 "$SETTINGS" > my.cnf
give_up() { echo "the scratch server did not start: $(grep -m 1 ERROR log)" >&2; exit 1; }
mariadb-install-db --defaults-file=/tmp/my.cnf --force --skip-test-db \
  --auth-root-authentication-method=normal > log 2>&1 || give_up
mariadbd --defaults-file=/tmp/my.cnf > log 2>&1 < /dev/null &
client='mariadb --no-defaults --skip-ssl --socket=/tmp/socket --user=root'
until $client -e 'DO 1' 2> /dev/null; do
  kill -0 $! 2> /dev/null || give_up
  sleep 0.1
done
$client --default-character-set=utf8mb4 --force "$@" 2>&1
)sh";

Error rehearsal_error(Error error) {
  error.code = Code::Unavailable;
  return std::move(error).within("cannot try the definitions");
}

}  // namespace

Result<Rehearsal> Rehearsal::start(const ClusterContext& context, const Machine& machine,
                                   const dump::Target& target) {
  std::vector<std::string> argv{"sh",
                                "-c",
                                kRehearsalHostScript,
                                "sh",
                                member_container(machine.node.value),
                                kRehearsalServerScript};
  for (std::string& option : SqlSession::client_options()) argv.push_back(std::move(option));
  ASSIGN_OR_RETURN(const auto ssh,
                   ssh_arguments(context, machine, false, root_command(machine, argv)));
  ASSIGN_OR_RETURN(auto session, SqlSession::start(ssh));
  Rehearsal rehearsal(std::move(session), target);
  const auto sent = rehearsal.session_->send(rehearsal.trial_.begin(), kRehearsalTimeout);
  if (!sent) return rehearsal_error(sent.error());
  return rehearsal;
}

Result<void> Rehearsal::run(const dump::Step& step) {
  const auto sent = session_->send(trial_.add(step), kRehearsalTimeout);
  return sent ? sent : rehearsal_error(sent.error());
}

Result<dump::TrialResult> Rehearsal::finish(const dump::Scan& scan) {
  const auto sent = session_->send(trial_.end(scan), kRehearsalTimeout);
  if (!sent) return rehearsal_error(sent.error());
  const auto rows = session_->receive(kRehearsalTimeout);
  if (!rows) return rehearsal_error(rows.error());
  std::vector<std::string> output;
  for (const SqlRow& row : *rows) output.push_back(join(row, " "));
  return trial_.judge(output, scan.findings);
}

}  // namespace skep::coordinator
