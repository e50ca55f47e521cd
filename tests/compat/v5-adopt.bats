#!/usr/bin/env bats
# v5-adopt.bats - what 0.5.0 adds for adopted queues.

load ../support/helpers

setup() {
    program_alone
    in_workspace
}

@test "the options and fields of an adoption, and its stored forms" {
    echo '[seq:57] pack' >QUEUE.md
    try 0 init --json
    json '.data.found[0] | .path == "QUEUE.md" and .what and .command'
    try 0 view add queue --adopt --json
    json '.data | .name == "queue" and .adopted and .added == 1 and .known == 0 and .earlier_text'
    grep -Eq '^<!-- strata:queue [0-9a-f]{16} v1 ' QUEUE.md
    grep -q $'^view\tadopted-queue\t' .strata/views/files
    try 0 show key:57 --json
    json '.data.seq == 57'
    try 0 view remove queue --restore --json
    json '.data.removed'
}
