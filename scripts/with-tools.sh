#!/bin/sh
# with-tools.sh COMMAND... - installs the programs without which some long tests skip themselves, and runs the command.
# with-tools.sh --sshd     - installs only the SSH server, and prints its path.
# with-tools.sh --gitea    - the same for Gitea.
#
# Those that Debian lacks come from conda-forge, so it needs micromamba. They stay in the user's cache.
set -eu
scripts=$(dirname "$0")
# The subshell keeps the locale and the umask of common.sh from the command.
conda() ( # NAME PACKAGE...
    # shellcheck source=packaging/common.sh
    . "$scripts/../packaging/common.sh"
    name=$1
    shift
    cached "conda-$name-$(echo "$@" | digest)" create "$@"
)

create() { # DIRECTORY PACKAGE...
    command -v micromamba >/dev/null || die "micromamba is missing. Unpack bin/micromamba of conda-forge's package into the PATH."
    prefix=$1/env
    shift
    micromamba create -qy -p "$prefix" --override-channels -c conda-forge "$@"
}

# Installing Debian's server would open port 22 of this machine.
install_sshd() {
    folder=$(conda openssh openssh)
    echo "$folder/env/bin/sshd"
}

# Debian has no Gitea.
install_gitea() {
    folder=$(conda gitea gitea=1.25 actionlint)
    echo "$folder/env/bin/gitea"
}

case $* in
--sshd)
    install_sshd
    exit
    ;;
--gitea)
    install_gitea
    exit
    ;;
esac

sshd=$(install_sshd)
gitea=$(install_gitea)

for purpose in check-long proof; do
    "$scripts/deps.sh" $purpose
done
for tool in etcd cbmc promtool; do
    "$scripts/debian-tool.sh" $tool >/dev/null
done

# Debian's Git has no hooks in its configuration, so the test of those needs a newer one.
git=$(conda git 'git>=2.54')
# The tests use Debian's gh, which is old. One part of `make check-all` uses this one.
gh=$(conda gh gh)
# Debian has no Jujutsu.
jj=$(conda jujutsu jujutsu)

export STRATA_NEW_GIT="$git/env/bin" STRATA_SSHD="$sshd" STRATA_GITEA="$gitea" STRATA_NEW_GH="$gh/env/bin"
export STRATA_JJ="$jj/env/bin/jj"
# A test that cannot install its own tools now fails, and is not skipped.
export STRATA_MUST_INSTALL=1
exec "$@"
