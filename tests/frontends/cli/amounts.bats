#!/usr/bin/env bats
# amounts.bats - a separator of thousands never changes a number unnoticed.

load ../../support/helpers

setup() {
    program_alone
    in_workspace
}

@test "an amount with a space is refused" {
    for rest in 000 500 000,50 000EUR; do
        try 2 budget set x 1 "$rest"
        has "$stderr" "write the amount without spaces"
    done
    for amount in '1 000' $'1\u00a0000' 1,000 "1'000" 1.000,50 1.000.000 1e3; do try 2 budget set x "$amount"; done
    try 2 budget set x 1 000 EUR
    try 2 budget set x 2000 --ask-above 1 500
    try 0 budget
    same "$output" ""

    try 0 budget set x 1000 4o-tokens
    try 112 spend x 1 000 --key k -- true
    try 2 spend settle k 1 000
    try 2 count builds +1 000
    try 2 count builds +1.000
}

@test "a note says what 1.000 means, wherever an amount is typed" {
    try 0 budget set x 20.000 EUR
    has "$stderr" "20.000 means 20, with a decimal point; if you meant 20000"
    try 0 spend x 1.500 --key k --up-to -- true
    has "$stderr" "1.500 means 1.5,"
    try 0 spend settle k 1.000
    has "$stderr" "1.000 means 1,"
    for amount in 0.125 12.50 1200.000 1.0000; do
        try 0 budget set "b$amount" "$amount" EUR
        hasnt "$stderr" means
    done
}

@test "the rest of an option's number is not taken for an argument unnoticed" {
    try 0 fact list --limit 1 000
    has "$stderr" "--limit is 1, and \`000\` counts as an argument"
    try 0 fact list --limit 1 123
    hasnt "$stderr" warning
}
