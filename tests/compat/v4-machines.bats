#!/usr/bin/env bats
# v4-machines.bats - what version 0.4.0 adds for the operations of lost machines.

load ../support/helpers

@test "op machine-off is for a person, and for an operation on a lost machine" {
    program_alone
    in_workspace
    try 117 once -k k -- sh -c 'kill -9 $$'
    try 4 op machine-off k --evidence unplugged
    person 3 op machine-off k --evidence unplugged --by pat
    person 1 op machine-off unknown --evidence unplugged
}
