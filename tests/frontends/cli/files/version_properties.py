#!/usr/bin/env python3
"""version_properties.py - replicas save, receive and archive in a random order, and each file stays the merge of its saves.

    STRATA=build/strata STRATA_MORTAL=build/tests/strata_mortal tests/frontends/cli/files/version_properties.py

Each new line or value is a unique token. The test knows which saves a replica has received, and so what it must show.
A fourth replica joins late. With an odd seed, one replica is away for two months; the clock moves only with STRATA_MORTAL.
With --drops, each archive also drops versions, of a random age. A replica may then lack a save until the next exchanges.
With --recurring, each replica also adds and removes its own errand in one file, so that lines and whole texts recur.
With --remote, the replicas sync through Git. Each then knows what it has not sent, so no drop may cause a conflict.

A fault prints its seed and steps. `--first SEED --seeds 1` repeats the choices, but the replicas get new ids.
"""
import argparse
import json
import os
import random
import re
import shutil
import subprocess
import sys
import tempfile
import time
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path

STRATA = os.path.abspath(os.environ["STRATA"])
MORTAL = os.environ.get("STRATA_MORTAL")
ENV = {"PATH": os.environ["PATH"], "GIT_CONFIG_GLOBAL": "/dev/null"}
ENV |= {name: value for name, value in os.environ.items() if name.endswith(("SAN_OPTIONS", "PROFILE_FILE"))}

STEP_COUNT = 36
LEAVING_STEP, JOINING_STEP, MONTHS_STEP = 10, 18, 26
TWO_MONTHS_S = 61 * 24 * 3600
ROUNDS_MAX = 10
TOKEN = re.compile(r"w\d+w")

NOTE, BOARD, TODAY, STATUS, STATE = "note.md", "board.md", "today.md", "status.md", "state.json"
FIRST_TEXTS = {
    NOTE: "# Note\n\n## Open\n- w100w\n\n## Done\n- w101w\n",
    BOARD: "## Next\n- plan\n- w102w\n- w103w\n\n## Doing\n- build\n- w104w\n\n## Done\n- begin\n",
    TODAY: "- w105w\n",
    STATUS: "# Status\n- the owner is w106w\n",
    STATE: '{\n  "owner": "w107w"\n}\n',
}
# With --drops. Their contents recur, so saves name lines and bytes that another replica has dropped.
JOBS, PICTURE = "jobs.txt", "picture.png"
RECURRING_TEXTS = {JOBS: "jobs\n", PICTURE: "\0a"}
ERRANDS = "errands.md"  # with --recurring
RULES = ("lost", "doubled", "revived", "parent", "invalid", "saved", "blame", "archive", "receiving", "files", "conflicts", "writing", "doctor",
         "merged")


class Fault(Exception):
    pass


@dataclass(eq=False)
class Save:
    file: str
    replica: str
    added: set = field(default_factory=set)
    removed: set = field(default_factory=set)
    moved: set = field(default_factory=set)
    replaced: set = field(default_factory=set)  # the lines of the deleted file, if this save creates a new one
    sets_owner: bool = False
    toggled: str = ""  # the errand that it adds or removes


def tokens(text):
    return set(TOKEN.findall(text or ""))


def is_valid_json(text):
    try:
        pairs = json.loads(text or "", object_pairs_hook=list)
    except ValueError:
        return False
    return len(pairs) == len(dict(pairs))


def parents_in(text):
    """The item above each remark."""
    parents, item = {}, None
    for line in text.splitlines():
        if line.startswith("  - "):
            parents[line.removeprefix("  - ")] = item
        else:
            item = line
    return parents


