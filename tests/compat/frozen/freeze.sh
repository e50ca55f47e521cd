#!/bin/bash
# freeze.sh STRATA - lets that program, a release from 0.7.0 on, write the workspaces that README.md describes.
# It stores them as VERSION.tar.xz, and what the program answers about them as VERSION.jsonl.
#
# A question may send records, and any command records an edit. So the unsent and the unrecorded edits come last.
# shellcheck disable=SC2016
set -eu

here=$(cd "$(dirname "$0")" && pwd)
top=$(mktemp -d /tmp/frozen.XXXXXX)
trap 'rm -rf "$top"' EXIT
mkdir "$top/bin"
cp "$1" "$top/bin/strata"

# The service manager is a stand-in, so that no service runs.
printf '#!/bin/sh\n' | tee "$top/bin/systemctl" >"$top/bin/loginctl"
chmod +x "$top"/bin/*

for name in $(compgen -e); do
    unset "$name"
done
export PATH=$top/bin:/usr/bin:/bin SHELL=/bin/bash LANG=C.UTF-8 TZ=UTC USER=ann LOGNAME=ann
export GIT_CONFIG_NOSYSTEM=1 GIT_CONFIG_GLOBAL=$top/gitconfig HOME=$top
git config --global user.name Ann
git config --global user.email ann@example.org
git config --global init.defaultBranch main
git config --global init.templateDir ""
git config --global maintenance.auto false
git config --global receive.autogc false

version=$(strata --version | grep -oE '[0-9]+\.[0-9]+\.[0-9]+' | head -n 1)
IFS=. read -r _ minor _ <<<"$version"

# --- helpers

# Each machine has its own home, and a folder in it.
on() { # on PART/MACHINE [FOLDER]
    HOME=$top/$1
    mkdir -p "$HOME/${2:-work}"
    cd "$HOME/${2:-work}"
}

operator() { # operator ARGUMENT...: runs Strata at a terminal
    script -qec "strata $(printf '%q ' "$@")" /dev/null </dev/null
}

put() { # put FILE LINE...
    mkdir -p "$(dirname "$1")"
    printf '%s\n' "${@:2}" >"$1"
}

# The folders are given from the top, and the machine is their first two names.
sync_all() { # sync_all FOLDER...
    local folder
    for folder; do
        HOME=$top/$(cut -d/ -f1,2 <<<"$folder") strata -C "$top/$folder" sync
    done
}

ask() { # ask ARGUMENT...: notes the answer of this command, in this folder
    local folder=${PWD#"$top/"} answer
    answer=$(strata "$@" --json)
    jq -c --arg in "$folder" '{in: $in, ask: $ARGS.positional, answer: .data}' --args -- "$@" \
        <<<"$answer" >>"$top/${folder%%/*}.answers"
}

# Strata may send new records in the background. So the remote is away, and only the archive has it under its name.
go_offline() { # go_offline PART
    mv "$top/$1/hub" "$top/$1/hub-away"
}

# --- folder: a shared folder on two machines, with the ledger on its remote

merged_files=(notes.md log.md checks.md state.json events.jsonl table.md prices.csv)

share_folder() {
    git init -q --bare "$top/folder/hub"
    on folder/laptop
    put notes.md '# Notes' '' 'The shop opens at nine.' '' '## Stock' '' '- apples' '- pears' '' '## Staff' '' 'Bob works on Mondays.'
    put log.md '# Log' '' '- started'
    put checks.md '- disk ok'
    put state.json '{' '  "port": 8080,' '  "tags": [' '    "old"' '  ],' '  "owner": "ann"' '}'
    put events.jsonl '{"id":"e1","state":"open","note":"first"}' '{"id":"e2","state":"open","note":"second"}'
    put table.md '| Item | Count | Shelf |' '|---|---|---|' '| apples | 3 | A |' '| pears | 5 | B |'
    put prices.csv item,price apples,3 pears,5
    put motto.md '# Motto' '' 'We sell fruit.'
    put config.json '{' '  "colour": "green"' '}'
    put deploy.md '# Deploy' '' 'Log in first.'
    [ "$minor" -lt 12 ] || put diary.md '# Diary' '' '- The dentist is on Monday.' '- The plants need water.'
    put unsent.md '- shared'
    put unrecorded.md '- shared'
    put old-name.md '# Suppliers' '' 'The orchard delivers on Fridays.'
    put USER.md 'This stays on the laptop.'
    for name in one two three; do
        put "recipes/$name.md" "$(seq -f "Step %g of recipe $name." 10)"
    done
    put QUEUE.md '# Queue' '' '## Ready' '- [ ] Paint the door' '- [ ] Order crates' '- [ ] Count the till' '' '## Done' '- [x] Sign the lease'

    if [ "$minor" -ge 8 ]; then
        operator share "$top/folder/hub" --yes --name laptop --except USER.md
        on folder/pi
        operator share "$top/folder/hub" --yes --name pi
    else
        git init -q
        git remote add origin "$top/folder/hub"
        put .gitignore USER.md
        operator init --name laptop --yes
        strata view add queue --file QUEUE.md --adopt
        strata track ./
        operator coordinator move --to-remote origin --yes
        operator sync origin --yes
        on folder/pi
        git clone -q "$top/folder/hub" .
        operator init --name pi --yes
        strata view add queue --file QUEUE.md
        strata track ./
        operator sync origin --yes
    fi
    sync_folder
}

sync_folder() {
    sync_all folder/{laptop,pi,laptop,pi}/work
}

edit_concurrently() {
    on folder/laptop
    sed -i 's/at nine/at eight/; s/^- pears/&\n- plums/' notes.md
    printf '%s\n' '- backup ok' '- laptop was here' >>log.md
    echo '- network ok' >>checks.md
    sed -i 's/8080/9090/; s/"old"/"old",\n    "laptop"/; s/"owner": "ann"/&,\n  "city": "Graz"/' state.json
    sed -i '1s/"open"/"closed"/; $a {"id":"e3","state":"open","note":"laptop"}' events.jsonl
    sed -i 's/| apples | 3 |/| apples | 4 |/; $a | plums | 7 | C |' table.md
    sed -i 's/apples,3/apples,4/; $a plums,7' prices.csv
    sed -i 's/We sell fruit./We sell the best fruit./' motto.md
    sed -i 's/green/red/' config.json
    mv old-name.md suppliers.md
    strata fact set shop phone 111 --agent ann

    on folder/pi
    sed -i 's/on Mondays/on Tuesdays/; s/^- pears/&\n- quinces/' notes.md
    printf '%s\n' '- backup ok' '- pi was here' >>log.md
    echo '- network ok' >>checks.md
    sed -i 's/"old"/"old",\n    "pi"/; s/"owner": "ann"/&,\n  "floor": 2/' state.json
    sed -i '2s/second/changed/; $a {"id":"e4","state":"open","note":"pi"}' events.jsonl
    sed -i 's/| pears | 5 | B |/| pears | 5 | D |/; $a | quinces | 2 | E |' table.md
    sed -i 's/pears,5/pears,6/; $a quinces,2' prices.csv
    sed -i 's/We sell fruit./We sell only local fruit./' motto.md
    sed -i 's/green/blue/' config.json
    sed -i 's/^- \[ \] .*Count the till.*/&\n- [ ] Sweep the floor/' QUEUE.md
    strata fact set shop phone 222 --agent bob
    sync_folder

    # The laptop's edits stand on merged texts.
    on folder/laptop
    echo '- after the merge' >>log.md
    sed -i 's/9090/9091/' state.json
    on folder/pi
    rm -r recipes
    sync_folder
}

