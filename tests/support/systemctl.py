#!/usr/bin/env python3
"""Stands in for `systemctl --user`: runs a unit's command as systemd does, in $HOME and with a bare environment.

It writes ~/unit.pid and ~/unit.log.
"""
import os
import shlex
import signal
import subprocess
import sys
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


verb = sys.argv[2]
if verb not in ("enable", "disable", "stop", "is-active"):
    sys.exit(1)
elif verb == "enable" and not PID.exists():
    start(Path(sys.argv[-1]))
elif verb == "stop" and PID.exists():
    os.killpg(int(PID.read_text()), signal.SIGTERM)
    PID.unlink()
elif verb == "is-active":
    sys.exit(not PID.exists())
