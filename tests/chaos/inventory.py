"""Lists what exists in a cluster, so that whatever a round leaves behind stands out."""

import re

CRASHES = "journalctl -qo cat _PID=1 | grep -E '^skep.*status=(6/ABRT|11/SEGV)' || true"
# What a machine is asked, by the name of the answer's lines.
LISTINGS = {
    "container": "docker ps --all --format '{{.Names}}'",
    "Docker volume": "docker volume ls --quiet",
    "file": "find /opt/mysql/* /opt/mysql/tmp/* /var/lib/skep/backup/* -maxdepth 0 || true",
    "temporary table": "find /opt/mysql/data -name '#sql*' || true",
    "mount": "findmnt -ln --output TARGET | grep -v -e docker -e ^/run/user -e ^/dev",
    "failed unit": "systemctl list-units --failed --plain --no-legend | cut -d' ' -f1",
    "crash": CRASHES,
}
QUERIES = {
    "database": "SELECT SCHEMA_NAME FROM information_schema.SCHEMATA",
    "table": """SELECT CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) FROM information_schema.TABLES
                WHERE TABLE_SCHEMA IN ('app', 'mysql')""",
    "trigger": "SELECT TRIGGER_NAME FROM information_schema.TRIGGERS",
    "account": "SELECT CONCAT(User, '@', Host) FROM mysql.global_priv",
    "old transaction": """SELECT trx_mysql_thread_id FROM information_schema.INNODB_TRX
                          WHERE trx_started < NOW() - INTERVAL 1 MINUTE""",
    # Without those that change with the position, the peers, the writer or an operator's `skep up`.
    "variable": """SELECT CONCAT(VARIABLE_NAME, ' = ', IFNULL(GLOBAL_VALUE, 'NULL'))
                   FROM information_schema.SYSTEM_VARIABLES WHERE READ_ONLY = 'NO'
                   AND VARIABLE_NAME NOT RLIKE '^AUTO_INCREMENT_|GTID_|QUERY_TIME$'
                   AND VARIABLE_NAME NOT IN ('INIT_CONNECT', 'WSREP_SYNC_WAIT')
                   AND VARIABLE_NAME NOT RLIKE '^WSREP_(CLUSTER_|SST_DONOR|START_POSITION)'""",
}
# What a switch there and back leaves: the epoch in a member's mark, the settings with which one has
# followed, and the other site's monitor account.
AFTER_SWITCH = re.compile(
    r"variable (INIT_SLAVE|SLAVE_(DDL_EXEC_MODE|NET_TIMEOUT|PARALLEL_MODE)"
    r"|REPLICATE_WILD_IGNORE_TABLE) = |account skep_monitor_1@"
)
# The settings with which a member has followed the source of an import.
AFTER_IMPORT = re.compile(
    r"variable (SLAVE_(DDL_EXEC|PARALLEL)_MODE|REPLICATE_WILD_IGNORE_TABLE|GTID_SLAVE_POS) = "
)
# The processes of an SSH login, and what a node remembers from its first prune.
EXPECTED = re.compile(r"process \(sd-pam\)|process systemd$|file .*/known-snapshots-")


def take_inventory(cluster):
    """Returns a set of lines. A replacement's are the same as those of the machine before it."""
    machines = cluster.machines()
    items = {f"{len(machines)} machines"}
    for machine in machines:
        found = [f"process {name}" for name in machine.processes().values()]
        for kind, script in LISTINGS.items():
            found += [f"{kind} {line}" for line in machine.run(script).splitlines()]
        for kind, query in QUERIES.items():
            for (value,) in machine.query(query, causal=False):
                # The provider's options are one long value.
                found += [f"{kind} {part}" for part in str(value).split("; ")]
        items |= {anonymous(item, machine) for item in found if not EXPECTED.match(item)}
    return items


def list_crashes(machine):
    return {f"crash on {machine.name}: {line}" for line in machine.run(CRASHES).splitlines()}


def anonymous(item, machine):
    item = item.replace(machine.name, "NODE").replace(machine.node, "NODE")
    return re.sub(r"\b\d+(\.\d+){3}\b", "ADDRESS", item)