# An editor saves the same outdated text twice, so the other machine's line leaves the file, and is offered back.
save_outdated_text() {
    on folder/laptop
    local buffer
    buffer=$(cat diary.md && echo '- Ann takes the train.')
    echo '- The backup of the photos failed twice.' >>"$top/folder/pi/work/diary.md"
    sync_all folder/{pi,laptop}/work
    for _ in 1 2; do
        echo "$buffer" >diary.md
        strata sync
    done
    sync_folder
}

task_named() { # task_named TITLE: its number
    strata list --all --json | jq -er --arg title "$1" '.data[] | select(.title == $title) | .seq'
}

use_ledger() {
    on folder/laptop
    strata once --key invoice-1 --agent ann -- sh -c 'echo invoice-1 >>"$HOME/../effects"; echo sent 1'
    strata once --key broken --agent ann -- sh -c 'echo broken >>"$HOME/../effects"; exit 9' || [ $? = 9 ]
    [ "$minor" -lt 12 ] || strata once --key report --agent ann -- sh -c 'echo report >>"$HOME/../effects"; seq 40000' >/dev/null
    operator budget set ads 100 EUR
    strata spend ads 30 --key ad-1 --agent ann -- sh -c 'echo ad-1 >>"$HOME/../effects"'
    strata claim "$(task_named 'Order crates')" --agent ann
    strata 'done' "$(task_named 'Order crates')" --result '12 crates' --agent ann
    strata send bob 'The crates come on Friday.' --agent ann

    on folder/pi
    strata once --key invoice-2 --agent bob -- sh -c 'echo invoice-2 >>"$HOME/../effects"; echo sent 2'
    local token
    token=$(strata op begin --key transfer --agent bob)
    strata op start transfer --token "$token" --agent bob
    strata op abandon transfer --token "$token" --agent bob || [ $? = 7 ]
    strata claim "$(task_named 'Paint the door')" --term 7d --agent bob
    strata checkpoint "$(task_named 'Paint the door')" --data 'first coat' --agent bob
    strata reserve prices.csv --ttl 7d --agent bob

    # The holder lives until the archive is written, because Strata frees the lock of a dead one.
    strata lock till --ttl 7d --agent bob -- sh -c 'touch ~/locked; while [ -e ~/locked ]; do sleep 1; done' &
    until [ -e ~/locked ]; do sleep 0.1; done
    sync_folder
}

