#!/usr/bin/env -S python3 -B
"""`make check-all`: runs every check of the project, part by part, and ends with one summary.

A result is valid only for the files that it ran on: their Git tree, with uncommitted changes. A part that has passed on
this tree does not run again. A part that has failed or was interrupted repeats only its tests that have not passed.
The results are in BUILD/check-all; remove that directory to start again.
"""
import argparse
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from dataclasses import asdict, dataclass, field
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]

# The first two suites compile programs with the flags of the usual build. The third repeats tests on another engine.
NOT_ON_OTHER_BUILDS = "--no-suite defects --no-suite proof --no-suite on-git"
STATIC = '"$BUILD-dist/linux-x86_64"'


def tests(name_of_set: str, options: str = "", build: str = '"$BUILD"', log_suffix: str = "") -> str:
    return f'scripts/with-tools.sh scripts/test.sh {build} {name_of_set} --logbase "$TEST_LOG{log_suffix}" {options}'


def make(target: str) -> str:
    return f'scripts/with-tools.sh make BUILD="$BUILD" {target}'


# The shell commands of each part. They get BUILD, and TEST_LOG for Meson's log of the tests.
PARTS = {
    "lint": [make("lint")],
    "quick": [make("test-programs"), tests("quick")],
    "long": [make("test-programs"), "STRATA_FLEET_SECONDS=60 " + tests("long")],
    "costly": [make("test-programs"), tests("costly", "--no-suite defects --no-suite on-etcd --no-suite simulations --no-suite searches")],
    "searches": [make("test-programs"), tests("costly", "--suite searches")],
    "defects": [make("test-programs"), tests("costly", "--suite defects")],
    "on-etcd": [make("test-programs"), tests("costly", "--suite on-etcd")],
    "simulations": [make("test-programs"), tests("costly", "--suite simulations --no-suite defects")],
    "proof": [make("proof CASES=--changed")],
    "asan": ["CC=clang-22 " + make("asan MESON_ARGS=-Dportable=true")],
    "fuzz": ["scripts/with-tools.sh scripts/fuzz.sh 0"],
    "small": [make(f"{target} SMALL=1") for target in ("soak", "bench", "experiment", "coverage")],
    "judges": [make("judges")],
    "new-gh": ["scripts/with-tools.sh sh -c 'PATH=$STRATA_NEW_GH:$PATH python3 -B tests/runner/merge_queue/forges/test_github.py'"],
    "tidy": [make("test-programs"), make("tidy FILES=search")],
    "dist": [make("check-dist")],
    "guest": ['tests/guest/check-guest.sh "$BUILD"'],
    "portable": [make('test-programs BUILD="$BUILD-portable" MESON_ARGS=-Dportable=true'),
                 tests("sample", NOT_ON_OTHER_BUILDS, '"$BUILD-portable"')],
    "static": ["scripts/deps.sh dist", f"scripts/with-tools.sh packaging/build.sh linux-x86_64 {STATIC} -Dlab=true",
               tests("quick", NOT_ON_OTHER_BUILDS, STATIC), tests("sample", NOT_ON_OTHER_BUILDS, STATIC, "-sample")],
}
# The part `proof` writes this file, and no part's result depends on it.
PROOF_RECORD = "proof/bounded/passed.txt"
PASSING = ("OK", "EXPECTEDFAIL")


@dataclass
class Result:
    tree: str
    commit: str
    outcome: str = "unfinished"  # or passed, or failed
    reason: str = ""
    seconds: int = 0
    tests: dict[str, str] = field(default_factory=dict)  # Meson's result, by the test's name
    skipped_cases: dict[str, int] = field(default_factory=dict)  # within bats files that have passed
    failed_before: list[str] = field(default_factory=list)  # on this tree; a retry must not hide that


def git(*arguments: str, **env: str) -> str:
    return subprocess.check_output(["git", *arguments], cwd=ROOT, env={**os.environ, **env}, text=True).strip()


def current_tree() -> str:
    """Includes new files, unless Git ignores them. The user's index stays as it is."""
    with tempfile.TemporaryDirectory() as folder:
        index = shutil.copy2(ROOT / git("rev-parse", "--git-path", "index"), folder)
        git("add", "--all", GIT_INDEX_FILE=index)
        git("update-index", "--force-remove", PROOF_RECORD, GIT_INDEX_FILE=index)
        return git("write-tree", GIT_INDEX_FILE=index)


def current_commit() -> str:
    commit = git("rev-parse", "--short", "HEAD")
    return f"{commit} with uncommitted changes" if git("status", "--porcelain") else commit


