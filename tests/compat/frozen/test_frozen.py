#!/usr/bin/env python3
"""test_frozen.py VERSION [CASE...] - what that release stored opens whole, and work goes on in it. See README.md.

STRATA_MORTAL is the program, since the cases set its clock.
"""
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
VERSION = sys.argv[1]
MINOR = int(VERSION.split(".")[1])
HEAD, *ANSWERS = map(json.loads, (HERE / f"{VERSION}.jsonl").read_text(encoding="utf-8").splitlines())
TOP = Path(HEAD["place"])
HOUR = 3600
DAY = 24 * HOUR
SKIPPED = 77

# The fields of each answer that come from stored data. The others are wording, or depend on the reader.
TASK = "seq title state priority depends channel key author created_at holder"
EVENT = "id time kind agent replica entity attribute value"
ATTEMPT = "attempt began ended outcome counts last_words"


def below(parent, names):
    return " ".join(f"{parent}.{name}" for name in names.split())


STORED = {
    "blame": below("lines", "text time replica"),
    "budget": below("budgets", "name unit per limit spent left frozen"),
    "fact": below("facts", "entity attribute value pending items.value items.id"),
    "history": below("events", f"{EVENT} changes current"),
    "list": TASK,
    "lock": "name holder token held",
    "op": "key state token runs holder started_at ended_at exit_status result command",
    "output": f"{below('attempts', ATTEMPT)} {below('attempt', ATTEMPT)} steps.kind steps.text",
    "pending": below("pending", "id kind entity attribute items.id items.value items.shown") + " operations.key tasks.seq",
    "report": "run.began run.ended run.cause attempts done.tasks.seq done.tasks.commit failed.tasks.seq",
    "reserve": "pattern holder token",
    "rules": "channel attempts " + below("landing", "lands checks known target check setup guard reuse_trees via"),
    "show": f"{TASK} data result reason commit comments.text {below('history', EVENT)}",
    "track": "files.file",
}
# 0.7.0 and 0.8.0 blamed merged JSON on the replica that had merged it, and a line that both had added on the later one.
CORRECTED = {(release, "blame", name, field) for release in ("0.7.0", "0.8.0")
             for name in ("state.json", "events.jsonl", "checks.md") for field in ("lines.time", "lines.replica")}


def same(got, expected, subject=""):
    assert got == expected, f"{subject}\n     got: {got!r}\nexpected: {expected!r}"


def pick(value, names):
    """The values at a path of names, through any lists on the way."""
    if not names or value is None:
        return value
    if isinstance(value, list):
        return [pick(item, names) for item in value]
    return pick(value.get(names[0]), names[1:])


def has_value(value):
    return any(map(has_value, value)) if isinstance(value, list) else value is not None


# --- the world of a case


class Clock:
    file = Path("/tmp/clock-ahead")
    passed_file = Path("/tmp/clock-passed")
    ahead = 0

    @classmethod
    def set_age(cls, seconds):
        cls.ahead = HEAD["time"] + seconds - int(time.time())
        cls.file.write_text(f"{cls.ahead}\n")

    @classmethod
    def pass_time(cls, seconds):
        """Also on the clocks that measure leases."""
        cls.passed_file.write_text(f"{seconds}\n")


