#!/bin/sh
# github.sh - `strata rules --via github`: finds or opens a task's pull request, and says how it stands.
#
# It needs gh, logged in at the remote's host. The manual's page "Pull requests" has the variables and the answers.
# To change it, copy it to a place outside the project, and name it: strata rules --via 'sh /home/ann/bin/github.sh'
#
# shellcheck disable=SC2016 # single quotes hold the variables of jq and GraphQL
# shellcheck disable=SC2153 # Strata sets both STRATA_COMMIT and STRATA_COMMITS
set -eu

tab=$(printf '\t')
cr=$(printf '\r')

fail() {
    printf 'github: %s\n' "$*" >&2
    exit 1
}

# Sets owner, repo, and the host for gh. The address may hold a password, so no message shows it.
read_remote() {
    case $STRATA_REMOTE_URL in
    *://*) place=${STRATA_REMOTE_URL#*://} ;;
    *:*) place=${STRATA_REMOTE_URL%%:*}/${STRATA_REMOTE_URL#*:} ;;
    *) fail "the remote's address names no host" ;;
    esac

    host=${place%%/*}
    host=${host##*@}
    case $STRATA_REMOTE_URL in
    http://* | https://*) ;;
    *)
        # The port of SSH is not that of the API, and the name may be an alias in SSH's settings.
        host=${host%:*}
        real_host=$(ssh -G -- "$host" 2>/dev/null | sed -n 's/^hostname //p')
        host=${real_host:-$host}
        ;;
    esac
    [ "$host" != ssh.github.com ] || host=github.com
    export GH_HOST="$host"

    path=/${place#*/}
    path=${path%/}
    owner=${path%/*}
    owner=${owner##*/}
    [ -n "$owner" ] || fail "the remote's address does not end in OWNER/REPOSITORY"
    repo=repos/$owner/$(basename -- "$path" .git)
}

header() { # NAME: its value in the last response
    grep -i "^$1:" "$work/response" | tail -n 1 | tr -cd 0-9
}

# Ends the script if the last request has failed for a primary or a secondary rate limit.
obey_limits() {
    [ "$status" = 429 ] || grep -qi 'rate limit' "$work/error" || return 0

    seconds=$(header retry-after)
    if [ -z "$seconds" ] && [ "$(header x-ratelimit-remaining)" = 0 ]; then
        seconds=$(($(header x-ratelimit-reset) - $(date +%s)))
    fi
    [ "${seconds:-0}" -gt 0 ] || seconds=60

    echo "later $seconds"
    exit 0
}

try() { # FILE ARGUMENT...: calls `gh api`, and saves what it prints, without the headers. A failure sets status.
    file=$work/$1
    shift
    if ! gh api --include "$@" >"$work/response" 2>"$work/error"; then
        status=$(LC_ALL=C sed -n 's/^HTTP\/[0-9.]* \([0-9]*\).*/\1/p' "$work/response" | tail -n 1)
        obey_limits
        return 1
    fi
    LC_ALL=C sed -e "/^HTTP\/[0-9.]* [0-9]/,/^$cr\$/d" -e '/^$/d' "$work/response" >"$file"
}

give_up() {
    fail "${url:-$GH_HOST/${repo#repos/}}${status:+ answers $status}: $(cat "$work/error")"
}

ask() {
    try "$@" || give_up
}

try_list() { # FILE PATH FILTER ARGUMENT...: all pages, with a line for each array that the filter makes
    into=$1 from=$2 filter=$3
    shift 3
    try "$into" --method GET --paginate "$repo/$from" -f per_page=100 --jq "$filter | @tsv" "$@"
}

list() {
    try_list "$@" || give_up
}

list_if_allowed() { # the same, but if the token lacks the permission, it leaves the file empty and fails
    try_list "$@" && return

    [ "$status" = 403 ] || give_up
    : >"$file"
    return 1
}

