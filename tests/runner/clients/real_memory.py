#!/usr/bin/env python3
"""What one machine's agent learns is in the other's prompt: two real Gateways of OpenClaw.

tests/runner/clients/clients.sh runs this.
"""
import json
import subprocess
import unittest

from real_homes import words_in
from real_openclaw import Channel, Machine, two_machines
from session_world import Process


class Agent:
    """The agent main of a Gateway. Each turn has a new session, so no prompt has the history of another."""

    def __init__(self, machine: Machine) -> None:
        self.m, self.turns = machine, 0
        self.turn: Process

    def begins(self, kind: str = "direct") -> str:
        """Returns the whole request of a new turn."""
        self.turns += 1
        key = f"agent:main:telegram:{kind}:{self.turns}"
        self.turn = self.m.start(["openclaw", "agent", "--agent", "main", "--session-key", key, "--message", "go",
                                  "--timeout", "900"], stdin=subprocess.DEVNULL, stderr=subprocess.STDOUT)
        self.m.eventually(lambda: not self.m.model.requests.empty() or self.turn.poll() is not None)
        if self.m.model.requests.empty():
            self.m.fail(self.turn.communicate()[0] + self.m.log.read_text()[-2000:])
        return json.dumps(self.m.model.requests.get())

    def learns(self, line: str) -> None:
        self.m.uses("write", path="MEMORY.md", content=f"{self.m.text_of('MEMORY.md')}- {line}\n")

    def ends(self) -> None:
        self.m.model.moves.put(None)
        self.turn.communicate()


class OpenClaw(unittest.TestCase):
    def test_both_edit_their_memory(self) -> None:
        channel = Channel()
        self.addCleanup(channel.server_close)
        self.addCleanup(channel.shutdown)
        box, pi = (Agent(m) for m in two_machines(self, channel))
        for agent in box, pi:
            agent.m.sh("systemctl --user stop")

        def exchange() -> None:
            for agent in box, pi, box:
                agent.m.sh("strata sync")

        for expected, new in (set(), "1"), ({"box1", "pi1"}, "2"):
            # Records also travel with the ledger. So both turns begin before either learns anything.
            for agent in box, pi:
                self.assertEqual(words_in(agent.begins()), expected)
            for agent, name in (box, "box"), (pi, "pi"):
                agent.learns(f"zebra-{name}{new}")
                agent.ends()
            exchange()

        everything = {"box1", "box2", "pi1", "pi2"}
        self.assertEqual(words_in(pi.begins("group")), set())
        pi.ends()

        # A write that OpenClaw has not seen makes it distrust the file at the next one.
        self.assertEqual(words_in(box.begins()), everything)
        box.m.sh("echo '- by hand' >>MEMORY.md")
        box.learns("zebra-poison")
        box.ends()
        exchange()
        self.assertIn("marked MEMORY.md as untrusted", box.m.sh("strata doctor"))
        self.assertEqual(words_in(pi.begins()), everything)
        pi.ends()

        # The guide's way back.
        self.assertEqual(words_in(box.begins()), {"pi1", "pi2"})
        box.m.uses("apply_patch", input="*** Begin Patch\n*** Delete File: MEMORY.md\n*** End Patch")
        box.learns("zebra-reviewed")
        box.ends()
        exchange()
        self.assertEqual(words_in(pi.begins()), {"reviewed", "pi1", "pi2"})
        pi.ends()
        self.assertNotIn("untrusted", box.m.sh("strata doctor"))


if __name__ == "__main__":
    unittest.main()
