#!/usr/bin/env python3
"""The modules for Python and TypeScript, installed outside the checkout: on a local workspace, and through pinned TLS.

    STRATA=build/strata tests/modules/test_modules.py [CLASS.TEST]
"""
import json
import os
import re
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
sys.path.insert(0, str(ROOT / "tests/actions/remote"))

from remote_world import PATIENCE_S, STRATA, Done, RemoteWorld

SKIPPED = 77
SCRATCH = tempfile.TemporaryDirectory()
INSTALLED = Path(SCRATCH.name)

# Where the worker dies; then how often the effect happens in all, what the next worker finds, and how the task ends.
KILLS = [
    ("next", 1, "new", "done"),
    ("checkpoint", 1, "prepared", "done"),
    ("lock acquire", 1, "prepared", "done"),
    ("op begin", 1, "prepared", "done"),
    ("op start", 0, "prepared", "failed"),
    ("effect", 1, "prepared", "failed"),
    ("op report", 1, "prepared", "done"),
    ("lock release", 1, "prepared", "done"),
    ("done", 1, "", "done"),
]


class World(RemoteWorld):
    def setUp(self) -> None:
        super().setUp()
        (self.home / "strata").symlink_to(HERE / "killing_strata.sh")
        self.program_dir = self.box
        self.program_env = self.env | {"PATH": f"{self.home}:{self.env['PATH']}"}

    def use_server(self) -> None:
        agents = self.data("serve", "--listen", "127.0.0.1:0", "--self-signed")["agents"]
        self.program_dir = self.job_dir
        self.program_env |= {"STRATA_URL": agents["url"], "STRATA_PIN": agents["pin"], "STRATA_SECRET": self.secret}

    def run_program(self, *words: str, status: int = 0, **env: str) -> Done:
        done = subprocess.run(words, cwd=self.program_dir, env=self.program_env | env, capture_output=True,
                              timeout=PATIENCE_S * 2)
        return self.checked(done, status)

    def effects(self, name: str) -> int:
        mark = self.marks / name
        return mark.read_text().count("sent") if mark.exists() else 0

    def shorten_leases(self) -> None:
        """A program has died. Its leases are long, so that a slow machine cannot end them early."""
        for lock in self.data("lock", "list"):
            self.local("lock", "renew", lock["name"], f"--token={lock['token']}", "--ttl=100ms")
        for operation in self.data("op", "list"):
            if operation["alive"]:
                self.local("op", "renew", operation["key"], f"--token={operation['token']}", "--term=1ms")
        for task in self.data("list"):
            if task["state"] == "claimed":
                self.local("renew", str(task["seq"]), "--agent", task["holder"], "--term=1s")
                self.until(lambda: self.data("ready"))


class Python(World):
    program = [sys.executable, f"{INSTALLED}/dist/uses_module.py"]

    def test_operations(self) -> None:
        self.run_program(*self.program, "operations")

    def test_tasks_and_facts(self) -> None:
        self.run_program(*self.program, "tasks_and_facts")

    def test_mistakes_and_surprises(self) -> None:
        self.run_program(*self.program, "surprises")

    def test_a_secret_result_is_returned_but_not_saved(self) -> None:
        self.run_program("sh", "-c", "git init -q && git init -q --bare ../hub && strata sync ../hub --yes")
        self.run_program(*self.program, "secret")
        self.assertEqual(self.data("op", "show", "rotate")["state"], "committed")

    def test_a_short_outage_loses_no_outcome(self) -> None:
        for step in ["op report", "lock release", "done"]:
            task = str(self.data("add", f"outage at {step}")["seq"])
            self.run_program(*self.program, "worker", UNAVAILABLE_AT=step)
            self.assertTrue((self.marks / step).exists())
            self.assertEqual(self.data("show", task)["state"], "done", step)

    def test_all_works_through_a_server_but_not_with_a_wrong_pin(self) -> None:
        self.use_server()
        refused = self.run_program(*self.program, "operations", status=1, STRATA_PIN=f"sha256//{'A' * 43}=")
        self.assertIn(b"STRATA_PIN", refused.stderr)
        self.assertEqual(self.data("op", "list"), [])
        self.test_operations()
        self.test_tasks_and_facts()

    def test_no_kill_repeats_the_effect(self) -> None:
        for step, effects, found, state in KILLS:
            key = step.replace(" ", "-")
            task = str(self.data("add", key)["seq"])
            self.run_program(*self.program, "worker", status=-signal.SIGKILL, KILL_AT=step)
            self.until((self.marks / "killed").exists)
            (self.marks / "killed").unlink()
            self.shorten_leases()

            said = self.run_program(*self.program, "worker").stdout.decode().strip()
            self.assertEqual((self.effects(key), said, self.data("show", task)["state"]), (effects, found, state), step)
            self.assertEqual(self.data("op", "show", key)["state"], "committed" if state == "done" else "in_doubt", step)

    def test_no_kill_repeats_the_effect_through_a_server(self) -> None:
        self.use_server()
        self.test_no_kill_repeats_the_effect()

    def start_holder(self, **env: str) -> "subprocess.Popen[bytes]":
        self.local("add", "slow")
        holder = subprocess.Popen([*self.program, "await_loss"], cwd=self.program_dir, env=self.program_env | env)
        self.enterContext(self.ending(holder))
        return holder

    def test_it_renews_each_lease_and_learns_of_a_loss(self) -> None:
        def renewed() -> set[str]:
            return {entry["key"] for entry in self.data("log", "--ops")["commands"] if "renew" in entry["command"]}

        holder = self.start_holder(LOSS="bob")
        self.until(lambda: renewed() == {"#1", "db", "slow"})
        self.local("claim", "1", "--take-over", "--agent", "bob")
        self.assertEqual(holder.wait(PATIENCE_S), 0)
        self.assertEqual(self.data("show", "1")["holder"], "bob")

    def test_a_lease_is_lost_if_the_machine_sleeps(self) -> None:
        self.local("add", "slow")
        self.run_program(*self.program, "sleeps")
        self.assertEqual(self.data("show", "1")["state"], "ready")

    def test_a_lease_is_lost_if_the_server_stays_away(self) -> None:
        self.use_server()
        holder = self.start_holder(LOSS="not renewed in time", STRATA_RETRY_FOR="2s")
        self.until((self.marks / "slow").exists)
        self.kill_server()
        (self.marks / "hurry").touch()
        self.assertEqual(holder.wait(PATIENCE_S), 0)


