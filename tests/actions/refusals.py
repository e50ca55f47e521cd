#!/usr/bin/env python3
"""A refused action changes nothing.

Each action of the table gets calls with one invalid parameter, and calls with valid ones that may
not fit the state. They begin in the workspace of refusals.txt. The calls that succeed change it, so
later calls meet other states. After each refusal, all that is recorded must be as it was before.

    STRATA=build/strata tests/actions/refusals.py [--seed N] [--rounds N] [ACTION ...]
"""

import argparse
import collections
import contextlib
import json
import random
import re
import shlex
import sys
import tempfile

import mcp_map
import table
from front_ends import PERSON, Call, CommandLine, Mcp
from story import read_stories, tell
from workspace import Workspace, differences

# In refusals.txt, agents, entities, attributes, keys, locks, paths and budgets have these names.
# So a parameter of any kind often names something that exists.
NAMES = ["a", "b", "c", "d", "e"]
TASKS = [str(number) for number in range(1, 13)]
WRONG_WORDS = ["", " ", "a b", "a\nb", "\x1b[2J", "x" * 5000, "none", "file:a", "#1", "*"]
WRONG_TASKS = ["999", "999", "0", "x", "", "key:none", "1@nowhere"]

# Valid values of the words that are no names, by a pattern of the parameter's name.
WORDS = {
    "amount|cost|lost|ask.above|change": ["1", "5", "+1", "1000"],
    "take": ["1", "2", "latest"],
    "state": ["open", "done", "failed", "cancelled", "blocked"],
    "ids?|task|parent|after|before|behind|answers|read": TASKS,
}

# No call may wait, and no term may end while the test runs.
NEVER_GIVEN = {"wait", "wait_ms"}
LONG_MS = 3600000


def valid_word(rng, name):
    pools = [words for pattern, words in WORDS.items() if re.fullmatch(pattern, name)]
    return rng.choice(pools[0] if pools else NAMES)


