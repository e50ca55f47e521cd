#!/usr/bin/env bats
# version.bats - what the program says about its build.

load ../../support/helpers

@test "--version --json lists what was built in" {
    program_alone
    try 0 --version --json
    json '.data | (.system | IN("linux", "macos")) and (.processor | length > 0)'
    json '.data | (.linking | IN("static", "mixed", "shared")) and (.calls | IN("linux", "portable"))'
    json '.data | [.version, .libraries["sqlite", "jansson", "md4c", "utf8proc", "xxhash"]] | all(test("^\\d+\\.\\d"))'
}
