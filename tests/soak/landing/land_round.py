"""One round. First agents take turns in their own trees, with `strata land`. Then `strata run` goes on."""

import json
import random
import secrets
import subprocess
import sys
from contextlib import contextmanager
from pathlib import Path
from typing import Iterator

from land_agent import Agent
from land_person import Person, call_operator
from land_world import PERSON, WITH_VIEW, Event, World

TASKS = 4  # for each half of the round
TURNS = 14
AGENT = [sys.executable, "-B", str(Path(__file__).resolve().with_name("land_agent.py"))]


def server_of(program: Path) -> Path | None:
    server = program.with_name("strata-serve")
    return server if server.exists() else None


class Round:
    def __init__(self, world: World) -> None:
        self.world, self.desk = world, world.desk
        self.dice = random.Random(world.settings.seed)
        self.person = Person(world, self.dice)
        self.tasks: list[Event] = []  # as they were last seen

    # --- setting up ---

    def set_rules(self, tree: Path) -> None:
        self.world.must(PERSON, tree, "rules", *self.world.rules(self.world.target))

    def set_up(self) -> None:
        world = self.world
        world.make_repositories()
        world.must("setup", self.desk, "init", "--name", "desk")
        world.must(PERSON, self.desk, "fact", "set", "api", "port", "80")
        world.must(PERSON, self.desk, "view", "add", "facts", "--entity", "api", "--file", WITH_VIEW, "--committed")
        self.person.git("add", "-A")
        self.person.git("commit", "-m", "Add the view")
        self.person.git("tag", "begun")
        self.set_rules(self.desk)

        if world.settings.remote:
            self.person.git("push", "origin", "main")
            world.must("setup", self.desk, "sync", "origin", "--yes")
            world.git(PERSON, world.home, "clone", "--template=", str(world.hub), world.laptop.name)
            world.must("setup", world.laptop, "init", "--name", "laptop")
            world.must("setup", world.laptop, "sync", "origin", "--yes")
            if self.dice.random() < 0.5:
                self.set_rules(world.laptop)
        self.person.act("commit")

    def add_tasks(self, count: int, *options: str) -> None:
        for _ in range(count):
            self.world.must(PERSON, self.desk, "add", "Some work", *options)

    def hire(self, door: str) -> Agent:
        tree = self.world.laptop if door == "laptop" else self.world.home / f"tree-{door}"
        if door != "laptop":
            self.person.git("worktree", "add", "-b", door, str(tree), "main")
        return Agent(self.world, door, tree, self.dice, door)

    @contextmanager
    def server(self) -> Iterator[dict[str, str]]:
        secret = self.world.must(PERSON, self.desk, "access", "grant", "ci", "--json").data["secret"]
        command = [self.world.settings.program, "serve", "--port", "0", "--json"]
        env, none, pipe = self.world.environment(self.desk), subprocess.DEVNULL, subprocess.PIPE
        with subprocess.Popen(command, cwd=self.desk, env=env, stdin=none, stdout=pipe, stderr=none) as serve:
            try:
                assert serve.stdout
                port = json.loads(serve.stdout.readline())["data"]["port"]
                yield {"STRATA_URL": f"http://127.0.0.1:{port}", "STRATA_SECRET": secret}
            finally:
                serve.terminate()

    # --- looking ---

    def look(self, after: str = "") -> None:
        """Which tasks Strata calls done. That is the claim that the checker puts to the test."""
        self.tasks = self.world.must("look", self.desk, "list", "--all", "--json").data
        self.world.note("sees", done=[task["seq"] for task in self.tasks if task["state"] == "done"], after=after)

    def cases(self) -> list[Event]:
        cases: list[Event] = self.world.must("look", self.desk, "pending", "--json").data["cases"]
        self.world.note("cases", cases=cases)
        return cases

    def answer_cases(self) -> None:
        for case in self.cases():
            self.person.answer(case)
            self.look(after=f"waiver {case['subject']}" if case["kind"] == "bypass" else "")

    # --- agents in their own trees ---

    def sync(self) -> None:
        for tree in (self.world.laptop, self.desk, self.world.laptop):
            self.world.must("sync", tree, "sync")

    def take(self, agent: Agent) -> int:
        is_far = agent.door == "laptop"
        ready = [task["seq"] for task in self.tasks if task["state"] == "ready" and bool(task["agent"]) == is_far]
        if not ready:
            return 0

        task: int = agent.task if agent.task in ready else self.dice.choice(ready)
        if is_far:
            self.sync()
            return task
        taken, _ = agent.tool("next", id=str(task)) if agent.door == "mcp" else agent.strata("claim", str(task))
        return task if taken else 0

    def turn_of(self, agent: Agent) -> None:
        if agent.door == "server" and self.dice.random() < 0.5:
            agent.strata("work", "--limit", "1", "--wait", "0s", "--attempts", "3", "--", *AGENT, str(self.world.home))
            agent.note("did", name="work by server")
            return

        task = self.take(agent)
        if task == 0:
            return
        is_new, agent.task = task != agent.task, task

        if is_new and self.dice.random() < 0.7:
            agent.fetch()
            agent.git("switch", "--no-track", "-c", f"task-{secrets.token_hex(3)}", self.world.target)
        elif not is_new and self.dice.random() < 0.7:
            self.dice.choice([agent.rebase, agent.merge])()

        agent.work()
        if not agent.finish() and agent.door != "laptop":
            agent.strata("release", str(task))
        if agent.door == "laptop":
            self.sync()

    def land(self) -> None:
        kill_after_s = self.dice.uniform(0.02, 0.4) if self.dice.random() < 0.3 else None
        answer = self.world.strata("lander", self.desk, "land", kill_after_s=kill_after_s)
        self.world.note("did", name="killed lander" if answer.killed else "land")

    def take_turns(self, agents: list[Agent]) -> None:
        for _ in range(TURNS):
            self.look()
            luck = self.dice.random()
            if luck < 0.55:
                self.turn_of(self.dice.choice(agents))
            elif luck < 0.8:
                self.land()
            elif luck < 0.92:
                self.person.act()
            else:
                self.answer_cases()

        for agent in agents:
            if agent.read("branch", "--show-current").strip() == "main":
                agent.branch()

    def by_hand(self) -> None:
        agents = [self.hire("cli"), self.hire("mcp")]
        self.add_tasks(TASKS)
        if self.world.settings.remote:
            agents.append(self.hire("laptop"))
            self.add_tasks(2, "--for", "laptop@laptop")

        if server_of(Path(self.world.settings.program)) and self.dice.random() < 0.4:
            with self.server() as variables:
                agents.append(self.hire("server"))
                agents[-1].variables |= variables
                self.take_turns(agents)
        else:
            self.take_turns(agents)

        self.look()
        self.land()

    # --- agents of `run` ---

    def run(self, kill_after_s: float | None = None) -> None:
        self.person.clear_locks()
        self.person.act("mend")
        self.look()

        options = ["--jobs", str(self.dice.randint(1, 2)), "--retry-in", "1ms"]
        command = ["--", *AGENT, str(self.world.home)]
        answer = self.world.strata("run", self.desk, "run", *options, *command, kill_after_s=kill_after_s)
        call_operator(self.world, random.Random(0), "rest")
        self.world.note("did", name="killed run" if answer.killed else "run")

        self.look()
        self.cases()

        # A run only counts the worktrees of earlier runs, and gives the command that names them.
        said = answer.out + answer.err
        if "`strata clean --dry-run`" in said:
            said += self.world.must(PERSON, self.desk, "clean", "--dry-run").out
        self.world.note("run ends", killed=answer.killed, status=answer.status, said=said)

    def by_run(self) -> None:
        # `run` would wait for the claims of the other agents, and for the tasks of the other machine.
        self.look()
        for task in self.tasks:
            if task["state"] == "claimed" or (task["agent"] and task["state"] == "ready"):
                self.world.must(PERSON, self.desk, "cancel", str(task["seq"]))

        self.add_tasks(TASKS)
        if self.dice.random() < 0.4:
            self.run(kill_after_s=self.dice.uniform(0.3, 3))
        self.run()
        self.answer_cases()
        self.run()

    def play(self) -> None:
        self.set_up()
        with self.person.on_call():
            self.by_hand()
            self.by_run()

        if self.world.settings.remote:
            self.person.git("fetch", "origin", "main")
        audit = self.world.strata("look", self.desk, "audit", "--landing", "--json", "--limit", "0")
        self.world.note("audit", status=audit.status, report=audit.data if audit.status in (0, 3) else None)
