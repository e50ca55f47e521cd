#!/usr/bin/env python3
"""cli.py - the commands, options and MCP tools of version 0.1.0, as scripts use them.

    cli.py PROGRAM

Compares the answers with cli-v1.json. There, {"any": TYPE} stands for a value that varies, such as a time.
"""
import json
import os
import re
import signal
import subprocess
import sys
import tempfile
import threading
import time
from concurrent.futures import ThreadPoolExecutor

sys.dont_write_bytecode = True
import tools

COMMON = ["--agent", "ann", "-C", ".", "--dir", ".", "--state-dir", "x", "--json", "-q", "--quiet", "--no-flush",
          "--wait", "1s"]

# Every command with all of its options, which are only read: --help comes last.
OPTIONS = """
init --name x -n --dry-run --agents --agents-md -y --yes --join r --new --git-merge p
uninit -y --yes
status
doctor --fix
beat
agent list
agent register --force
agent retire
fact set -l --link --expect v --expect-absent
fact add -l --link
fact remove -l --link
fact unset --expect v
fact get --as-of 2h
fact list -a A --attribute A --author x --since 2h --until 1h --as-of 1d -n 1 --limit 1 --after a/b --all
history -n 1 --limit 1
search -n 1 --limit 1
count
pending -n 1 --limit 1 --unseen
resolve -l --link --take 1 --value v --seen --all --under e
add --after 1 -c n --channel n --agent a -p 0 --priority 4 --not-before 2h --parent 1 --data t -k k --key k
ready -n 1 --limit 1 -c n --channel n --agent a --parent 1
list -n 1 --limit 1 -c n --channel n --agent a --parent 1 --after 1 --blocked --tree --dot --all
show
update -c n --channel n --agent a -p 0 --priority 4 --not-before 2h --parent 1 --data t --state open --title t --reopen
dep add --kind blocks --kind parent
dep remove --kind blocks --kind parent
next -c n --channel n --term 1h
claim --term 1h
release --token 1
checkpoint --token 1 --data t
done --result t -c n --channel n --next --token 1
fail --reason t --retry-in 5m --token 1
work -c n --channel n --retry-in 5m --term 30s -n 1 --limit 1
send --data t --create
inbox -n 1 --limit 1 --ack
cancel --reason t
once -k k --key k --class naked --class keyed --class queryable --class idempotent --valid-for 1d --timeout 1m --needs-approval --nothing-happened-on 75,76 --check true
op list -n 1 --limit 1 --after k --state proposed --state granted --state executing --state committed --state failed --state expired --state in_doubt
op show
op settle --outcome committed --outcome failed --outcome retry --evidence t --result t --by eve
op approve --reason t --by eve
op reject --reason t --by eve
op again --reason t --by eve
op begin -k k --key k --class naked --valid-for 1d --needs-approval --params t --term 1h
op start --token 1
op renew --token 1 --term 1h
op report --result t --token 1
op refuse --evidence t --token 1
op prune --older-than 90d
lock --ttl 30s
lock acquire --ttl 10m
lock renew --ttl 10m --token 1
lock release --token 1
lock list
fence
reserve --reason t --ttl 1h --shared
reserve check
reserve list
reserve release --token 1
coordinator show
coordinator move --reason t --by eve --force --to d --accept
log -n 1 --limit 1 -f --follow --since 1 --ops
log verify
import -n --dry-run --format jsonl --format csv --format memory --format beads --format queue
export --as-of 2h --format jsonl --format csv --format memory --format dot --format beads --entity e -o f --output f
merge-state --adopt
prime
hook
mcp --memory
merge-driver
view add -c n --channel n -f f --file f --entity e --committed
view remove -c n --channel n -f f --file f --entity e
view list
view render
track --seen --take
untrack
append
watch
sync -n --dry-run -y --yes --watch 1m --ledger
completion
help
"""


def shape(value, key=""):
    """What is kept of a value of which only the type counts."""
    if isinstance(value, dict):
        return {k: shape(v, k) for k, v in value.items()}
    if isinstance(value, list):
        return [shape(v, key) for v in value]
    if value is None:
        return None
    return {"any": {bool: "boolean", int: "number", float: "number"}.get(type(value), "text")}


def in_order(value):
    """What two copies have written at once stands in the order of their ids, which are random: sorted by value."""
    if isinstance(value, dict):
        return {k: sorted(v, key=lambda i: str(i["value"])) if k == "items" else in_order(v) for k, v in value.items()}
    return [in_order(v) for v in value] if isinstance(value, list) else value


