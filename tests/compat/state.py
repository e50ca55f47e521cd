#!/usr/bin/env python3
"""state.py - a workspace of version 0.1.0 opens with everything in it.

    state.py check PROGRAM    compare with state-v1.expected.json, write more, compare again
"""
import glob
import hashlib
import json
import os
import re
import subprocess
import sys
import tarfile
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor

sys.dont_write_bytecode = True
import tools

LEASE = 29 * 86400 # terms in the archive are 30 days long; after that they may have ended
TOUCHED = 50 * 60 # what its holder has used since lasts an hour; another boot begins that anew

# Of the moment, the machine or the place; and cursors, which begin anew with another index.
VOLATILE = {"age_ms", "left_ms", "until", "cursor", "ahead_ms", "state_dir", "path", "next", "beat_at"}

# What may become of something whose term has ended.
LAPSED = {("state", "claimed"): "ready", ("state", "granted"): "proposed", ("state", "executing"): "in_doubt"}


class Copy:
    """One copy of the workspace, asked by one program."""

    def __init__(self, program, directory, failures):
        self.program, self.directory, self.failures = program, directory, failures
        self.name = os.path.basename(directory)

    def failed(self, arguments, what):
        self.failures.append(f"{self.name}: strata {' '.join(arguments)}: {what}")

    def run(self, *arguments, agent="reader", status=0):
        """Standard output; any other exit status is a failure."""
        done = subprocess.run([self.program, *arguments], cwd=self.directory, env=tools.environment(agent),
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.PIPE, timeout=60)
        if done.returncode != status:
            said = " / ".join(done.stderr.decode(errors="replace").split("\n")[:2])
            self.failed(arguments, f"exit status {done.returncode}, not {status}: {said[:300]}")
        return done.stdout.decode(errors="surrogateescape")

    def ask(self, *arguments, part=None, agent="reader"):
        """The data of a command's JSON, or one part of it, without what depends on the moment."""
        text = self.run("--json", *arguments, agent=agent)
        try:
            data = json.loads(text)["data"]
            return clean(data if part is None else data[part])
        except (ValueError, KeyError, TypeError):
            self.failed(arguments, f"no JSON with data{'.' + part if part else ''}: {text[:100]!r}")
            return {} if part is None else []

    def person(self, *arguments):
        code, text = tools.person([self.program, *arguments], self.directory)
        if code != 0:
            self.failed(arguments, f"a person got exit status {code}: {text[:300]!r}")

    def wants(self, expected, *arguments, agent="reader", status=0):
        """What a command prints, whole."""
        text = self.run(*arguments, agent=agent, status=status)
        if text != expected:
            self.failed(arguments, f"printed {text[:100]!r}, not {expected[:100]!r}")


def clean(value):
    if isinstance(value, dict):
        return {k: clean(v) for k, v in value.items() if k not in VOLATILE}
    if isinstance(value, list):
        return [clean(v) for v in value]
    if isinstance(value, str) and len(value) > 300:
        whole = hashlib.sha256(value.encode("utf-8", "surrogateescape")).hexdigest()
        return f"{value[:40]}... {len(value)} characters, {whole[:32]}"
    return value


def table(items, *keys, drop=()):
    """What is in a list, whatever its order; another element is a difference, another field is none."""
    rows = {}
    for item in items or []:
        name = "/".join(str(item.get(k)) for k in keys)
        while name in rows:
            name += "'"
        rows[name] = {k: v for k, v in item.items() if k not in drop}
    return {"rows": rows}


def told(items):
    """Of the thousands of facts that are all alike a line each, to keep the expected file small."""
    few = [i for i in items if not str(i.get("entity")).startswith(("unit ", "book"))]
    out = table(few, *(["id"] if few and "id" in few[0] else ["entity", "attribute"]))
    for item in items:
        if str(item.get("entity")).startswith(("unit ", "book")):
            origin = item if "id" in item else item["items"][0]
            line = [origin.get(k) for k in ("id", "time", "kind", "agent", "replica")] + \
                   [item.get(k) for k in ("entity", "attribute", "link", "value")]
            out["rows"][f"{line[0]} {item['entity']}/{item['attribute']}"] = " ".join(map(str, line[1:]))
    return out


