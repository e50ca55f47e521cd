#!/usr/bin/env python3
"""Each machine of a cluster serves a secret, and a revocation on one ends it on all."""

import json
from typing import Any

from clusters import cluster_of, done, run, stop_service
from machines import Machine, Site, wait_for


def listen(machine: Machine) -> str:
    return str(machine.ask("serve", "--listen", f"{machine.address}:0", "--plain-http")["agents"]["url"])


def post(caller: Machine, url: str, secret: str, action: str, agent: str = "job") -> Any:
    answer = caller.run("curl", "-q", "-s", "--noproxy", "*", "-H", f"Authorization: Bearer {secret}",
                        "-H", f"Strata-Agent: {agent}", "-d", "{}", f"{url}/v1/{action}")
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


run(one_secret_for_all_machines)
