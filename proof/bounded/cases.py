#!/usr/bin/env -S python3 -B
"""Runs CBMC on the codec and on the merge of two records. See proof/README.md.

After a case has passed, this script writes the checksum of its goto program into passed.txt. The goto program is
what CBMC compiles from the sources and then checks. So a change that does not reach a case keeps its checksum.
"""
import argparse
import hashlib
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from functools import cache
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parents[2]
RECORD = ROOT / "proof/bounded/passed.txt"
RECORD_HEAD = "# The checksum of the goto program on which each case last passed. Only cases.py writes this file.\n"
SECONDS_MAX = 900  # for one case; a solver that needs more is unlikely to finish soon
CORE = {
    "codec": ["logical_clocks", "record", "record_encode", "record_unknown"],
    "merge": ["logical_clocks", "record", "state", "state_read", "state_rows", "state_writers"],
}
OPERATIONS = ("SET", "UNSET", "ADD", "REMOVE")
# A defect must break a claim about the merge. Any other failure, such as a function without a body, proves nothing.
BROKEN_CLAIM = re.compile(r"^\[(check_merge|assert_equal)\.assertion\.\d+\] .*: FAILURE$", re.M)


class Case(NamedTuple):
    name: str
    subject: str
    options: list[str]
    defect: str = ""  # with this deliberate defect in the sources, CBMC must find a counterexample


def codec_case(function: str, bound: int, *options: str) -> Case:
    return Case(f"codec {function}", "codec", ["--function", f"check_{function}", "--unwind", str(bound), *options])


def merge_case(first: str, second: str, defect: str = "") -> Case:
    name = f"merge {first} {second}" + (f" with the defect {defect}" if defect else "")
    options = ["--function", "check_merge", "--unwind", "3", f"-DFIRST=ST_OP_{first}", f"-DSECOND=ST_OP_{second}"]
    return Case(name, "merge", options, defect)


# Loops are unwound as far as the inputs need. CBMC fails if a bound is too low.
CASES = [
    codec_case("string", 7, "--unwindset", "add_escape.0:8"),
    codec_case("delta", 6),
    codec_case("dot", 23),
    codec_case("seal", 18),
    codec_case("varint", 12),
    codec_case("name", 8),
    codec_case("head", 18, "--unwindset", "st_take_digits.0:43"),
    *(merge_case(first, second) for first in OPERATIONS for second in OPERATIONS),
    *(merge_case("SET", "UNSET", defect) for defect in ("COMPARE_CLOCKS", "REMOVE_NO_DOT", "ROW_ORDER")),
]


@cache
def cbmc() -> str:
    install = [str(ROOT / "scripts/debian-tool.sh"), "cbmc"]
    return os.environ.get("CBMC") or subprocess.check_output(install, text=True).strip()


def copy_sources(tree: Path, defect: str) -> None:
    """The checksum and the check read this copy, so an edit meanwhile cannot come between them."""
    for folder in ("include", "src/base", "src/engine", "proof/bounded"):
        shutil.copytree(ROOT / folder, tree / folder)
    if defect:
        subprocess.run([ROOT / "tests/defects/check.py", "--apply", defect, tree], check=True)


def arguments_of(case: Case) -> list[str]:
    core = [f"src/engine/core/{name}.c" for name in CORE[case.subject]]
    return ["-Iinclude", "-Isrc", f"proof/bounded/{case.subject}.c", "src/base/pure/buffer.c", *core,
            "--drop-unused-functions", "--slice-formula", "--object-bits", "10", *case.options]


def run_cbmc(tree: Path, *arguments: str) -> "subprocess.CompletedProcess[str]":
    return subprocess.run([cbmc(), *arguments], cwd=tree, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          timeout=SECONDS_MAX)


def listing(tree: Path, arguments: list[str], option: str) -> str:
    result = run_cbmc(tree, *arguments, option)
    if result.returncode != 0:
        sys.exit(f"CBMC cannot compile the sources:\n{result.stdout}")
    return result.stdout


