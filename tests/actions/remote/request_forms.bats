#!/usr/bin/env bats
# request_forms.bats - the environment variables for STRATA_URL, and the requests that a job's program sends.

load ../../support/helpers

setup() {
    program_alone
    in_workspace
    person 0 access grant ci --json
    secret=$(jq -r .data.secret <<<"$output")

    mkfifo "$BATS_TEST_TMPDIR/started"
    XDG_STATE_HOME=$BATS_TEST_TMPDIR "$STRATA" serve --port 0 --json -q >"$BATS_TEST_TMPDIR/started" 3>&- &
    server=$!
    url=$(head -n 1 "$BATS_TEST_TMPDIR/started" | jq -r .data.url)
}

teardown() {
    kill "$server"
}

step() {
    run curl -q -s --noproxy '*' "${url}v1/$1" -d "$2" -H "Authorization: Bearer $secret" \
        -H "Strata-Agent: job" -H "Content-Type: application/vnd.strata.call+json"
}

@test "the variables, and the term of once" {
    STRATA_URL=$url STRATA_SECRET=$secret STRATA_RETRY_FOR=1m STRATA_AGENT=job \
        "$STRATA" once --key k --term 5m -- true
    try 0 op show k --json
    json '[.data.state, .data.holder] == ["committed", "ci.job"]'
}

@test "typed words, and the parts of their answer" {
    step fact/set '{"words": [["entity", "a"], ["attribute", "b"], ["value", {"base64": "Yw=="}]]}'
    json '.status == 0 and .agent == "ci.job" and (.parts[0] | has("result"))'
    step fact/get '{"words": [["entity", "a"], ["attribute", "b"]], "text": true}'
    json '.parts == [{text: "c\n"}]'
    step fact/get '{"words": [["entity", "a"], ["attribute", "x"]], "text": true}'
    json '.error | .code == "not_found" and .recorded == false'
}

@test "the tag of a request is stored, and is shown as no operation" {
    STRATA_URL=$url STRATA_SECRET=$secret "$STRATA" once --key k -- true
    grep -q strata:request .strata/strong/log/*/*.jsonl
    same "$(strata op list --json | jq -c '[.. | .key? // empty]')" '["k"]'
    hasnt "$(strata log --ops --json)" strata:request
}
