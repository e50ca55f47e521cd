"""The ways to share a workspace that the experiment compares. An object is one agent's access."""
import fcntl
import json
import os
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any, Callable

TERM = 1.0  # seconds until a claim, or a lock file, counts as abandoned
Table = dict[str, str]
Edit = Callable[[Table], object]


class Refused(Exception):
    """The tool reported an error, so it acknowledged nothing."""


def call(*command: str, allowed: tuple[int, ...] = (0,)) -> str:
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    if done.returncode not in allowed:
        raise Refused(done.stderr)
    return done.stdout


def effect(key: str) -> tuple[str, ...]:
    """An external service that acts at once, and answers 10 ms later."""
    return "sh", "-c", f"echo {key} >>outside; sleep 0.01"


class InPlace:
    """Each table is a text file. The other arms replace only what they do differently."""

    def __init__(self, name: str, seat: str) -> None:
        self.name, self.seat = name, seat  # the successor of a killed agent has a new name, but the same seat
        self.folder, self.torn = Path(), False

    def create(self) -> None:
        for table in ("status", "notes", "tasks", "inbox", "sent"):
            self.write(table, {})

    def connect(self) -> None:
        pass

    def close(self) -> None:
        pass

    def read(self, table: str) -> Table:
        """Like a reader of Markdown, it goes on with what it finds."""
        lines = (self.folder / table).read_text().split("\n")
        self.torn |= lines[-2:] != ["end", ""] or lines.count("end") > 1
        return dict(line.split(" ", 1) for line in lines if line.count(" ") == 1)

    def write(self, table: str, rows: Table) -> None:
        (self.folder / table).write_text("".join(f"{key} {value}\n" for key, value in rows.items()) + "end\n")

    def change(self, table: str, edit: Edit) -> None:
        old = self.read(table)
        edit(new := dict(old))
        if new != old:
            self.save(table, old, new)

    def save(self, table: str, old: Table, new: Table) -> None:
        self.write(table, new)

    def put(self, table: str, key: str, value: str) -> None:
        self.change(table, lambda rows: rows.update({key: value}))

    def drop(self, table: str, key: str) -> None:
        self.change(table, lambda rows: rows.pop(key, None))

    def send(self, seat: str, text: str) -> None:
        self.put("inbox", text, seat)

    def receive(self) -> list[str]:
        texts = [text for text, seat in self.read("inbox").items() if seat == self.seat]
        for text in texts:
            self.drop("inbox", text)
        return texts

    def add_task(self, title: str) -> None:
        self.put("tasks", title, "0")

    def claim(self) -> list[str]:
        taken: list[str] = []

        def take(rows: Table) -> None:
            taken[:] = [task for task, until in rows.items() if until < stamp()][:1]
            rows.update({task: stamp(TERM) for task in taken})

        self.change("tasks", take)
        return taken

    def finish(self, task: str) -> None:
        self.drop("tasks", task)

    def once(self, key: str) -> None:
        if key not in self.read("sent"):
            call(*effect(key))
            self.put("sent", key, "yes")


def stamp(later: float = 0) -> str:
    """A time as a word that sorts."""
    return f"t{time.monotonic() + later:020.6f}"


class Renamed(InPlace):
    def write(self, table: str, rows: Table) -> None:
        super().write(self.name, rows)
        os.rename(self.name, table)


class LockFile(Renamed):
    @contextmanager
    def lock(self, path: Path) -> Iterator[None]:
        while True:
            with suppress(FileExistsError):
                path.touch(exist_ok=False)
                break
            with suppress(FileNotFoundError):
                if time.time() - path.stat().st_mtime > TERM:
                    path.unlink()
            time.sleep(0.005)
        yield
        path.unlink(missing_ok=True)

    def change(self, table: str, edit: Edit) -> None:
        with self.lock(Path(f"{table}.lock")):
            super().change(table, edit)

    def once(self, key: str) -> None:
        with self.lock(Path("effects.lock")):
            super().once(key)


class Flock(LockFile):
    @contextmanager
    def lock(self, path: Path) -> Iterator[None]:
        with path.open("a") as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            yield


class Git(InPlace):
    """Each agent has a clone. If its push is rejected, it pulls and makes its edit again."""

    def git(self, *words: str) -> None:
        call("git", "-C", str(self.folder), "-c", "user.name=a", "-c", "user.email=a@example.org", *words)

    def create(self) -> None:
        super().create()
        for words in ("init", "add .", "commit -m start", "clone --bare . hub"):
            self.git(*words.split())

    def connect(self) -> None:
        self.git("clone", "--template=", "hub", self.name)
        self.folder = Path(self.name)

    def read(self, table: str) -> Table:
        self.git("fetch", "--no-auto-gc")
        self.git("reset", "--hard", "@{upstream}")
        return super().read(table)

    def save(self, table: str, old: Table, new: Table) -> None:
        self.write(table, new)
        self.git("commit", "-am", self.name)
        self.git("push", "--receive-pack=setsid -w git-receive-pack")  # a server does not die with the agent

    def change(self, table: str, edit: Edit) -> None:
        while True:
            with suppress(Refused):
                return super().change(table, edit)


