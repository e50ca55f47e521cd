#!/usr/bin/env python3
"""Tools that a person lists as once-only, with hook input in the form of each client."""
import json
import os
import pty
import signal
import subprocess
import time
import unittest
import uuid
from pathlib import Path

from session_world import Json, World

MAIL = {"to": "ann", "text": "hello"}
NAMES = {"claude": "mcp__mail__send", "codex": "mcp__mail__send", "gemini": "mcp_mail_send", "copilot": "mail-send",
         "opencode": "mail_send", "openclaw": "mail__send"}
CONTENT = [{"type": "text", "text": "sent, id 77"}]
SUCCESS: Json = {
    "claude": {"tool_response": CONTENT},
    "codex": {"tool_response": {"content": CONTENT}},
    "gemini": {"tool_response": {"llmContent": [{"text": "sent, id 77"}], "returnDisplay": "sent, id 77"}},
    "copilot": {"toolResult": {"resultType": "success", "textResultForLlm": "sent, id 77"}},
    "opencode": {"tool_response": {"content": "sent, id 77"}},
    "openclaw": {"tool_response": {"content": "sent, id 77"}},
}
FAILURE: Json = {
    "claude": {"error": "timed out", "is_interrupt": False},
    "codex": {"tool_response": {"content": [{"type": "text", "text": "timed out"}], "isError": True}},
    "gemini": {"tool_response": {"llmContent": "timed out", "error": {"message": "timed out"}}},
    "copilot": {"error": "timed out"},
    "opencode": {"tool_response": {"content": "timed out", "isError": True}},
    "openclaw": {"error": "timed out"},
}


def as_person(world: World, words: str, status: int = 0) -> None:
    keyboard, terminal = pty.openpty()
    done = subprocess.run(["bash", "-c", "strata " + words], cwd=world.tree, env=world.env, stdin=terminal,
                          stdout=terminal, stderr=subprocess.PIPE, text=True, check=False)
    os.close(terminal)
    os.close(keyboard)
    world.assertEqual(done.returncode, status, done.stderr)


def cases(world: World, kind: str) -> list[Json]:
    done = subprocess.run(["strata", "pending", "--json"], cwd=world.tree, env=world.env, capture_output=True, check=False)
    return [case for case in json.loads(done.stdout)["data"]["cases"] if case["kind"] == kind]


def runs_its_own_program(children: Path) -> bool:
    """A child that is stopped before its exec would hold up its parent's start of it, and no hang does that."""
    try:
        words = Path("/proc", children.read_text().strip() or "none", "cmdline").read_bytes()
    except OSError:
        return False
    return words != b"" and b"pre-tool" not in words


class Call:
    def __init__(self, world: World, client: str = "claude", arguments: Json | None = None, **more: object) -> None:
        self.world, self.client, self.id = world, client, uuid.uuid4().hex
        self.input: Json = {"session_id": "one", "tool_name": NAMES[client], "tool_input": arguments or MAIL}
        if client == "copilot":
            self.input = {"sessionId": "one", "toolName": NAMES[client], "toolArgs": json.dumps(arguments or MAIL)}
        elif client != "gemini":
            self.input["tool_use_id"] = self.id
        self.input |= more

    def hook(self, name: str, more: Json | None = None) -> str:
        """The refusal, or "" if the call may be made."""
        done = subprocess.run(["strata", "hook", name, "--client", self.client], cwd=self.world.tree, env=self.world.env,
                              input=json.dumps(self.input | (more or {})), text=True, capture_output=True, check=False)
        if self.client == "copilot":
            return str(json.loads(done.stdout or "{}").get("permissionDecisionReason", ""))
        self.world.assertIn(done.returncode, (0, 2), done.stderr)
        return done.stderr if done.returncode == 2 else ""

    def passes(self) -> "Call":
        self.world.assertEqual(self.hook("pre-tool"), "")
        return self

    def runs(self) -> None:
        self.passes().hook("post-tool", SUCCESS[self.client])

    def is_refused(self, why: str) -> None:
        self.world.assertRegex(self.hook("pre-tool"), f"^Strata: this call of .* was NOT made\\. .*{why}")


