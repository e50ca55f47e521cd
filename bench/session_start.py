#!/usr/bin/env python3
"""What the hook of `share --clients` adds to the start of a session, beside the hook of `init --agents`.

One machine shares the memory of all projects. The other has cloned 100 of them, and then clones the rest.
The calls take turns, and the figures are medians.
"""
import json
import os
import re
import statistics
import subprocess
import tempfile
import time
from pathlib import Path

from benchmark import as_person, print_table, setting, use_home

NOTES = ["MEMORY.md", *(f"note-{number}.md" for number in range(9))]


def memory_of(project: Path) -> Path:
    return project.parent / ".claude/projects" / re.sub("[^A-Za-z0-9]", "-", str(project)) / "memory"


def clone(home: Path, number: int) -> Path:
    project = home / f"project-{number}"
    subprocess.run(["git", "init", "-q", "--template=", project], check=True)
    subprocess.run(["git", "-C", project, "remote", "add", "origin", f"git@example.invalid:ann/{number}"], check=True)
    return project


def set_up(strata: str, home: Path, project_count: int, notes: list[str]) -> None:
    home.mkdir()
    use_home(home)
    (home / "systemctl").symlink_to("/bin/false")  # so no service starts
    os.environ["PATH"] = f"{home}:{os.environ['PATH']}"

    projects = [clone(home, number) for number in range(project_count)]
    (home / ".claude.json").write_text(json.dumps({"projects": {str(project): {} for project in projects}}))
    for project in projects:
        memory_of(project).mkdir(parents=True)
        for note in notes:
            (memory_of(project) / note).write_text("".join(f"- {project.name}, {note}, line {i}\n" for i in range(10)))
    as_person(home, strata, "share", "--clients", str(home.parent / "hub"), "--yes", "--name", home.name)


def hook_ms(strata: str, hook: str, project: Path, session: int) -> float:
    event = json.dumps({"hook_event_name": "SessionStart", "session_id": f"session-{session}", "cwd": str(project)})
    began = time.perf_counter()
    subprocess.run([strata, "hook", hook], cwd=project, input=event, text=True, stdout=subprocess.DEVNULL, check=True)
    return (time.perf_counter() - began) * 1000


def measure(strata: str, top: Path, project_count: int, round_count: int) -> list[float]:
    use_home(top)
    subprocess.run(["git", "init", "-q", "--bare", top / "hub"], check=True)
    set_up(strata, top / "laptop", project_count + round_count, NOTES)
    set_up(strata, top / "server", project_count, [])
    workspace, known = top / "server/workspace", top / "server/project-0"
    subprocess.run(["git", "init", "-q", workspace], check=True)
    subprocess.run([strata, "-C", workspace, "init", "--quiet"], stdout=subprocess.DEVNULL, check=True)

    rounds = []
    for number in range(round_count):
        new = clone(top / "server", project_count + number)
        rounds.append((hook_ms(strata, "session-start", workspace, number),
                       hook_ms(strata, "link-memory", known, number), hook_ms(strata, "link-memory", new, number)))
        assert sorted(os.listdir(memory_of(new))) == sorted(NOTES), "the new project lacks its memory"
    return [statistics.median(column) for column in zip(*rounds)]


def main() -> None:
    given = setting()
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as temporary:
        times = measure(given.strata, Path(temporary).resolve(), given.size(100, 2), given.size(15, 1))

    hooks = ["`session-start`, in an empty workspace", "`link-memory`, in a known project", "`link-memory`, in a new clone"]
    print_table(["Hook", "Time", "Times as long as `session-start`"],
                ([hook, f"{ms:.1f} ms", f"{ms / times[0]:.2f}"] for hook, ms in zip(hooks, times)))


if __name__ == "__main__":
    main()
