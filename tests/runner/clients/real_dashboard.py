#!/usr/bin/env python3
"""The dashboard in Chromium, with the transcript of a real client and a mock model. tests/runner/clients/clients.sh runs this."""
import os
import subprocess
import unittest
from pathlib import Path

from real_runs import WithClients

READER = Path(__file__).resolve().parents[2] / "frontends/serve/real_transcript.js"


class Dashboard(WithClients):
    def record_attempt(self) -> None:
        self.sh("strata add 'Write the part'")
        run = self.begin(self.claude())
        self.hears(run)
        tree = next(self.home.glob(".local/state/strata/trees/*/1"))
        self.does(run, ("Write", {"file_path": str(tree / "part.txt"), "content": "work\n"}))
        self.does(run, ("Bash", {"command": "sh check.sh"}))
        self.model.moves.put("The **part** is done. <img src=x>")
        self.assertEqual(run.wait(self.patience), 0, self.log.read_text()[-3000:])

    def link(self) -> str:
        """Only a terminal gets the key."""
        server = self.start("strata serve -q --port 0".split(), stdin=subprocess.DEVNULL)
        assert server.stdout
        server.stdout.readline()
        return self.sh("script -qec 'strata serve -q' /dev/null")

    def test_claude_on_the_dashboard(self) -> None:
        self.record_attempt()
        reading = subprocess.run(["node", READER], env=os.environ | {"LINK": self.link()}, text=True,
                                 capture_output=True, timeout=self.patience, check=False)
        self.assertEqual(reading.returncode, 0, reading.stdout + reading.stderr)


if __name__ == "__main__":
    unittest.main()
