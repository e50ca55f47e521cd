"""A workspace in a temporary directory, and what a user can see of its state."""

import json
import os
import re
import subprocess
from pathlib import Path

STRATA = os.path.abspath(os.environ.get("STRATA", "build/strata"))
PATIENCE_S = 60

READS = [
    ["list", "--all", "--limit", "0"],
    ["fact", "list", "--all", "--limit", "0"],
    ["op", "list", "--limit", "0"],
    ["reserve", "list"],
    ["lock", "list"],
    ["budget"],
    ["pending"],
    ["log", "--all", "--limit", "0"],
]

LEDGER_READS = [
    ["list", "--all", "--limit", "0"],
    ["op", "list", "--limit", "0"],
    ["reserve", "list"],
    ["lock", "list"],
    ["budget"],
    ["coordinator", "show"],
]

# What differs between two runs of the same commands. A token is a position in the ledger.
VARYING_FIELDS = re.compile(r"token|(age|left|ahead|waited)_ms|log_bytes")
VARYING_TEXTS = [
    (re.compile(r"\d{4}-\d\d-\d\d[T ]\d\d:\d\d[\d:.]*Z?"), "TIME"),
    (re.compile(r"\b[0-9a-f]{6,}\b"), "HEX"),
    (re.compile(r"\b\d+ (ms|s|min)\b"), "SPAN"),
    (re.compile(r"\bjust now\b"), "SPAN ago"),
]


class Workspace:
    def __init__(self, home):
        self.home = os.path.realpath(home)
        self.dir = os.path.join(self.home, "tree")
        self.env = {"PATH": os.environ["PATH"], "HOME": self.home, "STRATA": STRATA, "TZ": "UTC"}
        self.env.update({k: v for k, v in os.environ.items() if k.endswith("SAN_OPTIONS")})
        self.logs_read = self.ledger_state = self.last_recorded = None
        os.makedirs(self.dir)
        self.shell('"$STRATA" init --new --name desk')

    def start(self, words, **streams):
        return subprocess.Popen([STRATA, *words], cwd=self.dir, env=self.env, text=True, **streams)

    def run(self, words, **streams):
        return subprocess.run([STRATA, *words], cwd=self.dir, env=self.env, text=True,
                              errors="replace", capture_output=True, timeout=PATIENCE_S, **streams)

    def shell(self, line):
        done = subprocess.run(line, shell=True, cwd=self.dir, env=self.env, text=True,
                              stdin=subprocess.DEVNULL, capture_output=True, timeout=PATIENCE_S)
        assert done.returncode == 0, f"{line}: {done.stderr}"
        return done.stdout.strip()

    def read(self, commands):
        """The data of several reads. They share one process, which is no sign of life."""
        done = self.run(["page-request", "--json"], input=json.dumps({"commands": commands}))
        answers = re.findall(r"^[^{\n]*(\{.*\})$", done.stdout, re.MULTILINE)
        assert len(answers) == len(commands), done.stderr
        return {" ".join(c): json.loads(a)["data"] for c, a in zip(commands, answers)}

    def log_lines(self, folder):
        paths = sorted(Path(self.dir, ".strata", folder).glob("*/*.jsonl"))
        text = b"".join(path.read_bytes() for path in paths)
        return text.rstrip(b"\0").decode(errors="replace").splitlines()

    def logs(self):
        return self.log_lines("log"), self.log_lines("strong/log")

    def recorded(self):
        """All that a refusal must leave as it is. The checksum of `status` follows from the main
        log, so equal lines mean an equal checksum. The ledger also logs the requests that it
        refuses, so there only the state counts."""
        if self.logs() != self.logs_read:
            self.ledger_state = self.read(LEDGER_READS)
            del self.ledger_state["coordinator show"]["position"]

            # A read records what follows from earlier writes, such as the end of a group.
            self.logs_read = self.logs()
            self.last_recorded = {"log": self.logs_read[0], **self.comparable(self.ledger_state)}
        return self.last_recorded

    def state(self):
        state = self.read(READS)
        tasks = state[" ".join(READS[0])]
        if tasks:
            shown = self.read([["show", str(task["seq"])] for task in tasks])
            state.update({self.comparable(command): task for command, task in shown.items()})

        # Entries of one millisecond have no fixed order, and their ids count the ledger's entries.
        timeline = state.pop(" ".join(READS[-1]))["entries"]
        state["timeline"] = sorted(self.comparable(entry["text"]) for entry in timeline)
        return self.comparable(state)

    def comparable(self, value):
        if isinstance(value, dict):
            return {k: self.comparable(v) for k, v in value.items()
                    if not VARYING_FIELDS.fullmatch(k)}
        if isinstance(value, list):
            return [self.comparable(v) for v in value]
        if not isinstance(value, str):
            return value

        value = value.replace(self.home, "HOME")
        for pattern, name in VARYING_TEXTS:
            value = pattern.sub(name, value)
        return value


def differences(expected, found, path):
    if expected == found:
        return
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
    else:
        yield f"{path} is {found!r:.300}, and not {expected!r:.300}"