class MemoryServer(InPlace):
    """The reference memory server of MCP. Each agent starts its own, on one file. A row is an observation."""

    def connect(self) -> None:
        self.server = subprocess.Popen(["node", os.environ["MEMORY_SERVER"]], stdin=subprocess.PIPE,
                                       stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True,
                                       env={**os.environ, "MEMORY_FILE_PATH": os.path.abspath("memory.jsonl")})
        self.request("initialize", protocolVersion="2025-06-18", capabilities={}, clientInfo={"name": "a", "version": "1"})

    def close(self) -> None:
        self.server.communicate()

    def request(self, method: str, **params: object) -> Any:
        assert self.server.stdin and self.server.stdout
        print(json.dumps({"jsonrpc": "2.0", "id": 1, "method": method, "params": params}), file=self.server.stdin, flush=True)
        result = json.loads(self.server.stdout.readline())["result"]
        if result.get("isError"):
            raise Refused(result)
        return result.get("structuredContent")

    def tool(self, name: str, **arguments: object) -> Any:
        return self.request("tools/call", name=name, arguments=arguments)

    def write(self, table: str, rows: Table) -> None:
        with open("memory.jsonl", "a", encoding="utf-8") as file:
            print(json.dumps({"type": "entity", "name": table, "entityType": "table", "observations": []}), file=file)

    def read(self, table: str) -> Table:
        found = self.tool("open_nodes", names=[table])["entities"]
        self.torn |= not found
        return dict(row.split(" ") for entity in found for row in entity["observations"])

    def save(self, table: str, old: Table, new: Table) -> None:
        if added := [" ".join(row) for row in new.items() - old.items()]:
            self.tool("add_observations", observations=[{"entityName": table, "contents": added}])
        if gone := [" ".join(row) for row in old.items() - new.items()]:
            self.tool("delete_observations", deletions=[{"entityName": table, "observations": gone}])


class Layer1(InPlace):
    """Every row is a fact."""

    def strata(self, *words: str, agent: str = "", allowed: tuple[int, ...] = (0,)) -> Any:
        text = call(os.environ["STRATA"], "--agent", agent or self.name, "--json", *words, allowed=allowed)
        return json.loads(text or "{}").get("data")

    def create(self) -> None:
        self.strata("init", "--new", ".")

    def read(self, table: str) -> Table:
        return {fact["attribute"]: fact["value"] for fact in self.strata("fact", "list", table, "-n", "0")["facts"]}

    def put(self, table: str, key: str, value: str) -> None:
        self.strata("fact", "set", table, key, value)

    def drop(self, table: str, key: str) -> None:
        self.strata("fact", "unset", table, key, allowed=(0, 1))

    def save(self, table: str, old: Table, new: Table) -> None:
        for key, value in new.items() - old.items():
            self.put(table, key, value)


class Layer2(Layer1):
    """Real tasks and messages. An agent takes a task by writing the end of its term into the title."""

    def send(self, seat: str, text: str) -> None:
        self.strata("send", "--create", seat, text)

    def receive(self) -> list[str]:
        return [message["text"] for message in self.strata("inbox", "--ack", agent=self.seat)]

    def add_task(self, title: str) -> None:
        self.strata("add", title)

    def claim(self) -> list[str]:
        taken = [str(task["seq"]) for task in self.strata("list", "-n", "0") if task["title"] < stamp()][:1]
        for task in taken:
            self.strata("update", task, "--title", stamp(TERM))
        return taken

    def finish(self, task: str) -> None:
        self.strata("update", task, "--state", "done")


class Layer3(Layer2):
    def claim(self) -> list[str]:
        task = self.strata("next", "--term", f"{TERM:.0f}s", allowed=(0, 5))
        return [str(task["seq"])] if task else []

    def finish(self, task: str) -> None:
        self.strata("done", task)

    def once(self, key: str) -> None:
        call(os.environ["STRATA"], "--agent", self.name, "once", "--key", key, "--", *effect(key))


ARMS = {"file in place": InPlace, "file renamed": Renamed, "lock file": LockFile, "flock": Flock, "Git": Git,
        "memory server": MemoryServer, "Strata 1": Layer1, "Strata 1+2": Layer2, "Strata 1+2+3": Layer3}
