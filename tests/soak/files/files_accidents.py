"""Accidents on one replica, machines that join late, and a second tool that copies files.

Each is played on the workspace that the rounds have left, between two moments at which all replicas agree.
"""

import os
import shutil
import time
from typing import Any, Callable

from files_accident_journal import Accident, Case, Look
from files_journal import QUEUE, Files
from files_replica import Replica
from files_round import Play
from files_texts import Texts
from files_transports import GIT_CONFIG, Transport

WEEK_S = 7 * 24 * 3600
# The operator gives the first of these that an item offers. All go back to the shared text.
UNDOING_ANSWERS = ("restore", "undo", "leave", "keep", "take-1")
ACCIDENTS: dict[str, tuple[Callable[["Scene"], None], str]] = {}


def judged_by(rule: str) -> Callable[[Callable[["Scene"], None]], None]:
    def register(happen: Callable[["Scene"], None]) -> None:
        ACCIDENTS[happen.__name__] = (happen, rule)
    return register


class Scene:
    def __init__(self, transport: Transport, texts: Texts, name: str) -> None:
        self.transport = transport
        self.texts = texts
        self.chance = texts.chance
        self.replicas = list(transport.replicas)
        self.victim, self.other, self.third = self.chance.sample(self.replicas, 3)
        self.folder = f"{self.chance.choice(['', 'life/'])}{name}-{next(texts.numbers)}/"
        self.happen, rule = ACCIDENTS[name]
        self.accident = Accident(name, rule, self.victim.name)
        self.author = self.chance.choice(self.replicas)  # of its files
        self.old_ids: set[str] = set()
        self.last_commands: list[tuple[str, ...]] = []  # they tidy Git up

    def play(self) -> Accident:
        self.transport.site.trace(f"{self.accident.name} begins, on {self.victim.name} in {self.folder}")
        self.old_ids = {entry["id"] for entry in [*cases_of(self.other), *alarms_of(self.other)]}

        self.happen(self)
        self.accident.after = self.look()
        self.accident.end = self.look() if self.answer() else self.accident.after
        for command in self.last_commands:
            self.victim.must(*command)
        return self.accident

    # Steps of an accident

    def lines(self, path: str, count: int) -> str:
        return "".join(self.texts.line(path) for _ in range(count))

    def note(self, line_count: int, suffixes: tuple[str, ...] = (".md", ".txt", ".jsonl")) -> str:
        path = f"{self.folder}n{next(self.texts.numbers)}{self.chance.choice(suffixes)}"
        title = "# Notes\n\n" if path.endswith(".md") else ""
        self.author.write(path, title + self.lines(path, line_count))
        return path

    def append(self, replica: Replica, path: str, count: int = 1) -> str:
        added = self.lines(path, count)
        replica.write(path, (replica.read(path) or "") + added)
        return added

    def share(self, writer: Replica | None = None) -> None:
        """All replicas get what the writer, or the author, has saved. The accident comes after the last such step."""
        first = writer or self.author
        for replica in sorted(self.replicas, key=lambda replica: replica is not first):
            replica.ask("sync")
        self.accident.before = shared_files(self.other)

    def leave(self, *paths: str) -> None:
        self.accident.left |= {path: self.victim.read(path) for path in paths}

    def add_later(self, path: str) -> None:
        """Perhaps another replica adds a line, before or after it has heard of the accident."""
        if self.chance.random() < 0.5:
            self.victim.ask("sync")
            self.other.ask("sync")
        if self.chance.random() < 0.7 and self.other.read(path) is not None:
            self.accident.later[path] = self.append(self.other, path)

    def commit(self, replica: Replica, *paths: str) -> None:
        replica.must("git", "add", "--", *paths)
        replica.must("git", "commit", "--allow-empty", "-m", "Save notes")

    def new_machine(self, origin: Replica | None = None) -> Replica:
        """It has the commits of `origin`, or else those of the hub."""
        joiner = Replica(self.transport.site.add(f"late{next(self.texts.numbers)}"))
        (joiner.machine.disk.path / ".gitconfig").write_text(GIT_CONFIG)
        joiner.machine.set_clock(-3600 * self.transport.hours_behind)
        joiner.must("git", "clone", str(origin.machine.root) if origin else self.transport.hub, ".")
        joiner.must("git", "remote", "set-url", "origin", self.transport.hub)
        self.victim = joiner
        self.accident.replica = joiner.name
        return joiner

    def join(self, joiner: Replica) -> None:
        """It tracks only the accident's folder, before or after its first sync."""
        joiner.must("env", f"SOAK_SEED={self.chance.getrandbits(31)}", "strata", "init", "--name", joiner.name)
        steps = [("track", self.folder), ("sync", "origin", "--yes")]
        self.chance.shuffle(steps)
        for step in steps:
            joiner.ask(*step)
        self.replicas.append(joiner)

    # The operator

    def look(self) -> Look:
        for _ in range(2):
            for joiner in self.replicas[len(self.transport.replicas):]:
                joiner.ask("sync")
            self.transport.settle()
            if self.victim in self.transport.replicas:
                break

        look = Look()
        for replica in self.replicas:
            cases = [Case.of(case) for case in cases_of(replica) if case["id"] not in self.old_ids]
            look.cases[replica.name] = cases
            look.alarms[replica.name] = [alarm["entity"] for alarm in alarms_of(replica) if alarm["id"] not in self.old_ids]
            look.files[replica.name] = self.files_of(replica)
            self.transport.site.trace(f"{replica.name} lists {[case.title for case in cases]}, and shows "
                                      f"{ {path: replica.read(path) for path in self.accident.left} }")
        return look

    def files_of(self, replica: Replica) -> Files:
        if replica in self.transport.replicas:
            return shared_files(replica)
        untracked = {path: text for path, text in self.accident.before.items() if not path.startswith(self.folder)}
        return untracked | {path: text for path, text in replica.files().items() if path.startswith(self.folder)}

    def answer(self) -> bool:
        """Answers each item once, on any replica that has it. False: there was none."""
        found = [(replica, case) for replica in self.replicas for case in self.accident.after.cases[replica.name]]
        self.chance.shuffle(found)
        for replica, case in {case.id: (replica, case) for replica, case in found}.values():
            names = [name for name in UNDOING_ANSWERS if name in case.answers]
            if case.kind == "deletion" and self.chance.random() < 0.25:
                names = ["accept"]
            if names and any(listed["id"] == case.id for listed in cases_of(replica)):
                self.accident.answer = names[0]
                replica.must("strata", *case.answers[names[0]])
        return bool(found)


