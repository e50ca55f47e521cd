#!/bin/sh
# gitea.sh - `strata rules --via gitea`: finds or opens a task's pull request, and says how it stands.
#
# It needs curl, jq, and a token in GITEA_TOKEN. GITEA_URL is Gitea's address, if the remote's does not tell it.
# The manual's page "Pull requests" has the other variables and the answers.
# To change it, copy it to a place outside the project, and name it: strata rules --via 'sh /home/ann/bin/gitea.sh'
#
# shellcheck disable=SC2016 # single quotes hold the variables of jq
# shellcheck disable=SC2153 # Strata sets both STRATA_COMMIT and STRATA_COMMITS
set -eu

fail() {
    printf 'gitea: %s\n' "$*" >&2
    exit 1
}

# Sets repo to the repository's address in the API. The remote's address may hold a password, so no message shows it.
read_remote() {
    case $STRATA_REMOTE_URL in
    *://*) place=${STRATA_REMOTE_URL#*://} ;;
    *:*) place=${STRATA_REMOTE_URL%%:*}/${STRATA_REMOTE_URL#*:} ;;
    *) fail "the remote's address names no host" ;;
    esac

    host=${place%%/*}
    host=${host##*@}
    path=/${place#*/}
    path=${path%/}
    owner=${path%/*}
    owner=${owner##*/}
    [ -n "$owner" ] || fail "the remote's address does not end in OWNER/REPOSITORY"

    case $STRATA_REMOTE_URL in
    http://* | https://*) site=${STRATA_REMOTE_URL%%:*}://$host${path%/*/*} ;;
    *) site=https://${host%:*} ;;
    esac
    site=${GITEA_URL:-$site}
    repo=${site%/}/api/v1/repos/$owner/$(basename -- "$path" .git)
}

# Saves the answer, and sets status. The token goes through a pipe, because all users can read a command line.
try() { # FILE PATH OPTION...
    file=$work/$1 address=$repo/$2
    shift 2
    status=$(printf 'Authorization: token %s\n' "$GITEA_TOKEN" |
        curl --disable --silent --show-error --globoff --connect-timeout 20 --header @- --dump-header "$work/headers" \
            --output "$file" --write-out '%{http_code}' "$@" --url "$address") || fail "cannot reach $site"

    # Gitea has no rate limit, but a proxy in front of it may have one.
    if [ "$status" = 429 ]; then
        seconds=$(tr -d '\r' <"$work/headers" | sed -n 's/^[Rr]etry-[Aa]fter: *\([1-9][0-9]*\)$/\1/p')
        echo "later ${seconds:-60}"
        exit 0
    fi
    [ "$status" -lt 300 ]
}

give_up() {
    reason=$(jq -r '.message // empty' "$file" 2>/dev/null) || reason=
    [ "$status" != 401 ] || reason="GITEA_TOKEN is not accepted"
    fail "$address answers $status: $reason"
}

ask() {
    try "$@" || give_up
}

send() { # FILE METHOD PATH FILTER: the filter makes the body
    jq -n --rawfile body "$STRATA_BODY_FILE" --slurpfile request "$work/request" "$4" >"$work/sent" || exit 1
    try "$1" "$3" --request "$2" --header 'Content-Type: application/json' --data-binary "@$work/sent"
}

# Saves the items of all pages. The server decides how long a page is, so only an empty one is the end.
list() { # FILE PATH FILTER
    : >"$work/$1"
    page=1
    while :; do
        ask page "$2?limit=50&page=$page"
        items=$(jq -c "($3 // [])[]" "$work/page") || fail "$address answers no JSON"
        [ -n "$items" ] || return 0

        printf '%s\n' "$items" >>"$work/$1"
        page=$((page + 1))
    done
}

field() { # FILTER
    jq -r "$1" "$work/request"
}

# Gitea looks for the branch in this repository, not in a fork. It finds a pull request in any state.
find_request() {
    branches=$(jq -rn '"\(env.STRATA_BASE | @uri)/\(env.STRATA_HEAD | split("/") | map(@uri) | join("/"))"')
    try request "pulls/$branches" && return

    [ "$status" = 404 ] || give_up
    return 1
}