class Folder:
    """A folder of the archive. Its first two names are the home of its machine."""

    def __init__(self, name):
        self.name = name
        self.path = TOP / name
        self.home = TOP.joinpath(*name.split("/")[:2])

    def run(self, *argv, status=0, stdin=""):
        done = subprocess.run(argv, cwd=self.path, env={**os.environ, "HOME": str(self.home)}, input=stdin,
                              capture_output=True, text=True, check=False)
        same(done.returncode, status, f"the exit code of `{shlex.join(argv)}` in {self.name}\n{done.stdout}{done.stderr}")
        return done.stdout

    def strata(self, *arguments, status=0):
        return self.run("strata", *arguments, status=status)

    def operator(self, *arguments, status=0):
        return self.run("script", "-qec", shlex.join(["strata", *arguments]), "/dev/null", status=status)

    def ask(self, *arguments):
        return json.loads(self.strata(*arguments, "--json"))["data"]

    def refusal(self, *arguments):
        done = subprocess.run(["strata", "--json", *arguments], cwd=self.path, env={**os.environ, "HOME": str(self.home)},
                              capture_output=True, text=True, check=False)
        assert done.returncode != 0, f"`strata {shlex.join(arguments)}` has succeeded in {self.name}"
        return json.loads(done.stdout or done.stderr)["error"]["code"]

    def read(self, name):
        return (self.path / name).read_text(encoding="utf-8")

    def write(self, name, text):
        (self.path / name).write_text(text, encoding="utf-8")
        now = time.time() + Clock.ahead
        os.utime(self.path / name, (now, now))

    def files(self):
        paths = [path.relative_to(self.path) for path in self.path.rglob("*") if path.is_file()]
        return {str(path): self.read(path) for path in paths if not path.parts[0].startswith(".")}

    def items(self, kind):
        return [item for item in self.ask("pending")["cases"] if item["kind"] == kind]

    def old_answers(self, *words):
        return [old for old in ANSWERS if old["in"] == self.name and old["ask"][:len(words)] == list(words)]

    def answers_as_before(self, *words, like=None):
        answers = (like or self).old_answers(*words)
        assert answers
        for old in answers:
            new = self.ask(*old["ask"])
            if old["ask"][0] == "history":
                old = in_same_order(old, new)
            subject = f"`strata {shlex.join(old['ask'])}` in {self.name}"
            for field in STORED[old["ask"][0]].split():
                expected = pick(old["answer"], field.split("."))
                is_corrected = (VERSION, *old["ask"], field) in CORRECTED
                if (has_value(expected) or expected == []) and not is_corrected:
                    same(pick(new, field.split(".")), expected, f"{field} of {subject}")
            if old["ask"] == ["pending"]:
                same(open_items(old["answer"]) - open_items(new), set(), f"the items that {subject} has lost")


def in_same_order(old, new):
    """A history lists concurrent writes as they entered the index. So a new index may have the other replica's order."""
    order = pick(new, ["events", "id"])
    matches = (other for other in ANSWERS if other["ask"] == old["ask"] and pick(other["answer"], ["events", "id"]) == order)
    return next(matches, old)


def open_items(pending):
    return {(item["kind"], item["subject"]) for item in pending["cases"]}


def sync(*folders):
    for folder in folders:
        folder.strata("sync")


def is_healthy(*folders):
    for folder in folders:
        folder.strata("doctor")


CASES = {}


def case(since=7, until=MINOR):
    def add(function):
        if since <= MINOR <= until:
            CASES[function.__name__] = function
    return add


# --- the shared folder

laptop = Folder("folder/laptop/work")
pi = Folder("folder/pi/work")
OPEN_FILES = ("unsent.md", "unrecorded.md", "deploy.md", "USER.md", "QUEUE.md")


def settled_files(folder):
    return {name: text for name, text in folder.files().items() if name not in OPEN_FILES}


def join_folder():
    """A new replica has no index and no local state, so it derives each text from the records on the remote."""
    new = Folder("folder/new/work")
    new.path.mkdir(parents=True)
    new.strata("share", str(TOP / "folder/hub"), "--yes", "--name", "new")
    return new


def open_edits_travel_once():
    sync(laptop, pi, laptop, pi)
    for name in ("unsent", "unrecorded"):
        text = laptop.read(f"{name}.md")
        same(sorted(text.splitlines()), ["- shared", f"- {name} on laptop", f"- {name} on pi"])
        same(pi.read(f"{name}.md"), text)
    for folder in (laptop, pi):
        same(sorted(pick(folder.ask("history", "unsent"), ["events", "attribute"])), ["laptop", "pi"])


def used_keys_do_not_run(folder):
    effects = (TOP / "folder/effects").read_text()
    for number in "12":
        command = f'echo invoice-{number} >>"$HOME/../effects"; echo sent {number}'
        same(folder.strata("once", "--key", f"invoice-{number}", "--", "sh", "-c", command), f"sent {number}\n")
    folder.strata("once", "--key", "broken", "--", "sh", "-c", 'echo broken >>"$HOME/../effects"; exit 9', status=9)
    folder.strata("spend", "ads", "30", "--key", "ad-1", "--", "sh", "-c", 'echo ad-1 >>"$HOME/../effects"')
    if MINOR >= 12:
        report = folder.strata("once", "--key", "report", "--", "sh", "-c", 'echo report >>"$HOME/../effects"; seq 40000')
        assert report == "".join(f"{number}\n" for number in range(1, 40001))
    folder.strata("op", "begin", "--key", "transfer", status=7)
    same((TOP / "folder/effects").read_text(), effects)


@case()
def folder_opens_whole():
    for folder in (laptop, pi):
        files = settled_files(folder)
        folder.answers_as_before()
        same(settled_files(folder), files)
        is_healthy(folder)


