#!/usr/bin/env python3
"""tools.py - what the scripts of this directory share.

    tools.py person PROGRAM ARGUMENT...    run a command for persons on a terminal of its own
    tools.py many PROGRAM COUNT            COUNT facts through `PROGRAM mcp`, in the current directory
"""
import json
import os
import pty
import subprocess
import sys
import threading

HERE = os.path.dirname(os.path.abspath(__file__))
META = {
    "io.modelcontextprotocol/protocolVersion": "2026-07-28",
    "io.modelcontextprotocol/clientCapabilities": {},
}


def environment(agent=None, home=None):
    """Nothing of the caller's world but where programs are found."""
    wanted = ("PATH", "HOME", "TMPDIR", "LD_LIBRARY_PATH", "STRATA_PASSED")
    result = {k: v for k, v in os.environ.items() if k in wanted}
    result.update(LC_ALL="C.UTF-8", TZ="UTC", GIT_CONFIG_GLOBAL="/dev/null", GIT_CONFIG_SYSTEM="/dev/null",
                  GIT_AUTHOR_NAME="Ann", GIT_AUTHOR_EMAIL="ann@example.com", GIT_COMMITTER_NAME="Ann",
                  GIT_COMMITTER_EMAIL="ann@example.com")
    if agent is not None:
        result["STRATA_AGENT"] = agent
    if home is not None:
        result["HOME"] = home
    return result


def person(argv, cwd=None, timeout=30):
    """Runs it on a terminal of its own, without an agent's name; returns (status, what it printed)."""
    ours, theirs = pty.openpty()
    process = subprocess.Popen(argv, stdin=theirs, stdout=theirs, stderr=theirs, cwd=cwd, env=environment(),
                               start_new_session=True)
    os.close(theirs)
    printed = []

    def read():
        while True:
            try:
                data = os.read(ours, 1 << 16)
            except OSError: # the other end was closed
                return
            if not data:
                return
            printed.append(data)

    reader = threading.Thread(target=read)
    reader.start()
    try:
        status = process.wait(timeout)
    except subprocess.TimeoutExpired:
        process.kill()
        status = process.wait()
    reader.join()
    os.close(ours)
    return status, b"".join(printed).decode(errors="replace").replace("\r\n", "\n")


class Server:
    """A client's end of `strata mcp`."""

    def __init__(self, program, directory, *arguments, agent="ann", **more):
        self.process = subprocess.Popen([program, "mcp", *arguments], cwd=directory, stdin=subprocess.PIPE,
                                        stdout=subprocess.PIPE, stderr=subprocess.DEVNULL,
                                        env={**environment(agent), **more})
        self.last = 0

    def send(self, method, params=None, meta=META):
        self.last += 1
        params = dict(params or {})
        if meta is not None:
            params["_meta"] = meta
        message = {"jsonrpc": "2.0", "id": self.last, "method": method, "params": params}
        self.process.stdin.write(json.dumps(message).encode() + b"\n")
        self.process.stdin.flush()
        return self.last

    def receive(self):
        line = self.process.stdout.readline()
        if not line:
            raise EOFError("the server has closed")
        return json.loads(line)

    def request(self, method, params=None, meta=META):
        ident = self.send(method, params, meta)
        while True:
            message = self.receive()
            if message.get("id") == ident:
                return message

    def tool(self, name, **arguments):
        return self.request("tools/call", {"name": name, "arguments": arguments})

    def close(self):
        self.process.stdin.close()
        status = self.process.wait(20)
        self.process.stdout.close()
        return status


def tell(found, most=200):
    """One line for each difference; of thousands the first ones do."""
    for line in found[:most]:
        print(line.replace("\n", "\\n"))
    if len(found) > most:
        print(f"... and {len(found) - most} more")


def many(program, count):
    """Facts of three agents: 500 entities, each written again and again."""
    server = Server(program, ".", "--no-flush")
    wrong = []

    def read():
        for _ in range(count):
            message = server.receive()
            if "error" in message or message["result"]["isError"]:
                wrong.append(message)

    reader = threading.Thread(target=read)
    reader.start()
    for i in range(count):
        server.send("tools/call", {"name": "fact_set", "arguments": {
            "entity": f"unit {i % 500:03}", "attribute": "step", "value": f"{i // 500}",
            "agent": ("ann", "bob", "cid")[i % 500 % 3]}})
    reader.join()
    status = server.close()
    if wrong or status != 0:
        sys.exit(f"{len(wrong)} of {count} facts were refused, the server ended with {status}: {wrong[:1]}")


if __name__ == "__main__":
    if sys.argv[1:2] == ["person"]:
        code, text = person(sys.argv[2:])
        sys.stdout.write(text)
        sys.exit(code)
    elif sys.argv[1:2] == ["many"]:
        many(sys.argv[2], int(sys.argv[3]))
    else:
        sys.exit(__doc__)
