#!/usr/bin/env python3
"""`strata serve --listen`. All sockets of these tests are on loopback.

    STRATA=build/strata tests/frontends/serve/agents/test_listen.py [Listen.TEST]
"""

import contextlib
import socket
import subprocess
import unittest
import urllib.parse
from pathlib import Path

from agents_case import AgentsCase

import served

HERE = "127.0.0.1:0"
WRONG_PIN = "sha256//" + "A" * 43 + "="


def is_open(url):
    address = urllib.parse.urlsplit(url)
    with socket.socket() as probe:
        return probe.connect_ex((address.hostname, address.port)) == 0


class Listen(AgentsCase):
    def setUp(self):
        super().setUp()
        self.secret = self.grant("ci")

    def status(self, url, *options, path="/v1/beat", secret=None):
        """0 if there is no answer."""
        served.until(lambda: is_open(url), "the server listens")
        words = ["curl", "-q", "-s", "--noproxy", "*", "-o", "/dev/null", "-w", "%{http_code}", "-H",
                 f"Authorization: Bearer {secret or self.secret}", *options, url + path]
        if path.startswith("/v1/"):
            words += ["-d", "{}"]
        return int(subprocess.run(words, capture_output=True, check=False).stdout)

    def test_beyond_loopback_needs_tls_or_a_statement(self):
        # No machine has these addresses (RFC 5737, RFC 3849), so a defect opens no socket.
        for address in ["192.0.2.1", "[2001:db8::1]:7420"]:
            done = self.workspace.run(["serve", "--listen", address])
            self.assertEqual(done.returncode, 2, done.stderr)
            self.assertIn("needs TLS", done.stderr)

        stated = self.workspace.run(["serve", "--listen", "192.0.2.1", "--plain-http"])
        self.assertIn("cannot listen on port 7420 of 192.0.2.1", stated.stderr)

    def test_an_agent_may_not_give_it(self):
        server = self.serve()
        self.workspace.env["STRATA_AGENT"] = "ann"
        self.assertEqual(self.workspace.run(["serve", "--listen", HERE]).returncode, 4)
        self.assertNotIn("agents", server.started)

    def test_the_page_and_its_key_stay_on_their_own_port(self):
        server = self.serve("--listen", HERE)
        url = server.started["agents"]["url"]
        key = next(Path(self.workspace.home).rglob("serve/*/link")).read_text().split()[1]
        self.assertEqual(self.status(url), 200)

        for path in ["/", "/metrics", "/api/status", "/events"]:
            self.assertEqual(self.status(url, path=path, secret=key), 404)
        self.assertEqual(self.status(server.url, path="/api/status", secret=key), 200)
        self.assertEqual(self.status(server.url, path="/api/status"), 401)

    def test_a_pin_stays_over_a_restart_and_listening_does_not(self):
        with contextlib.closing(served.Server(self.workspace, "--listen", HERE, "--self-signed")) as server:
            agents = server.started["agents"]
            url = agents["url"]
            self.assertEqual(self.status(url, "-k", "--pinnedpubkey", agents["pin"]), 200)
            self.assertEqual(self.status(url, "--cacert", agents["certificate"]), 200)
            self.assertEqual(self.status(url, "-k", "--pinnedpubkey", WRONG_PIN), 0)
            self.assertEqual(self.status(url.replace("https:", "http:")), 0)

        server = self.serve()
        self.assertEqual(self.status(server.url), 200)
        self.assertFalse(is_open(url))
        self.assertEqual(self.local("serve", "--listen", HERE, "--self-signed")["agents"]["pin"], agents["pin"])

    def test_a_running_server_takes_a_persons_certificate_and_stops(self):
        for name in ["own", "other"]:
            self.workspace.shell(f"""openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=box \\
                -addext subjectAltName=IP:127.0.0.1 -keyout {name}.key -out {name}.crt""")
        self.serve()

        listen = ["serve", "--listen", HERE, "--certificate", "own.crt", "--certificate-key"]
        self.assertIn("cannot use", self.workspace.run([*listen, "other.key"]).stderr)
        self.assertIn("cannot read", self.workspace.run([*listen, "missing.key"]).stderr)

        url = self.local(*listen, "own.key")["agents"]["url"]
        self.assertEqual(self.status(url, "--cacert", f"{self.workspace.dir}/own.crt"), 200)
        self.assertEqual(self.status(url, "--cacert", f"{self.workspace.dir}/other.crt"), 0)

        self.assertIsNone(self.local("serve", "--listen", "off")["agents"]["url"])
        self.assertFalse(is_open(url))

    def test_the_pin_of_an_rsa_certificate_in_a_chain_is_that_of_curl(self):
        for name in ["own", "other"]:
            self.workspace.shell(f"openssl req -x509 -newkey rsa:2048 -nodes -subj /CN={name} -keyout {name}.key -out {name}.crt")
        self.workspace.shell("cat own.crt other.crt >chain.crt")
        self.serve()

        agents = self.local("serve", "--listen", HERE, "--certificate", "chain.crt", "--certificate-key", "own.key")["agents"]
        self.assertEqual(self.status(agents["url"], "-k", "--pinnedpubkey", agents["pin"]), 200)


if __name__ == "__main__":
    unittest.main()
