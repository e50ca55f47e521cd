"""old_etcd.py ADDRESS PORT - answers each request with the status of an empty etcd 3.4.23."""

import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

STATUS = b'{"header":{"revision":"1"},"version":"3.4.23","leader":"1"}'


class Status(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.send_response(200)
        self.send_header("Content-Length", str(len(STATUS)))
        self.end_headers()
        self.wfile.write(STATUS)


ThreadingHTTPServer((sys.argv[1], int(sys.argv[2])), Status).serve_forever()
