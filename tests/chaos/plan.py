"""Turns a seed into the plan of one round. Pure.

Faults are combined, not listed: any target meets any of its manners, on any node, for seconds or
minutes, at rest or during any operation.
"""

import random
import typing

import targets
from live_import import SOURCES
from operations import OPERATIONS, SWITCH, Operation

ROLES = ("the writer", "the backup node", "the other reader")
TARGET_WEIGHTS = {
    targets.Link: 24,
    targets.Process: 22,
    targets.File: 18,
    targets.Session: 10,
    targets.Disk: 8,
    targets.Host: 7,
    targets.Turmoil: 7,
    targets.RepositoryFile: 4,
    targets.Clock: 4,
    targets.RepositoryServer: 3,
    targets.Coordinator: 3,
    targets.ProxyPorts: 2,
    targets.Site: 1,
}
REPLICA_TARGET_WEIGHTS = {targets.SiteLink: 4, targets.ReplicaHost: 3, targets.ReplicaProcess: 3}
# What a replica changes about the plan that a seed has without one.
REPLICA_WEIGHTS = {
    (): 68,
    ("drop faults", "hit replica"): 13,
    ("hit replica",): 10,
    ("switch",): 3,
    ("switch", "drop faults"): 3,
    ("switch", "drop faults", "hit replica"): 3,
}
FAULT_COUNT_WEIGHTS = {0: 5, 1: 75, 2: 15, 3: 5}
SIDE_WORK_WEIGHTS = {None: 60, "migrations": 25, "corpus": 15}
OPERATION_SHARE = 0.35
RESTORE_SHARE = 0.3
LONG_FAULT_SHARE = 0.6
SHORT_FAULT, LONG_FAULT = (3, 20), (75, 130)  # Seconds. Only a long one can harm for a minute.


class Fault(typing.NamedTuple):
    kind: type
    name: str
    manner: str
    role: typing.Optional[str]
    seconds: int

    def __str__(self):
        text = self.name + (f" of {self.role}" if self.role else "") + f" {self.manner}"
        return text + (f" for {self.seconds} s" if self.seconds else "")


class Plan(typing.NamedTuple):
    seed: int
    faults: tuple  # Those of the primary.
    operation: typing.Optional[Operation]
    operation_role: str
    side_work: typing.Optional[str]
    restores: bool
    replica_fault: typing.Optional[Fault] = None
    source: typing.Optional[str] = None  # Of a live import.

    @property
    def damages_repository(self):
        return any(fault.kind is targets.RepositoryFile for fault in self.faults)

    @property
    def hits_only_replica(self):
        """Nothing in the round has a right to disturb the primary's clients."""
        return bool(self.replica_fault) and not (self.faults or self.operation or self.side_work)

    def __str__(self):
        faults = filter(None, [*self.faults, self.replica_fault])
        text = " and ".join(map(str, faults)) or "no fault"
        if self.operation:
            text += f", during `{self.operation.command}`"
            text += f" of {self.operation_role}" if "NODE" in self.operation.command else ""
            text += " there and back" if self.operation == SWITCH else ""
        text += f", importing from {self.source}" if self.source else ""
        return text + (f", with {self.side_work}" if self.side_work else "")


def choose(choices, weights):
    return choices.choices(list(weights), weights.values())[0]


def make_fault(choices, role, weights=TARGET_WEIGHTS):
    kind = choose(choices, weights)
    manner = choices.choice(kind.manners)
    seconds = choices.randint(*(LONG_FAULT if choices.random() < LONG_FAULT_SHARE else SHORT_FAULT))
    return Fault(
        kind=kind,
        name=choices.choice(kind.names),
        manner=manner,
        role=role if kind.on_a_node else None,
        seconds=0 if manner in kind.instant else seconds,
    )


def is_fair(plan):
    """A majority keeps its data, and the faults do not get in each other's way."""
    losing_data = {fault.role for fault in plan.faults if fault.kind.destroys_data}
    if plan.operation and plan.operation.discards_data:
        losing_data.add(plan.operation_role)
    kinds = [fault.kind for fault in plan.faults]
    shared_targets = [kind for kind in kinds if not kind.on_a_node]
    hits_all_nodes = targets.Site in kinds or targets.Turmoil in kinds
    is_alone_if_needed = len(kinds) == 1 or not hits_all_nodes
    return len(losing_data) <= 1 and len(shared_targets) <= 1 and is_alone_if_needed


def make_plan(seed, has_replica=True, imports=False):
    """A paired cluster cannot import."""
    plan = make_plan_of_primary(seed)
    if imports:
        return plan._replace(source=random.Random(f"source of {seed}").choice(SOURCES))
    return add_replica(plan) if has_replica else plan


def add_replica(plan):
    """It has its own generator, so that most rounds can be repeated without a replica."""
    choices = random.Random(f"replica of {plan.seed}")
    changes = choose(choices, REPLICA_WEIGHTS)
    if "drop faults" in changes:
        plan = plan._replace(faults=())
    if "hit replica" in changes:
        plan = plan._replace(replica_fault=make_fault(choices, None, REPLICA_TARGET_WEIGHTS))
    if "switch" in changes:
        # A test file may create a sequence, and Skep is right to refuse a switch then.
        side_work = None if plan.side_work == "corpus" else plan.side_work
        plan = plan._replace(operation=SWITCH, side_work=side_work)
    return plan


def make_plan_of_primary(seed):
    choices = random.Random(seed)
    while True:
        roles = choices.sample(ROLES, choose(choices, FAULT_COUNT_WEIGHTS))
        plan = Plan(
            seed=seed,
            faults=tuple(make_fault(choices, role) for role in roles),
            operation=choices.choice(OPERATIONS) if choices.random() < OPERATION_SHARE else None,
            operation_role=choices.choice(ROLES),
            side_work=choose(choices, SIDE_WORK_WEIGHTS),
            restores=choices.random() < RESTORE_SHARE,
        )
        if is_fair(plan):
            return plan
