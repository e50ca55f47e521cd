"""A real Gitea for the tests: offline, on SQLite, and without root's rights, since it refuses those.

Gitea listens on a Unix socket, and a relay gives it a port on loopback. So no other test can take that port,
and the forge can be down for a while without a restart.

Ann owns the repositories. Bob and the bot may write to them, and Eve may only read.
"""
import json
import os
import pwd
import select
import shutil
import socket
import socketserver
import subprocess
import tempfile
import threading
import time
import urllib.error
import urllib.request
from pathlib import Path

NOBODY = 65534
PASSWORD = "a-password"
PATIENCE_S = 300
SETTINGS = """
RUN_USER = {user}
[server]
PROTOCOL = http+unix
HTTP_ADDR = {home}/socket
ROOT_URL = {url}/
DISABLE_SSH = true
OFFLINE_MODE = true
[database]
DB_TYPE = sqlite3
PATH = {home}/gitea.db
SQLITE_JOURNAL_MODE = WAL
SQLITE_TIMEOUT = 60000
[security]
INSTALL_LOCK = true
PASSWORD_HASH_ALGO = pbkdf2_v1
[api]
MAX_RESPONSE_ITEMS = 2
[queue]
TYPE = channel
[indexer]
ISSUE_INDEXER_TYPE = db
[cron.update_checker]
ENABLED = false
[picture]
DISABLE_GRAVATAR = true
[log]
LEVEL = Error
"""


def wait_for(what, condition):
    deadline = time.monotonic() + PATIENCE_S
    while not (result := condition()):
        assert time.monotonic() < deadline, f"waited in vain for {what}"
        time.sleep(0.1)
    return result


class Relay(socketserver.BaseRequestHandler):
    def handle(self):
        gitea = self.server.gitea
        with gitea.lock:
            if gitea.connections_to_drop > 0:
                gitea.connections_to_drop -= 1
                return

        with socket.socket(socket.AF_UNIX) as inner:
            other = {inner: self.request, self.request: inner}
            try:
                inner.connect(str(gitea.home / "socket"))
                while data := (source := select.select(other, [], [])[0][0]).recv(65536):
                    other[source].sendall(data)
            except OSError:
                pass  # one side has gone, and the other learns that now


class Gitea:
    def __init__(self):
        self.connections_to_drop = 0  # an outage lasts this long, so a slow machine sees the same one
        self.lock = threading.Lock()
        self.process = None
        self.opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

        # Root's own directories may be closed to the other user. That holds for the program too, so it gets a copy.
        self.home = Path(tempfile.mkdtemp(dir="/tmp"))
        self.relay = socketserver.ThreadingTCPServer(("127.0.0.1", 0), Relay)
        self.relay.daemon_threads = True
        self.relay.gitea = self
        self.url = f"http://127.0.0.1:{self.relay.server_address[1]}"
        threading.Thread(target=self.relay.serve_forever, daemon=True).start()

    def start(self, program):
        is_root = os.getuid() == 0
        user = pwd.getpwuid(NOBODY if is_root else os.getuid()).pw_name
        shutil.copy(program, self.home / "gitea")
        (self.home / "app.ini").write_text(SETTINGS.format(user=user, home=self.home, url=self.url))

        command = [self.home / "gitea", "--work-path", self.home, "--config", self.home / "app.ini"]
        if is_root:
            subprocess.run(["chown", "-R", f"{NOBODY}:{NOBODY}", self.home], check=True)
            command = ["setpriv", f"--reuid={NOBODY}", f"--regid={NOBODY}", "--clear-groups", *command]

        # Each hook of a push starts Gitea anew. With fewer collections of garbage, that takes half the time.
        environment = {"PATH": "/usr/local/bin:/usr/bin:/bin", "HOME": self.home, "USER": user, "GOGC": "400"}
        place = {"cwd": self.home, "env": environment}

        def gitea(*arguments):
            return subprocess.run([*command, *arguments], check=True, stdout=subprocess.PIPE, text=True, **place).stdout

        def add_user(name, *options):
            said = gitea("admin", "user", "create", "--username", name, "--email", f"{name}@example.org", "--password",
                         PASSWORD, "--must-change-password=false", "--access-token", *options)
            return said.split("successfully created... ")[1].split()[0]

        gitea("migrate")
        self.admin_token = add_user("ann", "--admin")
        self.bot_token = add_user("bot", "--access-token-scopes", "write:repository,read:issue")

        self.process = subprocess.Popen([*command, "web"], stdin=subprocess.DEVNULL, **place)
        wait_for("Gitea", self.answers)
        for name in ("bob", "eve"):
            self.call("POST", "admin/users", username=name, email=f"{name}@example.org", password=PASSWORD,
                      must_change_password=False)

    def answers(self):
        assert self.process.poll() is None, "Gitea has ended"
        try:
            return self.call("GET", "version")
        except OSError:
            return None

    def stop(self):
        if self.process:
            self.process.kill()
            self.process.wait()
        self.relay.shutdown()
        self.relay.server_close()
        shutil.rmtree(self.home, ignore_errors=True)

    def post(self, path, body, headers, method="POST"):
        request = urllib.request.Request(f"{self.url}/{path}", json.dumps(body).encode() if method != "GET" else None,
                                         {"Content-Type": "application/json", **headers}, method=method)
        try:
            with self.opener.open(request) as response:
                return json.loads(response.read() or "true")
        except urllib.error.HTTPError as error:
            error.msg = f"{method} {path}: {error.read().decode()}"
            error.close()
            raise

    def call(self, method, path, by="ann", **body):
        return self.post(f"api/v1/{path}", body, {"Authorization": f"token {self.admin_token}", "Sudo": by}, method)


