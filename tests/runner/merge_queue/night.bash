# shellcheck shell=bash
# night.bash - what the tests of a night's branch share. Load it after lander.bash.

# The hub refuses pushes to main, and any push that drops commits. The clone `forge` does what people do there.
with_protected_hub() {
    in_repository
    with_hub
    mkdir -p "$TOP/hub/hooks"
    cat >"$TOP/hub/hooks/pre-receive" <<'END'
#!/bin/sh
while read -r old new ref; do
    [ -z "$AS_FORGE" ] || continue
    [ "$ref" != refs/heads/main ] || { echo "main is protected"; exit 1; }
    git cat-file -e "$old" 2>/dev/null && git cat-file -e "$new" 2>/dev/null || continue
    git merge-base --is-ancestor "$old" "$new" || { echo "$ref" >>"$TOP/forced"; exit 1; }
done
END
    chmod +x "$TOP/hub/hooks/pre-receive"
    git clone -q --template= "$TOP/hub" "$TOP/forge"
    export START=origin/night
}

hub() {
    git -C "$TOP/hub" "$@"
}

on_main() { # on_main SCRIPT: it runs in an up-to-date clone, and what it leaves goes to main
    (
        cd "$TOP/forge" && git fetch -q --prune && eval "$1" && git add -A &&
            { git diff --cached --quiet || git commit -qm "on main"; } && AS_FORGE=1 git push -q origin main
    ) >/dev/null
}

merge_request() { # merge_request merge|rebase|squash [HEAD]
    local head=${2:-origin/night}
    case $1 in
    merge) on_main "git merge -q --no-ff --no-edit $head" ;;
    rebase) on_main "GIT_COMMITTER_NAME=forge git cherry-pick \$(git rev-list --reverse --no-merges main..$head)" ;;
    squash) on_main "git merge -q --squash $head" ;;
    esac
}

delete_night() {
    hub branch -qD night
    git fetch -q --prune
}

landed() { # landed NAME [SCRIPT]: by default, the task adds a file of its name
    hand_in "$1" "${2:-echo $1 >$1}"
    try 0 land
}

request_shows() { # request_shows FILE...
    hub merge-base --is-ancestor main night
    same "$(hub diff --name-only main...night | xargs)" "$*"
}

line_is() { # line_is NUMBER TEXT: of `file` on the night's branch
    same "$(hub show night:file | sed -n "$1p")" "$2"
}

tasks_are() { # tasks_are COUNT
    same "$(strata list --all --json | jq '.data | length')" "$1"
}
