"""What a fault can hit.

Each kind of target has `names`, and a context manager for each basic manner in which it can fail.
manners.py derives more manners from those, and plan.py combines them. A target that is not there at
the moment raises Absent.
"""

import concurrent.futures
import contextlib
import fcntl
import os
import pathlib
import shutil
import signal
import socket
import subprocess
import threading
import time

import pymysql

from application import CUSTOMERS, READER_PORT, WRITER_PORT, discard, execute
from cluster import NODES
from machine import DATA_VOLUME, Absent
from timeline import log, sleep, wait_for

FIFREEZE, FITHAW = 0xC0045877, 0xC0045878  # linux/fs.h
TCP_REPAIR = 19  # linux/tcp.h
BLOCK = 4096  # Bytes.
FAKETIME = "*/faketime/libfaketimeMT.so.1"  # In /usr/lib.


class Target:
    names = ()
    manners = ()
    instant = ()  # The manners that take no time.
    on_a_node = True  # On one of the primary's, which the plan chooses.
    destroys_data = False

    def __init__(self, name, cluster, application, machine, random):
        self.name = name
        self.cluster = cluster
        self.application = application
        self.machine = machine  # None unless `on_a_node`, or `cluster` is the replica.
        self.random = random
        self.involved = {machine.node} if machine else set()  # The nodes that Skep may blame.


@contextlib.contextmanager
def signaled(pids, first, last=None):
    """Sends `first` now and `last` at the end, never to a later process with the same ID."""
    handles = []
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            handles.append(os.pidfd_open(pid))
    if not handles:
        raise Absent("the process is not running")

    def send(number):
        for handle in handles:
            with contextlib.suppress(ProcessLookupError):
                signal.pidfd_send_signal(handle, number)

    try:
        send(first)
        yield
    finally:
        if last:
            send(last)
        for handle in handles:
            os.close(handle)


def pids_named(machine, name):
    return [pid for pid, each in machine.processes().items() if each == name]


class Process(Target):
    # MariaDB is listed more than once, to be chosen more often.
    names = 4 * ("mariadbd",) + (
        "skep-agent",
        "skep-backup",
        "haproxy",
        "dockerd",
        "containerd",
        "containerd-shim",
        "docker-proxy",
        "consul",
        "restic",
        "sshd",
        "systemd-journal",
        "dbus-daemon",
    )
    manners = ("killed", "crashing", "frozen", "slow", "flapping")
    instant = ("killed",)

    def _pids(self):
        """Waits a little, because some processes run only now and then."""
        name = self.name.removeprefix("replica's ")
        return wait_for(lambda: pids_named(self.machine, name), 15, interval=0.1)

    def killed(self):
        return signaled(self._pids(), signal.SIGKILL)

    def frozen(self):
        return signaled(self._pids(), signal.SIGSTOP, signal.SIGCONT)


class ReplicaProcess(Process):
    names = 3 * ("replica's mariadbd",) + ("replica's skep-agent",)
    on_a_node = False


@contextlib.contextmanager
def without_power(cluster, machines):
    # Otherwise the shared kernel would close each connection politely.
    for machine in machines:
        with contextlib.suppress(Absent):
            machine.run_in_network("ip", "link", "set", "host0", "down")
    for machine in machines:
        cluster.run("local", "cut", machine.name)
    try:
        yield
    finally:
        # An operation may have destroyed one, which `local start` would create again.
        for machine in set(machines) & set(cluster.machines()):
            cluster.skep("local", "start", machine.name)


