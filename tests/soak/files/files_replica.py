"""One replica's directory, as file tools and hooks reach it."""

import json
import os
import signal
import subprocess
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any, Iterator

from files_journal import Files
from machines import Machine
from process import Stuck


class Replica:
    def __init__(self, machine: Machine) -> None:
        self.machine = machine
        self.name = machine.name
        self.online = True
        self.daemon: subprocess.Popen[bytes] | None = None  # `strata watch`, or the cluster's service
        self.unrecorded: dict[str, str] = {}  # who has saved which path since the last command

    def must(self, *command: str, stdin: int = subprocess.DEVNULL) -> str:
        answer = self.machine.run(*command, stdin=stdin)
        if answer.status != 0:
            raise Stuck(f"`{' '.join(command)}` on {self.name}: exit {answer.status}: {answer.out}{answer.err}")
        return answer.out

    def ask(self, *args: str) -> Any:
        self.unrecorded.clear()
        return self.machine.ask(*args, "--wait", "150s")

    def hook(self, event: str, call: dict[str, object]) -> None:
        reader, writer = os.pipe()
        os.write(writer, json.dumps({"cwd": str(self.machine.root), **call}).encode())
        os.close(writer)
        self.must("strata", "hook", event, "--client", "openclaw", stdin=reader)
        os.close(reader)

    def start_daemon(self, *args: str) -> None:
        self.daemon = self.machine.start("strata", *args)

    def kill_daemon(self) -> None:
        assert self.daemon
        if self.daemon.poll() is not None:
            raise Stuck(f"{self.daemon.args!r} on {self.name} ended with {self.daemon.returncode}")
        self.daemon.kill()
        self.daemon.wait()
        self.daemon = None

    @contextmanager
    def paused(self) -> Iterator[None]:
        """Stops the daemon wherever it is, so that the journal knows which text a save has replaced."""
        if self.daemon:
            os.kill(self.daemon.pid, signal.SIGSTOP)
            os.waitid(os.P_PID, self.daemon.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)
        try:
            yield
        finally:
            if self.daemon:
                os.kill(self.daemon.pid, signal.SIGCONT)

    def read(self, path: str) -> str | None:
        with suppress(FileNotFoundError):
            return (self.machine.root / path).read_text()
        return None

    def write(self, path: str, text: str, by_rename: bool = False) -> None:
        file = self.machine.root / path
        file.parent.mkdir(parents=True, exist_ok=True)
        if by_rename:
            draft = self.machine.root.with_name("draft")
            draft.write_text(text)
            draft.replace(file)
        else:
            file.write_text(text)

    def remove(self, path: str, new_path: str | None) -> None:
        file = self.machine.root / path
        if new_path:
            target = self.machine.root / new_path
            target.parent.mkdir(parents=True, exist_ok=True)
            file.rename(target)
        else:
            file.unlink()

    def files(self) -> Files:
        """Without the files of Git and of Strata itself."""
        found = {}
        for folder, folders, names in os.walk(self.machine.root):
            folders[:] = set(folders) - {".git", ".strata"}
            for name in names:
                path = str(Path(folder, name).relative_to(self.machine.root))
                text = None if ".strata" in name else self.read(path)
                if text is not None:
                    found[path] = text
        return found
