"""One round: a quiet period, the faults of its plan, the wait until it heals, and the checks."""

import collections
import concurrent.futures
import dataclasses
import json
import random
import time
import typing

import pymysql

import anomalies
import checks
from application import BROKEN_SUMS, CLIENTS
from checks import MAX_BAD_SECONDS
from cluster import NODES, CommandFailed
from fixes import apply_fix, first_fix
from inventory import AFTER_IMPORT
from live_import import LiveImport
from machine import Absent
from manners import inflict
from operations import SWITCH, RunningCommand, RunningSwitch
from plan import ROLES
from replica import PORTS, REPLICA
from side_work import SideWork
from timeline import log, parse_time, sleep, wait_for, write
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
REPLICA_STEADY_PERIOD = 10
CATCH_UP_TIME = 60  # For a replica that follows, while the application is paused.

# The first fix for these is the advice to bring the other site back.
WAITING_FOR_REPLICA = {"PrimaryUnconfirmed", "ReplicaSourceUnreachable"}


@dataclasses.dataclass
class Outcome:
    passed: int = 0
    failures: list = dataclasses.field(default_factory=list)
    faults: int = 0  # How many have hit their target on the primary.
    healed_by: typing.Optional[str] = None  # "itself" or "the first fix".
    report_delays: list = dataclasses.field(default_factory=list)  # For each harm, in seconds.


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


def is_work_in_progress(cluster):
    try:
        status = cluster.json("status", timeout=20)
    except CommandFailed:
        return False
    is_operation_running = (status["operation"] or {}).get("state") == "running"
    return is_operation_running or any(node["transfer"] for node in status["nodes"])


def delete_set_aside_data(cluster):
    for copy in cluster.json("set-aside", "list")["copies"]:
        log("operator", f"deletes {copy['name']} on {copy['node']}")
        phrase = f"delete {copy['name']}"
        cluster.skep("set-aside", "delete", copy["node"], copy["name"], "--confirm", phrase)


