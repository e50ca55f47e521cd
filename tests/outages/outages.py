"""What befalls the machines of a cluster. While a majority is well, it has to go on working."""

import random
import signal
import time
from contextlib import ExitStack
from subprocess import Popen
from typing import Callable

import formation
from cluster_world import ClusterWorld
from machines import Machine, wait_for
from process import CONFLICT, Stuck
from world import World

LOCK_LOST = 110 + CONFLICT
SHIFTS_S = (20, 3600, 40 * 86400, 3650 * 86400)
ABSENCE_S = 70  # after a minute, a machine counts as gone
# Writes its token $1 times, ten times a second.
TICKS = 'for _ in $(seq "$1"); do echo "$STRATA_FENCE" >>"$0"; sleep 0.1; done'

Outage = Callable[[Machine], None]


def start_until(world: World, has_begun: Callable[[], bool], start: Callable[[], Popen[bytes]]) -> Popen[bytes]:
    """A redaction can hold up the ledger for a whole term. Then a lock ends before its command begins."""
    began = time.monotonic()
    holder = start()

    def runs() -> bool:
        nonlocal began, holder
        if holder.poll() is not None and not has_begun():
            was_held_up = world.redaction_held_ledger(began, time.monotonic())
            if holder.returncode != LOCK_LOST or not was_held_up:
                raise Stuck(f"the lock ended with exit {holder.returncode}, before its command began")
            world.journal.count("lock lost in a redaction")
            began = time.monotonic()
            holder = start()
        return has_begun()

    wait_for("the command under the lock begins", runs)
    return holder


