#!/usr/bin/env python3
"""landing.py - what `strata land` costs, beside a shell loop of the same Git commands.

    bench/landing.py build/strata [COMMITS [FILES]]

Both land COMMITS (100) with an empty check, on the checked-out branch of a repository with FILES (10,000). The loop runs
the Git commands that Strata runs, with Git's own settings. They take turns with ten commits each, so that other load
slows both alike. Exits with 1 if Strata needs more than 1.5 times as long. The repositories are in TMPDIR.
"""
import os
import resource
import subprocess
import sys
import tempfile
import time
from pathlib import Path

STRATA = os.path.abspath(sys.argv[1])
COMMITS = int(sys.argv[2]) if len(sys.argv) > 2 else 100
FILES = int(sys.argv[3]) if len(sys.argv) > 3 else 10_000
BATCH = 10
RATIO_MAX = 1.5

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


def set_rule(main: Path) -> None:
    """Only a person at a terminal may."""
    keyboard, terminal = os.openpty()
    rule = [STRATA, "rules", "--land", "main", "--check", "true"]
    subprocess.run(rule, cwd=main, check=True, stdin=terminal, stdout=subprocess.DEVNULL)
    os.close(terminal)
    os.close(keyboard)


def hand_in(agent: Path, commit_id: str) -> None:
    run(agent, "git", "checkout", "-q", "--detach", commit_id)
    task = run(agent, STRATA, "add", "work")
    run(agent, STRATA, "claim", task)
    run(agent, STRATA, "done", task, "--quiet")


def seconds(where: Path, *words: str) -> tuple[float, float]:
    """Wall time, and processor time with all children."""

    def processor() -> float:
        usage = resource.getrusage(resource.RUSAGE_CHILDREN)
        return usage.ru_utime + usage.ru_stime

    wall, used = time.perf_counter(), processor()
    run(where, *words)
    return time.perf_counter() - wall, processor() - used


def measure(top: Path) -> tuple[list[tuple[float, float]], list[tuple[float, float]]]:
    ours, commits = repository(top / "strata")
    theirs, _ = repository(top / "loop")
    run(ours, STRATA, "init")
    set_rule(ours)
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
    return by_strata, by_loop


def main() -> None:
    with tempfile.TemporaryDirectory() as top:
        path = os.environ["PATH"]
        os.environ.clear()
        os.environ.update(PATH=path, HOME=top, GIT_CONFIG_NOSYSTEM="1")
        Path(top, ".gitconfig").write_text("[user]\nname = Ann\nemail = ann@example.org\n", encoding="utf-8")
        by_strata, by_loop = measure(Path(top))

    ratios = []
    for i, kind in enumerate(("wall time", "processor time")):
        ours, theirs = sum(one[i] for one in by_strata), sum(one[i] for one in by_loop)
        ratios.append(ours / theirs)
        print(f"{COMMITS} commits, {FILES} files, {kind}: strata {ours:.1f} s, loop {theirs:.1f} s, ratio {ratios[-1]:.2f}")
    sys.exit(max(ratios) > RATIO_MAX)


if __name__ == "__main__":
    main()
