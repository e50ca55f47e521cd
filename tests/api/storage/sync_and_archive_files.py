#!/usr/bin/env python3
"""As state_files.py, for the files of sync, the snapshot and the archives.

    STRATA=build/strata tests/api/storage/sync_and_archive_files.py [PATTERN]
"""

import sys

sys.dont_write_bytecode = True

from state_files import STRATA, Row, Story, main, must  # noqa: E402

TABLE = [
    Row("state/snapshot/*.jsonl", "to be repaired|is damaged"),
    Row("state/snapshot/*.jsonl.gz", "spare"),
    # A person may move archives away, so only `history` tells of a missing one.
    Row("state/archive/*", "archive", ["emptied"]),
    # Without consent, sync refuses. The other files only save work.
    Row("state/sync/*"),
]


def on_laptop(w, *words):
    return w.run(STRATA, "-C", str(w.top / "laptop"), "--agent", "bob", *words)


def archive(w):
    return w.person("archive", "--older-than", "0s", "--yes")


def begin(w):
    must(w.run("git", "init", "-q", "-b", "main", "--template="),
         w.run("git", "init", "-q", "--template=", "../laptop"),
         w.run("git", "init", "-q", "--bare", "--template=", "../hub"),
         w.run("git", "init", "-q", "--bare", "--template=", "../stranger"),
         w.run("git", "remote", "add", "origin", str(w.top / "hub")),
         w.run("git", "-C", "../laptop", "remote", "add", "origin", str(w.top / "hub")),
         w.agent("init", "--new"),
         w.agent("add", "paused"),
         w.agent("fact", "set", "api", "port", "first-value"),
         w.person("sync", "origin", "--yes"),
         on_laptop(w, "init"))


def protect(w):
    must(w.person("pause"),
         w.agent("once", "--key", "key", "--", "true"),
         w.agent("fact", "set", "api", "port", "second-value"),
         archive(w),
         w.person("sync", "origin"),
         w.agent("fact", "set", "api", "host", "from-desk"),
         on_laptop(w, "fact", "set", "api", "user", "from-laptop"),
         on_laptop(w, "sync", "origin", "--yes"))


def sync_loses_records(w):
    if w.agent("sync").returncode != 0:
        return False
    on_laptop(w, "sync")
    arrived = on_laptop(w, "fact", "get", "api", "host").stdout + w.agent("fact", "get", "api", "user").stdout
    return "from-desk" not in arrived or "from-laptop" not in arrived


def history_hides_a_gap(w):
    history = w.agent("history", "api")
    return history.returncode == 0 and "first-value" not in history.stdout and "gap" not in history.stdout


BREACHES = {
    "pause": lambda w: w.agent("claim", "1").returncode == 0,
    "history": history_hides_a_gap,
    "consent": lambda w: w.agent("sync", str(w.top / "stranger")).returncode == 0,
    "exchange": sync_loses_records,
    "ledger stays here": lambda w: on_laptop(w, "op", "show", "key").returncode == 0,
}

if __name__ == "__main__":
    main(Story(begin, protect, ["state/sync/*", "state/snapshot/*", "state/archive/*"], TABLE, BREACHES))
