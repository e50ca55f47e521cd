#!/usr/bin/env python3
"""What `init --ephemeral` and one `once` cost a job, in an empty workspace and in one with many shared files.

Each job has a fresh shallow clone of a local remote, and does not ask for the files. The figures are medians.
Processor time includes Git on both sides, but not the checkout or the background process.
"""
import random
import shutil
import statistics
import string
import tempfile
from pathlib import Path

from benchmark import as_person, print_table, setting, use_home
from ephemeral_jobs import found_project, processor_s, run

PICTURE_SIZE = 500_000
PNG_HEAD = b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR"
NOTES_IN_A_FOLDER = 100


def write_files(desk: Path, note_count: int, picture_count: int) -> None:
    """A note has about 1.3 kB. Like a real picture, a random one cannot be compressed."""
    seeds = random.Random(1)
    words = ["".join(seeds.choices(string.ascii_lowercase, k=seeds.randint(2, 9))) for _ in range(2000)]
    for number in range(note_count):
        note = desk / f"notes/{number // NOTES_IN_A_FOLDER}/{number}.md"
        note.parent.mkdir(parents=True, exist_ok=True)
        note.write_text("".join(f"- {' '.join(seeds.choices(words, k=10))}\n" for _ in range(20)))
    for number in range(picture_count):
        (desk / f"notes/{number}.png").write_bytes(PNG_HEAD + seeds.randbytes(PICTURE_SIZE - len(PNG_HEAD)))


def size_of(folder: Path) -> int:
    return sum(file.stat().st_size for file in folder.rglob("*") if file.is_file())


def run_job(home: Path, strata: str, name: str) -> tuple[float, float, float]:
    """The processor time of `init`, of `once`, and of both."""
    run(home, "git", "clone", "-q", "--depth=1", "--template=", f"file://{home}/hub", name)
    began_s = processor_s()
    run(home / name, strata, "init", "--ephemeral", "--quiet")
    joined_s = processor_s()
    run(home / name, strata, "once", "--key", name, "--", "true")
    ended_s = processor_s()

    shutil.rmtree(home / name, ignore_errors=True)  # its background process may still write
    return joined_s - began_s, ended_s - joined_s, ended_s - began_s


def measure(strata: str, job_count: int, note_count: int, picture_count: int) -> list[str]:
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as temporary:
        home = Path(temporary)
        use_home(home)
        found_project(home, strata)
        if note_count:
            write_files(home / "desk", note_count, picture_count)
            as_person(home / "desk", strata, "track", "--all", "notes/")
        run(home / "desk", strata, "sync")
        shutil.rmtree(home / "desk", ignore_errors=True)

        run(home / "hub", "git", "gc", "--quiet", "--prune=now")  # a host keeps its repositories packed
        remote_size = size_of(home / "hub/objects")
        assert remote_size >= picture_count * PICTURE_SIZE, "the pictures were not shared"

        costs = [run_job(home, strata, f"job-{number}") for number in range(job_count)]
        return [f"{remote_size / 1e6:.1f} MB", *(f"{statistics.median(column):.2f} s" for column in zip(*costs))]


def main() -> None:
    given = setting()
    job_count, note_count, picture_count = given.size(5, 1), given.size(3000, 30), given.size(40, 2)
    full = f"{note_count:,} notes and {picture_count * PICTURE_SIZE / 1e6:.0f} MB of pictures"
    print_table(["Workspace", "On the remote", "`init --ephemeral`", "`once`", "Both"],
                [["empty", *measure(given.strata, job_count, 0, 0)],
                 [full, *measure(given.strata, job_count, note_count, picture_count)]])


if __name__ == "__main__":
    main()