# Gitea refuses a second pull request for a branch, except at the same moment. Then the later one is closed again.
open_request() {
    if ! send opened POST pulls '{head: env.STRATA_HEAD, base: env.STRATA_BASE, title: env.STRATA_TITLE, $body}'; then
        [ "$status" = 409 ] || give_up
    fi
    find_request || give_up

    opened=$(jq -r '.number // empty' "$work/opened")
    if [ -n "$opened" ] && [ "$opened" != "$(field .number)" ]; then
        send answer PATCH "pulls/$opened" '{state: "closed"}' || give_up
    fi
}

# Gitea tells a person's permission only to the repository's administrators. For another token, a writer is one
# who can be assigned, and whose verdict is official. Neither would do alone: both can be granted to a reader.
may_write() { # LOGIN
    if try permission "collaborators/$1/permission"; then
        jq -e '.permission | IN("write", "admin", "owner")' "$work/permission" >/dev/null
    elif [ "$status" = 403 ]; then
        ask assignees assignees
        jq -e --arg login "$1" --slurpfile reviews "$work/reviews" \
            'any(.login == $login) and any($reviews[]; .official and .user.login == $login)' "$work/assignees" >/dev/null
    else
        [ "$status" = 404 ] || give_up
        return 1
    fi
}

of_writers() { # FILE: removes the items of all others
    writers=
    logins=$(jq -rs 'map(.user.login // empty | @uri) | unique[]' "$work/$1")
    for login in $logins; do
        if may_write "$login"; then
            writers="$writers $login"
        fi
    done

    jq --arg writers "$writers" 'select(.user.login | IN($writers | split(" ")[1:][]))' "$work/$1" >"$work/kept"
    mv "$work/kept" "$work/$1"
}

# A person's last verdict counts, until the work changes.
find_objections() {
    list reviews "pulls/$number/reviews" .
    jq -s 'map(select(.state | IN("APPROVED", "REQUEST_CHANGES"))) | group_by(.user.id)[] | max_by(.id) |
        select(.state == "REQUEST_CHANGES" and (.commit_id | IN(env.STRATA_COMMITS | split(" ")[])) and (.dismissed | not))' \
        "$work/reviews" >"$work/objections"
    of_writers objections
}

# A plain comment names no commit, so it counts if it is newer than the work.
quote_comments() {
    jq 'select(.commit_id | IN(env.STRATA_COMMITS | split(" ")[])) |
        select(.state | IN("COMMENT", "REQUEST_CHANGES")) | select(.dismissed | not)' \
        "$work/reviews" >"$work/comments"
    for review in $(jq 'select(.comments_count > 0) | .id' "$work/comments"); do
        ask inline "pulls/$number/reviews/$review/comments"
        jq '.[]' "$work/inline" >>"$work/comments"
    done

    ask commit "git/commits/${STRATA_COMMITS%% *}?stat=false&files=false&verification=false"
    ask plain "issues/$number/comments?since=$(jq -r '.commit.committer.date | @uri' "$work/commit")"
    jq '.[]' "$work/plain" >>"$work/comments"

    of_writers comments
    jq -r 'if .state == "REQUEST_CHANGES" then "\(.user.login) wants changes:\n\(.body)\n"
        elif .path then "\(.user.login) on \(.path):\([.position, .original_position] | max):\n\(.body)\n"
        elif .body != "" then "\(.user.login) comments:\n\(.body)\n"
        else empty end' "$work/comments" >"$work/report"
}

find_failures() {
    list statuses "commits/$STRATA_COMMIT/status" .statuses
    jq -r --arg host "$(field '.html_url | split("/")[:3] | join("/")')" 'select(.status | IN("failure", "error")) |
        "\(.context) has failed: \(.description) \(.target_url | sub("^/"; $host + "/"))"' \
        "$work/statuses" >"$work/failures"
}

# Only the jobs of Gitea Actions have a log here, and only a repository's owner may list their runs.
# Each line of a log begins with the time.
quote_logs() {
    grep -q /actions/runs/ "$work/failures" || return 0
    try runs "actions/runs?head_sha=$STRATA_COMMIT&limit=50" || return 0

    for run in $(jq '.workflow_runs[] | select(.head_sha == env.STRATA_COMMIT) | .id' "$work/runs"); do
        list jobs "actions/runs/$run/jobs" .jobs
        for job in $(jq 'select(.conclusion == "failure") | .id' "$work/jobs"); do
            try log "actions/jobs/$job/logs" || continue
            tail -n 40 "$work/log" | LC_ALL=C sed 's/^[^ ]*[0-9]Z //' >>"$work/report"
        done
    done
}