def used_types(instructions: str, symbol_table: str) -> list[str]:
    """The instructions only name their variables and structs. These lines define them, and what they refer to."""
    types = dict(re.findall(r"^Symbol\.+: (.*)\n(?:.*\n){4}Type\.+: (.*)", symbol_table, re.M))
    used: set[str] = set()
    unread = [instructions]
    while unread:
        text = re.sub(r"\b(struct|union|enum) (tag-)?", "tag-", unread.pop())
        names = set(re.findall(r"(?:tag-)?[\w$]+(?:::[\w$]+)*", text))
        new = (names & types.keys()) - used
        used |= new
        unread += [types[name] for name in new]
    return [f"{name}: {types[name]}" for name in sorted(used)]


def checksum(tree: Path, arguments: list[str]) -> str:
    """Covers CBMC's version, its options, and the goto program without its line numbers."""
    log, functions = listing(tree, arguments, "--show-goto-functions").split("^^^^\n", 1)
    version = log.splitlines()[0]
    instructions = re.sub(r"^ *// \d+ (file |no location).*\n", "", functions, flags=re.M)
    types = used_types(instructions, listing(tree, arguments, "--show-symbol-table"))
    return hashlib.sha256("\n".join([version, *arguments, instructions, *types]).encode()).hexdigest()


def why_it_fails(case: Case, tree: Path) -> str:
    """Returns an empty text if the case passes."""
    try:
        output = run_cbmc(tree, *arguments_of(case)).stdout
    except subprocess.TimeoutExpired:
        return f"no result after {SECONDS_MAX} s"

    if case.defect:
        has_passed = BROKEN_CLAIM.search(output) is not None
    else:
        has_passed = output.endswith("VERIFICATION SUCCESSFUL\n")
    if has_passed and "no body for callee" not in output:
        return ""
    findings = re.findall(r"^.*(?:FAILURE|[Ee]rror|VERIFICATION).*$", output, re.M)
    return "\n".join(["CBMC says:", *findings])


def read_record() -> dict[str, str]:
    lines = RECORD.read_text().splitlines() if RECORD.exists() else []
    pairs = [line.split("  ", 1) for line in lines if not line.startswith("#")]
    return {name: program for program, name in pairs}


def write_record(passed: dict[str, str]) -> None:
    lines = [f"{passed[case.name]}  {case.name}\n" for case in CASES if case.name in passed]
    RECORD.write_text(RECORD_HEAD + "".join(lines))


def check(case: Case, passed: dict[str, str], only_changed: bool) -> str:
    """Updates `passed`, and returns what has happened."""
    with tempfile.TemporaryDirectory() as temporary:
        tree = Path(temporary)
        copy_sources(tree, case.defect)
        program = checksum(tree, arguments_of(case))
        if only_changed and passed.get(case.name) == program:
            print(f"not run  {case.name}: passed.txt has the checksum of this goto program", flush=True)
            return "not run"

        began = time.monotonic()
        failure = why_it_fails(case, tree)

    if failure:
        passed.pop(case.name, None)
        print(f"FAILED   {case.name}: {failure}", flush=True)
        return "failed"
    passed[case.name] = program
    print(f"passed   {case.name}, in {time.monotonic() - began:.0f} s", flush=True)
    return "passed"


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("names", nargs="*", metavar="NAME", help="only the cases whose names begin so, such as codec")
    parser.add_argument("--changed", action="store_true", help="only the cases that have not passed on this program")
    args = parser.parse_args()
    cases = [case for case in CASES if case.name.startswith(tuple(args.names or [""]))]
    if not cases:
        parser.error("no case has such a name; the cases are: " + ", ".join(case.name for case in CASES))

    before = read_record()
    passed = dict(before)
    results = []
    for case in cases:
        results.append(check(case, passed, args.changed))
        write_record(passed)

    counts = ", ".join(f"{results.count(result)} {result}" for result in ("passed", "failed", "not run"))
    print(f"CBMC: {len(cases)} of {len(CASES)} cases selected: {counts}")
    if passed != before:
        print(f"{RECORD.relative_to(ROOT)} has changed. Commit it, so that CI need not run these cases.")
    return int("failed" in results)


if __name__ == "__main__":
    sys.exit(main())
