"""The network between test machines. The test's own namespace routes, and has no way out."""

import fcntl
import functools
import os
import queue
import random
import shutil
import struct
import subprocess
import sys
import threading
import time
from contextlib import suppress
from pathlib import Path

INSIDE = "SOAK_IN_NAMESPACES"
ROUTER = "10.77.0.254"
TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x1, 0x1000  # from linux/if_tun.h


def enter_namespaces() -> None:
    """Starts this program again in namespaces, where that is permitted. Call it first.

    There, every process ends with the test. STRATA_TEST_LOOPBACK=1 does without namespaces.
    """
    if INSIDE in os.environ or os.environ.get("STRATA_TEST_LOOPBACK") or not shutil.which("unshare"):
        return
    os.environ["PATH"] += ":/usr/sbin:/sbin"
    probe = "ip link add type veth && ip rule add blackhole && unshare --time true"
    for user in ("", "--map-root-user"):
        unshare = f"unshare {user} --net --pid --kill-child --mount-proc sh -c".split()
        if subprocess.run([*unshare, probe], capture_output=True).returncode == 0:
            os.environ[INSIDE] = "1"
            # The shell stays, as the process that collects orphans.
            os.execvp("unshare", [*unshare, '"$@"; exit', "-", sys.executable, *sys.orig_argv[1:]])


def ip(*commands: str, inside: list[str] = []) -> None:
    subprocess.run([*inside, "ip", "-batch", "-"], input="\n".join(commands), text=True, check=True)


class DelayLine:
    """A device that gives each packet back later. Not every kernel has netem."""

    TABLE = 100

    def __init__(self) -> None:
        self.seconds = 0.0
        self._packets: queue.SimpleQueue[tuple[float, bytes]] = queue.SimpleQueue()
        self._device = os.open("/dev/net/tun", os.O_RDWR)
        fcntl.ioctl(self._device, TUNSETIFF, struct.pack("16sH22x", b"slow", IFF_TUN | IFF_NO_PI))
        ip("link set slow up", f"route add default dev slow table {self.TABLE}")
        for work in (self._take, self._give):
            threading.Thread(target=work, daemon=True).start()

    def _take(self) -> None:
        while packet := os.read(self._device, 65536):
            self._packets.put((time.monotonic() + self.seconds * random.uniform(1, 1.5), packet))

    def _give(self) -> None:
        for due, packet in iter(self._packets.get, None):
            time.sleep(max(0, due - time.monotonic()))
            os.write(self._device, packet)


class Network:
    """Without namespaces, each machine has an address on loopback, and no link can fail."""

    def __init__(self) -> None:
        self.namespaces = INSIDE in os.environ
        self.delay_line: DelayLine | None = None
        self._rules: set[str] = set()
        self.prefix = f"127.{random.randint(1, 254)}.{random.randint(1, 254)}."
        if self.namespaces:
            self.prefix = ROUTER.removesuffix("254")
            ip("link set lo up", f"address add {ROUTER} dev lo")
            settings = {"ip_forward": "1", "conf/all/rp_filter": "0", "conf/default/rp_filter": "0"}
            for name, value in settings.items():
                Path("/proc/sys/net/ipv4", name).write_text(value)
            with suppress(OSError):
                self.delay_line = DelayLine()

    def __str__(self) -> str:
        if not self.namespaces:
            return "process groups on loopback, without namespaces: no cuts, no delays, one boot"
        return "network namespaces" + ("" if self.delay_line else ", without delays: no tun device")

    def plug(self, address: str, pid: int) -> None:
        """Connects the network namespace of a process. The link is named after the address."""
        ip(
            f"link add {address} up type veth peer name eth0 netns {pid}",
            f"route add {address} dev {address}",
        )
        ip(
            "link set lo up",
            "link set eth0 up",
            f"address add {address} dev eth0",
            f"route add default via {ROUTER} dev eth0 onlink",
            inside=["nsenter", "--target", str(pid), "--net"],
        )

    def unplug(self, address: str) -> None:
        ip(f"link delete {address}")

    def cut(self, source: str, target: str) -> None:
        """Drops the packets of one direction, silently."""
        self._add(f"priority 10 from {source} to {target} blackhole")

    def isolate(self, address: str) -> None:
        self.cut(address, f"{self.prefix}0/25")
        self.cut(f"{self.prefix}0/25", address)

    def cut_port(self, address: str, port: int) -> None:
        """Drops what reaches a machine through the connections of one port, at either end."""
        for end in ("sport", "dport"):
            self._add(f"priority 10 to {address} ipproto 6 {end} {port} blackhole")

    def delay(self, source: str, seconds: float) -> None:
        """What the machine sends arrives that much later, and up to half as much again."""
        assert self.delay_line
        self.delay_line.seconds = seconds
        self._add(f"priority 20 iif {source} table {DelayLine.TABLE}")

    def heal(self) -> None:
        while self._rules:
            ip(f"rule delete {self._rules.pop()}")

    def _add(self, rule: str) -> None:
        assert self.namespaces, "only the test's own network may change"
        if rule not in self._rules:
            ip(f"rule add {rule}")
            self._rules.add(rule)


@functools.cache
def of_this_test() -> Network:
    return Network()
