"""Listens with the saved keys of a test machine. For each connection, it notes in KEYS/calls whether a request came.

    listen_with_keys.py KEYS HOST PORT
"""

import socket
import ssl
import sys
from pathlib import Path

# The two sides of a recovery share no keys. So this question goes to whoever answers, and tells nothing of the workspace.
RECOVERY_QUESTION = b"POST /cluster/recovery "

keys = Path(sys.argv[1])
context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
context.load_cert_chain(keys / "machine.crt", keys / "machine.key")


def brings_request(connection: socket.socket) -> bool:
    connection.settimeout(10)
    try:
        with context.wrap_socket(connection, server_side=True) as tls:
            start = tls.recv(4096)
            return bool(start) and not start.startswith(RECOVERY_QUESTION)
    except OSError:
        return False


with socket.create_server((sys.argv[2], int(sys.argv[3]))) as server, open(keys / "calls", "a") as calls:
    while True:
        print("request" if brings_request(server.accept()[0]) else "nothing", file=calls, flush=True)
