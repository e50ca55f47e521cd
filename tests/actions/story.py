"""Reads a story, and runs it through a front end. stories.txt explains the lines."""

import contextlib
import os
import shlex
from dataclasses import dataclass, replace

import table
from front_ends import Call, CommandLine
from workspace import differences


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
    name_size = 2 if " ".join(words[:2]) in table.COMMANDS else 1
    call = Call(agent, " ".join(words[:name_size]))
    for word in words[name_size:]:
        if word.startswith("--"):
            name, has_value, value = word[2:].partition("=")
            call.options[name] = value if has_value else True
        else:
            call.arguments.append(word)
    return Step(line, call, not command.startswith("! "), mentions)


def read_stories(file_name):
    stories = {}
    with open(os.path.join(os.path.dirname(__file__), file_name), encoding="utf-8") as file:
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


def tell(steps, workspace, front_end):
    """Yields each step with its result. What the front end does not offer goes through the command
    line."""
    variables = {}
    with contextlib.closing(CommandLine(workspace)) as command_line:
        for step in steps:
            if step.call is None:
                variables["$output"] = workspace.shell(step.line[2:])
                continue

            through = front_end if front_end.offers(step.call) else command_line
            before = None if step.done else workspace.recorded()
            result = through.do(with_variables(step.call, variables))
            if before and result.refused:
                result.changes = list(differences(before, workspace.recorded(), "afterwards"))
            remember(variables, result)
            yield step, result
