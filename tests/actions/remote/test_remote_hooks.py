#!/usr/bin/env python3
"""The hooks with STRATA_URL."""
import json
import unittest

from remote_world import Done, RemoteWorld

MAIL = {"tool_name": "mcp__mail__send", "tool_input": {"to": "ann"}, "tool_use_id": "first"}
EDIT = {"tool_name": "Write", "tool_input": {"file_path": "a", "content": "private words"}}


class Hooks(RemoteWorld):
    def hook(self, name: str, *members: object, status: int = 0, agent: str = "one") -> Done:
        given = {"session_id": agent}
        for more in members:
            assert isinstance(more, dict)
            given |= more
        return self.job("hook", name, given=json.dumps(given).encode(), status=status, env={"STRATA_AGENT": agent})

    def states(self) -> list[str]:
        return [operation["state"] for operation in self.data("op", "list")]

    def test_a_session_is_primed_gets_messages_and_is_asked_about_its_task(self) -> None:
        self.local("add", "parser")
        self.assertIn(b"parser", self.hook("session-start").stdout)
        self.job("next", "--agent", "one")
        self.local("send", "ci.one", "hello")
        self.assertIn(b"hello", self.hook("post-tool", EDIT).stdout)
        self.assertEqual(self.hook("post-tool", EDIT).stdout, b"")
        self.assertIn(b"task 1 is still claimed by you", self.hook("stop").stdout)
        for name in "idle", "session-end", "waiting":
            self.assertEqual(self.hook(name).stdout, b"")
        self.assertEqual(list(self.job_dir.iterdir()), [])

    def test_a_listed_tool_runs_once_across_jobs(self) -> None:
        self.job_env["STRATA_STATE_DIR"] = str(self.job_dir / "unused")
        self.person("rules", "--once-tool", "mcp__mail__send")
        self.hook("pre-tool", MAIL)
        self.hook("post-tool", MAIL, {"tool_response": "sent, id 77"})
        self.assertIn(b"sent, id 77", self.hook("pre-tool", MAIL, agent="two", status=2).stderr)
        self.assertEqual(list(self.job_dir.iterdir()), [])

    def test_a_call_without_a_report_is_in_doubt_unless_the_client_denied_it(self) -> None:
        self.person("rules", "--once-tool", "mcp__mail__send")
        transcript = self.marks / "transcript"
        transcript.write_text(json.dumps({"message": {"content": [{"tool_use_id": "first"}]},
                                          "permissionDecision": {"decision": "reject"}}))
        self.hook("pre-tool", MAIL, {"transcript_path": str(transcript)})
        self.hook("pre-tool", MAIL, {"tool_use_id": "second"})
        self.hook("session-end", agent="two")
        self.assertEqual(self.states(), ["failed", "executing"])
        self.hook("session-end")
        self.assertEqual(self.states(), ["failed", "in_doubt"])

    def test_other_tools_keep_their_arguments_to_themselves(self) -> None:
        for tool in EDIT, EDIT | {"tool_name": "mcp__notes__add"}:
            self.hook("pre-tool", tool)
            self.hook("post-tool", tool, {"tool_response": "private words"})
        self.assertFalse(any(b"private words" in request.raw for request in self.relay.requests))

    def test_without_the_server_only_the_clients_own_tools_go_on(self) -> None:
        self.relay.go_silent()
        self.assertIn(b"was NOT made", self.hook("pre-tool", MAIL, status=2).stderr)
        self.hook("pre-tool", EDIT)
        self.assertIn(b"is not recorded", self.hook("post-tool", MAIL, {"tool_response": "sent"}).stdout)

    def test_without_an_access_token_only_the_clients_own_tools_go_on(self) -> None:
        del self.job_env["STRATA_SECRET"]
        refusal = self.hook("pre-tool", MAIL, status=2).stderr
        self.assertIn(b"was NOT made", refusal)
        self.assertIn(b"STRATA_SECRET", refusal)
        self.hook("pre-tool", EDIT)


if __name__ == "__main__":
    unittest.main()