def in_file(text):
    """A file without the marks that the program puts into views for itself, and without times."""
    text = re.sub(r"(<!-- strata:begin \S+) .*-->", r"\1", text)
    text = re.sub(r" <!-- [0-9a-f]+ -->", "", text)
    text = re.sub(r" \((gone )?since [^)]*\)$", "", text, flags=re.M)
    return clean(re.sub(r"^- \[agent:[^]]*\]\n", "", text, flags=re.M)) # each reading agent is listed


def lasting(copy, until, out):
    """What later writes only add to. until: when the archive was made."""
    ask = copy.ask
    out["fact list"] = told(ask("fact", "list", "--all", "--limit", "0", part="facts"))
    # Events of all copies are told here; the other copy has to have as many.
    events = [e for e in ask("log", "--limit", "0", part="events") if e["time"] <= until]
    out["log"] = told(events) if copy.name == "desk" else len(events)
    # What came of a command is remembered for a while only.
    out["log --ops"] = table(ask("log", "--ops", "--limit", "0", part="commands"), "position", drop=["verdict"])
    out["op list"] = table([o for o in ask("op", "list", "--limit", "0") if o.get("ended_at")], "key")


def present(copy, moment, out):
    """Everything else that can be asked of one copy."""
    ask = copy.ask

    status = ask("status")
    totals = status.get("tasks") or {}
    totals["ready or claimed"] = totals.pop("ready", 0) + totals.pop("claimed", 0)
    for key in ("records", "log_bytes", "epoch", "index_behind", "operations_in_doubt"):
        status.pop(key, None) # a copy that was restored begins an epoch, with a record of its own
    for replica in status.get("replicas") or []:
        if replica.get("self"):
            replica.pop("records", None)
            replica.pop("last_at", None)
    status["replicas"] = table(status.get("replicas"), "id")
    out["status"] = status
    out["doctor"] = {"healthy": ask("doctor", part="healthy")}
    out["agent list"] = table([a for a in ask("agent", "list", part="agents") if a.get("agent") != "reader"],
                              "agent", "replica", drop=["state", "incarnation", "tasks"])
    out["count"] = ask("count", part="counters")

    pending = ask("pending", "--limit", "0")
    out["pending"] = table(pending.get("pending"), "id")
    out["pending, operations"] = table([o for o in pending.get("operations", []) if o.get("key") != "executing"], "key")
    out["pending, tasks"] = table(pending.get("tasks"), "seq")
    out["pending --unseen"] = table(ask("pending", "--unseen", "--limit", "0", part="pending"), "id")
    out["op list, not ended"] = table([o for o in ask("op", "list", "--limit", "0") if not o.get("ended_at")],
                                      "key", drop=["alive"])
    for key in ("done", "status", "reported", "settled: it happened"):
        out[f"result of {key}"] = ask("op", "show", key, part="result")
    out["lock list"] = table(ask("lock", "list"), "name")
    out["reserve list"] = table(ask("reserve", "list"), "pattern", "holder")
    out["coordinator show"] = {k: v for k, v in ask("coordinator", "show").items() if k != "place"}
    out["log verify"] = ask("log", "verify")

    tasks = ask("list", "--all", "--limit", "0") or []
    out["list"] = table(tasks, "seq")
    out["ready, by priority"] = [t["seq"] for t in ask("ready", "--limit", "0")
                                 if t["priority"] < 2 and t["title"] != "build frontend"] # claimed, for a term
    out["list --blocked"] = table(ask("list", "--blocked", "--limit", "0"), "seq")
    for task in tasks if copy.name == "desk" else tasks[-2:]:
        one = ask("show", str(task.get("seq")))
        one["history"] = [event.get("id") for event in one.get("history", [])]
        out[f"show {task.get('seq')}"] = one
    for agent in ("ann", "bob", "newcomer", "pia"):
        out[f"inbox of {agent}"] = table(ask("inbox", "--limit", "0", agent=agent), "seq")

    for names in (["api"], ["api", "port"], ["texts", "versions"], ["conflict"], ["file:MEMORY.md"]):
        out[f"history {' '.join(names)}"] = [[event.get("id"), event.get("current")] for event in
                                             ask("history", *names, "--limit", "0", part="events")]
    for words in ("api", "größer", "conflict desk", "yes"):
        out[f"search {words}"] = table(ask("search", words, "--limit", "0", part="matches"), "entity", "attribute")
    for option, value in (("--author", "pia"), ("--until", moment), ("--as-of", moment), ("--attribute", "port")):
        facts = ask("fact", "list", option, value, "--limit", "0", part="facts")
        out[f"fact list {option}"] = {"rows": {f"{f['entity']}/{f['attribute']}": f["value"] for f in facts}}
    out["fact get --as-of"] = ask("fact", "get", "api", "port", "--as-of", moment, part="value")

    for form in ("jsonl", "csv", "memory", "dot") if copy.name == "desk" else ():
        out[f"export {form}"] = {"rows": {clean(line): "" for line in copy.run("export", "--format", form).split("\n")}}
    exported = [json.loads(line) for line in copy.run("export", "--format", "beads").splitlines()]
    for item in exported:
        if item.get("status") == "in_progress":
            item["status"] = "open" # its claim may have ended
        for link in item.get("dependencies", []):
            link.pop("issue_id", None)
    out["export beads"] = table(exported, "id")

    out["view list"] = table(ask("view", "list", part="views"), "name")
    out["track"] = table(ask("track", part="files"), "file")
    files = {}
    for directory, below, names in os.walk(copy.directory):
        below[:] = [d for d in below if d != ".git"]
        for name in names:
            path = os.path.join(directory, name)
            with open(path, encoding="utf-8", errors="surrogateescape") as file:
                files[os.path.relpath(path, copy.directory)] = in_file(file.read())
    out["files"] = {"rows": files}