class Outages:
    def __init__(self, world: ClusterWorld, seed: float, brief: bool) -> None:
        self.world = world
        self.machines = world.site.machines
        self.network = world.site.network
        self.random = random.Random(seed)
        self.survivor: Machine | None = None  # of a recovery, until the lost members are back
        self.lost_until = ExitStack()
        self.linger_s_max = 1 if brief else 8
        self.kinds: list[Outage] = [self.member_killed, self.service_killed, self.power_cut]
        self.kinds += [self.blackout, self.stop, self.full_disk, self.wrong_clock, self.silent_removal]
        self.kinds.append(self.lost_members_return)
        if self.network.namespaces:
            self.kinds += [self.isolation, self.one_way_cut, self.broken_link, self.new_addresses]
        if self.network.delay_line:
            self.kinds.append(self.delay)
        if not brief:
            self.kinds.append(self.long_absence)

    def lose_majority(self) -> None:
        """Call it between two rounds. A recovery may lose what the survivor lacks, and then it lacks nothing.
        So the checkers excuse no loss. The next outage has to be lost_members_return."""
        self.survivor = self.random.choice(self.machines)
        formation.wait_until_equal(self.machines)
        for machine in self.others(self.survivor):
            self.switch_off(machine, self.lost_until)
        formation.recover(self.survivor)

    def befall(self, outage: Outage) -> None:
        """Afterwards the cluster has to heal by itself. Then nothing excuses a refusal."""
        victim = self.survivor or self.random.choice([formation.leader(self.machines), *self.machines])
        with self.world.undecided:
            self.world.trace(f"OUTAGE {outage.__name__} of {victim.name}")
            outage(victim)
            self.network.heal()
            self.world.trace("OUTAGE ends")
            formation.wait_until_whole(self.machines)
            self.world.trace("OUTAGE is healed")
        self.world.journal.count(outage.__name__)
        self.linger()

    def linger(self) -> None:
        self.world.stop.wait(self.random.uniform(0.5, self.linger_s_max))

    def others(self, victim: Machine) -> list[Machine]:
        return [machine for machine in self.machines if machine is not victim]

    def go_on_without(self, victim: Machine) -> None:
        self.linger()
        for machine in self.others(victim):
            formation.wait_for_ledger(machine)

    def member_killed(self, victim: Machine) -> None:
        wait_for("a member to kill", lambda: victim.signal(signal.SIGKILL, "etcd"))
        self.go_on_without(victim)

    def service_killed(self, victim: Machine) -> None:
        wait_for("a service to kill", lambda: victim.signal(signal.SIGKILL, "strata-serve"))
        try:
            self.go_on_without(victim)
        finally:
            formation.serve(victim)

    def switch_off(self, machine: Machine, until: ExitStack) -> None:
        until.enter_context(self.world.copy_on(machine).off)
        machine.power_off()
        until.callback(formation.serve, machine)
        until.callback(machine.power_on)

    def power_cut(self, victim: Machine) -> None:
        with ExitStack() as until:
            self.switch_off(victim, until)
            self.go_on_without(victim)

    def blackout(self, victim: Machine) -> None:
        """Two or three machines die silently, and come back with a new boot."""
        with ExitStack() as until:
            for machine in self.random.choice([self.machines, self.others(victim)]):
                self.switch_off(machine, until)
            self.linger()

    def stop(self, victim: Machine) -> None:
        """All processes of the machine are paused."""
        victim.freeze()
        try:
            self.go_on_without(victim)
        finally:
            victim.thaw()

    def join_again(self, machines: list[Machine], inviter: Machine) -> None:
        """One member serves all machines now. On a slow computer it has no time left for a join, so the agents pause."""
        with ExitStack() as pause:
            for copy in self.world.copies:
                pause.enter_context(copy.gate.alone())
            for machine in machines:
                formation.join(machine, inviter)
                self.world.copy_on(machine).has_joined_again = True
            formation.wait_until_whole(self.machines)

    def silent_removal(self, victim: Machine) -> None:
        """A person removes the machine before the others have noticed its silence. Later it joins again."""
        remover = self.random.choice(self.others(victim))
        with ExitStack() as until:
            if self.random.random() < 0.5:
                self.switch_off(victim, until)
            else:
                victim.freeze()
                until.callback(victim.thaw)
            formation.remove(victim, remover)
            self.go_on_without(victim)
        wait_for("the machine learns of its removal", lambda: victim.ask("status")["cluster"] is None)
        self.join_again([victim], remover)

    def new_addresses(self, victim: Machine) -> None:
        """After a power cut. Either host names lead to the new addresses, or a person names that of the victim."""
        site = self.world.site
        has_names = self.random.random() < 0.5
        with ExitStack() as until:
            for machine in self.machines:
                self.switch_off(machine, until)
            # Some machines get the address that another one had.
            free = [machine.address for machine in self.machines] + [site.new_address() for _ in range(2)]
            while any(machine.address == address for machine, address in zip(self.machines, free)):
                self.random.shuffle(free)
            for machine, address in zip(self.machines, free):
                machine.address = address
            site.announce({machine.name: machine.address for machine in self.machines if has_names})
        if not has_names:
            for machine in self.others(victim):
                machine.ask("cluster", "start", "--find", victim.address, formation.PATIENT)

    def lost_members_return(self, survivor: Machine) -> None:
        """They are a majority of the old cluster, and their agents start at once."""
        lost = self.others(survivor)
        self.linger()
        self.lost_until.close()
        self.survivor = None

        def have_stopped() -> bool:
            for machine in lost:
                if formation.takes_a_lock(machine):
                    raise Stuck(f"the old cluster still decides on {machine.name}")
            return all(map(formation.knows_of_recovery, lost))

        wait_for("the lost members learn of the recovery", have_stopped)
        self.join_again(lost, survivor)

    def long_absence(self, victim: Machine) -> None:
        """The machine is isolated or off for 70 s, and so counts as gone. Short runs leave this out."""
        with ExitStack() as until:
            if self.network.namespaces and self.random.random() < 0.7:
                self.network.isolate(victim.address)
            else:
                self.switch_off(victim, until)
            self.world.stop.wait(ABSENCE_S)
            self.go_on_without(victim)

    def full_disk(self, victim: Machine) -> None:
        """The disk of the state and of etcd is full."""
        tally = self.world.journal.tally
        before = tally["full disk"]

        def is_met() -> bool:
            victim.disk.fill(0)  # again: commands give room back
            return tally["full disk"] > before

        with self.world.copy_on(victim).full:
            try:
                self.world.wait_for("a command meets the full disk", is_met)
                self.go_on_without(victim)
            finally:
                victim.disk.free()

    def wrong_clock(self, victim: Machine) -> None:
        with self.world.copy_on(victim).misdated:
            victim.set_clock(self.random.choice(SHIFTS_S) * self.random.choice([1, -1]))
            self.go_on_without(victim)
            victim.set_clock(0)

    def isolation(self, victim: Machine) -> None:
        """A command runs there under a lock. It has to end before the next holder's begins."""
        ticks = self.world.home / f"ticks-{next(self.world.journal.numbers)}"
        locked = ["lock", ticks.name, "--ttl=4s", "--wait=30s", "--", "sh", "-c", TICKS, str(ticks)]
        holder = start_until(self.world, ticks.exists, lambda: victim.start(victim.program, *locked, "3000"))
        self.network.isolate(victim.address)
        self.go_on_without(victim)
        heir = self.random.choice(self.others(victim))
        wait_for("the lock passes on", lambda: heir.strata(*locked, "3").status == 0)
        tokens = [int(token) for token in ticks.read_text().split()]
        if tokens != sorted(tokens):
            self.world.journal.fault("two commands ran under one lock", ticks)
        self.network.heal()
        wait_for("the first holder gives up", holder.poll)

    def one_way_cut(self, victim: Machine) -> None:
        """The machine only sends, or only receives."""
        is_deaf = self.random.random() < 0.5
        for other in self.others(victim):
            source, target = (other, victim) if is_deaf else (victim, other)
            self.network.cut(source.address, target.address)
        self.go_on_without(victim)

    def broken_link(self, victim: Machine) -> None:
        """Two machines cannot reach each other."""
        other, between = self.random.sample(self.others(victim), 2)
        self.network.cut(victim.address, other.address)
        self.network.cut(other.address, victim.address)
        self.linger()
        formation.wait_for_ledger(between)

    def delay(self, victim: Machine) -> None:
        self.network.delay(victim.address, self.random.choice([0.02, 0.1, 0.4]))
        self.go_on_without(victim)