class Part:
    def __init__(self, name: str, build: str) -> None:
        self.name, self.build = name, build
        self.folder = ROOT / build / "check-all" / name

    def save(self, result: Result) -> None:
        draft = self.folder / "result.new"
        draft.write_text(json.dumps(asdict(result), indent=1))
        draft.replace(self.folder / "result.json")

    def load(self) -> Result | None:
        """Adds the tests in Meson's log, so a run that was killed keeps those that had ended."""
        if not (self.folder / "result.json").exists():
            return None
        result = Result(**json.loads((self.folder / "result.json").read_text()))

        logs = "".join(log.read_text(errors="replace") for log in self.folder.glob("tests*.json"))
        for line in logs.split("\n")[:-1]:  # a kill may have cut the last line
            test = json.loads(line)
            name = test["name"].split(" / ")[-1]
            result.tests[name] = test["result"]
            result.skipped_cases[name] = len(re.findall(r"^ok \d+ .* # skip", test.get("stdout") or "", re.M))
        return result

    def forget_log(self) -> None:
        for log in self.folder.glob("tests*"):
            log.unlink()

    def begin(self, tree: str) -> Result:
        self.folder.mkdir(parents=True, exist_ok=True)
        result = self.load()
        if result is None or result.tree != tree:
            self.forget_log()
            result = Result(tree, current_commit())

        failures = failed_tests(result) or ([result.reason] if result.outcome == "failed" else [])
        result.failed_before = sorted({*result.failed_before, *failures})
        result.tests = {name: verdict for name, verdict in result.tests.items() if verdict in PASSING}
        result.outcome, result.reason = "unfinished", ""
        self.save(result)
        self.forget_log()
        return result

    def run(self, tree: str) -> None:
        result = self.begin(tree)
        passed = self.folder / "passed.txt"
        passed.write_text("".join(f"{name}\n" for name in result.tests))
        env = {**os.environ, "BUILD": self.build, "TEST_LOG": str(self.folder / "tests"), "STRATA_TESTS_PASSED": str(passed)}

        began = time.monotonic()
        try:
            failed = [command for command in PARTS[self.name] if not succeeds(command, env)]
            result.outcome, result.reason = ("failed", failed[0]) if failed else ("passed", "")
        finally:
            result.seconds += round(time.monotonic() - began)
            if current_tree() != tree:
                self.forget_log()
                result = Result(tree, result.commit, reason="the files changed while it ran")
            self.save(result)


def succeeds(command: str, env: dict[str, str]) -> bool:
    print(f"check-all: {command}", flush=True)
    return subprocess.run(command, shell=True, cwd=ROOT, env=env).returncode == 0


def has_passed(result: Result | None, tree: str) -> bool:
    return result is not None and result.tree == tree and result.outcome == "passed"


def failed_tests(result: Result) -> list[str]:
    return [name for name, verdict in result.tests.items() if verdict not in (*PASSING, "SKIP", "INTERRUPT")]


def describe(result: Result | None, tree: str) -> str:
    if result is None:
        return "not run"
    if result.tree != tree:
        return f"not run on these files; on {result.commit}: {result.outcome}"

    passed = sum(verdict in PASSING for verdict in result.tests.values())
    head = f"{result.outcome}, {result.seconds} s" + (f"; tests passed: {passed}" if result.tests else "")
    details = {
        "reason": [result.reason] if result.reason else [],
        "failed": failed_tests(result),
        "failed in an earlier try on these files": result.failed_before,
        "skipped": [name for name, verdict in result.tests.items() if verdict == "SKIP"],
        "skipped cases": [f"{count} in {name}" for name, count in result.skipped_cases.items() if count > 0],
    }
    return "\n    ".join([head, *(f"{label}: {', '.join(items)}" for label, items in details.items() if items)])


def summarize(parts: list[Part]) -> set[str]:
    """Returns the names of the parts that have passed on the present files."""
    tree = current_tree()
    results = {part.name: part.load() for part in parts}
    print(f"\ncheck-all on {current_commit()}:")
    for name, result in results.items():
        print(f"{name:12} {describe(result, tree)}")

    passed = {name for name, result in results.items() if has_passed(result, tree)}
    print(f"{len(passed)} of {len(parts)} parts have passed on these files")
    return passed


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="PART", help=f"default: all, which are {', '.join(PARTS)}")
    parser.add_argument("--build", default="build", help="the build directory")
    parser.add_argument("--summary", action="store_true", help="run nothing, and only print the summary")
    args = parser.parse_args()
    if unknown := [name for name in args.names if name not in PARTS]:
        parser.error(f"there is no part {unknown[0]}; the parts are {', '.join(PARTS)}")

    parts = {name: Part(name, args.build) for name in PARTS}
    wanted = args.names or list(PARTS)
    try:
        for name in [] if args.summary else wanted:
            tree = current_tree()
            if not has_passed(parts[name].load(), tree):
                parts[name].run(tree)
    except KeyboardInterrupt:
        print("\ncheck-all: interrupted. Run it again to resume.")

    passed = summarize(list(parts.values()))
    return 0 if passed.issuperset(wanted) else 1


if __name__ == "__main__":
    sys.exit(main())
