#!/usr/bin/env python3
"""What monitoring sees while a cluster loses one member, and then its quorum. The real promtool judges the metrics,
and the alert rules of docs/guides/monitoring.md on them."""

import json
import re
import subprocess
from pathlib import Path

from clusters import await_members, boot, cluster_of, done, run, take
from machines import Machine, Site, wait_for

ROOT = Path(__file__).resolve().parents[4]
GUIDE = (ROOT / "docs/guides/monitoring.md").read_text()
REFERENCE = (ROOT / "docs/reference/metrics.md").read_text()
RULES = GUIDE.split("```yaml\n")[1].split("```")[0]
# The test has no network later.
PROMTOOL = subprocess.check_output([ROOT / "scripts/debian-tool.sh", "promtool"], text=True).strip()


def get(machine: Machine, path: str) -> tuple[int, str]:
    (link,) = machine.disk.path.glob(".local/state/strata/serve/*/link")
    url = f"http://127.0.0.1:{link.read_text().split()[0]}/{path}"
    out = machine.run("curl", "-s", "--noproxy", "*", "-w", "%{http_code}", url).out
    return int(out[-3:]), out[:-3]


def await_metrics(machine: Machine, *lines: str) -> dict[str, str]:
    def scrape() -> str | None:
        text = get(machine, "metrics")[1]
        return text if all(f"\nstrata_{line}" in text for line in lines) else None

    text = wait_for(f"the metrics {lines}", scrape)
    subprocess.run([PROMTOOL, "check", "metrics"], input=text, text=True, check=True)
    return dict(re.findall(r"^(strata_\S+) (\d+)$", text, re.M))


def assert_alerts(site: Site, samples: dict[str, str], *firing: str) -> None:
    """If the samples stay as they are for ten minutes, exactly these alerts fire."""
    series = [{"series": name, "values": f"{value}x10"} for name, value in samples.items()]
    alerts = [{"labels": f'{{alertname="{name}"}}', "value": 1} for name in firing]
    query = {"expr": 'count by (alertname) (ALERTS{alertstate="firing"})', "eval_time": "10m", "exp_samples": alerts}
    test = {"rule_files": ["rules.yml"], "tests": [{"interval": "1m", "input_series": series, "promql_expr_test": [query]}]}
    (site.home / "test.yml").write_text(json.dumps(test))
    subprocess.run([PROMTOOL, "test", "rules", "test.yml"], cwd=site.home, check=True)


def names_in(text: str) -> set[str]:
    return set(re.findall(r"strata_\w+", text))


def an_outage_shows(site: Site) -> None:
    (site.home / "rules.yml").write_text(RULES)
    subprocess.run([PROMTOOL, "check", "rules", "--lint-fatal", "rules.yml"], cwd=site.home, check=True)

    desk, pi, box = cluster_of(site, "desk", "pi", "box")
    await_members(desk, pi, box)
    take(desk, "build")
    box.ask("fact", "set", "box", "is", "here")
    events = site.home / "events"
    events.touch()
    done(desk.at_terminal("notify", "add", "--", "sh", "-c", f"cat >>{events}"))

    wait_for("health", lambda: get(desk, "health")[0] == 200)
    samples = await_metrics(desk, "cluster_members_reachable 3", "cluster_available 1", "cluster_ledger_bytes",
                            'cluster_lag_entries{name="box",role="member"} 0', 'sync_age_seconds{name="box"')
    assert names_in(" ".join(samples)) == names_in(REFERENCE)
    assert names_in(GUIDE) <= names_in(REFERENCE)
    assert_alerts(site, samples)
    desk.ask("fact", "set", "desk", "is", "here")
    wait_for("confirmations", lambda: [one["state"] for one in desk.ask("status")["replica_states"]] == ["up_to_date"] * 3)

    box.power_off()
    samples = await_metrics(desk, "cluster_members_reachable 2", "cluster_available 1",
                            'cluster_reachable{name="box",role="member"} 0')
    assert_alerts(site, samples, "StrataMemberDown")

    desk.set_clock(61)
    wait_for("the notification", lambda: "is unreachable: box" in events.read_text())
    assert "is unreachable: box" in done(desk.strata("pending"))
    ages = {one["name"]: one["age_ms"] for one in desk.ask("status", "--stats")["stats"]["syncs"]}
    assert ages["box"] >= 60000, ages
    wait_for("health with two members", lambda: get(desk, "health")[0] == 200)

    pi.power_off()
    assert get(desk, "health")[0] == 503
    assert_alerts(site, await_metrics(desk, "cluster_available 0"), "StrataClusterUnavailable", "StrataMemberDown")

    boot(pi)
    boot(box)
    wait_for("no pending item", lambda: not desk.ask("pending")["cases"])
    wait_for("health again", lambda: get(desk, "health")[0] == 200)


if __name__ == "__main__":
    run(an_outage_shows)
