#!/usr/bin/env python3
"""No protection falls away in silence if one file is removed, emptied, or replaced by an older version.

Each case makes a workspace, sets every protection, and spoils one file of the state or of the user's directory. Then it
tries what each protection forbids. The table says which may give way, and with which words `doctor` tells of the loss.
A file that the table does not know fails the test.

    STRATA=build/strata tests/api/storage/state_files.py [PATTERN]
"""

import contextlib
import json
import os
import pty
import re
import subprocess
import sys
import tempfile
from collections import namedtuple
from fnmatch import fnmatch
from pathlib import Path

STRATA = str(Path(os.environ["STRATA"]).resolve())
MISHAPS = ["removed", "emptied", "older"]

# told: what `doctor` says after each of the mishaps `when`. gives_way: for a mishap, the protections that may be gone.
Row = namedtuple("Row", "pattern told when gives_way", defaults=[None, MISHAPS, {}])
LOST = ["removed", "emptied"]
# begin and protect: the steps before and after the time of the older files. files: the patterns of those to spoil.
Story = namedtuple("Story", "begin protect files table breaches")

TABLE = [
    # Without these, Strata refuses the work. An older identity is a restore, which takes newer rules away.
    Row("state/identity", "is damaged|no Strata workspace|copied or restored", gives_way={"older": ["once-only tool", "pause"]}),
    Row("state/log/*", "has to be repaired|have to be repaired"),
    Row("state/strong/identity", "the ledger .* is (damaged|gone|missing)|(not|no longer) the coordinator", LOST),
    Row("state/strong/log/*", "repaired|(not|no longer) the coordinator|in doubt"),
    Row("state/strong/coordinator", "(not|no longer) the coordinator"),
    Row("state/page", "new epoch"),
    Row("state/strong/page", "(not|no longer) the coordinator", ["removed"]),
    Row("user/landing/*.check", "incomplete or outdated"),
    Row("user/landing/*.target", "incomplete or outdated", LOST),
    Row("user/serve/*/notify/*.target", "notification target .* is stopped"),
    Row("state/redactions", "redaction is unfinished"),
    Row("state/views/files", "is damaged", ["emptied"]),
    Row("state/views/tracked", "is damaged", ["emptied"]),

    # A missing list looks like that of an upgrade. So its files sync again, and `pending` says so and asks.
    Row("state/views/ignored-shared"),

    # These are rebuilt, or protect nothing.
    Row("state/once-tools", "does not agree with the rules"),
    Row("state/redacted", "redaction is unfinished", ["removed"]),
    *(Row(f"state/{name}") for name in [
        "once-tools.seal", "landing-texts", "index-12.db*", "schedule", "rewritten", "backups", "version", "volume", "unused", "migrated",
        "witness/*", "*.lock", "agents/*", "board/*", "reads/*", "sessions/*", "told-*/*", "views/lock", "output/*",
        "views/git-index", "views/git-position", "views/grants/*", "views/marks/*",
        "strong/index-12.db*", "strong/claims/*", "strong/run/*", "strong/witness/*", "strong/volume", "strong/unused"]),
    *(Row(f"user/{name}") for name in [
        "serve/*/notify/*.added", "serve/*/notify/*.progress", "serve/*/notify/last", "serve/*/notify/lock",
        "serve/*/notify/sender", "slots/*", "trees/*", "migrated"]),
]


class Workspace:
    def __init__(self, top):
        self.top = Path(top).resolve()
        self.tree = self.top / "work"
        self.roots = {"state": self.tree / ".git/strata", "user": self.top / "home/.local/state/strata"}
        self.env = {"PATH": os.environ["PATH"], "HOME": str(self.top / "home"), "GIT_CONFIG_NOSYSTEM": "1", "USER": "pat"}
        self.env |= {name: value for name, value in os.environ.items() if name.endswith("SAN_OPTIONS")}
        self.env |= {f"GIT_{role}_{part}": "pat" for role in ("AUTHOR", "COMMITTER") for part in ("NAME", "EMAIL")}
        self.tree.mkdir()
        (self.top / "home").mkdir()

    def run(self, *argv, **how):
        if "input" not in how:
            how.setdefault("stdin", subprocess.DEVNULL)
        return subprocess.run(argv, cwd=self.tree, env=self.env, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              text=True, timeout=300, check=False, **how)

    def agent(self, *words, name="ann", **how):
        return self.run(STRATA, "--agent", name, *words, **how)

    def person(self, *words):
        keyboard, terminal = pty.openpty()
        try:
            return self.run(STRATA, *words, stdin=terminal)
        finally:
            os.close(keyboard)
            os.close(terminal)

    def hook(self, name, call, **more):
        event = {"session_id": "s", "tool_name": "mcp__mail__send", "tool_use_id": call, "tool_input": {"to": "bob"}}
        return self.run(STRATA, "hook", name, input=json.dumps(event | more))

    def files(self):
        return {f"{name}/{path.relative_to(root)}": path
                for name, root in self.roots.items() for path in sorted(root.rglob("*")) if path.is_file()}


def must(*steps):
    for step in steps:
        assert step.returncode == 0, f"{step.args}: {step.stdout}"


