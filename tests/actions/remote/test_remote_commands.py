#!/usr/bin/env python3
"""The command line with STRATA_URL: its output, its repeats, and its trust in the server."""
import base64
import hashlib
import json
import re
import shutil
import socket
import ssl
import subprocess
import sys
import unittest
from collections.abc import Callable

from remote_world import STRATA, Relay, RemoteWorld, Request

STEPS = """\
fact set api port 80
fact set api port 90
fact get api port
fact get api nothing
fact list
add parser --priority 1
add tests --after 1 -q
add slip --priority 9
list
next
next
checkpoint 1 --data half
done 1
show 2 --json
claim 7
send ci.ann hello
inbox --ack
inbox
lock acquire deploy
lock acquire deploy
lock list
op begin --key mail
op begin --key mail
op show nothing
once --key a -- echo hello
once --key a -- echo hello
once --key a -- echo other
once --key b -- false
once --key b -- false
once --key c --nothing-happened-on 1 --retry 1 --retry-in 1ms -- false
once --key d --per month -- echo monthly
once --key d --per month -- echo monthly
once --key e --needs-approval -- true
once --key f --timeout 100ms --class queryable -- sleep 60
once --key f --class queryable --check true -- sleep 60
spend ads 2 --key g --up-to -- true
spend ads 2 --key h -- false
spend ads 9 --key i -- true
lock build -- echo built
lock deploy -- true
work --wait 0s -- printenv STRATA_TASK_TITLE
"""


def comparable(output: bytes) -> str:
    text = re.sub(r"\d{4}-\d\d-\d\dT[\d:.]+Z|just now|\d+ s ago|(\d+ (s|min|h)\b ?)+", "TIME", output.decode())
    return re.sub(r"\b(?=[a-f]*\d)[0-9a-f]{6,}\b|(?<=token )\d+", "ID", text)


