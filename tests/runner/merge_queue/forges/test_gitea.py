#!/usr/bin/env python3
"""Landing on a protected branch of a real Gitea: the script of `--via gitea` alone, then whole nights.

    STRATA=build/strata STRATA_GITEA=DIR/bin/gitea tests/runner/merge_queue/forges/test_gitea.py [-k NAME]
"""
import json
import os
import shutil
import subprocess
import tempfile
import time
import unittest
from pathlib import Path

from calling import ODD_TEXTS, answer_of, error_of, put_program, skip, start_script
from gitea_server import PASSWORD, Gitea, Repository, wait_for

PROGRAM = os.environ.get("STRATA_GITEA") or shutil.which("gitea")
gitea = None


def setUpModule():
    global gitea
    gitea = Gitea()
    unittest.addModuleCleanup(gitea.stop)
    gitea.start(PROGRAM)


class InClone(unittest.TestCase):
    def setUp(self):
        self.home = Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.home, ignore_errors=True)
        self.work = self.home / "work"
        self.work.mkdir()
        self.environment = {"PATH": os.environ["PATH"], "HOME": str(self.home), "GIT_CONFIG_NOSYSTEM": "1",
                            "GITEA_TOKEN": gitea.bot_token, "LANG": "C.UTF-8"}
        (self.home / ".gitconfig").write_text("[user]\nname = Ann\nemail = ann@example.org\n")

        self.repo = Repository(gitea, self._testMethodName)
        self.git("clone", "-q", self.repo.address, ".")

    def git(self, *arguments):
        ended = subprocess.run(["git", *arguments], cwd=self.work, env=self.environment, capture_output=True, text=True)
        self.assertEqual(ended.returncode, 0, ended.stderr)
        return ended.stdout.strip()