@case()
def new_replica_derives_the_same_texts():
    new = join_folder()
    same(settled_files(new), settled_files(laptop))
    same(new.read("unsent.md"), "- shared\n")
    new.answers_as_before("blame", like=laptop)
    new.answers_as_before("history", like=laptop)
    new.answers_as_before("list", like=laptop)
    same(new.ask("pending")["pending"], laptop.old_answers("pending")[0]["answer"]["pending"])
    used_keys_do_not_run(new)


@case()
def work_goes_on_in_the_folder():
    files = settled_files(laptop)
    open_edits_travel_once()
    same(settled_files(laptop), files)
    same(settled_files(pi), files)
    laptop.answers_as_before("blame")
    pi.answers_as_before("history")

    # Concurrent edits of merged texts, and the answers to what was pending.
    laptop.write("notes.md", files["notes.md"].replace("at eight", "at seven"))
    laptop.write("state.json", files["state.json"].replace("Graz", "Linz"))
    pi.write("notes.md", files["notes.md"] + "Eve works on Fridays.\n")
    pi.write("state.json", files["state.json"].replace('"floor": 2', '"floor": 3'))
    pi.write("QUEUE.md", re.sub(r"\[ \](.*Count the till)", r"[x]\1", pi.read("QUEUE.md")))
    for conflict in laptop.ask("pending")["pending"]:
        own = [item["number"] for item in conflict["items"] if item["replica"] == "laptop"]
        laptop.strata("resolve", conflict["id"], "--take", str(own[0]))
    if MINOR >= 8:
        [removal] = laptop.items("deletion")
        laptop.strata("resolve", removal["id"], "--restore")
    else:
        laptop.strata("revert", "recipes/", "--deleted", "--to", "1d")
    if MINOR >= 12:
        assert "photos" not in files["diary.md"]
        laptop.strata("track", "--merge", "diary.md")
        restored = [*files["diary.md"].splitlines(), "- The backup of the photos failed twice."]
        files["diary.md"] = laptop.read("diary.md")
        same(sorted(files["diary.md"].splitlines()), sorted(restored))
    sync(laptop, pi, laptop)

    files["notes.md"] = files["notes.md"].replace("at eight", "at seven") + "Eve works on Fridays.\n"
    files["state.json"] = files["state.json"].replace("Graz", "Linz").replace('"floor": 2', '"floor": 3')
    files["motto.md"] = "# Motto\n\nWe sell the best fruit.\n"
    files["config.json"] = '{\n  "colour": "red"\n}\n'
    for name in ("one", "two", "three"):
        files[f"recipes/{name}.md"] = "".join(f"Step {step} of recipe {name}.\n" for step in range(1, 11))
    for folder in (laptop, pi):
        same(settled_files(folder), files)
        same(folder.ask("pending")["pending"], [])
        same(folder.strata("fact", "get", "shop", "phone"), "111\n")
        same(pick(folder.ask("list"), ["title"]), ["Paint the door", "Sweep the floor"])
        assert re.search(r"\[x\].*Count the till", folder.read("QUEUE.md"))
    is_healthy(laptop, pi)

    # What stayed on the laptop still does.
    assert "USER.md" in laptop.files() and "USER.md" not in pi.files()
    if MINOR >= 8:
        assert "ghp_" in laptop.read("deploy.md") and "ghp_" not in pi.read("deploy.md")
        same(pick(laptop.items("file"), ["subject"]), ["deploy.md"])


@case()
def ledger_goes_on():
    laptop.strata("lock", "till", "--", "true", status=115)
    laptop.strata("claim", "1", "--agent", "ann", status=5)
    used_keys_do_not_run(laptop)
    used_keys_do_not_run(pi)

    assert "The crates come on Friday." in pi.strata("inbox", "--agent", "bob")

    # Once the leases have expired, others take over. The lock's fencing token goes on growing.
    Clock.pass_time(8 * DAY)
    [old_lock] = pi.old_answers("lock")[0]["answer"]
    assert int(laptop.strata("lock", "till", "--", "sh", "-c", "echo $STRATA_FENCE")) > old_lock["token"]
    assert "first coat" in laptop.strata("claim", "1", "--agent", "ann")
    laptop.strata("done", "1", "--agent", "ann")

    pi.strata("spend", "ads", "60", "--key", "ad-2", "--", "echo", "first")
    same(laptop.strata("spend", "ads", "60", "--key", "ad-2", "--", "echo", "first"), "first\n")
    same(pick(laptop.ask("budget"), ["budgets", "left"]), ["10"])
    same(pi.ask("show", "1")["state"], "done")
    laptop.operator("op", "settle", "transfer", "--outcome", "committed", "--evidence", "the bank has it")