def differences(expected, actual, path, late=False, more=False):
    """A line for each thing that is missing or changed. late: terms may have ended; more: rows may be new."""
    here = ": ".join(path)
    if isinstance(expected, dict) and isinstance(actual, dict):
        rows = expected.keys() == {"rows"}
        if rows:
            expected, actual = expected["rows"], actual.get("rows", {})
        for key, value in expected.items():
            if key in actual:
                yield from differences(value, actual[key], path + [key], late, more)
            elif not (late and path[-1] in ("lock list", "reserve list")):
                yield f"{here}: {key}: is missing (was {short(value)})"
        for key in actual.keys() - expected.keys() if rows and not more else ():
            yield f"{here}: {key}: was not there (is {short(actual[key])})"
    elif isinstance(expected, list) and isinstance(actual, list) and len(expected) == len(actual):
        for i, (one, other) in enumerate(zip(expected, actual)):
            yield from differences(one, other, path + [f"element {i + 1}"], late, more)
    elif expected != actual or isinstance(expected, bool) != isinstance(actual, bool):
        if not (late and (LAPSED.get((path[-1], str(expected))) == actual or path[-1] == "holder" and actual == "")):
            yield f"{here}: was {short(expected)}, is {short(actual)}"


def short(value):
    text = json.dumps(value, ensure_ascii=False)
    return text if len(text) <= 160 else text[:160] + "..."


def unpack(archive, directory):
    with tarfile.open(archive) as file:
        file.extractall(directory)
    # The index is a cache: one copy is read with the index that is in the archive, the other from its logs.
    for path in glob.glob(os.path.join(directory, "pi/.git/strata/**/index.db*"), recursive=True):
        os.remove(path)


