#!/usr/bin/env python3
"""Runs the benchmarks one after another, and writes their tables into docs/internals/performance.md.

Each benchmark is a script of this folder that prints one table. In the page, its table stands between
`<!-- NAME -->` and `<!-- end -->`. The block `origins` names the machine and the commit. If these differ between tables,
each begins with `<!-- NAME: ORIGIN -->`. If a benchmark fails, its table and its origin stay, and the exit status is 1.
"""
import argparse
import json
import os
import platform
import re
import signal
import subprocess
import sys
import time
from collections import defaultdict
from pathlib import Path

from benchmark import ROOT

PAGE = ROOT / "docs/internals/performance.md"
BLOCK = re.compile(r"^<!-- (?P<name>\w+)(?:: (?P<origin>[^\n]*))? -->\n.*?^<!-- end -->$", re.M | re.S)
# The longest benchmark needs about twenty minutes on a slow disk, so one that takes much longer hangs.
SECONDS_MAX = 2400


def output(*words: str) -> str:
    return subprocess.run(words, cwd=ROOT, capture_output=True, text=True).stdout.strip()


def processor() -> str:
    description = Path("/proc/cpuinfo")
    text = description.read_text(encoding="utf-8") if description.exists() else ""
    model = re.search(r"^model name\s*: (.*)", text, re.M)
    kind = "virtual cores" if " hypervisor" in text else "cores"
    return f"{output('getconf', '_NPROCESSORS_ONLN')} {kind} of {model[1] if model else platform.machine()}"


def origin(build: Path) -> str:
    options = json.loads((build / "meson-info/intro-buildoptions.json").read_text(encoding="utf-8"))
    build_type = next(option["value"] for option in options if option["name"] == "buildtype")

    commit = output("git", "rev-parse", "--short", "HEAD") or "unknown"
    if output("git", "status", "--porcelain", "--", "src", "include"):
        commit += " with changes"
    return f"{processor()}, {platform.system()}; a {build_type} build of commit {commit}"


def with_block(page: str, name: str, text: str) -> str:
    def replaced(block: re.Match[str]) -> str:
        return f"<!-- {name} -->\n\n{text.strip()}\n\n<!-- end -->" if block["name"] == name else block[0]

    return BLOCK.sub(replaced, page)


def tables(page: str) -> list[re.Match[str]]:
    return [block for block in BLOCK.finditer(page) if block["name"] != "origins"]


def read_origins(page: str) -> dict[str, str]:
    common = re.search(r"^Measured on (.*)\.$", page, re.M)
    return {table["name"]: common[1] if common else table["origin"] for table in tables(page)}


def with_origins(page: str, origins: dict[str, str]) -> str:
    """One line if all tables are from one run. Otherwise each origin names the headings of its tables."""
    headings = defaultdict(list)
    for table in tables(page):
        headings[origins[table["name"]]].append(re.findall(r"^#+ (.*)", page[:table.start()], re.M)[-1])

    is_one_run = len(headings) == 1
    for name, one in origins.items():
        label = name if is_one_run else f"{name}: {one}"
        page = re.sub(rf"^<!-- {name}(: .*)? -->$", f"<!-- {label} -->", page, flags=re.M)

    if is_one_run:
        return with_block(page, "origins", f"Measured on {next(iter(headings))}.")
    lines = (f"- Measured on {one}: {', '.join(f'*{name}*' for name in names)}." for one, names in headings.items())
    return with_block(page, "origins", "\n".join(lines))


def measure(name: str, build: Path, small: bool) -> str | None:
    """The table, or None if the benchmark fails. Its errors go to the terminal."""
    words = [sys.executable, "-B", str(ROOT / "bench" / f"{name}.py"), str(build), *(["--small"] if small else [])]
    with subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True) as benchmark:
        try:
            printed, _ = benchmark.communicate(timeout=SECONDS_MAX)
        except subprocess.TimeoutExpired:
            print(f"{name} takes more than {SECONDS_MAX} s", file=sys.stderr)
            # Python then leaves its `with` blocks, and these stop the services.
            benchmark.send_signal(signal.SIGINT)
            return None

    table = "".join(line for line in printed.splitlines(keepends=True) if line.startswith("|"))
    return table if benchmark.returncode == 0 and table else None


def main() -> None:
    names = [table["name"] for table in tables(PAGE.read_text(encoding="utf-8"))]
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", type=Path, help="the build directory")
    parser.add_argument("only", nargs="*", help="only these: " + ", ".join(names))
    parser.add_argument("--small", action="store_true", help="the smallest sizes; writes BUILD/performance.md instead")
    arguments = parser.parse_intermixed_args()

    unknown = set(arguments.only) - set(names)
    if unknown:
        parser.error(f"the page has no table of {', '.join(unknown)}")
    if "DATA" not in os.environ and not arguments.only:
        print("trackers: left as it is, because DATA names no folder with real trackers")
        names.remove("trackers")

    page = PAGE
    if arguments.small:
        page = arguments.build / PAGE.name
        page.write_bytes(PAGE.read_bytes())

    this_run = origin(arguments.build)
    failed = []
    for name in arguments.only or names:
        began = time.monotonic()
        table = measure(name, arguments.build, arguments.small)
        print(f"{name}, {time.monotonic() - began:.0f} s:\n{table or 'FAILED'}", flush=True)
        if table is None:
            failed.append(name)
            continue

        text = page.read_text(encoding="utf-8")
        origins = {**read_origins(text), name: this_run}
        page.write_text(with_origins(with_block(text, name, table), origins), encoding="utf-8")

    if failed:
        sys.exit(f"{page} keeps the last tables of the benchmarks that failed. To repeat them:\n"
                 f"    make bench ONLY='{' '.join(failed)}'")
    print(f"wrote {page}")


if __name__ == "__main__":
    main()
