#!/usr/bin/env python3
"""options.py - every option of a command, and every parameter of an action, is looked at by its function or by what that calls.

The table of commands says which options a command takes; an option that no function looks at would be accepted
and dropped. Functions are found by their layout (clang-format): a body ends with a brace in the first column.
"""
import functools
import pathlib
import re
import sys

SOURCES = pathlib.Path(__file__).resolve().parents[3] / "src"
FUNCTION = re.compile(r"^[a-z][^\n;={]*?\b(\w+)\([^;{]*?\)\n\{\n(.*?)^\}", re.M | re.S)
STATIC_ARRAY = re.compile(r"(\w+)\[\] = \{\n(.*?)^\};", re.M | re.S)
TABLE = re.compile(r"_commands\[\] = \{\n(.*?)^\};", re.M | re.S)
COMMAND = re.compile(r'^    \{"([a-z -]+)", ".*?\b(cmd_\w+), [A-Z0_| ]+\}', re.M | re.S)
ACTION = re.compile(r'^        \.name = "([a-z -]+)",\n(.*?)^    \},', re.M | re.S)
ACTION_FOLDERS = ("dispatch", "facts", "agents", "coordination", "tasks", "operator")
# The dispatcher and the listings look at these for all actions.
FOR_ALL_ACTIONS = {"param_by", "param_limit"}


@functools.cache
def words_of(body):
    return set(re.findall(r"\w+", body))


def reached(bodies, start):
    """The names and bodies of all functions that a function can call."""
    seen, rest = set(), [start]
    while rest:
        name = rest.pop()
        if name not in seen and name in bodies:
            seen.add(name)
            rest += words_of(bodies[name])
    return "\n".join(bodies[name] for name in seen)


def source_of(folder):
    return "".join(path.read_text(encoding="utf-8") for path in (SOURCES / folder).rglob("*.c"))


def bodies_of(source):
    bodies = {}
    for name, body in FUNCTION.findall(source):
        bodies[name] = bodies.get(name, "") + body  # static ones of one name: any of them
    return bodies


def field_params(source):
    """The parameters that have the name of a task's field. field_values_read() looks at all of them."""
    fields = set(re.findall(r'\.name = "(\w+)"', (SOURCES / "engine/causal/task_fields.c").read_text(encoding="utf-8")))
    params = re.findall(r'struct param (\w+) = \{\s*\.name = "(\w+)"', source)
    return {param for param, name in params if name.removeprefix("no_") in fields}


def dropped_parameters():
    source = "".join(source_of(f"actions/{name}") for name in ACTION_FOLDERS)
    bodies = bodies_of(source)
    actions = ACTION.findall(source)
    if len(actions) < 70:
        sys.exit(f"only {len(actions)} actions found")
    for name, row in actions:
        text = "".join(reached(bodies, function) for function in re.findall(r"\.(?:run|text) = (\w+)", row))
        in_common = FOR_ALL_ACTIONS | (field_params(source) if "field_values_read(" in text else set())
        for param in sorted(set(re.findall(r"&(param_\w+)", row)) - in_common):
            if not re.search(rf"\b{param}\b", text):
                yield f"strata {name}: {param} is taken, and nothing looks at it"


def dropped_options():
    table = source_of("frontends/cli")
    bodies = bodies_of(table)
    # A function may look at its options through an array of them.
    for name, rows in STATIC_ARRAY.findall(table):
        if re.match(r"\s*\{&opt_", rows):
            bodies[name] = bodies.get(name, "") + rows
    repeated = set(re.findall(r"(opt_\w+) = \{[^}]*CLI_OPTION_REPEATS\}", table))
    commands = [command for rows in TABLE.findall(table) for command in COMMAND.finditer(rows)]
    if len(commands) < 50:
        sys.exit(f"only {len(commands)} commands found")
    for command in commands:
        text = reached(bodies, command[2])
        for option in sorted(set(re.findall(r"&(opt_\w+)", command[0]))):
            wanted = "repeated" if option in repeated else "limit" if option == "opt_limit" else option
            if not re.search(rf"\b{wanted}\b", text):
                yield f"strata {command[1]}: {option} is taken, and nothing looks at it"


sys.exit("\n".join([*dropped_options(), *dropped_parameters()]) or 0)