class TypeScript(Python):
    program = ["node", f"{INSTALLED}/dist/uses_module.mjs"]

    def test_a_tool_of_langgraph(self) -> None:
        graph = ["node", f"{INSTALLED}/dist/langgraph_tool.mjs"]
        first, second = json.loads(self.run_program(*graph, "7").stdout)
        self.assertIn("receipt", first)
        self.assertEqual([second, *json.loads(self.run_program(*graph, "7").stdout)], [first] * 3)

        self.run_program(*graph, "8", status=-signal.SIGKILL, KILL_AT="effect")
        self.shorten_leases()
        self.assertIn(b"invoice-8 may have happened", self.run_program(*graph, "8").stdout)
        self.assertEqual((self.effects("7"), self.effects("8")), (1, 1))


class Guide(World):
    """Its programs use the modules that were installed from the checkout."""

    def save_example(self, language: str, name: str, index: int = 0) -> str:
        blocks = re.findall(rf"^```{language}\n(.*?)^```$", (ROOT / "docs/guides/programs.md").read_text(), re.M | re.S)
        path = INSTALLED / "checkout" / name
        path.write_text(blocks[index])
        return str(path)

    def assert_sends_once(self, *program: str) -> None:
        self.assertEqual(self.run_program(*program).stdout, b"sending\nreceipt 42\n")
        self.assertEqual(self.run_program(*program).stdout, b"receipt 42\n")

    def test_python(self) -> None:
        self.assert_sends_once(sys.executable, self.save_example("python", "invoice.py"))
        self.assertTrue((INSTALLED / "checkout/strata/py.typed").exists())

    def test_python_checks_its_lease(self) -> None:
        program = self.save_example("python", "books.py", index=1)
        self.assertEqual(self.run_program(sys.executable, program).stdout, b"booking 7\nbooking 8\n")

    def test_typescript(self) -> None:
        self.assert_sends_once("node", self.save_example("ts", "invoice.mts"))

    def test_c(self) -> None:
        build = 'cc -Wall -Wextra -Werror ${SANITIZE:+-fsanitize=$SANITIZE} "$0" $(pkg-config --cflags --libs strata)'
        self.run_program("sh", "-c", build, self.save_example("c", "invoice.c"), SANITIZE=os.getenv("STRATA_SANITIZE", ""),
                         PKG_CONFIG_PATH=str(Path(STRATA).with_name("meson-uninstalled")))
        self.assert_sends_once("./a.out")


if __name__ == "__main__":
    with SCRATCH:
        code = subprocess.run([HERE / "install.sh", INSTALLED], timeout=600).returncode
        if code != 0:
            sys.exit(SKIPPED if code == SKIPPED and not os.getenv("STRATA_MUST_INSTALL") else 1)
        unittest.main()
