"""Runs the workflows of docs/guides/ci-jobs.md, with the guide's deploy script, against a real Gitea.

Two small classes play the runners: they check out a private repository, keep the cache, and run the page's shell steps.
GitHub's runner gets a new folder for each job, and GitLab's keeps its folder. `sudo` and `apt-get` are stand-ins.

The cache has the given program from the start. With --build, it is empty, and the first job builds this repository's HEAD.
"""

import argparse
import base64
import importlib
import json
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
from abc import ABC, abstractmethod
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import git_remotes
from jobs_soak import switch_off

forge = importlib.import_module("gitea_server")  # it has no type annotations

ROOT = Path(__file__).resolve().parents[2]
GUIDE = ROOT / "docs/guides/ci-jobs.md"
BRANCH = "release"  # Gitea protects its default branch
SKIPPED = 77
NOTHING_HAPPENED = 75
OUTPUT = "the password is swordfish"
UPLOAD = f"""echo {OUTPUT}
[ "$MISHAP" != upload ] || exit 9
[ "$MISHAP" != hang ] || {{ touch ~/hangs; sleep 600; }}
git rev-parse HEAD >>~/deployed"""


def block_of(heading: str, kind: str) -> str:
    text = GUIDE.read_text(encoding="utf-8").partition(f"## {heading}\n")[2]
    return str(re.findall(rf"```{kind}\n(.*?)```", text, re.S)[0])


def workflow_of(heading: str) -> Any:
    """Debian's PyYAML belongs to Debian's Python, which need not be the one that runs this test."""
    convert = "import json, sys, yaml; json.dump(yaml.safe_load(sys.stdin), sys.stdout)"
    return json.loads(subprocess.check_output(["/usr/bin/python3", "-c", convert], input=block_of(heading, "yaml"), text=True))


