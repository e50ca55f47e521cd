#!/usr/bin/env python3
"""What a machine needs for a cluster: an etcd that fits, and a unit that starts the service after a reboot."""

import platform
import re
import shutil
import signal
import subprocess
import sys
from pathlib import Path

from clusters import (PATIENT, add_program, address_of, advice, await_members, await_plain_copy, cluster_of, done, join,
                      members, private_dir, refused, run, start, status, stop_service, take)
from machines import Machine, Site, wait_for

REAL = "REAL_ETCD"


def install_etcd(machine: Machine, version: str) -> None:
    """The real etcd, which claims this version when it is asked before its start. Each start leaves a line."""
    machine.env.setdefault(REAL, machine.env["STRATA_ETCD"])
    script = f'[ "$1" != --version ] || exec echo etcd Version: {version}\necho {version} >>"$HOME/starts"\n'
    machine.env["STRATA_ETCD"] = str(add_program(machine.site, f"etcd-{machine.name}", script + f'exec "${REAL}" "$@"'))


def starts(machine: Machine) -> set[str]:
    return set((machine.disk.path / "starts").read_text().split())


def last_ran(machine: Machine, version: str) -> None:
    """For a machine whose service is stopped."""
    (private_dir(machine) / "data/etcd-version").write_text(version)


def await_advice(machine: Machine, words: str) -> None:
    wait_for(words, lambda: words in advice(machine) or len(starts(machine)) > 1)
    assert len(starts(machine)) == 1, "a forbidden etcd has started"


def keeps_to_the_upgrade_path(site: Site) -> None:
    box = site.add("box")
    install_etcd(box, "3.5.16")
    start(box)
    wait_for("the note", (private_dir(box) / "data/etcd-version").exists)
    running = status(box)["service"]["etcd_pid"]
    install_etcd(box, "3.6.14")
    await_advice(box, "first install etcd 3.5.32 or a later 3.5 on all members")
    take(box, "the old etcd goes on")
    assert status(box)["service"]["etcd_pid"] == running

    for last, new, words in (("3.5.32", "3.7.1", "first install the newest etcd 3.6 on all members"),
                             ("3.6.10", "3.7.1", "first install etcd 3.6.11 or a later 3.6"),
                             ("3.6.11", "3.5.32", "install etcd 3.6 again")):
        stop_service(box)
        last_ran(box, last)
        install_etcd(box, new)
        box.ask("cluster", "start", *PATIENT)
        await_advice(box, words)

    stop_service(box)
    last_ran(box, "3.5.32")
    install_etcd(box, "3.6.14")
    box.ask("cluster", "start", *PATIENT)
    wait_for("the start of 3.6", lambda: "3.6.14" in starts(box))
    # It is no real 3.6, so it knows not all flags, and never works. Then the way back is open.
    install_etcd(box, "3.5.32")
    take(box, "on the last version again")


def waits_for_the_other_members(site: Site) -> None:
    a, b, c, new = (site.add(name) for name in ("a", "b", "c", "new"))
    install_etcd(c, "3.5.32")
    install_etcd(new, "3.6.14")
    start(a)
    join(new, a)
    join(b, a)
    wait_for("the advice", lambda: "new cannot be a member: it has etcd 3.6.14" in advice(a))
    assert members(a) == {"a"}
    join(c, a)
    await_members(a, b, c)
    wait_for("the note", (private_dir(c) / "data/etcd-version").exists)
    stop_service(c)
    last_ran(c, "3.5.32")
    install_etcd(c, "3.6.14")
    c.ask("cluster", "start", *PATIENT)
    await_advice(c, "first install etcd 3.5.32")
    assert not (new.disk.path / "starts").exists()


def variables_do_not_reach_etcd(site: Site) -> None:
    box = site.add("box")
    box.env |= {"ETCD_NAME": "other", "ETCD_UNSAFE_NO_FSYNC": "true", "ETCD_UNSUPPORTED_ARCH": "riscv64"}
    start(box)
    (etcd,) = box.signal(signal.SIGCONT, "etcd")
    variables = Path(f"/proc/{etcd}/environ").read_text().split("\0")
    assert [one for one in variables if one.startswith("ETCD_")] == ["ETCD_UNSUPPORTED_ARCH=riscv64"]


def failed_start_says_why(site: Site) -> None:
    box = site.add("box")
    box.ask("init")
    for said, words in (("""echo '{"msg":"no luck"}'""", "etcd keeps exiting: no luck"),
                        ("echo first; echo plain words", "etcd keeps exiting: plain words"),
                        ("", "with code 7 and no message")):
        script = f'[ "$1" != --version ] || exec echo etcd Version: 3.5.16\n{said}\nexit 7'
        box.env["STRATA_ETCD"] = str(add_program(site, "bad-etcd", script))
        answer = box.strata("cluster", "start", *address_of(box), *PATIENT)
        refused(answer, 6, words)
        if "first" in said:
            assert "first" in Path(re.findall("kept the log as (.*etcd.log)", answer.err)[0]).read_text()
        await_plain_copy(box)


