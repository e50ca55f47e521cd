"""The soak's world as a cluster: each copy is on a test machine, and each may use the ledger."""

from pathlib import Path

import formation
import locked_files
from machines import Machine, Site
from process import TIMEOUT, UNAVAILABLE, UNKNOWN, Door
from world import FILES, HEADING, Copy, World

REDACTION_SPREAD_S = 10  # the other machines rewrite their ledgers after the command has ended


class ClusterWorld(World):
    undecided_statuses = (TIMEOUT, UNAVAILABLE, UNKNOWN)
    has_late_entries = True

    def __init__(self, site: Site) -> None:
        super().__init__(site.home, Path(site.program), [machine.disk for machine in site.machines])
        self.site = site
        self.began = site.began
        for copy in self.copies:
            copy.state = copy.root / ".strata"
            del copy.agents[1:]  # the clients of the history work too

    def copy_on(self, machine: Machine) -> Copy:
        return self.copies[self.site.machines.index(machine)]

    def decides(self, copy: Copy) -> bool:
        return True

    def redaction_held_ledger(self, began: float, ended: float) -> bool:
        return self.redactions.longest_within(began - REDACTION_SPREAD_S, ended) > 0

    def place_of(self, cwd: Path) -> tuple[dict[str, str], Door]:
        for machine in self.site.machines:
            if machine.root == cwd:
                return machine.env, machine.door
        return super().place_of(cwd)

    def exchange(self) -> None:
        formation.wait_until_equal(self.site.machines)

    def make(self, with_locked_files: bool = False) -> None:
        first, *others = self.site.machines
        self.effects_file.touch()
        for name in FILES:
            (first.root / name).write_text(HEADING + "\n")
        tracked = list(FILES)
        if with_locked_files:
            locked_files.create(self.copy_on(first))
            tracked += locked_files.PATHS

        first.ask("init", "--name", first.name)
        first.ask("track", *tracked)
        formation.form(self.site.machines)
        self.exchange()
        for machine in others:
            machine.ask("track", *tracked)