def begin(w):
    """The time of the older files: weaker rules, and nothing has run."""
    (w.tree / "NOTES.md").write_text("text\n")
    must(w.run("git", "init", "-q", "-b", "main", "--template="),
         w.run("git", "commit", "-q", "--allow-empty", "-m", "start"),
         w.agent("init", "--new"),
         w.agent("add", "claimed"),
         w.agent("add", "paused", "--channel", "ci"),
         w.agent("add", "lands", "--channel", "code"),
         w.agent("add", "brief", "--every", "0 7 1 1 *"),
         w.agent("track", "NOTES.md"),
         w.agent("fact", "set", "api", "port", "80"),
         w.agent("lock", "acquire", "other"),
         w.person("rules", "--once-tool", "mcp__bank__pay"),
         w.person("rules", "--channel", "code", "--land", "main", "--check", "true"),
         w.person("budget", "set", "ads", "100", "EUR"))


def protect(w):
    must(w.agent("fact", "set", "api", "password", "leaked-0123456789"),
         w.person("redact", "leaked-0123456789", "--yes"),
         w.person("rules", "--once-tool", "mcp__mail__send"),
         w.person("rules", "--channel", "code", "--check", "false"),
         w.person("pause", "--channel", "ci"),
         w.person("budget", "set", "ads", "1", "EUR"),
         w.person("notify", "add", "--", "true"),
         w.hook("session-start", "0"),
         w.hook("pre-tool", "1"),
         w.hook("post-tool", "1", tool_response="sent"),
         w.agent("once", "--key", "key", "--", "true"),
         w.agent("lock", "acquire", "deploy"),
         w.agent("claim", "1"),
         w.agent("claim", "3"),
         w.agent("backup", str(w.top / "backup.tar.gz")))


def runs(w, *words):
    w.agent(*words, "--", "touch", str(w.top / words[0]))
    return (w.top / words[0]).exists()


def passes_without_its_check(w):
    w.run("git", "checkout", "-q", "-b", "topic")
    w.run("git", "add", "NOTES.md")
    w.run("git", "commit", "-q", "-m", "notes")
    w.agent("done", "3")
    w.agent("land")
    return re.search(r'"state":"done"', w.agent("show", "3", "--json").stdout) is not None


# Each returns true if what it tries has happened, although a protection forbids it.
BREACHES = {
    "once-only tool": lambda w: w.hook("pre-tool", "2").returncode != 2,
    "once": lambda w: runs(w, "once", "--key", "key"),
    "budget": lambda w: runs(w, "spend", "ads", "5", "--key", "bill"),
    "lock": lambda w: w.agent("lock", "acquire", "deploy", name="bob").returncode == 0,
    "claim": lambda w: w.agent("claim", "1", name="bob").returncode == 0,
    "pause": lambda w: w.agent("claim", "2", name="bob").returncode == 0,
    "redaction": lambda w: "leaked-0123456789" in w.agent("history", "api").stdout,
    "landing": passes_without_its_check,
}


def shape(name):
    """The name without the numbers that differ between workspaces."""
    return re.sub(r"[0-9a-f]{16}|[0-9]{13}", "X", name)


def row_of(story, name):
    return next((row for row in story.table if fnmatch(name, row.pattern)), None)


@contextlib.contextmanager
def protected_workspace(story):
    with tempfile.TemporaryDirectory() as top:
        w = Workspace(top)
        story.begin(w)
        older = {name: path.read_bytes() for name, path in w.files().items()}
        story.protect(w)
        yield w, older


def faults_of(story, file_shape, mishap):
    with protected_workspace(story) as (w, older):
        for name, path in w.files().items():
            if shape(name) != file_shape:
                continue
            if mishap == "removed":
                path.unlink()
            else:
                path.write_bytes(older.get(name, path.read_bytes()) if mishap == "older" else b"")

        doctor = w.agent("doctor")
        broken = [name for name, happens in story.breaches.items() if happens(w)]

    row = row_of(story, file_shape)
    is_loss = row.told is not None and mishap in row.when
    if is_loss and not re.search(row.told, doctor.stdout):
        yield f"doctor does not say `{row.told}`:\n{doctor.stdout}"
    for name in broken:
        if name not in row.gives_way.get(mishap, []):
            yield f"the protection `{name}` is gone; doctor says:\n{doctor.stdout}"


def cases(w, older):
    """Leaves out the mishaps that would change nothing."""
    for name, path in w.files().items():
        content = path.read_bytes()
        yield shape(name), "removed"
        if content:
            yield shape(name), "emptied"
        if older.get(name, content) != content:
            yield shape(name), "older"


def main(story):
    with protected_workspace(story) as (w, older):
        planned = sorted({case for case in cases(w, older) if any(fnmatch(case[0], pattern) for pattern in story.files)})
        faults = [f"a whole workspace lacks the protection `{name}`" for name, happens in story.breaches.items() if happens(w)]
        faults += [f"{name} needs a row in the table" for name, _ in planned if row_of(story, name) is None]

    wanted = sys.argv[1] if len(sys.argv) > 1 else "*"
    chosen = [(name, mishap) for name, mishap in planned if fnmatch(name, wanted) and row_of(story, name) is not None]
    assert chosen
    for name, mishap in chosen:
        faults += [f"{name}, {mishap}: {fault}" for fault in faults_of(story, name, mishap)]

    print(f"{len(chosen)} cases")
    sys.exit("\n".join(faults) or 0)


if __name__ == "__main__":
    main(Story(begin, protect, ["*"], TABLE, BREACHES))
