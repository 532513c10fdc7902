"""Turns a seed into the plan of one round. Pure.

Faults are combined, not listed: any target meets any of its manners, on any node, for seconds or
minutes, at rest or during any operation.
"""

import random
import typing

import targets
from operations import OPERATIONS, Operation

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
    targets.RepositoryServer: 3,
    targets.Coordinator: 3,
    targets.ProxyPorts: 2,
    targets.Site: 1,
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
    faults: tuple
    operation: typing.Optional[Operation]
    operation_role: str
    side_work: typing.Optional[str]
    restores: bool

    @property
    def damages_repository(self):
        return any(fault.kind is targets.RepositoryFile for fault in self.faults)

    def __str__(self):
        text = " and ".join(map(str, self.faults)) or "no fault"
        if self.operation:
            text += f", during `{self.operation.command}`"
            text += f" of {self.operation_role}" if "NODE" in self.operation.command else ""
        return text + (f", with {self.side_work}" if self.side_work else "")


def choose(choices, weights):
    return choices.choices(list(weights), weights.values())[0]


def make_fault(choices, role):
    kind = choose(choices, TARGET_WEIGHTS)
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


def make_plan(seed):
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
