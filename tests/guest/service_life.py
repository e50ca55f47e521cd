#!/usr/bin/env -S python3 -B
"""The life of the sync service under a real systemd, from `apt install` to `apt remove`, and an upgrade.

Ann and bob log in over SSH, and follow the README and the guides. Each step builds on the ones before it.
After a wrong answer, the test goes on, so one run shows all of them. It stops if a command fails, or an edit does not arrive.
"""
import argparse
import itertools
import json
import re
import sys
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from guest import OLD_VERSION, Failure, Guest, User, comes_true, two_users, wait_until

PROGRAM = "/usr/bin/strata"
PROMISE = "It now syncs in the background"
DASHBOARD = "http://127.0.0.1:7420"
READ_KEY_SIZE = 32
UNITS = ".config/systemd/user"
LOGOUT_DELAY_S = 10  # logind's UserStopDelaySec
OLD_PROGRAM_WARNING = r"service.*(old|another|replaced|earlier)"
REPORT_OF_A_SYNC = r"origin: (sent|nothing new)|  (sent|received) files"
LOGOUT_WARNING = r"(?s)log(s|ged)? ?out.*enable-linger"


@dataclass
class Service:
    """Looks at the unit of a folder, without a login."""

    user: User
    folder: str

    def __post_init__(self) -> None:
        files = self.user.run_unseen(f'grep -lF "$HOME/{self.folder}" {UNITS}/strata-sync-*.service').split()
        if len(files) != 1:
            raise Failure(f"{self.folder} has several units: {files}")
        self.unit = Path(files[0]).name

    def systemctl(self, command: str) -> str:
        return self.user.run_unseen(f"systemctl --user {command} {self.unit}")

    def pid(self) -> int:
        return int(self.systemctl("show -P MainPID"))

    def program(self) -> str:
        """Linux adds " (deleted)" once the file is replaced."""
        return self.user.guest.attempt(f"readlink /proc/{self.pid()}/exe").output

    def is_at_rest(self) -> bool:
        """While a unit waits for its restart, it is "activating"."""
        return self.systemctl("show -P ActiveState") in ("inactive", "failed")

    def journal(self, options: str = "") -> str:
        self.user.guest.run("journalctl --sync")
        return self.user.run_unseen(f"journalctl --user -q -b -o cat -u {self.unit} {options}")


