#!/bin/sh
# first_use.sh - the README's three examples, with the installed program and a scripted Claude Code. It needs only git and make.
set -eux

docs=$(dirname "$(realpath "$(command -v strata)")")/../share/doc/strata/docs
[ -s "$docs/guides/tour.md" ]
[ -s "$docs/concepts/layers.svg" ]

top=$(mktemp -d)
trap 'rm -rf "$top"' EXIT
cd "$top"
mkdir bin home laptop server
export HOME="$top/home" PATH="$top/bin:$PATH"
unset XDG_CONFIG_HOME XDG_STATE_HOME XDG_DATA_HOME XDG_CACHE_HOME GIT_CONFIG_GLOBAL
exec </dev/null

git config --global user.name t
git config --global user.email t@example.org
git init -q -b main project
printf 'test:\n\ttest ! -e broken\n' >project/Makefile
git -C project add Makefile
git -C project commit -qm Begin
git clone -q --bare project hub
git -C project remote add origin "$top/hub"
git init -q --bare agents.git

# Share a workspace between machines
cd "$top/laptop"
echo Notes >MEMORY.md
echo '- [ ] index the photos' >QUEUE.md
script -qec 'strata share ../agents.git --yes' /dev/null

cd "$top/server"
strata share ../agents.git --yes
[ "$(cat MEMORY.md)" = Notes ]
strata next | grep 'index the photos'
strata "done" 1

# Never send twice
cd "$top/project"
strata init
[ "$(strata once --key invoice-7 -- echo "invoice sent")" = "invoice sent" ]
[ "$(strata once --key invoice-7 -- echo "invoice sent" 2>note)" = "invoice sent" ]
grep 'not run again' note

script -qec 'strata coordinator move --to-remote origin --yes' /dev/null
git add .strata-ledger
git commit -qm Ledger
git push -q origin main
for job in 1 2; do
    git clone -q "$top/hub" "$top/job$job"
    strata -C "$top/job$job" init --ephemeral
    strata -C "$top/job$job" once --key deploy -- sh -c 'echo live >>~/deploys'
done
[ "$(cat ~/deploys)" = live ]

# Run a plan unattended
cat >"$top/bin/claude" <<'END'
#!/bin/sh
cat >/dev/null
if [ -z "$STRATA_TASK" ]; then
    echo '{"tasks":[{"id":"a","title":"Cart","lines":"1"},{"id":"b","title":"Login","lines":"2"}]}'
else
    echo "$STRATA_TASK_TITLE" >"task$STRATA_TASK"
    echo '{"type":"result","is_error":false,"result":"Done.","total_cost_usd":0.4}'
fi
END
chmod +x "$top/bin/claude"

cd "$top/project"
printf '%s\n' "Build the cart." "Write the login form." >PLAN.md
script -qec 'strata rules --land main --check "make test"' /dev/null # what a first run at a terminal proposes
strata plan claude PLAN.md --yes
strata budget set llm 20 USD
strata run claude --jobs 4 --budget llm
strata report | grep '^2 tasks done'
[ "$(git show main:task2)" = Login ]
