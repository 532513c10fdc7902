"""One local container machine, reached through the kernel instead of SSH.

Faults and checks therefore work while its network is cut, and do not depend on Skep.
"""

import dataclasses
import functools
import pathlib
import subprocess

import pymysql

DATA_VOLUME = "/opt/mysql"
SERVER_SOCKET = "/run/skep/mysqld/mysqld.sock"


class Absent(Exception):
    """The machine, process or file does not exist at the moment."""


@functools.cache
def cgroup_root():
    mounts = (line.split() for line in pathlib.Path("/proc/mounts").read_text().splitlines())
    return next(pathlib.Path(path) for _, path, kind, *_ in mounts if kind == "cgroup2")


def process_ids(cgroup):
    try:
        return [int(pid) for pid in (cgroup / "cgroup.procs").read_text().split()]
    except OSError:
        return []


@dataclasses.dataclass(frozen=True)
class Machine:
    name: str  # "sw1", or "sw1-gen2" after a replacement.
    address: str
    cgroup: pathlib.Path  # Holds all of its processes.

    @property
    def node(self):
        """The name in skep.yaml."""
        return self.name.partition("-")[0]

    def init_pid(self):
        pids = process_ids(self.cgroup / "init.scope")
        if not pids:
            raise Absent(f"{self.name} is not running")
        return pids[0]

    def path(self, path):
        """Returns where this computer sees a file of the machine. It must not be a symlink."""
        return pathlib.Path(f"/proc/{self.init_pid()}/root{path}")

    def processes(self):
        """Returns the name of each process, by its ID on this computer."""
        names = {}
        for listing in self.cgroup.glob("**/cgroup.procs"):
            for pid in process_ids(listing.parent):
                try:
                    names[pid] = pathlib.Path(f"/proc/{pid}/comm").read_text().strip()
                except OSError:
                    pass  # It has just ended.
        return names

    def run(self, script, *arguments):
        """Runs a shell script on the machine, and returns its output."""
        return self._enter(["--all", "sh", "-ec", script, "sh", *map(str, arguments)])

    def run_in_network(self, *command):
        """Runs a program of this computer in the machine's network namespace."""
        return self._enter(["--net", *command])

    def _enter(self, arguments):
        pid = self.init_pid()
        result = subprocess.run(
            ["nsenter", f"--target={pid}", *arguments],
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
            timeout=120,
        )
        if result.returncode != 0 and self.init_pid() != pid:
            raise Absent(f"{self.name} has rebooted")
        if result.returncode != 0:
            raise RuntimeError(f"{self.name}: {arguments} failed: {result.stderr}")
        return result.stdout

    def query(self, statement, causal=True):
        """Returns rows as root. A causal read waits until all earlier commits are applied."""
        connection = pymysql.connect(
            unix_socket=str(self.path(SERVER_SOCKET)),
            user="root",
            autocommit=True,
            read_timeout=120,
            init_command=f"SET wsrep_sync_wait = {15 if causal else 0}",
        )
        with connection, connection.cursor() as cursor:
            cursor.execute(statement)
            return cursor.fetchall()