class Run:
    """One walk through all commands; `seen` has a name for each step and what came of it."""

    def __init__(self, program, directory):
        self.program, self.top, self.seen = program, directory, {}
        self.directory = directory
        self.home = os.path.join(directory, "home")
        self.bin = os.path.join(directory, "bin")
        os.mkdir(self.home)
        os.mkdir(self.bin)
        os.symlink(program, os.path.join(self.bin, "strata"))
        for client in ("claude", "codex", "openclaw"): # never call the user's real clients
            with open(os.path.join(self.bin, client), "w", encoding="utf-8") as file:
                file.write("#!/bin/sh\necho done\n")
            os.chmod(os.path.join(self.bin, client), 0o755)

    def environment(self, agent="ann"):
        return {**tools.environment(agent, self.home), "PATH": self.bin + ":/usr/bin:/bin"}

    def keep(self, name, what):
        while name in self.seen:
            name += " (again)"
        self.seen[name] = what

    def raw(self, arguments, agent="ann", data="", **more):
        return subprocess.run([self.program, *arguments], cwd=self.directory, env={**self.environment(agent), **more},
                              input=data.encode(), stdout=subprocess.PIPE, stderr=subprocess.PIPE, timeout=60)

    def do(self, line, *more, agent="ann", data="", name=None, text=False, **environment):
        """Runs the words of a line, and more. Kept: the exit status; with --json the data, or the error; with text
        standard output: True as it is, "line" the first one, "numbers" without what they are. Returns the data, or
        the text without its newline."""
        arguments = line.split() + list(more)
        done = self.raw(arguments, agent, data, **environment)
        out = done.stdout.decode(errors="surrogateescape")
        what = {"exit": done.returncode}
        result = out.rstrip("\n")
        if "--json" in arguments:
            try:
                if not out and done.returncode == 0:
                    raise EOFError # nothing to say
                whole = json.loads(out if out else done.stderr.decode().splitlines()[-1])
                what["schema"] = whole["schema_version"]
                if "error" in whole:
                    what["error"] = whole["error"]
                else:
                    result = what["data"] = in_order(whole["data"])
            except EOFError:
                pass
            except (ValueError, KeyError, IndexError):
                what["data"] = f"no JSON: {out[:60]!r}"
        elif text:
            what["printed"] = {"line": out.split("\n", maxsplit=1)[0],
                               "numbers": re.sub(r"[0-9a-f]{8,}|[0-9]+", "N", out)}.get(text, out)
        self.keep(name or f"{agent + ': ' if agent != 'ann' else ''}{line}{' ...' if more else ''}", what)
        return result

    def person(self, line, *more, text=False):
        code, said = tools.person([self.program, *line.split(), *more], self.directory)
        self.keep(f"a person: {line}", {"exit": code, **({"printed": said} if text else {})})

    def stream(self, line, lines, poke=None):
        """A command that goes on until it is interrupted: its first lines, as JSON, and how it ends."""
        process = subprocess.Popen([self.program, *line.split()], cwd=self.directory, env=self.environment(),
                                   stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL)
        timer = threading.Timer(30, process.kill)
        timer.start()
        said = threading.Event()

        def keep_poking(): # the command may not be watching yet
            times = 0
            while poke and not said.wait(0.5):
                times += 1
                poke(times)

        other = threading.Thread(target=keep_poking)
        other.start()
        got = [json.loads(process.stdout.readline() or b"null") for _ in range(lines)]
        said.set()
        other.join()
        process.send_signal(signal.SIGINT)
        self.keep(line, {"lines": got, "exit": process.wait()})
        timer.cancel()
        process.stdout.close()

    def write(self, name, text):
        path = os.path.join(self.directory, name)
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)

    def file(self, name, label=None):
        with open(os.path.join(self.directory, name), encoding="utf-8") as file:
            self.keep(label or f"the file {name}", {"has": file.read()})

    def git(self, *arguments):
        subprocess.run(["git", *arguments], cwd=self.directory, env=self.environment(), check=True,
                       stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    def go(self, name):
        self.directory = os.path.join(self.top, name)
        os.makedirs(self.directory, exist_ok=True)


# --- the walk ---------------------------------------------------------------------------------------

def spellings(words):
    """The options of a line in as few calls as do: one with the long ones, one with the short ones, and one for
    each further value of an option."""
    calls, i = [], 0
    while i < len(words):
        option = [words[i]]
        if i + 1 < len(words) and not words[i + 1].startswith("-"):
            option.append(words[i + 1])
        i += len(option)
        short = not option[0].startswith("--")
        for call in calls:
            if option[0] not in call[1] and call[0] == short:
                break
        else:
            call = (short, [])
            calls.append(call)
        call[1].extend(option)
    return [call[1] for call in calls] or [[]]


def options(run):
    """Every command takes every option that it ever had."""
    for line in OPTIONS.strip().splitlines():
        words = line.split()
        first = next((i for i, word in enumerate(words) if word.startswith("-")), len(words))
        for i, some in enumerate(spellings(words[first:])):
            common = COMMON if i == 0 else []
            if "--agent" in some: # of the task
                common = common[2:]
            done = run.raw([*words[:first], *common, *some, "--help"])
            run.keep(f"{' '.join(words[:first] + some)}", {"exit": done.returncode})
    for line in ("-h", "--help", "fact set -h", "help", "help fact set"):
        run.do(line)
    run.do("-V", text="numbers")
    run.do("--version", text="numbers")
    run.do("--version --json")
    for shell in ("bash", "zsh", "fish"):
        run.do(f"completion {shell}")


def facts(run):
    run.go("desk")
    run.git("init", "-q", "-b", "main", ".")
    run.do("status --json", name="no workspace: status --json")
    run.do("init -n --name desk --json")
    run.do("init --new --name desk --json")
    run.do("init --name desk --json")
    run.do("status --json")
    run.do("fact set api port 8080 --json")
    run.do("fact set api port 9090 --json", agent="bob")
    run.do("fact set api port 7070 --json") # ann has not read 9090
    run.do("-q fact set api port 7071", text="numbers")
    run.do("--quiet --no-flush --wait 5s fact set api port 7072", text="numbers")
    run.do("fact get api port", text=True)
    run.do("fact get api port --json")
    run.do("fact set api port 1 --expect 8080 --json")
    run.do("fact set api port 9091 --expect 7072 --json")
    run.do("fact set api port 1 --expect-absent --json")
    run.do("fact set api owner ann --expect-absent -l --json")
    run.do("fact set api owner bob --link --json")
    run.do("fact set api note - --json", data="two\nlines\n")
    run.write("value.txt", "from a file\n")
    run.do("fact set api file @value.txt")
    run.do("fact get api file", text=True)
    run.do("fact set api at @@x")
    run.do("fact get api at", text=True)
    run.do("fact add api tag a --json")
    run.do("fact add api tag a --json")
    run.do("fact add api tag b")
    run.do("fact add api uses db --link --json")
    run.do("fact get api tag", text=True)
    run.do("fact get api tag --json")
    run.do("fact remove api tag a --json")
    run.do("fact remove api uses db -l --json")
    run.do("fact unset api owner --expect ann --json")
    run.do("fact unset api owner --expect bob --json")
    run.do("fact get api owner --json")
    run.do("fact get api owner", text=True)
    run.do("fact get api port --as-of 1d --json")
    run.do("fact list --json")
    run.do("fact list api -a port --json")
    run.do("fact list --attribute port --author ann --since 1h --until 2099-01-01 --limit 1 --json")
    run.do("fact list --author nobody --json")
    run.do("fact list --until 2000-01-01 --json")
    run.do("fact list --as-of 2000-01-01T00:00:00Z --json")
    run.do("fact list -n 1 --json")
    run.do("fact list --after api/file --all --json")
    run.do("history api port -n 2 --json")
    run.do("history api --limit 0 --json")
    run.do("history nothing --json")
    run.do("search lines two --limit 5 --json")
    run.do("search -n 1 api --json")
    run.do("search nothing-like-it --json")
    for i in ("1", "2"):
        run.do(f"fact set many {i} x")
    run.do("fact unset many --json")
    run.do("count builds +2", text=True)
    run.do("count builds -5", text=True)
    run.do("count builds", text=True)
    run.do("count builds +1 --json")
    run.do("count --json")
    run.do("count nothing --json")
    run.do("beat", "reviewing #12", "--json")
    run.do("agent list --json")
    run.do("agent register --json")
    run.do("agent register", agent="bob", text="numbers")
    run.do("agent register --json", agent="bob", name="registered already")
    run.do("agent register --force --json", agent="bob")
    run.do("agent retire --json", agent="bob")
    seen = run.do("pending --unseen -n 5 --json")["pending"][0]["id"]
    run.do("resolve", seen, "--seen", "--json")
    run.do("log --limit 3 --json")
    run.do("log --since 2 -n 2 --json")
    run.stream("log --follow --since 0 --json", 3)
    run.stream("log -f --since 1 --json", 1)
    run.do("prime --json")
    run.do("doctor --json")
    run.do("doctor --fix --json")
    for line in ("nonsense --json", "fact set --json", "fact set api --json", "fact set api port 1 --bogus --json",
                 "fact list --since tomorrow-ish --json", "history --limit x --json"):
        run.do(line)
    run.do("fact set --json", "", "port", "1")
    run.do("fact get --json -- -x y")
    run.do("-C", "/nonexistent", "status", "--json")


def workspace(run):
    run.go("desk")
    run.git("init", "-q", "-b", "main", ".")
    run.raw(["init", "--new", "--name", "desk"])
    for attribute, value in (("port", "8080"), ("owner", "ann")):
        run.raw(["fact", "set", "api", attribute, value])


def tasks(run):
    workspace(run)
    run.do("add", "build backend", text=True, name="add TITLE")
    run.do("add frontend --after 1 -p 1 -c web --data x --json")
    run.do("add later --not-before 2099-01-01T00:00:00Z --channel web --priority 0 --parent 1", text=True)
    run.do("add nightly --key n1 --agent bob", text=True)
    run.do("add again -k n1 --json")
    run.do("add many --after 1,2 --after 3 --json")
    run.do("add bad --after 99 --json")
    run.do("ready --json")
    run.do("ready --agent ann -n 1 --json")
    run.do("ready -c web --json")
    run.do("ready --channel web --parent 1 --limit 0 --json")
    run.do("list --json")
    run.do("list --agent bob -n 2 --json")
    run.do("list -c web --json")
    run.do("list --parent 1 --json")
    run.do("list --after 3 --limit 1 --json")
    run.do("list --blocked --json")
    run.do("list --tree --all")
    run.do("list --dot", text=True)
    run.do("list --all --json")
    run.do("dep add 4 1 --json")
    run.do("dep add 1 2 --json") # a cycle
    run.do("dep remove 4 1 --json")
    run.do("dep add 4 1 --kind parent --json")
    run.do("dep remove 4 1 --kind parent --json")
    run.do("dep add 4 1 --kind blocks")
    run.do("dep remove 4 1 --kind blocks")
    run.do("update 4 --title t --agent ann -p 0 -c web --data d --not-before 0s --parent 1 --json")
    run.do("update 4 --priority 2 --channel default --state blocked --json")
    run.do("update 4 --state open --json")
    run.do("update 4 --state closed --json")
    run.do("next --json")
    run.do("checkpoint 1 --data half --json")
    run.do("claim 1 --json", agent="bob")
    run.do("done 1 --json", agent="bob")
    run.do("release 1 --json")
    token = run.do("claim 1 --term 2h --json")["token"]
    run.do("checkpoint 1 --data more --token", str(token))
    run.do("show 1 --json")
    run.do("done 1 --token 999999 --json")
    run.do("done 1 --result r --json --token", str(token))
    run.do("done 1 --result other --json")
    run.do("show 1 --json")
    run.do("show 99 --json")
    run.do("update 1 --reopen --json")
    run.do("claim 1", text="line")
    run.do("done 1 --next --channel web --json")
    failed = run.do("fail 2 --reason no --retry-in 1ms --json")
    # The millisecond may end before or after that answer. Compare the state that follows it.
    time.sleep(0.02)
    if failed["state"] != "ready":
        failed["state"] = json.loads(run.raw(["show", "2", "--json"]).stdout)["data"]["state"]
    run.do("next -c web --term 1h --wait 2s", text="line")
    run.do("release 2 --token 999999 --json")
    run.do("fail 2 --reason no --json")
    run.do("next -c web --json") # nothing is ready
    run.do("next -c web --wait 100ms --json")
    run.do("cancel 2 --reason r --json")
    for i in ("1", "2", "3"):
        run.do(f"add job{i} -c jobs -q", text=True)
    run.do("work -c jobs -n 1 --term 10s --", "sh", "-c",
           'cat; echo "$STRATA_TASK $STRATA_TASK_TITLE"; test -n "$STRATA_FENCE"; echo p >"$STRATA_CHECKPOINT"')
    run.do("show 6 --json")
    run.do("work --channel jobs --limit 1 --retry-in 1d --wait 0s -- false")
    run.do("show 7 --json")
    run.do("work -c jobs --wait 0s -- false")
    run.do("show 8 --json")
    run.do("send bob --create", "the port", text=True)
    run.do("send nobody hello --json")
    run.do("send somebody hello --create --json")
    run.do("-q send bob hello", text=True)
    run.do("inbox --json", agent="bob")
    run.do("inbox", agent="bob")
    number = run.do("inbox -n 1 --json", agent="bob")[0]["seq"]
    run.do("inbox --ack --json", str(number), agent="bob")
    run.do("inbox --limit 0 --ack --json", agent="bob")
    run.do("inbox --wait 100ms --json", agent="bob")
    run.do("status --json")
    run.do("prime --json")


def once(run):
    workspace(run)
    run.do("once --key k1 -- echo deployed", text=True)
    run.do("once -k k1 -- echo deployed", text=True, agent="bob")
    run.do("once --key k1 -- echo other", text=True)
    run.do("once --key k2 --", "sh", "-c", 'echo "$STRATA_OP_KEY"; test -n "$STRATA_FENCE" && exit 42', text=True)
    run.do("once --key k2 --", "sh", "-c", 'echo "$STRATA_OP_KEY"; test -n "$STRATA_FENCE" && exit 42', text=True)
    run.do("once --key k3 --nothing-happened-on 75,76 --", "sh", "-c", "exit 76")
    run.do("once --key k4 --class keyed --valid-for 1d -- echo x", text=True)
    run.do("once --key k5 --class idempotent -- echo x", text=True)
    run.do("once --key k6 --class queryable --check true -- echo x", text=True)
    run.do("once --key k7 --timeout 100ms -- sleep 5")
    run.do("once --key k7 --timeout 100ms -- sleep 5")
    run.do("once --bogus -- true")
    run.do("once --key pay --needs-approval -- echo paid", text=True)
    run.do("op approve pay --json") # not by an agent
    run.person("op approve pay --by eve --reason r --json")
    run.do("once --key pay --needs-approval -- echo paid", text=True)
    run.do("once --key pay2 --needs-approval -- echo paid")
    run.person("op reject pay2 --by eve --reason wrong")
    run.do("once --key pay2 --needs-approval -- echo paid")
    run.person("op settle k7 --outcome committed --evidence seen --result r --by eve")
    run.person("op settle k7 --outcome failed --evidence seen --by eve") # settled before
    run.person("op again k1 --reason again --by eve")
    run.do("once --key k1 -- echo deployed", text=True)
    run.do("op list --json")
    run.do("op list --state committed -n 1 --json")
    run.do("op list --after k4 --limit 2 --json")
    run.do("op show k1 --json")
    run.do("op show k7 --json")
    run.do("op show nothing --json")

    token = run.do("op begin --key b1 --params p --term 1h", text="numbers")
    run.do("op begin -k b1 --params p --json", agent="bob")
    run.do("op begin --key b1 --params other --json", agent="bob")
    run.do("op start b1 --json --token", token)
    run.do("op start b1 --json --token", token) # once only
    run.do("op renew b1 --term 2h --json --token", token)
    run.do("op report b1 --result sent --json --token", token)
    run.do("op begin --key b1 --params p", text=True)
    run.do("op begin --key b1 --params p --json")
    token = str(run.do("op begin --key b2 --class keyed --valid-for 1d --json")["token"])
    run.do("op start b2 --token", token)
    run.do("op refuse b2 --evidence 550 --json --token", token)
    run.do("op begin --key b2 --class keyed --valid-for 1d --json")
    run.do("op begin --key b3 --needs-approval --json")
    token = run.do("op begin --key b4 --term 2s", text="numbers")
    run.do("op start b4 --token", token)
    time.sleep(2.1)
    run.do("op begin --key b4 --json")
    run.do("pending --json")
    run.do("op prune --older-than 90d --json")
    run.do("op prune --older-than 1ms --json")
    run.do("op begin --key b1 --params p --json", name="op begin of what was pruned")

    token = run.do("lock acquire l --ttl 10m", text="numbers")
    run.do("lock acquire l --json", agent="bob")
    run.do("lock acquire l --wait 100ms --json", agent="bob")
    run.do("lock list --json")
    run.do("fence l", token)
    run.do("fence l 999999 --json")
    run.do("lock renew l --ttl 20m --json --token", token)
    run.do("lock renew l --json --token 999999")
    run.do("lock release l --json --token", token)
    run.do("lock release l --json --token", token)
    run.do("lock acquire l --json")
    run.do("lock m --ttl 10s --wait 1s --", "sh", "-c", 'test -n "$STRATA_FENCE"; echo held; exit 5', text=True)
    run.do("lock l -- true", agent="bob")

    token = run.do("reserve src/** --reason renaming --ttl 1h", text="numbers")
    run.do("reserve docs/* --shared --json")
    run.do("reserve docs/a --shared --json", agent="bob")
    run.do("reserve src/a.c --json", agent="bob")
    run.do("reserve check src/a.c --json", agent="bob")
    run.do("reserve check src/a.c --json")
    run.do("reserve check other --json")
    run.do("reserve list --json")
    run.write("src/a.c", "")
    for hook, status in (("pre-edit", "refused"), ("post-read", ""), ("post-edit", "")):
        tool = {"tool_name": "Edit", "tool_input": {"file_path": os.path.join(run.directory, "src/a.c")}}
        run.do(f"hook {hook}", agent="bob", data=json.dumps(tool), text=not status)
    run.do("hook session-start", data="{}")
    run.do("reserve release src/** --json --token", token)
    run.do("reserve release src/** --json --token", token)
    run.do("hook session-end", data="{}")
    run.do("reserve list --json")

    run.do("coordinator show --json")
    run.do("coordinator move --force --reason r --json") # not by an agent
    run.do("log --ops -n 3 --json")
    run.do("log --ops --since 2 --limit 1 --json")
    run.do("log verify --json")


def files(run):
    workspace(run)
    run.write("MEMORY.md", "one\ntwo\nthree\n")
    run.write("memory/a.md", "a\n")
    run.do("track MEMORY.md memory/*.md --json")
    run.do("track --json")
    run.do("append MEMORY.md", "four", "--json")
    run.do("append new.txt -", data="from standard input\n")
    run.file("new.txt")
    run.do("fact get file:MEMORY.md text", text=True)
    run.do("track --seen MEMORY.md --json", agent="bob")
    run.write("MEMORY.md", "one\ntwo\n")
    run.do("track --take MEMORY.md --json")
    run.do("untrack memory/*.md --json")
    run.do("view add heartbeat -f BOARD.md --json")
    run.do("view add facts --entity api --file API.md --json")
    run.do("view add facts --committed --json")
    run.do("view add queue -c jobs --json")
    run.do("view add queue --channel web --file WEB.md")
    run.do("view add queue --channel web --file WEB.md --json")
    run.do("view list --json")
    run.write("WEB.md", open(os.path.join(run.directory, "WEB.md"), encoding="utf-8").read()
              .replace("<!-- strata:end", "- [ ] a line of an editor\n<!-- strata:end"))
    run.do("view render --json")
    run.do("list --channel web --json")
    run.do("view remove queue --channel web --file WEB.md --json")
    run.do("view remove facts --entity api -f API.md --json")
    run.do("view remove queue -c jobs")
    run.do("view remove queue --json")
    run.stream("watch --json", 1, lambda times: run.write("MEMORY.md", "one\ntwo\n" + "more\n" * times))

    run.write("facts.jsonl", '{"entity":"e","attribute":"a","value":"1"}\n{"counter":"c","total":3}\n')
    run.do("import facts.jsonl -n --json")
    run.do("import facts.jsonl --json")
    run.do("import facts.jsonl --dry-run --format jsonl --json")
    run.do("import - --format csv --json", data="entity,attribute,value\ne,b,2\n")
    run.do("import - --format memory --json",
           data='{"type":"entity","name":"ann","entityType":"person","observations":["likes tea"]}\n')
    run.do("import - --format beads --json", data='{"id":"bd-1","title":"x","status":"open","priority":1}\n')
    run.do("import - --format queue --json", data="- [ ] from a list\n- [x] done\n")
    run.do("import - --format jsonl --json", data='{"entity":"e"}\n')
    for form in ("csv", "memory", "dot"):
        run.do(f"export --entity e --format {form}", text=True)
    run.do("export --entity e --format jsonl")
    run.do("export --entity ann --format memory", text=True)
    run.do("export --entity api --as-of 1d --format csv", text=True)
    run.do("export -o out.csv --json")
    run.do("export --output out.jsonl --format jsonl --json")
    run.do("export --format beads --output out.beads --json")

    run.write("base", '{"id":1,"a":"1","b":"1"}\n')
    run.write("ours", '{"id":1,"a":"2","b":"1"}\n')
    run.write("theirs", '{"id":1,"a":"3","b":"2"}\n{"id":2}\n')
    done = run.raw("merge-driver --json base ours theirs 7 t.jsonl".split())
    run.keep("merge-driver --json", {"exit": done.returncode, **json.loads(done.stderr.splitlines()[0])})
    run.file("ours", "what merge-driver has written")


def copies(run):
    """A second copy, sync, and the copy that decides."""
    workspace(run)
    run.do("lock acquire mine")
    desk = run.directory
    run.do("sync --json", name="sync without a remote")
    run.git("init", "-q", "--bare", "../hub.git")
    run.do("sync ../hub.git --dry-run --json")
    run.do("sync ../hub.git --json") # no consent yet
    run.do("sync ../hub.git --yes --json")
    run.do("sync -n --json")
    run.do("sync ../hub.git --ledger -y --json")
    run.stream("sync --watch 1s --json", 1, lambda times: run.raw(["fact", "set", "sync", "more", str(times)]))

    run.go("box")
    run.git("init", "-q", "-b", "main", ".")
    run.git("remote", "add", "origin", "../hub.git")
    run.do("init --join origin --name box --json")
    run.do("sync origin --yes --json", name="sync at the second copy")
    run.do("merge-state", desk, "--json")
    run.do("lock acquire l --json", name="another copy decides: lock acquire")
    run.do("once --key z -- true", name="another copy decides: once")
    run.do("next --json", name="another copy decides: next")
    run.do("fact set api port box")
    run.do("fact set api note box")
    run.do("add", "made at the second copy", "--json", name="add at the second copy")
    run.go("desk")
    run.do("fact set api port desk")
    run.do("fact set api note desk")
    run.do("merge-state ../box --json")
    pending = {p["attribute"]: p for p in run.do("pending -n 0 --json")["pending"]}
    desks = [str(i["number"]) for i in pending["port"]["items"] if i["value"] == "desk"]
    run.do("fact get api port --json")
    run.do("resolve", pending["port"]["id"], "--take", desks[0], "--json")
    run.do("resolve", pending["note"]["id"], "--value", "db", "-l", "--json")
    run.do("resolve none --take 1 --json")
    run.do("resolve --all --take latest --under api --json")
    run.do("resolve --all --take latest --json")
    run.person("coordinator move --to ../box --reason travels --by eve")
    run.do("coordinator show --json")
    run.go("box")
    run.do("coordinator show --json")
    run.do("lock acquire there --json")
    place = tools.subprocess.run([run.program, "coordinator", "show", "--json"], cwd=desk, env=run.environment(),
                                 stdout=subprocess.PIPE, check=True).stdout
    run.person("coordinator move --reason back --by eve --to", json.loads(place)["data"]["place"])
    run.go("desk")
    run.do("merge-state ../box")
    run.person("coordinator move --accept --by eve")
    run.do("coordinator show --json")
    run.go("box")
    run.person("coordinator move --force --reason lost --by eve")
    run.do("coordinator show --json")
    run.do("once --key unheard-of -- true")
    run.go("other")
    run.do("init --new --name other")
    run.do("fact set x y z")
    run.do("merge-state ../desk --json", name="merge-state of another workspace")
    run.do("merge-state ../desk --adopt --json")


def wiring(run):
    run.go("wired")
    run.git("init", "-q", "-b", "main", ".")
    run.do("init --new --name wired --git-merge *.jsonl --git-merge *.ndjson --json")
    run.do("init --agents --dry-run --json")
    run.do("init --agents --agents-md --yes --json")
    run.do("uninit --yes --json")
    run.do("uninit -y --json")


def without_texts(schema):
    """Names, types and limits of a tool; its descriptions may be worded anew."""
    if isinstance(schema, dict):
        return {k: without_texts(v) for k, v in schema.items() if not (k == "description" and isinstance(v, str))}
    return [without_texts(v) for v in schema] if isinstance(schema, list) else schema


def mcp(run):
    run.go("mcp")
    run.do("init --new --name mcp")
    for version in ("2025-11-25", "2025-06-18"):
        server = tools.Server(run.program, run.directory)
        told = server.request("initialize", {"protocolVersion": version, "capabilities": {},
                                             "clientInfo": {"name": "check", "version": "1"}}, None)["result"]
        run.keep(f"mcp initialize {version}", {"speaks": told["protocolVersion"], "can": told["capabilities"]})
        result = server.request("tools/call", {"name": "fact_search", "arguments": {"words": "api"}}, None)["result"]
        run.keep(f"mcp fact_search in {version}", {"result": result["structuredContent"]["count"]})
        server.close()
    server = tools.Server(run.program, run.directory)
    told = server.request("server/discover")["result"]
    run.keep("mcp server/discover", {"capabilities": told["capabilities"],
                                     "versions": {v: True for v in told["supportedVersions"]}})
    for tool in server.request("tools/list")["result"]["tools"]:
        run.keep(f"mcp tool {tool['name']}", {k: without_texts(tool.get(k)) for k in ("inputSchema", "outputSchema")})
    for kind, key in (("resources", "uri"), ("resourceTemplates", "uriTemplate")):
        method = "resources/list" if kind == "resources" else "resources/templates/list"
        for one in server.request(method)["result"][kind]:
            run.keep(f"mcp resource {one[key]}", {"mimeType": one["mimeType"]})

    def call(name, **arguments):
        result = server.tool(name, **arguments)["result"]
        told = dict(result.get("structuredContent") or {})
        if "answer" in told:
            told["answer"] = shape(told["answer"]) # written for a model
        run.keep(f"mcp {name} {json.dumps(arguments)}", {"isError": result.get("isError", False), "result": told})

    call("prime")
    call("add", title="one", priority=0, channel="c", data="d", key="k")
    call("add", title="two", after=["1"], **{"for": "bob"}, agent="cid")
    call("next", channel="c", wait_ms=10)
    call("update", id="1", action="checkpoint", text="half")
    call("update", id="1", action="release")
    call("next")
    call("update", id="1", action="retry", text="again")
    call("next", wait_ms=5000)
    call("update", id="1", action="done", text="r")
    call("update", id="1", action="fail")
    call("next", agent="bob")
    call("update", id="2", action="fail", text="r", agent="bob")
    call("fact_set", entity="api", attribute="port", value="1")
    call("fact_set", entity="api", attribute="port", value="2", expect="x")
    call("fact_set", entity="api", attribute="port", value="2", expect="1")
    call("fact_set", entity="api", attribute="uses", value="db", mode="add", link=True)
    call("fact_set", entity="api", attribute="uses", value="db", mode="remove", link=True)
    call("fact_set", entity="api", attribute="port", mode="unset")
    call("fact_set", entity="api", attribute="port", value="3", mode="set")
    call("fact_search", words="api port", limit=5)
    call("fact_search", entity="api", attribute="port")
    call("message", to="bob", text="hello")
    call("message", agent="bob")
    call("message", agent="bob", read=["3"])
    call("once_begin", key="k", what="mail")
    call("once_begin", key="k", what="mail", agent="bob")
    call("once_report", key="k", outcome="done", result="sent")
    call("once_begin", key="k", what="mail", agent="bob")
    for kind in ("naked", "keyed", "queryable", "idempotent"):
        call("once_begin", key=kind, what="x", **{"class": kind})
    call("once_report", key="naked", outcome="unknown")
    call("once_report", key="keyed", outcome="nothing_happened", result="no")
    call("once_begin", key="pay", what="x", needs_approval=True)
    call("reserve", path="src/**")
    call("reserve", path="src/a", agent="bob")
    call("reserve", path="src/**", action="release")
    call("reserve", path="docs/a", action="take", shared=True)
    call("add")
    for uri in ("strata://board", "strata://tasks/ready", "strata://pending", "strata://entity/api", "strata://task/1"):
        contents = server.request("resources/read", {"uri": uri})["result"]["contents"]
        run.keep(f"mcp read {uri}", [{k: v for k, v in c.items() if k in ("uri", "mimeType")} for c in contents])
    run.keep("mcp ends", {"exit": server.close()})

    run.write("memory.jsonl", '{"type":"entity","name":"ann","entityType":"person","observations":["likes tea"]}\n')
    server = tools.Server(run.program, run.directory, "--memory",
                          MEMORY_FILE_PATH=os.path.join(run.directory, "memory.jsonl"))
    for tool in server.request("tools/list")["result"]["tools"]:
        run.keep(f"memory tool {tool['name']}", {k: without_texts(tool.get(k)) for k in ("inputSchema", "outputSchema")})
    for name, arguments in (
            ("create_entities", {"entities": [{"name": "bob", "entityType": "person", "observations": ["a"]}]}),
            ("create_relations", {"relations": [{"from": "ann", "to": "bob", "relationType": "knows"}]}),
            ("add_observations", {"observations": [{"entityName": "bob", "contents": ["b"]}]}),
            ("read_graph", {}),
            ("search_nodes", {"query": "tea"}),
            ("open_nodes", {"names": ["bob"]}),
            ("delete_observations", {"deletions": [{"entityName": "bob", "observations": ["a"]}]}),
            ("delete_relations", {"relations": [{"from": "ann", "to": "bob", "relationType": "knows"}]}),
            ("delete_entities", {"entityNames": ["bob"]}),
            ("read_graph", {})):
        result = server.tool(name, **arguments)["result"]
        graph = result.get("structuredContent")
        run.keep(f"memory {name}", {"isError": result.get("isError", False), "result": graph})
    run.keep("memory ends", {"exit": server.close()})


def walk(program):
    """All chapters, those that do not need each other at the same time."""
    seen = {}

    def one(chapter):
        with tempfile.TemporaryDirectory() as directory:
            run = Run(program, directory)
            try:
                chapter(run)
            except Exception as e: # the later steps depend on this one
                run.keep(f"{chapter.__name__}: breaks off", {"why": f"{type(e).__name__}: {e}"[:300]})
            return chapter.__name__, run.seen

    with ThreadPoolExecutor(2) as pool:
        for name, steps in pool.map(one, (copies, tasks, once, facts, files, mcp, options, wiring)):
            seen[name] = steps
    return seen


# --- comparing ---------------------------------------------------------------------------------------

def differences(expected, actual, path):
    """A line for each thing that is missing or changed; keys that were added are none."""
    if isinstance(expected, dict) and expected.keys() == {"any"}:
        if expected not in (actual, shape(actual)):
            yield f"{path}: was any {expected['any']}, is {json.dumps(actual, ensure_ascii=False)[:100]}"
    elif isinstance(expected, dict) and isinstance(actual, dict):
        for key, value in expected.items():
            if key in actual:
                yield from differences(value, actual[key], f"{path}: {key}")
            else:
                yield f"{path}: {key}: is missing"
    elif isinstance(expected, list) and isinstance(actual, list) and len(expected) == len(actual):
        for i, (one, other) in enumerate(zip(expected, actual)):
            yield from differences(one, other, f"{path}: element {i + 1}")
    elif expected != actual or isinstance(expected, bool) != isinstance(actual, bool):
        yield f"{path}: was {json.dumps(expected, ensure_ascii=False)[:150]}, is {json.dumps(actual, ensure_ascii=False)[:150]}"


def main():
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    program = os.path.abspath(sys.argv[1])
    with open(os.path.join(tools.HERE, "cli-v1.json"), encoding="utf-8") as file:
        expected = json.load(file)
    actual = walk(program)
    found = [line for chapter in expected for line in differences(expected[chapter], actual[chapter], chapter)]
    found += [f"{chapter}: {step}: {what['why']}" for chapter, steps in actual.items()
              for step, what in steps.items() if step.endswith("breaks off") and step not in expected[chapter]]
    tools.tell(found)
    if found:
        sys.exit(1)


if __name__ == "__main__":
    main()
