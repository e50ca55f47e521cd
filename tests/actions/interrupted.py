"""A front end whose server is killed after each write of a request. The caller repeats it with its id."""

import contextlib
import http.client
import os
import shutil
import subprocess
import uuid
from pathlib import Path

from front_ends import Json
from served import Server
from workspace import PATIENCE_S, STRATA

# After a kill, these answer that the outcome is unknown; see tests/actions/remote/test_request_ids.py.
UNRESUMABLE = {"fact unset", "free", "unlock"}
UNRESUMABLE_OPTIONS = {"start-now", "take-over"}
# A request has a few writes. A refusal of the ledger or a renewal is written again at each arrival.
KILLS_MAX = 4


class MortalServer:
    def __init__(self, workspace):
        self.workspace = workspace
        self.program = Path(workspace.home, "bin/strata")
        self.program.parent.mkdir()
        shutil.copy(STRATA, self.program)
        shutil.copy(os.environ["STRATA_SERVE_MORTAL"], self.program.with_name("strata-serve"))
        self.death = ""

    def start(self, words, **streams):
        env = self.workspace.env | {"STRATA_DIE_AT": self.death}
        return subprocess.Popen([self.program, *words], cwd=self.workspace.dir, env=env, text=True, **streams)

    def try_call(self, death, request, request_id):
        """None: the server has died."""
        self.death = death
        server = Server(self)
        try:
            with contextlib.suppress(ConnectionError, http.client.IncompleteRead):
                return server.call(*request, headers={"Idempotency-Key": request_id})
            assert server.process.wait(PATIENCE_S) == -9
            return None
        finally:
            server.process.kill()
            server.process.communicate()

    def call(self, *request):
        """A repeat first orders an empty entry. So its second write is the next one of the action."""
        request_id = uuid.uuid4().hex
        deaths = ["append.written:1"] + ["append.written:2"] * (KILLS_MAX - 1) + [""]
        for death in deaths:
            reply = self.try_call(death, request, request_id)
            if reply is not None:
                return reply
            Interrupted.kills += 1
        raise AssertionError(f"{request}: the server died by itself")


class Interrupted(Json):
    actions = Json.actions - UNRESUMABLE
    kills = 0

    def __init__(self, workspace):
        self.secrets = workspace.secrets
        self.server = MortalServer(workspace)

    @classmethod
    def offers(cls, call):
        return super().offers(call) and not UNRESUMABLE_OPTIONS & set(call.options)

    def close(self):
        pass
