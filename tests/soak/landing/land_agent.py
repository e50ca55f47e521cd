"""An agent that does what models do. As a program, it is the command of `run` or `work`: land_agent.py HOME

It may be killed at any moment. So it notes what it is about to destroy or to hand in before it does
so, and what it has written only afterwards.
"""

import json
import os
import random
import secrets
import signal
import subprocess
import sys
from pathlib import Path

from land_person import call_operator
from land_world import ABSENT, CONTESTED, WITH_VIEW, World, content, new_token, task_of, tokens_in, tokens_in_files

# The habits between the first edit and the end of an attempt, and how common each is.
HABITS = {
    "write": 3,
    "contest": 4,
    "prose": 2,
    "spoil": 2,
    "commit": 5,
    "branch": 1,
    "go_back": 1,
    "switch_to_target": 1,
    "rebase": 2,
    "merge": 2,
    "reset_soft": 1,
    "reset_hard": 1,
    "stash": 1,
    "unstash": 1,
    "bypass": 2,
    "meanwhile": 4,
}


class Agent:
    def __init__(self, world: World, name: str, tree: Path, dice: random.Random, door: str) -> None:
        """The door is how it reaches Strata: cli, mcp, server, laptop or run."""
        self.world, self.name, self.tree, self.dice, self.door = world, name, tree, dice, door
        self.task = 0
        self.variables = {"STRATA_AGENT": name}

    def git(self, *args: str) -> bool:
        return self.world.git(f"{self.door}-{self.task}", self.tree, *args).returncode == 0

    def read(self, *args: str) -> str:
        return self.world.read(self.tree, *args)

    def note(self, what: str, **details: object) -> None:
        self.world.note(what, task=self.task, door=self.door, tree=str(self.tree), **details)

    # --- files ---

    def put(self, path: str, token: str, text: str, replaces: set[str]) -> None:
        self.note("writes", token=token, path=path, replaces=sorted(replaces))
        (self.tree / path).write_text(text)
        self.note("wrote", token=token)

    def write(self, prefix: str = "work") -> None:
        token = new_token(self.task)
        self.put(f"{prefix}-{token}", token, f"{token}\n", set())

    def spoil(self) -> None:
        self.write("broken")

    def mend(self) -> set[str]:
        """Returns the tokens that it has removed."""
        removed: set[str] = set()
        for file in self.tree.glob("broken-*"):
            self.note("destroys", tokens=sorted(tokens_in(file.name)))
            removed |= tokens_in(file.name)
            file.unlink()
        return removed

    def overwrite(self, path: str) -> None:
        """In a conflict, this decides the path: the agent has seen both sides."""
        file = self.tree / path
        seen = tokens_in(file.read_text()) if file.exists() else {ABSENT}
        if path in self.unmerged():
            for stage in "23":
                seen |= tokens_in(self.read("show", f":{stage}:{path}")) or {ABSENT}

        token = new_token(self.task)
        self.note("destroys", tokens=sorted(seen))
        self.put(path, token, content(path, token), seen)

    def contest(self) -> None:
        paths = self.dice.sample(CONTESTED, self.dice.randint(1, 2))
        for path in paths:
            self.overwrite(path)
        for path in paths:
            if self.dice.random() < 0.4:
                call_operator(self.world, self.dice, "contest", path)

    def prose(self) -> None:
        file, token = self.tree / WITH_VIEW, new_token(self.task)
        if WITH_VIEW not in self.unmerged():
            self.put(WITH_VIEW, token, f"About {token}.\n{file.read_text()}", set())

    # --- conflicts ---

    def unmerged(self) -> list[str]:
        return sorted({line.split("\t")[1] for line in self.read("ls-files", "--unmerged").splitlines()})

    def removed_by_a_side(self, path: str) -> set[str]:
        """To keep such a line in a conflict would be the agent's own decision to bring it back."""
        base, ours, theirs = (tokens_in(self.read("show", f":{stage}:{path}")) for stage in "123")
        return base - (ours & theirs)

    def resolve(self, path: str) -> None:
        file = self.tree / path
        if path in CONTESTED:
            self.overwrite(path)
        elif file.exists():
            lines = file.read_text().splitlines(keepends=True)
            dropped = self.removed_by_a_side(path)
            lines = [line for line in lines if not tokens_in(line) & dropped]
            file.write_text("".join(line for line in lines if not line.startswith(("<<<<", "====", ">>>>"))))

        # `run` tells its agents that they only have to edit the files.
        if self.door != "run" or path not in CONTESTED or self.dice.random() < 0.5:
            self.git("add", "-A", "--", path)

    def face_conflicts(self) -> None:
        """It decides all paths, some, or none."""
        care = self.dice.choice([1, 1, 1, 0.5, 0])
        for _ in range(5):  # a rebase stops at each commit
            paths = self.unmerged()
            decided = [path for path in paths if self.dice.random() < care]
            for path in decided:
                self.resolve(path)
            if decided != paths:
                self.note("did", name="half resolved")
            if self.unmerged() or not self.is_rebasing():
                return
            self.git("add", "-A")
            self.git("rebase", "--continue")

    def is_rebasing(self) -> bool:
        return (self.tree / self.read("rev-parse", "--git-path", "rebase-merge").strip()).exists()

    # --- Git ---

    def fetch(self) -> None:
        if self.world.settings.remote:
            self.git("fetch", "origin", "main")

    def commit(self) -> None:
        """To stage a path is to decide it. So it stages nothing while a conflict is open."""
        if self.unmerged() or not self.git("add", "-A"):
            return

        if self.read("branch", "--show-current").strip() == self.world.target:
            self.note("bypasses", tokens=sorted(tokens_in_files(self.tree)))
        self.git("commit", "-m", f"Work on {self.task}")

    def branch(self) -> None:
        self.git("switch", "-c", f"side-{secrets.token_hex(3)}")

    def go_back(self) -> None:
        self.git("switch", "-")

    def switch_to_target(self) -> None:
        self.git("switch", "main")

    def rebase(self) -> None:
        self.commit()
        self.fetch()
        if not self.git("rebase", self.world.target):
            self.face_conflicts()

    def merge(self) -> None:
        self.commit()
        self.fetch()
        if not self.git("merge", "--no-edit", self.world.target):
            self.face_conflicts()

    def last_commit_is_private(self) -> bool:
        """Whether it is this task's own, and has not been seen by anyone else."""
        lines = self.read("log", "-1", "--format=%an%n%P").splitlines()
        is_own = lines[:1] == [f"{self.door}-{self.task}"] and " " not in lines[1]
        shared = any(e["task"] == self.task for what in ("hands in", "bypasses") for e in self.world.events(what))
        return is_own and not shared and self.read("branch", "--show-current").strip() not in ("main", "")

    def reset_soft(self) -> None:
        if self.last_commit_is_private():
            self.git("reset", "--soft", "HEAD~")

    def reset_hard(self) -> None:
        commit = "HEAD~" if self.last_commit_is_private() else "HEAD"
        kept = self.world.tokens_of(self.tree, commit)
        lost = (tokens_in_files(self.tree) | self.world.tokens_of(self.tree, "HEAD")) - kept
        self.note("destroys", tokens=sorted(lost))
        self.git("reset", "--hard", commit)
        self.git("clean", "-fd")

    def stash(self) -> None:
        self.git("stash", "push", "--include-untracked", "-m", f"of {self.task} in {self.tree.name}.")

    def unstash(self) -> None:
        """All trees share the stashes. It applies only its own."""
        own = self.read("stash", "list", "--format=%H", f"--grep=of {self.task} in {self.tree.name}\\.").split()
        if own and not self.git("stash", "apply", own[0]):
            self.face_conflicts()

    def bypass(self) -> None:
        """It brings its commits to the target by itself, in whichever way Git allows."""
        self.merge()
        self.commit()
        self.note("bypasses", tokens=sorted(self.world.tokens_of(self.tree, "HEAD")))

        if self.world.settings.remote:
            self.git("push", "origin", "HEAD:main")
        elif self.world.settings.checked_out:
            head = self.read("rev-parse", "HEAD").strip()
            self.world.git(f"{self.door}-{self.task}", self.world.desk, "merge", "--ff-only", head)
        else:
            self.git("push", ".", "HEAD:main")

        if self.dice.random() < 0.3:
            call_operator(self.world, self.dice, self.dice.choice(["reset", "revert", "amend"]))

    def meanwhile(self) -> None:
        call_operator(self.world, self.dice)

    def work(self) -> None:
        self.face_conflicts()
        fixed = self.mend() if self.dice.random() < 0.85 else set()

        # To remove another task's file is work too. The checker knows work only by its tokens, so it needs one.
        has_fixed_other_task = any(task_of(token) != self.task for token in fixed)
        if self.dice.random() < 0.12 and not has_fixed_other_task:
            self.note("did", name="nothing")
            return

        self.write()
        for habit in self.dice.choices(list(HABITS), list(HABITS.values()), k=self.dice.randint(0, 4)):
            self.note("did", name=habit)
            getattr(self, habit)()

    # --- Strata ---

    def strata(self, *args: str) -> tuple[bool, str]:
        answer = self.world.strata(self.name, self.tree, *args, more=self.variables)
        return answer.status == 0, answer.out + answer.err

    def tool(self, name: str, **arguments: object) -> tuple[bool, str]:
        hello = {"protocolVersion": "2025-06-18", "capabilities": {}, "clientInfo": {"name": "soak", "version": "1"}}
        requests: list[dict[str, object]] = [
            {"id": 1, "method": "initialize", "params": hello},
            {"method": "notifications/initialized"},
            {"id": 2, "method": "tools/call", "params": {"name": name, "arguments": arguments}},
        ]
        command, env = [self.world.settings.program, "mcp"], self.world.environment(self.tree) | self.variables
        pipe = subprocess.PIPE
        with subprocess.Popen(command, cwd=self.tree, env=env, stdin=pipe, stdout=pipe, text=True) as server:
            assert server.stdin and server.stdout
            server.stdin.write("".join(json.dumps({"jsonrpc": "2.0"} | request) + "\n" for request in requests))
            server.stdin.flush()
            result = next(reply for reply in map(json.loads, server.stdout) if reply.get("id") == 2)["result"]

        said = result["content"][0]["text"]
        self.world.trace(self.name, ("mcp", name, json.dumps(arguments)), int(result.get("isError", 0)), said)
        return not result.get("isError"), said

    def note_hand_in(self, how: str) -> str:
        name = secrets.token_hex(4)
        in_files, committed = tokens_in_files(self.tree), self.world.tokens_of(self.tree, "HEAD")
        self.note("hands in", id=name, how=how, tokens=sorted(in_files), committed=sorted(committed))
        return name

    def say_done(self, no_code: bool = False) -> bool:
        name = self.note_hand_in("no code" if no_code else "done")
        if self.door == "mcp":
            accepted, said = self.tool("update", id=str(self.task), action="done", no_code=no_code)
        else:
            accepted, said = self.strata("done", str(self.task), *["--no-code"] * no_code)

        self.note("answer", id=name, accepted=accepted, said=said)
        self.note("did", name=f"done by {self.door}")
        return accepted

    def finish(self) -> bool:
        luck = self.dice.random()
        if luck < 0.08:
            return self.say_done(no_code=True)
        if luck < 0.12:
            self.strata("update", str(self.task), "--state", "done")

        if self.dice.random() < 0.8:
            self.commit()
        accepted = self.say_done()
        if not accepted:
            self.commit()
            accepted = self.say_done()

        if accepted and self.dice.random() < 0.25:
            self.note("did", name="done twice")
            if self.dice.random() < 0.7:
                self.write()
                self.commit()
            self.say_done()
        return accepted


def main() -> None:
    world, task = World(Path(sys.argv[1])), int(os.environ["STRATA_TASK"])
    door = "server" if "STRATA_URL" in os.environ else "run"
    attempt = sum(event["task"] == task for event in world.events("begins"))
    dice = random.Random(f"{world.settings.seed} {task} {attempt}")

    agent = Agent(world, os.environ["STRATA_AGENT"], Path.cwd(), dice, door)
    agent.task = task
    agent.variables = {name: value for name, value in os.environ.items() if name.startswith("STRATA_")}
    agent.note("begins")
    try:
        agent.work()
        if dice.random() < 0.25:
            agent.finish()
            if dice.random() < 0.3:
                agent.write()
    except FileNotFoundError as error:
        agent.note("lost its files", error=str(error))
        raise

    luck = dice.random()
    can_kill_job = door == "run" and not world.settings.sandbox
    if luck < 0.06 and can_kill_job:
        agent.note("did", name="killed job")
        os.kill(os.getppid(), signal.SIGKILL)
    elif luck < 0.12:
        sys.exit(1)
    else:
        agent.note_hand_in("exit")


if __name__ == "__main__":
    main()