def choose(rng, names, required, wrong):
    """Many options together mostly exclude each other, and are then refused before any write."""
    optional = [name for name in names if name not in required and name not in NEVER_GIVEN]
    count = min(len(optional), rng.choice([0, 1, 2, 3, 1 + len(optional) // 3]))
    chosen = {*required, *rng.sample(optional, count), wrong}
    return [name for name in names if name in chosen]


class CommandLineCalls:
    front_end = CommandLine

    def __init__(self, rng, command_line, workspace):
        self.rng = rng
        self.command_line = command_line
        self.workspace = workspace

    def parameters(self, action):
        return {param["name"]: param for param in table.ACTIONS[action]["params"]}

    def valid(self, param):
        if param["name"] == "token":
            tokens = re.findall(r'"token": (\d+)', json.dumps(self.workspace.ledger_state))
            return self.rng.choice(["1", *tokens])
        return self.rng.choice({
            "flag": [True],
            "task": TASKS,
            "choice": (param["placeholder"] or "").split("|"),
            "number": ["1", "2", "3"],
            "duration": [f"{LONG_MS}ms"],
            "time": ["1h", "2099-01-01"],
        }.get(param["type"]) or [valid_word(self.rng, param["name"])])

    def invalid(self, param):
        least, most = int(param["min"]), int(param["max"])
        beyond = [most + 1, -1] + [least - 1] * (least > 1)
        too_long = ["x" * (most + 1)] if most < 100000 else []  # the system limits an argument
        return self.rng.choice({
            "flag": ["yes"],
            "task": WRONG_TASKS,
            "choice": ["other", ""],
            "number": [*map(str, beyond), "1.5", "x", ""],
            "duration": [*(f"{ms}ms" for ms in beyond), "soon"],
            "time": ["never", "2026-13-45"],
            "text": ["", "@missing", "\udcff", *too_long],
            "output": ["@missing"],
        }.get(param["type"]) or [*WRONG_WORDS, *WRONG_TASKS, "\udcff", *too_long])

    def call(self, action, wrong):
        params = self.parameters(action)
        required = [name for name, param in params.items() if param["required"]]
        agents = [PERSON] * (9 if table.ACTIONS[action]["for_people"] else 1) + NAMES[:3]
        call = Call(self.rng.choice(agents), action, options={"wait": "1ms"})
        for name in choose(self.rng, list(params), required, wrong):
            param = params[name]
            value = self.invalid(param) if name == wrong else self.valid(param)
            if param["option"]:
                call.options[param["option"].removeprefix("--")] = value
            else:
                call.arguments.append(value)

        # Some actions have no parameter that could be wrong.
        if wrong == "":
            call.arguments += ["surplus"] * 5
        return f"{call.agent}: {shlex.join(call.words())!a:.300}", self.command_line.do(call)


class McpCalls:
    front_end = Mcp

    def __init__(self, rng, mcp, _workspace):
        self.rng = rng
        self.mcp = mcp
        tools = mcp.request("tools/list", {})["result"]["tools"]
        self.schemas = {tool["name"]: tool["inputSchema"] for tool in tools}

    def parameters(self, action):
        assert action in mcp_map.MAP, f"MCP offers `{action}`: add it to mcp_map.py"
        tool, _, _, fixed = mcp_map.MAP[action]
        fields = self.schemas[tool]["properties"] if tool else {}
        return {name: field for name, field in fields.items() if name not in fixed}

    def valid(self, name, field):
        word = valid_word(self.rng, name)
        return self.rng.choice(field.get("enum") or {
            "boolean": [True, True, False],
            "integer": [LONG_MS] if name.endswith("_ms") else [1, 2, 3],
            "array": [[word], [word, valid_word(self.rng, name)]],
            "string": [word],
        }[field["type"]])

    def invalid(self, name, field):
        word = self.rng.choice([*WRONG_WORDS, *WRONG_TASKS, "a\0b", "x" * 200000])
        return self.rng.choice({
            "boolean": ["yes", 1],
            "integer": [-1, field.get("maximum", 2**62) + 1, 1.5, "1"],
            "array": ["1", [1], [valid_word(self.rng, name), word]],
            "string": [word] * 5 + [5],
        }[field["type"]])

    def call(self, action, wrong):
        tool, positional, _, fixed = mcp_map.MAP[action]
        fields = self.parameters(action)
        required = [*self.schemas[tool].get("required", []), *positional]
        arguments = dict(fixed)
        for name in choose(self.rng, list(fields), required, wrong):
            value_of = self.invalid if name == wrong else self.valid
            arguments[name] = value_of(name, fields[name])

        if wrong != "agent":
            arguments["agent"] = self.rng.choice(NAMES[:3])
        if wrong == "":
            arguments["surplus"] = 1
        return f"{tool} {json.dumps(arguments):.300}", self.mcp.call_tool(tool, arguments)


def plan(rng, calls, actions):
    """Pairs of an action and its wrong parameter. None: all are valid. "": one that it lacks."""
    pairs = []
    for action in actions:
        names = [name for name in calls.parameters(action) if name not in NEVER_GIVEN]
        row = table.ACTIONS[action]
        wrongs = [*names, None]
        if not row["reads"]:
            wrongs += [None] * len(names)

        # A task has the most states, and a change to it the most steps.
        names_a_task = any(param["type"] == "task" and param["required"] for param in row["params"])
        if names_a_task and not row["reads"]:
            wrongs *= 4
        pairs += [(action, wrong) for wrong in [*wrongs, ""]]
    rng.shuffle(pairs)
    return pairs


def faults_of_round(seed, calls_class, actions, refused):
    rng = random.Random(seed)
    with contextlib.ExitStack() as stack:
        workspace = Workspace(stack.enter_context(tempfile.TemporaryDirectory()))
        front_end = stack.enter_context(contextlib.closing(calls_class.front_end(workspace)))
        for step, result in tell(read_stories("refusals.txt")["many states"], workspace, front_end):
            assert result.done == step.done, f"{step.line}: {result.text}"

        calls = calls_class(rng, front_end, workspace)
        for action, wrong in plan(rng, calls, actions):
            before = workspace.recorded()
            line, result = calls.call(action, wrong)
            if not result.refused:
                continue

            refused[action] += 1
            changes = list(differences(before, workspace.recorded(), "afterwards"))
            if changes:
                answer = result.text.strip().rpartition("\n")[2]
                yield "\n    ".join([f"--seed {seed}: {line}", f"{answer:.300}", *changes[:3]])


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--seed", type=int, default=1, help="of the first round")
    parser.add_argument("--rounds", type=int, default=1)
    parser.add_argument("actions", nargs="*", default=list(table.ACTIONS))
    options = parser.parse_args()

    failed = False
    for calls_class in CommandLineCalls, McpCalls:
        name = calls_class.front_end.name
        actions = sorted(table.offered_to(name) & set(options.actions))
        refused = collections.Counter()
        faults = []
        for seed in range(options.seed, options.seed + options.rounds):
            faults += faults_of_round(seed, calls_class, actions, refused)
        faults += [f"`{action}` was never refused" for action in actions if not refused[action]]

        print("not ok" if faults else "ok", f"{name}: {sum(refused.values())} refusals",
              f"of {len(actions)} actions", flush=True)
        print("".join(f"  {fault}\n" for fault in faults), end="")
        failed = failed or bool(faults)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
