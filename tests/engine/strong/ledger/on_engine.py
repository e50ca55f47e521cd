#!/usr/bin/env python3
"""on_engine.py etcd|git TEST [ARGUMENT...] - runs a test program or a .bats file on that engine.

The tests in file_engine_only.txt are left out, and on Git also those in git/left_out.txt.
"""
import os
import re
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
LISTS = {"etcd": ["file_engine_only.txt"], "git": ["file_engine_only.txt", "git/left_out.txt"]}


def main(engine: str, test: str, *arguments: str) -> None:
    lines = [line for name in LISTS[engine] for line in (HERE / name).read_text().splitlines()]
    left_out = [line for line in lines if line and line[0] != "#"]

    command = [test, *arguments]
    if test.endswith(".bats"):
        names = re.findall(r'^@test "(.*)" {', Path(test).read_text(), re.M)
        wanted = [re.sub(r"\\?[^\w ]", ".+", name) for name in names if name not in left_out]
        command = ["bats", "-f", f"^({'|'.join(wanted)})$", test]
    os.environ["STRATA_TESTS_LEFT_OUT"] = "\n".join(["", *left_out, ""])
    wrapper = HERE / engine / f"with_{engine}.sh"
    os.execv(wrapper, [wrapper.name, *command])


if __name__ == "__main__":
    main(*sys.argv[1:])
