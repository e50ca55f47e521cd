#!/usr/bin/env python3
"""No secret reaches the remote, whichever command, MCP tool or HTTP route it is given to.

Before a step of stories.txt, each text parameter of its action gets a new token, once in each front end.
COMMANDS has what no story does. At the end, the test reads all objects of the remote.
Each command that writes must have refused a token, or be in COMMANDS or NO_TEXT. So a new one fails this test.

    STRATA=build/strata tests/actions/planted_secrets.py
"""

import base64
import contextlib
import os
import pty
import random
import re
import string
import subprocess
import sys
import tempfile
from dataclasses import replace

import table
from front_ends import CommandLine, Json, Mcp, Page
from served import Server, as_person, grant
from story import read_stories, remember, with_variables
from workspace import PATIENCE_S, Workspace

REFUSAL = "what looks like a GitHub token"

# The commands that a line covers, its exit code, and the line. Each @ becomes a new token. A line runs at a terminal.
# `job` uses the server. `hook` sends its argument to a client's hook.
COMMANDS = [
    ("once", 0, "strata once --key a -- true -H 'Authorization: Bearer @'"),
    ("once", 0, "export T=@ U=@; strata once --key b -- sh -c 'echo $T; echo $U >&2'"),
    ("once", 0, "export T=@; strata once --key c -- sh -c 'echo $T >&2'"),
    ("once", 114, "strata once --key @ -- true"),
    ("once", 113, "q='--key d --class queryable'; strata once $q -- sh -c 'kill -9 $$'; "
                "strata once $q --check 'echo @' -- sh -c 'kill -9 $$'"),
    ("budget set", 4, "strata budget set ads 5 EUR && strata budget set @ 5 EUR"),
    ("spend", 0, "strata spend ads 1 --key e -- echo @"),
    ("lock", 114, "strata lock @ -- true"),
    ("work", 0, "export T=@; strata add one; strata work --wait 0s -- sh -c 'echo $T'"),
    ("work", 0, "export T=@; strata add two; strata work --wait 0s -- sh -c 'echo $T; echo $T >&2; false'; "
                "strata list --all | grep -q 'failed.*two'"),
    ("once begin, once output, once checked", 113,
     "job once --key f -- sh -c 'echo @; kill -9 $$'; "
     "job once --key g -- sh -c 'echo @; echo @ >&2' && "
     "job once --key h --class queryable -- sh -c 'kill -9 $$'; "
     "job once --key h --class queryable --check 'echo @' -- sh -c 'kill -9 $$'"),
    ("once put-part", 0, "export T=@; job once --key long -- sh -c 'seq 30000; echo $T'"),
    ("once period", 114, "job once --key @ --per day -- true"),
    ("work end, work output, work partial, work return", 0,
     "export T=@; strata add three; job work --wait 0s -- sh -c 'echo $T' && strata list --all | grep -q 'done.*three'"),
    ("hook, hook begin, hook end", 0,
     """strata rules --once-tool mcp__mail__send && call='"tool_use_id":"1","tool_name":"mcp__mail__send","tool_input":{"to":"@"}' && """
     """hook pre-tool "$call" && hook post-tool "$call"',"tool_response":"@"' && """
     """strata op list | grep -q mail_send.*committed"""),
    ("mcp", 0, """printf '%s\\n' '{"jsonrpc":"2.0","id":0,"method":"initialize","params":{"protocolVersion":"2025-06-18", """
               """ "capabilities":{},"clientInfo":{"name":"t","version":"1"}}}' """
               """'{"jsonrpc":"2.0","id":1,"method":"tools/call","params":{"name":"create_entities","arguments":"""
               """{"entities":[{"name":"db","entityType":"x","observations":["@"]}]}}}' | """
               """strata mcp --memory | grep -q 'looks like'"""),
    ("import", 4, "echo '- [ ] use @' >plan.md; strata import plan.md"),
    ("import", 4, """echo '{"type":"entity","name":"db","entityType":"x","observations":["@"]}' >graph.jsonl; """
                  "strata import graph.jsonl"),
    ("track", 0, "echo plain >note.md; strata track note.md; echo @ >>note.md; strata pending | grep -q 'may have a secret'"),
    ("track", 0, "mkdir d; strata track d/; echo @ >d/new.md; strata sync; strata pending | grep -q d/new.md"),
    ("append", 0, "echo plain >log.md; strata track log.md; strata append log.md @; strata pending | grep -q log.md"),
    ("view add, view render", 0,
     "strata view add queue -f QUEUE.md; echo '- [ ] use @' >>QUEUE.md; sed -i 's/three/@/' QUEUE.md; strata view render; "
     "strata pending | grep -q QUEUE.md"),
    ("beat", 4, "strata beat @"),
    ("count", 4, "strata count @ +1"),
    ("agent register", 4, "strata agent register --agent @"),
    ("op report", 4, "strata op begin --key i -q >token; strata op start i --token $(cat token); "
                     "strata op report i --token $(cat token) --result @"),
    ("free", 0, "strata lock acquire l --agent bob; strata free bob --reason @ || true"),
    ("rules", 4, "strata rules --once-tool @"),
    ("notify add", 0, "strata notify add -- true @ && strata notify remove 1"),
    ("restored", 4, "strata restored --reason @"),
    ("coordinator move", 4, "strata coordinator move --force --reason @"),
    ("run, land", 0,
     "export T=@ U=@; echo 'echo $U; test ! -e bad' >check.sh; git add check.sh; git commit -qm check; git branch target; "
     "strata rules --land target --check ': @; sh check.sh' --attempts 1 && n=$(strata add four -c night) && "
     "strata run -c night -- sh -c 'echo $T; touch bad'; strata show $n --json | grep -q '[*][*][*][*]'"),
    ("undo", 4, "n=$(strata add five -c day) && strata run -c day -- touch good; strata undo $n --again --comment @"),
    ("plan", 0, """echo '{"tasks":[{"id":1,"title":"use @","lines":1}]}' >answer; """
                "echo 'Build a shop.' >idea.md; strata plan idea.md --yes -- cat $PWD/answer; strata list | grep -q 'use [*]'"),
]

