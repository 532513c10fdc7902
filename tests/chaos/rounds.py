"""One round: a quiet period, the faults of its plan, the wait until it heals, and the checks."""

import collections
import concurrent.futures
import dataclasses
import datetime
import json
import random
import time
import typing

import pymysql

import anomalies
import checks
from application import BROKEN_SUMS, CLIENTS
from cluster import NODES, CommandFailed
from fixes import apply_fix, first_fix
from inventory import take_inventory
from machine import Absent
from manners import inflict
from operations import RunningCommand
from plan import ROLES
from side_work import SideWork
from timeline import log, sleep, wait_for, write
from watcher import describe

# All in seconds.
QUIET_PERIOD = 15
ROUND_WITHOUT_FAULT = 60
# For how long everything must work before the cluster counts as healed. The pools renew all their
# connections in that time, so that a member that has returned gets clients again.
STEADY_PERIOD = 20
PATIENCE = 150  # How long the operator waits while nothing is in progress.
MAX_PATIENCE = 600
CLEANUP_TIME = 120

# These tell of something that is over, and remain until a person has read them.
NOTICES = {"InconsistentDataSetAside", "InterruptedDataSetAside"}
# A member may fail only every other minute, so this remains for minutes after its last failure.
LINGERING = {"MemberFlapping"}


@dataclasses.dataclass
class Outcome:
    passed: int = 0
    failures: list = dataclasses.field(default_factory=list)
    faults: int = 0  # How many have hit their target.
    healed_by: typing.Optional[str] = None  # "itself" or "the first fix".
    report_delays: list = dataclasses.field(default_factory=list)  # For each harm, in seconds.


def parse_time(text):
    return int(datetime.datetime.fromisoformat(text).timestamp())


def format_time(seconds):
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(seconds))


def summarize(numbers, what):
    return f"{len(numbers)} purchases are {what}: {numbers[:10]}" if numbers else ""


def checksum_tables(machine):
    """The checksum is None for a table that cannot be read."""
    names = [name for (name,) in machine.query("SHOW TABLES IN app")]
    # The history's clients do not pause with the application.
    tables = ", ".join(f"app.{name}" for name in names if not name.startswith("history_"))
    return machine.query(f"CHECKSUM TABLE {tables}")