class Output(RemoteWorld):
    def test_it_prints_what_a_local_command_prints_and_writes_no_file(self) -> None:
        self.person("budget", "set", "ads", "10", "USD")
        remote = [self.job("--agent", "ann", *step.split(), status=None) for step in STEPS.splitlines()]
        self.assertEqual(list(self.job_dir.iterdir()), [])

        self.box = self.home / "twin"
        self.box.mkdir()
        self.local("init", "--new")
        self.person("access", "grant", "ci")
        self.person("budget", "set", "ads", "10", "USD")
        for step, found in zip(STEPS.splitlines(), remote):
            with self.subTest(step):
                expected = self.local("--agent", "ci.ann", *step.split(), status=None)
                self.assertEqual(found.returncode, expected.returncode, found.stderr)
                self.assertEqual(comparable(found.stdout), comparable(expected.stdout))
                self.assertEqual(comparable(found.stderr), comparable(expected.stderr))

    def test_a_file_is_read_by_the_job(self) -> None:
        (self.box / "notes").write_text("of the server")
        self.job("fact", "set", "a", "b", "@notes", status=2)
        self.job("fact", "set", "a", "b", "-", given=b"@notes")
        self.assertEqual(self.local("fact", "get", "a", "b").stdout, b"@notes\n")

    def test_any_bytes_come_back_also_for_a_local_caller(self) -> None:
        words = ["once", "--key", "k", "--", "printf", r"\377\000x"]
        for done in self.job(*words), self.job(*words), self.local(*words):
            self.assertEqual(done.stdout, b"\xff\0x")
        self.assertEqual(self.data("op", "show", "k")["runs"], 1)
        self.assertEqual(self.local("op", "output", "k").stdout, b"\xff\0x")

    def test_a_long_output_comes_back_whole(self) -> None:
        words = ["once", "--key", "k", "--per", "52w", "--", "seq", "60000"]
        for done in self.job(*words), self.job(*words), self.local(*words):
            self.assertEqual(done.stdout.split(), [b"%d" % n for n in range(1, 60001)])
        self.assertEqual(len(self.data("op", "list")), 1)

    def test_private_output_never_reaches_the_server(self) -> None:
        env = {"TOKEN": "ghp_" + "A1b2" * 9}
        for key, ending, status in ("failed", "exit 3", 3), ("killed", "kill -9 $$", 117):
            command = ["--", "sh", "-c", f"echo $TOKEN; {ending}"]
            private = self.job("once", "--key", key, "--private-output", *command, status=status, env=env)
            self.assertEqual((private.stdout.decode(), b"redact" in private.stderr), (env["TOKEN"] + "\n", False))
            shown = self.local("--json", "op", "show", key).stdout
            self.assertEqual((b"ghp_" in shown, b"--private-output" in shown), (False, True))

            public = self.job("once", "--key", f"{key}-public", *command, status=status, env=env)
            self.assertIn(b"ghp_", public.stdout)
            self.assertNotIn(b"ghp_", self.local("--json", "op", "show", f"{key}-public").stdout)

    def test_a_message_stays_unread_until_it_is_printed(self) -> None:
        self.job("--agent", "ann", "beat")
        self.local("send", "ci.ann", "hello")
        for command in "inbox --ack", "wait":
            self.job("-c", f'"$STRATA" --agent ann {command} >&-', program="sh", status=7)
        self.assertIn(b"hello", self.job("--agent", "ann", "wait").stdout)
        self.assertEqual(self.job("--agent", "ann", "inbox").stdout, b"")

    def test_a_command_that_needs_the_state_says_so(self) -> None:
        for words, status in [("init", 4), ("sync", 4), ("status", 4), ("pending", 4), ("op prune", 4),
                              ("run -- true", 4), ("work --jobs 2 -- true", 114)]:
            self.assertIn(b"needs a local replica", self.job(*words.split(), status=status).stderr)
        self.job("list", "--state-dir", str(self.box / ".strata"), status=2)
        self.assertEqual((self.relay.requests, list(self.job_dir.iterdir())), ([], []))

    def test_each_job_has_a_name_of_its_own(self) -> None:
        name = self.job("whoami").stdout
        self.assertRegex(name, rb"^ci\.job-[0-9a-f]{10}\n$")
        self.assertIn(name.strip(), self.job("prime").stdout)
        self.assertNotEqual(self.job("whoami", "--dir", str(self.marks)).stdout, name)

    def test_wrong_settings_are_refused_and_show_no_secret(self) -> None:
        address = self.relay.url.removeprefix("http://")
        for env in [{"STRATA_URL": address}, {"STRATA_URL": f"http://ci:{self.secret}@{address}"},
                    {"STRATA_URL": self.secret}, {"STRATA_URL": "http://127.0.0.1:99999"}, {"STRATA_SECRET": ""},
                    {"STRATA_SECRET": f"{self.secret}\r\nOrigin: x"}, {"STRATA_PIN": "sha256//x"},
                    {"STRATA_RETRY_FOR": "1d"}]:
            self.job("list", env=env, status=2)
        self.assertEqual(self.relay.requests, [])
        self.job("list", env={"STRATA_SECRET": self.secret + "0"}, status=4)


class Repeats(RemoteWorld):
    def test_a_write_is_repeated_with_its_id(self) -> None:
        answers = [b"", b"HTTP/1.1 502 Bad Gateway\r\nContent-Length: 0\r\n\r\n",
                   b"HTTP/1.1 429 Too Many Requests\r\nContent-Length: 0\r\n\r\n",
                   b"HTTP/1.1 200 OK\r\nContent-Length: 50\r\n\r\n{"]
        self.relay.policy = lambda request, forward: answers.pop() if answers else forward()
        self.assertEqual(self.job("add", "one", "-q").stdout, b"1\n")
        self.job("add", "one")

        ids = [request.headers["idempotency-key"] for request in self.relay.requests]
        self.assertEqual(ids[:5], [ids[0]] * 5)
        self.assertNotEqual(ids[5], ids[0])

    def test_an_unknown_outcome_has_the_status_7(self) -> None:
        self.relay.policy = lambda request, forward: forward()[:-5]
        briefly = {"STRATA_RETRY_FOR": "200ms"}
        error = json.loads(self.job("fact", "set", "a", "b", "c", "--json", env=briefly, status=7).stderr.splitlines()[-1])
        self.assertIsNone(error["error"]["recorded"])
        self.job("fact", "get", "a", "b", env=briefly, status=6)
        self.job("once", "--key", "k", "--", "touch", "ran", env=briefly, status=117)
        self.assertEqual(list(self.job_dir.iterdir()), [])

    def test_a_refusal_of_the_repeat_does_not_hide_the_first_attempt(self) -> None:
        def lose_and_revoke(request: Request, forward: Callable[[], bytes]) -> bytes:
            answer = forward()
            if len(self.relay.requests) > 1:
                return answer
            self.person("access", "revoke", "ci")
            return b""
        self.relay.policy = lose_and_revoke
        self.job("add", "one", status=7)

    def test_without_a_connection_nothing_was_recorded(self) -> None:
        with socket.socket() as deaf:
            deaf.bind(("127.0.0.1", 0))
            env = {"STRATA_URL": f"http://127.0.0.1:{deaf.getsockname()[1]}", "STRATA_RETRY_FOR": "0s"}
            self.assertIn(b"nothing was recorded", self.job("add", "one", env=env, status=6).stderr)


