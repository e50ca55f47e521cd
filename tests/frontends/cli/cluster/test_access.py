#!/usr/bin/env python3
"""Each machine of a cluster serves a secret, and a revocation on one ends it on all."""

import contextlib
import json
import sqlite3
from typing import Any

from clusters import cluster_of, done, run, stop_service
from machines import Machine, Site, wait_for


def listen(machine: Machine) -> str:
    return str(machine.ask("serve", "--listen", f"{machine.address}:0", "--plain-http")["agents"]["url"])


def post(caller: Machine, url: str, secret: str, action: str, agent: str = "job", *options: str) -> Any:
    answer = caller.run("curl", "-q", "-s", "--noproxy", "*", "-H", f"Authorization: Bearer {secret}",
                        "-H", f"Strata-Agent: {agent}", *options, "-d", "{}", f"{url}/v1/{action}")
    return json.loads(answer.out or "{}")


def one_secret_for_all_machines(site: Site) -> None:
    desk, laptop = cluster_of(site, "desk", "laptop")
    secret = done(desk.at_terminal("access", "grant", "ci", "-q")).strip()
    urls = {machine: listen(machine) for machine in (desk, laptop)}
    for title in ("one", "two"):
        desk.ask("add", title)
    for machine, url in urls.items():
        wait_for(f"a claim at {machine.name}", lambda: "data" in post(desk, url, secret, "next", machine.name))
    wait_for("both claims", lambda: {task["holder"] for task in desk.ask("list")} == {"ci.desk", "ci.laptop"})

    stop_service(laptop)
    laptop.ask("cluster", "start", "--wait", "150s")
    wait_for("the same address", lambda: "data" in post(desk, urls[laptop], secret, "lock/list"))

    done(desk.at_terminal("access", "revoke", "ci"))
    for machine, url in urls.items():
        wait_for("the refusal", lambda: "revoked" in str(post(desk, url, secret, "next")))
        wait_for("the end of the claims", lambda: [task["state"] for task in machine.ask("list")] == ["ready"] * 2)


def an_interrupted_claim_goes_on(site: Site) -> None:
    (desk,) = cluster_of(site, "desk")
    secret = done(desk.at_terminal("access", "grant", "ci", "-q")).strip()
    url = listen(desk)
    for title in ("one", "two"):
        desk.ask("add", title)

    def take() -> Any:
        return post(desk, url, secret, "next", "job", "-H", "Idempotency-Key: a").get("data")

    first: Any = wait_for("the claim", take)
    stop_service(desk)
    with contextlib.closing(sqlite3.connect(desk.disk.path / "main/.strata/requests.db")) as table, table:
        assert table.execute("UPDATE requests SET status = 0").rowcount == 1
    desk.ask("cluster", "start", "--wait", "150s")
    again: Any = wait_for("its answer", take)
    assert (again["seq"], again["token"]) == (first["seq"], first["token"]), again
    assert [task["state"] for task in desk.ask("list")] == ["claimed", "ready"]


run(one_secret_for_all_machines, an_interrupted_claim_goes_on)
