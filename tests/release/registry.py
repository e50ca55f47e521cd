#!/usr/bin/env python3
"""registry.py DIR - serves the files of a release on loopback, also as an npm registry. Prints its address."""
import hashlib
import json
import os
import sys
import tarfile
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path


class Registry(SimpleHTTPRequestHandler):
    def do_GET(self) -> None:
        file = next(Path().glob(f"{Path(self.path).name}-[0-9]*.tgz"), None)
        if file is None:
            return super().do_GET()
        with tarfile.open(file) as archive:
            member = archive.extractfile("package/package.json")
            assert member
            package = json.load(member)
        package["dist"] = {"tarball": f"http://{self.headers['Host']}/{file}",
                           "shasum": hashlib.sha1(file.read_bytes()).hexdigest()}
        version = package["version"]
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps({"name": package["name"], "dist-tags": {"latest": version},
                                     "versions": {version: package}}).encode())


if __name__ == "__main__":
    os.chdir(sys.argv[1])
    server = ThreadingHTTPServer(("127.0.0.1", 0), Registry)
    print(f"http://127.0.0.1:{server.server_port}", flush=True)
    server.serve_forever()
