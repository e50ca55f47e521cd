#!/usr/bin/env python3
"""Each file of a machine is removed, emptied, or replaced by an older one. test_seats.py does that to etcd's data.

The cluster then works as before, or it refuses and `doctor` says so. A removed machine stays locked out.
"""

from pathlib import Path
from typing import Iterator

from clusters import PATIENT, advice, cluster_of, done, join, private_dir, run, status, stop_service
from machines import Machine, Site, wait_for
from saved_keys import SavedKeys

# For a file whose loss stops the cluster here: what `cluster status` then advises.
STOPS = {"config.json": "keys are not in your home", "roster.json": "list of machines is damaged",
         "machine.key": "cannot read or write the keys", "machine": "keys are not in your home",
         "ledger": "the ledger has not been moved into the cluster yet"}


def files_of(machine: Machine) -> dict[str, Path]:
    paths = [*(machine.root / ".strata/cluster").iterdir(), *private_dir(machine).iterdir()]
    return {path.name: path for path in paths if path.is_file() and path.suffix not in (".log", ".lock")}


def lost(path: Path) -> Iterator[str]:
    """Yields after each mishap, and puts the file back in the end."""
    text = path.read_bytes()
    path.unlink()
    yield "removed"
    path.write_bytes(b"")
    yield "emptied"
    path.write_bytes(text)


def serve(machine: Machine) -> None:
    machine.start(machine.program, "serve", "--port", "0")


def desk_after_an_operation(site: Site) -> Machine:
    (desk,) = cluster_of(site, "desk")
    done(desk.strata("once", "--key", "key", *PATIENT, "--", "true"))
    stop_service(desk)
    return desk


def assert_runs_only_once(desk: Machine) -> None:
    desk.strata("once", "--key", "key", "--", "touch", "ran")
    assert not (desk.root / "ran").exists()


def what_stops_the_cluster_is_named(site: Site) -> None:
    desk = desk_after_an_operation(site)
    files = files_of(desk)
    for name in STOPS:
        for mishap in lost(files[name]):
            if (name, mishap) == ("machine", "removed"):
                assert "has lost its id" in desk.strata("doctor").out
                assert_runs_only_once(desk)
                continue

            serve(desk)
            wait_for(f"the advice for {name}, {mishap}", lambda: STOPS[name] in advice(desk))
            said = desk.strata("doctor").out
            assert "are refused" in said or "is not the coordinator" in said, f"{name}, {mishap}: {said}"
            assert_runs_only_once(desk)
            stop_service(desk)


def the_rest_is_rebuilt(site: Site) -> None:
    desk = desk_after_an_operation(site)
    others = [path for name, path in files_of(desk).items() if name not in STOPS]
    for _ in zip(*map(lost, others)):
        serve(desk)
        wait_for("the cluster", lambda: bool(status(desk)["available"]))
        assert_runs_only_once(desk)
        stop_service(desk)
        assert all(path.read_bytes() for path in others)


def older_files_let_no_removed_machine_in(site: Site) -> None:
    (desk,), laptop = cluster_of(site, "desk"), site.add("laptop")
    join(laptop, desk, "--guest")
    saved = SavedKeys(laptop, desk)
    wait_for("keys that open all ports", saved.open_everything)
    older = {path: path.read_bytes() for name, path in files_of(desk).items() if name != "keys.json"}
    stop_service(laptop)
    desk.ask("cluster", "leave", "laptop", *PATIENT)
    stop_service(desk)

    # Without etcd, nobody corrects the older list of machines.
    for path, text in older.items():
        path.write_bytes(text)
    (private_dir(desk) / "data").rename(desk.root / "data")
    serve(desk)
    wait_for("the older list", lambda: len(status(desk)["machines"]) == 2)
    saved.assert_locked_out()


run(older_files_let_no_removed_machine_in, what_stops_the_cluster_is_named, the_rest_is_rebuilt)
