#!/usr/bin/env python3
"""etcd_engine.py [-k PART_OF_A_NAME] - the etcd engine, on real processes and a real etcd."""
import itertools
import os
import shutil
import signal
import subprocess
import sys
import time
import unittest
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor

from etcd_world import CALLS, STRATA, Json, Machine, Reply, World, eventually, resume

TXN = "/v3/kv/txn"


class Ordering(World):
    def test_many_processes_on_two_machines(self) -> None:
        desk, box = self.pair()
        processes = [machine.start("locks=40") for machine in (desk, box) for _ in range(6)]
        names = [name for process in processes for name in resume(process).split()]
        self.assertEqual(len(names), 480)
        self.assertEqual(desk.head(), box.head())
        self.assertCountEqual(box.locks(), names)

    def waiting(self, machine: Machine) -> "subprocess.Popen[str]":
        """A stopped process, whose entry any other process may send."""
        sender = machine.stopped("stop-at=etcd.gathered", "lock=first")
        waiter = machine.stopped("stop-at=etcd.waits", "lock=waiter")
        self.assertEqual(resume(sender), "")
        return waiter

    def test_one_process_sends_for_another(self) -> None:
        desk, _ = self.pair()
        waiter = self.waiting(desk)
        desk.call("lock=last")
        self.assertTrue(any(b"waiter" in batch and b"last" in batch for batch in self.keys("e").values()))
        self.assertEqual(resume(waiter), "")
        self.assertNotIn(b"waiter", (desk.state / "strong/queue").read_bytes())

    def test_a_redaction_removes_the_texts_that_wait(self) -> None:
        desk, _ = self.pair()
        desk.strata("fact", "set", "db", "password", "hunter2-hunter2")
        waiter, queue = self.waiting(desk), desk.state / "strong/queue"
        self.assertIn(b"waiter", queue.read_bytes())
        desk.strata("redact", "hunter2-hunter2", "--yes")
        self.assertFalse(b"waiter" in queue.read_bytes())
        desk.call("lock=last")
        self.assertEqual(resume(waiter), "")
        self.assertCountEqual(desk.locks(), ["first", "waiter", "last"])

    def test_entries_that_the_index_file_lacks(self) -> None:
        desk, box = self.pair()
        first = desk.stopped("lock=one", "lock=two", "stop-at=etcd.gathered", "lock=three")
        desk.refuses("timeout", "lock=two")
        desk.call("lock=three")
        self.assertIn("timeout", resume(first))
        self.assertEqual(desk.head(), box.head())

    def test_a_sender_dies_at_every_step(self) -> None:
        for step in itertools.count(1):
            self.setUp()
            desk = self.alone("desk")
            desk.call(f"in={self.cluster}")
            waiter = self.waiting(desk)
            status = desk.run(f"die-at={step}:", "lock=dying", program=CALLS).returncode
            self.assertEqual(resume(waiter), "")
            desk.call("follow")
            self.assertIn(sorted(desk.locks()), (["first", "waiter"], ["dying", "first", "waiter"]))
            if status != -signal.SIGKILL:
                break
        self.assertGreater(step, 10)

    def test_a_stopped_sender_sends_late(self) -> None:
        desk, box = self.pair()
        sender = desk.stopped("stop-at=etcd.gathered", "lock=late")
        names = desk.call("locks=70").split()  # ends the segment
        self.assertEqual(resume(sender), "")
        self.assertEqual(desk.head(), box.head())
        self.assertEqual(box.locks(), names + ["late"])

    def test_a_machine_missed_many_segments(self) -> None:
        desk, box = self.pair()
        names = desk.call("locks=300").split() + box.call("locks=1").split()
        self.assertEqual(desk.head(), box.head())
        self.assertEqual(desk.locks(), names)

    def test_answers_are_lost_and_requests_come_late(self) -> None:
        desk, box = self.pair()
        sent: list[Json] = []

        def tamper(path: str, body: Json) -> Reply | None:
            if path == TXN:
                sent.append(body)
            if path == TXN and len(sent) % 3 == 1:
                return None
            reply = self.etcd.post(path, body)
            return None if path == TXN and len(sent) % 3 == 2 else reply

        desk.relay(tamper)
        names = desk.call("locks=6").split()
        for body in sent:
            self.etcd.post(TXN, body)
        box.call("follow")
        self.assertEqual(box.locks(), names)

    def slowly(self, path: str, body: Json) -> Reply:
        """The engine repeats the request meanwhile."""
        reply = self.etcd.post(path, body)
        time.sleep(0.35)
        return reply

    def test_a_slow_refusal_is_no_unknown_outcome(self) -> None:
        desk, box = self.pair()
        desk.relay(lambda path, body: (self.slowly if path == TXN else self.etcd.post)(path, body))
        asking = desk.stopped("stop-at=etcd.gathered", "unless=gate")
        box.call("lock=gate")
        self.assertEqual(resume(asking), "refused")
        box.call("out")
        desk.refuses("unavailable", "lock=late")

    def test_slow_answers(self) -> None:
        desk, _ = self.pair()
        desk.relay(self.slowly)
        desk.call("lock=slow", "follow")
        self.assertEqual(desk.locks(), ["slow"])

    def archived_meanwhile(self, point: str, *calls: str, before: str = "lock=other") -> tuple[str, list[str]]:
        """A sender stops at the point, and hears nothing until another machine has made the calls."""
        desk, box = self.pair()
        box.call(before)
        desk.relay(lambda path, body: (self.etcd.post(path, body), None)[path == TXN])
        sender = desk.stopped(f"stop-at=etcd.{point}", "lock=one")
        box.call(*calls)
        desk.relay(self.etcd.post)
        return resume(sender), desk.locks()

    def test_a_lost_answer_is_archived(self) -> None:
        self.assertEqual(self.archived_meanwhile("sent", "republish", "lock=last", "republish"), ("", ["other", "one", "last"]))

    def test_a_lost_refusal_is_archived(self) -> None:
        answer, locks = self.archived_meanwhile("sent", "locks=300", "republish", before="lock=one")
        self.assertIn("timeout", answer)
        self.assertEqual(locks.count("one"), 2)

    def test_a_request_comes_after_its_segment_was_archived(self) -> None:
        self.assertEqual(self.archived_meanwhile("gathered", "lock=last", "republish"), ("", ["other", "last", "one"]))

    def test_a_condition_that_was_not_ordered_is_no_unknown_outcome(self) -> None:
        desk, box = self.pair()
        desk.relay(lambda path, body: None if path == TXN else self.etcd.post(path, body))
        asking = desk.stopped("stop-at=etcd.sent", "unless=gate")
        box.call("lock=gate", "republish")
        desk.relay(self.etcd.post)
        self.assertEqual(resume(asking), "refused")

    def test_a_search_settles_a_request_before_its_sender(self) -> None:
        desk, box = self.pair()
        asking = desk.stopped("stop-at=etcd.gathered", "unless=gate")
        box.call("lock=gate", "republish")
        desk.call("follow")
        self.assertEqual(resume(asking), "refused")

    def test_an_overtaken_search_settles_nothing(self) -> None:
        desk, box = self.pair()
        box.call("lock=other", "republish")
        early = desk.stopped("stop-at=etcd.searched", "then-at=etcd.found", "follow")
        desk.call("follow")
        desk.relay(lambda path, body: (self.etcd.post(path, body), None)[path == TXN])
        sender = desk.stopped("stop-at=etcd.sent", "lock=one")
        box.call("lock=last", "republish")
        desk.relay(self.etcd.post)
        late = desk.stopped("stop-at=etcd.searched", "follow")
        early.send_signal(signal.SIGCONT)
        self.assertTrue(os.WIFSTOPPED(os.waitpid(early.pid, os.WUNTRACED)[1]))
        self.assertEqual([resume(process) for process in (sender, early, late)], ["", "", ""])
        self.assertEqual(desk.locks(), ["other", "one", "last"])

    def test_an_answer_was_archived_long_ago(self) -> None:
        for calls in ["locks=1100", "republish"], ["locks=520", "republish"] * 2:
            self.setUp()
            answer, locks = self.archived_meanwhile("sent", *calls)
            self.assertIn("outcome_unknown", answer)
            self.assertEqual(locks.count("one"), 1)

    def test_stale_reads(self) -> None:
        desk, box = self.pair()
        then = self.etcd.post("/v3/kv/range", {"key": self.key("floor")})[1]["header"]["revision"]

        def stale(path: str, body: Json) -> Reply:
            if path != "/v3/kv/range" or int(body.get("revision", 0)) != 0:
                return self.etcd.post(path, body)
            status, reply = self.etcd.post(path, {**body, "revision": then})
            return status, {**reply, "header": {"revision": then}}

        box.relay(stale)
        desk.call("lock=new")
        box.call("confirm")
        self.assertEqual(box.locks(), ["new"])

    def test_a_compaction_overtakes_a_read(self) -> None:
        desk, box = self.pair()

        def compacting(path: str, body: Json) -> Reply:
            if int(body.get("revision", 0)) != 0 and next(reads) == 0:
                later = self.etcd.post("/v3/kv/put", {"key": self.key("other")})[1]["header"]["revision"]
                self.etcd.post("/v3/kv/compaction", {"revision": later})
            return self.etcd.post(path, body)

        desk.call("lock=one")
        box.relay(compacting)
        for calls in (["confirm"], ["read-only", "confirm"]):
            reads = itertools.count()
            box.call(*calls)
        for spared in range(3):  # a search reads the floor, an archive and the segments
            reads = itertools.count(-spared)
            shutil.rmtree(box.state / "strong")
            box.call("follow")
            self.assertEqual(box.locks(), ["one"])

    def test_a_condition_sees_the_other_machine(self) -> None:
        desk, box = self.pair()
        asking = desk.stopped("stop-at=etcd.gathered", "unless=gate")
        box.call("lock=gate")
        self.assertEqual(resume(asking), "refused")
        self.assertEqual(desk.call("unless=other"), "done")

    def test_large_results(self) -> None:
        desk, box = self.pair()
        for key in "abcde":
            result = desk.strata("once", "--key", key, "--", "seq", "12000")
        self.assertEqual(box.strata("once", "--key", "e", "--", "seq", "12000"), result)
        self.assertEqual(desk.head(), box.head())

    def test_a_term_counts_from_when_a_machine_learns_it(self) -> None:
        desk, box = self.pair()
        day = 24 * 3600 * 1000
        desk.call("lock=door")
        box.refuses("timeout", f"later={2 * day}", f"clock-ahead={2 * day}", "follow", "lock=door")
        box.call(f"later={3 * day + 1000}", "lock=door")

    def test_cut_off(self) -> None:
        desk, _ = self.pair()
        paths: list[str] = []

        def no_leader(path: str, _: Json) -> Reply:
            paths.append(path)
            return 503, {"message": "etcdserver: no leader"}

        desk.relay(no_leader)
        desk.refuses("unavailable", "lock=one")
        paths.clear()
        desk.refuses("unavailable", "lock=two")
        self.assertNotIn(TXN, paths)
        self.assertLess(len(paths), 8)
        self.assertEqual(desk.call("state"), "open cut-off")
        desk.strata("add", "a task")
        self.assertIn("a task", desk.strata("list"))
        desk.connect(self.etcd.socket, "forward.sock")
        self.assertEqual(desk.call("follow", "lock=three", "state"), "open")
        self.assertEqual(desk.locks(), ["three"])

    def test_without_any_answer_the_outcome_is_unknown(self) -> None:
        desk, _ = self.pair()
        desk.relay(lambda path, body: None)
        desk.refuses("outcome_unknown", "wait=1000", "lock=one")
        desk.refuses("unavailable", "wait=200", "lock=two")

    def test_a_long_path(self) -> None:
        self.alone("x" * 150).call(f"in={self.cluster}", "lock=one")

    def test_a_handle_that_cannot_write(self) -> None:
        desk, box = self.pair()
        desk.call("lock=one")
        box.refuses("unavailable", "read-only", "wait=100", "confirm")
        box.call("follow")
        box.call("read-only", "confirm")


