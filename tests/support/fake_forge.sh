#!/bin/sh
# fake_forge.sh - a command for `rules --via`, over the bare repository $TOP/hub.
#
# Pull request N is the directory $TOP/forge/N. Its file `state` has the first word of the answer.
# The forge wants up-to-date branches, unless $TOP/lenient exists.
set -eu
forge=$TOP/forge
mkdir -p "$forge"
echo "$STRATA_HEAD" >>"$TOP/asked"
# shellcheck disable=SC1091
[ ! -e "$TOP/instead" ] || . "$TOP/instead"

number=1
while [ -d "$forge/$number" ] && [ "$(cat "$forge/$number/head")" != "$STRATA_HEAD" ]; do
    number=$((number + 1))
done

request=$forge/$number
if [ ! -d "$request" ]; then
    git -C "$STRATA_REMOTE_URL" rev-parse --verify --quiet "refs/heads/$STRATA_HEAD" >/dev/null
    new=$(mktemp -d "$TOP/new.XXXXXX")
    echo "$STRATA_HEAD" >"$new/head"
    printf '%s' "$STRATA_TITLE" >"$new/title"
    cp "$STRATA_BODY_FILE" "$new/body"
    echo waiting >"$new/state"
    mv "$new" "$request"
fi

state=$(cat "$request/state")
[ "$state" != changes ] || [ "$(cat "$request/reviewed")" = "$STRATA_COMMIT" ] || state=waiting
[ "$state" != waiting ] || [ -z "${STRATA_BEHIND:-}" ] || [ -e "$TOP/lenient" ] || state=behind
echo "$state https://forge.example/pulls/$number"
[ "$state" != changes ] || cat "$request/comments"