class Round:
    def __init__(self, installation, plan):
        self.installation = installation
        self.cluster = installation.cluster
        self.application = installation.application
        self.watcher = installation.watcher
        self.replica = installation.replica
        self.plan = plan
        self.random = random.Random(f"details of {plan.seed}")
        self.outcome = Outcome()
        self.involved = set()  # The nodes of the faults.
        self.command = None
        self.side_work = None
        self.live_import = None
        self.last_trouble = time.time()
        self.disturbed_at = None
        self.has_history_changed = False  # The primary's, by a fix.
        self.has_fixed_replica = False

    def run(self):
        if self.plan.damages_repository:
            self.read_repository_every_minute()
        sleep(self.installation.quiet_since + QUIET_PERIOD - time.time())
        self.check_silence()
        if self.plan.source:
            self.live_import = LiveImport(self.plan.source, self.cluster, self.fork())
            # A comparison is an operation, and would keep the plan's from starting.
            self.live_import.start(compares=not self.plan.operation)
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
        follows = has_healed and self.replica is not None and self.check_replica_follows()
        if self.plan.hits_only_replica:
            self.check_primary_was_spared()
        if has_healed and self.live_import:
            self.expect("(i) the import ends with the source's rows", *self.live_import.finish())
        if has_healed:
            self.dismiss_notices(of_replica=follows)
            self.check_data()
        # A warning may linger after several faults, while the database works again.
        is_readable = has_healed or self.can_read_everything()
        if is_readable:
            self.check_history()
        if self.plan.damages_repository or (has_healed and self.plan.restores):
            self.check_restore()
        if self.replica:
            # Whatever else has happened, a replica that says nothing must have the primary's data.
            if follows or (is_readable and not self.replica.watcher.problems):
                self.check_replica_data()
            self.check_replica_refuses_writes(is_serving=follows)
        if has_healed:
            self.check_leftovers()
        self.installation.is_sound &= has_healed and not self.plan.damages_repository

    def close(self):
        if self.live_import:
            self.live_import.close()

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
        self.disturbed_at = time.time()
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
            self.command = self.start_operation(machines[plan.operation_role].node)
            self.command.wait_for_random_step()
        elif plan.side_work:
            sleep(self.random.uniform(2, 10))
        # Further faults strike while the first lasts, or while the cluster recovers from it.
        delays = [0] + [self.random.uniform(0, 20) for _ in plan.faults[1:]]
        with concurrent.futures.ThreadPoolExecutor() as threads:
            on_replica = threads.submit(self.strike_replica, self.fork())
            self.outcome.faults = sum(threads.map(self.strike, plan.faults, targets, delays))
            on_replica.result()
        if not plan.faults and not plan.replica_fault and plan.operation != SWITCH:
            sleep(ROUND_WITHOUT_FAULT)
        self.involved = set().union(*(target.involved for target in targets))
        if self.side_work:
            self.side_work.stop()
        if self.live_import:
            self.live_import.stop_comparing()

    def start_operation(self, node):
        if self.plan.operation == SWITCH:
            return RunningSwitch(self.cluster, self.replica, self.application, self.fork())
        return RunningCommand(self.cluster, self.plan.operation, node, self.fork())

    @property
    def switch_period(self):
        return self.command.period if self.plan.operation == SWITCH else None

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

    def strike_replica(self, choices):
        if fault := self.plan.replica_fault:
            delay = choices.uniform(0, 20) if self.plan.faults else 0
            cluster, machine = self.replica.cluster, self.replica.machine
            target = fault.kind(fault.name, cluster, self.application, machine, choices)
            self.strike(fault, target, delay)

    # (c) In quiet periods Skep raises nothing.

    def check_silence(self):
        since = self.installation.quiet_since
        watchers = {"": self.watcher}
        if self.replica:
            watchers[f"{REPLICA}: "] = self.replica.watcher
        raised = {
            (site, each.reason, each.node): site + each.text
            for site, watcher in watchers.items()
            for each in watcher.reports
            if each.at > since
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
        elif problems := self.watcher.open_problems():
            self.fix_primary(problems[0])
            if self.wait_until_healed():
                self.outcome.healed_by = "the first fix"
        if self.outcome.healed_by:
            seconds = max(self.last_trouble - began, 0)
            self.expect(f"(d) it heals by {self.outcome.healed_by}, after {seconds:.0f} s")
        elif self.outcome.faults <= 1:
            self.expect("(d) it heals", *self.troubles() or ["it does not stay well"])
        else:
            log("suite", f"it has not healed after several faults: {self.troubles()}")
        # Only a switch needs the replica.
        needs_replica = self.plan.operation == SWITCH
        if self.command and not (self.plan.faults or (needs_replica and self.plan.replica_fault)):
            self.expect("the command succeeds without a fault", self.command.failure)
        return self.outcome.healed_by is not None

    def fix_primary(self, problem):
        if problem["reason"] in WAITING_FOR_REPLICA and self.fix_replica():
            return
        fix = first_fix(self.cluster, problem)
        self.has_history_changed |= checks.changes_history(fix)
        apply_fix(self.cluster, fix)

    def can_read_everything(self):
        """Damage that no client has met shows only now, and Skep gets its time for that too."""
        try:
            rows = [row for machine in self.cluster.machines() for row in checksum_tables(machine)]
        except pymysql.Error:
            return False
        return all(checksum is not None for _, checksum in rows)

    def wait_until_healed(self):
        def is_improving():
            return self.watcher.has_only_lingering_problems() or is_work_in_progress(self.cluster)

        return self.wait_until_well(self.troubles, is_improving, STEADY_PERIOD)

    def wait_until_well(self, troubles, is_improving, steady_period):
        began = last_progress = self.last_trouble = time.time()
        while time.time() - self.last_trouble < steady_period:
            sleep(2)
            now = time.time()
            if not troubles():
                continue
            self.last_trouble = now
            if is_improving():
                last_progress = now
            if now - last_progress > PATIENCE or now - began > MAX_PATIENCE:
                return False
        return True

    def troubles(self):
        """Returns what is not as it was before the round, by Skep's account or the clients'."""
        troubles = [describe(problem) for problem in self.watcher.open_problems()]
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

    def dismiss_notices(self, of_replica):
        """Deletes the data that was set aside, so that the next round has its space."""
        delete_set_aside_data(self.cluster)
        if of_replica:
            delete_set_aside_data(self.replica.cluster)
            wait_for(lambda: self.replica.watcher.problems == [], 30)
        wait_for(lambda: self.watcher.problems == [], 30)
        self.installation.quiet_since = time.time()

    # (b) If clients were clearly harmed for a minute, Skep has said so.

    def check_harm_was_reported(self):
        setbacks = self.application.setbacks(since=self.installation.judged_until)
        self.installation.judged_until = time.time()
        # The side work's sessions, and those that an operation disturbs, can be on any node.
        involved = set(NODES) if self.plan.side_work or self.plan.operation else self.involved
        if involved and self.plan.replica_fault:
            involved = involved | {REPLICA}  # After a full outage, the primary waits for it.
        for group, count in CLIENTS.items():
            errors = collections.Counter(each.error for each in setbacks if each.group == group)
            if seconds := len(checks.bad_seconds(setbacks, group, count)):
                common = "; ".join(f"{n} x {text or 'slow'}" for text, n in errors.most_common(3))
                log("clients", f"{group} had {seconds} bad seconds: {common}")
        setbacks = checks.without_planned_refusals(setbacks, self.switch_period)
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
        leftovers = self.installation.take_inventory() - self.installation.inventory
        if self.live_import:
            leftovers = {item for item in leftovers if not AFTER_IMPORT.match(item)}

        def are_gone():
            leftovers.intersection_update(self.installation.take_inventory())
            return not leftovers

        if leftovers:
            wait_for(are_gone, CLEANUP_TIME, interval=3)
        self.installation.inventory |= leftovers  # Each is reported once.
        crashes, self.cluster.service.crashes = self.cluster.service.crashes, 0
        if self.replica:
            service = self.replica.cluster.service
            crashes, service.crashes = crashes + service.crashes, 0
        self.expect(
            "(f) nothing is left behind", *sorted(leftovers), crashes and "a service has crashed"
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

    # (h) The replica follows again and has the primary's data, or says what to do about it.

    def check_replica_follows(self):
        """Returns whether it does. The primary has healed, so it must after any faults."""
        began = time.time()
        follows = self.wait_until_replica_follows()
        if not follows and self.fix_replica():
            follows = self.wait_until_replica_follows()
        self.installation.is_sound &= follows
        if not follows:
            fixed = self.has_fixed_replica
            cause = "its first fix has not helped" if fixed else "its `skep why` says nothing"
            return self.expect("(h) the replica follows", cause, *self.replica_troubles())
        means = "the first fix" if self.has_fixed_replica else "itself"
        is_seed_needless = self.replica.was_seeded() and not self.has_history_changed
        self.expect(
            f"(h) the replica follows by {means}, after {self.last_trouble - began:.0f} s",
            is_seed_needless and "it needed a seed, although the primary's history is unchanged",
        )
        return True

    def replica_troubles(self):
        return self.replica.troubles(self.side_work.last_step_at if self.side_work else 0)

    def wait_until_replica_follows(self):
        def is_improving():
            return (
                self.replica.watcher.has_only_lingering_problems()
                or is_work_in_progress(self.replica.cluster)
                or self.replica.is_catching_up()
            )

        return self.wait_until_well(self.replica_troubles, is_improving, REPLICA_STEADY_PERIOD)

    def fix_replica(self):
        """Runs the first fix of its `skep why`, once in a round. Returns whether it has."""
        problems = self.replica.watcher.open_problems()
        if self.has_fixed_replica or not problems:
            return False
        self.has_fixed_replica = True
        log("operator", f"turns to {REPLICA}")
        apply_fix(self.replica.cluster, first_fix(self.replica.cluster, problems[0]))
        return True

    def check_primary_was_spared(self):
        setbacks = self.application.setbacks(since=self.disturbed_at)
        bad = {group: len(checks.bad_seconds(setbacks, group, n)) for group, n in CLIENTS.items()}
        self.expect(
            "(h) the replica's fault has not harmed the primary's clients",
            *(f"{group} had {n} bad seconds" for group, n in bad.items() if n > MAX_BAD_SECONDS),
        )

    def check_replica_data(self):
        machine = self.replica.machine

        def differing_tables():
            """Compares with the closest member. Check (a) judges whether the members agree."""
            own = set(checksum_tables(machine))
            others = (set(checksum_tables(each)) for each in self.cluster.machines())
            return min((sorted({table for table, _ in own ^ each}) for each in others), key=len)

        with self.application.paused():
            try:
                is_equal = wait_for(lambda: not differing_tables(), CATCH_UP_TIME)
                objections = self.compare_purchases(machine, "app")
                if not is_equal:
                    objections.append(f"these checksums differ: {differing_tables()}")
            except (Absent, pymysql.Error) as error:
                objections = [f"the data cannot be read: {error}"]
        if any(objections):
            problems = [describe(problem) for problem in self.replica.watcher.problems or []]
            objections += problems or ["its `skep why` says nothing"]
        self.installation.is_sound &= self.expect(
            "(h) the replica has all purchases, and the primary's checksums", *objections
        )

    def check_replica_refuses_writes(self, is_serving):
        accepted, refused = self.replica.stray_client.take()
        switch = self.switch_period
        objections = [
            f"it has accepted one on port {each.port} at {format_time(each.end)}"
            for each in accepted
            if not checks.is_during(each, switch)
        ][:10]
        if switch and switch.end < time.time():
            planned = [each for each in accepted if checks.is_during(each, switch)]
            numbers = checks.purchases_between(self.application.purchases.copy(), planned)
            objections.append(summarize(numbers, "from a time when both sites took writes"))
        if is_serving:
            objections += [f"port {port} has refused none" for port in PORTS if not refused[port]]
        self.expect(f"(h) the replica refuses all {sum(refused.values())} writes", *objections)
