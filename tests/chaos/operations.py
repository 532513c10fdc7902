"""What an operator may be doing when a fault strikes."""

import shlex
import threading
import typing

from cluster import CommandFailed
from timeline import log, sleep, wait_for


class Operation(typing.NamedTuple):
    command: str  # NODE stands for a node, and NUMBER for a random number.
    has_steps: bool = True  # It is in `skep operation list`.
    discards_data: bool = False  # That of NODE.


OPERATIONS = (
    Operation("restart NODE"),
    Operation("restart NODE --reboot"),
    Operation("restart"),
    Operation("switchover"),
    Operation("replace NODE --confirm 'replace NODE of vega'", discards_data=True),
    Operation("resync NODE", discards_data=True),
    Operation("eject NODE --for 1m"),
    Operation("rotate passwords"),
    Operation("rotate certificates"),
    Operation("rotate gossip"),
    Operation("rotate agent-keys"),
    Operation("alter app.stock 'MODIFY quantity DECIMAL(NUMBER) NOT NULL'"),
    Operation("up"),
    Operation("backup create", has_steps=False),
    Operation("backup verify", has_steps=False),
    Operation("backup prune", has_steps=False),
    Operation("verify --data", has_steps=False),
)


class RunningCommand:
    """An operation's command, in the background."""

    def __init__(self, cluster, operation, node, random):
        self.failure = None  # Set once the command has ended without success.
        self._cluster = cluster
        self._operation = operation
        self._random = random
        number = random.randint(10, 60)
        if operation.command == "up":
            cluster.settings["galera"] = {"settings": {"long_query_time": number}}
            cluster.write_config()
        command = operation.command.replace("NODE", node).replace("NUMBER", str(number))
        log("operator", f"skep {command}")
        self._thread = threading.Thread(target=self._run, args=shlex.split(command), daemon=True)
        self._thread.start()

    def is_running(self):
        return self._thread.is_alive()

    def wait_for_random_step(self):
        if not self._operation.has_steps:
            sleep(self._random.uniform(0, 5))
            return
        share = self._random.random()
        step = wait_for(lambda: self._step_after(share) or not self.is_running(), 300, interval=0.1)
        if step is not True:
            log("operator", f"the operation is at: {step}")

    def _step_after(self, share):
        """Returns the title of the running step, once that share of the steps has been reached."""
        operation = self._cluster.unfinished_operation()
        steps = operation["steps"] if operation else []
        remaining = steps[int(share * len(steps)) :]
        running = next((step for step in remaining if step["state"] == "running"), None)
        return running and f"{running['title']} {running['machine']}"

    def _run(self, *arguments):
        try:
            self._cluster.skep(*arguments, "--yes", timeout=1200)
            log("operator", "the command has succeeded")
        except CommandFailed as error:
            self.failure = str(error)
            log("operator", " ".join(self.failure.split())[:600])
