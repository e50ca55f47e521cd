"""The front ends. Each is a class with `offers(call)`, `do(call)` and `close()`. Each of its
`actions` must occur in a story."""

import contextlib
import http.client
import json
import os
import pty
import re
import select
import subprocess
import urllib.parse
from dataclasses import dataclass, field

import mcp_map
import table
from served import PERSON, Server, await_server, reply_of
from workspace import PATIENCE_S, STRATA

# These answers are no success, but no refusal either. They say what is recorded: a request that
# waits for a person's approval, or the end of a task when `done --next` finds no further one.
KEPT = re.compile(r'"answer":"approval"|^Not yet: |"code":"timeout","message":"\d+ has ended; ')


@dataclass
class Call:
    """An action in the words of the command line. A flag has the value True."""
    agent: str
    action: str
    arguments: list = field(default_factory=list)
    options: dict = field(default_factory=dict)

    def words(self):
        options = [f"--{k}" if v is True else f"--{k}={v}" for k, v in self.options.items()]
        return [*self.action.split(), *options, "--", *self.arguments]


@dataclass
class Result:
    done: bool
    text: str
    answer: dict = None  # the whole object of --json, if the front end has it
    fields: dict = field(default_factory=dict)  # else the fields of its data that it has
    changes: list = field(default_factory=list)  # what a refused step has changed all the same

    @property
    def refused(self):
        return not self.done and not KEPT.search(self.text)


def json_result(text):
    answer = json.loads(text.splitlines()[-1])
    return Result("error" not in answer, text, answer)


class CommandLine:
    name = "cli"

    def __init__(self, workspace):
        self.workspace = workspace
        self.keyboard, self.terminal = pty.openpty()

    @staticmethod
    def offers(call):
        return True

    def do(self, call):
        """The person sits at a terminal, and an agent has none."""
        stdin = self.terminal if call.agent == PERSON else subprocess.DEVNULL
        done = self.workspace.run(["--json", "--no-flush", "--agent", call.agent, *call.words()],
                                  stdin=stdin)
        assert 0 <= done.returncode < 10, f"{call}: status {done.returncode}: {done.stderr}"
        result = json_result(done.stdout or done.stderr)
        result.done = done.returncode == 0
        return result

    def close(self):
        os.close(self.keyboard)
        os.close(self.terminal)


class Mcp:
    name = "mcp"
    actions = (table.offered_to("mcp") | set(mcp_map.MAP)) & table.offered_to("cli")

    def __init__(self, workspace):
        self.server = workspace.start(["mcp", "--no-flush"], stdin=subprocess.PIPE,
                                      stdout=subprocess.PIPE)
        self.costs = {}
        self.request("initialize", {"protocolVersion": "2025-06-18", "capabilities": {},
                                    "clientInfo": {"name": "test", "version": "1"}})

    @staticmethod
    def offers(call):
        return mcp_map.translate(call) is not None

    def request(self, method, params):
        message = {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}
        print(json.dumps(message), file=self.server.stdin, flush=True)
        assert select.select([self.server.stdout], [], [], PATIENCE_S)[0], f"no answer: {message}"
        return json.loads(self.server.stdout.readline())

    def call_tool(self, tool, arguments):
        reply = self.request("tools/call", {"name": tool, "arguments": arguments})
        if "error" in reply:
            return Result(False, reply["error"]["message"])

        text = reply["result"]["content"][0]["text"]
        if reply["result"].get("isError"):
            return Result(False, text)
        structured = reply["result"]["structuredContent"]
        return Result(mcp_map.was_done(tool, structured), text,
                      fields=mcp_map.fields(tool, structured))

    def do(self, call):
        tool, arguments = mcp_map.translate(call)
        if tool is None:
            return Result(True, "")

        # MCP gives the cost together with the report, so the cost waits for that step.
        if call.action == "spend settle":
            self.costs[arguments["key"]] = arguments["cost"]
            return Result(True, "")
        if call.action == "op report" and arguments["key"] in self.costs:
            arguments["cost"] = self.costs.pop(arguments["key"])
        return self.call_tool(tool, {**arguments, "agent": call.agent})

    def close(self):
        self.server.communicate(timeout=PATIENCE_S)
        assert self.server.returncode == 0