class Host(Target):
    names = ("machine",)
    manners = ("killed", "frozen", "slow", "flapping", "readdressed")

    def killed(self):
        return without_power(self.cluster, [self.machine])

    @contextlib.contextmanager
    def readdressed(self):
        """It boots with another address, as after a new DHCP lease, and later with its own."""
        lease = "/etc/systemd/network/05-lease.network"
        address = self.machine.address.rpartition(".")[0] + ".77/24"
        self.machine.path(lease).write_text(f"[Match]\nName=host0\n[Network]\nAddress={address}\n")
        with self.killed():
            pass
        try:
            yield
        finally:
            with contextlib.suppress(Absent):
                self.machine.path(lease).unlink(missing_ok=True)
                with self.killed():
                    pass

    @contextlib.contextmanager
    def frozen(self):
        self._set_frozen(1)
        try:
            yield
        finally:
            with contextlib.suppress(Absent):
                self._set_frozen(0)

    def _set_frozen(self, value):
        try:
            (self.machine.cgroup / "cgroup.freeze").write_text(f"{value}\n")
        except FileNotFoundError as error:
            raise Absent(f"{self.machine.name} is not running") from error


class ReplicaHost(Host):
    names = ("replica's machine",)
    on_a_node = False


class Clock(Target):
    """Machines share the computer's clock, so libfaketime changes it for Skep's programs only."""

    names = ("clock",)
    manners = ("ahead", "behind")
    LIBRARY = "/run/libfaketime.so"

    def ahead(self):
        return self._stepped("+")

    def behind(self):
        return self._stepped("-")

    @contextlib.contextmanager
    def _stepped(self, sign):
        offset = sign + self.random.choice(["3h", "9d", "400d"])
        log("fault", f"it steps by {offset}")
        shutil.copy(next(pathlib.Path("/usr/lib").glob(FAKETIME)), self.machine.path(self.LIBRARY))
        environment = {
            "LD_PRELOAD": self.LIBRARY,
            "FAKETIME": offset,
            "FAKETIME_DONT_FAKE_MONOTONIC": 1,
            "NO_FAKE_STAT": 1,
        }
        settings = "".join(f"Environment={name}={value}\n" for name, value in environment.items())
        # This drop-in applies to all units whose names start with "skep-".
        drop_in = self.machine.path("/run/systemd/system/skep-.service.d/clock.conf")
        drop_in.parent.mkdir(exist_ok=True)
        drop_in.write_text("[Service]\n" + settings)
        self._restart()
        try:
            yield
        finally:
            with contextlib.suppress(Absent):
                drop_in.unlink(missing_ok=True)
                self._restart()

    def _restart(self):
        self.machine.run("systemctl daemon-reload; systemctl try-restart skep-agent skep-backup")


class Site(Target):
    names = ("all machines",)
    manners = ("killed",)
    on_a_node = False

    def killed(self):
        return without_power(self.cluster, self.cluster.machines())


def ports(numbers):
    return [f"meta l4proto {{ tcp, udp }} th {end} {{ {numbers} }}" for end in ("sport", "dport")]


