"""The mishaps of the test machines really happen. Usage: check_machines.py STRATA"""

import signal
import sys
import time
from pathlib import Path

import network
from machines import Machine, Site, wait_for

# Each machine notes the datagrams that it gets.
LISTEN = """
import socket, sys
s = socket.socket(type=socket.SOCK_DGRAM)
s.bind((sys.argv[1], 7000))
while True:
    open(s.recv(99), "w").close()
"""
# Its first thread ends on request, and another one stays, as in a process that dies.
HALF_DEAD = """
import ctypes, os, threading, time
threading.Thread(target=time.sleep, args=(600,)).start()
while not os.path.exists("die"):
    time.sleep(0.02)
ctypes.CDLL(None).pthread_exit(None)
"""
BOOT_CLOCK = "import time; print(time.clock_gettime(time.CLOCK_BOOTTIME))"


def send(source: Machine, target: Machine, word: str) -> bool:
    source.run("bash", "-c", f"printf {word} >/dev/udp/{target.address}/7000")
    return (target.root / word).exists()


def deliver(source: Machine, target: Machine, word: str) -> None:
    wait_for(word, lambda: send(source, target, word))


def boot_clock(machine: Machine) -> float:
    return float(machine.run(sys.executable, "-Sc", BOOT_CLOCK).out)


def check_links(site: Site, desk: Machine, box: Machine) -> None:
    site.network.cut(desk.address, box.address)
    send(desk, box, "lost")
    deliver(box, desk, "one-way")
    site.network.isolate(box.address)
    send(box, desk, "lost")
    site.network.heal()
    for source, target in ((desk, box), (box, desk)):
        deliver(source, target, "healed")
        assert not (target.root / "lost").exists()
    if site.network.delay_line:
        site.network.delay(desk.address, 0.5)
        began = time.monotonic()
        deliver(desk, box, "late")
        assert time.monotonic() - began >= 0.5
        site.network.heal()
    desk.move()
    deliver(desk, box, "moved")


def check_clocks(machine: Machine) -> None:
    machine.set_clock(-86400)
    assert int(machine.run("date", "+%s").out) <= time.time() - 86400
    before = boot_clock(machine)
    machine.freeze()
    machine.thaw(slept_s=3600)
    assert boot_clock(machine) >= before + 3600


def check_dying_process(machine: Machine) -> None:
    pid = machine.start(sys.executable, "-Sc", HALF_DEAD).pid
    wait_for("its start", lambda: pid in machine.processes())
    (machine.root / "die").touch()
    wait_for("the end of its first thread", lambda: ") Z " in Path(f"/proc/{pid}/stat").read_text())
    assert pid in machine.signal(signal.SIGKILL)
    wait_for("its end", lambda: not machine.processes())


def main() -> None:
    network.enter_namespaces()
    with Site(sys.argv[1]) as site:
        desk, box = site.add("desk", disk_mb=8), site.add("box")
        check_dying_process(box)
        listeners = [m.start(sys.executable, "-Sc", LISTEN, m.address) for m in site.machines]
        deliver(desk, box, "hello")
        if site.network.namespaces:
            check_links(site, desk, box)
        check_clocks(box)
        desk.ask("init")
        desk.disk.fill(0)
        assert desk.strata("fact", "set", "a", "b", "c" * 60_000).status != 0
        boot_id = desk.run("cat", "/proc/sys/kernel/random/boot_id").out
        desk.power_off()
        assert [listener.poll() for listener in listeners] == [-9, None]
        desk.power_on()
        deliver(desk, box, "back")
        rebooted = boot_id != desk.run("cat", "/proc/sys/kernel/random/boot_id").out
        assert rebooted == site.network.namespaces


if __name__ == "__main__":
    main()
