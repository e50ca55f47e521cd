"""An MCP server with the tool `send`, which appends to FOLDER/outbox. While the file FOLDER/before or FOLDER/after
exists, it waits at that side of the send, and says so with FOLDER/waits."""
import json
import sys
import time
from pathlib import Path
from typing import Any

FOLDER = Path(sys.argv[1])
SCHEMA = {"type": "object", "properties": {"to": {"type": "string"}, "text": {"type": "string"}}}


def wait_at(side: str) -> None:
    while (FOLDER / side).exists():
        (FOLDER / "waits").touch()
        time.sleep(0.05)


def result_of(method: str, params: dict[str, Any]) -> dict[str, Any]:
    if method == "initialize":
        return {"protocolVersion": params["protocolVersion"], "capabilities": {"tools": {}},
                "serverInfo": {"name": "mail", "version": "1"}}
    if method == "tools/list":
        return {"tools": [{"name": "send", "description": "Sends a mail", "inputSchema": SCHEMA}]}
    if method != "tools/call":
        return {}

    wait_at("before")
    with (FOLDER / "outbox").open("a") as outbox:
        print(params["arguments"]["to"], file=outbox)
    wait_at("after")
    if params["arguments"]["to"] == "error":
        return {"content": [{"type": "text", "text": "timed out"}], "isError": True}
    return {"content": [{"type": "text", "text": "sent, id 77"}]}


for request in map(json.loads, sys.stdin):
    if "id" in request:
        result = result_of(request["method"], request.get("params", {}))
        print(json.dumps({"jsonrpc": "2.0", "id": request["id"], "result": result}), flush=True)
