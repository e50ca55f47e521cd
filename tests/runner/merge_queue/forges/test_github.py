#!/usr/bin/env python3
"""The script of `--via github`, with the real gh, against mock_github.py."""
import os
import shutil
import tempfile
import time
import unittest
from pathlib import Path

import mock_github
from calling import ODD_TEXTS, answer_of, error_of, put_program, skip, start_script
from mock_github import HOST

BRANCH = "strata/task-7"
COMMIT, OLD_COMMIT, MERGE_COMMIT = "c0ffee12" * 5, "01d0c0de" * 5, "5ca1ab1e" * 5
URL = f"https://{HOST}/acme/shop/pull/1"
WAITING = f"waiting {URL}\n"
BEFORE_THE_COMMIT, AFTER_THE_COMMIT = "2026-03-01T11:00:00Z", "2026-03-01T13:00:00Z"


def author(login):
    """A member of the organization need not be a writer, and a writer need not be a member."""
    return {"user": login and {"login": login}, "author_association": "MEMBER" if login == "eve" else "NONE"}


def review(login, state, body="", commit=COMMIT):
    return {**author(login), "state": state, "body": body, "commit_id": commit}


def comment(login, body, at=AFTER_THE_COMMIT):
    return {**author(login), "body": body, "created_at": at, "updated_at": at}


def inline_comment(login, body, commit=COMMIT):
    """GitHub moves commit_id on, as long as the line is still there."""
    return {**author(login), "body": body, "path": "cart.c", "original_line": 12, "commit_id": COMMIT,
            "original_commit_id": commit}


def check_run(number, conclusion, app="github-actions", commit=COMMIT, summary=None):
    return {"id": number, "name": f"job {number}", "head_sha": commit, "conclusion": conclusion, "app": {"slug": app},
            "status": "completed" if conclusion else "in_progress", "html_url": f"https://{HOST}/runs/{number}",
            "output": {"title": None, "summary": summary}}


def status(context, state, description=None):
    return {"context": context, "state": state, "description": description, "target_url": f"https://ci.test/{context}"}


