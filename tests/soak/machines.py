"""Test machines, each with its own address, host name, home, disk, boot and clocks.

    machines.prepare()
    with Site(strata) as site:
        desk, box = site.add("desk"), site.add("box")
        desk.ask("init", "--name", "desk")
        site.network.cut(desk.address, box.address)

If the block fails, the site keeps its directory. There, the file `trace` lists every command.
"""

import itertools
import os
import random
import shutil
import signal
import struct
import subprocess
import tempfile
import threading
import time
import uuid
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any, Callable, Iterator, Mapping, TypeVar

import network
import process
from disk import Disk, Tmpfs
from process import HANG_S, Answer, Stuck

T = TypeVar("T")
BOOT = """hostname "$1" && mount --bind "$2" /proc/sys/kernel/random/boot_id &&
    { [ ! -e /etc/hosts ] || mount --bind "$3" /etc/hosts; } && echo $$ && exec cat"""


def wait_for(what: str, happened: Callable[[], T | None], seconds: float = HANG_S) -> T:
    deadline, pause_s = time.monotonic() + seconds, 0.02
    while not (result := happened()):
        if time.monotonic() > deadline:
            raise Stuck(f"this never happened: {what}")
        time.sleep(pause_s := min(0.5, pause_s * 1.5))
    return result


def prepare() -> None:
    """Call it first: it may start the program again. Only before that can it download etcd."""
    if not os.environ.get("STRATA_ETCD"):
        tool = Path(__file__).resolve().parents[2] / "scripts/debian-tool.sh"
        os.environ["STRATA_ETCD"] = subprocess.check_output([tool, "etcd"], text=True).strip()
    network.enter_namespaces()


class Machine:
    def __init__(self, site: "Site", disk: Disk, address: str) -> None:
        self.site = site
        self.disk = disk  # also the home directory
        self.name = disk.path.name
        self.address = address
        self.program = site.program
        self.root = disk.path / "main"  # where commands run
        self.root.mkdir()
        self._clocks = disk.path.with_suffix(".clocks")
        self._clocks.write_bytes(bytes(16))
        self._slept_s = 0
        self.env = {**site.env, **disk.env, "HOME": str(disk.path), "SOAK_CLOCKS": str(self._clocks)}
        self._pid = 0  # of a process in its namespaces
        self._children: list[subprocess.Popen[bytes]] = []
        self._seen: set[tuple[int, str]] = set()  # processes, by id and time of start
        self._running = False
        self._state = threading.Condition()
        self.power_on()

    # Commands. While the machine is off or frozen, they wait.

    @contextmanager
    def door(self) -> Iterator[list[str]]:
        with self._state:
            if not self._state.wait_for(lambda: self._running, HANG_S):
                raise Stuck(f"{self.name} does not run")
            enter = ["nsenter", f"--target={self._pid}", "--net", "--mount", "--uts", "--time"]
            yield [*enter, f"--wdns={self.root}"] if self._pid else []

    def run(
        self,
        *command: str,
        env: Mapping[str, str] = {},
        kill_after_s: float | None = None,
        stdin: int = subprocess.DEVNULL,
    ) -> Answer:
        answer = process.run(command, self.root, {**self.env, **env}, kill_after_s, stdin, self.door)
        self.site.trace(
            f"{self.name} {' '.join(command).removeprefix(self.program)[:300]!r} "
            f"{answer.ended - answer.began:.3f} s, exit {answer.status} {answer.err[:1000]!r}"
        )
        return answer

    def strata(self, *args: str) -> Answer:
        return self.run(self.program, *args)

    def ask(self, *args: str) -> Any:
        """The data of a command of Strata that has to succeed."""
        answer = self.strata("--json", *args)
        if answer.status != 0:
            raise Stuck(f"{args} on {self.name}: exit {answer.status}: {answer.err}")
        return answer.data

    def at_terminal(self, *args: str, typed: str = "") -> Answer:
        """Strata, as a person calls it."""
        with process.terminal(typed) as terminal:
            return self.run(self.program, *args, stdin=terminal)

    def start(self, *command: str) -> "subprocess.Popen[bytes]":
        """In the background. The output goes to NAME.log in the site's directory."""
        self.site.trace(f"{self.name} starts {' '.join(command)!r}")
        with self.door() as enter, open(self.disk.path.with_suffix(".log"), "ab") as log:
            child = subprocess.Popen(
                [*enter, *command],
                cwd=self.root,
                env=self.env,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )
            self._children.append(child)
        return child

    # Processes

    def processes(self) -> dict[int, str]:
        """The ids and names of all that this machine started, also through other processes.

        A dying process keeps its locks and ports until its last thread ends. By then it shows no
        environment and no namespace, so the machine remembers each process that it has seen.
        """
        found: dict[int, str] = {}
        for pid in sorted(int(name) for name in os.listdir("/proc") if name.isdigit()):
            with suppress(OSError):
                head, _, tail = Path(f"/proc/{pid}/stat").read_text().rpartition(") ")
                name, fields = head.partition("(")[2], tail.split()
                state, parent, threads, born = fields[0], int(fields[1]), int(fields[17]), fields[19]
                if (state in "ZX" and threads <= 1) or pid == self._pid or name == "unshare":
                    continue
                if (pid, born) in self._seen or parent in found or self._runs_here(pid):
                    self._seen.add((pid, born))
                    found[pid] = name
        return found

    def _runs_here(self, pid: int) -> bool:
        if self._pid and os.readlink(f"/proc/{pid}/ns/net") == os.readlink(f"/proc/{self._pid}/ns/net"):
            return True
        return f"SOAK_CLOCKS={self._clocks}\0".encode() in Path(f"/proc/{pid}/environ").read_bytes()

    def signal(self, number: int, name: str | None = None) -> set[int]:
        """To all processes of this machine, or to those with a name such as "etcd"."""
        pids = {pid for pid, its_name in self.processes().items() if name in (None, its_name)}
        for pid in pids:
            with suppress(ProcessLookupError):
                os.kill(pid, number)
        return pids

    # Mishaps

    def freeze(self) -> None:
        self.site.trace(f"{self.name} stops")
        with self._state:
            self._running = False
        stopped = None
        while stopped != (now := self.signal(signal.SIGSTOP)):
            stopped = now

    def thaw(self, slept_s: int = 0) -> None:
        """`slept_s`: the boot clock jumps ahead, as after a suspend."""
        self.site.trace(f"{self.name} runs")
        self._slept_s += slept_s
        self._shift_clock(1, self._slept_s)
        self.signal(signal.SIGCONT)
        with self._state:
            self._running = True
            self._state.notify_all()

    def set_clock(self, ahead_s: int) -> None:
        """The wall clock, also of running processes. etcd and static programs keep the true time."""
        self.site.trace(f"{self.name} has a clock that is {ahead_s} s ahead")
        self._shift_clock(0, ahead_s)

    def _shift_clock(self, index: int, seconds: int) -> None:
        with open(self._clocks, "r+b") as clocks:
            os.pwrite(clocks.fileno(), struct.pack("q", seconds), 8 * index)

    def move(self) -> None:
        """The machine gets another address. It needs namespaces."""
        self.site.network.unplug(self.address)
        self.address = self.site.new_address()
        self.site.network.plug(self.address, self._pid)

    def power_off(self) -> None:
        """All processes die, and no peer is told. The disk keeps even what was not flushed."""
        self.freeze()
        if self._pid:
            self.site.network.unplug(self.address)
        wait_for(f"the end of {self.name}", lambda: not self.signal(signal.SIGKILL))
        self._pid = 0
        while self._children:
            self._children.pop().communicate()
        self.site.trace(f"{self.name} is off")

    def power_on(self) -> None:
        """A new boot. It starts no service."""
        if self.site.network.namespaces:
            boot_id = self.disk.path.with_suffix(".boot")
            boot_id.write_text(f"{uuid.uuid4()}\n")
            offset_s = random.randrange(10_000_000)
            unshare = ["unshare", "--net", "--mount", "--uts", "--time", "--fork"]
            unshare += [f"--boottime={offset_s}", f"--monotonic={offset_s}"]
            command = [*unshare, "sh", "-c", BOOT, "-", self.name, str(boot_id), str(self.site.hosts_file)]
            pipe = subprocess.PIPE
            keeper = subprocess.Popen(command, stdin=pipe, stdout=pipe, start_new_session=True)
            assert keeper.stdout
            self._children.append(keeper)
            self._pid = int(keeper.stdout.readline())
            self.site.network.plug(self.address, self._pid)
            self._slept_s += 1  # with the same start of the kernel, it would count as a container
        self.thaw()