# These record no text of their caller, or only names that are recorded already.
NO_TEXT = {
    "__complete", "acknowledge", "archive", "archive auto", "archive list", "audit", "backup", "clean", "completion",
    "doctor", "export", "format raise", "help", "init", "ledger-background", "log verify", "merge-driver",
    "merge-state", "prime", "redact", "restore", "share", "sync", "top", "uninit", "untrack", "view remove", "watch",
    "whoami", "access list", "access revoke", "notify list", "notify remove", "notify test", "quarantine dismiss",
    "quarantine list", "quarantine restore", "quarantine show", "cluster end", "cluster invite", "cluster join",
    "cluster leave", "cluster pin-keys", "cluster prefer", "cluster start", "cluster status",
    "access grant", "agent await", "agent retire", "budget remove", "claim", "dep add", "dep remove", "fact unset", "keep",
    "landing add", "landing retry", "landing waive", "move", "next", "op prune", "op start", "renew",
    "reserve release", "resume", "revert", "unlock", "wait",
    "hook close", "once retry", "once unsettle", "work aside", "work renew",
}
# These only carry other commands.
NO_TEXT |= {"page-request", "serve"}
# Their reason is recorded only in a cluster, or with a lost CI job, which this test does not have.
UNTRIED = {"cluster recover", "op machine-off"}

FUNCTIONS = """
strata() { "$STRATA" "$@"; }
job() { (cd / && STRATA_URL=$URL STRATA_SECRET=$ACCESS "$STRATA" "$@"); }
hook() { echo '{"session_id":"s",'"$2"'}' | strata hook "$1"; }
"""

rng = random.Random(1)
planted = {}


def new_token(where):
    token = "ghp_" + "".join(rng.choices(string.ascii_letters + string.digits, k=36))
    planted[token] = where
    return token


class Clone(Workspace):
    """Its records and its ledger go to a remote."""

    def shell(self, line):
        if line.startswith('"$STRATA" init'):
            line = ("git config --global user.name ann && git config --global user.email ann@example.invalid && "
                    "git init -q --bare --template= ../hub && git init -q -b main --template= && "
                    f'git remote add origin ../hub && {line} && "$STRATA" sync origin --ledger --yes')
        return super().shell(line)

    def tokens_on_remote(self):
        self.shell('"$STRATA" sync')
        objects = subprocess.check_output(["git", "cat-file", "--batch-all-objects", "--batch"],
                                          cwd=os.path.join(self.home, "hub"))
        results = [base64.b64decode(text) for text in re.findall(rb'"re":"([^"]*)"', objects)]
        everything = b"\n".join([objects, *results]).decode(errors="replace")
        return [token for token in planted if token in everything]


