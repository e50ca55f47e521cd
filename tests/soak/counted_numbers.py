"""Agents on several replicas take numbers under a plain lock that is named after the counter's file.

Each spells that name at random. Some holders are killed after their write, some are stopped before it until their
lease is over, and some put the file on hold. Nobody reads a warning. Yet no two calls
that exit with 0 may get the same number. The remedies are a sync of the dead holder's machine, and a later holder on
the machine with the hold. After a round, each replica must be able to count on.
"""

import re
from collections import Counter
from pathlib import Path

from caller import TOO_SLOW, Caller
from journal import say
from process import CONFLICT
from world import World

PATH = "locked/number.txt"
CANNOT_WRITE = 9
# The text is made up, and has the form of a secret. The rename keeps a kill from emptying the file.
SCRIPT = f"""
cd "${{TOP:-.}}" && read -r last <{PATH} || exit {CANNOT_WRITE}
[ -z "$STOP" ] || kill -STOP $$
echo $((last + 1)) >../number.new || exit {CANNOT_WRITE}
[ -z "$HOLD" ] || echo "ghp_$(printf 'A1b2%.0s' 1 2 3 4 5 6 7 8 9)" >>../number.new
mv ../number.new {PATH} || exit {CANNOT_WRITE}
echo "number $((last + 1))"
"""
# The command stops itself, and then its wrapper is stopped too. So the watchdog has to end the command.
# The wrapper goes on when the command has become a zombie. A mishap may kill both the wrapper and its watchdog,
# so the script ends its own process group.
RESUME = """
"$@" &
wrapper=$!
until pgrep -P $wrapper -r T >/dev/null || ! grep -qs 'State:.[^Z]' /proc/$wrapper/status; do sleep 0.05; done
kill -STOP $wrapper 2>/dev/null
while pgrep -P $wrapper -r T >/dev/null; do sleep 0.05; done
kill -CONT $wrapper 2>/dev/null
wait $wrapper && echo succeeded
kill -9 0
"""


def spelling(caller: Caller) -> tuple[Path, str]:
    """A directory, and a name for the counter in it."""
    top, folder = caller.tree, (caller.tree / PATH).parent
    link = top.parent / f"link-to-{top.name}"
    if not link.is_symlink():
        link.symlink_to(top)
    names = [(top, PATH), (top, f"./{PATH}"), (top, str(top / PATH)), (top, str(link / PATH))]
    return caller.random.choice([*names, (folder, Path(PATH).name), (folder, f"../{PATH}"), (folder, PATH)])


class CountedNumbers:
    def __init__(self, world: World, lease_s: float) -> None:
        self.world = world
        self.options = [f"--ttl={lease_s * 1000:.0f}ms", f"--wait={lease_s * 250:.0f}ms"]
        self.issued: list[int] = []  # in this round
        self.tally: Counter[str] = Counter()

    def note(self, output: str) -> None:
        self.issued += map(int, re.findall(r"number (\d+)", output))

    def take_turn(self, caller: Caller) -> None:
        way = caller.random.choices(("plain", "held", "killed", "stopped"), weights=(6, 4, 2, 1))[0]
        if way == "killed":
            self.die(caller)
        elif way == "stopped":
            self.stop(caller)
        else:
            self.count(caller, way)

    def lock_words(self, caller: Caller) -> tuple[str, ...]:
        directory, name = spelling(caller)
        return "lock", name, "-C", str(directory), *self.options, "--", "env", f"TOP={caller.tree}"

    def count(self, caller: Caller, way: str) -> None:
        usual = (CONFLICT, CANNOT_WRITE, *TOO_SLOW)
        env = {"HOLD": "yes" if way == "held" else ""}
        call = caller.call(*self.lock_words(caller), "sh", "-c", SCRIPT, usual=usual, env=env)
        if call.ok:
            self.note(call.answer.out)
            self.tally[way] += 1
        elif f"depends on {PATH}" in call.answer.err:
            self.tally["refused"] += 1

    def die(self, caller: Caller) -> None:
        lock = (self.world.strata, "--agent", caller.name, *self.lock_words(caller))
        self.tally["killed"] += "number" in self.world.run(caller.tree, *lock, "sh", "-c", SCRIPT + "kill -9 $PPID").out

    def stop(self, caller: Caller) -> None:
        lock = (self.world.strata, "--agent", caller.name, *self.lock_words(caller))
        answer = self.world.run(caller.tree, "sh", "-c", RESUME, "-", *lock, "STOP=yes", "sh", "-c", SCRIPT)
        self.tally["stopped"] += "was lost" in answer.err
        if "succeeded" in answer.out:  # the end of a machine's pause has resumed it in time
            self.note(answer.out)

    def check(self) -> None:
        """Call it when the actors have ended."""
        world = self.world
        for copy in world.copies:
            counter = copy.root / PATH
            first, *secret = counter.read_text().splitlines()
            if secret:
                counter.write_text(first + "\n")
            world.run(copy.root, world.strata, "status")
        world.exchange()

        for copy in world.copies:
            answer = world.run(copy.root, world.strata, "lock", PATH, "--wait=60s", "--", "sh", "-c", SCRIPT)
            self.note(answer.out)
            if answer.status != 0:
                world.journal.fault("the count does not go on", f"{copy.name}: {answer.err}")
        for number, count in Counter(self.issued).items():
            if count > 1:
                world.journal.fault("a number was issued twice", str(number))

        say(f"numbers under a plain lock: issued {len(self.issued)}, " + ", ".join(f"{what} {n}" for what, n in sorted(self.tally.items())))
        self.issued = []
        self.tally.clear()
