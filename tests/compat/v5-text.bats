#!/usr/bin/env bats
# v5-text.bats - the guard against formulas in CSV, as version 0.5.0 writes it, and the option without it.

load ../support/helpers

@test "a guarded file is imported as its texts were, and export --raw has the bytes of 0.4.0" {
    program_alone
    in_workspace
    printf '%s\r\n' entity,attribute,value,kind,link "e,a,'=1+1,value," "e,b,''=1,value," "e,c,'- item,value," >saved.csv
    strata import saved.csv
    strata export --format csv | cmp - saved.csv
    strata export --format csv --raw |
        cmp - <(printf '%s\r\n' entity,attribute,value,kind,link e,a,=1+1,value, "e,b,'=1,value," "e,c,'- item,value,")
}
