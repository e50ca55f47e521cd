"""The place of one round, and its journal. Scripted agents in other processes open both too.

Each piece of work is a token such as `w3x7f2a9cw`: the task (0: the person), and a random part. Each
actor runs Git under its own name, so the target's reflog says who has moved it. Whatever happens
under the name PRODUCT is Strata's doing.
"""

import json
import os
import re
import secrets
import subprocess
import sys
from dataclasses import asdict, dataclass
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[1]))

import process
from process import Stuck as Stuck

TOKEN = r"w[0-9]+x[0-9a-f]{8}w"
PRODUCT, PERSON = "product", "person"
# Each of these files holds one token, so two writers conflict. The person also deletes the last one.
CONTESTED = ("shared.txt", "logo.bin", "doomed.txt")
ABSENT = "absent"  # stands for the token of such a file while there is no file
WITH_VIEW = "DOC.md"
Event = dict[str, Any]


def new_token(task: int) -> str:
    return f"w{task}x{secrets.token_hex(4)}w"


def task_of(token: str) -> int:
    return int(token[1 : token.index("x")])


def tokens_in(text: str) -> set[str]:
    return set(re.findall(TOKEN, text))


def tokens_in_files(tree: Path) -> set[str]:
    found: set[str] = set()
    for folder, folders, names in os.walk(tree):
        folders[:] = [name for name in folders if name != ".git"]
        for name in set(names) - {".git"}:
            found |= tokens_in(Path(folder, name).read_text(errors="replace"))
    return found


def content(path: str, token: str) -> str:
    return token + ("\0" if path.endswith(".bin") else "\n")


@dataclass
class Settings:
    program: str
    seed: int
    method: str
    remote: bool  # the target is origin/main, and there is a second machine
    checked_out: bool  # the person stays on main
    reuse_trees: bool = False
    sandbox: bool = False


