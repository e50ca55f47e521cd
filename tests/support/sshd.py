#!/usr/bin/env -S python3 -B
"""A real OpenSSH server on loopback, for tests and benchmarks.

    sshd.py FOLDER    serves until SIGTERM; FOLDER/config appears when it is ready

`ssh -F FOLDER/config hub` logs in as the current user, with FOLDER/key. FOLDER/log has a line "Accepted" for each login.
SIGUSR1 stops the present connections without closing them, as a change of network does. New ones still work.

The server is $STRATA_SSHD (see scripts/with-tools.sh), or else the system's. It gets its own list of accounts through
nss_wrapper. So it needs no account `sshd` on this machine, and runs none of the user's start-up files.
"""
import contextlib
import os
import pwd
import shlex
import signal
import socket
import subprocess
import sys
import threading
from pathlib import Path

PROGRAM = os.environ.get("STRATA_SSHD", "/usr/sbin/sshd")


class Sshd:
    """As a context manager, it serves in a thread. `command` is the value for core.sshCommand."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder.resolve()
        self.command = shlex.join(["ssh", "-F", str(self.folder / "config")])
        self.user = pwd.getpwuid(os.getuid()).pw_name
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.connections: list[subprocess.Popen[bytes]] = []
        self.thread = threading.Thread(target=self.serve, daemon=True)

    def __enter__(self) -> "Sshd":
        self.folder.mkdir(parents=True, exist_ok=True)
        for name in ("host_key", "key"):
            subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", self.folder / name], check=True)
        self.configure_server()
        self.configure_client()
        self.thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.listener.shutdown(socket.SHUT_RDWR)
        self.thread.join()
        self.listener.close()
        self.signal_connections(signal.SIGKILL)
        for connection in self.connections:
            connection.wait()

    def write(self, name: str, *lines: str) -> None:
        draft = self.folder / "draft"
        draft.write_text("".join(f"{line}\n" for line in lines))
        draft.replace(self.folder / name)

    def configure_server(self) -> None:
        self.write("log")
        self.write("authorized_keys", (self.folder / "key.pub").read_text())
        self.write("passwd", f"{self.user}:*:{os.getuid()}:{os.getgid()}::{self.folder}:/bin/sh",
                   "sshd:*:65533:65533::/:/bin/false")
        self.write("sshd_config", f'HostKey "{self.folder}/host_key"', f'AuthorizedKeysFile "{self.folder}/authorized_keys"',
                   "StrictModes no", "AuthenticationMethods publickey", "AcceptEnv GIT_PROTOCOL", "LogLevel VERBOSE",
                   "SetEnv PATH=/usr/local/bin:/usr/bin:/bin")

        # Started by root, sshd needs an empty directory for its unprivileged part. Debian has moved it.
        if os.getuid() == 0:
            for empty in ("/var/empty", "/run/sshd"):
                Path(empty).mkdir(mode=0o755, exist_ok=True)

    def configure_client(self) -> None:
        self.write("known_hosts", "hub " + (self.folder / "host_key.pub").read_text())
        self.write("config", "HostName 127.0.0.1", f"Port {self.listener.getsockname()[1]}", f"User {self.user}",
                   f'IdentityFile "{self.folder}/key"', "HostKeyAlias hub", f'UserKnownHostsFile "{self.folder}/known_hosts"')

    def serve(self) -> None:
        command = [PROGRAM, "-i", "-f", f"{self.folder}/sshd_config", "-E", f"{self.folder}/log"]
        accounts = {"LD_PRELOAD": "libnss_wrapper.so", "NSS_WRAPPER_PASSWD": f"{self.folder}/passwd", "NSS_WRAPPER_GROUP": "/etc/group"}
        while True:
            try:
                client, _ = self.listener.accept()
            except OSError:
                return
            with client:
                self.connections.append(
                    subprocess.Popen(command, stdin=client.fileno(), stdout=client.fileno(), env=accounts, start_new_session=True))

    def signal_connections(self, number: int) -> None:
        for connection in list(self.connections):
            if connection.poll() is None:
                with contextlib.suppress(ProcessLookupError):
                    os.killpg(connection.pid, number)

    def url(self, repository: Path) -> str:
        return f"hub:{repository.resolve()}"

    def logins(self) -> int:
        return (self.folder / "log").read_text().count("Accepted publickey")

    def sessions(self) -> int:
        return (self.folder / "log").read_text().count("Starting session")


if __name__ == "__main__":
    server = Sshd(Path(sys.argv[1]))
    signal.signal(signal.SIGUSR1, lambda *_: server.signal_connections(signal.SIGSTOP))
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    with server:
        while True:
            signal.pause()