@unittest.skipUnless(shutil.which("openssl") and shutil.which("curl"), "needs openssl and curl")
class Tls(RemoteWorld):
    def setUp(self) -> None:
        super().setUp()
        self.certificate, self.pin = self.make_certificate("server")
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(self.certificate, self.home / "server.key")
        self.relay: Relay = self.new_relay(context)
        self.job_env["STRATA_URL"] = self.relay.url

    def make_certificate(self, name: str) -> tuple[str, str]:
        key, certificate = self.home / f"{name}.key", self.home / f"{name}.pem"
        subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", f"/CN={name}", "-addext",
                        "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", certificate],
                       capture_output=True, check=True)
        public = subprocess.check_output(["openssl", "pkey", "-in", key, "-pubout", "-outform", "der"])
        return str(certificate), "sha256//" + base64.b64encode(hashlib.sha256(public).digest()).decode()

    def test_a_pin_a_certificate_or_the_roots_prove_the_server(self) -> None:
        for env in {"STRATA_PIN": self.pin}, {"STRATA_CERT": self.certificate}, {"SSL_CERT_FILE": self.certificate}:
            value = '"\\' * 30000
            self.job("fact", "set", "a", "b", value, env=env)
            self.assertEqual(self.job("fact", "get", "a", "b", env=env).stdout.decode(), value + "\n")
        self.assertEqual(list(self.job_dir.iterdir()), [])

    def test_a_caller_that_ignores_sigchld_gets_its_answer(self) -> None:
        script = "import os, signal, sys; signal.signal(signal.SIGCHLD, signal.SIG_IGN); os.execv(sys.argv[1], sys.argv[1:])"
        env = {"STRATA_PIN": self.pin, "STRATA_RETRY_FOR": "20s"}
        self.assertEqual(self.job("-c", script, STRATA, "add", "one", "-q", program=sys.executable, env=env).stdout, b"1\n")

    def test_an_unproven_server_gets_no_secret(self) -> None:
        certificate, pin = self.make_certificate("other")
        for env in None, {"STRATA_PIN": pin}, {"STRATA_CERT": certificate}:
            self.assertIn(b"could not be verified", self.job("add", "one", env=env, status=4).stderr)
        self.assertEqual(self.relay.requests, [])

    def test_without_curl_nothing_is_sent(self) -> None:
        env = {"STRATA_PIN": self.pin, "PATH": str(self.job_dir)}
        self.assertIn(b"install curl", self.job("add", "one", env=env, status=1).stderr)
        self.assertEqual(self.relay.requests, [])

    @unittest.skipUnless(shutil.which("ps"), "needs ps")
    def test_the_secret_is_in_no_argument(self) -> None:
        listings = []

        def look(request: Request, forward: Callable[[], bytes]) -> bytes:
            listings.append(subprocess.check_output(["ps", "-A", "-ww", "-o", "args="]))
            return forward()
        self.relay.policy = look
        self.job("list", env={"STRATA_PIN": self.pin})

        self.assertEqual([b"/dev/fd/" in listing for listing in listings], [True])
        self.assertFalse(self.secret.encode() in b"".join(listings))


if __name__ == "__main__":
    unittest.main()
