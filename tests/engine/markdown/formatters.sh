#!/bin/bash
# formatters.sh DIR - real formatters rewrite every view, and nothing is recorded. With one edit in each
# view, exactly those edits are. npm installs prettier and remark into DIR. mdformat runs if it is on the PATH.
set -euo pipefail

tools=${1:?directory}
"$(dirname "$0")/../../frontends/mcp/judges.sh" "$tools" prettier@3.10.3 remark-cli@12.0.1 remark-gfm@4.0.1
PATH=$tools/node_modules/.bin:$PATH
top=$(mktemp -d)
trap 'rm -rf "$top"' EXIT
cd "$top"
unset STRATA_DIR STRATA_STATE_DIR GIT_DIR GIT_WORK_TREE
export STRATA_AGENT=ann
files=(FACTS.md api.md QUEUE.md HEARTBEAT.md)

# shellcheck disable=SC2016,SC1003 # backquotes and backslashes are text
texts=('__init__.py' '*.c and *.h' 'a_b *c d* e_f' '`a | b` or ``c``' 'C:\new\table' '\\host\share\' '[x] and [y]'
    'http://example.org/a_b?c=1&d=2' 'www.example.org or ann@example.org' '[a link](http://example.org "title")'
    '<b>1 < 2</b> &amp; &copy;' '<!-- no id -->' '[agent:bob] is no mark' '+ one' '-> two' '# 1. ~three~ ~~four~~'
    'two  spaces' '$5 or $6!' 'é → ✅ 日本語の長い文章は、どこでも折り返すことができます。' '^\d+\.\[a\]\*$' '{"a": [1, 2]}' '_id'
    'a long text that wraps - before state: open + 1. more > words # and more of them'
    $'two\nlines' $'a\n\n- list' ' outer space ')

"$STRATA" init --new --name desk >/dev/null
for i in "${!texts[@]}"; do
    "$STRATA" fact set -- api "a_$i" "${texts[i]}"
    "$STRATA" add --key "k_$i" -- "${texts[i]}"
    [[ ${texts[i]} == *$'\n'* ]] || "$STRATA" beat --agent "agent_$i" -- "${texts[i]}"
done >/dev/null 2>&1
{
    "$STRATA" fact add api tag '*public*'
    "$STRATA" fact set api owner ann --link
    "$STRATA" fact set db round 'run __main__ round0'
    "$STRATA" add 'run __main__ round0' --after 1 --priority 1
    "$STRATA" beat 'run __main__ round0'
    "$STRATA" "done" 2
    "$STRATA" update 3 --state on_hold
    "$STRATA" view add facts
    "$STRATA" view add facts --entity api
    "$STRATA" view add queue
    "$STRATA" view add heartbeat
} >/dev/null

content() {
    sed 's/\r$//; s/ (since .*//; /strata:begin/d' "${files[@]}"
}

round=0
check() { # check FORMATTER...
    echo "$*"
    local before
    before=$(content)
    "$@" >/dev/null
    [ "$(content)" != "$before" ]
    mkdir -p formatted && cp "${files[@]}" formatted
    diff /dev/null <("$STRATA" view render 2>&1 >/dev/null) || bad=1
    diff <(echo "$before") <(content) || bad=1
    cp formatted/* .
    sed -i "s/round$round/round$((round + 1))/" "${files[@]}"
    diff <(echo 3) <("$STRATA" view render 2>&1 | grep -c ': 1 edited line was') || bad=1
    diff <(echo "${before//round$round/round$((round + 1))}") <(content) || bad=1
    round=$((round + 1))
}

bad=0
check prettier --write "${files[@]}"
check prettier --write --prose-wrap always --print-width 30 --end-of-line crlf --tab-width 4 "${files[@]}"
check remark "${files[@]}" --quiet --output
check remark "${files[@]}" --quiet --output --use "$tools/node_modules/remark-gfm/index.js"
if command -v mdformat >/dev/null; then
    check mdformat "${files[@]}"
    check mdformat --wrap 30 --number FACTS.md api.md HEARTBEAT.md # it refuses to wrap some of the titles
    check mdformat --no-extensions "${files[@]}"
else
    echo "mdformat is not installed, and was left out"
fi
exit "$bad"
