#!/usr/bin/env -S python3 -B
"""Builds programs with deliberate defects, one at a time, and fails unless the tests catch each. See README.md."""
import argparse
import os
import re
import signal
import subprocess
import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

import defect
from defect import ROOT, Defect, Test, Unusable
from relink import Build

SECONDS_MAX = 600  # a test that does not end has noticed nothing
PROGRAM = re.compile(r"(?<![\w/])build/([\w/.-]+)")
SERVER = "strata-serve"

# A command also fails if it is misspelt. So a test must say that it failed, as bats, node, unittest, cmocka and the
# explorers do, or be ended by a crash.
CMOCKA_FAILURE = "[  FAILED  ] "
FAILURE = r"^ *not ok |^(FAIL|ERROR): test_|^\[  FAILED  \] |^FAILED|^VIOLATION|^MISMATCH"
CRASHES = (signal.SIGABRT, signal.SIGBUS, signal.SIGILL, signal.SIGSEGV, signal.SIGTRAP)


@dataclass
class Run:
    status: int
    lines: list[str]
    processor_s: float  # without the processes that nobody has waited for


@dataclass
class Result:
    verdict: str
    reason: str
    processor_s: float = 0  # of the test, without its build


def programs_of(test: Test, build: Build) -> list[str]:
    programs = PROGRAM.findall(test.command)
    if "strata" in programs and build.has(SERVER):
        programs.append(SERVER)  # strata starts the one beside itself
    return programs


def end_group(process: "subprocess.Popen[str]") -> None:
    try:
        os.killpg(process.pid, signal.SIGKILL)
    except (ProcessLookupError, PermissionError):
        pass  # it has ended by itself


def run(command: str, folder: Path) -> Run:
    environment = {**os.environ, "TMPDIR": str(folder), "PYTHONDONTWRITEBYTECODE": "1"}
    # Bash replaces itself by a simple command. So we wait for the test itself, and get its time even after a kill.
    process = subprocess.Popen(["bash", "-c", command], cwd=ROOT, env=environment, start_new_session=True,
                               stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                               text=True, errors="replace")
    deadline = threading.Timer(SECONDS_MAX, end_group, [process])
    deadline.daemon = True
    deadline.start()

    lines = []
    for line in process.stdout or ():
        lines.append(line.rstrip())
        # One failure is enough. Other kinds of tests start servers, and must get to stop them.
        if line.startswith(CMOCKA_FAILURE):
            end_group(process)

    _, status, usage = os.wait4(process.pid, 0)
    process.returncode = os.waitstatus_to_exitcode(status)
    deadline.cancel()
    return Run(process.returncode, lines, usage.ru_utime + usage.ru_stime)


def evidence(test: Test, ran: Run) -> str | None:
    """What shows that the test has caught the defect."""
    if ran.status == 0 and not test.saying:
        return None

    for line in ran.lines:
        if re.search(test.saying or FAILURE, line):
            return line.strip()[:160]

    for crash in CRASHES:
        if not test.saying and ran.status in (-crash, 128 + crash):
            return f"ended by {crash.name}"
    return None


def try_test(test: Test, wrong_sources: dict[str, Path], build: Build, folder: Path) -> Result:
    if test.only_if and run(test.only_if, folder).status != 0:
        return Result("skipped", f"it needs {test.only_if}")

    for program in programs_of(test, build):
        output = folder / Path(program).name
        if not output.exists():
            build.relink(program, wrong_sources, output)

    command = PROGRAM.sub(lambda match: str(folder / Path(match[1]).name), test.command)
    ran = run(command, folder)
    found = evidence(test, ran)
    if found is None:
        reason = "\n    ".join([f"{test.command} (exit {ran.status})", *ran.lines[-10:]])
        return Result("MISSED", reason, ran.processor_s)
    return Result("caught", found, ran.processor_s)


def try_defect(name: str, tried: Defect, build: Build) -> bool:
    passed = True
    with tempfile.TemporaryDirectory(prefix="d", ignore_cleanup_errors=True) as temporary:
        folder = Path(temporary)
        wrong_sources = defect.write_wrong_sources(tried, folder / "wrong")

        for test in tried.tests:
            start = time.monotonic()
            try:
                result = try_test(test, wrong_sources, build, folder)
            except Unusable as error:
                result = Result("BROKEN", str(error))

            times = f"{time.monotonic() - start:.1f} s, test {result.processor_s:.1f} s CPU"
            print(f"{result.verdict:7} {name} ({times}): {result.reason}", flush=True)
            if result.verdict not in ("caught", "skipped"):
                passed = False
    return passed


def passes_without(name: str, test: Test, build: Build) -> bool:
    """A test that always fails would seem to catch every defect."""
    with tempfile.TemporaryDirectory(prefix="d", ignore_cleanup_errors=True) as temporary:
        result = try_test(test, {}, build, Path(temporary))

    if result.verdict == "caught":
        print(f"FAILS   without {name}: {result.reason}", flush=True)
        return False
    print(f"quiet   without {name}", flush=True)
    return True


def read_defects(names: list[str]) -> dict[str, Defect]:
    paths = [path for name in names for path in defect.files_named(name)]
    defects = {}
    for path in paths or defect.all_files():
        try:
            defects[path.stem] = defect.read(path)
            defect.wrong_sources(defects[path.stem])
        except Unusable as reason:
            raise Unusable(f"{path.relative_to(ROOT)}: {reason}") from None
    return defects


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("names", nargs="*", metavar="NAME", help="a defect, or a folder of them (default: all)")
    parser.add_argument("--build", type=Path, default=ROOT / "build", help="the build directory")
    parser.add_argument("--jobs", type=int, default=1, help="how many defects are tried at once")
    parser.add_argument("--by", metavar="COMMAND", help="another test than those that the defects name")
    parser.add_argument("--saying", metavar="PATTERN", default="", help="what that test prints if it catches one")
    parser.add_argument("--also-without", action="store_true", help="also run each test without the defect")
    args = parser.parse_args()

    defects = read_defects(args.names)
    if args.by:
        defects = {name: Defect([Test(args.by, args.saying)], each.pieces) for name, each in defects.items()}

    build = Build(args.build)
    tests = [test for each in defects.values() for test in each.tests]
    build.prepare(sorted({program for test in tests for program in programs_of(test, build)}))
    build.learn_sources({piece.source for each in defects.values() for piece in each.pieces})

    with ThreadPoolExecutor(args.jobs) as pool:
        passed = list(pool.map(lambda name: try_defect(name, defects[name], build), defects))

    if args.also_without:
        passed += [passes_without(name, test, build) for name, each in defects.items() for test in each.tests]

    used = os.times()
    processor_s = used.user + used.system + used.children_user + used.children_system
    print(f"{len(defects)} defects, {passed.count(False)} failures, {processor_s:.0f} s CPU with their builds")
    return 0 if all(passed) else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except Unusable as reason:
        sys.exit(f"try.py: {reason}")
