"""Turns the raw results into the tables and plots of docs/internals/failure-rates.md."""
import csv
import math
import random
import re
import statistics
import subprocess
from collections.abc import Callable
from pathlib import Path

from tally import FAILURES

Runs = list[dict[str, str]]
GREY = "#7d8590"  # like the colours of the bars, it is legible on white and on black
COLOURS = ("#3b8ed8", "#d98200", "#c05a9c")
# The heading of a column, what it counts, and out of what.
SHARES = {"lines lost": ("lost", "lines"), "steps redone": ("redone", "steps"), "effects duplicated": ("duplicated", "keys"),
          "stale reads": ("stale", "reads"), "requests refused": ("refused", "requests"), "effects never run": ("never run", "keys")}
WAITS = ("no failure", "coordinator dead", "remote dead", "all back")


def select(runs: Runs, **wanted: str) -> Runs:
    return [run for run in runs if wanted.items() <= run.items()]


def values(runs: Runs, column: str) -> list[str]:
    return list(dict.fromkeys(run[column] for run in runs))


def estimate(runs: Runs, *columns: str) -> tuple[float, float, float]:
    """Failures per 1,000 operations, or the mean of another column, with a 95 % bootstrap interval over the runs."""
    pairs = [(sum(float(run[column]) for column in columns), int(run["operations"]) / 1000 if columns[0] in FAILURES else 1)
             for run in runs]

    def ratio(sample: list[tuple[float, float]]) -> float:
        return sum(a for a, _ in sample) / (sum(b for _, b in sample) or 1)

    chance = random.Random(1)
    samples = sorted(ratio(chance.choices(pairs, k=len(pairs))) for _ in range(1000))
    return ratio(pairs), samples[25], samples[-26]


def cell(runs: Runs, column: str) -> str:
    if column == "operations":
        return total(runs, column)

    mean, low, high = (f"{n:.0f}" if n >= 10 else f"{n:.2g}" for n in estimate(runs, column))
    return mean if low == high else f"{mean} ({low}–{high})"


def total(runs: Runs, column: str) -> str:
    return f"{sum(int(run[column]) for run in runs):,}"


def share(runs: Runs, heading: str) -> str:
    part, whole = (sum(int(run[column]) for run in runs) for column in SHARES[heading])
    return f"{part / whole:.1%} ({part}/{whole})" if part else f"0/{whole}"


def wait(runs: Runs, column: str) -> str:
    def text(seconds: float) -> str:
        return "whole outage" if math.isinf(seconds) else f"{seconds * 1000:,.0f}"

    waits = [float(run[column]) for run in runs]
    median, longest = text(statistics.median(waits)), text(max(waits))
    return median if median == longest else f"{median} ({longest})"


def table(runs: Runs, columns: tuple[str, ...], show: Callable[[Runs, str], str]) -> str:
    rows = [["arm", *columns], ["---"] * (1 + len(columns))]
    for arm in values(runs, "arm"):
        own = select(runs, arm=arm)
        rows.append([arm, *(show(own, column) for column in columns)])
    return "".join(f"| {' | '.join(row)} |\n" for row in rows)


def plot(path: Path, title: str, series: dict[str, Runs], *columns: str) -> None:
    script = f"""set terminal svg size 860,320 dynamic font 'sans-serif,13' noenhanced
        set title '{title}' textcolor '{GREY}'; set border 3 linecolor '{GREY}'
        set tics nomirror textcolor '{GREY}'; set key top right textcolor '{GREY}'; set xtics scale 0
        set style data histograms; set style histogram errorbars gap 1; set style fill solid border rgb '{GREY}'
        set nonlinear y via log10(y + 1) inverse 10**y - 1; set ytics (0, 1, 10, 100, 1000)
        set yrange [0:2000]; set xrange [-0.6:]; set bmargin 3
        plot """
    script += ",".join(f"'-' using 2:3:4:xtic(1) title '{name}' linecolor '{colour}'" for name, colour in zip(series, COLOURS))
    for runs in series.values():
        script += "".join('\n"%s" %f %f %f' % (arm.replace(" ", "\\n", 1), *estimate(select(runs, arm=arm), *columns))
                          for arm in values(runs, "arm")) + "\ne"
    path.write_bytes(subprocess.run("gnuplot", input=script.encode() + b"\n", stdout=subprocess.PIPE, check=True).stdout)


def load(path: Path) -> Runs:
    return list(csv.DictReader(path.read_text().splitlines()))


def publish(folder: Path) -> None:
    runs = load(folder / "results.csv")
    busy, thinking = (select(runs, think_ms=think) for think in values(runs, "think_ms"))
    sizes = values(runs, "agents")
    for name, some, pace in ("thinking", thinking, "with"), ("busy", busy, "without"):
        plot(folder / f"{name}.svg", f"All failures per 1,000 operations, {pace} think time, no kills",
             {f"{n} agents": select(some, agents=n, kills="0") for n in sizes}, *FAILURES)
    plot(folder / "held-up.svg", f"Longest standstill of a run in ms, {sizes[0]} agents without think time",
         {name: select(busy, agents=sizes[0], kills=kills) for name, kills in (("no kills", "0"), ("kills", "1"))}, "held up ms")

    page = folder.with_suffix(".md")
    tables = [table(load(folder / "replicas.csv"), tuple(SHARES), share),
              table(load(folder / "downtime.csv"), WAITS, wait),
              table(select(thinking, agents=sizes[-1], kills="1"), ("operations", *FAILURES, "held up ms", "call ms"), cell),
              table(runs, ("operations", *FAILURES), total)]
    page.write_text(re.sub(r"(?m)^\| arm .*\n(\|.*\n)*", lambda _: tables.pop(0), page.read_text("utf-8")), "utf-8")
