#!/usr/bin/env python3
"""Runs each story of stories.txt through every front end, and compares it with the command line:
the result of each step, and the state at the end. A step that a front end does not offer goes
through the command line there too.

    STRATA=build/strata tests/actions/same_stories.py [WORDS OF A STORY'S NAME]
"""

import contextlib
import os
import re
import shlex
import sys
import tempfile
from dataclasses import dataclass, replace

import mcp_map
from front_ends import OTHERS, Call, CommandLine, Page
from workspace import Workspace

ACTIONS = set(mcp_map.MAP) | Page.READS | Page.WRITES | {"lock acquire"}

# The differences that are meant, as patterns of whole faults.
MEANT = [
    # No command runs for once_begin, so there is no directory. It proposes and starts in one step.
    r"mcp: .*\.directory is '', but on the command line 'HOME/tree'",
    r"mcp: state\.timeline lacks \[('operation \w+ proposed by \w+'(, )?)+\], and has in addition \[\]",
    # A look at the page is nobody's sign of life.
    r"page: pat: status: answer\.data\.agent is None, but on the command line 'pat'",
]


@dataclass
class Step:
    line: str
    call: Call = None  # None for a line of the shell
    done: bool = True
    mentions: str = ""


def parse_step(line):
    if line.startswith("$ "):
        return Step(line)

    agent, _, rest = line.partition(": ")
    command, _, mentions = rest.partition(" -> ")
    words = shlex.split(command.removeprefix("! "))
    name_size = 2 if " ".join(words[:2]) in ACTIONS else 1
    call = Call(agent, " ".join(words[:name_size]))
    for word in words[name_size:]:
        if word.startswith("--"):
            name, has_value, value = word[2:].partition("=")
            call.options[name] = value if has_value else True
        else:
            call.arguments.append(word)
    return Step(line, call, not command.startswith("! "), mentions)


def read_stories():
    stories = {}
    with open(os.path.join(os.path.dirname(__file__), "stories.txt"), encoding="utf-8") as file:
        for line in map(str.strip, file):
            if line.startswith("== "):
                steps = stories[line[3:]] = []
            elif line and not line.startswith("#"):
                steps.append(parse_step(line))
    return stories


def with_variables(call, variables):
    arguments = [variables.get(word, word) for word in call.arguments]
    options = {name: variables.get(value, value) for name, value in call.options.items()}
    return replace(call, arguments=arguments, options=options)


def remember(variables, result):
    data = (result.answer or {}).get("data")
    if result.done and isinstance(data, dict) and data.get("token"):
        variables["$token"] = str(data["token"])


def tell(steps, front_end_class):
    """The results by the index of their step, and the state at the end."""
    with contextlib.ExitStack() as stack:
        workspace = Workspace(stack.enter_context(tempfile.TemporaryDirectory()))
        command_line = stack.enter_context(contextlib.closing(CommandLine(workspace)))
        front_end = stack.enter_context(contextlib.closing(front_end_class(workspace)))
        results, variables = {}, {}
        for index, step in enumerate(steps):
            if step.call is None:
                workspace.shell(step.line[2:])
                continue

            if "$case" in step.line:
                variables["$case"] = workspace.read([["pending"]])["pending"]["cases"][0]["id"]
            through = front_end if front_end.offers(step.call) else command_line
            result = through.do(with_variables(step.call, variables))
            remember(variables, result)
            results[index] = replace(result, answer=workspace.comparable(result.answer))
        return results, workspace.state()


def differences(expected, found, path):
    if isinstance(expected, dict) and isinstance(found, dict):
        for key in {**expected, **found}:
            yield from differences(expected.get(key, "(absent)"), found.get(key, "(absent)"),
                                   f"{path}.{key}")
    elif isinstance(expected, list) and isinstance(found, list) and len(expected) == len(found):
        for index, pair in enumerate(zip(expected, found)):
            yield from differences(*pair, f"{path}[{index}]")
    elif isinstance(expected, list) and isinstance(found, list):
        missing = [item for item in expected if item not in found]
        extra = [item for item in found if item not in expected]
        yield f"{path} lacks {missing!r:.300}, and has in addition {extra!r:.300}"
    elif expected != found:
        yield f"{path} is {found!r:.300}, but on the command line {expected!r:.300}"


def faults_of_step(step, result, reference):
    if result.done != step.done:
        yield f"it was {'done' if result.done else 'refused'}: {result.text.strip():.300}"
    elif step.mentions not in result.text:
        yield f"the answer is {result.text.strip():.300}"
    elif result.answer is not None:
        yield from differences(reference.answer, result.answer, "answer")
    elif result.fields:
        data = reference.answer.get("data", {})
        data = data.get("task", data)
        yield from differences({name: data.get(name) for name in result.fields}, result.fields,
                               "data")


def faults_of_story(steps):
    calls = [step.call for step in steps if step.call]
    reference_results, reference_state = reference = tell(steps, CommandLine)
    told = {CommandLine: reference}
    told.update({other: tell(steps, other) for other in OTHERS if any(map(other.offers, calls))})

    for front_end, (results, state) in told.items():
        for index, result in results.items():
            for fault in faults_of_step(steps[index], result, reference_results[index]):
                yield f"{front_end.name}: {steps[index].line}: {fault}"
        for fault in differences(reference_state, state, "state"):
            yield f"{front_end.name}: {fault}"


def faults_of_coverage(stories):
    calls = [step.call for steps in stories.values() for step in steps if step.call]
    for front_end, actions in zip(OTHERS, [set(mcp_map.MAP), Page.READS | Page.WRITES]):
        told = {call.action for call in calls if front_end.offers(call)}
        for action in sorted(actions - told):
            yield f"{front_end.name}: no story has `{action}`"


def main():
    stories = read_stories()
    wanted = " ".join(sys.argv[1:])
    checks = {name: faults_of_story(steps) for name, steps in stories.items()}
    checks["each action has a story"] = faults_of_coverage(stories)

    failed = False
    for name, check in checks.items():
        if wanted in name:
            faults = [fault for fault in check if not re.fullmatch("|".join(MEANT), fault)]
            print("not ok" if faults else "ok", name, flush=True)
            print("".join(f"    {fault}\n" for fault in faults), end="")
            failed = failed or bool(faults)
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
