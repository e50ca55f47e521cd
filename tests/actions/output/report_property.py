#!/usr/bin/env python3
"""report_property.py STRATA [FIRST_SEED [COUNT]] - ends runs in random states, and checks what Strata says about them.

For each seed, a random plan is run by a scripted agent, and the run ends in a random way. Then:

  - the report begins with why the run ended, and has each task exactly once, in text, Markdown and JSON;
  - each task that is not done has a cause, and the same state in `report`, `list`, `show` and `status`;
  - `pending` does not say that nothing is pending while only an operator can make progress;
  - following the commands that the report suggests finishes the plan.

The seed fixes the plan and the ending. When a signal arrives also depends on the machine.
"""
import collections
import contextlib
import json
import os
import pty
import random
import re
import shlex
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

STRATA = os.path.abspath(sys.argv[1])
SIGNALS = {"interrupted": signal.SIGINT, "terminal_closed": signal.SIGHUP, "terminated": signal.SIGTERM, "crashed": signal.SIGKILL}
ENDINGS = ["natural", "limit", "budget", *SIGNALS, "natural"]
DEEDS = ["work"] * 4 + ["fail", "break", "guarded", "nothing", "ask"]
ROUNDS_MAX = 40

# An agent does its task's deed once, and later attempts just work. With the deed "hang", it awaits the test's signal.
AGENT = r"""#!/bin/sh
cat >/dev/null
deed=$(cat "$TOP/deed-$STRATA_TASK" 2>/dev/null); rm -f "$TOP/deed-$STRATA_TASK" broken
case $deed in
fail) exit 1 ;;
break) touch broken ;;
guarded) echo "$STRATA_TASK" >"guarded-$STRATA_TASK" ;;
nothing) exec "$STRATA" done "$STRATA_TASK" --no-code >/dev/null ;;
ask) exec "$STRATA" release "$STRATA_TASK" --ask "Which colour?" ;;
hang) touch "$TOP/hangs"; while [ -e "$TOP/hangs" ]; do sleep 0.05; done ;;
esac
echo $$ >>"work-$STRATA_TASK"
echo '{"type":"result","is_error":false,"result":"I wrote a file.","total_cost_usd":1}'
"""


class Project:
    def __init__(self, top):
        self.top, self.dir = top, top / "project"
        self.dir.mkdir()
        self.env = {key: value for key, value in os.environ.items() if not key.startswith(("XDG_", "GIT_", "STRATA_AGENT", "CLAUDE"))}
        self.env.update(HOME=str(top), TOP=str(top), STRATA=STRATA, GIT_CONFIG_NOSYSTEM="1")
        self.agent = top / "agent"
        self.agent.write_text(AGENT)
        self.agent.chmod(0o755)
        (top / ".gitconfig").write_text("[user]\nname = ann\nemail = ann@example.invalid\n")
        self.call(["git", "init", "-qb", "main"])
        self.call(["git", "commit", "-q", "--allow-empty", "-m", "Begin"])
        self.strata("init")
        self.operator("rules", "--land", "main", "--check", "test ! -e broken", "--guard", "guarded-*")

    def call(self, argv, codes=(0,), stdin=subprocess.DEVNULL):
        done = subprocess.run(argv, cwd=self.dir, env=self.env, stdin=stdin, capture_output=True, text=True, timeout=120)
        assert done.returncode in codes, f"{argv}: exit code {done.returncode}\n{done.stdout}{done.stderr}"
        return done.stdout

    def strata(self, *words):
        return self.call([STRATA, *map(str, words)])

    def json(self, *words):
        return json.loads(self.strata(*words, "--json"))["data"]

    def operator(self, *words, codes=(0,)):
        master, terminal = pty.openpty()
        try:
            return self.call([STRATA, *map(str, words)], codes, stdin=terminal)
        finally:
            os.close(master)
            os.close(terminal)

    def run_command(self, *options):
        return [STRATA, "run", "--attempts", "1", *options, "--", str(self.agent)]


def title(task):
    return f"Title{task}x"


def add_plan(project, rng):
    """Task 1 is always ready, so each run starts an agent."""
    count = rng.randint(4, 8)
    project.strata("add", title(1))
    for task in range(2, count + 1):
        options = [word for earlier in range(1, task) if rng.random() < 0.25 for word in ("--after", earlier)]
        options += rng.choice([[]] * 5 + [["--review"], ["--for", "bob"], ["--not-before", "3d"], ["--channel", "later"]])
        project.strata("add", title(task), *options)
        if rng.random() < 0.15:
            project.strata("update", task, "--state", rng.choice(["held", "blocked"]))
    for task in range(1, count + 1):
        (project.top / f"deed-{task}").write_text(rng.choice(DEEDS))
    return range(1, count + 1)


