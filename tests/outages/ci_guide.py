"""Checks the workflow of docs/guides/ci-jobs.md with actionlint, and runs its steps against a real Gitea.

Each job has a shallow checkout of a private repository, with the access token in an HTTP header, as actions/checkout sets it.
"""

import base64
import importlib
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

import git_remotes

PAGE = Path(__file__).resolve().parents[2] / "docs/guides/ci-jobs.md"
BRANCH = "release"  # Gitea protects its default branch
SKIPPED = 77


def shell(where: Path, script: str, stdin: int = subprocess.DEVNULL, **variables: str) -> str:
    return subprocess.check_output(["bash", "-ec", script], cwd=where, env={**os.environ, **variables}, stdin=stdin, text=True)


def found_project(desk: Path, url: str) -> None:
    (desk / "ci").mkdir(parents=True)
    (desk / "ci/install-strata.sh").write_text("#!/bin/sh\nstrata --version\n")
    (desk / "deploy.sh").write_text('#!/bin/sh\necho "$GITHUB_RUN_ID" >>"$HOME/effects"\necho it is live\n')

    keyboard, terminal = os.openpty()
    shell(desk, f"""chmod +x deploy.sh ci/install-strata.sh; git init -q -b {BRANCH}; git remote add origin {url}
        strata init --name desk; strata coordinator move --to-remote origin --yes
        git add --all; git commit -qm Begin; git push -q origin {BRANCH}""", stdin=terminal)
    os.close(keyboard)
    os.close(terminal)


def run_job(root: Path, server: Any, steps: list[str]) -> str:
    login = base64.b64encode(f"x-access-token:{server.bot_token}".encode()).decode()
    root.mkdir()
    commit = shell(root, f"""git init -q -b {BRANCH}; git remote add origin {server.url}/ann/shop
        git config gc.auto 0; git config http.{server.url}/.extraheader 'AUTHORIZATION: basic {login}'
        git fetch -q --no-tags --depth=1 origin {BRANCH}; git checkout -q --detach FETCH_HEAD; git rev-parse HEAD""").strip()
    trace = root.with_suffix(".trace")
    printed = "".join(shell(root, step, CI="true", GITHUB_SHA=commit, GITHUB_RUN_ID=root.name, GIT_TRACE=str(trace))
                      for step in steps)
    requests = re.findall(r"built-in: git (fetch|push|ls-remote)", trace.read_text())
    print(f"job {root.name}:", *requests)
    assert "ls-remote" not in requests, "the job has probed the home, whose URL only has `.git` too"
    shutil.rmtree(root, ignore_errors=True)
    return printed


def check_jobs(home: Path, server: Any, steps: list[str]) -> None:
    for run_id in ("41", "42"):
        assert "it is live" in run_job(home / run_id, server, steps)
    assert (home / "effects").read_text() == "41\n", "the rerun has deployed again"

    history = shell(home / "desk", "strata sync; strata history production commit")
    assert "job-41" in history and "job-42" in history, history
    refs = shell(home / "desk", "git ls-remote origin 'refs/strata/*'").splitlines()
    assert len([ref for ref in refs if not re.search("/(ledger|f{15}.)$", ref)]) == 1, refs


def main() -> None:
    beside_gitea = Path(git_remotes.GITEA or ".").parent
    actionlint = shutil.which("actionlint", path=f"{beside_gitea}:{os.environ['PATH']}")
    if not git_remotes.GITEA or not actionlint:
        print("SKIP: it needs Gitea and actionlint, which conda-forge has: see tests/README.md")
        sys.exit(SKIPPED)

    workflow = re.findall(r"```yaml\n(.*?)```", PAGE.read_text(encoding="utf-8"), re.S)[0]
    subprocess.run([actionlint, "-"], input=workflow, text=True, check=True)

    forge = importlib.import_module("gitea_server")  # it has no type annotations
    server = forge.Gitea()
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as temporary:
        home = Path(temporary)
        path = f"{Path(sys.argv[1]).resolve().parent}:{os.environ['PATH']}"
        os.environ.clear()
        os.environ.update(PATH=path, HOME=temporary, GIT_CONFIG_NOSYSTEM="1")
        (home / ".gitconfig").write_text("[user]\nname = Ann\nemail = ann@example.org\n")
        try:
            server.start(git_remotes.GITEA)
            repository = forge.Repository(server, "shop")
            server.call("PATCH", "repos/ann/shop", private=True)
            found_project(home / "desk", repository.address)
            check_jobs(home, server, re.findall(r"- run: (.*)", workflow))
        finally:
            server.stop()


if __name__ == "__main__":
    main()