class World:
    def __init__(self, home: Path, settings: Settings | None = None) -> None:
        saved = home / "settings.json"
        if settings is not None:
            saved.write_text(json.dumps(asdict(settings)))
        self.settings = Settings(**json.loads(saved.read_text()))

        self.home = home
        self.desk, self.laptop, self.hub = home / "desk", home / "laptop", home / "hub.git"
        self.target = "origin/main" if self.settings.remote else "main"
        self.keeper = self.hub if self.settings.remote else self.desk / ".git"  # of the true target
        self.reflog = self.keeper / "logs/refs/heads/main"

    def environment(self, tree: Path) -> dict[str, str]:
        """Each machine has a home of its own, and with it its own rules."""
        user = "laptop-user" if tree.name.startswith("laptop") else "user"
        return process.environment(self.home / user) | {"GIT_EDITOR": "true", "LC_ALL": "C.UTF-8"}

    def append(self, name: str, text: str) -> None:
        """One write, so that the lines of several processes do not mix."""
        with open(self.home / name, "ab", buffering=0) as file:
            file.write(f"{text}\n".encode())

    def position(self) -> int:
        """How often main has moved. It is 0 after a rename, so a round that renames must not depend on it."""
        return self.reflog.read_bytes().count(b"\n") if self.reflog.exists() else 0

    def note(self, what: str, **details: Any) -> None:
        self.append("journal", json.dumps({"what": what, "at": self.position()} | details))

    def events(self, what: str) -> list[Event]:
        lines = (self.home / "journal").read_text().splitlines()
        events = (json.loads(line) | {"line": number} for number, line in enumerate(lines, 1))
        return [event for event in events if event["what"] == what]

    def git(self, who: str, tree: Path, *args: str) -> subprocess.CompletedProcess[str]:
        """It may fail, as it does for a model. Without `who`, it only reads, and leaves no trace."""
        names = {"GIT_AUTHOR_NAME": who, "GIT_COMMITTER_NAME": who} if who else {"GIT_OPTIONAL_LOCKS": "0"}
        done = subprocess.run(
            ["git", *args],
            cwd=tree,
            env=self.environment(tree) | names,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            errors="replace",
            timeout=process.HANG_S,
        )
        if who:
            self.append("trace", f"{who} in {tree.name}: git {' '.join(args)} -> {done.returncode}")
        return done

    def read(self, tree: Path, *args: str) -> str:
        return self.git("", tree, *args).stdout

    def tokens_of(self, tree: Path, commit: str) -> set[str]:
        return tokens_in(self.read(tree, "grep", "-ahoE", TOKEN, commit, "--"))

    def trace(self, who: str, args: tuple[str, ...], status: int, said: str) -> None:
        indented = "".join(f"\n    {line}" for line in said.splitlines())
        self.append("trace", f"{who}: strata {' '.join(args)} -> {status} (at {self.position()}){indented}")

    def strata(
        self, who: str, tree: Path, *args: str, more: dict[str, str] | None = None, kill_after_s: float | None = None
    ) -> process.Answer:
        """The person has a terminal."""
        command = [self.settings.program, *args]
        env = self.environment(tree) | (more or {})
        if who == PERSON:
            with process.terminal() as device:
                answer = process.run(command, tree, env, kill_after_s, stdin=device)
        else:
            answer = process.run(command, tree, env, kill_after_s)

        shown = answer.err if "--json" in args else answer.out + answer.err
        self.trace(who, args, answer.status, shown)
        if answer.status < 0 and not answer.killed:
            self.note("crash", command=args, said=answer.err)
        return answer

    def must(self, who: str, tree: Path, *args: str) -> process.Answer:
        answer = self.strata(who, tree, *args)
        if answer.status != 0:
            raise Stuck(f"strata {' '.join(args)}: {answer.out}{answer.err}")
        return answer

    def make_repositories(self) -> None:
        for user in ("user", "laptop-user"):
            (self.home / user).mkdir()
            (self.home / user / ".gitconfig").write_text(
                f"[user]\nname = {PRODUCT}\nemail = soak@example.invalid\n[init]\ndefaultBranch = main\n"
                "[gc]\nauto = 0\n[maintenance]\nauto = false\n[core]\nlogAllRefUpdates = true\n"
            )
        (self.home / "journal").touch()
        (self.home / "checks").touch()

        self.desk.mkdir()
        self.git(PERSON, self.desk, "init", "--template=")
        (self.desk / WITH_VIEW).write_text("The manual.\n")
        for path in CONTESTED:
            (self.desk / path).write_text(content(path, new_token(0)))
        self.git(PERSON, self.desk, "add", "-A")
        self.git(PERSON, self.desk, "commit", "-m", "Begin")

        if self.settings.remote:
            self.git(PERSON, self.home, "init", "--template=", "--bare", self.hub.name)
            self.git(PERSON, self.desk, "remote", "add", "origin", str(self.hub))
            self.git(PERSON, self.desk, "push", "-u", "origin", "main")

    def sandbox_rules(self) -> list[str]:
        """The agents and the check may write to the round's journals, and to nothing else of it."""
        options = ["--confine"]
        for folder in (self.home, Path(__file__).resolve().parents[1]):
            options += ["--confine-read", str(folder)]
        for name in ("journal", "trace", "checks"):
            options += ["--confine-write", str(self.home / name)]
        return options

    def rules(self, target: str) -> list[str]:
        options = ["--land", target, "--check", self.check_command(), "--method", self.settings.method]
        if self.settings.reuse_trees:
            options.append("--reuse-trees")
        if self.settings.sandbox:
            options += self.sandbox_rules()
        return options

    def check_command(self) -> str:
        """It notes the commit and the files that it has judged. A file named broken-* fails it."""
        script = self.home / "check"
        script.write_text(
            "result=passed\n"
            'for file in broken-*; do [ ! -e "$file" ] || result=failed; done\n'
            f"tokens=$(grep -rahoE --exclude=.git '{TOKEN}' . | xargs)\n"
            "commit=$(git rev-parse HEAD 'HEAD^{tree}' | xargs)\n"
            'echo "$result $commit $tokens" >>"${0}s"\n'
            '[ "$result" = passed ]\n'
        )
        return f"sh '{script}'"