class Story:
    def __init__(self, guest: Guest) -> None:
        self.guest = guest
        self.ann, self.bob = self.users = two_users(guest)
        self.numbers = itertools.count(1)
        self.faults: list[str] = []

    # --- assertions

    def expect(self, is_true: object, claim: str, evidence: object = "") -> None:
        if not is_true:
            self.faults.append(claim)
            print(f"    WRONG: expected that {claim}\n{evidence}", flush=True)

    def expect_match(self, output: str, pattern: str) -> None:
        self.expect(re.search(pattern, output), f"the output has /{pattern}/", output)

    def expect_no_match(self, output: str, pattern: str) -> None:
        self.expect(not re.search(pattern, output), f"the output lacks /{pattern}/", output)

    def await_text(self, user: User, path: str, text: str) -> None:
        wait_until(f"{user.name}'s {path} has '{text}'", lambda: text in self.guest.attempt(f"cat /home/{user.name}/{path}").output)

    def expect_edits_travel(self, path: str) -> None:
        """Both users append a line, and nobody logs in or runs Strata."""
        lines = [f"- Line {next(self.numbers)} is from {user.name}." for user in self.users]
        for user, line in zip(self.users, lines):
            user.run_unseen(f"echo '{line}' >>{path}")
        for user, line in itertools.product(self.users, lines):
            self.await_text(user, path, line)

    def expect_working_service(self, user: User, folder: str, said: str, command: str = "strata share") -> None:
        """`share` waits only seconds for the service's first round. So on a slow host, only a later call can promise it."""
        service = Service(user, folder)
        pid = service.pid()
        self.expect(service.program() == PROGRAM, "the service runs the installed program after share", said)
        has_promised = PROMISE in said or comes_true(lambda: PROMISE in user.run_and_agree(f"cd {folder} && {command}"))
        self.expect(has_promised, f"share says '{PROMISE}'", said)
        self.expect(service.pid() == pid, "share leaves a working service alone", service.journal())

    def expect_no_restarts(self, service: Service) -> None:
        service.user.run_unseen(f"systemctl --user restart {service.unit} || true")  # as the next boot does
        self.expect(comes_true(service.is_at_rest), "the unit comes to rest", service.journal())

    # --- steps

    def install(self) -> None:
        self.guest.write_disks()
        self.guest.boot()
        self.expect(self.guest.run("ls /sys/class/net") == "lo", "the guest has no network card")
        self.guest.install("new")
        version = self.guest.run("dpkg-query -W -f '${Version}' strata")
        self.expect_match(self.ann.run("strata --version"), f"strata {re.escape(version)}")

    def share_a_folder(self) -> None:
        self.guest.create_repository("notes")
        self.ann.run("mkdir notes && echo '- The dentist is on Monday at 9.' >notes/MEMORY.md")
        for user in self.users:
            user.set_up_deploy_key("notes", "notes")
            self.expect_working_service(user, "notes", user.share("notes", "notes"))
        self.await_text(self.bob, "notes/MEMORY.md", "Monday")

    def merge_edits_of_one_note(self) -> None:
        self.ann.run("sed -i s/Monday/Tuesday/ notes/MEMORY.md")
        self.bob.run("echo '- The plants need water.' >>notes/MEMORY.md")
        for user in self.users:
            self.await_text(user, "notes/MEMORY.md", "- The dentist is on Tuesday at 9.\n- The plants need water.")
        self.expect_no_match(self.ann.run("strata -C notes status"), f"{LOGOUT_WARNING}|{OLD_PROGRAM_WARNING}")
        self.ann.run("strata -C notes doctor")

    def read_machines(self) -> None:
        """As the dashboard's view Machines does. A unit of its own keeps the server alive between the logins."""
        self.ann.run("systemd-run --user --unit dashboard strata -C $HOME/notes serve")
        wait_until("the dashboard answers", lambda: self.guest.attempt(f"curl -sf {DASHBOARD}/metrics").code == 0)
        key = self.ann.run("strata -C notes serve -q").split("key=")[1][:READ_KEY_SIZE]

        def machines() -> Any:
            answer = self.guest.run(f"curl -sf -H 'Authorization: Bearer {key}' {DASHBOARD}/api/status")
            return json.loads(answer)["data"]["replica_states"]

        def own_service_is(running: bool) -> bool:
            own = machines()[0]
            return bool(own["service"] == running and own.get("service_stopped", False) != running)

        self.expect(own_service_is(True), "Machines shows the running service", machines())
        self.expect(comes_true(lambda: "heartbeat_at" in machines()[1]), "Machines has bob's heartbeat", machines())

        service = Service(self.ann, "notes")
        service.systemctl("stop")
        self.expect(own_service_is(False), "Machines shows that the service has stopped", machines())
        service.systemctl("start")
        self.expect(comes_true(lambda: own_service_is(True)), "Machines shows the service again", machines())
        self.ann.run("systemctl --user stop dashboard")

    def log_out(self) -> None:
        services = [Service(user, "notes") for user in self.users]
        pids = [service.pid() for service in services]
        # The session of `share` stays "closing" while the service uses its SSH connection. It would keep the service alive.
        self.stop_sshd()
        self.guest.run("systemctl start ssh")
        wait_until("all sessions have ended", lambda: self.sessions() == "")
        time.sleep(LOGOUT_DELAY_S)
        self.expect_edits_travel("notes/MEMORY.md")
        self.expect([service.pid() for service in services] == pids, "the services outlive the sessions")

    def sessions(self) -> str:
        return self.guest.run("loginctl list-sessions --no-legend")

    def lose_the_host_for_a_while(self) -> None:
        service, other = Service(self.ann, "notes"), Service(self.bob, "notes")
        other.systemctl("stop")  # so each refused connection is Ann's
        before = service.journal("-t strata").splitlines()

        self.stop_sshd()
        for _ in range(3):
            self.await_refused_connection()
        lines = service.journal("-t strata").splitlines()[len(before):]
        complaints = [line for line in lines if not re.match(REPORT_OF_A_SYNC, line)]
        self.expect(len(complaints) == 1, "an outage gives one line in the journal", service.journal())

        self.guest.run("systemctl start ssh")
        other.systemctl("start")
        self.expect_edits_travel("notes/MEMORY.md")
        self.expect_match(self.ann.run("journalctl --user -t strata"), r"strata\[\d+\]: .*origin: syncing again")

    def stop_sshd(self) -> None:
        """Also ends the open connections to the Git host."""
        self.guest.run("systemctl kill ssh; systemctl stop ssh")

    def await_refused_connection(self) -> None:
        def refused() -> str:
            return self.guest.run("awk '/^Tcp: [0-9]/ { print $8 }' /proc/net/snmp")  # AttemptFails

        before = refused()
        wait_until("the service retries", lambda: refused() != before)
        time.sleep(4)  # one retry may connect several times

    def change_the_host_key(self) -> None:
        key = "/etc/ssh/ssh_host_ed25519_key"
        self.stop_sshd()
        self.guest.run(f"rm {key}*; ssh-keygen -q -t ed25519 -N '' -f {key}; systemctl start ssh")
        fingerprint = self.guest.run(f"ssh-keygen -l -f {key}").split()[1]

        def pending() -> str:
            return self.ann.attempt("strata -C notes pending").output

        warning = "REMOTE HOST IDENTIFICATION HAS CHANGED"
        self.expect(comes_true(lambda: warning in pending()), "a pending item has SSH's warning", pending())
        self.expect_match(pending(), re.escape(fingerprint))

        for user in self.users:
            user.run_and_agree("ssh-keygen -R localhost && git -C notes ls-remote origin HEAD")
        self.expect_edits_travel("notes/MEMORY.md")
        self.expect(comes_true(lambda: warning not in pending()), "the pending item ends with the next sync", pending())

    def keep_the_deploy_key_off_own_connections(self) -> None:
        shop = self.guest.create_repository("shop")
        self.expect_match(self.ann.attempt(f"git -C notes ls-remote {shop}").output, "Repository not found")
        own_key = self.ann.run("ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519 && cat .ssh/id_ed25519.pub")
        self.guest.authorize(own_key.strip(), None)

        self.ann.run(r"printf '%s\n' 'ControlMaster auto' 'ControlPath ~/.ssh/own-%h' 'ControlPersist 1h' >.ssh/config")
        self.expect_no_match(self.ann.run("git -C notes ls-remote && strata -C notes sync && ls .ssh"), "own-localhost")

        # Without the guide's ControlPath=none, Strata has to avoid her connection by itself.
        self.ann.run("git -C notes config core.sshCommand 'ssh -i ~/.ssh/strata-notes -o IdentitiesOnly=yes'")
        self.stop_sshd()  # so Strata has to connect again
        self.guest.run("systemctl start ssh")
        self.expect_edits_travel("notes/MEMORY.md")
        self.expect_no_match(self.ann.run("strata -C notes sync && ls .ssh"), "own-localhost")

        answer = self.ann.attempt(f"git ls-remote {shop} && ssh -O exit git@localhost")
        self.expect(answer.code == 0, "Ann's own Git opens her connection, and reaches her other repository", answer.output)
        self.ann.run("rm .ssh/config")

    def share_the_clients(self) -> None:
        address = self.guest.create_repository("memory")
        self.ann.run("mkdir -p .claude/skills/ship .codex && echo 'Be brief.' >.claude/CLAUDE.md && "
                     "echo 'Run make ship.' >.claude/skills/ship/SKILL.md && echo 'Run the tests first.' >.codex/AGENTS.md && "
                     "echo '{}' | tee .claude/.credentials.json .claude/history.jsonl .codex/auth.json")
        self.bob.run("mkdir .claude .codex")
        for user in self.users:
            user.set_up_deploy_key(".claude", "memory")
            said = user.run_and_agree(f"strata share --clients {address} --name {user.machine}")
            self.expect_working_service(user, ".claude", said, "strata share --clients")

        self.await_text(self.bob, ".claude/CLAUDE.md", "Be brief.")
        self.await_text(self.bob, ".claude/skills/ship/SKILL.md", "Run make ship.")
        self.expect_edits_travel(".codex/AGENTS.md")
        self.expect_no_match(self.bob.run("ls -A .claude .codex"), r"credentials|history\.jsonl|auth\.json")

    def reboot(self) -> None:
        self.guest.shut_down()
        self.guest.boot()
        self.expect_edits_travel("notes/MEMORY.md")
        self.expect_edits_travel(".claude/CLAUDE.md")
        self.expect(self.sessions() == "", "nobody has logged in", self.sessions())

    def turn_lingering_off_and_on(self) -> None:
        self.expect_match(self.bob.run("loginctl disable-linger && strata -C notes status"), LOGOUT_WARNING)
        wait_until("bob's services stop, as the warning says", lambda: self.guest.attempt("pgrep -u bob -x strata").code != 0)
        self.expect_no_match(self.bob.run("loginctl enable-linger && strata -C notes status"), LOGOUT_WARNING)
        self.expect_edits_travel("notes/MEMORY.md")

    def replace_the_program(self) -> None:
        services = [Service(user, folder) for user in self.users for folder in ("notes", ".claude")]
        pids = [service.pid() for service in services]
        inode = self.guest.run(f"stat -c %i {PROGRAM}")
        self.guest.install("new")
        self.expect(self.guest.run(f"stat -c %i {PROGRAM}") != inode, "apt replaces the program")

        is_renewed = comes_true(lambda: all(service.program() == PROGRAM for service in services))
        self.expect(is_renewed, "each service executes the new program", [service.program() for service in services])
        self.expect_edits_travel("notes/MEMORY.md")
        self.expect([service.pid() for service in services] == pids, "each service keeps its process", services[0].journal())

    def share_while_the_service_cannot_sync(self) -> None:
        """Only the unit has this setting, so the sync that `share` tries itself succeeds."""
        service = Service(self.bob, "notes")
        settings = f"{UNITS}/{service.unit}.d"
        self.bob.run(f"strata -C notes sync --no-unit && mkdir {settings} && "
                     rf"printf '[Service]\nEnvironment=GIT_SSH_COMMAND=false\n' >{settings}/broken.conf")
        self.expect_no_match(self.bob.run_and_agree("cd notes && strata share"), PROMISE)

        self.bob.run(f"rm -r {settings} && systemctl --user daemon-reload && systemctl --user restart {service.unit}")
        self.expect_edits_travel("notes/MEMORY.md")

    def start_over(self) -> None:
        pid = Service(self.bob, "notes").pid()
        self.bob.run("rm -rf notes && mkdir notes")
        self.bob.use_deploy_key("notes", "notes")
        self.bob.machine = "server-2"  # the deleted replica keeps its name
        self.expect_working_service(self.bob, "notes", self.bob.share("notes", "notes"))
        self.expect(Service(self.bob, "notes").pid() != pid, "the service of the deleted folder has ended")
        self.await_text(self.bob, "notes/MEMORY.md", "Tuesday")
        self.expect_edits_travel("notes/MEMORY.md")

    def replace_the_state(self) -> None:
        service = Service(self.bob, "notes")
        pid, before = service.pid(), service.journal()
        self.bob.run("cd notes/.git && cp -a strata copy && mv strata earlier && mv copy strata")
        self.expect(comes_true(lambda: service.pid() != pid), "the service ends", service.journal())
        self.expect_match(service.journal().removeprefix(before), r"Main process exited, code=exited, status=[1-9]")

    def delete_the_folder(self) -> None:
        service = Service(self.bob, "notes")
        service.systemctl("restart")
        self.bob.run("mv notes deleted && rm -rf deleted")
        self.expect(comes_true(service.is_at_rest), "the service ends for good", service.journal())
        self.expect_no_restarts(service)
        self.expect_match(self.bob.attempt("strata -C .claude doctor").output, service.unit.removesuffix(".service"))

    def uninstall(self) -> None:
        """Ann follows the guide. Bob forgets to, and leaves a unit without a program."""
        checksums = "md5sum notes/MEMORY.md .claude/CLAUDE.md .codex/AGENTS.md"
        before = self.ann.run(checksums)
        for folder in ("notes", ".claude"):
            self.ann.run(f"cd {folder} && strata uninit --yes --clean && strata sync")
        self.expect_no_match(self.ann.run(f"find {UNITS}; systemctl --user list-units --all --plain"), "strata")
        self.expect_no_match(self.ann.attempt("cat .claude/settings.json").output, "strata")
        self.expect(comes_true(lambda: self.guest.attempt("pgrep -u ann -x strata").code != 0), "no process of Ann's remains")

        self.guest.run("apt-get -qq -y remove strata")
        self.expect_no_match(self.guest.run("find /usr -name '*strata*'"), "strata")
        self.expect(self.ann.run(checksums) == before, "Ann keeps her files")
        self.expect_no_restarts(Service(self.bob, ".claude"))

    def upgrade_from_the_old_release(self) -> None:
        self.guest.install("old")
        self.expect_match(self.ann.run("strata --version && mkdir work && echo '# Plans' >work/PLANS.md"), re.escape(OLD_VERSION))
        self.guest.create_repository("work")
        for user in self.users:
            user.set_up_deploy_key("work", "work")
            user.share("work", "work")
        self.expect_edits_travel("work/PLANS.md")

        self.guest.install("new")
        services = [Service(user, "work") for user in self.users]
        is_renewed = comes_true(lambda: all(service.program() == PROGRAM for service in services))
        self.expect(is_renewed, "each service executes the new program", [service.program() for service in services])
        self.expect_edits_travel("work/PLANS.md")
        for user in self.users:
            self.expect_no_match(user.run("strata -C work status"), OLD_PROGRAM_WARNING)


