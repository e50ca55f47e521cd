#!/usr/bin/env python3
"""git_host.py DIRECTORY - serves its repositories over HTTP on the loopback address.

It writes its port to DIRECTORY/port. While DIRECTORY/refusal has "STATUS SIZE", it answers each push
of more than SIZE bytes with that status, as a proxy before a Git host does. While DIRECTORY/password exists,
it asks for that, as the password or as the user. While DIRECTORY/closed has "STATUS TEXT", that is its
answer to everything. The repositories are private: only the user agent `member` needs no login.
"""
import base64
import http.server
import os
import pathlib
import subprocess
import sys

ROOT = pathlib.Path(sys.argv[1]).resolve()


class Host(http.server.BaseHTTPRequestHandler):
    def turn_away(self, status, text):
        self.send_response(status)
        self.send_header("Content-Type", "text/plain")
        self.send_header("WWW-Authenticate", "Basic realm=git")
        self.end_headers()
        self.wfile.write(text.encode())

    def answer(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        path, _, query = self.path.partition("?")
        refusal, password, closed = ROOT / "refusal", ROOT / "password", ROOT / "closed"
        login = base64.b64decode(self.headers.get("Authorization", "").removeprefix("Basic ")).decode()
        if password.exists() and password.read_text().strip() not in login.split(":"):
            self.turn_away(401, "Invalid token")
            return
        if not login and self.headers["User-Agent"] != "member":
            self.turn_away(401, "Members only")
            return
        if closed.exists():
            code, text = closed.read_text().split(" ", 1)
            self.turn_away(int(code), text)
            return
        if path.endswith("git-receive-pack") and refusal.exists():
            status, size = map(int, refusal.read_text().split())
            if len(body) > size:
                self.send_error(status)
                return

        environment = dict(
            os.environ, GIT_PROJECT_ROOT=str(ROOT), GIT_HTTP_EXPORT_ALL="1", REMOTE_USER="ann",
            REQUEST_METHOD=self.command, PATH_INFO=path, QUERY_STRING=query,
            CONTENT_TYPE=self.headers.get("Content-Type", ""),
            HTTP_CONTENT_ENCODING=self.headers.get("Content-Encoding", ""))
        output = subprocess.run(["git", "http-backend"], input=body, env=environment, capture_output=True).stdout
        self.send_response(200)
        self.flush_headers()
        self.wfile.write(output)

    do_GET = do_POST = answer


server = http.server.HTTPServer(("127.0.0.1", 0), Host)
(ROOT / "port").write_text(str(server.server_port))
server.serve_forever()