class Round:
    def __init__(self, installation, plan):
        self.installation = installation
        self.cluster = installation.cluster
        self.application = installation.application
        self.watcher = installation.watcher
        self.plan = plan
        self.random = random.Random(f"details of {plan.seed}")
        self.outcome = Outcome()
        self.involved = set()  # The nodes of the faults.
        self.command = None
        self.side_work = None
        self.last_trouble = time.time()

    def run(self):
        if self.plan.damages_repository:
            self.read_repository_every_minute()
        sleep(self.installation.quiet_since + QUIET_PERIOD - time.time())
        self.check_silence()
        self.disturb()
        if self.plan.damages_repository:
            self.wait_for_scheduled_read()
            # What status says must be true before an operator has repaired anything.
            if len(self.plan.faults) == 1 and wait_for(self.has_work_ended, PATIENCE):
                self.check_restore()
        has_healed = self.check_healing()
        if has_healed and not self.can_read_everything():
            has_healed = self.check_healing()
        self.check_harm_was_reported()
        if has_healed:
            self.dismiss_notices()
            self.check_data()
        # A warning may linger after several faults, while the database works again.
        if has_healed or self.can_read_everything():
            self.check_history()
        if self.plan.damages_repository or (has_healed and self.plan.restores):
            self.check_restore()
        if has_healed:
            self.check_leftovers()
        self.installation.is_sound &= has_healed and not self.plan.damages_repository

    def expect(self, description, *objections):
        """Passes unless one of the objections is a text."""
        objections = [text for text in objections if text]
        if objections:
            self.outcome.failures.append(description)
            write("\n".join([f"FAIL  {description}", *(f"      {text}" for text in objections)]))
        else:
            self.outcome.passed += 1
            write(f"ok    {description}")
        return not objections

    # Faults

    def machines_by_role(self):
        status = self.cluster.json("status")
        names = [status["writer"], status["backup"]["node"], *NODES]
        nodes = dict.fromkeys(name.partition("-")[0] for name in names if name)
        machines = {machine.node: machine for machine in self.cluster.machines()}
        return {role: machines[node] for role, node in zip(ROLES, nodes)}

    def disturb(self):
        plan, machines = self.plan, self.machines_by_role()
        targets = [
            fault.kind(
                fault.name, self.cluster, self.application, machines.get(fault.role), self.fork()
            )
            for fault in plan.faults
        ]
        if plan.side_work:
            self.side_work = SideWork(plan.side_work, self.cluster, self.application, self.fork())
        if plan.operation:
            node = machines[plan.operation_role].node
            self.command = RunningCommand(self.cluster, plan.operation, node, self.fork())
            self.command.wait_for_random_step()
        elif plan.side_work:
            sleep(self.random.uniform(2, 10))
        # Further faults strike while the first lasts, or while the cluster recovers from it.
        delays = [0] + [self.random.uniform(0, 20) for _ in plan.faults[1:]]
        with concurrent.futures.ThreadPoolExecutor() as threads:
            self.outcome.faults = sum(threads.map(self.strike, plan.faults, targets, delays))
        if not plan.faults:
            sleep(ROUND_WITHOUT_FAULT)
        self.involved = set().union(*(target.involved for target in targets))
        if self.side_work:
            self.side_work.stop()

    def fork(self):
        """Each thread has its own generator, so that timing does not change the choices."""
        return random.Random(self.random.random())

    def strike(self, fault, target, delay):
        """Returns whether the fault has hit."""
        sleep(delay)
        log("fault", str(fault) + (f" ({target.machine.name})" if target.machine else ""))
        try:
            inflict(target, fault.manner, fault.seconds)
        except Absent as reason:
            log("fault", f"it has missed: {reason}")
            return False
        if fault.seconds:
            log("fault", f"{fault.name}: over")
        return True

    # (c) In quiet periods Skep raises nothing.

    def check_silence(self):
        since = self.installation.quiet_since
        raised = {
            (each.reason, each.node): each.text for each in self.watcher.reports if each.at > since
        }
        self.expect(
            f"(c) nothing is raised in {time.time() - since:.0f} quiet seconds", *raised.values()
        )

    # (d) After one fault the cluster heals, by itself or by the first fix.

    def check_healing(self):
        """Returns whether it has healed. After several faults it need not."""
        began = time.time()
        earlier, self.outcome.healed_by = self.outcome.healed_by, None
        if self.wait_until_healed():
            self.outcome.healed_by = earlier or "itself"
        elif problems := self.open_problems():
            apply_fix(self.cluster, first_fix(self.cluster, problems[0]))
            if self.wait_until_healed():
                self.outcome.healed_by = "the first fix"
        if self.outcome.healed_by:
            seconds = max(self.last_trouble - began, 0)
            self.expect(f"(d) it heals by {self.outcome.healed_by}, after {seconds:.0f} s")
        elif self.outcome.faults <= 1:
            self.expect("(d) it heals", *self.troubles() or ["it does not stay well"])
        else:
            log("suite", f"it has not healed after several faults: {self.troubles()}")
        if self.command and not self.plan.faults:
            self.expect("the command succeeds without a fault", self.command.failure)
        return self.outcome.healed_by is not None

    def can_read_everything(self):
        """Damage that no client has met shows only now, and Skep gets its time for that too."""
        try:
            rows = [row for machine in self.cluster.machines() for row in checksum_tables(machine)]
        except pymysql.Error:
            return False
        return all(checksum is not None for _, checksum in rows)

    def open_problems(self):
        return [each for each in self.watcher.problems or [] if each["reason"] not in NOTICES]

    def wait_until_healed(self):
        began = last_progress = self.last_trouble = time.time()
        while time.time() - self.last_trouble < STEADY_PERIOD:
            sleep(2)
            now = time.time()
            if not self.troubles():
                continue
            self.last_trouble = now
            reasons = {problem["reason"] for problem in self.open_problems()}
            if (reasons and reasons <= LINGERING) or self.is_work_in_progress():
                last_progress = now
            if now - last_progress > PATIENCE or now - began > MAX_PATIENCE:
                return False
        return True

    def troubles(self):
        """Returns what is not as it was before the round, by Skep's account or the clients'."""
        troubles = [describe(problem) for problem in self.open_problems()]
        now = time.time()
        setbacks = self.application.setbacks(since=now - 3)
        for group, count in CLIENTS.items():
            if checks.bad_seconds(setbacks, group, count):
                error = next(each.error for each in reversed(setbacks) if each.group == group)
                troubles.append(f"{group} suffer: {error or 'they are slow'}")
        if not self.has_work_ended():
            troubles.append("the operator's command or the application's side work has not ended")
        try:
            status = self.cluster.json("status", timeout=20)
        except CommandFailed as error:
            return [*troubles, str(error)]
        if status["operation"]:
            troubles.append(f"an operation is unfinished: {status['operation']['title']}")
        if self.side_work and not self.is_side_work_archived(status["backup"]["restorable"]):
            troubles.append("the archive has not reached the end of the side work")
        stages = {node["name"]: node["stage"] for node in status["nodes"]}
        return troubles + [
            f"{node} is {stages[node]}" for node in NODES if stages[node] != "serving"
        ]

    def has_work_ended(self):
        return not any(work and work.is_running() for work in (self.command, self.side_work))

    def is_side_work_archived(self, restorable):
        """Some statements interrupt the archive, and Skep learns that only when it gets there."""
        return bool(restorable) and parse_time(restorable["to"]) >= self.side_work.last_step_at

    def is_work_in_progress(self):
        try:
            status = self.cluster.json("status", timeout=20)
        except CommandFailed:
            return False
        is_operation_running = (status["operation"] or {}).get("state") == "running"
        return is_operation_running or any(node["transfer"] for node in status["nodes"])

    def dismiss_notices(self):
        """Deletes the data that was set aside, so that the next round has its space."""
        for copy in self.cluster.json("set-aside", "list")["copies"]:
            log("operator", f"deletes {copy['name']} on {copy['node']}")
            phrase = f"delete {copy['name']}"
            self.cluster.skep(
                "set-aside", "delete", copy["node"], copy["name"], "--confirm", phrase
            )
        wait_for(lambda: self.watcher.problems == [], 30)
        self.installation.quiet_since = time.time()

    # (b) If clients were clearly harmed for a minute, Skep has said so.

    def check_harm_was_reported(self):
        setbacks = self.application.setbacks(since=self.installation.judged_until)
        self.installation.judged_until = time.time()
        # The side work's sessions, and those that an operation disturbs, can be on any node.
        involved = set(NODES) if self.plan.side_work or self.plan.operation else self.involved
        for group, count in CLIENTS.items():
            errors = collections.Counter(each.error for each in setbacks if each.group == group)
            if seconds := len(checks.bad_seconds(setbacks, group, count)):
                common = "; ".join(f"{n} x {text or 'slow'}" for text, n in errors.most_common(3))
                log("clients", f"{group} had {seconds} bad seconds: {common}")
        for harm in checks.find_harm(setbacks, CLIENTS):
            sleep(harm.end + checks.REPORT_GRACE - time.time())
            report = checks.first_report_of(harm, self.watcher.reports, involved)
            since = time.strftime("%T", time.localtime(harm.start))
            length = harm.end - harm.start
            description = f"(b) the harm to {harm.group} for {length} s from {since} is reported"
            if report:
                self.outcome.report_delays.append(report.at - harm.start)
                self.expect(f"{description} after {report.at - harm.start:.0f} s: {report.reason}")
            else:
                self.expect(description, f"no report names {' or '.join(sorted(involved)) or 'it'}")

    # (a) No acknowledged commit is lost, and the members agree or Skep says that they do not.

    def check_data(self):
        objections, checksums = [], set()
        with self.application.paused():
            for machine in self.cluster.machines():
                try:
                    found = self.compare_purchases(machine, "app")
                    rows = checksum_tables(machine)
                    checksums.add(rows)
                    found += [f"{table} cannot be read" for table, value in rows if value is None]
                except pymysql.Error as error:
                    found = [f"its data cannot be read: {error}"]
                objections += [f"{machine.name}: {text}" for text in found if text]
        if len(checksums) > 1:
            self.installation.is_sound = False
            log("suite", f"the members differ: {checksums}")
            if self.cluster.run("verify", "--data", timeout=600).returncode != 8:
                objections.append("the members differ, and `skep verify --data` does not say so")
        objections += [f"a client has read {text}" for text in set(self.application.wrong_answers)]
        count = len(self.application.purchases)
        self.installation.is_sound &= self.expect(
            f"(a) all members have the {count} purchases", *objections
        )

    def compare_purchases(self, machine, database, before=float("inf")):
        """Returns objections to a copy that should have just what was committed before a time."""
        purchases = self.application.purchases.copy()
        stored = {number for (number,) in machine.query(f"SELECT id FROM {database}.purchase")}
        ((broken_sums,),) = machine.query(BROKEN_SUMS.format(database))
        return [
            summarize(checks.lost_purchases(purchases, stored, before), "lost"),
            summarize(
                checks.impossible_purchases(purchases, stored, before), "there, but should not be"
            ),
            f"{broken_sums} sums are wrong" if broken_sums else "",
        ]

    # (e) A point that Skep calls restorable restores, with the right rows.

    def read_repository_every_minute(self):
        self.cluster.settings["backup"]["verify"] = "every 1m"
        self.cluster.write_config()
        self.cluster.skep("up", "--yes", timeout=600)

    def wait_for_scheduled_read(self):
        """Waits for two, because the first may have begun before the damage."""
        damaged_at, reads = time.time(), set()

        def has_read_twice():
            result = self.cluster.run("-o", "json", "backup", "list")
            if result.returncode == 0 and (read_at := json.loads(result.stdout)["binlogs_read_at"]):
                reads.add(parse_time(read_at))
            return sum(read_at > damaged_at for read_at in reads) >= 2

        if not wait_for(has_read_twice, 240, interval=5):
            log("suite", "the scheduled read has not completed")

    def check_restore(self):
        restorable = self.cluster.json("status")["backup"]["restorable"]
        if not restorable:
            log("suite", "status calls nothing restorable")
            return
        first = max(parse_time(restorable["from"]), int(self.application.created_at) + 1)
        last = max(first, parse_time(restorable["to"]))
        points = [self.random.randint(first, last)]
        if self.plan.damages_repository:
            # The second before a backup needs all the binlogs since the previous one.
            backups = self.cluster.json("backup", "list")["backups"]
            ends = [last, *(parse_time(backup["time"]) - 1 for backup in backups)]
            points += [end for end in ends if first <= end <= last]
        for point in points:
            self.check_restore_to(point, restorable)

    def check_restore_to(self, point, restorable):
        description = f"(e) {format_time(point)} restores, with the right rows"
        try:
            arguments = ["--database", "app", "--as", "restored", "--to-time", format_time(point)]
            self.cluster.skep("restore", *arguments, timeout=900)
        except CommandFailed as error:
            self.installation.is_sound = False
            self.expect(description, f"status calls {restorable} restorable", str(error))
            return
        machine = self.cluster.machines()[0]
        self.expect(description, *self.compare_purchases(machine, "restored", before=point))
        machine.query("DROP DATABASE restored")

    # (f) Nothing is left behind.

    def check_leftovers(self):
        """A backup or a probe is there for a moment. A leftover is there every time."""
        leftovers = take_inventory(self.cluster) - self.installation.inventory

        def are_gone():
            leftovers.intersection_update(take_inventory(self.cluster))
            return not leftovers

        if leftovers:
            wait_for(are_gone, CLEANUP_TIME, interval=3)
        self.installation.inventory |= leftovers  # Each is reported once.
        crashes, self.cluster.service.crashes = self.cluster.service.crashes, 0
        self.expect(
            "(f) nothing is left behind", *sorted(leftovers), crashes and "the service has crashed"
        )

    # (g) In single-writer mode, the writer port has answered as one server would.

    def check_history(self):
        recorder = self.installation.recorder
        if not recorder:
            return
        recorder.write[:] = recorder.read[:] = self.installation.writer_ports()
        history = recorder.take()
        found = history.check()
        log("clients", history.summary(found))
        self.expect(
            "(g) the writer port has behaved like one server",
            *anomalies.explain(found),
            "" if history.has_final_read else "the final read has failed",
            "" if history.acknowledged_writes else "no write was acknowledged",
        )
