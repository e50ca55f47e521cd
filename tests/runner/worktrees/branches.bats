#!/usr/bin/env bats
# branches.bats - what `run` commits, on which branch, and when a conflict counts as resolved.
# shellcheck disable=SC2016

load ../../support/helpers
load ../../support/run

setup() {
    in_landing_repository
    add_tasks 1
}

teardown() {
    end_night
}

as_person() { # as_person SCRIPT: for an agent's script; the person does this in their own tree meanwhile
    echo "(cd \"\$STRATA_ROOT\" && $1) >/dev/null"
}

@test "run commits neither on the target nor on another branch of the person's" {
    git branch other && git switch -qc mine
    strata add second --after 1
    agent 'if [ "$T" = 1 ]; then git switch -q main; [ "$N" = 2 ] || touch broken; else git switch -q other; fi; touch "$T"'
    night 0
    same "$(git log --format=%s main | paste -sd,) $(git log --format=%s other)" "second,task 1,start start"
    same "$(git log --format=%h main -- broken)" ""
}

@test "a tree does not keep the target checked out after a failed attempt" {
    git switch -qc mine
    agent 'git switch -q main; exit 1'
    night 1 --attempts 1
    git switch -q main
}

@test "a refused commit of run is not in the history, also if the agent hands in its fix itself" {
    strata add second
    person 0 rules --task 2 --method merge
    agent 'if [ "$N" = 1 ]; then touch broken "$T"; exit; fi; rm broken
        [ "$T" = 1 ] || { git commit -qam fix && "$S" done "$T"; }'
    night 0
    same "$(git log --full-history --format=%h main -- broken)" ""
    test -e 1 -a -e 2
}

@test "work that lands as one commit keeps the agent's messages and author, through several attempts" {
    agent 'case $N in
        1) touch broken ;;
        2) touch two && git add . && git commit -qm "fix overflow" -m "Fixes #12" ;;
        3) git rm -q broken && git commit -qm "task 1" -m "Why: it broke" --author "Bob <bob@example.invalid>" ;;
        esac'
    night 0
    same "$(git log --format=%s main | paste -sd,)" "task 1,start"
    same "$(git log -1 --format='%an%n%b' main | grep . | paste -sd,)" "Bob,* fix overflow,Fixes #12,Why: it broke"
}

@test "a retry drops the commits that a person has taken off the target, also through a conflict" {
    echo secret >key && git add . && git commit -qm key
    amend='git rm -q key && echo theirs >file && git commit -qa --amend -m clean && git reflog expire --expire=now --all'
    agent 'if [ "$N" = 1 ]; then echo ours >file; '"$(as_person "$amend")"'; else ls >"$TOP/seen"; echo both >file; fi'
    night 0
    same "$(cat "$TOP/seen" file | paste -sd,) $(git log --format=%h main -- key)" "file,both "
}

# The first attempt conflicts with the person's change. The second does nothing, and the third decides.
conflict() { # conflict AGENT PERSON DECISION
    agent 'case $N in 1) '"$1; $(as_person "$2 && git add -A && git commit -qm mine")"' ;; 2) ;; 3) cat >"$TOP/brief"; '"$3"' ;; esac'
    night 0
    has "$(cat "$TOP/brief")" "is not resolved"
}

@test "a conflict in a binary file needs a decision" {
    printf 'old\0' >logo && git add . && git commit -qm logo
    conflict 'printf "agent\\0" >logo; touch work' 'printf "person\\0" >logo' 'git checkout -q --theirs logo'
    same "$(tr -d '\0' <logo)" person
}

@test "a conflict with a deleted file needs a decision" {
    conflict 'echo more >>file' 'git rm -q file' 'git add file'
    same "$(paste -sd, file)" start,more
}

@test "a conflict of two renames needs a decision" {
    conflict 'mv file ours' 'git mv file theirs' 'rm theirs; git add ours'
    same "$(git ls-files ours theirs file)" ours
}

@test "markers do not land because the agent has staged or committed them" {
    agent 'case $N in 1) echo ours >file; '"$(as_person 'echo theirs >file && git commit -qam mine')"' ;;
        2) git add -A ;; 3) git commit -q --no-edit ;; esac'
    night 1
    has "$(fields reason)" "conflict markers"
    same "$(cat file)" theirs
}

@test "an agent cannot hand in markers by itself, also from a folder" {
    agent 'case $N in 1) echo ours >file; '"$(as_person 'echo theirs >file && git commit -qam mine')"' ;;
        2) git add -A; git commit -qm resolved; mkdir below; cd below; "$S" done "$T" 2>"$TOP/refusal" ;;
        3) echo both >file; echo "<<<<<<< example" >manual; git add -A; git commit -qm both; "$S" done "$T" ;; esac'
    night 0
    has "$(cat "$TOP/refusal")" "file still has conflict markers"
    same "$(cat file manual)" $'both\n<<<<<<< example'
}

@test "an attempt fails if the agent has switched away from its commits on the task's branch" {
    git switch -qc mine
    agent 'case $N in 1) touch first; git add first; git commit -qm first; git switch -q main; touch second ;;
        3) cat >"$TOP/brief"; git merge -q strata/task-1 ;; esac'
    night 0
    has "$(cat "$TOP/brief")" "the branch strata/task-1 has commits that the worktree lacks"
    same "$(git ls-tree --name-only main first second | paste -sd,)" first,second
}

@test "the task's branch is named if the agent itself hands in other work" {
    git switch -qc mine
    agent 'touch first; git add first; git commit -qm first; git switch -qc side main
        touch second; git add second; git commit -qm second; "$S" done "$T" --commit HEAD'
    night 0
    has "$("$STRATA" show 1)" "has not landed on the branch strata/task-1"
}

@test "a commit of the task's branch may be amended on another branch" {
    agent 'touch draft; git add draft; git commit -qm work; git switch -qc side; git mv draft final; git commit -q --amend -m better'
    night 0 --attempts 1
    same "$(git ls-files draft final)" final
}

@test "the edits of an unfinished rebase are kept on a branch that is named" {
    agent 'if [ "$N" = 2 ]; then cat >"$TOP/brief"; ls >"$TOP/seen"; exit 1; fi
        echo ours >file; git commit -qam ours; '"$(as_person 'echo theirs >file && git commit -qam mine')"'
        git rebase main; echo both >file; echo fresh >new'
    night 1 --attempts 2
    branch=$(git for-each-ref --format='%(refname:short)' 'refs/heads/strata/left-1-*')
    same "$(git show "$branch:file" "$branch:new" | paste -sd,) $(paste -sd, "$TOP/seen")" "both,fresh file,new"
    has "$("$STRATA" show 1)" "$branch"
    has "$(cat "$TOP/brief")" "are on the branch $branch"
}

@test "a branch named strata stops no run, and a task keeps its branch when that one goes" {
    git branch strata
    git pack-refs --all
    agent 'git branch --show-current >>"$TOP/branches"; echo work >"part-$N"; git add -A; git commit -qm part; [ "$N" = 2 ]'
    night 1 --attempts 1
    git branch -D strata
    person 0 reopen 1
    night 0
    same "$(git show main:part-1 main:part-2 | xargs)" "work work"
    same "$(sort -u "$TOP/branches")" strata-task-1

    git switch -qc strata
    person 0 rules --land strata
    strata add second
    agent 'touch second'
    night 0
    git cat-file -e strata:second
    same "$(git branch --format='%(refname:short)' | xargs)" "main strata"
}
