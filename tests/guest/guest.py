"""A Debian guest in QEMU, without a network card, and the steps of the manual that both tests take in it.

The host gives commands to a root shell on a serial line (serial-shell.sh), and keeps all evidence itself.
The guest is emulated, so it needs no KVM, and all limits are generous.
"""
import shlex
import socket
import subprocess
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

HERE = Path(__file__).resolve().parent
OLD_VERSION = "0.12.0"
LIMIT_S = 600  # for a boot or a command
PATIENCE_S = 300  # for what the services do by themselves; they may collect edits for two minutes
POLL_S = 2  # each look takes time from the services
DISKS = ("system", "ann", "bob", "git")  # in the order in which image.sh mounts them
UIDS = {"ann": 1000, "bob": 1001, "git": 1002}
KERNEL_OPTIONS = [
    "root=/dev/nvme0n1 rw console=ttyS0 quiet",
    "mitigations=off no_timer_check tsc=reliable cryptomgr.notests init_on_alloc=0 audit=0 lsm=capability",  # for speed
    "norandmaps",  # QEMU can then reuse its translation of a program
    # Linux writes unflushed data back after 30 seconds. On a slow host, that would come before the power cut.
    "sysctl.vm.dirty_expire_centisecs=360000",
]
# What the account git runs for a deploy key, whose repository is the argument.
DEPLOY_KEY_SHELL = """#!/bin/sh
case $SSH_ORIGINAL_COMMAND in *" '$1'") exec git-shell -c "$SSH_ORIGINAL_COMMAND" ;; esac
echo "Repository not found." >&2
exit 1
"""
# Git does not flush the rename that moves a ref. This flushes only the host's own file system.
POST_RECEIVE_HOOK = """#!/bin/sh
exec sync -f .
"""


class Failure(Exception):
    pass


class PowerIsOff(Failure):
    pass


@dataclass
class Answer:
    code: int
    output: str


def comes_true(condition: Callable[[], object], limit_s: float = PATIENCE_S) -> bool:
    deadline = time.monotonic() + limit_s
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(POLL_S)
    return True


def wait_until(what: str, condition: Callable[[], object]) -> None:
    if not comes_true(condition):
        raise Failure(f"waited {PATIENCE_S} s in vain until {what}")


def package_old_release(program: Path, work: Path) -> Path:
    """The old release has to be a package, so that apt replaces its program as in a real upgrade."""
    tree, package = work / "old-package", work / "old.deb"
    subprocess.run(["install", "-D", "-s", program, tree / "usr/bin/strata"], check=True)
    (tree / "DEBIAN").mkdir(exist_ok=True)
    (tree / "DEBIAN/control").write_text(
        f"Package: strata\nVersion: {OLD_VERSION}\nArchitecture: amd64\nMaintainer: nobody\nDescription: an earlier release\n")
    subprocess.run(["dpkg-deb", "-Znone", "--build", tree, package], check=True, stdout=subprocess.DEVNULL)
    return package