# 409: it has been asked for before. 405: the pull request cannot be merged now, as while Gitea looks for conflicts.
ask_for_auto_merge() {
    send answer POST "pulls/$number/merge" '{Do: $request[0].base.repo.default_merge_style,
        merge_when_checks_succeed: true, head_commit_id: env.STRATA_COMMIT}' && return

    case $status in
    409) ;;
    405) ! grep -qi 'not allowed' "$file" || give_up ;;
    *) give_up ;;
    esac
}

# Gitea lets an author only comment. So the operator has to say whether such a review asks for changes.
author_has_reviewed() {
    author=$(field '.user.login | @uri')
    jq -es --arg author "$author" 'any(.user.login == $author and .state == "COMMENT" and
        (.commit_id | IN(env.STRATA_COMMITS | split(" ")[])))' "$work/reviews" >/dev/null && may_write "$author"
}

# Only administrators may read whether the branch protection wants an up-to-date branch. For another token,
# the sign is an auto-merge that has its checks and approvals, and still waits.
needs_update() {
    [ -n "${STRATA_BEHIND:-}" ] || return 1
    ask base "branches/$(jq -rn 'env.STRATA_BASE | @uri')"
    rule=$(jq -r '.effective_branch_protection_name // "" | @uri' "$work/base")
    if [ -n "$rule" ] && try protection "branch_protections/$rule"; then
        jq -e .block_on_outdated_branch "$work/protection" >/dev/null
        return
    fi

    [ -n "${STRATA_AUTO_MERGE:-}" ] || return 1
    jq -e --slurpfile statuses "$work/statuses" --slurpfile reviews "$work/reviews" '.protected and
        all($statuses[]; .status != "pending") and ($statuses != [] or (.enable_status_check | not)) and
        .required_approvals <= ($reviews | map(select(.state == "APPROVED" and .official and (.dismissed | not))) | length)' \
        "$work/base" >/dev/null
}

report_on_open_request() {
    find_failures
    find_objections
    if [ -s "$work/failures" ] || [ -s "$work/objections" ]; then
        quote_comments
        cat "$work/failures" >>"$work/report"
        quote_logs
        echo "changes $url"
        cat "$work/report"
        return
    fi

    if author_has_reviewed; then
        quote_comments
        echo "its author $author has reviewed it" | cat - "$work/report" >"${STRATA_NOTICE_FILE:-/dev/null}"
    elif [ -n "${STRATA_AUTO_MERGE:-}" ]; then
        ask_for_auto_merge
    fi
    if needs_update; then echo "behind $url"; else echo "waiting $url${STRATA_BEHIND:+ as-is}"; fi
}

for program in curl jq; do
    command -v $program >/dev/null || fail "the program $program is missing: install it"
done
[ -n "${GITEA_TOKEN:-}" ] || fail "GITEA_TOKEN is not set: give it a token that may write to repositories, and read issues"
export STRATA_COMMITS="${STRATA_COMMITS:-$STRATA_COMMIT}"
read_remote

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM

if [ -n "${STRATA_REQUEST:-}" ]; then
    ask request "pulls/${STRATA_REQUEST##*/}"
elif ! find_request; then
    : >"$work/request"
    open_request
fi
number=$(field .number) || fail "$site is no Gitea: set GITEA_URL"
url=$(field .html_url)

case $(field 'if .merged then "merged" elif .state == "closed" then "closed" else .head.sha end') in
merged) field '["merged", .html_url, .merge_commit_sha | values] | join(" ")' ;;
closed) echo "closed $url" ;;
"$STRATA_COMMIT") report_on_open_request ;;
*)
    # A pull request follows its branch to a new name. It would then wait for our commit for ever.
    [ "$(field .head.label)" = "$STRATA_HEAD" ] ||
        fail "the branch of $url was renamed, so it gets no new commits: merge it as it is, or close it"
    echo "waiting $url${STRATA_BEHIND:+ as-is}"
    ;;
esac