class Site:
    def __init__(self, strata: Path | str) -> None:
        self.home = Path(tempfile.mkdtemp(prefix="strata-site-")).resolve()
        self.began = time.monotonic()
        self.network = network.of_this_test()
        self.machines: list[Machine] = []
        self._hosts = itertools.cycle(range(1, 128))
        self.hosts_file = self.home / "hosts"
        self.announce({})
        # Copies of the programs, so that a build does not disturb the run.
        (self.home / "bin").mkdir()
        self.program = str(shutil.copy(strata, self.home / "bin/strata"))
        if (service := Path(strata).with_name("strata-serve")).exists():
            shutil.copy(service, self.home / "bin")
        self.env = process.environment(self.home)
        self.env["PATH"] = f"{self.home}/bin:{self.env['PATH']}"
        self.env["LD_PRELOAD"] = str(process.make_preload(self.home))
        self.env["STRATA_ETCD"] = os.environ.get("STRATA_ETCD", "")

    def new_address(self) -> str:
        return f"{self.network.prefix}{next(self._hosts)}"

    def announce(self, addresses: Mapping[str, str]) -> None:
        """From now on, the machines resolve these names and no others. It needs namespaces."""
        lines = [f"{address} {name}\n" for name, address in {"localhost": "127.0.0.1", **addresses}.items()]
        self.hosts_file.write_text("".join(lines))

    def add(self, name: str, disk_mb: int | None = None) -> Machine:
        """Only a disk with a size can be full for etcd too, and only in namespaces."""
        if not self.machines:
            print(f"# machines in {self.home}: {self.network}", flush=True)
        path = self.home / name
        disk = Tmpfs(path, disk_mb) if disk_mb and self.network.namespaces else Disk(path)
        self.machines.append(Machine(self, disk, self.new_address()))
        return self.machines[-1]

    def trace(self, text: str) -> None:
        with open(self.home / "trace", "a", encoding="utf-8") as trace:
            trace.write(f"{time.monotonic() - self.began:.3f} {text}\n")

    def __enter__(self) -> "Site":
        signal.signal(signal.SIGTERM, signal.default_int_handler)
        return self

    def __exit__(self, failure: object, *_: object) -> None:
        for machine in self.machines:
            machine.power_off()
        self.network.heal()
        for machine in self.machines:
            machine.disk.close(keep=bool(failure))
        if failure:
            print(f"# the machines' files and the trace are in {self.home}", flush=True)
        else:
            shutil.rmtree(self.home)