# A fork may have a branch of the same name.
summary='select(.head.ref == env.STRATA_HEAD and .head.repo.id == .base.repo.id) |
    [if .merged_at then "merged" else .state end, .number, .html_url, .head.sha, .node_id, .auto_merge != null,
     (.user.login // "-" | @uri), .merge_commit_sha]'
# Whether a commit has the task's present work.
is_current='(. as $commit | any(env.STRATA_COMMITS | split(" ")[]; . == $commit))'

# If a person has opened a further one, an open one counts before a merged one, and that before a closed one.
find_request() {
    list requests pulls ".[] | $summary" -f state=all -f "head=$owner:$STRATA_HEAD" -f "base=$STRATA_BASE"
    sort -r -o "$work/requests" "$work/requests"
    [ -s "$work/requests" ]
}

# GitHub refuses a second open pull request for a branch. So if this fails, another caller may have been first.
open_request() {
    try requests "$repo/pulls" -f "head=$STRATA_HEAD" -f "base=$STRATA_BASE" -f "title=$STRATA_TITLE" \
        -F "body=@$STRATA_BODY_FILE" --jq "$summary | @tsv" && return

    refusal="$(cat "$work/error") $(tail -n 1 "$work/response")"
    find_request || fail "cannot open a pull request: $refusal"
}

may_write() { # LOGIN
    if [ ! -f "$work/permission-$1" ] && ! try "permission-$1" "$repo/collaborators/$1/permission" --jq .permission; then
        [ "$status" = 404 ] || give_up
        echo none >"$work/permission-$1"
    fi
    grep -Eqx 'admin|write' "$work/permission-$1"
}

# A person's last verdict counts, until the work changes.
changes_are_wanted() {
    list reviews "pulls/$number/reviews" '.[] | select(.user and .state != "PENDING") |
        [(.user.login | @uri), .state, (.commit_id | '"$is_current"'), .body]'

    objectors=$(awk '$2 != "COMMENTED" { verdict[$1] = $2 " " $3 }
        END { for (login in verdict) if (verdict[login] == "CHANGES_REQUESTED true") print login }' "$work/reviews")
    for login in $objectors; do
        if may_write "$login"; then
            return 0
        fi
    done
    return 1
}

# A plain comment names no commit, so it counts if it is newer than the work.
quote_comments() {
    ask since "$repo/git/commits/${STRATA_COMMITS%% *}" --jq .committer.date
    list plain "issues/$number/comments" '.[] | select(.user) | [(.user.login | @uri), "comments", .body]' \
        -f "since=$(cat "$work/since")"
    list inline "pulls/$number/comments" '.[] | select(.user and (.original_commit_id | '"$is_current"')) |
        [(.user.login | @uri), "on \(.path)" + if .original_line then ":\(.original_line)" else "" end, .body]'
    awk -F "$tab" -v OFS="$tab" '$3 != "true" { next }
        $2 == "CHANGES_REQUESTED" { print $1, "wants changes", $4 }
        $2 == "COMMENTED" && $4 != "" { print $1, "comments", $4 }' "$work/reviews" |
        cat - "$work/inline" "$work/plain" >"$work/comments"

    while IFS=$tab read -r login where text; do
        if may_write "$login"; then
            printf '%s %b:\n%b\n\n' "$login" "$where" "$text" >>"$work/report"
        fi
    done <"$work/comments"
}

# A fine-grained token cannot read check runs. Those of Actions are also listed as jobs.
list_checks() {
    check='[.conclusion // "none", .id, .name, .app.slug // "-", .check_suite.id // .run_id // 0, .html_url,
        if .run_id or .app.slug == "github-actions" then .id else 0 end,
        (["\(.name) has failed: \(.html_url)", .output.title, .output.summary[:2000]] | map(values) | join("\n"))]'
    list_if_allowed checks "commits/$STRATA_COMMIT/check-runs" ".check_runs[] | $check" && return

    seen="only the jobs of GitHub Actions"
    list_if_allowed runs actions/runs '.workflow_runs[] | [.id]' -f "head_sha=$STRATA_COMMIT" || seen="none of them"
    echo "the token cannot read check runs, so Strata sees $seen: use a classic token, or gh auth login" >>"$work/unread"
    while read -r run; do
        list jobs "actions/runs/$run/jobs" ".jobs[] | $check"
        cat "$work/jobs" >>"$work/checks"
    done <"$work/runs"
}

# A workflow that starts anew for the same commit gets a new check suite, and the old one stays in the list.
# As in `gh pr checks`, only the newest run counts for each name, workflow and event.
keep_newest_checks() {
    : >"$work/workflows"
    if [ -n "$(cut -f 3 "$work/checks" | sort | uniq -d)" ]; then
        list_if_allowed workflows actions/runs '.workflow_runs[] | [.check_suite_id, .id, "\(.workflow_id) \(.event)"]' \
            -f "head_sha=$STRATA_COMMIT" || true
    fi

    sort -t "$tab" -k 2,2nr "$work/checks" | awk -F "$tab" 'FILENAME != "-" { of_suite[$1] = of_run[$2] = $3; next }
        !has_later[$3, $4, $4 == "-" ? of_run[$5] : of_suite[$5]]++' "$work/workflows" - | sort -t "$tab" -k 2,2n >"$work/newest"
}

# Each line of `failures` has the number of a job of Actions, or 0, and what has failed.
find_failures() {
    : >"$work/unread"
    list_checks
    keep_newest_checks
    list_if_allowed statuses "commits/$STRATA_COMMIT/status" '.statuses[] | select(.state == "failure" or .state == "error") |
        [0, (["\(.context) has failed:", .description, .target_url] | map(values) | join(" "))]' ||
        echo "the token cannot read commit statuses: give it that permission" >>"$work/unread"
    grep -aE '^(failure|timed_out)' "$work/newest" | cut -f 7- | cat - "$work/statuses" >"$work/failures"

    # Actions cancels a job at its time limit, but also when a person or a newer run says so. So the task is not blamed.
    sort -t "$tab" -k 2,2nr "$work/checks" | awk -F "$tab" '!has_later[$3]++ && $1 == "cancelled" {
        print "the CI job " $3 " was cancelled or timed out\nRun it again, or send the task back: " $6 }' >"$work/cancelled"
}

# After its last error, a job only cleans up. Each line of its log begins with the time.
quote_log() { # JOB
    # A newer gh refuses to print a log with colours, unless it gets this option. An older one does not know it.
    colours=$(gh api --help | grep -o -e --allow-escape-sequences | head -n 1)
    try log ${colours:+"$colours"} "$repo/actions/jobs/$1/logs" || return 0

    # A log may have any bytes, and BSD's tools refuse those that the locale lacks.
    last=$(LC_ALL=C grep -an '##\[error\]' "$work/log" | tail -n 1 | LC_ALL=C cut -d : -f 1)
    LC_ALL=C sed -e 's/^[^ ]*[0-9]Z //' -e "${last:-\$}q" "$work/log" | tail -n 40 >>"$work/report"
}

quote_failures() {
    while IFS=$tab read -r job text; do
        printf '%b\n' "$text" >>"$work/report"
        [ "$job" = 0 ] || quote_log "$job"
    done <"$work/failures"
}

ask_for_auto_merge() {
    ask method "$repo" --jq 'if .allow_squash_merge then "SQUASH" elif .allow_merge_commit then "MERGE" else "REBASE" end'
    set -- -f "id=$node" -f "commit=$STRATA_COMMIT" -f "method=$(cat "$work/method")"
    variables='$id: ID!, $commit: GitObjectID!, $method: PullRequestMergeMethod!'
    input='(input: {pullRequestId: $id, expectedHeadOid: $commit, mergeMethod: $method}) { clientMutationId }'
    try answer graphql -f "query=mutation($variables) { enablePullRequestAutoMerge$input }" "$@" && return

    # GitHub has no auto-merge if its rules ask for nothing more. Then it is "clean", or "unstable" while other checks run.
    case $(cat "$work/error") in
    *'is in clean status'*) ask answer graphql -f "query=mutation($variables) { mergePullRequest$input }" "$@" ;;
    *'is in unstable status'*) ;;
    *) give_up ;;
    esac
}