STEPS = [
    Story.install,
    Story.share_a_folder,
    Story.merge_edits_of_one_note,
    Story.read_machines,
    Story.log_out,
    Story.lose_the_host_for_a_while,
    Story.change_the_host_key,
    Story.keep_the_deploy_key_off_own_connections,
    Story.share_the_clients,
    Story.reboot,
    Story.turn_lingering_off_and_on,
    Story.replace_the_program,
    Story.share_while_the_service_cannot_sync,
    Story.start_over,
    Story.replace_the_state,
    Story.delete_the_folder,
    Story.uninstall,
    Story.upgrade_from_the_old_release,
]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("work", type=Path, help="a directory for the disks and the logs")
    parser.add_argument("package", type=Path, help="the Debian package of strata")
    parser.add_argument("old_program", type=Path, help=f"the program of {OLD_VERSION}")
    args = parser.parse_args()

    with Guest(args.work, args.package, args.old_program) as guest:
        story = Story(guest)
        try:
            for step in STEPS:
                title = step.__name__.replace("_", " ")
                print(title, flush=True)
                guest.note(f"=== {title}")
                step(story)
        except Failure as failure:
            story.expect(False, "the step ends", failure)
            guest.attempt("journalctl -n 200")

    print(f"FAILED: {len(story.faults)} wrong; see {guest.log.name}" if story.faults else f"passed: {len(STEPS)} steps")
    return int(bool(story.faults))


if __name__ == "__main__":
    sys.exit(main())
