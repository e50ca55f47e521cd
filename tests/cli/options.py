#!/usr/bin/env python3
"""options.py - every option that a command takes is looked at by its handler, or by what that calls.

The table of commands says which options a command takes; an option that no function looks at would be accepted
and dropped. Functions are found by their layout (clang-format): a body ends with a brace in the first column.
"""
import pathlib
import re
import sys

SOURCES = pathlib.Path(__file__).resolve().parents[2] / "src" / "cli"
FUNCTION = re.compile(r"^[a-z][^\n;={]*?\b(\w+)\([^;{]*?\)\n\{\n(.*?)^\}", re.M | re.S)
TABLE = re.compile(r"_commands\[\] = \{\n(.*?)^\};", re.M | re.S)
COMMAND = re.compile(r'^    \{"([a-z -]+)", ".*?\b(cmd_\w+), [A-Z0_| ]+\}', re.M | re.S)


def reached(bodies, start):
    """The names and bodies of all functions that a function can call."""
    seen, rest = set(), [start]
    while rest:
        name = rest.pop()
        if name not in seen and name in bodies:
            seen.add(name)
            rest += re.findall(r"\b\w+\b", bodies[name])
    return "\n".join(bodies[name] for name in seen)


def main():
    bodies = {}
    for path in SOURCES.rglob("*.c"):
        for name, body in FUNCTION.findall(path.read_text(encoding="utf-8")):
            bodies[name] = bodies.get(name, "") + body  # static ones of one name: any of them
    table = "".join(path.read_text(encoding="utf-8") for path in SOURCES.rglob("*.c"))
    repeated = set(re.findall(r"(opt_\w+) = \{[^}]*CLI_OPTION_REPEATS\}", table))
    commands = [command for rows in TABLE.findall(table) for command in COMMAND.finditer(rows)]
    if len(commands) < 60:
        sys.exit(f"only {len(commands)} commands found")
    dropped = 0
    for command in commands:
        text = reached(bodies, command[2])
        for option in sorted(set(re.findall(r"&(opt_\w+)", command[0]))):
            wanted = "repeated" if option in repeated else "limit" if option == "opt_limit" else option
            if not re.search(rf"\b{wanted}\b", text):
                print(f"strata {command[1]}: {option} is taken, and nothing looks at it")
                dropped += 1
    sys.exit(dropped > 0)


main()