# GitHub lets an author only comment. So the operator has to say whether such a review asks for changes.
author_has_reviewed() {
    cut -f 1-3 "$work/reviews" | grep -qxF -e "$author${tab}COMMENTED${tab}true" && may_write "$author"
}

# "behind": the branch protection wants an up-to-date branch. "dirty": GitHub sees a conflict.
needs_update() {
    [ -n "${STRATA_BEHIND:-}" ] || return 1
    ask mergeable "$repo/pulls/$number" --jq .mergeable_state
    grep -Eqx 'behind|dirty' "$work/mergeable"
}

report_on_open_request() {
    find_failures
    if changes_are_wanted || [ -s "$work/failures" ]; then
        quote_comments
        quote_failures
        echo "changes $url"
        cat "$work/report"
        return
    fi

    : >"$work/report"
    if author_has_reviewed; then
        echo "its author $author has reviewed it" >"$work/report"
        quote_comments
    elif [ -n "${STRATA_AUTO_MERGE:-}" ] && [ "$merges_by_itself" = false ]; then
        ask_for_auto_merge
    fi
    cat "$work/report" "$work/cancelled" "$work/unread" >"${STRATA_NOTICE_FILE:-/dev/null}"
    if needs_update; then echo "behind $url"; else echo "waiting $url${STRATA_BEHIND:+ as-is}"; fi
}

command -v gh >/dev/null || fail "the program gh is missing: install it, and run: gh auth login"
unset GH_DEBUG GH_FORCE_TTY CLICOLOR_FORCE # they change what gh prints
export STRATA_COMMITS="${STRATA_COMMITS:-$STRATA_COMMIT}"
url=
read_remote

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM

find_request || open_request
read -r state number url head node merges_by_itself author merge_commit <"$work/requests"

case $state in
merged) echo "merged $url${merge_commit:+ $merge_commit}" ;;
closed) echo "closed $url" ;;
*) if [ "$head" = "$STRATA_COMMIT" ]; then report_on_open_request; else echo "waiting $url${STRATA_BEHIND:+ as-is}"; fi ;;
esac
