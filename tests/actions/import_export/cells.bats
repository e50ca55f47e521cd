#!/usr/bin/env bats
# cells.bats - no spreadsheet runs a cell of Strata's CSV, and import gives back each text.

load ../../support/helpers

setup() {
    program_alone
    in_workspace
}

FORMULAS=('=cmd()' '=1' '+A1' '-2+3' '-1-2' '- $B$2' '@SUM(1,2)' ' =1+1' $'\t=1+1' $'\r=1+1' '＝1+1'
    "-cmd|' /C calc'!A0" '- see+HYPERLINK("x")' '--1+1' "'=1" "''-2+3")
PLAIN=('-5' '+1.5' '-1.5e+3' '-12 %' '- item' '- 3 apples' '--' '--force' '@ann' "'quoted'" "'-5" 'a=b')

# cell TEXT: the value's cell in an export, without the quotes of CSV
cell() {
    strata fact set -q -- e a "${1/#@/@@}" >/dev/null
    strata export --format csv "${@:2}" 2>/dev/null | python3 -c 'import csv, io, sys
print(list(csv.reader(io.TextIOWrapper(sys.stdin.buffer, "utf-8", newline="")))[1][2])'
}

@test "export guards formulas, and says so; --raw does not" {
    for text in "${FORMULAS[@]}"; do same "$(cell "$text")" "'$text"; done
    try 0 export --format csv
    has "$stderr" "runs them as formulas: 1"
    same "$(cell '=cmd()' --raw)" '=cmd()'
}

@test "numbers and plain texts stay as they are" {
    for text in "${PLAIN[@]}"; do same "$(cell "$text")" "$text"; done
    strata count debt -5
    try 0 export --format csv
    has "$output" "debt,,-5,counter"
    same "$stderr" ""
}

@test "import takes the guard off every column" {
    n=0
    for text in "${FORMULAS[@]}" "${PLAIN[@]}"; do strata fact set -q -- e "a$((++n))" "${text/#@/@@}"; done
    strata fact set '=e()' '=a()' '=l()' --link
    strata count '=c()' +3
    strata export --output ../all.csv
    grep -F "'=e(),'=a(),,value,'=l()" ../all.csv
    grep -F "'=c(),,3,counter" ../all.csv

    mkdir ../other
    strata init --new ../other
    strata -C ../other import "$PWD/../all.csv"
    same "$(strata -C ../other export --format csv --raw)" "$(strata export --format csv --raw)"
}

@test "budget show --csv guards formulas, also in full width" {
    strata budget set ads 10 EUR
    strata spend ads 1 --key '=a()' -- true
    strata spend ads 1 --key '＝b()' -- true
    try 0 budget show ads --csv
    for key in '=a()' '＝b()'; do has "$output" ",\"'$key\","; done
}