class Script(InClone):
    branch = "strata/task-7"

    def setUp(self):
        super().setUp()
        (self.home / "body").write_text("\n".join(ODD_TEXTS), encoding="utf-8")
        self.url = f"{gitea.url}/ann/{self.repo.name}/pulls/1"
        self.waiting = f"waiting {self.url}\n"
        self.commit = self.new_commit("one")

    def new_commit(self, text):
        (self.work / "cart.c").write_text(f"{text}\n")
        self.git("add", ".")
        self.git("commit", "-qm", text)
        return self.git("rev-parse", "HEAD")

    def push(self):
        self.git("push", "-q", "origin", f"HEAD:refs/heads/{self.branch}")

    def start(self, **changed):
        return start_script("gitea", self.work, {
            **self.environment, "STRATA_REMOTE_URL": self.repo.address, "STRATA_BASE": "main", "STRATA_HEAD": self.branch,
            "STRATA_COMMIT": self.commit, "STRATA_TITLE": ODD_TEXTS[0], "STRATA_BODY_FILE": str(self.home / "body"),
            "STRATA_REQUEST": "", "STRATA_AUTO_MERGE": "", **changed})

    def call(self, **changed):
        return answer_of(self.start(**changed))

    def test_callers_share_one_pull_request_and_a_fork_has_its_own(self):
        self.push()
        self.repo.call("POST", "forks", by="eve")
        self.repo.call("POST", "pulls", by="eve", head=f"eve:{self.branch}", base="main", title="From a fork")

        callers = [self.start() for _ in range(3)]
        answers = [answer_of(caller) for caller in callers]
        ours, = [pull for pull in self.repo.pulls()[1:] if pull["state"] == "open"]
        self.assertEqual(answers, [f"waiting {ours['html_url']}\n"] * 3)
        self.assertEqual((ours["title"], ours["body"]), (ODD_TEXTS[0], "\n".join(ODD_TEXTS)))

        # The merge deletes the branch, and the caller may have lost the address.
        self.repo.set_status(self.commit, "success")
        self.repo.merge(ours["number"], "squash")
        merged = f"merged {ours['html_url']} {self.repo.call('GET', 'branches/main')['commit']['id']}\n"
        self.assertEqual([self.call(), self.call(STRATA_REQUEST=ours["html_url"])], [merged] * 2)

    def test_only_writers_reach_the_agent_and_only_about_this_commit(self):
        self.push()
        self.assertEqual(self.call(), self.waiting)
        self.repo.set_status(self.commit, "failure", "old")
        self.repo.review(1, "bob", "REQUEST_CHANGES", "old")
        self.repo.comment(1, "bob", "old")

        time.sleep(1)  # Gitea's times are whole seconds
        self.commit = self.new_commit("two")
        self.assertEqual(self.call(), self.waiting)
        self.push()
        wait_for("the new head", lambda: self.repo.pulls()[0]["head"]["sha"] == self.commit)

        def review(by, event, body, inline=None):
            comments = [{"path": "cart.c", "new_position": 1, "body": inline}] if inline else []
            return self.repo.review(1, by, event, body, commit_id=self.commit, comments=comments)

        review("eve", "REQUEST_CHANGES", "stranger", "stranger")
        self.repo.comment(1, "eve", "stranger")
        dismissed = review("ann", "REQUEST_CHANGES", "Dismissed.")
        self.repo.call("POST", f"pulls/1/reviews/{dismissed['id']}/dismissals", message="Never mind.")
        self.assertEqual(self.call(), self.waiting)

        review("bob", "REQUEST_CHANGES", ODD_TEXTS[0], "--help")
        self.repo.comment(1, "bob", "@body\n\ttwo lines")
        expected = (f"changes {self.url}\nbob wants changes:\n{ODD_TEXTS[0]}\n\nbob on cart.c:1:\n--help\n\n"
                    "bob comments:\n@body\n\ttwo lines\n\n")
        self.assertEqual(self.call(), expected)
        self.assertEqual(self.call(GITEA_TOKEN=gitea.admin_token), expected)

        review("bob", "APPROVED", "")
        self.assertEqual(self.call(), self.waiting)

    def test_the_authors_review_an_earlier_head_and_an_outdated_branch(self):
        self.push()
        self.assertEqual(self.call(STRATA_BEHIND="1", STRATA_AUTO_MERGE="1"), f"waiting {self.url} as-is\n")
        as_admin = {"STRATA_BEHIND": "1", "GITEA_TOKEN": gitea.admin_token}
        self.assertEqual(self.call(**as_admin), f"waiting {self.url} as-is\n")
        self.repo.call("PATCH", "branch_protections/main", block_on_outdated_branch=True)
        self.assertEqual(self.call(**as_admin), f"behind {self.url}\n")

        first = self.commit
        self.repo.review(1, "bot", "COMMENT", "Round it.", commit_id=first)
        self.assertEqual(self.call(STRATA_NOTICE_FILE="../notice"), self.waiting)
        self.assertEqual((self.home / "notice").read_text(), "its author bot has reviewed it\nbot comments:\nRound it.\n\n")

        self.repo.review(1, "bob", "REQUEST_CHANGES", "Test it.", commit_id=first)
        self.commit = self.new_commit("two")
        self.push()
        wait_for("the new head", lambda: self.repo.pulls()[0]["head"]["sha"] == self.commit)
        self.assertIn("bob wants changes:\nTest it.", self.call(STRATA_COMMITS=f"{first} {self.commit}"))

    def test_a_stalled_auto_merge_is_behind(self):
        self.repo.call("PATCH", "branch_protections/main", block_on_outdated_branch=True, enable_push=True)
        self.repo.call("POST", "contents/other", content="")
        self.push()
        self.repo.set_status(self.commit, "success")
        self.assertEqual(self.call(STRATA_BEHIND="1"), f"waiting {self.url} as-is\n")
        self.assertEqual(self.call(STRATA_BEHIND="1", STRATA_AUTO_MERGE="1"), f"behind {self.url}\n")

    def push_workflow(self):
        (self.work / ".gitea/workflows").mkdir(parents=True)
        (self.work / ".gitea/workflows/ci.yml").write_text("on: push\njobs:\n  test:\n    runs-on: any\n"
                                                           "    steps:\n    - run: make\n")
        self.commit = self.new_commit("two")
        self.push()

    def test_a_cancelled_job_is_reported(self):
        self.push_workflow()
        self.repo.fail_a_job(["slow"], "RESULT_CANCELLED")
        self.assertRegex(self.call(), "(?s)^changes.*cancelled")

    def test_a_failed_job_comes_with_the_end_of_its_log(self):
        self.push_workflow()
        log = [f"line {number}" for number in range(100)]
        self.repo.fail_a_job(log)
        for context in "abc":
            self.repo.set_status(self.commit, "success", context=context)

        first, failure = self.call().splitlines()
        self.assertEqual(first, f"changes {self.url}")
        self.assertRegex(failure, rf"test \(push\) has failed: .* {gitea.url}/ann/{self.repo.name}/actions/runs/")
        self.assertEqual(self.call(GITEA_TOKEN=gitea.admin_token).splitlines(), [first, failure, *log[-40:]])

    def test_a_renamed_branch_is_told_once_it_lacks_a_commit(self):
        self.push()
        self.assertEqual(self.call(), self.waiting)
        self.repo.call("PATCH", f"branches/{self.branch}", name="nicer")
        self.assertEqual(self.call(STRATA_REQUEST=self.url), self.waiting)

        self.commit = self.new_commit("two")
        self.assertIn("was renamed", error_of(self.start(STRATA_REQUEST=self.url)))

    def test_addresses_and_what_is_missing(self):
        self.push()
        name = self.repo.name
        self.assertEqual(self.call(STRATA_REMOTE_URL=f"{gitea.url}/ann/{name}/"), self.waiting)
        with self.assertRaisesRegex(OSError, "404"):
            self.repo.call("DELETE", "pulls/1/merge")  # nobody has asked for auto-merge

        self.repo.call("PATCH", "pulls/1", state="closed")
        for address in (f"git@forge.test:ann/{name}.git", f"ssh://git@forge.test:2222/ann/{name}"):
            self.assertEqual(self.call(STRATA_REMOTE_URL=address, GITEA_URL=f"{gitea.url}/"), f"closed {self.url}\n")

        self.assertIn("GITEA_TOKEN is not set", error_of(self.start(GITEA_TOKEN="")))
        self.assertIn("GITEA_TOKEN is not accepted", error_of(self.start(GITEA_TOKEN="wrong")))
        self.assertIn("the program curl is missing", error_of(self.start(PATH=str(self.home))))
        self.assertNotIn(PASSWORD, error_of(self.start(STRATA_REMOTE_URL=self.repo.address.replace(name, "other"))))

        # This curl only shows its arguments, and answers as a proxy with a rate limit does.
        put_program(self.home / "curl", 'echo "$*" >arguments; until [ "$1" = --dump-header ]; do shift; done\n'
                                        'printf "Retry-After: 17\\r\\n" >"$2"; printf 429')
        for address, site in [("git@forge.test:ann/shop", "https://forge.test"),
                              ("https://u:p@forge.test:8443/git/ann/shop.git", "https://forge.test:8443/git")]:
            self.assertEqual(self.call(STRATA_REMOTE_URL=address, PATH=f"{self.home}:{os.environ['PATH']}"), "later 17\n")
            arguments = (self.work / "arguments").read_text()
            self.assertIn(f"--url {site}/api/v1/repos/ann/shop/pulls/main/{self.branch}\n", arguments)
            self.assertNotIn(gitea.bot_token, arguments)