def pretend_system(machine: Machine, release: str) -> None:
    (machine.disk.path / "os-release").write_text(release)
    done(machine.run("mount", "--bind", str(machine.disk.path / "os-release"), "/etc/os-release"))


def without_etcd(site: Site, name: str) -> tuple[Machine, str]:
    """A machine with the etcd of Debian 12 on PATH, and the path of a good one."""
    machine = site.add(name)
    add_program(site, "etcd", "echo etcd Version: 3.4.23")
    return machine, machine.env.pop("STRATA_ETCD")


def printed_command_gets_etcd(site: Site) -> None:
    if not site.network.namespaces:
        return
    box, real = without_etcd(site, "box")
    box.ask("init")

    def command_on(release: str) -> str:
        pretend_system(box, release)
        answer = box.strata("cluster", "start", *address_of(box))
        refused(answer, 1, "etcd 3.4.23 is too old")
        return str(re.findall("run `(.*)`", answer.err)[0])

    assert command_on("ID=debian\nVERSION_CODENAME=trixie\n") == "sudo apt install etcd-server"
    command = command_on("ID=debian\nVERSION_CODENAME=bookworm\n")
    assert command == command_on("ID=ubuntu\nID_LIKE=debian\nVERSION_CODENAME=noble\n")
    assert ("arm64" if platform.machine() == "aarch64" else "amd64") in command
    # As in etcd's releases, the archive has one folder, of its own name.
    add_program(site, "curl", f'name=$(basename "$2" .tar.gz); mkdir "$name"; cp {real} "$name"; tar -c "$name" | gzip -1')
    add_program(site, "sudo", 'exec "$@"')
    done(box.run("sh", "-c", command.replace("/usr/local/bin", str(site.home / "bin"))))
    box.ask("cluster", "start", *address_of(box), *PATIENT)


def spare_etcd_comes_last(site: Site) -> None:
    box, real = without_etcd(site, "box")
    spare = site.home / "libexec/strata/etcd"
    spare.parent.mkdir(parents=True)
    spare.symlink_to(real)
    start(box)
    take(box, "a")
    add_program(site, "etcd", f'[ "$1" = --version ] || touch "$HOME/started"\nexec {real} "$@"')
    wait_for("the system's new etcd", (box.disk.path / "started").exists)
    take(box, "b")


def record_calls(site: Site, *programs: str) -> None:
    for name in programs:
        add_program(site, name, f'echo {name} "$@" >>"$HOME/calls"')


def answer_at_terminal(machine: Machine, typed: str) -> str:
    said = done(machine.run("sh", "-c", f"echo {typed} | script -qec 'strata cluster start' /dev/null"))
    assert "[Y/n]" in said
    return said


def unit_is_the_default(site: Site) -> None:
    record_calls(site, "systemctl", "loginctl")
    box = site.add("box")
    box.env |= {"DISPLAY": "", "WAYLAND_DISPLAY": ""}
    box.root = box.root.rename(box.root.with_name("50% of ann's " + "long " * 20 + "path"))
    units, calls = box.disk.path / ".config/systemd/user", box.disk.path / "calls"
    start(box)
    answer_at_terminal(box, "n")
    assert not units.exists() and not calls.exists()

    assert "starts at boot" in answer_at_terminal(box, "")
    (unit,) = units.iterdir()
    assert "50%% of" in unit.read_text()
    assert f"enable --now {unit}" in calls.read_text() and "enable-linger" in calls.read_text()
    if shutil.which("systemd-analyze"):
        subprocess.run(["systemd-analyze", "verify", unit], check=True)

    calls.unlink()
    on_desktop = box.run(box.program, "cluster", "start", "--unit", env={"WAYLAND_DISPLAY": "wayland-0"})
    assert "after `loginctl enable-linger`" in on_desktop.err and "loginctl" not in calls.read_text()
    add_program(site, "loginctl", "exit 1")
    assert "sudo loginctl enable-linger" in box.strata("cluster", "start", "--unit").err
    done(box.at_terminal("cluster", "end", *PATIENT))
    assert not unit.exists()


def mac_gets_advice(site: Site) -> None:
    if not site.network.namespaces:
        return
    (box,) = cluster_of(site, "box")
    added = site.home / "added"
    added.mkdir()
    add_program(site, "launchctl", "true").rename(added / "launchctl")
    folder = Path("/bin").resolve()
    if box.run("mount", "-t", "overlay", "-o", f"lowerdir={added}:{folder}", "overlay", str(folder)).status != 0:
        print("# skipped: this machine has no overlay file system", file=sys.stderr)
        return
    assert "Privacy & Security > Local Network" in answer_at_terminal(box, "y")
    (unit,) = (box.disk.path / "Library/LaunchAgents").iterdir()
    assert "<key>RunAtLoad</key><true/>" in unit.read_text()
    log = box.disk.path / "Library/Logs" / unit.with_suffix(".log").name
    assert f"<key>StandardErrorPath</key><string>{log}</string>" in unit.read_text() and log.parent.is_dir()


run(waits_for_the_other_members, keeps_to_the_upgrade_path, spare_etcd_comes_last, unit_is_the_default, mac_gets_advice,
    failed_start_says_why, printed_command_gets_etcd, variables_do_not_reach_etcd)
