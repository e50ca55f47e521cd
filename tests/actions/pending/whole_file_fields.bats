#!/usr/bin/env bats
# whole_file_fields.bats - the fields and exit codes of `pending` and `resolve` for the conflicts of one file.

load ../../support/helpers

setup() {
    program_alone
    in_workspace
    printf '# Notes\none\nStays 1\ntwo\nStays 2\nthree\n' >NOTES.md
    strata track NOTES.md
    mkdir ../pi
    strata -C ../pi init --new --name pi
    strata -C ../pi merge-state .
    strata -C ../pi track NOTES.md

    sed -i '/^[a-z]/s/$/ here/' NOTES.md
    strata status
    sed -i '/^[a-z]/s/$/ there/' ../pi/NOTES.md
    strata -C ../pi status
    strata merge-state ../pi
}

@test "each item keeps its own answers, and has those for the whole file" {
    try 0 pending --json
    json '.data | .total == 3 and .counts.overlap == 3 and (.pending | length == 3)'
    json 'all(.data.cases[]; [.answers[].name] == ["take-1", "take-2", "value"])'
    json 'all(.data.cases[].whole_file; .count == 3 and ([.answers[].name] | sort == ["from-desk", "from-pi", "latest"]))'
    json '[.data.cases[].evidence.original] | sort == ["one", "three", "two"]'
    json 'all(.data.cases[].evidence; .context == "# Notes" and (.shown | length == 2))'
    json '.data.cases[0] | (.whole_file.answers[0] | keys) == (.answers[0] | keys)'

    mapfile -t one < <(jq -r '.data.cases[0].answers[0].argv[]' <<<"$output")
    try 0 "${one[@]}"
    try 0 resolve --file NOTES.md --from pi --json
    json '.data | .file == "NOTES.md" and .count == 2 and .open == 0'
}

@test "the options and exit codes of resolve --file" {
    try 3 resolve --file NOTES.md --take latest --checksum 0
    try 1 resolve --file NOTES.md --from nobody
    try 0 resolve --file NOTES.md --take latest --quiet
    same "$output" 3
    try 1 resolve --file NOTES.md --take latest
}