class Upkeep(World):
    def test_the_watch_brings_entries(self) -> None:
        desk, box = self.pair()
        box.start(*["follow=600000"] * 20)
        for name in "abc":
            desk.call(f"lock={name}")
            eventually(lambda: name in box.locks())

    def test_old_segments_become_archives(self) -> None:
        desk, box = self.pair()
        names = desk.call("locks=140", "upkeep", "upkeep").split()
        self.assertGreater(len(self.keys("e")), 140)
        desk.call("later=601000", "upkeep")
        self.assertLess(len(self.keys("e")), 64)
        box.call("lock=last")
        self.assertEqual(self.join("new", desk).locks(), names + ["last"])
        self.assertEqual(desk.head(), box.head())

    def test_machines_behind_dropped_entries_get_the_base(self) -> None:
        desk, box = self.pair()
        pay = ("once", "--key", "pay", "--", "sh", "-c", "echo paid >>../effects")
        desk.strata(*pay)
        desk.strata("lock", "acquire", "held", "--ttl", "1h")
        desk.strata("archive", "--older-than", "0s", "--drop", "--yes")
        desk.call("lock=last")
        for machine in box, self.join("new", desk):
            self.assertEqual(machine.head(), desk.head())
            self.assertEqual(machine.locks(), ["last"])
            self.assertIn("held", machine.strata("lock", "list"))
            machine.run(*pay)
        self.assertEqual((self.dir / "effects").read_text(), "paid\n")

    def test_two_machines_republish_at_once(self) -> None:
        desk, box = self.pair()
        desk.call("lock=one")
        reads = itertools.count()

        def overtaking(path: str, body: Json) -> Reply:
            reply = self.etcd.post(path, body)
            if body.get("key") == self.key("floor") and next(reads) == 0:
                slow.send_signal(signal.SIGSTOP)
                desk.call("republish")
                slow.send_signal(signal.SIGCONT)
            return reply

        box.relay(overtaking)
        slow = box.stopped("pause", "republish")
        self.assertEqual(resume(slow), "")
        self.assertEqual(self.join("new", desk).locks(), ["one"])

    def test_a_garbled_value_is_damage(self) -> None:
        desk, box = self.pair()
        desk.call("lock=one")
        self.put(max(self.keys("e")), "?")
        box.refuses("the ledger in etcd is damaged", "lock=two")

    def test_a_machine_is_gone_only_without_its_key(self) -> None:
        desk, box = self.pair()
        box.call("announce=box")
        machine = min(self.keys("m"))[2:]
        desk.call("announce=desk")
        self.assertEqual(desk.known_outcome(f"if-gone={machine}"), "present refused")
        lease = self.etcd.post("/v3/kv/range", {"key": self.key("m/" + machine)})[1]["kvs"][0]["lease"]
        self.etcd.post("/v3/lease/revoke", {"ID": lease})
        self.assertEqual(desk.call("announce", f"if-gone={machine}"), "gone done")
        box.call("announce")
        self.assertEqual(desk.known_outcome(f"if-gone={machine}"), "gone refused")

    def test_only_the_wrong_clock_is_blamed(self) -> None:
        desk, box = self.pair()
        fast = self.join("fast", desk)
        for _ in range(2):
            desk.call("announce", "clock")
            box.call("announce", "clock")
            fast.call("clock-ahead=3600000", "announce")
        fast.refuses("this machine's clock differs", "clock-ahead=3600000", "clock")

    def test_different_heads_stop_the_ledger(self) -> None:
        desk, box = self.pair()

        def changing(path: str, body: Json) -> Reply:
            status, reply = self.etcd.post(path, body)
            pairs = [pair for pair in reply.get("kvs", []) if len(pair["value"]) > 200]
            if len(pairs) == 2:  # this member has them in another order
                pairs[0]["value"], pairs[1]["value"] = pairs[1]["value"], pairs[0]["value"]
            return status, reply

        desk.call("lock=a", "lock=b", "announce")
        box.relay(changing)
        box.refuses("is stopped", "announce")
        desk.refuses("is stopped", "lock=c")

    def guard(self, level: int) -> str:
        """Begins the next segment, as a program of this level would."""
        segment = f"e/{int(max(self.keys('e')).split('/')[1], 16) + 1:016x}/"
        self.put(f"{segment}{0:016x}", f"{level:016x} {0:016x} ")
        return segment

    def test_a_newer_level(self) -> None:
        desk, box = self.pair()
        desk.call("lock=known")
        batch = max(self.keys("e").values(), key=len).decode()
        self.put(f"{self.guard(99)}{1:016x}", batch.replace("known", "newer"))
        box.refuses("version", "lock=mine")
        self.assertEqual((box.locks(), box.call("state")), (["known"], "newer"))
        box.refuses("version", "force")

    def test_no_entry_is_ordered_below_the_level_of_its_format(self) -> None:
        desk, _ = self.pair()
        for call in ("upkeep", "lock=a"):
            self.guard(1)
            desk.call("announce", call)
            guards = {key: value for key, value in self.keys("e").items() if key.endswith(f"/{0:016x}")}
            self.assertEqual(int(max(guards.items())[1][:16], 16), 2)

    def test_a_full_quota(self) -> None:
        self.etcd.kill()
        self.etcd.start("--quota-backend-bytes=2000000", "--backend-batch-limit=1")
        desk, box = self.pair()
        eventually(lambda: not self.put("history", "x" * 100_000))
        self.assertIn("no_space", desk.known_outcome("lock=refused"))
        self.assertEqual(desk.call("confirm", "state"), "open full")
        self.assertEqual(desk.call("room", "lock=after", "state"), "open")
        box.call("follow")
        self.assertEqual(box.locks(), ["after"])
        eventually(lambda: not self.put(f"live/{time.time()}", "x" * 1_000_000))
        eventually(lambda: desk.run("once", "--key", str(time.time()), "--", "seq", "12000").returncode != 0)
        self.etcd.kill()
        self.etcd.start()  # with a larger quota
        desk.call("room", "lock=last")
        self.assertEqual(desk.head(), box.head())