def cases_of(replica: Replica) -> list[dict[str, Any]]:
    return list(replica.ask("pending", "--limit", "0")["cases"])


def alarms_of(replica: Replica) -> list[dict[str, Any]]:
    return list(replica.ask("pending", "--unseen", "--limit", "0")["pending"])


def shared_files(replica: Replica) -> Files:
    files = replica.files()
    return {path: files[path] for path in Play.shared(files) if path != QUEUE}


# Large removals


@judged_by("large_removals_are_reported")
def emptied_file(scene: Scene) -> None:
    path = scene.note(scene.chance.randint(24, 60))
    scene.share()
    title_size = int(path.endswith(".md"))  # without its title, a concurrent line is a conflict of its own
    start = scene.accident.before[path].splitlines(keepends=True)[: scene.chance.choice([title_size, title_size, 1, 6])]
    scene.victim.write(path, "".join(start), by_rename=scene.chance.random() < 0.3)
    scene.leave(path)
    scene.add_later(path)


@judged_by("large_removals_are_reported")
def removed_folder(scene: Scene) -> None:
    """Commands run while it goes, and one may be killed."""
    paths = [scene.note(scene.chance.randint(1, 4)) for _ in range(scene.chance.randint(2, 6))]
    scene.share()
    for path in paths:
        scene.victim.remove(path, None)
        luck = scene.chance.random()
        if luck < 0.3:
            scene.victim.ask("status")
        elif luck < 0.5:
            scene.transport.kill(scene.victim)
    shutil.rmtree(scene.victim.machine.root / scene.folder)
    scene.leave(*paths)


# What is evidently no edit


@judged_by("no_edit_is_not_shared")
def conflict_markers(scene: Scene) -> None:
    """A backup job stages or commits what a failed merge has left, and Strata may look in between."""
    path, victim = scene.note(3), scene.victim
    scene.share()
    scene.commit(victim, path)
    side = victim.machine.disk.path / f"side{next(scene.texts.numbers)}"
    victim.must("git", "worktree", "add", str(side))
    (side / path).write_text(scene.accident.before[path] + scene.lines(path, 1))
    victim.must("git", "-C", str(side), "commit", "--all", "-m", "Save other notes")
    victim.must("git", "worktree", "remove", str(side))

    scene.append(victim, path)
    scene.share(victim)
    scene.commit(victim, path)
    assert "CONFLICT" in victim.machine.run("git", "merge", side.name).out
    if scene.chance.random() < 0.5:
        victim.ask("status")
    victim.must("git", "add", path)
    scene.last_commands.append(("git", "commit", "--allow-empty", "-m", "Save notes"))
    if scene.chance.random() < 0.4:
        scene.commit(victim, path)
    scene.leave(path)
    scene.add_later(path)


@judged_by("no_edit_is_not_shared")
def sparse_checkout(scene: Scene) -> None:
    paths = [scene.note(2) for _ in range(scene.chance.randint(1, 5))]
    scene.share()
    scene.commit(scene.victim, *paths)
    scene.victim.ask("status")
    scene.victim.must("git", "sparse-checkout", "set", "--no-cone", "/*", f"!/{scene.folder}")
    scene.last_commands.append(("git", "sparse-checkout", "disable"))
    scene.leave(*paths)


