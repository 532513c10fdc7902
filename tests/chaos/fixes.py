"""Plays an operator who copies the first fix from `skep why` into a terminal, and agrees to it."""

import os
import pty
import re
import signal
import subprocess
import threading

from cluster import PROGRAM
from timeline import log

TIMEOUT = 600  # Seconds.
PROMPT = re.compile(rb'(?:\[y/N\]|Type "([^"]+)" to continue:) $')


def first_fix(cluster, problem):
    """Returns "" if there is none. A fix that only points to `skep why NODE` is followed."""
    fix = next(iter(problem["fix"]), "")
    if pointer := re.match(r"skep why (\w+)", fix):
        fix = next(iter(cluster.json("why", pointer[1])["fix"]), "")
    return fix


def apply_fix(cluster, fix):
    """Runs the fix as printed, unless it is only advice."""
    log("operator", fix or "there is no fix")
    if not fix.startswith("skep "):
        return
    keyboard, terminal = pty.openpty()
    process = subprocess.Popen(
        ["bash", "-c", fix],
        cwd=cluster.directory,
        env=os.environ | {"PATH": f"{PROGRAM.parent}:{os.environ['PATH']}"},
        stdin=terminal,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        start_new_session=True,
    )
    timer = threading.Timer(TIMEOUT, os.killpg, [process.pid, signal.SIGKILL])
    timer.daemon = True
    timer.start()
    output = b""
    while chunk := process.stdout.read1():
        output += chunk
        if prompt := PROMPT.search(output):
            os.write(keyboard, (prompt[1] or b"y") + b"\n")
    timer.cancel()
    os.close(keyboard)
    os.close(terminal)
    ending = " ".join(output.decode(errors="replace").split())[-400:]
    log("operator", f"it exits with {process.wait()}: {ending}")