class Moving(World):
    def test_in_and_out_whole(self) -> None:
        desk = self.alone("desk")
        once = ("once", "--key", "pay", "--", "sh", "-c", "echo $$")
        result = desk.strata(*once)
        before = desk.strata("log", "--ops")
        handle = desk.stopped("lock=a", "pause", "lock=b")
        desk.call(f"in={self.cluster}")
        self.assertEqual(resume(handle), "")
        box = self.join("box", desk)
        self.assertEqual(box.strata(*once), result)
        box.refuses("in a cluster", "force-here")
        handle = box.stopped("lock=c", "pause", "lock=d")
        box.call("out")
        self.assertEqual(resume(handle), "")
        desk.refuses("unavailable", "lock=late")
        self.assertEqual(desk.call("state", "detach", "state").split(), ["ended", "none"])
        desk.refuses("is not the coordinator", "lock=late")
        desk.strata("merge-state", box.dir)
        self.assertEqual((desk.head(), desk.locks()), (box.head(), list("abcd")))
        self.assertTrue(box.strata("log", "--ops").startswith(before))

    def test_moves_beside_busy_processes(self) -> None:
        desk = self.alone("desk")
        with ThreadPoolExecutor() as pool:
            moves = pool.submit(desk.call, *[call for i in range(4) for call in (f"in={self.cluster + i}", "out")])

            def work(_: int) -> list[str]:
                lines = []
                while not moves.done():
                    lines += desk.run("locks=5", program=CALLS).stdout.splitlines()
                return lines

            lines = [line for some in pool.map(work, range(3)) for line in some]
        moves.result()
        ordered = desk.locks()
        for line in lines:
            self.assertTrue(ordered.count(line) == 1 or line.startswith(("unavailable", "outcome_unknown")), line)
        desk.call("lock=last")

    def test_a_restored_or_lost_copy_reads_on(self) -> None:
        desk = self.alone("desk")
        strong = desk.state / "strong"
        shutil.copytree(strong, self.dir / "before")
        desk.call(f"in={self.cluster}", "lock=a")
        shutil.copytree(strong, self.dir / "within")
        names = ["a"] + desk.call("locks=2").split()
        for backup in ("before", "within", None):
            shutil.rmtree(strong)
            if backup:
                shutil.copytree(self.dir / backup, strong)
            names += desk.call("locks=1").split()
            self.assertEqual(desk.locks(), names)

    def test_a_copied_machine_does_not_decide(self) -> None:
        desk, _ = self.pair()
        shutil.copytree(desk.dir, self.dir / "copy", symlinks=True)
        Machine(self, "copy").refuses("was copied", "lock=one")
        desk.dir.rename(self.dir / "renamed")
        Machine(self, "renamed").call("lock=one")

    def test_a_lock_holds_for_a_machine_without_its_run_file(self) -> None:
        desk, _ = self.pair()
        shutil.copytree(desk.dir, self.dir / "copy", symlinks=True)
        Machine(self, "copy").call(f"attach={self.cluster}")
        script = '"$0" -C ../copy lock acquire db --agent bob; echo $?; mv .strata/strong lost; "$0" lock acquire db --agent bob; echo $?'
        self.assertEqual(desk.run("lock", "db", "--", "sh", "-c", script, STRATA).stdout.split(), ["5", "5"])

    def test_etcd_went_back_in_time(self) -> None:
        desk, box = self.pair()
        self.etcd.kill()
        subprocess.run(["cp", "-r", "--sparse=always", self.etcd.data, self.dir / "backup"], check=True)
        self.etcd.start()
        desk.call("lock=forgotten")
        self.etcd.kill()
        shutil.rmtree(self.etcd.data)
        shutil.move(self.dir / "backup", self.etcd.data)
        self.etcd.start()
        handle = box.stopped("lock=instead", "pause", "lock=again")
        desk.refuses("is stopped", "lock=more")
        box.refuses("is stopped", "lock=more")
        self.assertEqual((desk.call("state"), box.call("state")), ("stopped", "stopped"))
        desk.call("force")
        self.assertEqual(desk.head(), box.head())
        self.assertEqual(resume(handle), "")
        self.assertEqual(box.locks(), ["forgotten", "again"])
        self.assertEqual(len(list(box.state.glob("quarantine/strong-*"))), 1)
        self.assertIn("outcome unknown", box.run("once", "--key", "unknown", "--", "true").stderr)

    def test_recovery_in_an_empty_etcd(self) -> None:
        desk, box = self.pair()
        desk.call("lock=kept")
        self.etcd.post("/v3/kv/deleterange", {"key": self.key(""), "range_end": self.key("~")})
        box.refuses("is stopped", "lock=early")
        desk.call("force")
        box.call("lock=new")
        self.assertEqual((box.locks(), box.head()[0]), (["kept", "new"], 2))

    def test_a_later_generation_elsewhere_stops_the_cluster(self) -> None:
        desk, box = self.pair()
        box.call("lock=a")
        desk.strata("merge-state", box.dir)
        desk.call("lock=b")
        box.call("detach", "force-here")
        self.assertIn("is stopped", desk.run("merge-state", box.dir).stderr)
        desk.refuses("is stopped", "lock=c")

    def test_sync_leaves_all_machines_deciding(self) -> None:
        desk, box = self.pair()
        hub = self.dir / "hub"
        desk.strata("init", "--bare", hub, program="git")
        for machine in (desk, box):
            machine.strata("init", program="git")
        for machine in (desk, box, desk, box):
            machine.call("locks=2")
            machine.strata("sync", hub, "--ledger", "--yes")
        self.assertEqual(desk.head(), box.head())
        reader = Machine(self, "reader")
        desk.strata("init", reader.dir, program="git")
        reader.strata("init", "--join", hub)
        reader.strata("sync", hub, "--yes")
        self.assertEqual(reader.head(), box.head())
        reader.refuses("is not the coordinator", "lock=one")


