"""`strata serve` as agents on other machines see it: secrets, a server, and its JSON routes."""

import contextlib
import http.client
import json
import os
import pty
import select
import subprocess
import time
import urllib.parse
from dataclasses import dataclass

from workspace import PATIENCE_S

PERSON = "pat"


def as_person(workspace, *words):
    keyboard, terminal = pty.openpty()
    try:
        return workspace.run(["--agent", PERSON, *words], stdin=terminal)
    finally:
        os.close(keyboard)
        os.close(terminal)


def grant(workspace, name, *options):
    done = as_person(workspace, "access", "grant", name, "-q", "--by", PERSON, *options)
    assert done.returncode == 0, done.stderr
    return done.stdout.strip()


def until(condition, what):
    deadline = time.monotonic() + PATIENCE_S
    while not condition():
        assert time.monotonic() < deadline, f"timed out waiting until {what}"
        time.sleep(0.05)


@dataclass
class Reply:
    status: int
    text: str
    headers: dict

    @property
    def data(self):
        assert self.status == 200, self.text
        return json.loads(self.text)["data"]

    @property
    def error(self):
        return json.loads(self.text).get("error", {})


def reply_of(connection):
    with contextlib.closing(connection):
        response = connection.getresponse()
        return Reply(response.status, response.read().decode(), dict(response.getheaders()))


def await_server(address):
    """The link comes before the server runs, and a test may move the state at once."""
    connection = http.client.HTTPConnection(address, timeout=PATIENCE_S)
    connection.request("GET", "/favicon.ico")
    reply_of(connection)


class Server:
    def __init__(self, workspace, *options):
        self.process = workspace.start(["serve", "--json", "-q", "--port", "0", *options],
                                       stdin=subprocess.DEVNULL, stdout=subprocess.PIPE)
        assert select.select([self.process.stdout], [], [], PATIENCE_S)[0], "serve printed no link"
        self.started = json.loads(self.process.stdout.readline())["data"]
        self.url = self.started["url"].rstrip("/")
        await_server(urllib.parse.urlsplit(self.url).netloc)

    def send(self, secret, action, arguments=None, agent=None, headers=None):
        """Returns the connection, for reply_of(). The arguments may also be bytes."""
        return self.post("/v1/" + action.replace(" ", "/"), secret, arguments, agent, headers)

    def send_mcp(self, secret, method, params, headers=None):
        message = {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}
        return self.post("/mcp", secret, message, None, headers)

    def post(self, path, secret, arguments, agent, headers):
        given = {"Authorization": secret and f"Bearer {secret}", "Strata-Agent": agent}
        headers = {name: value for name, value in given.items() if value} | (headers or {})
        body = json.dumps(arguments or {}) if isinstance(arguments or {}, dict) else arguments

        address = urllib.parse.urlsplit(self.url).netloc
        connection = http.client.HTTPConnection(address, timeout=PATIENCE_S)
        connection.request("POST", path, body, headers)
        return connection

    def call(self, *request, **more):
        return reply_of(self.send(*request, **more))

    def close(self):
        assert self.process.poll() is None, f"the server has ended: {self.process.returncode}"
        self.process.terminate()
        self.process.communicate(timeout=PATIENCE_S)