def write_script(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/sh\n{text}\n")
    path.chmod(0o755)


@dataclass
class Run:
    commit: str
    number: int  # as the host shows it
    attempt: int = 0


class Project(ABC):
    """A repository, its operator's clone, and its runner."""

    def __init__(self, home: Path, server: Any, strata: Path) -> None:
        self.home, self.server, self.strata = home, server, strata
        self.url = f"{server.url}/ann/{home.name}"
        self.cache, self.checkout = home / "cache", home / "runner/shop"
        self.env = {"PATH": f"{home}/bin:{os.environ['PATH']}", "HOME": str(home), "TMPDIR": str(home),
                    "GIT_CONFIG_NOSYSTEM": "1"}
        self.source = {"INSTALL_URL": f"file://{home}/no-source", "INSTALL_COMMIT": "none"}
        self.job_env: dict[str, str] = {}
        self.log = ""
        self.last_number = 471100

        write_script(home / "bin/sudo", 'exec "$@"')
        write_script(home / "bin/apt-get", 'echo "$@" >>~/packages')
        write_script(home / "bin/strata", 'echo "the job has not installed Strata"; exit 127')
        write_script(home / "desk/deploy.sh", block_of("Write the deploy script", "sh"))
        write_script(home / "desk/build", '[ "$MISHAP" != build ]')
        write_script(home / "desk/upload", UPLOAD)
        (home / ".gitconfig").write_text("[user]\nname = Ann\nemail = ann@example.org\n")

        repository = forge.Repository(server, home.name)
        server.call("PATCH", f"repos/ann/{home.name}", private=True)
        self.at_desk(f"""git init -q -b {BRANCH}; git remote add origin {repository.address}
            strata init --name desk; strata coordinator move --to-remote origin --yes; git add --all""")

    def at_desk(self, script: str) -> str:
        keyboard, terminal = os.openpty()
        env = self.env | {"PATH": f"{self.strata.parent}:{self.env['PATH']}", "SOAK_CLONE": str(self.home / "desk")}
        try:
            return subprocess.check_output(["bash", "-ec", script], cwd=self.home / "desk", env=env, stdin=terminal,
                                           text=True).strip()
        finally:
            os.close(keyboard)
            os.close(terminal)

    def new_number(self) -> int:
        self.last_number += 1
        return self.last_number

    def push(self) -> Run:
        commit = self.at_desk(f"git commit -qm Change --allow-empty; git push -q origin {BRANCH}; git rev-parse HEAD")
        return Run(commit, self.new_number())

    def as_the_guide_says(self, command: str, run: Run) -> None:
        page = GUIDE.read_text(encoding="utf-8")
        line = re.findall(rf"^\$ (strata {command} .*)", page, re.M)[0]
        self.at_desk(re.sub(r"deploy-\w+", f"deploy-{run.commit}", line))

    def step(self, script: str) -> None:
        step = subprocess.run(["bash", "-ec", script], cwd=self.checkout, env=self.job_env, text=True,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.log += step.stdout
        step.check_returncode()

    @abstractmethod
    def run_steps(self, run: Run) -> None:
        """Raises CalledProcessError at the first step that fails."""

    def job(self, run: Run, exit_code: int = 0, mishap: str = "") -> str:
        """Returns the job's log."""
        run.attempt += 1
        self.log = ""
        self.job_env = self.env | {"CI": "true", "MISHAP": mishap, "SOAK_CLONE": str(self.checkout),
                                   "GIT_TRACE": str(self.home / "trace")}
        ended_with = 0
        try:
            self.run_steps(run)
        except subprocess.CalledProcessError as failure:
            ended_with = failure.returncode
        finally:
            switch_off(self.checkout)

        print(f"--- {self.home.name}, {run}: exit {ended_with}\n{self.log[-2000:]}", flush=True)
        assert ended_with == exit_code, f"the job should exit with {exit_code}"
        return self.log

    def expect_deployed(self, *runs: Run) -> None:
        assert (self.home / "deployed").read_text().split() == [run.commit for run in runs]
        assert self.at_desk("strata sync >/dev/null; strata fact get production commit") == runs[-1].commit


class GitHub(Project):
    def check_out(self, run: Run, depth: int) -> None:
        """As actions/checkout does since version 6, the login is a header in a file outside the repository."""
        login = base64.b64encode(f"x-access-token:{self.server.bot_token}".encode()).decode()
        self.step(f"""git init -q -b {BRANCH}; git remote add origin {self.url}; git config gc.auto 0
            git config --file ~/login http.{self.server.url}/.extraheader 'AUTHORIZATION: basic {login}'
            git config "includeIf.gitdir:$PWD/.git.path" ~/login
            git fetch -q --no-tags {f'--depth={depth}' if depth else ''} origin {run.commit}
            git checkout -q --force -B {BRANCH} {run.commit}""")

    def run_steps(self, run: Run) -> None:
        workflow = workflow_of("On GitHub")
        checkout, cache, *steps = workflow["jobs"]["deploy"]["steps"]
        assert workflow["env"].keys() == self.source.keys()
        cached = self.home / cache["with"]["path"].removeprefix("~/")
        added_paths = self.home / "added-paths"
        self.job_env |= self.source | {"GITHUB_ACTIONS": "true", "GITHUB_JOB": "deploy", "GITHUB_SHA": run.commit,
                                       "GITHUB_RUN_ID": str(run.number), "GITHUB_RUN_ATTEMPT": str(run.attempt),
                                       "GITHUB_PATH": str(added_paths)}

        for leftover in (self.checkout, cached):
            shutil.rmtree(leftover, ignore_errors=True)
        self.checkout.mkdir(parents=True)
        added_paths.write_text("")
        self.check_out(run, checkout.get("with", {}).get("fetch-depth", 1))

        is_hit = self.cache.exists()
        if is_hit:
            shutil.copytree(self.cache, cached)
        conditions = {None: True, f"steps.{cache['id']}.outputs.cache-hit != 'true'": not is_hit}
        for step in steps:
            if conditions[step.get("if")]:
                self.job_env["PATH"] = ":".join([*added_paths.read_text().splitlines(), self.env["PATH"]])
                self.step(step["run"])
        if not is_hit:
            shutil.copytree(cached, self.cache)


class GitLab(Project):
    def run_steps(self, run: Run) -> None:
        pipeline = workflow_of("On GitLab")
        job = pipeline["deploy"]
        assert pipeline["variables"].keys() >= self.source.keys()
        cached = self.checkout / job["cache"]["paths"][0]
        run.number = self.new_number()  # a retry is a job with an id of its own
        url = self.url.replace("//", f"//gitlab-ci-token:{self.server.bot_token}@") + ".git"
        self.job_env |= self.source | {"GITLAB_CI": "true", "CI_JOB_ID": str(run.number), "CI_COMMIT_SHA": run.commit,
                                       "CI_REPOSITORY_URL": url}

        self.checkout.mkdir(parents=True, exist_ok=True)
        self.step(f"""git init -q -b {BRANCH}; git config remote.origin.url {self.url}.git
            git fetch -q {url} {BRANCH}; git checkout -f -q {run.commit}; git clean -ffdxq""")

        is_hit = self.cache.exists()
        if is_hit:
            shutil.copytree(self.cache, cached)
        self.step("\n".join(job["before_script"] + job["script"]))
        if not is_hit:
            shutil.copytree(cached, self.cache)


def first_run(project: Project) -> Run:
    run = project.push()
    assert OUTPUT in project.job(run)
    project.expect_deployed(run)

    assert f"job-{run.number}" in project.at_desk("strata history production commit")
    assert OUTPUT not in project.at_desk(f"strata op show deploy-{run.commit}")

    # Only the question whether the remote is public may ask for its URL and its branches.
    listings = re.findall(r"git ls-remote (\S+)", (project.home / "trace").read_text())
    assert set(listings) <= {"--get-url", "--heads"}, f"the job has probed the ledger's home: {listings}"
    return run


def failures_and_retries(project: Project) -> Run:
    run = project.push()
    project.job(run, NOTHING_HAPPENED, mishap="build")
    assert OUTPUT in project.job(run, 1, mishap="upload")
    assert str(run.number) in project.at_desk("strata pending")
    assert OUTPUT not in project.job(run, 1)

    project.as_the_guide_says("op again", run)
    project.job(run)
    return run


def cancellation(project: Project) -> Run:
    """GitHub signals only the step's shell, and then kills all processes. So Strata gets no time to report."""
    run = project.push()
    with ThreadPoolExecutor() as pool:
        job = pool.submit(project.job, run, -signal.SIGKILL, "hang")
        forge.wait_for("the upload", lambda: job.done() or (project.home / "hangs").exists())
        switch_off(project.checkout)
        job.result()

    assert str(run.number) in project.at_desk(f"strata op show deploy-{run.commit}")
    project.as_the_guide_says("op machine-off", run)
    project.as_the_guide_says("op settle", run)
    project.job(run)
    return run


def check_deployments(project: Project) -> None:
    project.cache.mkdir()
    shutil.copy(project.strata, project.cache)

    first = first_run(project)
    overtaken = project.push()
    retried = failures_and_retries(project)
    assert OUTPUT not in project.job(first)
    assert "not deployed" in project.job(overtaken, NOTHING_HAPPENED)
    project.expect_deployed(first, retried)

    cancelled = cancellation(project)
    refs = project.at_desk("git ls-remote origin 'refs/strata/*'").splitlines()
    assert len([ref for ref in refs if not ref.endswith("/ledger")]) == 1, f"a job has left a ref: {refs}"

    project.at_desk("strata op prune --older-than=1ms")
    assert "pruned" in project.job(first)
    project.expect_deployed(first, retried, cancelled)


def check_build(project: Project) -> None:
    head = subprocess.check_output(["git", "rev-parse", "HEAD"], cwd=ROOT, text=True).strip()
    missing_source = project.source
    project.source = {"INSTALL_URL": ROOT.as_uri(), "INSTALL_COMMIT": head}
    if shutil.which("ccache"):  # Meson uses it, so the second host need not compile again
        project.env["CCACHE_DIR"] = str(project.home.parent / "ccache")
    run = first_run(project)

    project.source = missing_source
    (project.home / "packages").unlink()
    project.job(run)

    # After a cache hit, a runner lacks the packages that the build installs.
    headers = subprocess.check_output(["objdump", "-p", project.cache / "strata"], text=True)
    needed = {name + version for name, version in re.findall(r"NEEDED +(lib\S+)\.so\.(\d+)", headers)}
    assert needed <= {"libc6", "libm6", *(project.home / "packages").read_text().split()}, needed


def main() -> None:
    hosts: dict[str, type[GitHub] | type[GitLab]] = {"github": GitHub, "gitlab": GitLab}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("strata", type=Path)
    parser.add_argument("hosts", nargs="+", choices=hosts)
    parser.add_argument("--build", action="store_true")
    args = parser.parse_args()

    beside_gitea = Path(git_remotes.GITEA or ".").parent
    actionlint = shutil.which("actionlint", path=f"{beside_gitea}:{os.environ['PATH']}")
    if not git_remotes.GITEA or not actionlint:
        print("SKIP: it needs Gitea and actionlint, which conda-forge has: see tests/README.md")
        sys.exit(SKIPPED)
    subprocess.run([actionlint, "-"], input=block_of("On GitHub", "yaml"), text=True, check=True)

    check = check_build if args.build else check_deployments
    server = forge.Gitea()
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as temporary:
        homes = [Path(temporary).resolve() / host for host in args.hosts]
        try:
            server.start(git_remotes.GITEA)
            for home in homes:
                check(hosts[home.name](home, server, args.strata.resolve()))
        finally:
            for home in homes:
                switch_off(home / "desk")
            server.stop()


if __name__ == "__main__":
    main()
