#!/usr/bin/env bats
# A redaction removes the secret in all its spellings, and nothing else.
# shellcheck disable=SC2016 # the secrets have dollar signs
load ../../../support/helpers

setup() {
    program_alone
    git_alone "$BATS_TEST_TMPDIR"
    in_workspace git
}

block() { # block LABEL LINE...
    printf '%s\n' "-----BEGIN $1-----" "${@:2}" "-----END $1-----"
}

# only_old_goes MAKER: the function prints a file around a word; the file with "Old" is redacted
only_old_goes() {
    for word in Old Other New; do "$1" $word >../$word; done
    strata fact set deploy key @../Old -q
    strata fact set staging key @../Other -q
    try 0 redact @../Old --yes
    has "$stderr" "these lines of the value stay"

    strata fact set deploy key @../New -q
    strata redact -q
    run ! grep -rq OldSecret .git/strata
    same "$(strata fact get staging key)" "$(cat ../Other)"
    same "$(strata fact get deploy key)" "$(cat ../New)"
}

@test "other keys keep their BEGIN and END lines, parameters and certificates" {
    pem() {
        block "EC PARAMETERS" BggqhkjOPQMBBw==
        block "EC PRIVATE KEY" "Proc-Type: 4,ENCRYPTED" "" "MHcCAQEEI$1Secret1111" "$1Secret22=" "$1Secret3=="
        block CERTIFICATE MIIBszCCAVmgAwIBAgIUofTheAuthority
    }
    only_old_goes pem
}

@test "keys of OpenSSH keep the first line and the comment that they share" {
    openssh() {
        block "OPENSSH PRIVATE KEY" \
            b3BlbnNzaC1rZXktdjEAAAAABG5vbmUAAAAEbm9uZQAAAAAAAAABAAAAMwAAAAtzc2gtZW \
            "$(printf '%.70s' "$1Secret$(printf '9/%.0s' {1..35})")" \
            "$(printf 'deploy@build.example\1\2' | base64)"
    }
    only_old_goes openssh
}

@test "files of credentials keep their structure" {
    credentials() {
        printf '{\n  "type": "service_account",\n  "private_key_id": "%sSecret1",\n' "$1"
        printf '  "token_uri": "https://auth.example/token",\n  "scopes": [\n  ]\n}\n'
        printf '[default]\r\nregion = eu-west-1\r\nDEBUG=true\r\npassword = %sSecret2\r\n' "$1"
        printf 'server: https://ann:%sSecret3@db\n' "$1"
    }
    only_old_goes credentials
}

@test "the lines of the file may end with CR, or with CR LF" {
    for end in '\r' '\r\n'; do
        secret=Secret${#end}Secret
        block "PRIVATE KEY" "first$secret" "second$secret" | strata fact set deploy key - -q
        printf "%s$end" "-----BEGIN PRIVATE KEY-----" "first$secret" "second$secret" "-----END PRIVATE KEY-----" >../key
        try 0 redact @../key --yes
        has "$stderr" "have them too: 1, 4;"
        run ! grep -rq "$secret" .git/strata
    done
}

@test "a line that is given alone is always a secret" {
    strata fact set db where "host = inner.example" -q
    try 2 redact $'host = inner.example\nport = 5432' --yes
    try 0 redact "host = inner.example" --yes
    hasnt "$(strata fact get db where)" inner
}

@test "the spellings of JSON, shells and URLs go too" {
    value='p/ä😀 <&>$x'\''"=+Tail'
    strata fact set db plain "$value" -q
    python3 - "$value" >../spellings <<'PYTHON'
import json, shlex, sys, urllib.parse
value = sys.argv[1]
for text in (json.dumps(value), json.dumps(value, ensure_ascii=False), shlex.quote(value), repr(value),
             json.dumps(shlex.quote(value)), json.dumps(json.dumps(value)), shlex.quote(json.dumps(value)).replace("'\"'\"'", "'\\''"),
             urllib.parse.quote(value, safe="")):
    print(text)
PYTHON
    cat >>../spellings <<'TEXT'
php "p\/\u00e4\ud83d\ude00 <&>$x'\"=+Tail"
go "p/ä😀 \u003c\u0026\u003e$x'\"=+Tail"
gson "p/ä😀 \u003c\u0026\u003e$x\u0027\"\u003d+Tail"
dotnet "p/\u00E4\uD83D\uDE00 \u003C\u0026\u003E$x\u0027\u0022=\u002BTail"
bash p/ä😀\ \<\&\>\$x\'\"=+Tail
export "p/ä😀 <&>\$x'\"=+Tail"
TEXT
    strata fact set db spelled @../spellings -q
    try 0 redact --fact db plain --yes
    hasnt "$(strata fact get db spelled)" Tail
    same "$(strata fact get db spelled | grep -c redacted)" 14
}

@test "--dry-run shows each place, but not the value" {
    strata fact set db url "first hunter2hunter2" -q
    strata fact set db url "second hunter2hunter2" -q
    strata fact set user-hunter2hunter2 role admin -q
    strata add "try hunter2hunter2" -q
    echo "it is hunter2hunter2" >NOTES.md
    strata track NOTES.md -q
    strata once --key login -- echo hunter2hunter2

    try 0 redact hunter2hunter2 --dry-run
    for place in "fact db url: 2 times" "fact user-[" "task #1 title" "tracked NOTES.md" "ledger login"; do
        has "$output" "$place"
    done
    hasnt "$output" hunter2

    for _ in before after; do
        try 0 redact hunter2hunter2 --dry-run --json
        json '.data | ([.places[].count] | add) == .records + .ledger + .files'
        strata archive --older-than 0 -q
    done
}

@test "a copy that only reads is named until it has confirmed" {
    git init -q --bare ../hub
    git remote add origin "$HOME/hub"
    strata fact set db password hunter2hunter2 -q
    strata sync origin --yes -q
    git clone -q ../hub ../reader
    strata -C ../reader init --name reader -q
    strata -C ../reader sync origin --yes -q
    strata sync -q

    try 0 redact --fact db password --yes
    has "$output" "copy reader:"
    strata sync -q
    strata -C ../reader sync -q
    strata sync -q
    try 0 redact
    hasnt "$output" "copy reader"
    hasnt "$(strata -C ../reader fact get db password)" hunter2
}