@case()
def folder_opens_after_a_year():
    Clock.set_age(365 * DAY)
    files = settled_files(laptop)
    open_edits_travel_once()
    same(settled_files(laptop), files)
    same(settled_files(pi), files)
    used_keys_do_not_run(pi)


def format_of(folder):
    return folder.ask("status")["format"]


@case(until=11)
def old_format_waits_for_a_holder_unless_it_is_absent():
    Clock.set_age(60)
    laptop.answers_as_before("blame")
    for write in (["fact", "set", "shop", "open", "yes"], ["sync"]):
        same(laptop.refusal(*write), "read_only")
    same(laptop.refusal("once", "--key", "new", "--", "touch", "ran"), "read_only")
    same(format_of(laptop), 4)
    assert "ran" not in laptop.files()

    Clock.set_age(HOUR)
    assert format_of(laptop) >= 5
    open_edits_travel_once()


@case(since=11, until=11)
def job_does_not_raise_an_old_format():
    job = Folder("folder/job/work")
    job.path.mkdir(parents=True)
    job.run("git", "clone", "-q", str(TOP / "folder/hub"), ".")
    same(job.refusal("init", "--ephemeral"), "denied")
    job.refusal("once", "--key", "new", "--", "touch", "ran")
    assert "ran" not in job.files()

    sync(laptop)
    job.strata("init", "--ephemeral")
    used_keys_do_not_run(job)


# --- the clients' homes


@case(since=10)
def homes_go_on():
    homes = [Folder("homes/laptop/.claude"), Folder("homes/pi/.claude")]
    projects = [homes[0].home / "code/shop", homes[1].home / "src/shop"]
    memories = [f"projects/{re.sub('[^A-Za-z0-9]', '-', str(project))}/memory/MEMORY.md" for project in projects]
    memory = homes[0].read(memories[0])
    same(sorted(memory.splitlines()), ["- learnt on laptop", "- learnt on pi", "- unsent on laptop"])
    homes[0].answers_as_before("pending")
    homes[1].answers_as_before()

    sync(*homes, *homes)
    same(homes[1].read(memories[1]), memory)
    homes[1].write(memories[1], memory + "- new on pi\n")
    sync(*reversed(homes))
    for home, name in zip(homes, memories):
        same(home.read(name), memory + "- new on pi\n")
        same(home.read("../.codex/AGENTS.md"), "Run the tests.\nUnrecorded on pi.\n")
        same(home.read("CLAUDE.md"), "Answer briefly.\n")
        same(home.read("skills/review/SKILL.md"), "Read the diff twice.\n")
        same(home.read("../.agents/skills/deploy/SKILL.md"), "Deploy on weekdays.\n")
        same(home.read("history.jsonl"), f'{{"display":"a private prompt on {home.home.name}"}}\n')
        same(home.ask("pending")["pending"], [])
    is_healthy(*homes)


# --- the project after a run

desk = Folder("run/desk/work")


def on_hub(*arguments):
    return desk.run("git", "-C", str(TOP / "run/hub"), *arguments)


@case()
def run_opens_whole():
    desk.answers_as_before()
    is_healthy(desk)

    # The plan is recognised, so it adds no task twice.
    desk.strata("plan", "PLAN.md", "--yes", "--", "cat", str(desk.home / "answer.json"))
    desk.answers_as_before("list")


@case()
def kept_worktrees_resume_and_land():
    desk.write("../agent", """set -e
        case $STRATA_TASK in
        1) echo resumed >>totals ;;
        2) git rm -q broken ;;
        4) echo bill >bill ;;
        *) test -e cache; echo receipt >receipt ;;
        esac""")

    # A task may get any idle worktree. So this one runs while the old release's is the only one.
    receipt = str(desk.ask("add", "Receipt")["seq"])
    desk.strata("run", "--", "sh", str(desk.home / "agent"), status=1)
    same(desk.ask("show", receipt)["state"], "done")

    desk.operator("reopen", "1")
    desk.operator("reopen", "2")
    desk.strata("run", "--", "sh", str(desk.home / "agent"))

    same(pick(desk.ask("list", "--all"), ["state"]), ["done"] * 5)
    files = [name for name in on_hub("ls-tree", "-r", "--name-only", "main").split() if not name.startswith(".")]
    same(files, ["PLAN.md", "README", "bill", "cart", "draft", "receipt", "tax", "totals"])
    same(on_hub("show", "main:totals"), "committed\nuncommitted\nresumed\n")
    same(on_hub("log", "--format=%h", "main", "--", "broken"), "", "the commits with the file that failed the check")
    same(pick(desk.ask("output", "1", "--attempts"), ["attempts", "attempt"]), [1, 2])
    desk.answers_as_before("rules")


