"""Uses the ports of test machines with the saved keys of another one, and prints where that works.

    try_ports.py KEYS HOST:PORT...

It connects to each machine's three ports, and keeps the connections busy while the file KEYS/hold exists.
Then it prints a JSON object: the requests that work on these connections, and those that work on new ones.
"""

import http.client
import json
import ssl
import sys
import time
from pathlib import Path

# The offset of the port, the method, the path, and the status for a known machine.
REQUESTS = {
    "reports": (0, "POST", "/cluster/report", 200),
    "records": (0, "POST", "/exchange", 503),  # accepted, but it has no letter
    "etcd's clients": (1, "POST", "/v3/maintenance/status", 200),
    "etcd's members": (2, "GET", "/version", 200),
}
keys, endpoints = Path(sys.argv[1]), sys.argv[2:]
context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
context.check_hostname = False
context.verify_mode = ssl.CERT_NONE
context.load_cert_chain(keys / "machine.crt", keys / "machine.key")
Connections = dict[tuple[str, str], http.client.HTTPSConnection]


def connect() -> Connections:
    connections = {}
    for endpoint in endpoints:
        host, port = endpoint.split(":")
        for name, (offset, *_) in REQUESTS.items():
            connection = http.client.HTTPSConnection(host, int(port) + offset, context=context, timeout=60)
            connection.auto_open = 0
            try:
                connection.connect()
            except OSError:
                continue
            connections[endpoint, name] = connection
    return connections


def works(connection: http.client.HTTPSConnection, name: str) -> bool:
    _, method, path, expected = REQUESTS[name]
    try:
        connection.request(method, path, "{}" if method == "POST" else None)
        response = connection.getresponse()
        body = response.read()
    except (OSError, http.client.HTTPException):
        return False
    return response.status == expected or b'"machines"' in body


def working(connections: Connections) -> list[str]:
    return [f"{name} at {endpoint}" for (endpoint, name), one in connections.items() if works(one, name)]


held = connect()
(keys / "at-first.new").write_text(json.dumps(working(held)))
(keys / "at-first.new").rename(keys / "at-first")
while (keys / "hold").exists():
    working(held)
    time.sleep(1)
print(json.dumps({"held": working(held), "new": working(connect())}))