class Link(Target):
    """Some of a node's traffic. The application's own link is left alone: Skep cannot see it."""

    # For each name, nftables expressions. REMOTE stands for the other end's address.
    TRAFFIC = {
        "whole link": ["meta l4proto { tcp, udp }"],
        "link to the other nodes": ["REMOTE != COMPUTER"],
        "link to one node": ["REMOTE PEER"],
        "overlay": ["udp dport 4789"],
        "overlay to one node": ["REMOTE PEER udp dport 4789"],
        "client port": ports(3306),
        "Consul's ports": ports("8300-8302"),
        "swarm's ports": ports("2377, 7946"),
        "link to the repository": ports("REPOSITORY"),
        "link to the coordinator": [
            f"REMOTE COMPUTER tcp dport != {{ {WRITER_PORT}, {READER_PORT}, REPOSITORY }}"
            f" tcp sport != {{ {WRITER_PORT}, {READER_PORT}, REPOSITORY }}"
        ],
    }
    names = tuple(TRAFFIC) + ("overlay", "link to the other nodes")
    manners = ("frozen", "flapping", "one-way", "lossy", "slow", "narrow")

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self._values = self._choose_values()

    def _choose_values(self):
        """Returns what the other words in capitals stand for."""
        others = [each for each in self.cluster.machines() if each.node != self.machine.node]
        peer = self.random.choice(others)
        if "PEER" in self.TRAFFIC[self.name][0]:
            self.involved.add(peer.node)
        return {
            "PEER": peer.address,
            "COMPUTER": self.cluster.own_address,
            "REPOSITORY": str(self.cluster.environment["backup_server_port"]),
        }

    def frozen(self):
        return self._dropping("", "in", "out")

    def one_way(self):
        return self._dropping("", self.random.choice(["in", "out"]))

    def lossy(self):
        percent = self.random.choice([5, 10, 20, 40])
        log("fault", f"{percent} % of the incoming packets are lost")
        return self._dropping(f"numgen random mod 100 < {percent}", "in")

    def slow(self):
        rate = self.random.choice([16, 64, 256])
        log("fault", f"{rate} kB/s get through")
        return self._dropping(f"limit rate over {rate} kbytes/second burst 64 kbytes", "in")

    def narrow(self):
        """Large packets vanish, as they do behind a switch with the wrong MTU."""
        return self._dropping("meta length > 1200", "in")

    @contextlib.contextmanager
    def _dropping(self, condition, *directions):
        commands = ["add table inet chaos"]
        for direction in directions:
            hook, interface, remote = {
                "in": ("prerouting", "iifname", "ip saddr"),
                "out": ("postrouting", "oifname", "ip daddr"),
            }[direction]
            commands.append(
                f"add chain inet chaos {hook} {{ type filter hook {hook} priority raw; }}"
            )
            for match in self.TRAFFIC[self.name]:
                for word, value in {**self._values, "REMOTE": remote}.items():
                    match = match.replace(word, value)
                commands.append(
                    f"add rule inet chaos {hook} {interface} host0 {match} {condition} drop"
                )
        self.machine.run_in_network("nft", "\n".join(commands))
        try:
            yield
        finally:
            # Adding the table first makes this succeed after a reboot.
            with contextlib.suppress(Absent):
                self.machine.run_in_network("nft", "add table inet chaos; delete table inet chaos")


class ProxyPorts(Link):
    """A firewall rule. Skep tries these ports too seldom to see a partial loss on them alone."""

    TRAFFIC = {"proxy's ports": ports(f"{WRITER_PORT}, {READER_PORT}")}
    names = tuple(TRAFFIC)
    manners = ("frozen", "one-way")


class SiteLink(Link):
    """The replica has one machine, so all that the sites exchange passes that machine's filter."""

    TRAFFIC = {"link between the sites": ["REMOTE != SUBNET"]}
    names = tuple(TRAFFIC)
    on_a_node = False

    def _choose_values(self):
        return {"SUBNET": self.cluster.environment["subnet"]}


class Turmoil(Target):
    """Partitions and crashes that overlap, with which Jepsen made Galera lose commits."""

    names = ("cluster",)
    manners = ("partitioned and crashing",)
    on_a_node = False

    @contextlib.contextmanager
    def partitioned_and_crashing(self):
        self.involved.update(NODES)
        ended = threading.Event()
        with concurrent.futures.ThreadPoolExecutor() as threads:
            running = [threads.submit(each, ended) for each in (self._partition, self._crash)]
            try:
                yield
            finally:
                ended.set()
        for each in running:
            each.result()

    def _partition(self, ended):
        while not ended.wait(self.random.uniform(0, 15)):
            machine = self.random.choice(self.cluster.machines())
            name = self.random.choice(["link to the other nodes", "link to one node", "overlay"])
            log("fault", f"{machine.name} loses its {name}")
            link = Link(name, self.cluster, self.application, machine, self.random)
            with contextlib.suppress(Absent), link.frozen():
                ended.wait(self.random.uniform(2, 15))
            log("fault", f"{machine.name} has it back")

    def _crash(self, ended):
        while not ended.wait(self.random.uniform(2, 30)):
            machines = self.cluster.machines()
            victims = self.random.sample(machines, self.random.choice([1, 1, 1, 2, len(machines)]))
            log("fault", f"mariadbd is killed on {', '.join(each.name for each in victims)}")
            with contextlib.suppress(Absent):
                pids = [pid for each in victims for pid in pids_named(each, "mariadbd")]
                with signaled(pids, signal.SIGKILL):
                    pass