class Guest:
    """`work` gets the disks, the kernel's console, and commands.log with each command and its output."""

    def __init__(self, work: Path, package: Path, old_program: Path | None = None) -> None:
        work.mkdir(parents=True, exist_ok=True)
        self.work = work.resolve()
        self.qemu: subprocess.Popen[bytes] | None = None
        self.log = (work / "commands.log").open("w", buffering=1)
        self.began = time.monotonic()
        self.packages = {"new": package}
        if old_program:
            self.packages["old"] = package_old_release(old_program, work)

    def __enter__(self) -> "Guest":
        return self

    def __exit__(self, *_: object) -> None:
        self.cut_power()
        self.log.close()

    def note(self, text: str) -> None:
        self.log.write(f"[{time.monotonic() - self.began:.0f} s] {text}\n")

    def write_disks(self) -> None:
        subprocess.run([HERE / "image.sh", self.work, *self.packages.values()], check=True)

    def boot(self) -> None:
        ours, theirs = socket.socketpair()
        command = ["qemu-system-x86_64", "-accel", "tcg", "-cpu", "qemu64,+rdrand", "-smp", "2", "-m", "1024", "-nodefaults",
                   "-nic", "none", "-display", "none", "-no-reboot", "-kernel", "vmlinuz", "-append", " ".join(KERNEL_OPTIONS),
                   "-serial", "file:console.log", "-chardev", f"socket,id=shell,fd={theirs.fileno()}", "-serial", "chardev:shell",
                   "-device", "nvme,serial=guest"]
        for name in DISKS:
            # The host's cache outlives QEMU, so it need not flush.
            command += ["-drive", f"id={name},file={name}.disk,format=raw,if=none,cache=unsafe", "-device", f"nvme-ns,drive={name}"]

        with ours, theirs:
            self.qemu = subprocess.Popen(command, cwd=self.work, stdin=subprocess.DEVNULL, pass_fds=[theirs.fileno()])
            ours.settimeout(LIMIT_S)
            self.line = ours.makefile("rwb")
        self.note("power on")
        if not self.line.readline().endswith(b"ready\n"):
            raise Failure(f"the guest has not booted: see {self.work}/console.log")

    def cut_power(self) -> None:
        """The guest loses all that its kernel has not yet given to a disk. Any thread may call this."""
        if self.qemu is not None:
            self.qemu.kill()
            self.qemu.wait()

    def shut_down(self) -> None:
        assert self.qemu is not None
        self.run("systemd-run --quiet --on-active=1 --timer-property=AccuracySec=1ms systemctl poweroff")
        self.qemu.wait(LIMIT_S)

    def copy_disks(self, from_suffix: str, to_suffix: str) -> None:
        for name in DISKS:
            subprocess.run(["cp", "--sparse=always", f"{name}.{from_suffix}", f"{name}.{to_suffix}"], cwd=self.work, check=True)

    def attempt(self, command: str) -> Answer:
        """Runs it as root, with `set -e`."""
        self.note(f"# {command}")
        try:
            self.line.write(command.encode() + b"\0")
            self.line.flush()
            head = self.line.readline()
            if not head.endswith(b"\n"):
                raise PowerIsOff(command)
            code, size = map(int, head.split())
            output = self.line.read(size)
        except ConnectionError as error:
            raise PowerIsOff(command) from error
        if len(output) < size:
            raise PowerIsOff(command)

        answer = Answer(code, output.decode(errors="replace").replace("\r", ""))
        self.log.write(f"{answer.output}\n(exit code {code})\n")
        return answer

    def run(self, command: str) -> str:
        return output_of(command, self.attempt(command))

    def install(self, release: str) -> None:
        self.run(f"DEBIAN_FRONTEND=noninteractive apt-get -qq -y --reinstall install /packages/{self.packages[release].name}")

    def create_repository(self, name: str) -> str:
        """With the flushes that the manual advises for a host of your own. Returns its address."""
        self.run(f"printf %s {shlex.quote(DEPLOY_KEY_SHELL)} | install /dev/stdin /usr/local/bin/deploy-key-shell")
        User(self, "git").run_unseen(f"git init -q --bare {name}.git; cd {name}.git; git config core.fsync all; "
                                     f"printf %s {shlex.quote(POST_RECEIVE_HOOK)} | install /dev/stdin hooks/post-receive")
        return f"git@localhost:{name}.git"

    def authorize(self, public_key: str, repository: str | None) -> None:
        """With a repository, it is a deploy key. Without, it opens all of them."""
        options = f'restrict,command="deploy-key-shell {repository}.git"' if repository else "restrict"
        User(self, "git").run_unseen(f"echo {shlex.quote(f'{options} {public_key}')} >>.ssh/authorized_keys")


def output_of(command: str, answer: Answer) -> str:
    if answer.code != 0:
        raise Failure(f"`{command}` has exited with {answer.code}:\n{answer.output}")
    return answer.output


@dataclass
class User:
    guest: Guest
    name: str
    machine: str = ""

    def attempt(self, command: str) -> Answer:
        """Logs in over SSH with a terminal, runs the command, and logs out."""
        return self.guest.attempt(self.login(command))

    def run(self, command: str) -> str:
        return output_of(command, self.attempt(command))

    def run_and_agree(self, command: str) -> str:
        """Types "yes" whenever the output ends in a question."""
        agree = "until [ -e /run/ended ]; do sleep 1; if [[ $(</run/said) =~ []?]\\ $ ]]; then echo yes; sleep 2; fi; done"
        listen = f"set +e; {self.login(command)} >/run/said 2>&1; code=$?; touch /run/ended; cat /run/said; exit $code"
        return output_of(command, self.guest.attempt(f"rm -f /run/ended; : >/run/said; ({agree}) | ({listen})"))

    def login(self, command: str) -> str:
        return f"ssh -tt {self.name}@localhost {shlex.quote('export PAGER=cat; ' + command)}"

    def run_unseen(self, command: str) -> str:
        """Runs it in the user's home without a login, which would start the user's service manager."""
        uid = UIDS[self.name]
        return self.guest.run(f"cd /home/{self.name}; HOME=$PWD XDG_RUNTIME_DIR=/run/user/{uid} "
                              f"exec setpriv --reuid {uid} --regid {uid} --clear-groups sh -ec {shlex.quote(command)}")

    def set_up_deploy_key(self, folder: str, repository: str) -> None:
        """As in docs/guides/deploy-key.md. A host accepts a deploy key for only one repository, so each has its own file."""
        key = f"~/.ssh/strata-{repository}"
        public_key = self.run(f"mkdir -p -m 700 ~/.ssh && ssh-keygen -q -t ed25519 -N '' -C {self.machine} -f {key} && cat {key}.pub")
        self.guest.authorize(public_key.strip(), repository)
        self.use_deploy_key(folder, repository)

    def use_deploy_key(self, folder: str, repository: str) -> None:
        self.run_and_agree(f"mkdir -p {folder} && cd {folder} && git init -q && "
                           f'git config core.sshCommand "ssh -i ~/.ssh/strata-{repository} -o IdentitiesOnly=yes -o ControlPath=none" && '
                           f"env -u SSH_AUTH_SOCK git ls-remote git@localhost:{repository}.git")

    def share(self, folder: str, repository: str) -> str:
        """As in the README. Both users have one host name, so each names its machine."""
        return self.run_and_agree(f"cd {folder} && strata share git@localhost:{repository}.git --name {self.machine}")


def two_users(guest: Guest) -> tuple[User, User]:
    return User(guest, "ann", "laptop"), User(guest, "bob", "server")
