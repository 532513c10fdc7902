#include "coordinator/set_aside/export.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <iterator>

#include "common/sql.h"
#include "common/strings.h"
#include "coordinator/remote/commands.h"

namespace skep::coordinator::set_aside {
namespace {

// MariaDB writes to the files that it opens, so it gets a scratch copy. The names are fixed, so
// that the next export removes what a power cut left behind.
constexpr const char* kHostScript = R"sh(
set -e
copy=$1 member=$2 server_script=$3 volume=${1%/*}
shift 3
fail() { echo "skep: $1" >&2; exit 1; }
clean_up() {
  docker rm -f skep-export >/dev/null 2>&1 || true
  rm -rf --one-file-system /var/tmp/skep-export "$volume/skep-export"
}
fits() { df -B1 --output=size,avail "$1" | awk "END { exit \$2 < $size + \$1 * 0.1 }"; }

exec 9>/run/skep-export.lock
flock -n 9 || fail "another export is running on this node"
trap clean_up EXIT
trap 'exit 1' HUP INT PIPE TERM
clean_up
size=$(du -s -B1 --exclude=galera.cache "$copy" | cut -f1)
if fits /var/tmp; then scratch=/var/tmp/skep-export
elif fits "$volume"; then scratch=$volume/skep-export
else fail "neither /var/tmp nor $volume has $((size >> 20)) MiB to spare. Use --tar"
fi
mkdir -m 700 "$scratch" "$scratch/data"
# Only the settings that are needed to open the files.
{
  echo '[mariadbd]'
  grep -iE '^(loose.)?(innodb.(page.size|data.file|undo|log.file.size)|lower.case|plugin|aria.b)' \
    /etc/skep/galera/skep.cnf
} >"$scratch/export.cnf"
chmod 644 "$scratch/export.cnf"
image=$(docker inspect -f '{{.Image}}' "$member")
owner=$(id -u skep-db):$(id -g skep-db)
container() {
  docker run --rm --name skep-export --network none --log-driver none --entrypoint sh \
    --cap-drop ALL --security-opt no-new-privileges --security-opt label=disable \
    -v "$scratch/data:/var/lib/mysql" -v "$scratch/export.cnf:/export.cnf:ro" "$@"
}
# MariaDB's user controls the copy. Inside a container, no link in it can lead to the host's files.
container --user 0:0 --cap-add CHOWN --cap-add DAC_OVERRIDE -v "$copy:/copy:ro" "$image" -ec "
  find /copy -mindepth 1 -maxdepth 1 ! -name galera.cache \
    -exec cp -RP --reflink=auto -t /var/lib/mysql {} +
  chown -hR $owner /var/lib/mysql"
container --user "$owner" "$image" -c "$server_script" sh "$@"
)sh";

// The dump opens views, which can call an application's functions. Its account therefore has only
// SELECT, SHOW VIEW and TRIGGER, and it leaves out the views that it cannot open. That account is
// written to the grant tables directly, because the copy may have no administrator who can log in.
constexpr const char* kServerScript = R"sh(
list_unreadable_views=$1
shift
cd /var/lib/mysql || exit
client='--no-defaults --skip-ssl --socket=/tmp/export.sock --default-character-set=utf8mb4'
report() { tr -c '[:print:]\n' '?' >&2; }  # Applications choose the names in these messages.
give_up() {
  tail /tmp/export.log | report
  echo "skep: MariaDB cannot open this copy. Use --tar to get its files" >&2
  exit 1
}
# After a crash, only the binary log shows which of the last transactions were committed.
index=$(ls -t | grep '[.]index$' | grep -v relay | head -n 1)
server() {
  mariadbd --defaults-file=/export.cnf --datadir="$PWD" --skip-networking \
    --socket=/tmp/export.sock --skip-grant-tables --skip-slave-start --max-allowed-packet=1G \
    --net-write-timeout=3600 "$@" >/tmp/export.log 2>&1
}
# After a crash, prepared transactions can prevent the start. Rolling them back may end the server.
{
  server ${index:+"--log-bin=${index%.index}"} || server --tc-heuristic-recover=ROLLBACK || server
} &
until mariadb $client -e 'DO 1' 2>/dev/null; do
  kill -0 $! 2>/dev/null || give_up
  sleep 0.5
done
mariadb $client -e "
  REPLACE INTO mysql.global_priv
    VALUES ('localhost', 'skep_export', JSON_OBJECT('access', 1 | 1 << 22 | 1 << 27));
  FLUSH PRIVILEGES;
  DELETE FROM mysql.global_priv WHERE User = 'skep_export'" 2>>/tmp/export.log || give_up
client="$client --user=skep_export"
mariadb $client -NBe "$list_unreadable_views" >/tmp/export.views 2>>/tmp/export.log || give_up
while IFS= read -r view; do
  printf 'skep: left out the view %s, which calls a stored function or is invalid\n' "$view" | report
  set -- "$(printf '%s%b' --ignore-table= "$view")" "$@"
done </tmp/export.views
mariadb-dump $client --hex-blob --max-allowed-packet=1G --skip-lock-tables --skip-add-locks \
  --skip-add-drop-table --skip-disable-keys "$@" 2>/tmp/export.errors
status=$?
report </tmp/export.errors
exit $status
)sh";

constexpr std::array kInternalDatabases{"mysql", "sys", "skep", "skep_verify"};

std::string is_one_of(const std::string& column, const auto& names) {
  std::vector<std::string> literals;
  std::ranges::transform(names, std::back_inserter(literals), quote_string);
  return "BINARY " + column + " IN (" + join(literals, ", ") + ")";
}

/// A view that cannot be opened has no columns.
std::string list_unreadable_views_sql(const std::string& database,
                                      const std::vector<std::string>& tables) {
  std::string exported = database.empty() ? "NOT " + is_one_of("TABLE_SCHEMA", kInternalDatabases)
                                          : is_one_of("TABLE_SCHEMA", std::array{database});
  if (!tables.empty()) exported += " AND " + is_one_of("TABLE_NAME", tables);
  const std::string select = "SELECT BINARY CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) FROM ";
  return select + "information_schema.VIEWS WHERE " + exported + " EXCEPT " + select +
         "information_schema.COLUMNS WHERE " + exported;
}

}  // namespace

std::vector<std::string> tar_argv(const Copy& copy) {
  const std::string volume = std::filesystem::path(copy.path).parent_path();
  return {"tar", "--create", "--sparse", "--exclude=galera.cache", "-C", volume, copy.name};
}

std::vector<std::string> dump_argv(const Copy& copy, const std::string& database,
                                   const std::vector<std::string>& tables) {
  const std::string container = member_container(copy.machine.node.value);
  std::vector<std::string> argv{
      "sh",      "-c",      kHostScript,   "sh",
      copy.path, container, kServerScript, list_unreadable_views_sql(database, tables)};
  if (tables.empty()) argv.emplace_back("--routines");
  if (database.empty()) {
    argv.emplace_back("--all-databases");
    for (const char* internal : kInternalDatabases)
      argv.push_back(std::string("--ignore-database=") + internal);
  } else {
    argv.insert(argv.end(), {"--", database});
    argv.insert(argv.end(), tables.begin(), tables.end());
  }
  return with_container_check(copy.machine.node.value, container, ContainerCheck::Exists, argv);
}

}  // namespace skep::coordinator::set_aside
