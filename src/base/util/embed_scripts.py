#!/usr/bin/env python3
"""embed_scripts.py FILE... - prints each script as a C string: that of github.sh is github_script."""
import sys
from pathlib import Path


def main() -> None:
    for file in map(Path, sys.argv[1:]):
        print(f"static const char {file.stem}_script[] =")
        for line in file.read_bytes().splitlines(keepends=True):
            print('"\\x' + line.hex(" ").replace(" ", "\\x") + '"')
        print(";")


if __name__ == "__main__":
    main()
