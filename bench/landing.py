#!/usr/bin/env python3
"""What `strata land` costs, beside a shell loop that rebases and moves the branch.

Both land commits with an empty check, on the checked-out branch of a large repository. The loop runs the Git commands that
any lander needs, with Git's own settings. They take turns with ten commits each, so that other load slows both alike.
"""
import subprocess
import tempfile
import time
from pathlib import Path

from benchmark import as_person, print_table, setting, use_home

GIVEN = setting()
STRATA = GIVEN.strata
COMMITS = GIVEN.size(30, 2)
FILES = GIVEN.size(10_000, 10)
BATCH = 10

LOOP = """
[ -d ../scratch ] || git worktree add -q --detach --no-checkout ../scratch main
for commit; do
    base=$(git log -1 --format=%H main)
    git cat-file -e $commit
    git rev-list --parents $commit --not $base >/dev/null
    cd ../scratch
    git checkout -qf --detach $base
    git clean -qffd
    git rebase -q --onto $base $base $commit
    result=$(git rev-parse HEAD)
    sh -c true
    cd ../main
    git worktree list --porcelain >/dev/null
    git status --porcelain --ignored -uall -- $(git diff-tree -r --name-only $base $result)
    git read-tree -m -u $base $result
    git update-ref refs/heads/main $result $base
    git update-ref -d refs/pins/$commit
done
"""


def run(where: Path, *words: str, text: str = "") -> str:
    return subprocess.run(words, cwd=where, check=True, input=text, stdout=subprocess.PIPE, text=True).stdout.strip()


def commit(ref: str, parent: str, files: dict[str, str]) -> str:
    """In the format of `git fast-import`."""
    changes = "".join(f"M 644 inline {path}\ndata {len(text)}\n{text}\n" for path, text in files.items())
    return f"commit {ref}\ncommitter Ann <ann@example.org> 1700000000 +0000\ndata 4\nwork\n{parent}{changes}\n"


def repository(top: Path) -> tuple[Path, list[str]]:
    """Each commit changes one file of the first commit."""
    main = top / "main"
    main.mkdir(parents=True)
    paths = [f"dir{i % 100}/file{i}.txt" for i in range(FILES)]
    stream = commit("refs/heads/main", "", {path: f"{path}\n" for path in paths})
    for i in range(COMMITS):
        stream += commit(f"refs/work/{i:06}", "from refs/heads/main\n", {paths[i]: "changed\n"})

    run(main, "git", "init", "-q", "-b", "main")
    run(main, "git", "fast-import", "--quiet", text=stream)
    run(main, "git", "reset", "-q", "--hard")
    return main, run(main, "git", "for-each-ref", "--format=%(objectname)", "refs/work").split()


def hand_in(agent: Path, commit_id: str) -> None:
    run(agent, "git", "checkout", "-q", "--detach", commit_id)
    task = run(agent, STRATA, "add", "work")
    run(agent, STRATA, "claim", task)
    run(agent, STRATA, "done", task, "--quiet")


def seconds(where: Path, *words: str) -> float:
    began = time.perf_counter()
    run(where, *words)
    return time.perf_counter() - began


def measure(top: Path) -> tuple[float, float]:
    """The seconds of Strata, and of the loop."""
    ours, commits = repository(top / "strata")
    theirs, _ = repository(top / "loop")
    run(ours, STRATA, "init")
    as_person(ours, STRATA, "rules", "--land", "main", "--check", "true")
    run(ours, "git", "worktree", "add", "-q", "--detach", "../agent")

    by_strata, by_loop = [], []
    for first in range(0, COMMITS, BATCH):
        batch = commits[first : first + BATCH]
        for commit_id in batch:
            hand_in(top / "strata/agent", commit_id)
            run(theirs, "git", "update-ref", f"refs/pins/{commit_id}", commit_id)
        by_strata.append(seconds(ours, STRATA, "land"))
        by_loop.append(seconds(theirs, "sh", "-ec", LOOP, "-", *batch))

    assert run(ours, "git", "rev-list", "--count", "main") == str(COMMITS + 1)
    assert run(ours, "git", "rev-parse", "main^{tree}") == run(theirs, "git", "rev-parse", "main^{tree}")
    return sum(by_strata), sum(by_loop)


def main() -> None:
    with tempfile.TemporaryDirectory() as top:
        use_home(Path(top))
        strata_s, loop_s = measure(Path(top))

    print_table([f"{COMMITS} commits, {FILES:,} files", "For each commit", "Times the loop"],
                [["`strata land`", f"{1000 * strata_s / COMMITS:.0f} ms", f"{strata_s / loop_s:.2f}"]])


if __name__ == "__main__":
    main()
