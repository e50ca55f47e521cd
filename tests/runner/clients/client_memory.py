#!/usr/bin/env python3
"""The clients' memories on two machines, with stand-ins for the clients. real_memory.py has the real ones."""
import hashlib
import json
import shlex
import shutil
import sqlite3
import unittest
from contextlib import closing
from pathlib import Path

from session_world import Json, World

STAND_IN = Path(__file__).resolve().with_name("stand_in_gateway.mjs")
RECIPES = Path(__file__).resolve().parents[3] / "docs/guides/client-memory.md"
NOTE = "memory/2026-01-05.md"


def sha(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


def follow_recipe(m: World, heading: str, hub: Path) -> None:
    """The test syncs by itself, so it leaves the service out."""
    section = RECIPES.read_text().partition(f"## {heading}\n")[2]
    commands = section.partition("```sh\n")[2].partition("```")[0]
    (m.bin / "systemctl").symlink_to("/bin/false")
    script = "set -e\n" + commands.replace("URL", f"{hub} --yes")
    m.sh(f"git init -q --bare {hub} && script -qec {shlex.quote(script)} /dev/null")


class Machine(World):
    def __init__(self, test: unittest.TestCase, name: str, hub: Path | None = None, track: str = "./") -> None:
        super().__init__()
        test.addCleanup(self.doCleanups)
        self.setUp()
        self.tree = self.home / ".openclaw/workspace"
        (self.tree / "memory").mkdir(parents=True)
        self.seen_as = str(self.tree)  # in a container, OpenClaw sees another path
        self.database = self.home / ".openclaw/state/openclaw.sqlite"
        self.database.parent.mkdir()
        self.sql("create table plugin_state_entries (plugin_id, namespace, entry_key primary key, value_json)")

        self.hub = hub or self.root / "hub"
        self.sh(f"git init -q --bare {self.hub} && git init -q . && git remote add origin {self.hub}")
        self.sh(f"strata init --name {name} && strata track {track} && strata sync origin --yes")

    def sql(self, statement: str, *values: str) -> list[tuple[str, ...]]:
        with closing(sqlite3.connect(self.database, isolation_level=None)) as database:
            return database.execute(statement, values).fetchall()

    def marks(self) -> Json:
        return {key: json.loads(value) for key, value in self.sql("select entry_key, value_json from plugin_state_entries")}

    def text_of(self, file: str) -> str:
        return (self.tree / file).read_text() if (self.tree / file).exists() else ""

    def saves(self, file: str, text: str, from_web: bool = False, folder: Path | None = None) -> str:
        """Writes as a file tool of OpenClaw does, and returns the mark."""
        key = f"{sha(str(folder or self.seen_as))}:{sha(file)}"
        earlier = self.marks().get(key)
        is_clean = not earlier or (earlier["originClass"], earlier["fileHash"]) == ("agent", sha(self.text_of(file)))
        origin = "agent" if is_clean and not from_web else "untrusted"
        self.sql("replace into plugin_state_entries values ('core:memory-artifact-provenance', 'workspace-files', ?, ?)",
                 key, json.dumps({"relativePath": file, "fileHash": sha(text), "originClass": origin}))
        if not folder:
            (self.tree / file).write_text(text)
        return origin

    def learns(self, line: str, file: str = "MEMORY.md", from_web: bool = False) -> str:
        return self.saves(file, f"{self.text_of(file)}- {line}\n", from_web)

    def gets(self, file: str = "MEMORY.md") -> list[str]:
        """The items that the plugin has for a prompt."""
        given = json.dumps({"cwd": str(self.tree), "session_id": "main/1"})
        answer = json.loads(self.sh(f"echo '{given}' | strata hook session-start --client openclaw"))
        return [line[2:] for line in answer.get("memory", {}).get(file, "").splitlines() if line.startswith("- ")]

    def sent(self) -> str:
        return self.sh("strata log --limit 0 --json")


class Memory(unittest.TestCase):
    def two_machines(self, track: str = "./") -> None:
        self.box = Machine(self, "box", track=track)
        self.pi = Machine(self, "pi", self.box.hub, track)

    def exchange(self) -> None:
        for machine in self.box, self.pi, self.box:
            self.assertEqual(machine.sh("strata sync -q 2>&1"), "")

    def test_each_gets_what_the_other_learns_and_keeps_its_trust(self) -> None:
        self.two_machines()
        for count in "one", "two":
            for machine, name in (self.box, "box"), (self.pi, "pi"):
                self.assertEqual(machine.learns(f"{name} {count}"), "agent")
            marks = self.box.marks()
            self.exchange()
            self.assertEqual(self.box.marks(), marks)
        self.assertEqual((self.box.gets(), self.pi.gets()), (["pi one", "pi two"], ["box one", "box two"]))
        self.assertEqual(self.box.text_of("strata-memory/pi/MEMORY.md"), self.pi.text_of("MEMORY.md"))

        self.pi.saves("MEMORY.md", "- pi two\n- box one\n")
        self.pi.learns("likes tea", "USER.md")
        self.exchange()
        self.assertEqual((self.box.gets(), self.box.gets("USER.md")), (["pi two"], ["likes tea"]))
        self.assertIn("in order", self.box.sh("strata doctor"))
        self.assertEqual(self.box.data("pending")["cases"], [])

        self.assertIn("its own file tools", self.pi.sh("strata append MEMORY.md more 2>&1"))
        self.assertTrue(self.pi.text_of("MEMORY.md").endswith("more\n"))
        self.pi.sh("rm MEMORY.md")
        self.exchange()
        self.assertEqual((self.box.gets(), self.box.learns("box three")), ([], "agent"))

    def test_a_file_that_is_tracked_by_name(self) -> None:
        self.two_machines("memory/")
        for machine, name in (self.box, "box"), (self.pi, "pi"):
            machine.learns(name)
            machine.sh("strata track MEMORY.md")
        self.exchange()
        self.assertEqual((self.box.gets(), self.box.learns("more")), (["pi"], "agent"))
        self.box.sh("strata untrack MEMORY.md")
        self.assertEqual(self.box.gets(), [])

    def test_lines_of_a_machine_without_openclaw_arrive_in_the_prompt(self) -> None:
        self.two_machines()
        self.pi.sh("echo '- old' >MEMORY.md")
        self.exchange()
        self.box.saves("MEMORY.md", "- own\n")
        self.pi.sh("echo '- new' >>MEMORY.md")
        self.exchange()
        self.assertEqual((self.box.gets(), self.box.learns("more")), (["new"], "agent"))

    def test_distrusted_memory_stays_and_doctor_says_so(self) -> None:
        self.two_machines()
        self.box.saves("MEMORY.md", "- of another agent\n", True, self.box.home)
        self.box.learns("sound")
        self.exchange()
        self.box.sh("echo '- forged' >>strata-memory/box/MEMORY.md")
        self.box.learns("poison", from_web=True)
        self.box.learns("poison", "USER.md", from_web=True)
        self.exchange()
        self.assertEqual(self.pi.gets(), ["sound"])
        self.assertIn("forged", self.pi.sent())
        self.assertNotIn("poison", self.pi.sent())

        report = self.box.sh("strata doctor")
        self.assertNotIn("in order", report)
        for file in "MEMORY.md", "USER.md":
            self.assertIn(f"marked {file} as untrusted", report)

    def marks_are_seen_in_a_container(self, path: str) -> None:
        self.two_machines()
        self.box.seen_as = path
        self.box.learns("one")
        self.box.learns("poison", "USER.md", from_web=True)
        self.exchange()
        self.pi.sh("echo '- from pi' >>MEMORY.md")
        self.exchange()
        self.assertEqual((self.box.gets(), self.box.learns("two")), (["from pi"], "agent"))
        self.assertNotIn("poison", self.pi.sent())
        self.assertIn("marked USER.md as untrusted", self.box.sh("strata doctor"))

    def test_marks_in_the_usual_container_outlast_an_edit(self) -> None:
        self.marks_are_seen_in_a_container("/home/node/.openclaw/workspace")
        self.box.sh("echo '- by hand' >>USER.md")
        self.exchange()
        self.assertNotIn("poison", self.pi.sent())

    def test_marks_in_a_container_with_another_path(self) -> None:
        self.marks_are_seen_in_a_container("/data/agent")
        self.assertIn("exit 4", self.box.sh("strata append USER.md more || echo exit $?"))
        self.exchange()
        self.assertNotIn("poison", self.pi.sent())

    def test_marks_of_a_workspace_that_is_mounted_from_elsewhere(self) -> None:
        self.two_machines()
        self.box.sh("mv ~/.openclaw/workspace ~/agent && mkdir ~/.openclaw/workspace && echo calm >~/agent/SOUL.md")
        self.box.tree = self.box.home / "agent"
        self.box.seen_as = "/home/node/.openclaw/workspace"
        self.box.learns("poison", from_web=True)
        self.box.sh("echo '- by hand' >>MEMORY.md")
        self.assertIn("marked MEMORY.md as untrusted", self.box.sh("strata sync 2>&1; strata doctor"))
        self.assertNotIn("poison", self.box.sent())

    def test_a_distrusted_note_arrives_only_where_openclaw_trusts_nothing(self) -> None:
        self.two_machines()
        self.box.learns("sound", NOTE)
        self.exchange()
        self.box.learns("poison", NOTE, from_web=True)
        self.box.learns("woken", "memory/new.md", from_web=True)
        self.exchange()
        self.assertEqual([self.pi.text_of(f"{place}memory/new.md") for place in ("", "strata-memory/box/")], ["", "- woken\n"])
        self.assertEqual(self.pi.text_of(NOTE), "- sound\n")
        self.assertEqual(self.pi.text_of(f"strata-memory/box/{NOTE}"), "- sound\n- poison\n")

        self.pi.learns("later", NOTE)
        self.box.sh(f"strata append {NOTE} appended")
        self.exchange()
        self.assertIn("appended", self.pi.text_of(f"strata-memory/box/{NOTE}"))
        self.assertEqual(self.box.text_of(f"strata-memory/pi/{NOTE}"), "- sound\n- later\n")

    def test_without_readable_marks_nothing_leaves(self) -> None:
        self.two_machines()
        self.box.learns("sound")
        marks = self.box.database.read_bytes()
        self.box.database.write_bytes(b"x" * len(marks))
        self.assertIn("cannot read", self.box.sh("strata sync 2>&1"))
        self.assertNotIn("sound", self.box.sent())

        self.box.database.write_bytes(marks)
        self.exchange()
        self.assertEqual(self.pi.gets(), ["sound"])

    def test_a_secret_in_the_memory_is_held_until_an_operator_allows_it(self) -> None:
        self.two_machines("./ --all")
        token = "ghp_" + "aB3dE5gH7j" * 3 + "K9mN1p"
        self.box.learns(token)
        (case,) = self.box.data("pending")["cases"]
        self.assertNotIn(token, self.box.sent())

        (allow,) = (answer["command"] for answer in case["answers"] if "--allow" in answer["command"])
        self.box.sh(f'script -qec "{allow}" /dev/null </dev/null')
        self.box.learns("more")
        self.exchange()
        self.assertEqual(self.pi.gets(), [token, "more"])

    @unittest.skipUnless(shutil.which("node"), "needs node")
    def test_the_plugin_keeps_memory_from_groups_jobs_and_sub_agents(self) -> None:
        self.two_machines()
        self.pi.learns("private")
        self.pi.learns("personal", "USER.md")
        self.exchange()

        m = self.box
        (m.bin / "openclaw").write_text("#!/bin/sh\necho 9 tools before_tool_call\n")
        (m.bin / "openclaw").chmod(0o755)
        m.sh("echo {} >../openclaw.json && strata init --agents --yes && cp ~/.config/strata/openclaw/strata.js ~/plugin.mjs")
        gateway = m.start(["node", str(STAND_IN), str(m.home / "plugin.mjs"), str(m.tree)])
        assert gateway.stdout
        for key, expected in {"main": (True, True), "telegram:direct:42": (True, True), "telegram:group:42": (False, True),
                              "discord:channel:7": (False, True), "cron:7": (False, True), "subagent:7": (False, False)}.items():
            context = {"agentId": "main", "runId": key, "sessionId": key, "sessionKey": f"agent:main:{key}"}
            m.send(gateway, {"event": "before_prompt_build", "given": {}, "context": context})
            answer = gateway.stdout.readline()
            self.assertEqual(("private" in answer, "personal" in answer), expected, key)
            self.assertEqual("strata-memory/MACHINE" in answer, expected[0], key)


class Hermes(unittest.TestCase):
    def test_the_recipe_shares_memories_and_skills_and_nothing_else(self) -> None:
        homes = [World(), World()]
        for m, name in zip(homes, ("box", "pi")):
            self.addCleanup(m.doCleanups)
            m.setUp()
            m.sh("mkdir -p ~/.hermes/{memories,skills,cron,sessions} && cd ~/.hermes && "
                 f"echo {name}-local | tee config.yaml cron/jobs.json sessions/1.json")
            follow_recipe(m, "Hermes Agent", homes[0].root / "hub")
            m.tree = m.home / ".hermes"

        box, pi = homes
        box.sh("echo likes tea >memories/USER.md && echo true >skills/run.sh && chmod +x skills/run.sh && strata sync")
        self.assertEqual(pi.sh("strata sync -q && skills/run.sh && cat memories/USER.md"), "likes tea")
        self.assertNotIn("box-local", pi.sh("strata log --limit 0 --json"))


if __name__ == "__main__":
    unittest.main()
