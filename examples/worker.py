#!/usr/bin/env python3
"""Takes each ready task, and deploys it at most once. Needs STRATA_URL and STRATA_SECRET (docs/reference/access.md)."""
import http.client, json, os, time, urllib.error, urllib.request, uuid
from typing import Any

AGENT = f"py-{uuid.uuid4().hex[:8]}"


def call(action: str, **arguments: Any) -> Any:
    """Returns the data, or None if no task is ready. A repeat has the same id, so it writes nothing twice."""
    request = urllib.request.Request(f"{os.environ['STRATA_URL']}/v1/{action}", json.dumps(arguments).encode(), {
        "Authorization": f"Bearer {os.environ['STRATA_SECRET']}", "Strata-Agent": AGENT,
        "Content-Type": "application/json", "Idempotency-Key": str(uuid.uuid4())})
    for pause in range(8):
        time.sleep(pause)
        try:
            return json.load(urllib.request.urlopen(request, timeout=60))["data"]
        except urllib.error.HTTPError as refusal:
            if refusal.code in (429, 502, 503, 504):
                continue
            error = json.load(refusal)["error"]
            if action == "next" and error["code"] == "timeout":
                return None
            raise SystemExit(f"{action}: {error['message']}")
        except (OSError, http.client.HTTPException):
            continue
    raise SystemExit(f"{action}: no answer, so its outcome is unknown")


while task := call("next"):
    key = f"deploy-{task['seq']}"
    begun = call("op/begin", key=key, term_ms=600_000)
    if begun["answer"] == "run":
        call("op/start", key=key, token=begun["token"])
        print("deploying", task["title"], flush=True)  # the effect; if we die here, a person decides
        call("op/report", key=key, token=begun["token"], result="deployed")

    if begun["answer"] in ("run", "replay"):
        call("done", id=task["seq"])
    else:
        call("fail", id=task["seq"], reason=f"{key}: {begun['answer']}")