class Sharing(InClone):
    def test_share_notices_a_public_repository(self):
        for name, is_private in [("open-notes", False), ("closed-notes", True)]:
            gitea.call("POST", "user/repos", name=name, private=is_private)
            address = gitea.url.replace("//", f"//ann:{PASSWORD}@") + f"/ann/{name}.git"
            said = subprocess.check_output([os.path.abspath(os.environ["STRATA"]), "share", address, "--dry-run", "--json"],
                                           cwd=self.work, env=self.environment)
            self.assertEqual(json.loads(said)["data"].get("public"), None if is_private else True)


class Nights(InClone):
    def setUp(self):
        super().setUp()
        self.program = Path(os.environ["STRATA"]).resolve()
        self.environment |= {name: value for name, value in os.environ.items() if name.endswith("SAN_OPTIONS")}
        put_program(self.home / "agent", 'cat >"$HOME/brief-$STRATA_TASK"; echo work >>"part-$STRATA_TASK"\n'
                                         'echo "$STRATA_TASK" >>"$HOME/attempts"')
        self.strata("init", "--new")

    def strata(self, *arguments, status=0, stdin=subprocess.DEVNULL):
        ended = subprocess.run([self.program, *arguments], cwd=self.work, env=self.environment, stdin=stdin,
                               stdout=subprocess.PIPE, stderr=subprocess.STDOUT, encoding="utf-8")
        self.assertEqual(ended.returncode, status, ended.stdout)
        return ended.stdout

    def as_person(self, *arguments):
        keyboard, terminal = os.openpty()
        self.addCleanup(os.close, keyboard)
        self.addCleanup(os.close, terminal)
        return self.strata(*arguments, stdin=terminal)

    def night(self, status):
        return self.strata("run", "--", self.home / "agent", status=status)

    def begin_outage(self):
        gitea.connections_to_drop = 5
        self.addCleanup(setattr, gitea, "connections_to_drop", 0)

    def states(self):
        tasks = json.loads(self.strata("list", "--all", "--json"))["data"]
        return [task["state"] for task in sorted(tasks, key=lambda task: task["seq"])]

    def read(self, name):
        return (self.home / name).read_text(encoding="utf-8")

    def head_of(self, number):
        """Gitea notes a push in the pull request a moment later."""
        def head():
            shown = self.repo.call("GET", f"pulls/{number}")["head"]
            noted, pushed = (self.git("ls-remote", "origin", name).split()[0]
                             for name in (f"refs/pull/{number}/head", f"refs/heads/{shown['ref']}"))
            return shown["sha"] == noted == pushed and pushed

        return wait_for("the pull request's head", head)

    def files_on_main(self):
        self.git("fetch", "-q", "origin", "main")
        return self.git("ls-tree", "--name-only", "FETCH_HEAD").split()

    def test_a_pull_request_for_each_task(self):
        self.as_person("rules", "--land", "origin/main", "--check", "true", "--via", "gitea")
        for title in (ODD_TEXTS[0], "Is not wanted", "Needs the first"):
            self.strata("add", "--", title)
        self.strata("dep", "add", "3", "1")

        said = self.night(1)
        first, unwanted = self.repo.pulls()
        self.assertEqual([first["title"], unwanted["title"]], [ODD_TEXTS[0], "Is not wanted"])
        self.assertIn(first["html_url"], said)
        self.assertEqual(self.states(), ["landing", "landing", "waiting"])

        self.repo.set_status(self.head_of(1), "failure", "cart_test fails")
        self.repo.comment(1, "eve", "A stranger's advice")
        self.repo.call("PATCH", "pulls/2", state="closed")
        self.night(1)
        self.assertIn("cart_test fails", self.read("brief-1"))
        self.assertNotIn("stranger", self.read("brief-1"))
        self.assertIn(unwanted["html_url"], self.strata("pending"))
        self.as_person("cancel", "2")

        commit = self.head_of(1)
        self.repo.review(1, "eve", "REQUEST_CHANGES", "A stranger's wish", commit_id=commit)
        self.repo.review(1, "bob", "REQUEST_CHANGES", ODD_TEXTS[0], commit_id=commit)
        self.night(1)
        self.assertIn(ODD_TEXTS[0], self.read("brief-1").split("bob wants changes:")[1])
        self.assertNotIn("stranger", self.read("brief-1"))
        self.assertEqual(self.files_on_main(), ["README.md"])

        self.repo.set_status(self.head_of(1), "success")
        self.repo.merge(1, "squash")
        self.as_person("rules", "--auto-merge")

        # Only a pull request is left, so a run need not wait for the forge. The same command continues later.
        self.begin_outage()
        wait_for("the end of the outage", lambda: self.night(1) and gitea.connections_to_drop == 0)
        self.night(1)
        self.assertEqual(self.states(), ["done", "cancelled", "landing"])

        # Gitea takes no wish for auto-merge while it looks for conflicts. Then the next question brings it.
        wait_for("Gitea's look for conflicts", lambda: self.repo.call("GET", "pulls/3")["mergeable"])
        self.strata("land", status=5)
        self.assertEqual(self.files_on_main(), ["README.md", "part-1"])
        self.repo.set_status(self.head_of(3), "success")
        wait_for("the auto-merge", lambda: self.repo.call("GET", "pulls/3")["merged"])
        self.night(0)

        self.assertEqual(self.states(), ["done", "cancelled", "done"])
        self.assertEqual(self.files_on_main(), ["README.md", "part-1", "part-3"])
        self.assertEqual(self.git("show", "FETCH_HEAD:part-1").split(), ["work"] * 3)
        self.assertEqual(self.read("attempts").split(), ["1", "2", "1", "1", "3"])
        self.assertEqual([pull["merged"] for pull in self.repo.pulls()], [True, False, True])
        self.strata("audit", "--landing")

    def open_for_the_night(self):
        """Returns its number, and the files that it shows."""
        number = self.repo.call("POST", "pulls", head="night", base="main", title="A night")["number"]
        return number, [file["filename"] for file in self.repo.call("GET", f"pulls/{number}/files")]

    def test_a_pull_request_for_each_night(self):
        self.as_person("rules", "--land", "origin/main", "--check", "true")
        self.strata("add", "Build the cart")

        # After a refused push, a run would wait for minutes. So this task is done by hand.
        self.strata("claim", "1", "--agent", "cy")
        self.git("switch", "-qc", "cart")
        (self.work / "part-1").write_text("work\n")
        self.git("add", ".")
        self.git("commit", "-qm", "Build the cart")
        self.strata("done", "1", "--agent", "cy")
        self.strata("land", status=6)
        case = self.strata("pending")
        self.assertIn("--from origin/main", case)
        self.assertIn("--via", case)

        self.as_person("rules", "--land", "origin/night", "--from", "origin/main")
        self.assertIn(f"{gitea.url}/ann/{self.repo.name}/compare/main...night", self.night(0))
        number, files = self.open_for_the_night()
        self.assertEqual(files, ["part-1"])

        # Nothing on the forge reaches an agent. The person makes a task of it, and the night's work outlasts a closing.
        self.repo.set_status(self.head_of(number), "failure")
        self.repo.review(number, "bob", "REQUEST_CHANGES", "Test the cart.")
        self.repo.comment(number, "eve", "A stranger's advice")
        self.repo.call("PATCH", f"pulls/{number}", state="closed")
        self.strata("add", "Test the cart")
        self.begin_outage()
        self.night(0)
        self.assertEqual(gitea.connections_to_drop, 0)
        self.assertNotIn("stranger", self.read("brief-2"))

        number, files = self.open_for_the_night()
        self.assertEqual(files, ["part-1", "part-2"])
        self.repo.set_status(self.head_of(number), "success")
        self.repo.merge(number, "squash")

        self.strata("add", "Take payments")
        self.night(0)
        number, files = self.open_for_the_night()
        self.assertEqual(files, ["part-3"])
        self.repo.set_status(self.head_of(number), "success")
        self.repo.merge(number, "merge")

        self.assertEqual(self.files_on_main(), ["README.md", "part-1", "part-2", "part-3"])
        self.assertEqual(self.read("attempts").split(), ["2", "3"])
        self.strata("audit", "--landing")


if __name__ == "__main__":
    if not PROGRAM:
        skip("it needs Gitea: set STRATA_GITEA to the program, which conda-forge has")
    unittest.main()
