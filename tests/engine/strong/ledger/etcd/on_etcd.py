#!/usr/bin/env python3
"""on_etcd.py TEST [ARGUMENT...] - runs a test program or a .bats file on the etcd engine.

The tests in file_engine_only.txt are left out.
"""
import os
import re
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
LEFT_OUT = [line for line in (HERE / "file_engine_only.txt").read_text().splitlines() if line and line[0] != "#"]


def main(test: str, *arguments: str) -> None:
    command = [test, *arguments]
    if test.endswith(".bats"):
        names = re.findall(r'^@test "(.*)" {', Path(test).read_text(), re.M)
        wanted = [re.sub(r"\\?[^\w ]", ".+", name) for name in names if name not in LEFT_OUT]
        command = ["bats", "-f", f"^({'|'.join(wanted)})$", test]
    os.environ["STRATA_TESTS_LEFT_OUT"] = "\n".join(["", *LEFT_OUT, ""])
    os.execv(HERE / "with_etcd.sh", ["with_etcd.sh", *command])


if __name__ == "__main__":
    main(*sys.argv[1:])
