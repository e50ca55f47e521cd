# shellcheck shell=bash
# requests.bash - landing through the pull requests of fake_forge.sh. Load it after lander.bash.

# `team` is the clone in which people work. The hub takes main only from there.
with_forge() { # with_forge [OPTION OF rules...]
    in_repository
    with_hub
    git clone -q --template= "$TOP/hub" "$TOP/team"
    mkdir -p "$TOP/hub/hooks"
    cat >"$TOP/hub/hooks/update" <<'END'
#!/bin/sh
[ "$1" != refs/heads/main ] || [ -n "$IS_TEAM" ]
END
    chmod +x "$TOP/hub/hooks/update"
    git -C "$TOP/hub" config receive.denyNonFastForwards true
    export START=origin/main
    land_on origin/main --via "sh '$(dirname "${BASH_SOURCE[0]}")/fake_forge.sh'" "$@"
}

branch_of() { # branch_of REQUEST
    cat "$TOP/forge/$1/head"
}

requests_are() { # requests_are COUNT
    same "$(find "$TOP/forge" -name head | wc -l | xargs)" "$1"
}

as_team() { # as_team BRANCH SCRIPT: runs it on that branch, and pushes
    (
        cd "$TOP/team" && git fetch -q && git checkout -q --detach "origin/$1" && eval "$2" &&
            IS_TEAM=1 git push -q origin "HEAD:refs/heads/$1"
    ) >/dev/null
}

team_commits() { # team_commits BRANCH SCRIPT
    as_team "$1" "$2 && git add -A && git commit -qm 'by the team'"
}

forge_says() { # forge_says REQUEST STATE
    echo "$2" >"$TOP/forge/$1/state"
}

forge_merges() { # forge_merges REQUEST [merge|rebase|squash]
    local head
    head=origin/$(branch_of "$1")
    case ${2:-squash} in
    merge) as_team main "git merge -q --no-ff -m 'merge $1' $head" ;;
    rebase) as_team main "git checkout -q --detach $head && GIT_COMMITTER_NAME=forge git rebase -q --force-rebase origin/main" ;;
    squash) as_team main "git merge -q --squash $head && git commit -qm 'squash $1'" ;;
    esac
    forge_says "$1" merged
}

forge_wants() { # forge_wants REQUEST TEXT
    git -C "$TOP/hub" rev-parse "$(branch_of "$1")" >"$TOP/forge/$1/reviewed"
    printf '%s\n' "$2" >"$TOP/forge/$1/comments"
    forge_says "$1" changes
}

hand_in_again() { # hand_in_again TASK NAME SCRIPT
    (
        cd "$TOP/$2" || exit
        export STRATA_AGENT=$2
        strata claim "$1" && eval "$3" && git add -A && { git diff --cached --quiet || git commit -qm "$2 again"; } &&
            strata "done" "$1"
    ) >/dev/null
}

files_of() { # files_of BRANCH: on the hub
    git -C "$TOP/hub" ls-tree --name-only "$1" | grep -vx 'file\|\..*' | xargs
}
