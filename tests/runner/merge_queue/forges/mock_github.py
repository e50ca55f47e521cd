"""A stand-in for one repository on GitHub Enterprise Server, written from GitHub's documentation of its APIs.

It listens on loopback as gh's proxy, and answers each tunnel itself. So gh can reach nothing else, and resolves no name.
A request that it does not know is noted in `strays`. Its pages have two items, so that every list has several.
"""
import json
import re
import ssl
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qsl, unquote, urlencode, urlsplit

HOST = "github.test"
LOG_HOST = "logs.test"
TOKEN = "the-token"
REPO = "/api/v3/repos/acme/shop"
REPO_ID = 1296269
PAGE_SIZE = 2
COMMIT_TIME = "2026-03-01T12:00:00Z"
NOT_FOUND = (404, {"message": "Not Found"})


class Repository:
    def __init__(self):
        self.pulls, self.reviews, self.inline_comments, self.comments = [], [], [], []
        self.check_runs, self.statuses = [], []
        self.workflow_runs = [{"id": 9}]
        self.logs = {}  # by the job
        self.head = ""  # where the branch of a new pull request is
        self.permissions = {"ann": "admin", "bob": "write", "eve": "read", "mal": "none"}
        self.settings = {"allow_squash_merge": True, "allow_merge_commit": True, "allow_rebase_merge": True}
        self.auto_merge_error = None
        self.before = lambda method, path: None  # may return the answer
        self.requests, self.mutations, self.strays = [], [], []

    def add_pull(self, branch, base="main", repo_id=REPO_ID, **more):
        number = len(self.pulls) + 1
        self.pulls.append({
            "number": number, "node_id": f"PR_{number}", "html_url": f"https://{HOST}/acme/shop/pull/{number}",
            "state": "open", "merged_at": None, "auto_merge": None, "merge_commit_sha": "7e57" * 10,
            "head": {"label": f"acme:{branch}", "ref": branch, "sha": self.head, "repo": repo_id and {"id": repo_id}},
            "base": {"ref": base, "repo": {"id": REPO_ID}}, **more})
        return self.pulls[-1]

    def find_pulls(self, query):
        found = [pull for pull in self.pulls if query.get("state", "open") in ("all", pull["state"])
                 and query.get("head") in (None, pull["head"]["label"])
                 and query.get("base") in (None, pull["base"]["ref"])]
        return found[::-1]

    def create_pull(self, body):
        label = f"acme:{body['head']}"
        if any(pull["head"]["repo"] == {"id": REPO_ID} for pull in self.find_pulls({"head": label, "base": body["base"]})):
            error = {"resource": "PullRequest", "code": "custom", "message": f"A pull request already exists for {label}."}
            return 422, {"message": "Validation Failed", "errors": [error]}
        return 201, self.add_pull(body["head"], body["base"], title=body["title"], body=body["body"])

    def mutate(self, body):
        name = re.search(r"\{ (\w+)\(input: ", body["query"])[1]
        if name == "enablePullRequestAutoMerge":
            if self.auto_merge_error:
                return 200, {"data": {name: None}, "errors": [{"type": "UNPROCESSABLE", "message": self.auto_merge_error}]}
            self.pulls[-1]["auto_merge"] = {"merge_method": body["variables"]["method"].lower()}

        self.mutations.append((name, body["variables"]))
        return 200, {"data": {name: {"clientMutationId": None}}}

    def permission(self, login):
        if login not in self.permissions:
            return 404, {"message": f"{login} is not a user"}
        return 200, {"permission": self.permissions[login], "user": {"login": login}}

    def log(self, job):
        if job not in self.logs:
            return 410, {"message": "Gone"}
        return 302, "", {"Location": f"https://{LOG_HOST}/{job}"}

    def answer(self, method, path, query, body):
        def page(items, key=None):
            number = int(query.get("page", 1))
            shown = items[(number - 1) * PAGE_SIZE:number * PAGE_SIZE]
            following = f'<https://{HOST}{path}?{urlencode({**query, "page": number + 1})}>; rel="next"'
            return (200, {"total_count": len(items), key: shown} if key else shown,
                    {"Link": following} if number * PAGE_SIZE < len(items) else {})

        routes = {
            f"GET {REPO}": lambda: (200, self.settings),
            f"GET {REPO}/pulls": lambda: page(self.find_pulls(query)),
            f"POST {REPO}/pulls": lambda: self.create_pull(body),
            rf"GET {REPO}/pulls/(\d+)": lambda number: (200, self.pulls[int(number) - 1]),
            f"GET {REPO}/actions/runs": lambda: page(self.workflow_runs, "workflow_runs"),
            f"GET {REPO}/actions/runs/9/jobs":
                lambda: page([{**one, "run_id": 9, "app": None, "output": None} for one in self.check_runs], "jobs"),
            rf"GET {REPO}/pulls/\d+/reviews": lambda: page(self.reviews),
            rf"GET {REPO}/pulls/\d+/comments": lambda: page(self.inline_comments),
            rf"GET {REPO}/issues/\d+/comments":
                lambda: page([one for one in self.comments if one["updated_at"] >= query.get("since", "")]),
            rf"GET {REPO}/commits/(\w+)/check-runs":
                lambda sha: page([one for one in self.check_runs if one["head_sha"] == sha], "check_runs"),
            rf"GET {REPO}/commits/(\w+)/status": lambda sha: page(self.statuses if sha == self.head else [], "statuses"),
            rf"GET {REPO}/git/commits/\w+": lambda: (200, {"committer": {"date": COMMIT_TIME}}),
            f"GET {REPO}/collaborators/([^/]+)/permission": self.permission,
            rf"GET {REPO}/actions/jobs/(\d+)/logs": self.log,
            r"GET /(\d+)": lambda job: (200, self.logs[job]),
            "POST /api/graphql": lambda: self.mutate(body),
        }
        self.requests.append(f"{method} {path.removeprefix(REPO)}")
        for pattern, handle in routes.items():
            if found := re.fullmatch(pattern, f"{method} {path}"):
                return self.before(method, path) or handle(*map(unquote, found.groups()))

        self.strays.append(f"{method} {path}")
        return NOT_FOUND


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_CONNECT(self):
        self.close_connection = True
        if self.path not in (f"{HOST}:443", f"{LOG_HOST}:443"):
            self.server.repository.strays.append(self.path)
            self.send_error(403)
            return

        self.send_response(200)
        self.end_headers()
        try:
            with self.server.tls.wrap_socket(self.connection, server_side=True) as tunnel:
                Handler(tunnel, self.client_address, self.server)
        except OSError:
            pass  # gh ends without closing its connections

    def do_GET(self):
        address = urlsplit(self.path)
        sent = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if self.headers["Host"] != LOG_HOST and self.headers["Authorization"] != f"token {TOKEN}":
            self.send(401, {"message": "Bad credentials"})
            return

        with self.server.lock:
            query = dict(parse_qsl(address.query))
            self.send(*self.server.repository.answer(self.command, address.path, query, json.loads(sent or "null")))

    do_POST = do_PUT = do_PATCH = do_DELETE = do_GET

    def send(self, status, body, headers=None):
        is_text = isinstance(body, str)
        content = (body if is_text else json.dumps(body)).encode()
        usual = {"Content-Type": "text/plain" if is_text else "application/json; charset=utf-8",
                 "Content-Length": len(content), "x-ratelimit-remaining": 4999, "x-ratelimit-reset": 4102444800}

        self.send_response(status)
        for name, value in {**usual, **(headers or {})}.items():
            self.send_header(name, str(value))
        self.end_headers()
        self.wfile.write(content)

    def log_message(self, *arguments):
        pass


def start(directory):
    """Returns the server, and the variables that lead gh to it alone."""
    certificate, key = directory / "certificate.pem", directory / "key.pem"
    subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=mock", "-days", "2",
                    "-addext", f"subjectAltName=DNS:{HOST},DNS:{LOG_HOST}", "-out", certificate, "-keyout", key],
                   check=True, capture_output=True)

    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    server.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    server.tls.load_cert_chain(certificate, key)
    server.lock = threading.Lock()
    server.repository = Repository()
    threading.Thread(target=server.serve_forever, daemon=True).start()

    proxy = f"http://127.0.0.1:{server.server_port}"
    return server, {"HTTPS_PROXY": proxy, "HTTP_PROXY": proxy, "GH_HOST": HOST,
                    "SSL_CERT_FILE": str(certificate), "SSL_CERT_DIR": str(directory / "no-others"),
                    "GH_ENTERPRISE_TOKEN": TOKEN, "GH_NO_UPDATE_NOTIFIER": "1", "GH_NO_EXTENSION_UPDATE_NOTIFIER": "1",
                    "GH_TELEMETRY": "false", "DO_NOT_TRACK": "1"}
