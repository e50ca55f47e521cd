#!/usr/bin/env bats
# v3-evidence.bats - what version 0.3.0 adds to operations, reservations and locks.

load ../support/helpers

setup() {
    program_alone
    in_workspace
}

@test "the fields of an operation, and its stored description" {
    strata add one && strata claim 1
    try 0 once -k k -- echo hi
    try 0 op show k --json
    json '.data | [.command, .task, .asked_by, .output, .output_cut, .directory[:1]]
        == ["echo hi", "1", "ann", "hi\n", false, "/"]'
    same "$(strata op output k)" hi
    try 0 output 1 --json
    json '.data | .output == "" and .output_cut == false'
    grep -rqE '\{"op":"describe","t":[0-9]+,"k":"k","h":"[0-9a-f]{32}","ev":"[^"]+","ta":"1","re":"ZWNobyBoaQ=="\}' \
        .strata/strong/log
}

@test "the fields of reservations and unlock" {
    try 0 reserve a b/ --json
    json '.data | .pattern == "a" and .reserved == [{pattern: "a", token: 1}, {pattern: "b/**", token: 2}]'
    try 0 reserve release a --json
    json '.data.held == false'
    try 0 reserve release --all --json
    json '.data.released == 1'
    strata lock acquire git
    try 0 unlock git --force --json
    json '.data | .name == "git" and .token == 3 and .held == false'
}

@test "version 0.1.0 reaches the same state after a retry, and respects a reserved directory" {
    old=$("$BATS_TEST_DIRNAME/build-old.sh" "$STRATA_OLD_DIR") || { [ $? -eq 77 ] && skip "it is not in this history"; }
    call=(--nothing-happened-on 75 -- sh -c 'test -e up || exit 75; echo >>effects')
    STRATA=$old try 75 once -k k "${call[@]}"
    touch up
    try 0 once -k k --private --retry 1 --retry-in 1s "${call[@]}"
    STRATA=$old try 0 once -k k "${call[@]}"
    EFFECTS=effects ran 1
    try 0 op show k --json
    json --argjson old "$("$old" op show k --json)" '.data + $old.data == .data'
    STRATA=$old try 0 log verify
    strata reserve src/
    STRATA=$old try 5 reserve src/a.c --agent bob
}
