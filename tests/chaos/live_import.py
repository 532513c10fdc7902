"""A live import that goes on during a round, from a server that is being written."""

import contextlib
import subprocess
import threading

import pymysql

from application import execute
from cluster import ROOT, CommandFailed
from timeline import log

SOURCES = ("mariadb", "mysql")
TIMEOUT = 600  # Seconds.
WRITE_INTERVAL = 0.1
# `visit` has no key, so only its rows would show a transaction that is applied twice.
SCHEMA = (
    "CREATE DATABASE imported",
    "CREATE TABLE imported.visit (n INT)",
    "CREATE TABLE imported.note (id INT PRIMARY KEY)",
)
ROWS = "SELECT 'visit', n FROM imported.visit UNION ALL SELECT 'note', id FROM imported.note"


class LiveImport:
    """Its operator resumes when MySQL's position is lost, as the documentation asks."""

    def __init__(self, kind, cluster, random):
        self._kind = kind
        self._cluster = cluster
        self._random = random
        self._objections = []
        self._is_copied = False  # Skep refuses to copy while the source runs DDL.
        self._comparing = threading.Event()
        self._stopping = threading.Event()
        self._threads = []
        self._server = subprocess.Popen(
            [ROOT / "tests/chaos/source", kind],
            cwd=cluster.directory,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            text=True,
        )

    def start(self, compares):
        """Returns once the cluster follows. If it `compares`, that repeats until told to stop."""
        self._url, self._socket, password_file = self._server.stdout.readline().split()
        with self._connect() as source:
            for statement in SCHEMA:
                execute(source, statement)
        self._in_background(self._write)
        log("operator", f"imports from {self._kind}")
        self._import("--from", self._url, "--password-file", password_file)
        self._is_copied = True
        if compares:
            self._comparing.set()
        self._in_background(self._attend)

    def stop_comparing(self):
        self._comparing.clear()

    def finish(self):
        """Cuts over, and drops the database. Returns what has gone wrong."""
        self._stop_threads()
        try:
            self._import("cutover")
        except CommandFailed as error:
            self._objections.append(str(error))
            self._import("abort")
        with self._connect() as source, source.cursor() as cursor:
            cursor.execute(ROWS)
            expected = sorted(cursor.fetchall())
        for machine in self._cluster.machines():
            if (rows := sorted(machine.query(ROWS))) != expected:
                self._objections.append(f"{machine.node} has {len(rows)} of {len(expected)} rows")
        self._cluster.machines()[0].query("DROP DATABASE imported")
        return self._objections

    def close(self):
        self._stop_threads()
        self._server.stdin.close()
        self._server.wait()

    def _connect(self):
        return pymysql.connect(unix_socket=self._socket, user="root", autocommit=True)

    def _import(self, *arguments):
        self._cluster.skep("import", *arguments, timeout=TIMEOUT)

    def _in_background(self, work):
        self._threads.append(threading.Thread(target=work, daemon=True))
        self._threads[-1].start()

    def _stop_threads(self):
        self._stopping.set()
        for thread in self._threads:
            thread.join()

    def _write(self):
        with self._connect() as source:
            number = 0
            while not self._stopping.wait(WRITE_INTERVAL):
                number += 1
                table = self._random.choice(["visit", "visit", "note"])
                execute(source, f"INSERT INTO imported.{table} VALUES ({number})")
                if self._is_copied and number % 200 == 0:
                    execute(source, f"ALTER TABLE imported.note COMMENT '{number}'")

    def _attend(self):
        while not self._stopping.wait(5):
            # A fault may keep any command from working, but none may find a difference.
            with contextlib.suppress(CommandFailed):
                state = (self._cluster.json("status", timeout=20)["import"] or {}).get("state")
                if state == "position_unknown" and self._kind == "mysql":
                    self._run_and_judge("--from", self._url)
                elif state == "following" and self._comparing.is_set():
                    self._run_and_judge("compare")

    def _run_and_judge(self, *arguments):
        result = self._cluster.run("import", *arguments, timeout=TIMEOUT)
        output = " ".join((result.stdout + result.stderr).split())
        log("operator", f"import {arguments[0]} exits with {result.returncode}: {output[-200:]}")
        if "checksums differ" in output:
            self._objections.append(output)
