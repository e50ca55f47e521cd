#!/usr/bin/env python3
"""Serves the repositories of the current directory on loopback, and prints the port.

A push needs a login. If the file `private` exists, reading does too. With `silent`, a stranger gets no answer.
As a proxy, it forwards nothing, and notes each wanted host in `proxied`.
"""
import http.server
import os
import subprocess


class Host(http.server.BaseHTTPRequestHandler):
    def do_CONNECT(self):
        with open("proxied", "a") as log:
            print(self.path, file=log)
        self.send_error(403)

    def do_GET(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        is_stranger = "Authorization" not in self.headers
        if is_stranger and os.path.exists("silent"):
            self.rfile.read()
        elif is_stranger and (os.path.exists("private") or "receive-pack" in self.path):
            self.send_response(401)
            self.send_header("WWW-Authenticate", 'Basic realm="host"')
            self.end_headers()
        else:
            self.send_response(200)
            self.flush_headers()
            self.wfile.write(self.ask_git(body))

    do_POST = do_GET

    def ask_git(self, body):
        path, _, query = self.path.partition("?")
        request = {"REQUEST_METHOD": self.command, "PATH_INFO": path, "QUERY_STRING": query, "REMOTE_USER": "ann",
                   "CONTENT_TYPE": self.headers.get("Content-Type", ""), "GIT_PROJECT_ROOT": os.getcwd(),
                   "GIT_HTTP_EXPORT_ALL": "1"}
        return subprocess.run(["git", "http-backend"], input=body, env=os.environ | request, stdout=subprocess.PIPE).stdout


with http.server.ThreadingHTTPServer(("127.0.0.1", 0), Host) as server:
    print(server.server_port, flush=True)
    server.serve_forever()
