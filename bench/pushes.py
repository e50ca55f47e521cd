"""Counts the pushes and fetches of eight jobs on two clones, with ten-minute tasks and the ledger on their Git remote.

The clock is simulated, and runs at its real speed while a clone talks to the ledger. The tasks end at
different times, so they share no pushes.
"""
import fcntl
import os
import shutil
import subprocess
import tempfile
import time
from pathlib import Path

from benchmark import as_person, print_table, setting, use_home

JOBS = 8
TASK_SECONDS = 600
PUSHES_PER_MINUTE_MAX = 6

# The first task of each job is partly done when the count begins.
AGENT = """
read began <"$TOP/now"
touch "$TOP/began-$STRATA_TASK"
end=$((STRATA_TASK <= 8 ? STRATA_TASK * 70 - 40 : began + 600))
while read now <"$TOP/now" && [ "$now" -lt "$end" ]; do
    [ -z "$CHECKPOINTS" ] || echo "$now" >"$STRATA_CHECKPOINT"
    sleep 0.3
done
echo work >"task-$STRATA_TASK"
"""

# Git drops a push on an old tip before any hook runs. So each connection counts, unless it is for code.
HOOK = '#!/bin/sh\ngrep -q refs/strata/ledger || echo code >>"$TOP/contacts"\n'


def call(where: Path, *words: str) -> str:
    return subprocess.run(words, cwd=where, check=True, capture_output=True, text=True).stdout


def put(path: Path, number: int) -> None:
    path.with_suffix(".new").write_text(f"{number}\n", encoding="utf-8")
    path.with_suffix(".new").replace(path)


def use_clock_of(clone: Path) -> None:
    """Two machines do not boot in the same second, so they renew at different times."""
    os.environ["STRATA_SUSPENDED"] = str(clone.with_suffix(".uptime"))


def make_clones(strata: str, top: Path) -> list[Path]:
    call(top, "git", "init", "--bare", "-b", "main", "hub")
    hook = top / "hub/hooks/pre-receive"
    hook.write_text(HOOK, encoding="utf-8")
    hook.chmod(0o755)

    clones = [top / "a", top / "b"]
    for clone in clones:
        use_clock_of(clone)
        call(top, "git", "clone", "hub", clone.name)
        call(clone, "git", "config", "remote.origin.receivepack", 'echo push >>"$TOP/contacts"; git-receive-pack')
        call(clone, "git", "config", "remote.origin.uploadpack", 'echo fetch >>"$TOP/contacts"; git-upload-pack')
        call(clone, "git", "commit", "--allow-empty", "-m", "begin")
        call(clone, "git", "push", "origin", "HEAD:main")
        call(clone, strata, "init", "--name", clone.name)
        as_person(clone, strata, "rules", "--land", "origin/main", "--check", "true")
        if clone == clones[0]:
            for number in range(4 * JOBS):
                call(clone, strata, "add", f"task {number}")
            as_person(clone, strata, "coordinator", "move", "--to-remote", "origin", "--yes")
    return clones


def uses_ledger(clone: Path) -> bool:
    engine = clone / ".git/strata/strong/git"
    with (engine / "send.lock").open("a") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return True
    return any((engine / "queue").iterdir())


def await_agents(top: Path, count: int) -> None:
    deadline = time.monotonic() + 120
    while len(list(top.glob("began-*"))) < count:
        assert time.monotonic() < deadline, "the agents do not start"
        time.sleep(0.1)


def pass_time(top: Path, clones: list[Path], seconds: int) -> None:
    began = time.monotonic()
    skipped = now = 0
    while now < seconds:
        time.sleep(0.1)
        skipped += not any(map(uses_ledger, clones))
        now = skipped + int(time.monotonic() - began)
        put(top / "passed", skipped)
        put(top / "now", now)


def measure(strata: str, top: Path, seconds: int, checkpoints: bool) -> list[str]:
    use_home(top)
    os.environ.update(TOP=str(top), STRATA_PASSED=str(top / "passed"), CHECKPOINTS="yes" * checkpoints)
    put(top / "now", 0)
    put(top / "b.uptime", 37)
    clones = make_clones(strata, top)
    runs = []
    try:
        for clone in clones:
            use_clock_of(clone)
            runs.append(subprocess.Popen([strata, "run", "--jobs", str(JOBS // 2), "--", "sh", "-c", AGENT],
                                         cwd=clone, stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL))
            await_agents(top, len(runs) * JOBS // 2)
        (top / "contacts").unlink()
        before = int(call(top / "hub", "git", "rev-list", "--count", "refs/strata/ledger"))
        pass_time(top, clones, seconds)
        accepted = int(call(top / "hub", "git", "rev-list", "--count", "refs/strata/ledger")) - before
        contacts = (top / "contacts").read_text(encoding="utf-8").split()
        landed = len(call(top / "hub", "git", "ls-tree", "main").splitlines())
    finally:
        for run in runs:
            run.terminate()
        for run in runs:
            run.wait()
        for clone in clones:  # that ends its background process
            shutil.rmtree(clone, ignore_errors=True)

    pushes = contacts.count("push") - contacts.count("code")
    counts = [pushes, pushes - accepted, contacts.count("code"), contacts.count("fetch")]
    return ["all the time" if checkpoints else "none", str(landed), *(f"{count * 60 / seconds:.1f}" for count in counts)]


def main() -> None:
    given = setting()
    rows = []
    for checkpoints in [True] if given.small else [False, True]:
        with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as top:
            rows.append(measure(str(given.build / "tests/strata_mortal"), Path(top), given.size(TASK_SECONDS, 75), checkpoints))
    print_table(["Checkpoints", "Tasks landed", "Ledger pushes a minute", "Of these, rejected", "Pushes of code", "Fetches"], rows)
    assert given.small or float(rows[0][2]) <= PUSHES_PER_MINUTE_MAX


if __name__ == "__main__":
    main()