@case()
def rule_with_via_opens_a_pull_request():
    desk.write("../forge", '#!/bin/sh\necho "$STRATA_TITLE" >>"$HOME/requests"\necho waiting https://forge.example/1\n')
    (desk.home / "forge").chmod(0o755)
    main = on_hub("rev-parse", "main")
    desk.strata("add", "Refunds", "--channel", "reviewed")
    desk.strata("run", "--channel", "reviewed", "--", "sh", "-c", "echo refunds >refunds", status=1)
    assert "Refunds" in desk.read("../requests")
    same(on_hub("rev-parse", "main"), main)


@case(since=12)
def unfinished_task_in_several_repositories_lands():
    top = Folder("several/desk/work")
    top.answers_as_before()
    is_healthy(top)

    # The ledger is in the state directory, and an unpacked copy of that does not take over by itself.
    top.operator("coordinator", "move", "--force", "--reason", "the archive was unpacked")
    top.operator("reopen", "2")
    top.strata("run", "--", "sh", "-c", "cp lib/version api/version")
    same(top.ask("show", "2")["state"], "done")
    for repository, name, text in [("lib", "version", "3\n"), ("api", "version", "3\n"), ("api", "draft", "draft\n")]:
        same(top.run("git", "-C", repository, "show", f"main:{name}"), text)


# --- running the cases

# The shell is the first process of the namespace, and so reaps orphans. With it, all other processes end.
NAMESPACE = ["unshare", "--map-root-user", "--mount", "--pid", "--fork", "--mount-proc", "sh", "-c", '"$@"; exit', "sh"]


def run_inside(name, scratch):
    """The data has absolute paths, also in checksums. So the scratch directory takes the place of /tmp."""
    subprocess.run(["mount", "--bind", scratch, "/tmp"], check=True)
    Path("/tmp/boot").write_text("0f0f0f0f-0000-4000-8000-000000000001\n")
    subprocess.run(["mount", "--bind", "/tmp/boot", "/proc/sys/kernel/random/boot_id"], check=True)

    kept = {key: value for key, value in os.environ.items() if key.endswith("SAN_OPTIONS") or key == "STRATA_TRACE"}
    os.environ.clear()
    os.environ.update(kept, PATH=f"{TOP}/bin:/usr/local/bin:/usr/bin:/bin", SHELL="/bin/sh", TZ="UTC", USER="ann",
                      GIT_CONFIG_NOSYSTEM="1", GIT_CONFIG_GLOBAL=f"{TOP}/gitconfig",
                      STRATA_CLOCK_AHEAD=str(Clock.file), STRATA_PASSED=str(Clock.passed_file))
    Clock.set_age(HOUR)
    CASES[name]()


def passes(name):
    with tempfile.TemporaryDirectory() as scratch:
        top = Path(scratch, TOP.name)
        programs = top / "bin"
        programs.mkdir(parents=True)
        subprocess.run(["tar", "-xf", HERE / f"{VERSION}.tar.xz", "-C", top, "--no-same-owner", "--warning=no-timestamp"], check=True)
        shutil.copy(os.environ["STRATA_MORTAL"], programs / "strata")
        for stand_in in ("systemctl", "loginctl"):
            (programs / stand_in).symlink_to(shutil.which("true"))

        started = time.monotonic()
        status = subprocess.run([*NAMESPACE, sys.executable, __file__, VERSION, "--inside", name, scratch], check=False).returncode
        print(f"{'not ok' if status else 'ok'} {name} ({time.monotonic() - started:.1f} s)", flush=True)
        return status == 0


def main():
    if sys.argv[2:3] == ["--inside"]:
        run_inside(*sys.argv[3:])
    elif subprocess.run([*NAMESPACE, "true"], check=False).returncode != 0:
        print("skipped: this user may not create namespaces")
        sys.exit(SKIPPED)
    else:
        results = [passes(name) for name in sys.argv[2:] or CASES]
        sys.exit(0 if all(results) else 1)


if __name__ == "__main__":
    main()
