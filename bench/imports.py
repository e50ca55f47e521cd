#!/usr/bin/env python3
"""imports.py - the processor time and memory of importing the same tasks in each format.

    STRATA=build/strata bench/imports.py [COUNT]      default: 10,000

Fails if a format takes more than twice the time of beads, or if twice the tasks take more than twice the memory.
"""
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Callable

STRATA = str(Path(os.environ.get("STRATA", "build/strata")).resolve())
TEXT = "Dig the bed, take out the stones, and rake it. " * 4
RUNS = 3


def before(n: int) -> list[int]:
    return [n - 1] if n % 5 != 1 else []


def beads(n: int) -> object:
    return {"id": f"g-{n}", "title": f"Bed {n}", "description": TEXT, "status": "open", "priority": 1, "issue_type": "task",
            "dependencies": [{"issue_id": f"g-{n}", "depends_on_id": f"g-{m}", "type": "blocks"} for m in before(n)]}


def taskmaster(n: int) -> object:
    return {"id": n, "title": f"Bed {n}", "description": TEXT, "status": "pending", "priority": "high",
            "dependencies": before(n), "subtasks": []}


def prd(n: int) -> object:
    return {"id": f"US-{n}", "title": f"Bed {n}", "description": TEXT, "passes": False, "priority": 1,
            "dependsOn": [f"US-{m}" for m in before(n)]}


def github(n: int) -> object:
    return {"number": n, "title": f"Bed {n}", "body": TEXT, "state": "OPEN", "labels": [{"name": "P1"}],
            "blockedBy": [{"number": m} for m in before(n)]}


def table(n: int) -> str:
    return f'Bed {n},G-{n},"{TEXT}",To Do,High,{"".join(f"G-{m}" for m in before(n))}\n'


def backlog(n: int) -> str:
    return f"---\nid: TASK-{n}\ntitle: Bed {n}\nstatus: To Do\npriority: high\ndependencies: {before(n)}\n---\n{TEXT}\n"


def write_inputs(top: Path, count: int) -> list[Path]:
    numbers = range(1, count + 1)

    def records(make: Callable[[int], object]) -> list[object]:
        return [make(n) for n in numbers]

    texts = {
        "beads": "".join(json.dumps(record) + "\n" for record in records(beads)),
        "taskmaster": json.dumps({"master": {"tasks": records(taskmaster)}}, indent=2),
        "prd": json.dumps({"userStories": records(prd)}, indent=2),
        "github": json.dumps(records(github)),
        "table": "Summary,Issue key,Description,Status,Priority,Inward issue link (Blocks)\n" + "".join(map(table, numbers)),
    }
    for name, text in texts.items():
        (top / name).write_text(text)

    (top / "backlog/tasks").mkdir(parents=True)
    for n in numbers:
        (top / f"backlog/tasks/task-{n}.md").write_text(backlog(n))
    return [top / name for name in [*texts, "backlog"]]


def import_once(path: Path, count: int) -> tuple[float, int]:
    """Seconds and kilobytes. A child of Python would inherit its peak of memory, so GNU time starts the program."""
    with tempfile.TemporaryDirectory() as workspace:
        subprocess.run([STRATA, "init", "--new"], cwd=workspace, check=True, capture_output=True)
        done = subprocess.run(["/usr/bin/time", "-f", "%U %S %M", STRATA, "import", str(path), "--json"],
                              cwd=workspace, check=True, capture_output=True, text=True)

    answer = json.loads(done.stdout)["data"]
    assert (answer["format"], answer["added"], answer["held"]) == (path.name, count, 0), answer
    user, system, peak = done.stderr.splitlines()[-1].split()
    return float(user) + float(system), int(peak)


def measure(count: int, runs: int) -> dict[str, tuple[float, int]]:
    with tempfile.TemporaryDirectory() as top:
        return {path.name: min(import_once(path, count) for _ in range(runs)) for path in write_inputs(Path(top), count)}


def main() -> int:
    count = int(sys.argv[1]) if len(sys.argv) > 1 else 10_000
    single, double = measure(count, RUNS), measure(2 * count, 1)
    good = True

    print("format      seconds  of beads  MB  memory for twice the tasks")
    for name, (seconds, peak) in single.items():
        ratio, growth = seconds / single["beads"][0], double[name][1] / peak
        print(f"{name:10}  {seconds:7.2f}  {ratio:8.2f}  {peak // 1024:2}  {growth:.2f}")
        good = good and ratio <= 2 and growth <= 2
    return 0 if good else 1


if __name__ == "__main__":
    sys.exit(main())
