#!/usr/bin/env python3
"""What several repositories add to a run.

Twelve tasks each change a file in all three folders. The folders are either three repositories, or parts of one. Runs of
both kinds take turns, and the best of each counts.
"""
import subprocess
import tempfile
import time
from pathlib import Path

from benchmark import as_person, print_table, setting, use_home

ROUNDS = 3
FOLDERS = ["lib", "api", "web"]
FILES_IN_FOLDER = 300


def run(where: Path, *words: str) -> None:
    subprocess.run(words, cwd=where, check=True, stdin=subprocess.DEVNULL, capture_output=True)


def make_project(project: Path, is_split: bool) -> str:
    """Returns the target of its rule."""
    for folder in FOLDERS:
        (project / folder).mkdir(parents=True)
        for number in range(FILES_IN_FOLDER):
            (project / folder / f"{number}.c").write_text(f"int {folder}_{number};\n" * 40, encoding="utf-8")

    for repository in [project / folder for folder in FOLDERS] if is_split else [project]:
        run(repository, "git", "init", "-b", "main")
        run(repository, "git", "add", ".")
        run(repository, "git", "commit", "-m", "Begin")
    return ",".join(f"{folder}:main" for folder in FOLDERS) if is_split else "main"


def seconds_of_run(strata: str, task_count: int, work_seconds: int, is_split: bool) -> float:
    with tempfile.TemporaryDirectory() as top:
        use_home(Path(top))
        project = Path(top) / "project"
        target = make_project(project, is_split)
        run(project, strata, "init")
        as_person(project, strata, "rules", "--land", target, "--check", "true")
        for task in range(task_count):
            run(project, strata, "add", f"task {task}")

        agent = f"sleep {work_seconds}; for folder in {' '.join(FOLDERS)}; do echo work >$folder/work-$STRATA_TASK; done"
        began = time.perf_counter()
        run(project, strata, "run", "--jobs", "4", "--", "sh", "-c", agent)
        return time.perf_counter() - began


def main() -> None:
    given = setting()
    task_count = given.size(12, 2)
    rows = []
    for work_seconds in (0, 1):
        pairs = [[seconds_of_run(given.strata, task_count, work_seconds, is_split) for is_split in (False, True)]
                 for _ in range(ROUNDS)]
        one, three = (min(times) for times in zip(*pairs))
        rows.append([f"{work_seconds} s", f"{one:.1f} s", f"{three:.1f} s", f"{three / one:.2f}"])
    print_table(["An agent works for", "One repository", "Three repositories", "Ratio"], rows)


if __name__ == "__main__":
    main()
