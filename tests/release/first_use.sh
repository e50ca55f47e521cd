#!/bin/sh
# first_use.sh - the README's first use, with the installed program, in a new project and with a scripted agent.
set -eu

at_terminal() {
    script -qec "$1" /dev/null </dev/null
}

cd "$(mktemp -d)"
cat >agent <<'END'
#!/bin/sh
echo "$STRATA_TASK_TITLE" >"task$STRATA_TASK"
END
chmod +x agent

git init -q -b main project
cd project
git config user.name t
git config user.email t@example.org
printf 'test:\n\ttest ! -e broken\n' >Makefile
printf -- '- [ ] %s\n' "build the API" "write the login form" >PLAN.md
at_terminal 'strata init --agents --yes'
git add -A
git commit -qm start

strata import PLAN.md
at_terminal 'strata rules --land main --check "make test"'
strata run --jobs 4 -- "$PWD/../agent"
strata report | grep '^2 tasks done'
[ "$(git show main:task2)" = "write the login form" ]
