"""A model on loopback that says what a test tells it to. It speaks the APIs of Anthropic, OpenAI and Google."""
import json
import queue
import threading
import time
import uuid
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

Json = dict[str, Any]
Move = tuple[str, Json | str] | str | None  # a tool call, or the end of the turn: with these words, or with "ok"


def anthropic(move: Move, ident: str) -> Iterator[Json]:
    usage = {"input_tokens": 1, "output_tokens": 1}
    yield {"type": "message_start", "message": {"id": "msg_" + ident, "type": "message", "role": "assistant",
                                                "model": "mock", "content": [], "usage": usage}}
    block: Json = {"type": "text", "text": ""}
    delta = {"type": "text_delta", "text": move or "ok"}
    if isinstance(move, tuple):
        block = {"type": "tool_use", "id": "toolu_" + ident, "name": move[0], "input": {}}
        delta = {"type": "input_json_delta", "partial_json": json.dumps(move[1])}
    yield {"type": "content_block_start", "index": 0, "content_block": block}
    yield {"type": "content_block_delta", "index": 0, "delta": delta}
    yield {"type": "content_block_stop", "index": 0}
    stop = "tool_use" if isinstance(move, tuple) else "end_turn"
    yield {"type": "message_delta", "delta": {"stop_reason": stop}, "usage": usage}
    yield {"type": "message_stop"}


def openai(move: Move, ident: str) -> Iterator[Json]:
    item: Json = {"type": "message", "role": "assistant", "content": [{"type": "output_text", "text": move or "ok"}]}
    if isinstance(move, tuple) and isinstance(move[1], str):
        item = {"type": "custom_tool_call", "call_id": ident, "name": move[0], "input": move[1]}
    elif isinstance(move, tuple):
        space, _, name = move[0].rpartition(".")
        item = {"type": "function_call", "call_id": ident, "namespace": space or None, "name": name,
                "arguments": json.dumps(move[1])}
    yield {"type": "response.created", "response": {"id": ident}}
    yield {"type": "response.output_item.done", "item": item}
    yield {"type": "response.completed", "response": {"id": ident}}


def google(move: Move, ident: str) -> Iterator[Json]:
    part: Json = {"functionCall": {"name": move[0], "args": move[1]}} if isinstance(move, tuple) else {"text": move or "ok"}
    yield {"responseId": ident, "candidates": [{"content": {"role": "model", "parts": [part]}, "finishReason": "STOP"}]}


def usage_limit(path: str, ends: int) -> tuple[dict[str, str], Json]:
    """The headers and the body with which each service refuses an account that is at its limit."""
    if "/messages" in path:
        headers = {"anthropic-ratelimit-unified-status": "rejected", "anthropic-ratelimit-unified-reset": str(ends),
                   "anthropic-ratelimit-unified-representative-claim": "five_hour", "x-should-retry": "false",
                   "retry-after": str(max(1, ends - int(time.time())))}
        return headers, {"type": "error", "error": {"type": "rate_limit_error", "message": "No more"}}
    if "/responses" in path:
        return {}, {"error": {"type": "usage_limit_reached", "plan_type": "plus", "resets_at": ends}}
    quota = {"@type": "type.googleapis.com/google.rpc.QuotaFailure", "violations": [{"quotaId": "RequestsPerDay"}]}
    return {}, {"error": {"code": 429, "status": "RESOURCE_EXHAUSTED", "message": "No more", "details": [quota]}}


class Handler(BaseHTTPRequestHandler):
    server: "Model"

    def do_POST(self) -> None:
        request = json.loads(self.rfile.read(int(self.headers["content-length"])))
        if self.server.limit_ends:
            self.refuse(*usage_limit(self.path, self.server.limit_ends))
            return

        move = None
        is_turn = request.get("tools") and "count" not in self.path  # clients also ask for titles and sizes
        if is_turn and not self.server.is_outside_script(request):
            moves = self.server.moves  # a test that has heard the request may replace the queue
            self.server.requests.put(request)
            move = moves.get()
        api = anthropic if "/messages" in self.path else openai if "/responses" in self.path else google
        self.send_response(200)
        self.send_header("content-type", "text/event-stream")
        self.end_headers()
        for event in api(move, uuid.uuid4().hex):
            kind = f"event: {event['type']}\n" if "type" in event else ""
            self.wfile.write(f"{kind}data: {json.dumps(event)}\n\n".encode())

    def refuse(self, headers: dict[str, str], body: Json) -> None:
        self.send_response(429)
        for name, value in (headers | {"content-type": "application/json"}).items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def log_message(self, *_: Any) -> None:
        pass


class Model(ThreadingHTTPServer):
    def __init__(self, unscripted: str = "") -> None:
        """A conversation with the text `unscripted` gets no moves: each of its turns ends at once."""
        super().__init__(("127.0.0.1", 0), Handler)
        self.unscripted = unscripted
        self.requests: queue.Queue[Json] = queue.Queue()
        self.moves: queue.Queue[Move] = queue.Queue()
        self.limit_ends = 0  # seconds since 1970; 0: the account has no limit
        self.url = f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def is_outside_script(self, request: Json) -> bool:
        return bool(self.unscripted) and self.unscripted in json.dumps(request.get("messages"))