class ListedTools(World):
    def setUp(self) -> None:
        super().setUp()
        self.rule("--key-from to")

    def rule(self, options: str) -> None:
        as_person(self, f"rules --once-tool mcp__mail__send {options}")

    def only_case(self, kind: str) -> str:
        found = cases(self, kind)
        self.assertEqual(len(found), 1)
        return str(found[0]["subject"])

    def test_a_repeat_is_refused_in_every_client(self) -> None:
        for first in NAMES:
            Call(self, first, {"to": first, "text": "x"}).runs()
            for second in first, "codex":
                Call(self, second, {"text": "x", "to": first}).is_refused(
                    f'ALREADY DONE.* ran at 20.* \\({first}-1\\), and answered "sent, id 77".*Go on')
        self.assertEqual(cases(self, "doubt") + cases(self, "approval"), [])

    def test_an_error_is_in_doubt_in_every_client(self) -> None:
        for client in NAMES:
            call = Call(self, client, {"to": client}).passes()
            call.hook("post-tool", FAILURE[client])
            call.is_refused("unknown whether")
        self.assertEqual([case["evidence"]["output"].count("timed out") > 0 for case in cases(self, "doubt")], 6 * [True])

    def test_other_words_are_for_a_person(self) -> None:
        Call(self).runs()
        second = MAIL | {"text": "hello again"}
        for _ in range(2):
            Call(self, "claude", second).is_refused("same to, but other arguments.*id 77.*An operator has been asked")
        self.assertRegex(json.dumps(cases(self, "approval")), "hello again.*The first call.*hello")
        as_person(self, f"op approve {self.only_case('approval')}")
        Call(self, "claude", second).runs()
        Call(self, "claude", second).is_refused("ALREADY DONE")

    def test_without_a_key_argument_only_an_exact_repeat_is_refused(self) -> None:
        self.rule("--key-from action,to")
        parts: list[Json] = [{}, {"action": "send"}, {"action": "send", "to": None}, {"action": "send", "to": ""}]
        for part in parts:
            for text in "for Ann", "for Bob":
                Call(self, "openclaw", part | {"text": text}, session_id=text).runs()
                Call(self, "openclaw", part | {"text": text}).is_refused("ALREADY DONE")
        self.assertEqual(cases(self, "approval"), [])

    def test_a_task_without_a_key_argument_holds_back_only_its_own_calls(self) -> None:
        self.env["STRATA_AGENT"] = "bob"
        self.sh("strata add one && strata claim 1")
        Call(self, "claude", {"text": "the report"}).runs()
        Call(self, "claude", {"text": "the report, reworded"}).is_refused("other arguments")

        self.env["STRATA_AGENT"] = "ann"
        Call(self, "claude", {"text": "the report"}).is_refused("ALREADY DONE")
        Call(self, "claude", {"text": "the report, reworded"}).is_refused("other arguments")
        Call(self, "claude", {"text": "a reply"}).runs()

    def test_only_with_key_lets_replies_pass_on_every_replica(self) -> None:
        Call(self).runs()
        self.rule("--key-from to --only-with-key")
        self.sh("git init -q --bare ../hub && strata sync ../hub --yes && git init -q ../other && cd ../other && "
                "strata init --join ../hub")
        for self.tree, refusal in (self.tree, "ALREADY DONE"), (self.root / "other", "cannot check"):
            Call(self).is_refused(refusal)
            for _ in range(2):
                Call(self, "openclaw", {"text": "OK"}).runs()

        # Of two concurrent rules, the one that guards every call counts.
        self.rule("--key-from to --only-with-key --window 2h")
        as_person(self, "-C ../tree rules --once-tool mcp__mail__send --key-from to")
        self.sh("strata merge-state ../tree")
        Call(self, "openclaw", {"text": "OK"}).is_refused("cannot check")

    def test_the_key_is_of_the_task(self) -> None:
        self.rule("--window 1s")
        self.sh("strata add one && strata add two")
        Call(self).hook("session-start")
        self.sh("strata claim 1 --agent claude-1")
        Call(self, agent_id="helper").runs()
        time.sleep(1)
        self.sh("strata release 1 --agent claude-1 && strata claim 1 --agent bob")
        self.env["STRATA_AGENT"] = "bob"
        Call(self, "codex").is_refused("ALREADY DONE")
        Call(self, "codex", MAIL | {"text": "by default, all arguments count"}).runs()
        self.sh("strata done 1 && strata claim 2")
        Call(self, "codex").runs()

    def test_a_task_without_a_claim_and_an_agent_without_its_task(self) -> None:
        self.sh("strata add one --for bob@desk")
        self.env["STRATA_AGENT"] = "bob"
        Call(self).runs()
        self.assertIn(":task-1:", self.sh("strata op list"))
        self.env["STRATA_AGENT"] = "successor"
        Call(self).is_refused("ALREADY DONE")

    def test_an_occasion_of_the_client(self) -> None:
        Call(self, "openclaw", occasion="brief 07:00").runs()
        Call(self, "openclaw", occasion="brief 07:00", session_id="two").is_refused("ALREADY DONE")
        Call(self, "openclaw", occasion="brief 08:00").runs()

        self.sh("strata add one && strata claim 1 --agent openclaw-1")
        Call(self, "openclaw", occasion="brief 09:00").runs()
        Call(self, "openclaw").is_refused("ALREADY DONE")  # it resumes the task
        Call(self, "openclaw", occasion="brief 09:00", session_id="two").is_refused("ALREADY DONE")

    def test_without_a_task_it_is_a_filter(self) -> None:
        Call(self).runs()
        self.rule("--key-from to --window 1s")
        time.sleep(1)
        Call(self).runs()
        self.rule("--key-from to")
        Call(self).is_refused("ALREADY DONE")

    def test_a_call_without_a_report(self) -> None:
        call = Call(self).passes()
        Call(self, session_id="two").is_refused("has not reported")
        call.hook("stop")
        Call(self).is_refused("unknown whether")
        as_person(self, f"op settle {self.only_case('doubt')} --outcome retry --evidence 'not in the outbox'")
        Call(self).runs()

    def test_a_doubt_outlasts_the_window_the_task_and_the_rule(self) -> None:
        self.rule("--key-from to --window 1s")
        Call(self).passes().hook("stop")
        self.sh("strata add one && strata add two && strata claim 1 --agent bob")
        self.env["STRATA_AGENT"] = "bob"
        Call(self).is_refused("unknown whether")
        Call(self, "claude", {"to": "ida"}).passes().hook("stop")
        self.sh("strata done 1")
        time.sleep(1)
        Call(self).is_refused("unknown whether")
        for to in "ann", "ida":
            Call(self, "claude", {"to": to, "text": "reworded"}).is_refused("other arguments.*in_doubt")

        self.sh("strata claim 2")
        Call(self, "claude", {"to": "ida", "text": "about another task"}).runs()
        del self.env["STRATA_AGENT"]
        self.rule("--key-from text")
        Call(self, "claude", {"to": "ida"}).is_refused("unknown whether")

    def test_the_window_begins_again_when_a_doubt_is_settled(self) -> None:
        self.rule("--key-from to --window 3s")
        Call(self).passes().hook("stop")
        time.sleep(3)
        as_person(self, f"op settle {self.only_case('doubt')} --outcome committed --evidence 'in the outbox'")
        Call(self).is_refused("ALREADY DONE")

    def test_other_letter_case_is_a_question(self) -> None:
        for options, first, second in ("--key-from to", "Ida@x", "ida@x"), ("--key-from to", "örn", "ÖRN"), ("", "Bo", "bO"):
            self.rule(options)
            Call(self, "claude", {"to": first}).runs()
            Call(self, "claude", {"to": first}).is_refused("ALREADY DONE")
            Call(self, "claude", {"to": second}).is_refused("letter case.*An operator has been asked")
        as_person(self, "op approve " + next(c["subject"] for c in cases(self, "approval") if "bO" in json.dumps(c)))
        Call(self, "claude", {"to": "bO"}).runs()

    def test_a_call_under_a_key_of_the_earlier_format_still_counts(self) -> None:
        # This is the key that 0.11.0 gives the call.
        self.sh("""key=tool:mail_send:7dfc6b22d1948d3b:any:1; token=$(strata op begin --key $key --params '{"to":"Ida"}') &&
                   strata op start $key --token $token && strata op report $key --token $token --result sent""")
        Call(self, "claude", {"to": "Ida"}).is_refused("ALREADY DONE")

    def test_odd_json_is_recorded(self) -> None:
        odd = {"\ud83d": "\ufffd", "\ude00\ud83d\ude00": "\ufffd\U0001f600", "\0": "\ufffd", "\\ud83d\ud83d": "\\ud83d\ufffd"}
        for number, (text, kept) in enumerate(odd.items()):
            for client, member in ("claude", "tool_response"), ("copilot", "toolResult"):
                call = Call(self, client, {"to": f"{client}{number}", "text": text}).passes()
                call.hook("post-tool", {member: {"resultType": "success", "text": f"<{text}>", "id": 2**70}})
                call.is_refused("ALREADY DONE")
            self.assertIn(f"<{kept}>", [o["result"] for o in json.loads(self.sh("strata op list --json"))["data"]])

    def test_a_result_that_is_not_recorded_is_told(self) -> None:
        def told(call: Call, result: object) -> str:
            return subprocess.run(["strata", "hook", "post-tool"], cwd=self.tree, env=self.env, text=True, check=True,
                                  input=json.dumps(call.input | {"tool_response": result}), capture_output=True).stdout

        calls = [Call(self, "claude", {"to": to}).passes() for to in "abc"]
        self.assertRegex(told(calls[0], "x" * 5_000_000), "is not recorded.*over 4 MB")
        self.sh("for key in $(strata op list | cut -d' ' -f1 | sed 's/:$//'); do "
                "strata op refuse $key --token $(strata op show $key --json | jq .data.token) --evidence none; done")
        self.assertRegex(told(calls[1], "sent"), "is not recorded.*not accepted")
        (self.tree / ".git/strata/identity").write_text("damaged")
        self.assertIn("is not recorded", told(calls[2], "sent"))

    def test_a_late_report_ends_the_doubt(self) -> None:
        self.rule("--report-within 1s")
        call = Call(self).passes()
        self.eventually(lambda: cases(self, "doubt"))
        call.hook("post-tool", SUCCESS["claude"])
        Call(self).is_refused("ALREADY DONE")

    def test_a_denied_call_can_be_made_again(self) -> None:
        Call(self, "copilot").passes().hook("post-tool", {"toolResult": {"resultType": "denied"}})
        transcript = self.root / "transcript"
        for kind in "reject", "accept":
            call = Call(self, "claude", MAIL | {"text": kind}, transcript_path=str(transcript)).passes()
            result = {"type": "tool_result", "is_error": True, "tool_use_id": call.id}
            transcript.write_text(json.dumps({"message": {"content": [result]}, "toolDenialKind": "user-rejected",
                                              "permissionDecision": {"decision": kind}}) + "\n")
        call.hook("stop")
        call.is_refused("unknown whether")

    def test_a_call_that_codex_did_not_approve_can_be_made_again(self) -> None:
        transcript = self.root / "transcript"
        denial = "MCP tool call cancelled: interactive approval is unavailable in exec mode"
        for message in denial, "user rejected MCP tool call", f"tool call error: {denial}":
            call = Call(self, "codex", transcript_path=str(transcript)).passes()
            item = {"type": "McpToolCall", "id": call.id, "status": "failed", "error": {"message": message}}
            transcript.write_text(json.dumps({"type": "event_msg", "payload": {"type": "item_completed", "item": item}}) + "\n")
            self.assertEqual(cases(self, "doubt"), [])
            call.hook("stop")
        call.is_refused("unknown whether")

    def test_approval(self) -> None:
        self.rule("--needs-approval --window 1s")
        Call(self).is_refused("needs an operator's approval")
        as_person(self, f"op approve {self.only_case('approval')}")
        time.sleep(1)  # an approval outlasts the window
        Call(self).runs()
        self.rule("--needs-approval")
        Call(self, "claude", {"to": "bob"}).is_refused("approval")
        as_person(self, f"op reject {self.only_case('approval')} --reason 'not to bob'")
        Call(self, "claude", {"to": "bob"}).is_refused("rejected it.*not to bob")

    def test_only_one_of_many_callers_passes(self) -> None:
        hooks = [self.start(["strata", "hook", "pre-tool"], {"STRATA_AGENT": f"a{n}"}, stderr=subprocess.DEVNULL)
                 for n in range(6)]
        for hook in hooks:
            self.send(hook, Call(self).input)
        self.assertEqual(sorted(hook.wait() for hook in hooks), [0] + 5 * [2])

    def test_an_error_refuses_only_listed_tools(self) -> None:
        Call(self, "claude", MAIL | {"text": "x" * 5_000_000}).is_refused("over 4 MB")
        Call(self, "claude", MAIL | {"text": float("nan")}).is_refused("no valid JSON")
        (self.tree / ".git/strata/identity").write_text("damaged")
        for client in NAMES:
            Call(self, client).is_refused("cannot check")
        Call(self, tool_name="mcp__mail__read").passes()

    @unittest.skipUnless(Path("/proc/self/task", str(os.getpid()), "children").exists(), "needs /proc")
    def test_a_crash_or_a_hang_refuses(self) -> None:
        for mishap in signal.SIGKILL, signal.SIGSTOP:
            ended = None
            while ended != 2:  # the second process may have been faster than the signal
                hook = self.start(["strata", "hook", "pre-tool"], stderr=subprocess.PIPE)
                self.send(hook, Call(self, "claude", {"to": uuid.uuid4().hex}).input)
                children = Path(f"/proc/{hook.pid}/task/{hook.pid}/children")
                while hook.poll() is None and not runs_its_own_program(children):
                    pass
                subprocess.run(["sh", "-c", f"kill -{int(mishap)} $(cat {children})"], capture_output=True, check=False)
                ended = hook.wait(self.patience)
                self.assertTrue(ended == 2 or "executing" in self.sh("strata op list"))
            assert hook.stderr
            self.assertIn("cannot check", hook.stderr.read())

    def test_only_a_person_sets_or_lifts(self) -> None:
        for words in ("rules --once-tool other", "rules --once-tool mcp__mail__send --lift",
                      "fact unset strata:once-tools mail_send", "fact set strata:once-tools mail_send x"):
            self.assertRegex(self.sh(f"strata {words} 2>&1 || true"), "an operator")
        (self.tree / ".git/strata/once-tools").unlink()
        Call(self).hook("session-start")
        Call(self).runs()
        Call(self).is_refused("ALREADY DONE")
        self.rule("--lift")
        Call(self).passes()

    def test_patterns_and_nested_arguments(self) -> None:
        as_person(self, "rules --once-tool 'mcp__mail__*' --key-from head.to")
        Call(self, "claude", {"head": {"to": "ann"}}, tool_name="mcp__mail__reply").runs()
        Call(self, "claude", {"head": {"to": "bob"}}, tool_name="mcp__mail__reply").runs()
        Call(self, "claude", {"head": {"to": "bob", "cc": "x"}}, tool_name="mcp__mail__reply").is_refused("same head.to")

    def test_a_rule_reaches_another_copy(self) -> None:
        self.sh("git init -q --bare ../hub && strata sync ../hub --yes && git init -q ../other && cd ../other && "
                "strata init && strata sync ../hub --yes")
        self.tree = self.root / "other"
        Call(self).is_refused("cannot check")  # this copy does not decide


if __name__ == "__main__":
    unittest.main()
