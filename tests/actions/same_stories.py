#!/usr/bin/env python3
"""Runs each story of stories.txt through every front end, and compares it with the command line:
the result of each step, and the state at the end. It also fails if the table of actions has
one that MCP or the page offers, and that no story takes through it.

    STRATA=build/strata tests/actions/same_stories.py [--interrupted] [WORDS OF A STORY'S NAME]

With --interrupted, the only other front end is JSON with a server that is killed after each write.
"""

import contextlib
import re
import sys
import tempfile
from dataclasses import replace

from front_ends import OTHERS, CommandLine
from interrupted import Interrupted
from served import grant
from story import read_stories, tell
from workspace import Workspace, differences

# The differences that are meant, as patterns of whole faults.
MEANT = [
    # No command runs for once_begin, so there is no directory. It proposes and starts in one step.
    r"mcp( over http)?: .*\.directory is '', and not 'HOME/tree'",
    r"mcp( over http)?: state\.timeline lacks \[('operation \w+ proposed by \w+'(, )?)+\], "
    r"and has in addition \[\]",
    # A look at the page is nobody's sign of life.
    r"page: pat: status: answer\.data\.agent is None, and not 'pat'",
    # A wrong call names the member of JSON, and not the option or the help of a command.
    r"json: .*: answer\.error\.message is '\w+ (is|must be|takes) .*', and not '(--[a-z-]+|[A-Z]+) (is|must be|takes) .*'",
    r"json: .*: answer\.error\.hint is '', and not 'see: strata help [a-z ]+'",
    r"json: .*: answer\.error\.recorded is False, and not '\(absent\)'",
    # No secret opens a tracked file.
    r"(json|url): pat: ! fact set file:.*: answer\.error\.(message|hint|action) is .*",
    # An agent with a secret has no directory on this machine, and so no work to hand in for landing.
    r"(json|url|mcp over http): .*\.(directory|left\.tree) is '', and not 'HOME/tree'",
    r"(json|url|mcp over http): state\.show \d\.history\[\d\]\.value is '(?P<left>.*)', and not '(?P=left)HOME/tree'",
    r"(json|url): ann: ! done 1: answer\.error\.\w+ is '(denied'|.*from a work tree'|.*push your work).*",
]


def results_and_state(steps, front_end_class):
    with contextlib.ExitStack() as stack:
        workspace = Workspace(stack.enter_context(tempfile.TemporaryDirectory()))
        agents = sorted({step.call.agent for step in steps if step.call})
        workspace.secrets = {agent: grant(workspace, agent, "--tasks") for agent in agents}
        front_end = stack.enter_context(contextlib.closing(front_end_class(workspace)))
        results = [(step, replace(result, answer=workspace.comparable(result.answer)))
                   for step, result in tell(steps, workspace, front_end)]
        return results, workspace.state()


def faults_of_step(step, result, reference):
    if result.done != step.done:
        yield f"it was {'done' if result.done else 'refused'}: {result.text.strip():.300}"
    elif result.changes:
        yield from result.changes
    elif step.mentions not in result.text:
        yield f"the answer is {result.text.strip():.300}"
    elif result.answer is not None:
        yield from differences(reference.answer, result.answer, "answer")
    elif result.fields:
        data = reference.answer.get("data", {})
        data = data.get("task", data)
        yield from differences({name: data.get(name) for name in result.fields}, result.fields,
                               "data")


def faults_of_story(steps, others):
    calls = [step.call for step in steps if step.call]
    told = {front_end: results_and_state(steps, front_end) for front_end in [CommandLine, *others]
            if any(map(front_end.offers, calls))}
    reference_results, reference_state = told[CommandLine]

    for front_end, (results, state) in told.items():
        for (step, result), (_, reference) in zip(results, reference_results):
            for fault in faults_of_step(step, result, reference):
                yield f"{front_end.name}: {step.line}: {fault}"
        for fault in differences(reference_state, state, "state"):
            yield f"{front_end.name}: {fault}"


def faults_of_coverage(stories, others):
    calls = [step.call for steps in stories.values() for step in steps if step.call and step.done]
    for front_end in others:
        told = {call.action for call in calls if front_end.offers(call)}
        for action in sorted(front_end.actions - told):
            yield f"{front_end.name}: `{action}` is done in no story"


def main():
    stories = read_stories("stories.txt")
    interrupts = sys.argv[1:2] == ["--interrupted"]
    others = [Interrupted] if interrupts else OTHERS
    wanted = " ".join(sys.argv[1 + interrupts:])
    checks = {name: faults_of_story(steps, others) for name, steps in stories.items()}
    checks["each action has a story"] = faults_of_coverage(stories, others)

    failed = False
    for name, check in checks.items():
        if wanted in name:
            faults = [fault for fault in check if not re.fullmatch("|".join(MEANT), fault)]
            print("not ok" if faults else "ok", name, flush=True)
            print("".join(f"    {fault}\n" for fault in faults), end="")
            failed = failed or bool(faults)

    if interrupts:
        print(f"# the server was killed {Interrupted.kills} times")
        failed = failed or Interrupted.kills == 0
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