class Disk(Target):
    names = ("data volume",)
    manners = ("frozen", "slow", "flapping", "full")

    def _volume(self):
        path = self.machine.path(DATA_VOLUME)
        if not os.path.ismount(path):
            raise Absent("the data volume is not mounted")
        return path

    @contextlib.contextmanager
    def frozen(self):
        descriptor = os.open(self._volume(), os.O_RDONLY)
        try:
            fcntl.ioctl(descriptor, FIFREEZE)
            try:
                yield
            finally:
                fcntl.ioctl(descriptor, FITHAW)
        finally:
            os.close(descriptor)

    @contextlib.contextmanager
    def full(self):
        try:
            with open(self._volume() / "filler", "wb") as filler:
                # btrfs fails one large request although smaller ones would fit.
                for piece in 1 << 28, 1 << 24, 1 << 20, 1 << 16:
                    with contextlib.suppress(OSError):
                        while True:
                            os.posix_fallocate(filler.fileno(), filler.seek(0, os.SEEK_END), piece)
            yield
        finally:
            wait_for(self._remove_filler, 60)

    def _remove_filler(self):
        try:
            (self._volume() / "filler").unlink(missing_ok=True)
            return True
        except (Absent, OSError):
            return self.machine not in self.cluster.machines()


def overwrite_part(path, random):
    """Replaces one block of the file with random bytes, and returns its offset."""
    with open(path, "r+b") as file:
        # Much of a tablespace or a log is unused, and holds only zeros.
        start = file.read(1 << 22)
        used = [at for at in range(0, len(start), BLOCK) if any(start[at : at + BLOCK])]
        offset = file.seek(random.choice(used or [0]))
        file.write(random.randbytes(len(start[offset : offset + BLOCK])))
    return offset


class File(Target):
    """A file is damaged. Its process is then killed, so that it has to read the file again."""

    DATA = DATA_VOLUME + "/data"
    FILES = {
        "table that is only read": (f"{DATA}/app/article.ibd", "mariadbd"),
        "parent table": (f"{DATA}/app/product.ibd", "mariadbd"),
        "any table": (f"{DATA}/app/*.ibd", "mariadbd"),
        "table definition": (f"{DATA}/app/*.frm", "mariadbd"),
        "Skep's table": (f"{DATA}/skep/*.ibd", "mariadbd"),
        "system table": (f"{DATA}/mysql/global_priv.*", "mariadbd"),
        "system tablespace": (f"{DATA}/ibdata1", "mariadbd"),
        "undo log": (f"{DATA}/undo00?", "mariadbd"),
        "redo log": (f"{DATA}/ib_logfile0", "mariadbd"),
        "Aria's log": (f"{DATA}/aria_log*", "mariadbd"),
        "binlog": (f"{DATA}/mysql-bin.*", "mariadbd"),
        "Galera's state": (f"{DATA}/g*state.dat", "mariadbd"),
        "gcache": (f"{DATA}/galera.cache", "mariadbd"),
        "option file": ("/etc/skep/galera/*", "mariadbd"),
        "Galera's certificate": ("/etc/skep/tls/galera/*", "mariadbd"),
        "client certificate": ("/etc/skep/tls/client/*", "mariadbd"),
        "control file": (f"{DATA_VOLUME}/control/*", "mariadbd"),
        "proxy's configuration": ("/var/lib/skep/proxy/*.cfg", "haproxy"),
        "Consul's state": ("/var/lib/skep/consul/*/*", "consul"),
        "swarm's state": ("/var/lib/docker/swarm/**/*", "dockerd"),
        "Docker's state": ("/var/lib/docker/*/*.db", "dockerd"),
        "agent's state": ("/var/lib/skep/*", "skep-agent"),
        "agent's key": ("/etc/skep/keys/*", "skep-agent"),
        "backup configuration": ("/etc/skep/backup.json", "skep-backup"),
    }
    names = tuple(FILES) + ("table that is only read", "any table")
    manners = instant = ("corrupted", "deleted")
    destroys_data = True

    def corrupted(self):
        return self._damaged(lambda path: f"is overwritten at {overwrite_part(path, self.random)}")

    def deleted(self):
        return self._damaged(lambda path: path.unlink() or "is deleted")

    def _damaged(self, damage):
        pattern, owner = self.FILES[self.name]
        root = self.machine.path("/")
        # From here, a symlink could lead to a file of this computer.
        files = [
            each for each in root.glob(pattern[1:]) if each.is_file() and not each.is_symlink()
        ]
        if not files:
            raise Absent(f"there is no {pattern}")
        path = self.random.choice(sorted(files))
        log("fault", f"/{path.relative_to(root)} {damage(path)}")
        pids = pids_named(self.machine, owner)
        return signaled(pids, signal.SIGKILL) if pids else contextlib.nullcontext()