@judged_by("no_edit_is_not_shared")
def old_text_put_back(scene: Scene) -> None:
    """As with `cp -p` or `tar x`."""
    path = scene.note(scene.chance.randint(1, 5))
    scene.share()
    file = scene.victim.machine.root / path
    old_text, old_time = file.read_text(), file.stat().st_mtime

    for _ in range(scene.chance.randint(1, 2)):
        writer = scene.chance.choice(scene.replicas)
        scene.append(writer, path)
        scene.share(writer)
    scene.victim.write(path, old_text, by_rename=scene.chance.random() < 0.5)
    os.utime(file, (time.time(), scene.chance.choice([old_time, old_time - WEEK_S])))
    scene.leave(path)
    scene.add_later(path)


@judged_by("no_edit_is_not_shared")
def template_after_wipe(scene: Scene) -> None:
    path, *_ = [scene.note(3, (".md",)) for _ in range(12)]
    scene.share()
    for each in scene.accident.before:
        scene.victim.remove(each, None)
    if scene.chance.random() < 0.5:
        scene.victim.ask("status")
    scene.victim.write(path, "# Notes\n\nNothing yet.\n")
    scene.leave(*scene.accident.before)


# Saves that remove nothing


@judged_by("saves_remove_only_shown_lines")
def deleted_namesake(scene: Scene) -> None:
    """One replica restores a deleted file, while another creates it anew."""
    path = scene.note(3)
    scene.note(1)
    scene.share()
    text = scene.accident.before[path]
    scene.third.remove(path, None)
    scene.share(scene.third)

    scene.accident.before[path] = text
    scene.other.ask("track", path)
    scene.append(scene.victim, path)
    scene.leave(path)


@judged_by("alarms_have_reasons")
def rotation(scene: Scene) -> None:
    path = scene.note(scene.chance.choice([2, 30]), (".jsonl", ".txt"))
    scene.share()
    scene.append(scene.other, path, 2)
    scene.share(scene.other)

    rotated = f"{scene.folder}old-{os.path.basename(path)}"
    scene.victim.remove(path, rotated)
    scene.append(scene.victim, path)
    scene.leave(path, rotated)


@judged_by("alarms_have_reasons")
def own_heartbeat(scene: Scene) -> None:
    """Without hooks, an agent rewrites its line of a file that any replica has begun."""
    path = f"{scene.folder}HEARTBEAT.md"
    scene.author.write(path, "".join(f"- {replica.name}: idle\n" for replica in scene.replicas))
    scene.share()

    status = f"- {scene.victim.name}: idle"
    for _ in range(3):
        old_status, status = status, f"- {scene.victim.name}: {scene.texts.token()}"
        scene.victim.write(path, (scene.victim.read(path) or "").replace(old_status, status))
        command = scene.chance.choice(["status", "sync"])
        scene.accident.notes += scene.victim.machine.strata(command, "--agent", "beater").err
    scene.leave(path)


@judged_by("copied_lines_come_once")
def second_copying_tool(scene: Scene) -> None:
    """It carries each save to another replica, which records the lines in other portions."""
    path = scene.note(2)
    scene.share()
    keeps_times = scene.chance.random() < 0.5
    for _ in range(scene.chance.randint(2, 4)):
        scene.append(scene.victim, path, scene.chance.randint(1, 2))
        copy = shutil.copy2 if keeps_times else shutil.copy
        copy(scene.victim.machine.root / path, scene.other.machine.root / path)
        scene.chance.choice([scene.victim, scene.other, scene.other]).ask("status")
    scene.leave(path)


# Late joiners


@judged_by("joining_can_be_undone")
def joiner_with_templates(scene: Scene) -> None:
    paths = [scene.note(3, (".md",)) for _ in range(2)]
    scene.share()
    joiner = scene.new_machine()
    for path in paths:
        joiner.write(path, f"# Notes\n\nFill this in.\n\n{scene.lines(path, 1)}")
    scene.leave(*paths)
    scene.join(joiner)


@judged_by("joining_adds_nothing_old")
def fresh_clone(scene: Scene) -> None:
    """The committed text was never recorded, or is an earlier shared one."""
    path, origin = f"{scene.folder}MEMORY.md", scene.author
    kept, removed, unshared = (scene.lines(path, 2) for _ in range(3))
    history = scene.chance.choice(["was shared", "has only known lines", "has unknown lines"])
    scene.accident.must_ask = history == "has unknown lines"

    origin.write(path, f"# Memory\n{removed}{kept}{unshared * scene.accident.must_ask}")
    scene.commit(origin, path)
    if history != "was shared":
        origin.write(path, f"# Memory\n{removed}{kept}{scene.lines(path, 1)}")
    scene.share()
    scene.third.write(path, scene.accident.before[path].replace(removed, ""))
    scene.share(scene.third)

    joiner = scene.new_machine(origin)
    scene.leave(path)
    scene.join(joiner)