leave_work_open() {
    on folder/laptop
    if [ "$minor" -ge 8 ]; then
        echo "The token is ghp_$(printf 'A1b2%.0s' {1..9})" >>deploy.md
    fi

    local machine file
    for machine in laptop pi; do
        on "folder/$machine"
        for file in "${merged_files[@]}" motto.md config.json suppliers.md; do
            ask blame "$file"
            [ "$minor" -lt 8 ] || ask history "$file"
        done
        ask pending
        ask list --all
        ask fact list shop
        ask history shop
        ask op list
        ask lock list
        ask reserve list
        ask budget
    done

    go_offline folder
    for machine in laptop pi; do
        on "folder/$machine"
        strata append unsent.md "- unsent on $machine" --agent ann
        strata fact set unsent "$machine" yes --agent ann
        echo "- unrecorded on $machine" >>unrecorded.md
    done
}

# --- homes: the homes of Claude Code and Codex on two machines

memory_of() { # memory_of PROJECT: Claude Code's folder for this path below the home
    local path=$HOME/$1
    echo "$HOME/.claude/projects/${path//[^A-Za-z0-9]/-}/memory"
}

make_home() { # make_home MACHINE PROJECT
    on "homes/$1" "$2"
    git init -q
    git remote add origin git@example.invalid:ann/shop.git
    jq -n --arg path "$PWD" '{projects: {($path): {}}}' >"$HOME/.claude.json"
    put "$(memory_of "$2")/MEMORY.md" "- learnt on $1"
    put "$HOME/.claude/history.jsonl" "{\"display\":\"a private prompt on $1\"}"
    mkdir -p "$HOME/.codex"
}

share_homes() {
    git init -q --bare "$top/homes/hub"
    make_home laptop code/shop
    put ~/.claude/CLAUDE.md 'Answer briefly.'
    put ~/.claude/skills/review/SKILL.md 'Read the diff twice.'
    put ~/.codex/AGENTS.md 'Run the tests.'
    put ~/.agents/skills/deploy/SKILL.md 'Deploy on weekdays.'
    ln -s ../../.agents/skills/deploy ~/.claude/skills/deploy
    operator share --clients "$top/homes/hub" --yes --name laptop

    make_home pi src/shop
    operator share --clients "$top/homes/hub" --yes --name pi
    sync_all homes/{laptop,pi,laptop,pi}/.claude

    on homes/laptop .claude
    ask pending
    ask track --shared
    on homes/pi .claude
    ask pending
    ask track --shared
    echo 'Unrecorded on pi.' >>~/.codex/AGENTS.md

    go_offline homes
    on homes/laptop .claude
    echo '- unsent on laptop' >>"$(memory_of code/shop)/MEMORY.md"
    strata status
}

