"""Inflicts a manner on a target. Whatever can freeze can also be slow or flap."""

import contextlib
import re
import time

from machine import Absent
from timeline import log, sleep


def inflict(target, manner, seconds):
    """Returns once the fault is undone, as far as it can be. Raises Absent if it has missed."""
    own_way = getattr(target, re.sub("[- ]", "_", manner), None)
    if own_way:
        with own_way():
            sleep(seconds)
    elif manner == "slow":
        repeat(target.frozen, seconds, on=0.9, off=0.1)
    elif manner == "flapping":
        on, off = target.random.randint(2, 9), target.random.randint(2, 8)
        log("fault", f"it stops for {on} s of every {on + off}")
        repeat(target.frozen, seconds, on, off)
    elif manner == "crashing":
        repeat(target.killed, seconds, on=0, off=target.random.randint(5, 20))
    else:
        raise ValueError(f"{target.name} cannot be {manner}")


def repeat(effect, seconds, on, off):
    deadline = time.monotonic() + seconds
    has_hit = False
    while time.monotonic() < deadline:
        with contextlib.suppress(Absent), effect():
            has_hit = True
            sleep(on)
        sleep(off)
    if not has_hit:
        raise Absent("it was never there")