class RepositoryServer(Target):
    names = ("repository's server",)
    manners = ("killed", "frozen", "slow", "flapping", "full")
    on_a_node = False

    def _pid(self):
        address = f"{self.cluster.own_address}:{self.cluster.environment['backup_server_port']}"
        listener = subprocess.check_output(["ss", "-Hltnp", f"src {address}"], text=True)
        return int(listener.split("pid=")[1].split(",")[0]) if "pid=" in listener else None

    def frozen(self):
        return signaled(filter(None, [self._pid()]), signal.SIGSTOP, signal.SIGCONT)

    @contextlib.contextmanager
    def killed(self):
        if not (pid := self._pid()):
            raise Absent("the server is not running")
        command = pathlib.Path(f"/proc/{pid}/cmdline").read_text().split("\0")[:-1]
        try:
            self._stop()
            yield command
        finally:
            self._stop()
            self._start(command)

    @contextlib.contextmanager
    def full(self):
        with self.killed() as command:
            self._start([*command, "--max-size", "1"])
            yield

    def _stop(self):
        while pid := self._pid():
            os.kill(pid, signal.SIGKILL)
            time.sleep(0.1)

    def _start(self, command):
        with open(self.cluster.directory / ".skep/local/backup-server.log", "a") as output:
            subprocess.run(
                ["setsid", "--fork", *command],
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                check=True,
            )


class RepositoryFile(Target):
    FILES = {
        "repository's pack": "data/*/*",
        "repository's snapshot": "snapshots/*",
        "repository's index": "index/*",
    }
    names = tuple(FILES) + ("repository's pack",)
    manners = instant = ("corrupted", "deleted")
    on_a_node = False

    def corrupted(self):
        return self._damaged(lambda path: overwrite_part(path, self.random))

    def deleted(self):
        return self._damaged(pathlib.Path.unlink)

    def _damaged(self, damage):
        """Hits a run of files that were written one after the other, as a failing disk would.

        Binlogs are uploaded a second time after five minutes, so only a long run loses both copies.
        """
        files = (self.cluster.directory / "backups").glob(self.FILES[self.name])
        files = sorted(files, key=lambda path: path.stat().st_mtime)
        first = self.random.randrange(len(files))
        chosen = files[first : first + self.random.choice([1, 4, 16, 256])]
        for path in chosen:
            damage(path)
        log("fault", f"{len(chosen)} of {len(files)} files are hit, from number {first + 1}")
        return contextlib.nullcontext()