class KilledMoves(World):
    def killed_at_every_step(self, prepare: Callable[[], list[str]], move: Callable[[], str], state: str) -> None:
        label = "" if os.environ.get("STRATA_BOTH_ENGINES") else "etcd."  # or also within the log's steps
        for step in itertools.count(1):
            self.setUp()
            desk = self.alone("desk")
            desk.call("lock=before", *prepare())
            status = desk.run(f"die-at={step}:{label}", move(), program=CALLS).returncode
            between = ["between"] * (desk.run("lock=between", program=CALLS).returncode == 0)
            self.assertEqual(desk.call(move(), "lock=after", "state"), state)
            if state == "open":
                shutil.rmtree(desk.state / "strong")
                desk.call("follow")
            self.assertEqual([name for name in desk.locks() if name != "between" or between], ["before", *between, "after"])
            if status != -signal.SIGKILL:
                break
        self.assertGreater(step, 4)

    def test_killed_moving_in(self) -> None:
        self.killed_at_every_step(list, lambda: f"in={self.cluster}", "open")

    def test_killed_moving_out(self) -> None:
        self.killed_at_every_step(lambda: [f"in={self.cluster}"], lambda: "out", "none")

    def test_killed_recovering(self) -> None:
        self.killed_at_every_step(lambda: [f"in={self.cluster}"], lambda: "force", "open")


if __name__ == "__main__":
    if len(sys.argv) > 1:
        unittest.main()
    # The tests mostly wait, so the classes run side by side.
    children = [subprocess.Popen([sys.executable, __file__, one.__name__]) for one in World.__subclasses__()]
    sys.exit(any([child.wait() for child in children]))
