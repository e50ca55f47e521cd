#!/usr/bin/env python3
"""Stands in for `systemctl --user`: runs a unit's command as systemd does, in $HOME and with a bare environment.

It writes ~/unit.pid and ~/unit.log, and restarts nothing.
"""
import os
import shlex
import signal
import subprocess
import sys
import time
from pathlib import Path

HOME = Path.home()
PID = HOME / "unit.pid"


def start(unit: Path) -> None:
    line = unit.read_text().partition("ExecStart=")[2].splitlines()[0]
    argv = shlex.split(line.replace("%%", "%").replace("$$", "$"))
    with (HOME / "unit.log").open("a") as log:
        service = subprocess.Popen(argv, cwd=HOME, env={"HOME": str(HOME)}, start_new_session=True,
                                   stdin=subprocess.DEVNULL, stdout=log, stderr=log)
    PID.write_text(str(service.pid))


def main_pid() -> int:
    """0 if the service has ended. In a container, nobody may collect its exit code."""
    if not PID.exists():
        return 0
    state = subprocess.run(["ps", "-o", "stat=", "-p", PID.read_text()], capture_output=True, text=True).stdout
    return int(PID.read_text()) if state.strip()[:1] not in ("", "Z") else 0


def stop() -> None:
    if pid := main_pid():
        os.killpg(pid, signal.SIGTERM)
    while main_pid():
        time.sleep(0.02)
    PID.unlink(missing_ok=True)


verb = sys.argv[2]
if verb not in ("enable", "disable", "stop", "is-active", "show"):
    sys.exit(1)
elif verb == "enable" and not main_pid():
    start(Path(sys.argv[-1]))
elif verb == "stop":
    stop()
elif verb == "is-active":
    sys.exit(not main_pid())
elif verb == "show":
    print(main_pid())
