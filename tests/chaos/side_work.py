"""What the application's developers do while it runs: migrations, and SQL that nobody expects."""

import contextlib
import os
import subprocess
import threading
import time

import pymysql

from application import WRITER_PORT, execute
from cluster import ROOT
from timeline import log, wait_for

# A migration adds a table with foreign keys, changes it in some of these ways, and drops it.
CREATE = "CREATE TABLE review (id BIGINT AUTO_INCREMENT PRIMARY KEY, purchase BIGINT, customer INT)"
CHANGES = (
    "ALTER TABLE review ADD FOREIGN KEY (purchase) REFERENCES purchase (id) ON DELETE CASCADE",
    "ALTER TABLE review ADD FOREIGN KEY (customer) REFERENCES customer (id)",
    "INSERT INTO review (purchase, customer) SELECT id, customer FROM purchase LIMIT 500",
    "ALTER TABLE review ADD stars INT NOT NULL DEFAULT 3",
    "ALTER TABLE review ADD FULLTEXT (body), ADD body TEXT",
    "CREATE INDEX by_customer ON review (customer, id)",
    "OPTIMIZE TABLE review",
    "TRUNCATE review",
    "RENAME TABLE review TO old_review, old_review TO review",
    "CREATE OR REPLACE INDEX by_quantity ON stock (quantity)",
    "ANALYZE TABLE purchase",
)
RETIRE = ("RENAME TABLE review TO old_review", "DROP TABLE old_review")
CLEAN_UP = ("DROP TABLE IF EXISTS review, old_review", "DROP DATABASE IF EXISTS test")

# Seconds between two steps. Migrations block writes, so back to back they would be a fault of their
# own. The rest after each is therefore twice as long as it took, within these bounds.
MIN_REST, MAX_REST = 1, 15


class SideWork:
    """Runs "migrations" or "corpus" in the background. Either simply goes on after an error."""

    def __init__(self, kind, cluster, application, random):
        self._cluster = cluster
        self._application = application
        self._random = random
        self.last_step_at = time.time()  # When the latest one ended.
        self._stopping = threading.Event()
        self._step = {"migrations": self._migrate, "corpus": self._send_corpus_file}[kind]
        self._rest = MIN_REST
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def stop(self):
        """Returns at once. The statement in progress may wait for the cluster to heal."""
        self._stopping.set()

    def is_running(self):
        return self._thread.is_alive()

    def _run(self):
        while not self._stopping.wait(self._rest):
            self._step()
            self.last_step_at = time.time()
        wait_for(lambda: self._send(CLEAN_UP) or self._application.is_stopped(), 900, interval=2)

    def _send(self, statements):
        with contextlib.suppress(pymysql.Error):
            with self._application.connect(WRITER_PORT) as connection:
                for statement in statements:
                    execute(connection, statement)
            return True
        return False

    def _migrate(self):
        began = time.monotonic()
        self._send([CLEAN_UP[0], CREATE, *self._random.sample(CHANGES, 4), *RETIRE])
        self._rest = min(max(2 * (time.monotonic() - began), MIN_REST), MAX_REST)

    def _send_corpus_file(self):
        directory = subprocess.check_output([ROOT / "tests/e2e/corpus-files"], text=True).strip()
        result = subprocess.run(
            [ROOT / "tests/e2e/corpus", "--user=app", f"--directory={directory}", "--count=1"]
            + [
                f"--host={self._random.choice(self._application.addresses)}",
                f"--port={WRITER_PORT}",
            ]
            + [f"--ca={self._cluster.ca_file}", f"--seed={self._random.random()}"],
            env=os.environ | {"MYSQL_PWD": self._application.password},
            capture_output=True,
            text=True,
            errors="replace",
        )
        if outcome := result.stdout.partition(" ")[2].strip():
            log("corpus", outcome[:200])
