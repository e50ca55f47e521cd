#!/usr/bin/env python3
"""Runs of OpenClaw and the set-up in its home, with a stand-in for its program. real_openclaw.py has the real one."""
import json
import shlex
import unittest

from session_world import Json, World, name_in


class Home(World):
    def hook(self, name: str, given: Json) -> str:
        return self.sh(f"echo {shlex.quote(json.dumps(given))} | strata hook {name} --client openclaw")

    def begin(self, run: str) -> str:
        return name_in(self.hook("session-start", {"session_id": run}))

    def as_run(self, run: str, words: str, status: int = 0) -> str:
        return self.sh(f"STRATA_OPENCLAW_SESSION={run} strata {words}", status)

    def waiting(self) -> Json:
        return dict(json.loads(self.hook("waiting", {"agents": ["deploy", "main", "../x", 7]})))

    def enter_home(self) -> None:
        self.tree = self.home / ".openclaw/workspace"
        self.tree.mkdir(parents=True)
        self.settings = self.home / ".openclaw/openclaw.json"
        self.settings.write_text('{"memory": {"search": {"extraPaths": ["notes"]}}}')
        (self.bin / "openclaw").write_text("#!/bin/sh\necho 9 tools before_tool_call\n")
        (self.bin / "openclaw").chmod(0o755)

    def test_a_task_reaches_each_run_and_the_end_of_one_frees_only_its_own(self) -> None:
        self.sh("strata add one --for deploy && strata add two --for deploy")
        self.assertEqual([self.begin(run) for run in ("deploy/a", "deploy/b", "main/c")],
                         ["deploy-openclaw-1", "deploy-openclaw-2", "main-openclaw-3"])
        self.as_run("main/c", "next", 5)
        self.assertIn("one", self.as_run("deploy/a", "next"))
        self.assertIn("two", self.as_run("deploy/b", "next"))
        self.assertIn("claimed by deploy-openclaw-1", self.as_run("deploy/b", "done 1", 3))

        self.hook("session-end", {"session_id": "deploy/a"})
        self.assertEqual(self.waiting()["waiting"], {"deploy": ["task 1"], "main": []})

    def test_a_claim_through_mcp_ends_with_the_run_and_not_with_the_server(self) -> None:
        self.sh("strata add one --for deploy")
        server = self.connect()
        self.assertIn("Task 1", self.tool(server, "next", agent=self.begin("deploy/a")))
        server.communicate()
        self.assertEqual(self.waiting()["waiting"]["deploy"], [])

        self.hook("session-end", {"session_id": "deploy/a"})
        self.assertEqual(self.waiting()["waiting"]["deploy"], ["task 1"])

    def test_messages_and_answers_reach_a_later_run(self) -> None:
        self.waiting()
        self.sh("strata send deploy hello --agent bob")
        self.assertIn("hello", self.as_run("deploy/a", "wait --wait 0s"))
        self.as_run("deploy/a", "send bob question")
        self.hook("session-end", {"session_id": "deploy/a"})

        self.sh("strata reply 2 the-answer --agent bob")
        self.assertEqual(self.waiting()["waiting"]["deploy"], ["message 3"])
        self.assertIn("the-answer", self.as_run("deploy/b", "inbox --ack"))
        self.assertEqual(self.waiting()["waiting"]["deploy"], [])

    def test_other_names_are_their_own_address(self) -> None:
        self.sh("strata add one --for deploy")
        for name in "deploy-1", "deploy-openclaw-x", "deploy-openclaw-1-pi", self.begin("plain"):
            self.sh(f"strata next --agent {name}", 5)
        self.sh("strata next --agent deploy-openclaw-4-3f9a")

    def test_the_set_up_is_asked_for_and_undone(self) -> None:
        self.enter_home()
        before = self.settings.read_text()
        self.assertIn("give all agents of OpenClaw this workspace", self.sh("strata init --agents"))
        self.assertEqual(self.settings.read_text(), before)

        self.sh("strata init --agents --yes && strata init --agents --yes && strata fact set zebra stripes 42")
        facts, settings = self.tree / "STRATA-FACTS.md", json.loads(self.settings.read_text())
        self.assertEqual(settings["memory"]["search"]["extraPaths"], ["notes", str(facts)])
        self.assertEqual(settings["plugins"]["entries"]["strata"]["config"], {"workspace": str(self.tree)})
        self.assertIn("zebra", facts.read_text())
        self.assertEqual([self.waiting()[name] for name in ("wake", "skip_heartbeats")], [False, False])
        self.sh("strata init --agents --wake --skip-heartbeats")
        self.assertEqual([self.waiting()[name] for name in ("wake", "skip_heartbeats")], [True, True])

        self.sh("strata uninit --yes")
        self.assertNotIn(str(self.tree), self.settings.read_text())
        self.assertIn("notes", self.settings.read_text())
        self.assertFalse(facts.exists() or (self.tree / ".strata/wired").exists())

    def test_a_heartbeat_file_gets_a_warning(self) -> None:
        self.enter_home()
        (self.tree / "HEARTBEAT.md").write_text("# Status\n")
        for words in "init --agents", "doctor":
            self.assertIn("rename it to STATUS.md", self.sh(f"strata {words} 2>&1"))

    def test_the_queue_and_the_graph_are_offered(self) -> None:
        self.enter_home()
        self.sh("git init -q . && mkdir -p tasks life/areas/people/ann && echo '- [ ] water' >tasks/QUEUE.md")
        (self.tree / "life/areas/people/ann/items.json").write_text('[{"id": "a-1", "fact": "likes tea", "status": "active"}]')
        # Endless input would fill the terminal, and `script` would never end.
        self.sh("yes | head | script -qec 'strata init --agents' /dev/null")
        self.assertIn("water", self.sh("strata ready"))
        self.assertIn("likes tea", (self.tree / "STRATA-FACTS.md").read_text())

    def at_terminal(self, answer: str, options: str = "") -> str:
        return self.sh(f"yes {answer} | head | script -qec 'strata init --agents {options}' /dev/null")

    def test_notes_are_tracked_only_after_an_answer(self) -> None:
        self.enter_home()
        self.sh("echo '- likes tea' >MEMORY.md")
        for answer, options in ("y", "--dry-run"), ("y", "--yes"), ("n", ""):
            self.assertIn(": strata track ./", self.at_terminal(answer, options))
            self.assertFalse((self.tree / "QUEUE.md").exists())
        self.assertEqual(self.data("track")["files"], [])

        self.at_terminal("y")
        self.sh("echo '- [ ] water' >>QUEUE.md")
        self.assertIn("water", self.sh("strata ready"))
        self.assertEqual({file["file"] for file in self.data("track")["files"]}, {"./", "MEMORY.md"})
        self.assertNotIn("strata track", self.at_terminal("y"))

    def test_only_the_folders_of_agents_are_offered(self) -> None:
        self.assertNotIn("strata track", self.sh("strata init --agents"))
        self.assertIn("strata track ./", self.sh("touch SOUL.md && strata init --agents"))

        self.enter_home()
        in_home = self.sh("cd .. && touch SOUL.md && strata init --agents")
        self.assertIn("strata track workspace/", in_home)
        self.assertNotIn("strata track ./", in_home)


if __name__ == "__main__":
    unittest.main()
