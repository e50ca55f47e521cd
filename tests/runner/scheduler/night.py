#!/usr/bin/env python3
"""A scripted night: `strata run` with 8 jobs takes a graph of tasks to its end, while all goes wrong.

    night.py STRATA

Agents meet usage limits, crash, hang, conflict and fail the check. One task is hopeless. `run` itself is killed twice.
STRATA_NIGHT_TASKS sets the number of tasks (200 is the full size), and STRATA_NIGHT_SEED the graph.
"""

import json
import os
import pty
import random
import subprocess
import sys
import tempfile
import time
from collections import Counter
from pathlib import Path

STRATA = os.path.abspath(sys.argv[1])
TASKS = int(os.environ.get("STRATA_NIGHT_TASKS", 40))
SEED = int(os.environ.get("STRATA_NIGHT_SEED", 1))
HOPELESS = TASKS // 2
CHECK = "! ls broken* 2>/dev/null"

# Each mishap happens once to its task. A kill may end an attempt anywhere, so `once` is noted right at the mishap.
AGENT = r"""#!/bin/sh
T=$STRATA_TASK
once() { mkdir "$TOP/mishaps/$1-$T" 2>/dev/null; }
echo $$ $PPID >>"$TOP/pids"

for before in $(cat "$TOP/after/$T"); do
    [ -e "task$before" ] || echo "$T began without $before" >>"$TOP/faults"
done
[ "$T" != "$HOPELESS" ] || exit 1

case $((T % 19)) in
3) once limit && exit 75 ;;
5) once crash && echo half >"task$T" && kill -9 $$ ;;
8) once hang && { sleep 1000 & echo $! >>"$TOP/pids"; wait; } ;;
11) rm -f "broken$T"; once check && touch "broken$T" ;;
13 | 14)
    # Both begin before either has landed, unless a kill or a pause keeps one away.
    pair="pair$((T / 19))"
    touch "$TOP/mishaps/begun-$T"
    for _ in $(seq 100); do
        [ -e "$TOP/mishaps/begun-$((T / 19 * 38 + 27 - T))" ] || { echo waiting; sleep 0.1; }
    done
    grep -qs '^<<<<<<<' "$pair" && once conflict
    { grep -sx '[0-9][0-9]*' "$pair"; echo "$T"; } | sort -u >"$pair.new"
    mv "$pair.new" "$pair"
    ;;
esac

echo "$T" >"task$T"
if [ $((T % 3)) = 0 ]; then
    git add -A && git commit -qm "task $T"
fi
echo "did $T"
"""


def call(*words):
    return subprocess.run(words, check=True, stdout=subprocess.PIPE, text=True).stdout


def data(*words):
    return json.loads(call(STRATA, *words, "--json"))["data"]


def make_repository(top):
    for name in ("mishaps", "after", "work"):
        (top / name).mkdir()
    (top / "agent").write_text(AGENT)
    (top / "agent").chmod(0o755)

    os.chdir(top / "work")
    call("git", "config", "--global", "user.name", "t")
    call("git", "config", "--global", "user.email", "t@example.org")
    call("git", "init", "-q", "-b", "main")
    call(STRATA, "init", "--new")
    call("git", "add", "-A")
    call("git", "commit", "-qm", "start", "--allow-empty")
    _, terminal = pty.openpty()
    subprocess.run([STRATA, "rules", "--land", "main", "--check", CHECK], check=True, stdin=terminal)


def make_plan(top):
    """Each task waits for up to three earlier ones. None waits for the hopeless one, and a pair waits for the same."""
    choices = random.Random(SEED)
    after = []
    for task in range(1, TASKS + 1):
        if task % 19 != 14:
            earlier = [t for t in range(max(1, task - 40), task - 7) if t != HOPELESS]
            after = choices.sample(earlier, min(len(earlier), choices.randint(1, 3)))
        (top / "after" / str(task)).write_text(" ".join(map(str, after)))
        call(STRATA, "add", f"task {task}", *(word for t in after for word in ("--after", str(t))))


def run_night(top, kill_at=None):
    with open(top / "log", "a") as log:
        run = subprocess.Popen([STRATA, "run", "--jobs", "8", "--retry-in", "200ms", "--silence", "8s", "--", top / "agent"],
                               stdout=log, stderr=log)
    while kill_at is not None and run.poll() is None:
        if int(call("git", "rev-list", "--count", "main")) > kill_at:
            run.kill()
        time.sleep(0.1)
    return run.wait()


def is_alive(pid):
    state = subprocess.run(["ps", "-o", "stat=", "-p", pid], stdout=subprocess.PIPE, text=True).stdout.strip()
    return state != "" and not state.startswith("Z")


def check_history():
    others = [t for t in range(1, TASKS + 1) if t != HOPELESS]
    changes = Counter(call("git", "log", "--format=", "--name-only", "main").split())
    subjects = Counter(call("git", "log", "--format=%s", "main").splitlines())
    for task in others:
        assert changes[f"task{task}"] == 1, f"task {task} landed {changes[f'task{task}']} times"
        assert Path(f"task{task}").read_text() == f"{task}\n" and subjects[f"task {task}"] >= 1, task
        assert task % 19 not in (13, 14) or str(task) in Path(f"pair{task // 19}").read_text().split(), task

    for tip in call("git", "reflog", "--format=%H", "main").split():
        assert "broken" not in call("git", "ls-tree", "--name-only", tip), f"main was red at {tip}"


def check_night(top):
    states = {int(t["seq"]): t["state"] for t in data("list", "--all", "--limit", "0") if t["state"] != "done"}
    assert states == {HOPELESS: "failed"}, states
    assert [case["kind"] for case in data("pending")["cases"]] == ["failed"]
    assert not (top / "faults").exists(), (top / "faults").read_text()
    assert "was killed" not in (top / "log").read_text(), "a job has crashed"
    check_history()

    # The tree of the check stays for the next landing, and the trial's note for the next run.
    trees = [line for line in call("git", "worktree", "list").splitlines() if "/strata-landing/" not in line]
    assert len(trees) == 1, trees
    assert call("git", "branch") == "* main\n", call("git", "branch", "-v")
    lasting = ("list-lock", "strata-landing", "trial.passed")
    left = [path for path in top.glob(".local/state/strata/trees/*/*") if path.name not in lasting]
    assert not left, left
    assert not [pid for pid in set((top / "pids").read_text().split()) if is_alive(pid)]
    assert not [line for line in call("ps", "-eo", "args").splitlines() if str(top) in line]

    mishaps = Counter(path.name.split("-")[0] for path in (top / "mishaps").iterdir())
    assert all(mishaps[kind] > 0 for kind in ("limit", "crash", "hang", "check", "conflict")), mishaps
    print(f"{TASKS - 1} tasks landed; mishaps: {dict(mishaps)}")


def main():
    with tempfile.TemporaryDirectory() as name:
        top = Path(name).resolve()
        kept = {key: value for key, value in os.environ.items() if key == "PATH" or key.endswith("SAN_OPTIONS")}
        os.environ.clear()
        os.environ.update(kept, HOME=str(top), TOP=str(top), HOPELESS=str(HOPELESS), GIT_CONFIG_NOSYSTEM="1")
        make_repository(top)
        make_plan(top)
        try:
            assert run_night(top, kill_at=TASKS // 4) == -9
            assert run_night(top, kill_at=TASKS * 2 // 3) == -9
            assert run_night(top) == 1
            check_night(top)
        except AssertionError:
            print((top / "log").read_text())
            raise


main()
