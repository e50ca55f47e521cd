"""The Git remotes of git_soak.py and bench/git_ledger.py: a bare repository, the same through SSH, and one on a real Gitea."""

import importlib
import os
import shutil
import signal
import subprocess
import sys
from contextlib import contextmanager
from pathlib import Path
from typing import Callable, Iterator, NamedTuple

sys.path += [str(Path(__file__).resolve().parents[1] / name) for name in ("runner/merge_queue/forges", "support")]

from sshd import Sshd

GITEA = os.environ.get("STRATA_GITEA") or shutil.which("gitea")


class Remote(NamedTuple):
    url: str
    set_reachable: Callable[[bool], None]
    another: Callable[[str], "Remote"]  # makes a repository with this name, of the same kind
    hook: Path | None = None  # where its pre-receive hook belongs
    ssh_command: str | None = None


def make_bare(link: Path) -> Remote:
    repository = link.with_suffix(".git")

    def set_reachable(is_reachable: bool) -> None:
        if is_reachable:
            link.symlink_to(repository)
        else:
            link.unlink()

    subprocess.run(["git", "init", "-q", "--bare", repository], check=True)
    set_reachable(True)
    return Remote(str(link), set_reachable, lambda name: make_bare(link.with_name(name)), repository / "hooks/pre-receive")


@contextmanager
def bare(home: Path) -> Iterator[Remote]:
    yield make_bare(home / "hub")


@contextmanager
def over_ssh(home: Path) -> Iterator[Remote]:
    """An outage also stops the open connections for good, as a change of network does."""

    def make(name: str) -> Remote:
        local = make_bare(home / name)

        def set_reachable(is_reachable: bool) -> None:
            local.set_reachable(is_reachable)
            if not is_reachable:
                server.signal_connections(signal.SIGSTOP)

        return Remote(f"hub:{local.url}", set_reachable, make, local.hook, server.command)

    with Sshd(home / "sshd") as server:
        yield make("hub")
        print(f"sshd has had {server.logins()} logins for {server.sessions()} sessions")


@contextmanager
def gitea() -> Iterator[Remote]:
    forge = importlib.import_module("gitea_server")  # it has no type annotations
    server = forge.Gitea()

    def set_reachable(is_reachable: bool) -> None:
        with server.lock:
            server.connections_to_drop = 0 if is_reachable else sys.maxsize

    def make(name: str) -> Remote:
        repository = forge.Repository(server, name)
        server.call("PATCH", f"repos/ann/{name}", private=True)
        return Remote(repository.address, set_reachable, make)

    try:
        server.start(GITEA)
        yield make("shop")
    finally:
        server.stop()