class Repository:
    """Its branch main is protected, and needs the status `ci`."""

    def __init__(self, gitea, name):
        self.gitea = gitea
        self.name = name
        self.address = gitea.url.replace("//", f"//bot:{PASSWORD}@") + f"/ann/{name}.git"

        gitea.call("POST", "user/repos", name=name, auto_init=True, readme="Default", default_branch="main")
        self.call("POST", "branch_protections", rule_name="main", enable_status_check=True, status_check_contexts=["ci"])
        for writer in ("bob", "bot"):
            self.call("PUT", f"collaborators/{writer}", permission="write")

    def call(self, method, path, **body):
        return self.gitea.call(method, f"repos/ann/{self.name}/{path}", **body)

    def pulls(self):
        """All, the oldest first."""
        found, page = [], 1
        while items := self.call("GET", f"pulls?state=all&sort=oldest&page={page}"):
            found += items
            page += 1
        return sorted(found, key=lambda pull: pull["number"])

    def set_status(self, commit, state, description="", context="ci"):
        self.call("POST", f"statuses/{commit}", context=context, state=state, description=description,
                  target_url=f"https://ci.test/{context}")

    def review(self, number, by, event, body="", **more):
        return self.call("POST", f"pulls/{number}/reviews", by=by, event=event, body=body, **more)

    def comment(self, number, by, body):
        self.call("POST", f"issues/{number}/comments", by=by, body=body)

    def merge(self, number, method):
        """Gitea refuses while it looks for conflicts."""
        def merged():
            try:
                return self.call("POST", f"pulls/{number}/merge", Do=method, delete_branch_after_merge=True)
            except urllib.error.HTTPError as error:
                if "try again later" not in error.msg:
                    raise
                return False

        wait_for("the merge", merged)

    def fail_a_job(self, log, result="RESULT_FAILURE"):
        """Acts as a runner of Gitea Actions: takes the job that waits, and ends it with these lines."""
        def runner(procedure, **body):
            return self.gitea.post(f"api/actions/runner.v1.RunnerService/{procedure}", body, login)

        login = {}
        token = self.call("GET", "actions/runners/registration-token")["token"]
        registered = runner("Register", name="runner", token=token, labels=["any"])["runner"]
        login = {"x-runner-uuid": registered["uuid"], "x-runner-token": registered["token"]}

        task = wait_for("a job", lambda: runner("FetchTask").get("task"))["id"]
        runner("UpdateLog", taskId=task, rows=[{"time": "2026-03-01T12:00:00Z", "content": line} for line in log], noMore=True)
        runner("UpdateTask", state={"id": task, "result": result})