def run_until_signal(project, cause):
    """Task 1 hangs, while a second job goes on with the others."""
    (project.top / "deed-1").write_text("hang")
    run = subprocess.Popen(project.run_command("--jobs", "2"), cwd=project.dir, env=project.env, stdin=subprocess.DEVNULL,
                           stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL,
                           preexec_fn=lambda: [signal.signal(n, signal.SIG_DFL) for n in (signal.SIGINT, signal.SIGHUP)])
    wait_for(lambda: (project.top / "hangs").exists())
    assert project.json("report")["run"]["active"]
    run.send_signal(SIGNALS[cause])
    if cause == "interrupted":
        (project.top / "hangs").unlink()
    run.wait(timeout=120)
    (project.top / "hangs").unlink(missing_ok=True)
    wait_for(lambda: not has_processes(project))
    wait_for(lambda: project.json("status")["tasks"]["claimed"] == 0 and not project.json("landing", "list")["lander_runs"])


def has_processes(project):
    """The clean-up of a killed run goes on, and may remove a worktree between two commands."""
    for environment in Path("/proc").glob("[0-9]*/environ"):
        with contextlib.suppress(OSError):
            if f"TOP={project.top}".encode() in environment.read_bytes().split(b"\0"):
                return True
    return False


def wait_for(condition):
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline, "timed out"
        time.sleep(0.05)


def run_and_end(project, ending):
    """Returns the causes with which the run may have ended."""
    if ending in SIGNALS:
        run_until_signal(project, ending)
        return {ending, "finished"}

    options = {"natural": [], "limit": ["--limit", "2"], "budget": ["--budget", "llm", "--up-to", "1"]}[ending]
    if ending == "budget":
        project.operator("budget", "set", "llm", "2", "USD")
    project.call(project.run_command(*options), codes=(0, 1, 4))
    return {ending, "finished", "stalled", "stopped"}


def meddle(project, rng, tasks):
    """What an operator may do before reading the report."""
    done = [task["seq"] for task in project.json("list", "--all") if task["state"] == "done"]
    landed = [task for task in done if project.json("show", task).get("change")]
    if landed and rng.random() < 0.4:
        project.operator("undo", landed[-1], "--drop", "--alone")
    if rng.random() < 0.3:
        project.operator("pause", "--channel", rng.choice(["later", "default"]))
    if rng.random() < 0.2:
        project.call([STRATA, "cancel", str(rng.choice(tasks))], codes=(0, 3))


def listed(report):
    """Each entry of the report, with its state."""
    entries = [(task, state) for state in ("done", "failed", "cancelled") for task in report[state]["tasks"]]
    return entries + [(task, task["state"]) for group in report.get("causes", []) for task in group["tasks"]]


def check_report(project, tasks, causes):
    report = project.json("report")
    states = {task["seq"]: task["state"] for task in project.json("list", "--all")}
    assert report["run"]["cause"] in causes, report["run"]
    assert sorted((task["seq"], state) for task, state in listed(report)) == sorted(states.items()), (report, states)

    text = project.strata("report")
    assert text.startswith("The run ended") and report["run"]["text"] in text.splitlines()[0], text
    for form in (text, project.strata("report", "--markdown")):
        own_lines = [line for line in form.splitlines() if "Undo " not in line and "Revert " not in line]
        assert all("\n".join(own_lines).count(title(task)) == 1 for task in tasks), form

    for task, state in listed(report):
        shown = project.json("show", task["seq"])
        assert shown["state"] == state
        if state not in ("done", "cancelled"):
            assert shown["diagnosis"]["why"] and shown["diagnosis"]["steps"] == task["steps"], (shown, task)

    counted = re.search(r"^tasks +([^(\n]*)", project.strata("status"), re.M)[1].strip()
    assert sorted(counted.split(", ")) == sorted(f"{n} {state}" for state, n in collections.Counter(states.values()).items()), counted

    needs_you = any(group["needs_you"] for group in report.get("causes", [])) or report["failed"]["count"] > 0
    assert not (needs_you and "nothing is pending" in project.strata("pending")), text


def follow_suggestions(project):
    for _ in range(ROUNDS_MAX):
        report = project.json("report", "--since", "1h")
        stuck = [task for task, state in listed(report) if state not in ("done", "cancelled")]
        if not stuck:
            return

        commands = {task["steps"][0]["command"].replace("AMOUNT", "100") for task in stuck if "blocker" not in task}
        assert commands, f"nothing is suggested: {report}"
        for command in sorted(commands - {"strata run CLIENT"}):
            project.operator(*shlex.split(command)[1:], codes=(0, 1) if command == "strata land" else (0,))
        if "strata run CLIENT" in commands:
            # A run waits through a pause, and a task of the paused channel may become ready.
            limit = ["--limit", "1"] if project.json("status")["pauses"] else []
            project.call(project.run_command(*limit), codes=(0, 1))
    raise AssertionError(f"the plan is not finished: {report}")


def play(seed):
    rng = random.Random(seed)
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as top:
        project = Project(Path(top))
        tasks = add_plan(project, rng)
        causes = run_and_end(project, ENDINGS[seed % len(ENDINGS)])
        meddle(project, rng, tasks)
        check_report(project, tasks, causes)
        follow_suggestions(project)


def main():
    first = int(sys.argv[2]) if len(sys.argv) > 2 else 0
    count = int(sys.argv[3]) if len(sys.argv) > 3 else len(ENDINGS)
    for seed in range(first, first + count):
        print(f"seed {seed}", flush=True)
        play(seed)


if __name__ == "__main__":
    main()