class Page:
    name = "page"
    actions = table.offered_to("page") & table.offered_to("cli")

    def __init__(self, workspace):
        """Only a person at a terminal gets the key."""
        self.keyboard, terminal = pty.openpty()
        self.server = workspace.start(["serve", "-q", "--port", "0", "--by", PERSON],
                                      stdin=terminal, stdout=terminal)
        os.close(terminal)
        line = b""
        while not line.endswith(b"\n"):
            assert select.select([self.keyboard], [], [], PATIENCE_S)[0], "serve printed no link"
            line += os.read(self.keyboard, 1)
        self.link = urllib.parse.urlsplit(line.decode().strip())
        await_server(self.link.netloc)

    @classmethod
    def offers(cls, call):
        return call.agent == PERSON and call.action in cls.actions

    def do(self, call):
        key = urllib.parse.parse_qs(self.link.query)["key"][0]
        headers = {"Authorization": f"Bearer {key}"}
        connection = http.client.HTTPConnection(self.link.netloc, timeout=PATIENCE_S)
        with contextlib.closing(connection):
            if not table.COMMANDS[call.action]["reads"]:
                connection.request("POST", "/api/run", json.dumps(call.words()), headers)
            else:
                query = [(k, "" if v is True else v) for k, v in call.options.items()]
                query += [("arg", argument) for argument in call.arguments]
                path = call.action.replace(" ", "/")
                encoded = urllib.parse.urlencode(query, quote_via=urllib.parse.quote)
                connection.request("GET", f"/api/{path}?{encoded}", headers=headers)
            response = connection.getresponse()
            result = json_result(response.read().decode())
        assert result.done == (response.status == 200), f"{response.status}: {result.text}"
        return result

    def close(self):
        self.server.terminate()
        self.server.wait(PATIENCE_S)
        os.close(self.keyboard)


# A person answers a task's question, and frees any agent or lock.
FOR_A_PERSON = {"reply", "free", "unlock"}


def json_arguments(call):
    """None if the call has an option that is no parameter of its action."""
    params = table.ACTIONS[call.action]["params"]
    names = {param["option"]: param["name"] for param in params}
    if any(f"--{option}" not in names for option in call.options):
        return None
    arguments = {names[f"--{option}"]: value for option, value in call.options.items()}

    # A required argument may follow an optional one, and then gets its word first.
    words = list(call.arguments)
    positional = [param for param in params if param["option"] is None]
    for index, param in enumerate(positional):
        required_later = sum(later["required"] for later in positional[index + 1:])
        if param["list"]:
            arguments[param["name"]], words = words, []
        elif len(words) > required_later:
            arguments[param["name"]] = words.pop(0)
    return None if words else arguments


class Json:
    name = "json"
    actions = table.offered_to("http") & table.offered_to("cli")

    def __init__(self, workspace):
        self.secrets = workspace.secrets
        self.server = Server(workspace)

    @classmethod
    def offers(cls, call):
        """A secret stands for an agent, so the person's steps use it only if anyone may do them."""
        needs_person = call.agent == PERSON and (call.action in FOR_A_PERSON or "by" in call.options)
        return call.action in cls.actions and not needs_person and json_arguments(call) is not None

    def do(self, call):
        reply = self.server.call(self.secrets[call.agent], call.action, json_arguments(call))
        result = json_result(reply.text)
        assert result.done == (reply.status == 200), f"{reply.status}: {reply.text}"

        # The command line has these on standard error, and in its exit status.
        result.answer.pop("notes", None)
        result.done = result.done and result.answer.pop("status", 0) == 0
        return result

    def close(self):
        self.server.close()


class Url(Json):
    """The command line of a job. Each agent has a secret of its name, and so acts under that name."""
    name = "url"

    def __init__(self, workspace):
        super().__init__(workspace)
        self.env = workspace.env | {"STRATA_URL": self.server.url}

    def do(self, call):
        done = subprocess.run([STRATA, "--json", "--agent", call.agent, *call.words()], cwd="/",
                              env=self.env | {"STRATA_SECRET": self.secrets[call.agent]}, text=True,
                              stdin=subprocess.DEVNULL, capture_output=True, timeout=PATIENCE_S)
        result = json_result(done.stdout or done.stderr)
        result.done = done.returncode == 0
        return result


class McpOverHttp(Mcp):
    name = "mcp over http"
    actions = Mcp.actions & table.offered_to("http")

    def __init__(self, workspace):
        self.secrets = workspace.secrets
        self.server = Server(workspace)
        self.costs = {}

    @classmethod
    def offers(cls, call):
        return call.action in cls.actions and Mcp.offers(call)

    def request(self, method, params):
        secret = self.secrets[params["arguments"]["agent"]]
        return json.loads(reply_of(self.server.send_mcp(secret, method, params)).text)

    def close(self):
        self.server.close()


# Each of these is compared with the command line.
OTHERS = [Mcp, McpOverHttp, Page, Json, Url]