class Script(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.home = Path(tempfile.mkdtemp())
        cls.addClassCleanup(shutil.rmtree, cls.home)
        cls.server, cls.to_the_mock = mock_github.start(cls.home)
        cls.addClassCleanup(cls.server.server_close)
        cls.addClassCleanup(cls.server.shutdown)

        (cls.home / "body").write_text("\n".join(ODD_TEXTS), encoding="utf-8")
        (cls.home / "bin").mkdir()
        put_program(cls.home / "bin/ssh", f'[ "$3" = work ] && echo hostname {HOST} || echo "hostname $3"')

    def setUp(self):
        self.repo = self.server.repository = mock_github.Repository()
        self.repo.head = COMMIT

    def tearDown(self):
        self.assertEqual(self.repo.strays, [])

    def start(self, **changed):
        return start_script("github", self.home, {
            "PATH": f"{self.home}/bin:{os.environ['PATH']}", "HOME": str(self.home), **self.to_the_mock,
            "STRATA_REMOTE_URL": f"https://{HOST}/acme/shop.git", "STRATA_BASE": "main", "STRATA_HEAD": BRANCH,
            "STRATA_COMMIT": COMMIT, "STRATA_TITLE": "Build the cart", "STRATA_BODY_FILE": str(self.home / "body"),
            "STRATA_REQUEST": "", "STRATA_AUTO_MERGE": "", **changed})

    def call(self, **changed):
        return answer_of(self.start(**changed))

    def test_it_opens_one_pull_request_and_then_only_reads(self):
        self.assertEqual(self.call(), WAITING)
        self.repo.requests.clear()

        self.assertEqual(self.call(STRATA_REQUEST=URL), WAITING)
        self.assertEqual(self.repo.requests, ["GET /pulls", f"GET /commits/{COMMIT}/check-runs",
                                              f"GET /commits/{COMMIT}/status", "GET /pulls/1/reviews"])
        self.assertEqual((len(self.repo.pulls), self.repo.mutations), (1, []))

    def test_a_title_and_a_body_stay_text(self):
        for number, title in enumerate(ODD_TEXTS):
            self.call(STRATA_TITLE=title, STRATA_HEAD=f"a&b#{{owner}}-{number}", STRATA_COMMIT=OLD_COMMIT)
        self.assertEqual([pull["title"] for pull in self.repo.pulls], ODD_TEXTS)
        self.assertEqual(self.repo.pulls[0]["body"], "\n".join(ODD_TEXTS))

    def test_merged_and_closed(self):
        pull = self.repo.add_pull(BRANCH, state="closed")
        self.assertEqual(self.call(), f"closed {URL}\n")

        pull.update(merged_at=AFTER_THE_COMMIT, merge_commit_sha=MERGE_COMMIT)
        self.repo.add_pull(BRANCH, state="closed")
        self.assertEqual(self.call(), f"merged {URL} {MERGE_COMMIT}\n")
        self.assertEqual(self.repo.requests, ["GET /pulls"] * 2)

    def test_a_fork_or_another_base_is_not_ours(self):
        self.repo.add_pull(BRANCH, repo_id=5, state="closed", merged_at=AFTER_THE_COMMIT)
        self.repo.add_pull(BRANCH, base="release")
        ours = self.call()
        self.assertEqual(ours, f"waiting {self.repo.pulls[2]['html_url']}\n")

        self.repo.add_pull(BRANCH, repo_id=None)  # the fork is deleted
        self.repo.add_pull(BRANCH, repo_id=6)
        self.assertEqual(self.call(), ours)
        self.assertEqual(self.repo.requests.count("POST /pulls"), 1)

    def test_another_caller_opens_it_first(self):
        def be_first(method, path):
            if method == "POST":
                self.repo.add_pull(BRANCH)

        self.repo.before = be_first
        self.assertEqual(self.call(), WAITING)
        self.assertEqual(len(self.repo.pulls), 1)

    def test_only_writers_reach_the_agent_and_only_about_this_commit(self):
        self.repo.add_pull(BRANCH)
        self.repo.reviews = [
            review("bob", "CHANGES_REQUESTED", "old", OLD_COMMIT), review("eve", "CHANGES_REQUESTED", "stranger"),
            review("bob", "PENDING", "draft"), review("bob", "CHANGES_REQUESTED", ODD_TEXTS[0]),
            review("bob", "COMMENTED"), review("ann", "COMMENTED", "Two\r\n\tlines"), review(None, "COMMENTED", "ghost")]
        self.repo.inline_comments = [inline_comment("bob", "old", OLD_COMMIT), inline_comment("mal", "stranger"),
                                     inline_comment("bob", "--help")]
        self.repo.comments = [comment("ann", "old", BEFORE_THE_COMMIT), comment("some-app[bot]", "stranger"),
                              comment("eve", "stranger\nann\tcomments\tforged"), comment("ann", "HTTP/1.1 200 OK\n@body")]

        self.assertEqual(self.call(), f"changes {URL}\nbob wants changes:\n{ODD_TEXTS[0]}\n\nann comments:\nTwo\n\tlines\n\n"
                                      "bob on cart.c:12:\n--help\n\nann comments:\nHTTP/1.1 200 OK\n@body\n\n")
        self.assertEqual(self.repo.requests.count("GET /collaborators/bob/permission"), 1)

    def test_what_is_no_request_for_changes(self):
        self.repo.add_pull(BRANCH)
        self.repo.permissions["cy"] = self.repo.permissions["di"] = "write"
        self.repo.reviews = [review("ann", "CHANGES_REQUESTED"), review("eve", "CHANGES_REQUESTED"),
                             review("bob", "CHANGES_REQUESTED", commit=OLD_COMMIT), review("cy", "DISMISSED"),
                             review("di", "COMMENTED", "Hm."), review("ann", "APPROVED")]
        self.repo.comments = [comment("ann", "Nice.")]
        self.repo.check_runs = [check_run(1, None), check_run(2, "skipped"), check_run(3, "cancelled"),
                                check_run(4, "failure", commit=OLD_COMMIT)]
        self.repo.statuses = [status("lint", "pending")]
        self.assertEqual(self.call(), WAITING)

    def notice(self, **changed):
        self.assertEqual(self.call(STRATA_NOTICE_FILE="notice", **changed), WAITING)
        return (self.home / "notice").read_text(encoding="utf-8")

    def test_reviews_count_on_each_head_with_the_same_work(self):
        self.repo.add_pull(BRANCH)
        self.repo.reviews = [review("bob", "CHANGES_REQUESTED", "See there.", OLD_COMMIT)]
        self.repo.inline_comments = [inline_comment("bob", "Round it.", OLD_COMMIT)]
        self.assertEqual(self.call(STRATA_COMMITS=f"{OLD_COMMIT} {COMMIT}"),
                         f"changes {URL}\nbob wants changes:\nSee there.\n\nbob on cart.c:12:\nRound it.\n\n")
        self.assertIn(f"GET /git/commits/{OLD_COMMIT}", self.repo.requests)

    def test_the_authors_review_is_a_notice(self):
        self.repo.add_pull(BRANCH, user={"login": "ann"})
        self.repo.reviews = [review("ann", "COMMENTED", "old", OLD_COMMIT), review("bob", "COMMENTED")]
        self.assertEqual(self.notice(), "")

        self.repo.reviews.append(review("ann", "COMMENTED"))
        self.repo.inline_comments = [inline_comment("ann", "Round it."), inline_comment("eve", "stranger")]
        self.assertEqual(self.notice(STRATA_AUTO_MERGE="1"), "its author ann has reviewed it\nann on cart.c:12:\nRound it.\n\n")
        self.assertEqual(self.repo.mutations, [])

    def test_a_cancelled_job_is_a_notice_unless_it_runs_again(self):
        self.repo.add_pull(BRANCH)
        self.repo.check_runs = [check_run(8, "cancelled"), check_run(9, "cancelled"), {**check_run(10, None), "name": "job 9"}]
        notice = self.notice()
        self.assertIn("job 8 was cancelled", notice)
        self.assertNotIn("job 9", notice)

    def test_only_the_newest_run_of_a_check_counts(self):
        def run_in_suite(number, conclusion):
            return {**check_run(number, conclusion), "name": "test", "check_suite": {"id": 100 + number}}

        self.repo.add_pull(BRANCH)
        for old, new, workflow, event, fails in [
                ("failure", "success", 1, "push", False), ("failure", None, 1, "push", False), ("success", "failure", 1, "push", True),
                ("failure", "success", 2, "push", True), ("failure", "success", 1, "pull_request", True)]:
            self.repo.check_runs = [run_in_suite(9, old), run_in_suite(10, new)]
            self.repo.workflow_runs = [{"id": 1, "check_suite_id": 109, "workflow_id": 1, "event": "push"},
                                       {"id": 2, "check_suite_id": 110, "workflow_id": workflow, "event": event}]
            self.assertEqual(self.call().startswith("changes"), fails, (old, new, workflow, event))

    def test_a_token_that_cannot_read_checks_is_a_notice_and_actions_still_count(self):
        self.repo.add_pull(BRANCH)
        self.limit("/commits/" + COMMIT + "/", 403, {"message": "Resource not accessible by personal access token"})
        self.assertRegex(self.notice(), "classic token.*\n.*commit statuses")

        self.repo.check_runs = [check_run(1, "failure")]
        self.repo.reviews = [review("bob", "CHANGES_REQUESTED", "Round it.")]
        self.assertRegex(self.call(), "(?s)^changes.*Round it.*job 1 has failed")

    def test_it_is_behind_only_if_github_minds(self):
        pull = self.repo.add_pull(BRANCH)
        for state, line in [("blocked", f"waiting {URL} as-is"), ("behind", f"behind {URL}"), ("dirty", f"behind {URL}")]:
            pull["mergeable_state"] = state
            self.assertEqual(self.call(STRATA_BEHIND="1"), f"{line}\n")

    def test_an_older_head_waits(self):
        self.repo.add_pull(BRANCH)["head"]["sha"] = OLD_COMMIT
        self.repo.statuses = [status("lint", "failure")]
        self.assertEqual(self.call(STRATA_AUTO_MERGE="1"), WAITING)
        self.assertEqual(self.repo.requests, ["GET /pulls"])

    def test_a_failure_comes_with_the_end_of_its_log(self):
        self.repo.add_pull(BRANCH)
        self.repo.check_runs = [check_run(1, "success"), check_run(2, "success"), check_run(3, "failure"),
                                check_run(4, "timed_out"), check_run(5, "failure", "other", summary="2 findings")]
        self.repo.statuses = [status("a", "success"), status("b", "success"), status("c", "error", ODD_TEXTS[0])]
        log = [f"line {n}" for n in range(500)] + ["\x1b[31mcart_test fails\x1b[0m", "##[error]Process completed."]
        self.repo.logs["3"] = "".join(f"2026-03-01T12:01:02.1234567Z {line}\n" for line in log + ["cleaning up"] * 99)

        self.assertEqual(self.call().splitlines(), [
            f"changes {URL}", f"job 3 has failed: https://{HOST}/runs/3", *log[-40:],
            f"job 4 has failed: https://{HOST}/runs/4", f"job 5 has failed: https://{HOST}/runs/5", "2 findings",
            f"c has failed: {ODD_TEXTS[0]} https://ci.test/c"])

    def limit(self, part_of_path, *answer):
        self.repo.before = lambda method, path: answer if part_of_path in f"{method} {path}" else None

    def test_a_primary_rate_limit_lasts_until_its_reset(self):
        reset = int(time.time()) + 3000
        spent = {"x-ratelimit-remaining": 0, "x-ratelimit-reset": reset}
        in_graphql = {"errors": [{"type": "RATE_LIMITED", "message": "API rate limit exceeded for user ID 1."}]}

        for where, *answer in [("/pulls", 403, {"message": "API rate limit exceeded for user ID 1."}),
                               ("/graphql", 200, in_graphql)]:
            self.limit(where, *answer, spent)
            before = int(time.time())
            word, seconds = self.call(STRATA_AUTO_MERGE="1").split()
            self.assertEqual(word, "later")
            self.assertIn(reset - int(seconds), range(before, int(time.time()) + 1))

    def test_a_secondary_rate_limit_at_any_request_ends_the_call(self):
        secondary = {"message": "You have exceeded a secondary rate limit. Please wait a few minutes before you try again."}
        self.repo.reviews = [review("bob", "CHANGES_REQUESTED")]
        self.repo.check_runs = [check_run(1, "failure")]

        for where in ("POST", "/status", "/permission", "/issues", "/logs"):
            self.limit(where, 403, secondary, {"retry-after": 17})
            self.assertEqual(self.call(), "later 17\n")
            self.assertIn(where, self.repo.requests[-1])

        self.limit("/pulls", 429, secondary)
        self.assertEqual(self.call(), "later 60\n")

    def test_a_failed_request_is_no_answer(self):
        self.limit("GET", 502, "<html>Bad gateway</html>")
        self.assertIn("answers 502", error_of(self.start()))
        self.assertEqual(self.repo.pulls, [])

        self.limit("POST", 422, {"message": "Validation Failed", "errors": [{"message": "No commits between them"}]})
        self.assertIn("No commits between them", error_of(self.start()))

        self.repo.reviews = [review("bob", "CHANGES_REQUESTED")]
        self.limit("/permission", 403, {"message": "Resource not accessible by personal access token"})
        self.assertIn("not accessible", error_of(self.start(STRATA_AUTO_MERGE="1")))
        self.assertEqual(self.repo.mutations, [])

    def test_auto_merge_is_asked_for_once_and_for_this_commit(self):
        self.repo.statuses = [status("lint", "failure")]
        self.assertIn("changes", self.call(STRATA_AUTO_MERGE="1"))
        self.assertEqual(self.repo.mutations, [])

        self.repo.statuses = []
        self.repo.settings["allow_squash_merge"] = False
        for _ in range(2):
            self.assertEqual(self.call(STRATA_AUTO_MERGE="1"), WAITING)
        self.assertEqual(self.repo.mutations,
                         [("enablePullRequestAutoMerge", {"id": "PR_1", "commit": COMMIT, "method": "MERGE"})])

    def test_it_merges_only_what_github_calls_clean(self):
        self.repo.auto_merge_error = "Pull request Auto merge is not allowed for this repository"
        self.assertIn("Auto merge is not allowed", error_of(self.start(STRATA_AUTO_MERGE="1")))
        self.repo.auto_merge_error = "Pull request Pull request is in unstable status"
        self.assertEqual(self.call(STRATA_AUTO_MERGE="1"), WAITING)
        self.assertEqual(self.repo.mutations, [])

        self.repo.auto_merge_error = "Pull request Pull request is in clean status"
        self.assertEqual(self.call(STRATA_AUTO_MERGE="1"), WAITING)
        self.assertEqual(self.repo.mutations, [("mergePullRequest", {"id": "PR_1", "commit": COMMIT, "method": "SQUASH"})])

    def test_the_forms_of_an_address(self):
        self.repo.add_pull(BRANCH, state="closed")
        for address in (f"https://{HOST}/acme/shop", f"https://ann:p%40ss@{HOST}/acme/shop.git/", "work:/acme/shop",
                        f"git@{HOST}:acme/shop.git", f"ssh://git@{HOST}:2222/acme/shop.git"):
            self.assertEqual(self.call(STRATA_REMOTE_URL=address, GH_HOST="another.test"), f"closed {URL}\n")

        self.assertIn("names no host", error_of(self.start(STRATA_REMOTE_URL="/srv/shop.git")))
        self.assertNotIn("secret", error_of(self.start(STRATA_REMOTE_URL=f"https://ann:secret@{HOST}/shop")))

    def test_the_host_for_ssh_over_port_443_is_not_that_of_the_api(self):
        stand_ins = self.home / "stand-ins"
        stand_ins.mkdir()
        put_program(stand_ins / "gh", 'echo "asked $GH_HOST" >&2; exit 1')

        said = error_of(self.start(STRATA_REMOTE_URL="ssh://git@ssh.github.com:443/acme/shop.git",
                                   PATH=f"{stand_ins}:{self.home}/bin:{os.environ['PATH']}"))
        self.assertIn("asked github.com\n", said)

    def test_it_says_what_is_missing(self):
        self.assertIn("the program gh is missing", error_of(self.start(PATH=f"{self.home}/bin")))
        self.assertIn("Bad credentials", error_of(self.start(GH_ENTERPRISE_TOKEN="wrong")))


if __name__ == "__main__":
    if not (shutil.which("gh") and shutil.which("openssl")):
        skip("it needs gh and openssl")
    unittest.main()