class Replica:
    requests_of_drops = set()  # of all replicas

    def __init__(self, path, drops, remote):
        self.path, self.name, self.program = path, path.name, STRATA
        self.saves = set()  # made or received
        path.mkdir()
        if remote:
            subprocess.run(["git", "init", "-q", "--template=", path], env=ENV, check=True)
            subprocess.run(["git", "-C", path, "remote", "add", "origin", remote], env=ENV, check=True)
        self.run("init", "--name", self.name)
        self.run("track", "./", *(["--all"] if drops else []))

    def call(self, *words):
        top = self.path.parent
        env = ENV | {"HOME": str(top), "STRATA_PASSED": str(top / "passed"), "STRATA_AGENT": f"agent-{self.name}"}
        return subprocess.run([self.program, *words, "--json"], cwd=self.path, env=env, text=True,
                              stdin=subprocess.DEVNULL, capture_output=True, check=False)

    def run(self, *words, may_fail=False):
        done = self.call(*words)
        if done.returncode != 0 and not (may_fail and '"data"' in done.stdout):
            raise Fault(f"command: `{' '.join(words)}` on {self.name} exits with {done.returncode}: {done.stdout}{done.stderr}")
        return json.loads(done.stdout)["data"]

    def text(self, file):
        path = self.path / file
        return path.read_text() if path.exists() else None

    def files(self):
        return {file: self.text(file) for file in [*FIRST_TEXTS, *RECURRING_TEXTS, ERRANDS]}

    def requests(self):
        return set(re.findall(r"wanted [-\w]+", self.call("fact", "get", f"file:{TODAY}", "presence").stdout))

    def incomplete_files(self):
        """Those with a pending item about a save or bytes that another replica has to send again."""
        cases = [json.dumps(case) for case in self.run("pending", "--limit", "0")["cases"]]
        files = {file for file in self.files() for case in cases if file in case and re.search("was dropped|lack the bytes", case)}

        # A deleted file has no item, so there a request tells. A drop leaves one in advance, which does not count.
        if self.text(TODAY) is None and self.requests() - self.requests_of_drops:
            files.add(TODAY)
        return files

    def past_text(self, file, time_ms):
        stamp = time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(time_ms // 1000)) + f".{time_ms % 1000:03}Z"
        done = self.call("blame", file, "--as-of", stamp)
        if done.returncode != 0:
            return "dropped" if "was dropped" in done.stderr else done.stderr
        return [line["text"] for line in json.loads(done.stdout)["data"]["lines"]]

    def conflicts(self):
        """The sides of each, by its file and id."""
        return {(item["entity"], item["id"]): [(side.get("value"), side["agent"], side["replica"]) for side in item["items"]]
                for item in self.run("pending", "--limit", "0")["pending"]}

    def authors(self, files):
        return [(line["text"], line["agent"], line["replica"])
                for file in files if self.text(file) for line in self.run("blame", file)["lines"]]

    def own_events(self):
        """Without those that only note a receipt."""
        events = self.run("log", "--limit", "0")["events"]
        return [event for event in events if event["replica"] == self.name and event["kind"] != "merge"]


# --- edits: each returns the new text, or None to delete the file


def add_to_note(dice, text, line):
    lines = text.splitlines()
    at = dice.choice([i for i, item in enumerate(lines) if item.startswith("- ")]) + 1
    while at < len(lines) and lines[at].startswith("  - "):
        at += 1
    lines.insert(at, line)
    return "\n".join(lines) + "\n"


def add_item(dice, text, token, _save):
    return add_to_note(dice, text, f"- {token}")


def add_remark(dice, text, token, _save):
    return add_to_note(dice, text, f"  - {token}")


def remove_remark(dice, text, token, save):
    remarks = list(parents_in(text))
    if not remarks:
        return add_remark(dice, text, token, save)
    return text.replace(f"  - {dice.choice(remarks)}\n", "")


def move_item(dice, text, token, save):
    """To the end of another section. It passes several lines, so no diff takes those for the moved ones."""
    single = [item for item in TOKEN.findall(text) if text.count(item) == 1]
    if not single:
        return add_item(dice, text, token, save)

    item = dice.choice(single)
    save.moved.add(item)
    sections = [section.splitlines() for section in text.split("\n\n")]
    source = next(section for section in sections if f"- {item}" in section)
    source.remove(f"- {item}")
    dice.choice([section for section in sections if section is not source]).append(f"- {item}")
    return "\n\n".join("\n".join(section) for section in sections) + "\n"


def append_or_create(_dice, text, token, _save):
    return f"{text or ''}- {token}\n"


def delete_or_create(_dice, text, token, _save):
    return f"- {token}\n" if text is None else None


def add_key(_dice, text, token, _save):
    return json.dumps(json.loads(text) | {token: 1}, indent=2) + "\n"


def set_owner_key(_dice, text, token, save):
    save.sets_owner = True
    return json.dumps(json.loads(text) | {"owner": token}, indent=2) + "\n"


def set_owner_line(_dice, _text, token, save):
    save.sets_owner = True
    return f"# Status\n- the owner is {token}\n"


def toggle_job(dice, text, _token, _save):
    line = dice.choice(["backup\n", "mail\n", "index\n"])
    if text is not None and dice.random() < 0.1:
        return None
    return text.replace(line, "") if line in (text or "") else (text or "jobs\n") + line


def toggle_errand(_dice, text, _token, save):
    line = f"- errand of {save.replica}\n"
    save.toggled = line
    return text.replace(line, "") if line in text else text + line


def redraw(dice, text, _token, _save):
    return dice.choice([other for other in ("\0a", "\0b", "\0c", "\0d") if other != text])


RECURRING_EDITS = {JOBS: [toggle_job], PICTURE: [redraw]}
EDITS = {
    NOTE: [add_item, add_item, add_remark, add_remark, remove_remark],
    BOARD: [add_item, move_item, move_item],
    TODAY: [append_or_create, delete_or_create],
    STATUS: [set_owner_line],
    STATE: [add_key, add_key, set_owner_key],
}


class Play:
    def __init__(self, seed, top, rules, drops, has_remote, has_errands):
        self.seed, self.top, self.rules = seed, top, rules
        self.dice = random.Random(seed)
        self.files = self.dice.sample(list(EDITS), 2)  # few, so that their saves often cross
        self.drops = drops
        if drops:
            self.files.append(self.dice.choice(list(RECURRING_EDITS)))
        if has_errands:
            self.files = [self.files[0], ERRANDS, ERRANDS]
        self.times_ms = []  # after each edit
        self.replicas, self.steps = [], []
        self.parents = {}  # of each remark, as its author saw it
        self.disputed = set()  # the tokens that some conflict has offered
        self.passed_s = 0
        self.remote = str(top / "hub") if has_remote else None
        self.pushed = set()  # the saves on the remote

    # --- rules

    def require(self, rule, holds, evidence):
        if rule in self.rules and not holds:
            raise Fault(f"{rule}: {evidence}")

    def check_file(self, replica, file, offered):
        """A conflict may show a line twice, or a removed one. Later saves then keep that line, even if the conflict ends."""
        text = replica.text(file) or ""
        where = f"in {file} on {replica.name}:\n{text}"
        saves = [save for save in replica.saves if save.file == file]
        added = {token for save in saves for token in save.added}
        removed = {token for save in saves for token in save.removed}

        lost = added - removed - tokens(text) - offered
        self.require("lost", not lost, f"{lost} {where}")

        # Only owners and moves can contradict each other.
        independent = {token for save in saves if not save.sets_owner for token in save.added} - tokens(FIRST_TEXTS[file])
        if self.remote and file != BOARD:
            self.require("merged", not independent & offered, f"a conflict has {independent & offered} {where}")

        doubled = {token for token in added - self.disputed if text.count(token) > 1}
        self.require("doubled", not doubled, f"{doubled} {where}")

        # An edit that a deletion has not seen brings the whole file back.
        revived = (removed & tokens(text)) - self.disputed
        self.require("revived", not revived or file == TODAY, f"{revived} {where}")

        # But not if the file was created again.
        replaced = {token for save in saves for token in save.replaced} & revived
        self.require("revived", not replaced, f"{replaced} of a deleted namesake {where}")

        self.require("invalid", file != STATE or is_valid_json(text), where)
        for remark, parent in parents_in(text).items():
            self.require("parent", parent == self.parents[remark], f"{remark} was below {self.parents[remark]} {where}")

    def check_errands(self, replica):
        """An errand has one writer, so the number of its saves tells whether it is there."""
        text = replica.text(ERRANDS)
        for line, count in Counter(save.toggled for save in replica.saves if save.toggled).items():
            evidence = f"{line!r} after {count} saves in {ERRANDS} on {replica.name}:\n{text}"
            self.require("lost", line in text or count % 2 == 0, evidence)
            self.require("revived", line not in text or count % 2 == 1, evidence)
            self.require("doubled", text.count(line) <= 1, evidence)

    def check_files(self, replica, is_settled=False):
        offered = tokens(str(replica.conflicts()))
        self.disputed |= offered
        incomplete = replica.incomplete_files() if self.drops and not is_settled else set()
        for file in FIRST_TEXTS.keys() - incomplete:
            self.check_file(replica, file, offered)
        if ERRANDS not in incomplete:
            self.check_errands(replica)

    def check_authors(self, replica, authors):
        """Whoever moves a line writes it anew. So does whoever adds a comma to a line of JSON."""
        for line, agent, name in authors:
            saves = replica.saves
            # If a deleted file returns after all its versions were dropped, nothing tells who wrote its old lines.
            may_be_unknown = self.drops and any(save.file == TODAY and tokens(line) & save.removed for save in saves)
            if tokens(line) and not line.endswith(",") and not may_be_unknown:
                saves = [save for save in saves if tokens(line) & (save.added | save.moved)]
            # A new file has no declared read, so its author is named after the replica.
            is_right = agent in (f"agent-{name}", name) and any(save.replica == name for save in saves)
            self.require("blame", is_right, f"{replica.name} credits {line!r} to {agent} on {name}")

    def check_records(self, replica):
        edits = [event for event in replica.own_events() if event["kind"] == "edit" and event["agent"] == "strata-merge"]
        self.require("receiving", not edits, f"{replica.name} has written {edits}")

        report = replica.run("doctor", may_fail=True)
        findings = [finding for finding in report["findings"] if finding["severity"] not in ("ok", "note")]
        self.require("doctor", report["healthy"] and not findings, f"on {replica.name}: {findings}")

    # --- steps

    def edit(self, replica, token):
        file = self.dice.choice(self.files)
        edit = self.dice.choice((EDITS | RECURRING_EDITS | {ERRANDS: [toggle_errand]})[file])
        old = replica.text(file)
        if file == STATE and not is_valid_json(old):
            return
        if file == PICTURE and file in replica.incomplete_files():  # no read can be declared until its bytes are there
            return

        # An edit has its own dice, so that another text does not change the later steps.
        save = Save(file, replica.name)
        new = edit(random.Random(self.dice.random()), old, token, save)
        save.added, save.removed = tokens(new) - tokens(old), tokens(old) - tokens(new)
        if old is None:
            save.replaced.update(*(known.removed for known in replica.saves if known.file == file and known.replica == replica.name))
        if save.sets_owner:  # that also overrules the values which a conflict hides
            save.removed.update(*(known.added for known in replica.saves if known.sets_owner and known.file == file))
        self.parents = parents_in(new or "") | self.parents
        replica.saves.add(save)

        self.steps.append(f"{replica.name}: {edit.__name__}, {file} = {new!r}")
        self.write(replica, file, new)
        self.times_ms.append(self.now_ms())

    def now_ms(self):
        return int((time.time() + self.passed_s) * 1000)

    def write(self, replica, file, text):
        """The agent declares its read, so that Strata need not guess the base."""
        path = replica.path / file
        if path.exists():
            replica.run("track", "--seen", file)
        if text is None:
            path.unlink()
        else:
            path.write_text(text)
            now = time.time() + self.passed_s
            os.utime(path, (now, now))
        replica.run("status")
        self.require("saved", replica.text(file) == text, f"{file} on {replica.name} became {replica.text(file)!r}")

    def sync(self, replica):
        replica.run("sync", "origin", "--yes")
        self.pushed |= replica.saves
        replica.saves |= self.pushed

    def receive(self, replica, source):
        self.steps.append(f"{replica.name}: receives from {source.name}")
        if self.remote:
            self.sync(source)
            self.check_files(source)
            self.sync(replica)
        else:
            replica.run("merge-state", str(source.path))
            replica.saves |= source.saves
        self.check_files(replica)

    def archive(self, replica, age):
        if "archive" not in self.rules:
            return

        def shown():
            return {"conflicts": replica.conflicts(), "authors": replica.authors(self.files), "files": replica.files()}

        self.steps.append(f"{replica.name}: archive --older-than {age}")
        before = shown()
        self.check_authors(replica, before["authors"])
        if self.drops:
            self.drop_versions(replica, age)
        else:
            replica.run("archive", "--older-than", age)
        for what, after in shown().items():
            self.require("archive", after == before[what], f"the {what} on {replica.name} were\n{before[what]}\nand are\n{after}")

    def drop_versions(self, replica, age):
        """A past text stays as it was, or is said to be dropped."""
        if age == "0" and self.dice.random() < 0.5:
            age = f"{self.now_ms() - self.dice.choice(self.times_ms[-12:])}ms"
        questions = [(file, self.dice.choice(self.times_ms)) for file in self.files]
        before = [replica.past_text(*question) for question in questions]
        requests = replica.requests()
        result = replica.run("archive", "--older-than", age, "--drop-versions", "--yes")
        Replica.requests_of_drops |= replica.requests() - requests
        self.steps.append(f"{replica.name}: drops what is older than {age}: {result['versions']}")
        for question, text in zip(questions, before):
            after = replica.past_text(*question)
            self.require("archive", after in (text, "dropped"), f"{question} on {replica.name} was {text}, and is {after}")

    def join(self, name):
        replica = Replica(self.top / name, self.drops, self.remote)
        self.receive(replica, self.dice.choice(self.replicas))
        self.replicas.append(replica)

    def pass_two_months(self, present):
        if not MORTAL:
            return
        self.steps.append("two months pass")
        self.passed_s = TWO_MONTHS_S
        (self.top / "passed").write_text(str(self.passed_s))
        for replica in self.replicas:
            replica.program = os.path.abspath(MORTAL)
        for replica in present:
            self.archive(replica, "30d")

    # --- one seed

    def begin(self):
        if self.remote:
            subprocess.run(["git", "init", "-q", "--bare", "--template=", self.remote], env=ENV, check=True)
        first = Replica(self.top / "ra", self.drops, self.remote)
        self.replicas.append(first)
        for file, text in (FIRST_TEXTS | (RECURRING_TEXTS if self.drops else {})).items():
            (first.path / file).write_text(text)
            first.saves.add(Save(file, first.name, added=tokens(text)))
        if ERRANDS in self.files:
            (first.path / ERRANDS).write_text("# Errands\n")
        first.run("status")
        self.join("rb")
        self.join("rc")
        self.exchange_all()

    def exchange_all(self):
        first, *others = self.replicas
        for other in others:
            self.receive(first, other)
        for other in others:
            self.receive(other, first)

    def work(self):
        away = None
        for step in range(STEP_COUNT):
            if step == LEAVING_STEP and self.seed % 2 == 1:
                away = self.dice.choice(self.replicas)
            if step == JOINING_STEP:
                self.join("rd")
            present = [replica for replica in self.replicas if replica is not away]
            if step == MONTHS_STEP and away:
                self.pass_two_months(present)

            replica = self.dice.choice(self.replicas)
            self.edit(replica, f"w{step}w")
            if self.dice.random() < 0.2:
                self.archive(self.dice.choice(self.replicas), "0")
            if self.dice.random() < 0.6 and replica is not away:
                other = self.dice.choice([other for other in present if other is not replica])
                self.receive(replica, other)
                if self.dice.random() < 0.5:
                    self.receive(other, replica)

    def settle(self):
        counts = None
        for _ in range(ROUNDS_MAX):
            self.exchange_all()
            before, counts = counts, [len(replica.own_events()) for replica in self.replicas]
            if counts == before:
                return
        self.require("writing", False, f"the replicas still write after {ROUNDS_MAX} rounds")

    def run(self):
        self.begin()
        self.work()
        self.settle()
        for rule, read in (("files", Replica.files), ("conflicts", Replica.conflicts)):
            shown = [read(replica) for replica in self.replicas]
            self.require(rule, all(one == shown[0] for one in shown), "the replicas differ:\n" + "\n".join(map(str, shown)))
        for replica in self.replicas:
            self.require("files", not any(map(replica.text, replica.incomplete_files())), f"{replica.name} still lacks a save")
            self.check_files(replica, is_settled=True)
            self.check_authors(replica, replica.authors(self.files))
            self.check_records(replica)


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--seeds", type=int, default=8, help="how many to play")
    parser.add_argument("--first", type=int, default=0, metavar="SEED")
    parser.add_argument("--without", nargs="+", default=[], choices=RULES, metavar="RULE",
                        help="look past the faults of these rules; without `archive`, nobody archives")
    parser.add_argument("--drops", action="store_true", help="archives drop versions")
    parser.add_argument("--recurring", action="store_true", help="most saves add or remove an errand")
    parser.add_argument("--remote", action="store_true", help="sync through a Git remote, instead of `merge-state`")
    parser.add_argument("--keep", type=Path, metavar="DIR", help="copy the replicas of each failed seed there")
    args = parser.parse_args()
    rules = set(RULES) - set(args.without)

    failed = []
    for seed in range(args.first, args.first + args.seeds):
        with tempfile.TemporaryDirectory() as top:
            play = Play(seed, Path(top), rules, args.drops, args.remote, args.recurring)
            try:
                play.run()
            except Fault as fault:
                if args.keep:
                    shutil.copytree(top, args.keep / str(seed), dirs_exist_ok=True)
                print(f"The steps of seed {seed}:", *play.steps, sep="\n    ")
                print(f"FAULT in seed {seed}, {fault}\n", flush=True)
                failed.append(seed)
    if failed:
        sys.exit(f"{len(failed)} of {args.seeds} seeds fail: {failed}")
    print(f"ok, {args.seeds} seeds")


if __name__ == "__main__":
    main()
