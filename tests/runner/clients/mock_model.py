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


def anthropic_error(status: int, kind: str, message: str) -> tuple[int, Json]:
    return status, {"type": "error", "error": {"type": kind, "message": message}}


def openai_error(status: int, kind: str, code: str, message: str) -> tuple[int, Json]:
    return status, {"error": {"type": kind, "code": code, "message": message}}


def google_error(status: int, kind: str, message: str, *details: Json) -> tuple[int, Json]:
    return status, {"error": {"code": status, "status": kind, "message": message, "details": details}}


# The status and the body with which the services of Anthropic, OpenAI and Google report each trouble.
TROUBLES = {
    "overload": (
        anthropic_error(529, "overloaded_error", "Overloaded"),
        openai_error(503, "service_unavailable_error", "server_is_overloaded", "Our servers are overloaded."),
        google_error(503, "UNAVAILABLE", "The model is overloaded. Please try again later.")),
    "fault": (
        anthropic_error(500, "api_error", "Internal server error"),
        openai_error(500, "server_error", "server_error", "The server had an error."),
        google_error(500, "INTERNAL", "An internal error has occurred.")),
    "gateway": (
        anthropic_error(502, "api_error", "Bad gateway"),
        openai_error(502, "server_error", "bad_gateway", "Bad gateway"),
        google_error(504, "DEADLINE_EXCEEDED", "Deadline expired.")),
    "login": (
        anthropic_error(401, "authentication_error", "invalid x-api-key"),
        openai_error(401, "invalid_request_error", "invalid_api_key", "Incorrect API key provided."),
        google_error(400, "INVALID_ARGUMENT", "API key not valid. Please pass a valid API key.",
                     {"@type": "type.googleapis.com/google.rpc.ErrorInfo", "reason": "API_KEY_INVALID"})),
    "forbidden": (
        anthropic_error(403, "permission_error", "Your API key does not have permission."),
        openai_error(403, "invalid_request_error", "unsupported_country_region_territory", "Not supported."),
        google_error(403, "PERMISSION_DENIED", "Your API key does not have permission.")),
    "credit": (
        anthropic_error(400, "invalid_request_error", "Your credit balance is too low to access the Anthropic API."),
        openai_error(429, "insufficient_quota", "insufficient_quota", "You exceeded your current quota."),
        google_error(429, "RESOURCE_EXHAUSTED", "Your prepayment credits are depleted.")),
    "cap": (
        anthropic_error(400, "invalid_request_error", "You have reached your specified API usage limits. "
                        "You will regain access on 2027-01-01 at 00:00 UTC."),
        openai_error(429, "usage_limit_reached", "usage_limit_reached", "No more"),
        google_error(429, "RESOURCE_EXHAUSTED", "Your project has exceeded its monthly spending cap.")),
    "request": (  # this one is the task's own fault
        anthropic_error(400, "invalid_request_error", "messages: text content blocks must be non-empty"),
        openai_error(400, "invalid_request_error", "invalid_value", "Invalid value."),
        google_error(400, "INVALID_ARGUMENT", "Request contains an invalid argument.")),
}
# The first two shorten the pauses of a client that tries again by itself. Codex needs the last for "cap".
TROUBLE_HEADERS = {"retry-after-ms": "1", "retry-after": "0",
                   "x-codex-rate-limit-reached-type": "workspace_owner_credits_depleted"}


def service_of(path: str) -> int:
    """0: Anthropic, 1: OpenAI, 2: Google."""
    if "/messages" in path:
        return 0
    return 1 if "/responses" in path else 2


class Handler(BaseHTTPRequestHandler):
    server: "Model"

    def do_POST(self) -> None:
        request = json.loads(self.rfile.read(int(self.headers["content-length"])))
        if self.server.limit_ends:
            self.refuse(429, *usage_limit(self.path, self.server.limit_ends))
            return
        if self.server.trouble == "hang-up":
            return
        if self.server.trouble:
            status, body = TROUBLES[self.server.trouble][service_of(self.path)]
            self.refuse(status, TROUBLE_HEADERS, body)
            return

        move = None
        is_turn = request.get("tools") and "count" not in self.path  # clients also ask for titles and sizes
        if is_turn and not self.server.is_outside_script(request):
            moves = self.server.moves  # a test that has heard the request may replace the queue
            self.server.requests.put(request | {"path": self.path})
            move = moves.get()
        api = (anthropic, openai, google)[service_of(self.path)]
        self.send_response(200)
        self.send_header("content-type", "text/event-stream")
        self.end_headers()
        for event in api(move, uuid.uuid4().hex):
            kind = f"event: {event['type']}\n" if "type" in event else ""
            self.wfile.write(f"{kind}data: {json.dumps(event)}\n\n".encode())

    def refuse(self, status: int, headers: dict[str, str], body: Json) -> None:
        self.send_response(status)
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
        self.trouble = ""  # one of TROUBLES, or "hang-up": it closes each connection without an answer
        self.url = f"http://127.0.0.1:{self.server_port}"
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def is_outside_script(self, request: Json) -> bool:
        return bool(self.unscripted) and self.unscripted in json.dumps(request.get("messages"))