# --- run: a project after an unattended run

# Task 1 fails with uncommitted work, task 2 fails its check, task 3 lands, and task 4 waits for task 1.
run_plan() {
    git init -q --bare "$top/run/hub"
    on run/desk
    git init -q
    git remote add origin "$top/run/hub"
    put README 'A shop.'
    put .gitignore cache
    put PLAN.md '# Shop' 'Sum the prices.' 'Add the tax.' 'Store the cart.' 'Print the bill.'
    git add -A
    git commit -qm Begin
    git push -q -u origin main

    operator init --name desk --yes
    operator coordinator move --to-remote origin --yes
    git add -A
    git commit -qm 'Set up Strata' --allow-empty
    git push -q
    operator rules --land origin/main --check 'test ! -e broken' --setup 'mkdir -p deps; touch deps/lib' --reuse-trees \
        --guard 'secrets/**' --attempts 1
    operator rules --channel reviewed --land origin/main --via '"$HOME/forge"'

    put ~/answer.json '{"common": 1, "tasks": [{"id": "a", "title": "Totals", "lines": 2},
        {"id": "b", "title": "Tax", "lines": 3}, {"id": "c", "title": "Cart", "lines": 4},
        {"id": "d", "title": "Bill", "lines": 5, "needs": ["a"]}]}'
    strata plan PLAN.md --yes -- cat ~/answer.json
    put ~/agent 'echo "The agent works on task $STRATA_TASK."' 'case $STRATA_TASK in' \
        '1) echo committed >totals; git add totals; git commit -qm Totals; echo uncommitted >>totals; echo draft >draft; exit 1 ;;' \
        '2) echo tax >tax; echo left by mistake >broken ;;' \
        '3) echo cart >cart; touch cache ;;' 'esac'
    strata run -- sh ~/agent || [ $? = 1 ]

    ask rules
    ask list --all
    ask pending
    ask report
    for task in 1 2 3; do
        ask show "$task"
        ask output "$task" --attempts
        ask output "$task" --attempt 1
    done
}

# --- several: a folder with two repositories after a run

# Task 1 lands in both. Task 2 fails with a commit in one of them, and uncommitted work in the other.
run_in_several() {
    on several/desk
    local repository
    for repository in lib api; do
        git init -q "$repository"
        put "$repository/version" 1
        git -C "$repository" add -A
        git -C "$repository" commit -qm Begin
    done

    operator init --name desk --yes
    operator rules --land lib:main,api:main --check 'cmp lib/version api/version' --attempts 1
    strata add 'Use version 2'
    strata add 'Use version 3' --after 1
    put ~/agent 'case $STRATA_TASK in' '1) echo 2 | tee lib/version >api/version ;;' \
        '2) echo 3 >lib/version; git -C lib commit -qam "Version 3"; echo draft >api/draft; exit 1 ;;' 'esac'
    strata run -- sh ~/agent || [ $? = 1 ]

    ask rules
    ask list --all
    ask pending
    ask report
    ask show 1
    ask show 2
}

# --- the archive

[ "$minor" -lt 10 ] || share_homes
run_plan
[ "$minor" -lt 12 ] || run_in_several
share_folder
edit_concurrently
[ "$minor" -lt 12 ] || save_outdated_text
use_ledger
leave_work_open

cd "$top"
tar --create --format=posix --pax-option=delete=atime,delete=ctime --sort=name --owner=0 --group=0 --numeric-owner \
    --exclude=./bin --exclude='*.answers' --transform=s/hub-away/hub/ --file=bin/archive.tar .
xz --stdout bin/archive.tar >"$here/$version.tar.xz"
jq -cn --arg place "$top" '{place: $place, time: now | ceil}' | cat - ./*.answers >"$here/$version.jsonl"

rm folder/pi/locked
wait
