"""One round: agents work on three replicas, one step after another, while things go wrong."""

from files_agent import Agent
from files_journal import QUEUE, Round
from files_queue import QueueWriter
from files_replica import Replica
from files_texts import ERRANDS, STATUS, Change, Texts
from files_transports import IGNORED, PRIVATE, Transport

STEPS = 70
FOCUSED_STEPS = 12
# In percent, after the history of three public agent workspaces. There, renames are rarer than here.
MIX = {"create": 40, "change": 27, "append": 12, "insert": 7, "rewrite": 4, "delete": 7, "rename": 3}
FOLDERS = ["", "memory/", "life/areas/people/", "my projects/"]
SUFFIXES = [".md"] * 6 + [".json", ".json", ".jsonl", ".txt", ".yaml", ".csv"]
SKIPPED = [".hidden.md", ".claude/settings.json", "node_modules/left/README.md", "package.json", "credentials.json",
           "run.sh", f"{IGNORED}draft.md"]
BUSY = ["MEMORY.md", "state.json", "events.jsonl", STATUS]


class Play:
    def __init__(self, transport: Transport, texts: Texts, journal: Round, number: int) -> None:
        self.transport = transport
        self.texts = texts
        self.chance = texts.chance
        self.journal = journal
        self.daily_note = f"memory/day-{number}.md"
        self.time_has_passed = False
        self.last_look = {replica.name: journal.start for replica in transport.replicas}

        # Most edits go to a few files, or they would never meet.
        others = self.shared(journal.start)
        self.busy = [*self.chance.sample(BUSY, 2), self.daily_note, self.chance.choice(others)]

        # Rounds without kills, or with hooks only, leave Strata the fewest excuses.
        self.with_kills = number % 2 == 0
        hooked, plain = [("ann", True), ("bob", True)], [("plain", False)]
        staff = [plain, hooked, hooked + plain][number % 3]
        self.agents = {replica: [Agent(replica, name, hooks, journal, self.meanwhile) for name, hooks in staff]
                       for replica in transport.replicas}
        self.queues = {replica: QueueWriter(replica, journal, texts) for replica in transport.replicas}

        self.step_count = STEPS
        self.weights = {self.work: 60, self.read: 8, self.exchange: 20, self.queue: 10, self.write_private: 3,
                        self.toggle_network: 3, self.kill: 6 * self.with_kills}
        if ERRANDS in journal.start:
            self.weights[self.toggle_errand] = 40

    @staticmethod
    def shared(files: dict[str, str]) -> list[str]:
        return sorted(path for path in files if path not in (QUEUE, ERRANDS) and not path.startswith((".", f"{PRIVATE}/")))

    def focus(self, path: str) -> None:
        """Few steps, all on one file. Saves then meet far more often than in the real mix."""
        self.busy = [path]
        self.step_count = FOCUSED_STEPS
        self.weights = {self.queue if path == QUEUE else self.work_in_focus: 6, self.exchange: 1}

    def work_in_focus(self, replica: Replica) -> None:
        agent = self.chance.choice(self.agents[replica])
        (path,) = self.busy
        if replica.read(path) is None:
            self.create(agent)
        else:
            self.change(agent, self.chance.choice(["change", "append", "append", "insert"]), path)

    def run(self) -> None:
        steps = self.chance.choices(list(self.weights), list(self.weights.values()), k=self.step_count)
        seeds = [self.chance.random() for _ in steps]

        # Timing, and a cluster's random replica ids, decide the order of merged lines. That must not shift all later choices.
        for step, seed in zip(steps, seeds):
            self.chance.seed(seed)
            replica = self.chance.choice(self.transport.replicas)
            step(replica)
            self.look(replica)

    def look(self, replica: Replica) -> None:
        files, before = replica.files(), self.last_look[replica.name]
        self.journal.looks.append((replica.name, files))
        self.last_look[replica.name] = files
        for path in sorted({*files, *before}):
            if files.get(path) != before.get(path):
                self.transport.site.trace(f"{replica.name} shows {path}: {files.get(path)!r}")

    def work(self, replica: Replica) -> None:
        agent = self.chance.choice(self.agents[replica])
        (kind,) = self.chance.choices(list(MIX), list(MIX.values()))
        if kind == "create":
            self.create(agent)
            return

        present = self.shared(replica.files())
        busy = [path for path in self.busy if path in present]
        share_of_busy = 0.3 if kind in ("delete", "rename") else 0.8
        path = self.chance.choice(busy if busy and self.chance.random() < share_of_busy else present)
        if kind == "delete":
            agent.remove(path)
        elif kind == "rename":
            agent.remove(path, self.new_path("archive/", path[path.rindex("."):]))
        else:
            self.change(agent, kind, path)

    def new_path(self, folder: str, suffix: str) -> str:
        return f"{folder}n{next(self.texts.numbers)}{suffix}"

    def create(self, agent: Agent) -> None:
        """Several agents may begin the same file. None looks whether the daily note is there already."""
        path = self.chance.choice(self.busy)
        is_protected = agent.hooked or not self.time_has_passed
        is_free = (path == self.daily_note and is_protected) or agent.replica.read(path) is None
        has_saved = any(save.agent == agent.name and save.path == path for save in self.journal.saves)
        if not is_free or has_saved or path in agent.known:
            path = self.new_path(self.chance.choice(FOLDERS), self.chance.choice(SUFFIXES))
        agent.write(path, self.texts.new(path))

    def change(self, agent: Agent, kind: str, path: str) -> None:
        if path not in agent.known or self.chance.random() < 0.15:
            agent.read(path)
        if path not in agent.known:
            return
        if self.chance.random() < 0.25:
            self.exchange(agent.replica)  # while the model thinks

        change = self.texts.change(kind, path, agent.known[path])
        # In JSON that has changed since the read, a replacement could break the syntax.
        if kind == "rewrite" or path.endswith(".json") or self.chance.random() < 0.5:
            agent.write(path, change, by_rename=self.chance.random() < 0.3)
        else:
            agent.edit(path, change)

    def toggle_errand(self, replica: Replica) -> None:
        """Each replica adds and removes its own line, so that lines and whole texts recur."""
        agent = self.chance.choice(self.agents[replica])
        agent.read(ERRANDS)
        text, line = agent.known[ERRANDS], f"- errand of {replica.name}\n"
        change = Change(text.replace(line, "") if line in text else text + line)
        agent.write(ERRANDS, change, by_rename=self.chance.random() < 0.5)

    def read(self, replica: Replica) -> None:
        agent = self.chance.choice(self.agents[replica])
        for path in self.busy:
            if path not in agent.known:
                agent.read(path)

    def exchange(self, replica: Replica) -> None:
        self.transport.exchange(replica, self.journal)
        self.look(replica)

    def meanwhile(self, replica: Replica) -> None:
        luck = self.chance.random()
        if luck < 0.04:
            self.exchange(replica)
        elif luck < 0.25:
            replica.ask("status")
        elif luck < 0.28 and self.with_kills:
            self.kill(replica)

    def queue(self, replica: Replica) -> None:
        self.queues[replica].append()
        if self.chance.random() < 0.6:
            self.queues[replica].tick()

    def write_private(self, replica: Replica) -> None:
        for name in self.chance.sample(SKIPPED, 3):
            path = f"{PRIVATE}/{replica.name}/{name}"
            self.journal.private[path] = replica.name
            replica.write(path, self.texts.new(path).text)

    def toggle_network(self, replica: Replica) -> None:
        self.transport.site.trace(f"{replica.name} goes {'offline' if replica.online else 'online'}")
        if not replica.online:
            self.transport.pass_time()
            self.time_has_passed = True
            # Without hooks, Strata protects a read for 10 minutes only.
            for agents in self.agents.values():
                for agent in agents:
                    if not agent.hooked:
                        agent.known.clear()
        self.transport.set_online(replica, not replica.online)

    def kill(self, replica: Replica) -> None:
        self.journal.killed.add(replica.name)
        self.transport.kill(replica)
