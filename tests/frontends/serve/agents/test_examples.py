#!/usr/bin/env python3
"""The workers in examples/.

    STRATA=build/strata tests/frontends/serve/agents/test_examples.py [Examples.TEST]
"""

import os
import subprocess
import sys
import unittest
from pathlib import Path

from agents_case import AgentsCase

from served import until

ROOT = Path(__file__).resolve().parents[4]


class Examples(AgentsCase):
    def check_worker(self, *command):
        """Task 2 was deployed before, and the deployment of task 3 is in doubt."""
        for title in ["api", "web", "db"]:
            self.local("add", title)
        self.workspace.shell("""token=$("$STRATA" op begin --key deploy-2) && "$STRATA" op start deploy-2 --token $token &&
            "$STRATA" op report deploy-2 --token $token""")
        token = str(self.local("op", "begin", "--key", "deploy-3")["token"])
        self.local("op", "start", "deploy-3", "--token", token)
        self.local("op", "renew", "deploy-3", "--token", token, "--term", "1s")
        until(lambda: self.local("op", "show", "deploy-3")["state"] == "in_doubt", "the term has ended")

        env = {"PATH": os.environ["PATH"], "STRATA_SECRET": self.grant("ci"), "STRATA_URL": self.serve().url}

        def work():
            return subprocess.run(command, env=env, text=True, capture_output=True, timeout=120)

        first = work()
        self.assertEqual((first.returncode, first.stdout), (0, "deploying api\n"), first.stderr)
        self.assertEqual([task["state"] for task in self.local("list", "--all")], ["done", "done", "failed"])

        self.local("reopen", "1")
        second = work()
        self.assertEqual((second.returncode, second.stdout), (0, ""), second.stderr)
        self.assertEqual(self.local("show", "1")["state"], "done")

        self.revoke("ci")
        refused = work()
        self.assertEqual(refused.returncode, 1)
        self.assertIn("next: the secret was revoked", refused.stderr)

    def test_python(self):
        self.check_worker(sys.executable, ROOT / "examples/worker.py")

    def test_typescript(self):
        subprocess.run([ROOT / "tests/frontends/serve/node.sh", "compile", ROOT / "examples/worker.mts", self.workspace.home],
                       check=True)
        self.check_worker("node", f"{self.workspace.home}/worker.mjs")


if __name__ == "__main__":
    unittest.main()