class Coordinator(Target):
    names = ("service",)
    manners = ("killed", "frozen", "flapping", "skewed")
    on_a_node = False

    @contextlib.contextmanager
    def killed(self):
        self.cluster.service.stop(signal.SIGKILL)
        try:
            yield
        finally:
            self.cluster.service.start()

    def frozen(self):
        return signaled([self.cluster.service.process.pid], signal.SIGSTOP, signal.SIGCONT)

    @contextlib.contextmanager
    def skewed(self):
        offset = self.random.randint(-3600, 3600)
        log("fault", f"its clock is off by {offset} s")
        self.cluster.service.set_clock_offset(offset)
        try:
            yield
        finally:
            self.cluster.service.set_clock_offset(0)


class Session(Target):
    """Another program with the application's account, which stops in the middle of its work."""

    # The statements, and the port of the node's proxy to which they go.
    WORK = {
        "transaction": (WRITER_PORT, ["BEGIN", "UPDATE customer SET spent = spent WHERE id <= 16"]),
        "locking read": (
            WRITER_PORT,
            ["BEGIN", f"SELECT * FROM customer WHERE id = {CUSTOMERS} FOR UPDATE"],
        ),
        "table lock": (WRITER_PORT, ["LOCK TABLES purchase READ"]),
        "write lock": (WRITER_PORT, ["LOCK TABLES product WRITE"]),
        "write lock on a reader": (READER_PORT, ["LOCK TABLES article WRITE"]),
        "table lock on a reader": (READER_PORT, ["LOCK TABLES purchase READ"]),
        "transaction on a reader": (READER_PORT, ["BEGIN", "SELECT * FROM customer FOR UPDATE"]),
        "snapshot": (WRITER_PORT, ["BEGIN", "SELECT COUNT(*) FROM purchase JOIN stock USING (id)"]),
    }
    names = tuple(WORK)
    manners = ("frozen", "flapping", "killed", "stranded", "leaking")

    def _begin(self):
        port, statements = self.WORK[self.name]
        try:
            connection = self.application.connect(port, [self.machine.address])
            execute(connection, "SET SESSION TRANSACTION READ WRITE")  # Even on a reader.
            for statement in statements:
                execute(connection, statement)
            ((server, number),) = execute(connection, "SELECT @@wsrep_node_name, CONNECTION_ID()")
        except pymysql.Error as error:
            raise Absent(f"the session cannot begin: {error}") from error
        log("fault", f"it is session {number} on {server}")
        self.involved.add(server.partition("-")[0])
        return connection

    @contextlib.contextmanager
    def frozen(self):
        connection = self._begin()
        try:
            yield
        finally:
            discard(connection)

    @contextlib.contextmanager
    def stranded(self):
        """The node whose proxy it uses loses power."""
        with self.frozen(), without_power(self.cluster, [self.machine]):
            yield

    @contextlib.contextmanager
    def leaking(self):
        """It keeps opening connections, and neither uses nor closes them."""
        port, _ = self.WORK[self.name]
        connections, ended = [], threading.Event()

        def leak():
            while not ended.wait(0.01):
                try:
                    connections.append(self.application.connect(port, [self.machine.address]))
                except pymysql.Error:
                    ended.wait(0.5)

        self.involved.update(NODES)  # A full member passes its new clients on.
        thread = threading.Thread(target=leak, daemon=True)
        thread.start()
        try:
            yield
        finally:
            ended.set()
            thread.join()
            log("fault", f"it has leaked {len(connections)} connections")
            for connection in connections:
                discard(connection)

    def killed(self):
        """Its machine loses power. A socket in repair mode closes without sending anything."""
        connection = self._begin()
        sleep(1)  # Until the last answer is acknowledged. Sent again, it would get a reset.
        connection._sock.setsockopt(socket.IPPROTO_TCP, TCP_REPAIR, 1)
        connection._rfile.close()
        connection._sock.close()
        return contextlib.nullcontext()
