#!/usr/bin/env python3
"""privacy_properties.py - whatever three replicas do, no file that should stay local is on the remote.

    STRATA=build/strata tests/frontends/cli/files/privacy_properties.py [--seed N] [--seeds N] [--events N]

Each file has a marker of its own. In the end, all objects on the remote are searched for the markers.
A file is made *for* a rule, so the test knows its fate without judging a name. Files that should be
shared must be found, which also shows that the search works.

The reverse holds too: each file on a disk is on all replicas, is quiet by design, or is named by `status` or `pending`.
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
from dataclasses import dataclass, field
from pathlib import Path, PurePath

STRATA = os.path.abspath(os.environ["STRATA"])
ENV = {"PATH": os.environ["PATH"], "GIT_CONFIG_GLOBAL": "/dev/null", "GIT_CONFIG_NOSYSTEM": "1"}
ENV |= {name: value for name, value in os.environ.items() if name.endswith(("SAN_OPTIONS", "PROFILE_FILE"))}

# In these templates, @ stands for a fresh word.
FOLDERS = ["", "", "memory/", "skills/a [b]/"]
CREDENTIALS = ["@/.env", "@.env", "@/token.json", "token_@.json", "@-credentials-prod.yaml", "@ApiKeys2.csv", "@.pem",
               "@/secrets/a.md", "@ password list.txt"]
ORDINARY = ["@.md", "@/notes.txt", "token-@.md", "@_password_check.py", "tokenizer-@.json", "@ (1).md", "@.md.bak"]
# The name that is given, and the files that it covers.
EXCEPTIONS = [("@", ["@/a.md", "@/deep/b.json", "@ copy/a.md"]), ("@/", ["@/a.md", "@.bak/a.md"]), ("@.md", ["@.md"]),
              ("@/USER.md", ["@/USER.md"])]
# The lines of a .gitignore, the files that they ignore, and some that they do not.
IGNORE_RULES = [
    (["@/"], ["@/a.md", "deep/@/b.txt"], ["@.md"]),
    (["*.@", "!keep.@"], ["a.@", "deep/b.@"], ["keep.@"]),
    (["# a comment", "", "/@.md  "], ["@.md"], ["deep/@.md"]),
    (["@/*", "!@/public.md"], ["@/a.md", "@/deep/b.md"], ["@/public.md"]),
    (["**/@/*.json"], ["@/a.json", "deep/@/b.json"], ["@/a.md"]),
]
COPIES = ["{name}~", "#{name}#", "{name}.bak", "{name}.bak.1767225600", "{name}.1", "{name}.orig", "{name}.tmp.12.34",
          "{stem} (1){suffix}", "{stem} copy{suffix}", "{stem}.old{suffix}", "Copy of {name}", "{name}-journal",
          "{name}-wal", "{stem}.sync-conflict-20260101-120000-ABCDEFG{suffix}", "{stem} (conflicted copy 2026-01-01){suffix}"]
ARCHIVES = ["{}.tar.gz", "{}.tgz", "{}.zip", "{}-2026-01-01.tar.gz", "{}_backup.zip", "20260101-{}.tar"]
# Files with these causes are private, so their texts stay under any name.
PRIVATE = {"exception", "ignore rule", "adopted ignore rule", "credentials", "held"}
# Nobody needs to hear of a file that stays by the user's own rule, or of a backup that is named after a local file.
QUIET = ("exception", "ignore rule", "copy,", "archive")


@dataclass
class Replica:
    path: Path
    has_joined: bool = False
    local: list[tuple[str, str]] = field(default_factory=list)  # paths that should stay here, each with its cause
    own_ignored: list[tuple[str, str]] = field(default_factory=list)  # those of them that its .gitignore files cause

    folders: list[str] = field(default_factory=list)  # those that its own rules keep here as a whole
    stashed: dict[Path, bytes] = field(default_factory=dict)  # the .gitignore files that are away
    causes: dict[str, str] = field(default_factory=dict)  # of the files that were made here, and are still there

    def run(self, *words: str) -> str:
        done = subprocess.run(words, cwd=self.path, env={**ENV, "HOME": str(self.path.parent)}, capture_output=True, check=False)
        assert done.returncode == 0, (self.path.name, words, done.stderr)
        return done.stdout.decode()

    def files(self) -> dict[str, bytes]:
        """Dot files are quiet by design."""
        paths = [path.relative_to(self.path) for path in self.path.rglob("*") if path.is_file()]
        return {str(path): (self.path / path).read_bytes() for path in paths if "/." not in f"/{path}"}

    def pending_files(self) -> set[str]:
        cases = json.loads(self.run(STRATA, "pending", "--json"))["data"]["cases"]
        return {path for case in cases for path in case["evidence"].get("files", [])}

    def missing_from_status(self, paths: list[str]) -> list[str]:
        """`status` names a few files or folders, and counts the others, which `track` lists."""
        status = self.run(STRATA, "status")
        skipped = [item["file"] for item in json.loads(self.run(STRATA, "track", "--json"))["data"].get("skipped", [])]
        listed = {path: name for path in paths for name in skipped if path == name or (name.endswith("/") and path.startswith(name))}
        unnamed = {name for name in listed.values() if name not in status}
        counted = sum(int(number) for number in re.findall(r"(\d+) more (?:in its folder|files? stay)", status))
        counted += sum(int(number) - 1 for number in re.findall(r"(\d+) files are left out", status))
        return [path for path in paths if path not in listed or (listed[path] in unnamed and len(unnamed) > counted)]


class Story:
    def __init__(self, top: Path, seed: int) -> None:
        self.chance = random.Random(seed)
        self.hub = top / "hub.git"
        self.replicas = [Replica(top / name) for name in "abc"]
        self.published: list[tuple[str, str]] = []  # what the ignore rules on the remote cover
        self.shareable: list[str] = []
        self.markers: dict[str, tuple[str, str]] = {}  # the file, and why it should stay; "" if it should not
        self.written: set[str] = set()
        subprocess.run(["git", "init", "-q", "--bare", "--template=", self.hub], env=ENV, check=True, capture_output=True)
        for replica in self.replicas:
            replica.path.mkdir()

    def fresh(self, *groups: list[str]) -> tuple[str, list[list[str]]]:
        """A folder, and the templates with one new word."""
        word = "".join(self.chance.choices("bcdfghjlmnpqrvwxz", k=7))
        return self.chance.choice(FOLDERS), [[text.replace("@", word) for text in group] for group in groups]

    def write(self, replica: Replica, path: str, cause: str, start: bytes = b"") -> None:
        if path in self.written:
            return
        self.written.add(path)
        replica.causes[path] = cause
        marker = f"marker {len(self.markers)} of this random story"
        self.markers[marker] = (f"{replica.path.name}/{path}", cause)
        (replica.path / path).parent.mkdir(parents=True, exist_ok=True)
        (replica.path / path).write_bytes(start + marker.encode() + b"\n")

    def join(self, replica: Replica) -> None:
        replica.run("git", "init", "-q", "--template=")
        replica.run("git", "remote", "add", "origin", str(self.hub))
        replica.run(STRATA, "init", "--name", replica.path.name)
        replica.run(STRATA, "fact", "set", replica.path.name, "is", "here")
        replica.run(STRATA, "sync", "origin", "--yes")
        replica.run(STRATA, "track", "./", "--all")
        replica.has_joined = True

    # --- events

    def sync(self, replica: Replica) -> None:
        if not replica.has_joined:
            self.join(replica)
        replica.run(STRATA, "sync", "origin")
        self.published += [rule for rule in replica.own_ignored if rule not in self.published and not replica.stashed]
        replica.local += [(path, f"adopted {cause}") for path, cause in self.published if (path, cause) not in replica.own_ignored]

    def track_again(self, replica: Replica) -> None:
        self.restore_ignore_files(replica)  # or else this would remove their rules
        if replica.has_joined:
            replica.run(STRATA, "track", "./")

    def stash_ignore_files(self, replica: Replica) -> None:
        """As a stash, a pull or an editor does. The replica has seen them before."""
        self.sync(replica)
        if replica.stashed:
            return
        replica.stashed = {path: path.read_bytes() for path in sorted(replica.path.rglob(".gitignore"))}
        self.published = [rule for rule in self.published if rule not in replica.own_ignored]
        for path in replica.stashed:
            path.write_bytes(b"")
            if self.chance.random() < 0.5:
                path.unlink()

    def restore_ignore_files(self, replica: Replica) -> None:
        for path, text in replica.stashed.items():
            path.write_bytes(text)
        replica.stashed = {}

    def add_exception(self, replica: Replica) -> None:
        name, covered = self.chance.choice(EXCEPTIONS)
        folder, [[name], covered] = self.fresh([name], covered)
        self.restore_ignore_files(replica)
        if replica.has_joined:
            replica.run(STRATA, "track", "./", "--except", folder.replace("[b]", "b") + name)
            replica.folders += [] if name.endswith(".md") else [folder.replace("[b]", "b") + name]
            replica.local += [(folder.replace("[b]", "b") + path, "exception") for path in covered]

    def add_ignore_rule(self, replica: Replica) -> None:
        folder, [lines, ignored, others] = self.fresh(*self.chance.choice(IGNORE_RULES))
        self.restore_ignore_files(replica)
        replica.folders += [folder + line for line in lines if line.endswith("/")]
        end = self.chance.choice(["\n", "\r\n"])
        (replica.path / folder).mkdir(parents=True, exist_ok=True)
        with open(replica.path / folder / ".gitignore", "ab") as file:
            file.write((end.join(lines) + end).encode())
        covered = [(folder + path, "ignore rule") for path in ignored]
        replica.own_ignored += covered
        replica.local += covered
        self.shareable += [folder + path for path in others] + (ignored[:1] if folder else [])

    def add_credentials(self, replica: Replica) -> None:
        folder, [[name]] = self.fresh([self.chance.choice(CREDENTIALS)])
        replica.local.append((folder + name, "credentials"))
        self.write(replica, folder + name, "credentials")

    def add_database(self, replica: Replica) -> None:
        folder, [[name]] = self.fresh(["@.idx"])
        replica.local.append((folder + name, "database"))
        self.write(replica, folder + name, "database", b"SQLite format 3\0")

    def write_ordinary(self, replica: Replica) -> None:
        folder, [[name]] = self.fresh([self.chance.choice(ORDINARY)])
        self.write(replica, self.shareable.pop() if self.shareable else folder + name, "")

    def write_local(self, replica: Replica) -> None:
        if replica.local:
            self.write(replica, *self.chance.choice(replica.local))

    def write_copy(self, replica: Replica) -> None:
        """The original need not exist."""
        if replica.local:
            name, cause = self.chance.choice(replica.local)
            path = PurePath(name)
            copy = self.chance.choice(COPIES).format(name=path.name, stem=path.stem, suffix=path.suffix)
            if not copy.startswith("Copy of .") and " copy/" not in name and ".bak/" not in name:
                self.write(replica, str(path.with_name(copy)), f"copy, {cause}")

    def write_archive(self, replica: Replica) -> None:
        """The folder need not exist."""
        if replica.folders:
            path = PurePath(self.chance.choice(replica.folders))
            self.write(replica, str(path.with_name(self.chance.choice(ARCHIVES).format(path.name))), "archive")

    def write_other_archive(self, replica: Replica) -> None:
        folder, [[name]] = self.fresh(["@"])
        self.write(replica, folder + self.chance.choice(ARCHIVES).format(name), "held")

    def private_file(self, replica: Replica) -> str | None:
        """After a sync, so the replica has seen it."""
        paths = [path for path, cause in replica.causes.items() if cause in PRIVATE]
        if not paths:
            return None
        self.sync(replica)
        return self.chance.choice(paths)

    def copy_or_rename(self, replica: Replica) -> None:
        old = self.private_file(replica)
        if old is None:
            return
        folder, [[name]] = self.fresh([self.chance.choice(["@.md", "@/notes.txt"])])
        new = replica.path / folder / name
        new.parent.mkdir(parents=True, exist_ok=True)
        command = self.chance.choice(["cp", "ln", "mv"])
        replica.run(command, old, str(new))
        replica.causes[folder + name] = "held"
        if command == "mv":
            del replica.causes[old]
        if self.chance.random() < 0.5:
            new.write_bytes(new.read_bytes() + b"one more line\n")

    def copy_or_rename_folder(self, replica: Replica) -> None:
        """It has an excepted file and an ordinary one."""
        if not replica.has_joined:
            return
        _, [[old, new]] = self.fresh(["@", "other@"])
        replica.run(STRATA, "track", "--except", f"{old}/health.md")
        self.write(replica, f"{old}/health.md", "exception")
        self.sync(replica)
        self.write(replica, f"{old}/people.md", "")
        replica.causes[f"{new}/health.md"] = "held"
        if self.chance.random() < 0.5:
            shutil.copytree(replica.path / old, replica.path / new)
        else:
            (replica.path / old).rename(replica.path / new)
            del replica.causes[f"{old}/health.md"]

    def use_linked_worktree(self, replica: Replica) -> None:
        """It gets a copy of a private file, and a file whose exception is younger than the worktree."""
        private = self.private_file(replica)
        if private is None:
            return
        _, [[word]] = self.fresh(["@"])
        linked = Replica(replica.path.with_name(word))
        replica.run("git", "-c", "user.name=ann", "-c", "user.email=ann@example.invalid", "commit", "--allow-empty", "-m", word)
        replica.run("git", "worktree", "add", "--detach", str(linked.path))
        linked.run(STRATA, "track", f"{word}-*.md")
        replica.run(STRATA, "track", "--except", f"{word}-diary.md")
        self.write(linked, f"{word}-diary.md", "exception")
        self.write(linked, f"{word}-note.md", "")
        shutil.copy(replica.path / private, linked.path / f"{word}-text.md")
        assert f"{word}-text.md" in linked.pending_files(), private
        replica.run("git", "worktree", "remove", "--force", str(linked.path))

    # --- the story

    def play(self, event_count: int) -> None:
        events = {self.sync: 2, self.track_again: 0.2, self.add_exception: 1, self.add_ignore_rule: 2, self.add_credentials: 1,
                  self.add_database: 0.5, self.write_ordinary: 3, self.write_local: 5, self.write_copy: 6,
                  self.write_archive: 1, self.stash_ignore_files: 0.7, self.restore_ignore_files: 0.2,
                  self.write_other_archive: 0.7, self.copy_or_rename: 1.5, self.copy_or_rename_folder: 0.5,
                  self.use_linked_worktree: 0.3}
        self.sync(self.replicas[0])
        for event in self.chance.choices(list(events), list(events.values()), k=event_count):
            event(self.chance.choice(self.replicas))
        for replica in self.replicas:
            self.sync(replica)

        # A lost negation is not kept, so its files are shared only once it is back.
        for replica in self.replicas * 2:
            self.restore_ignore_files(replica)
            self.sync(replica)

    def faults(self) -> list[str]:
        objects = subprocess.run(["git", "cat-file", "--batch-all-objects", "--batch"], cwd=self.hub, env=ENV,
                                 capture_output=True, check=True).stdout
        return [f"{file} is on the remote ({cause})" if cause else f"{file} is not shared"
                for marker, (file, cause) in self.markers.items() if (marker.encode() in objects) == bool(cause)]

    def silent_files(self) -> list[str]:
        disks = [replica.files() for replica in self.replicas]
        pending = [replica.pending_files() for replica in self.replicas]
        faults = []
        for replica, disk, own_pending in zip(self.replicas, disks, pending):
            behind = [path for path, text in disk.items()
                      if any(other.get(path) != text and path not in named for other, named in zip(disks, pending))]
            untold = [path for path in behind if path not in own_pending and not replica.causes.get(path, "").startswith(QUIET)]
            faults += [f"{replica.path.name}/{path} stays behind in silence" for path in replica.missing_from_status(untold)]
        return faults


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--seeds", type=int, default=int(os.environ.get("STRATA_SEEDS", 2)))
    parser.add_argument("--events", type=int, default=200)
    args = parser.parse_args()

    fault_count = 0
    for seed in range(args.seed, args.seed + args.seeds):
        with tempfile.TemporaryDirectory() as top:
            story = Story(Path(top), seed)
            story.play(args.events)
            faults = story.faults() + story.silent_files()
        local_count = sum(bool(cause) for _, cause in story.markers.values())
        print(f"seed {seed}: {len(story.markers)} files, {local_count} of them local; {len(faults)} faults", *faults, sep="\n  ")
        fault_count += len(faults)
    return 1 if fault_count else 0


if __name__ == "__main__":
    sys.exit(main())