def variants(call):
    """The call with a gap, None, for each text that it has or could have."""
    for index in range(len(call.arguments)):
        yield index, replace(call, arguments=[*call.arguments[:index], None, *call.arguments[index + 1:]])
    for param in table.ACTIONS.get(call.action, {}).get("params", []):
        if param["option"] and param["type"] in {"word", "name", "text", "output"}:
            yield param["option"], replace(call, options=call.options | {param["option"][2:]: None})


class Stories:
    def __init__(self):
        self.tried, self.refused = set(), set()

    def untried(self, front_end, step):
        if step.call is None or not step.done or table.COMMANDS[step.call.action]["reads"] and step.call.action != "count":
            return
        for place, call in variants(step.call):
            key = front_end.name, call.action, place
            if key not in self.tried and front_end.offers(with_variables(call, {None: "1"})):
                yield key, call

    def plant(self, front_end, step, variables):
        for key, call in list(self.untried(front_end, step)):
            self.tried.add(key)
            token = new_token(f"{key[0]}: {key[1]}, {key[2]}")
            with contextlib.suppress(ValueError, AttributeError):  # MCP has a number there
                result = front_end.do(with_variables(call, variables | {None: token}))
                if REFUSAL in result.text:
                    self.refused.add(call.action)
                    assert token not in result.text, result.text

    def faults(self, steps):
        kinds = [kind for kind in (CommandLine, Mcp, Json, Page) if any(any(self.untried(kind, s)) for s in steps)]
        if not kinds:
            return
        with contextlib.ExitStack() as stack:
            clone = Clone(stack.enter_context(tempfile.TemporaryDirectory()))
            agents = {step.call.agent for step in steps if step.call} if Json in kinds else []
            clone.secrets = {agent: grant(clone, agent, "--tasks") for agent in agents}
            command_line = stack.enter_context(contextlib.closing(CommandLine(clone)))
            front_ends = [stack.enter_context(contextlib.closing(kind(clone))) for kind in kinds]
            variables = {}
            for step in steps:
                if step.call is None:
                    variables["$output"] = clone.shell(step.line[2:].replace(".strata", ".git/strata"))
                    continue
                for front_end in front_ends:
                    self.plant(front_end, step, variables)
                remember(variables, command_line.do(with_variables(step.call, variables)))
            yield from (f"the remote has the token of {planted[token]}" for token in clone.tokens_on_remote())


def faults_of_commands():
    with contextlib.ExitStack() as stack:
        clone = Clone(stack.enter_context(tempfile.TemporaryDirectory()))
        access = grant(clone, "ci", "--tasks")
        server = stack.enter_context(contextlib.closing(Server(clone)))
        keyboard, terminal = (stack.enter_context(open(fd, "rb")) for fd in pty.openpty())
        for names, status, line in COMMANDS:
            filled = re.sub("@", lambda _: new_token(line), line)
            done = subprocess.run(["sh", "-c", FUNCTIONS + filled], cwd=clone.dir, stdin=terminal, text=True,
                                  env=clone.env | {"URL": server.url, "ACCESS": access}, capture_output=True,
                                  timeout=PATIENCE_S)
            if done.returncode != status or status in (4, 114) and REFUSAL not in done.stderr:
                yield f"{line}: exit code {done.returncode}: {done.stdout[-300:]}{done.stderr[-600:]}"

        # These two show that the search finds what has left, in a record and in the ledger.
        allowed = [new_token("an operator"), new_token("an operator")]
        for words in ["fact", "set", "a", "b", allowed[0]], ["once", "--key=allowed", "echo", allowed[1]]:
            as_person(clone, "--allow-secret", *words)
        found = clone.tokens_on_remote()
        yield from (f"the remote has the token of {planted[token]}" for token in found if token not in allowed)
        yield from ("the remote lacks a token that an operator has allowed" for token in allowed if token not in found)


def main():
    stories = Stories()
    faults = [fault for steps in read_stories("stories.txt").values() for fault in stories.faults(steps)]
    faults += faults_of_commands()

    covered = stories.refused | NO_TEXT | UNTRIED | {name for names, _, _ in COMMANDS for name in names.split(", ")}
    writers = {row["name"] for row in table.ROWS if not row["reads"]}
    faults += [f"`{name}` writes: give it a story, or add it to COMMANDS or NO_TEXT" for name in sorted(writers - covered)]
    print(*faults, f"{len(planted)} tokens, {len(faults)} faults", sep="\n")
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())