def write_on(desk, pi):
    """Life goes on in the old workspace."""
    desk.run("fact", "set", "later", "attribute", "value", agent="ann")
    desk.wants("value\n", "fact", "get", "later", "attribute")
    desk.wants("14\n", "count", "builds", "+1", agent="ann")
    task = desk.run("--quiet", "add", "a later task", "--after", "1", agent="ann").strip()
    if desk.ask("show", task).get("state") != "ready":
        desk.failed(["add"], f"the new task {task} is not ready")

    # What was unpacked is a copy: a person has to let it decide, and keys that it does not know are in doubt.
    desk.run("lock", "acquire", "later", agent="ann", status=6)
    desk.person("coordinator", "move", "--force", "--reason", "unpacked", "--by", "eve")
    desk.wants("deployed\n", "once", "--key", "done", "--", "echo", "deployed", agent="bob")
    desk.run("once", "--key", "later", "--", "echo", "later", agent="ann", status=117)
    desk.person("op", "settle", "later", "--outcome", "retry", "--evidence", "it is new", "--by", "eve")
    for _ in range(2):
        desk.wants("later\n", "once", "--key", "later", "--", "echo", "later", agent="ann")
    token = desk.run("lock", "acquire", "later", agent="ann").strip()
    desk.run("lock", "release", "later", "--token", token, agent="ann")
    desk.run("claim", task, agent="ann")
    desk.run("done", task, "--result", "finished later", agent="ann")

    with open(os.path.join(desk.directory, "memory/monday.md"), "a", encoding="utf-8") as file:
        file.write("a later line\n")
    for copy in (pi, desk, pi): # what pi has reported, what desk accepts of that and has written, and that back
        copy.run("sync", "origin")
    for copy in (desk, pi):
        copy.wants("value\n", "fact", "get", "later", "attribute")
        copy.wants("monday\na later line\n\n", "fact", "get", "file:memory/monday.md", "text")
        copy.wants("yes\n", "fact", "get", "pi", "not synced")
        done = copy.ask("show", task)
        if (done.get("state"), done.get("result")) != ("done", "finished later"):
            copy.failed(["show", task], f"is {done.get('state')} with {done.get('result')!r}")
    digests = [copy.ask("status", part="digest") for copy in (desk, pi)]
    if digests[0] != digests[1]:
        desk.failed(["status"], f"the copies show {digests} after they were synced")
    desk.run("resolve", "--all", "--take", "latest", agent="ann")
    if desk.ask("pending", part="pending"):
        desk.failed(["resolve", "--all"], "something is pending all the same")
    for copy in (desk, pi):
        if copy.ask("doctor", part="healthy") is not True:
            copy.failed(["doctor"], "is not content after writing on")


def look(copy, *parts):
    """What the parts show, each a function and its argument."""
    out = {}
    for part, argument in parts:
        try:
            part(copy, argument, out)
        except (KeyError, TypeError, ValueError, AttributeError, IndexError) as e:
            copy.failures.append(f"{copy.name}: what is shown has another form than before: {e!r}")
    return out


def made_in_this_boot(directory):
    try:
        with open(os.path.join(directory, "desk/.git/strata/identity"), encoding="utf-8") as file:
            then = json.load(file)["boot"]
        with open("/proc/sys/kernel/random/boot_id", encoding="utf-8") as file:
            return file.read().strip().replace("-", "") == then
    except OSError:
        return False


def main():
    archive = os.path.join(tools.HERE, "state-v1.tar.gz")
    if sys.argv[1:2] != ["check"] or len(sys.argv) != 3:
        sys.exit(__doc__)
    program = os.path.abspath(sys.argv[2])
    failures = []
    with tempfile.TemporaryDirectory() as directory:
        unpack(archive, directory)
        desk, pi = (Copy(program, os.path.join(directory, name), failures) for name in ("desk", "pi"))
        with open(os.path.join(tools.HERE, "state-v1.expected.json"), encoding="utf-8") as file:
            expected = json.load(file)
        moment = expected["moment"]
        late = time.time() > expected["made"] + (TOUCHED if made_in_this_boot(directory) else LEASE)
        until = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(expected["made"] + 1))

        parts = ((present, moment), (lasting, until))
        with ThreadPoolExecutor(2) as pool:
            shown = dict(zip(("desk", "pi"), pool.map(lambda copy: look(copy, *parts), (desk, pi))))
        found = []
        for name in ("desk", "pi"):
            found += differences(expected[name], shown[name], [name], late)
        try:
            write_on(desk, pi)
        except OSError as e:
            failures.append(f"writing on breaks off: {e}")
        for name, copy in (("desk", desk), ("pi", pi)):
            now = look(copy, (lasting, until))
            old = {k: expected[name][k] for k in now}
            old["fact list"] = {"rows": {k: v for k, v in expected[name]["fact list"]["rows"].items()
                                         if isinstance(v, str) or not v["pending"]}} # the others were settled
            found += differences(old, now, [name, "after writing on"], late, more=True)
    tools.tell(failures + found)
    if found or failures:
        sys.exit(1)


if __name__ == "__main__":
    main()
