#!/usr/bin/env bats
# adopt_heartbeat.bats - `view add heartbeat --adopt`.

load ../../../support/helpers

setup() {
    program_alone
    in_workspace
}

text_is() { # the file without markers and times, with | for each line break
    same "$(grep -v strata: HEARTBEAT.md | sed 's/ (since [^)]*)//' | tr -d '\r' | paste -sd'|')" "$1"
}

@test "the statuses move into the block, and other text stays" {
    printf '%s\r\n' '# Agents' '- bob: building' '  the site' '* **cy:** idle' '- https://example.org' 'Be brief.' >HEARTBEAT.md
    try 3 view add heartbeat
    has "$stderr" --adopt
    try 0 view add heartbeat --adopt
    text_is '# Agents|- [agent:bob] building the site|- [agent:cy] idle|- https://example.org|Be brief.'
    same "$(grep -vc $'\r$' HEARTBEAT.md)" 0

    sed -i 's/idle/testing/' HEARTBEAT.md
    has "$(strata log)" testing
}

@test "a status that the workspace has is newer than the file's" {
    strata beat --agent bob deploying
    printf '%s\n' '- bob: building' '- cy: idle' >HEARTBEAT.md
    try 0 view add heartbeat --adopt
    text_is '- [agent:bob] deploying|- [agent:cy] idle'
}

@test "an agent goes on writing the file as it did" {
    printf '%s\n' '# Agents' '- bob: building' '- cy: idle' >HEARTBEAT.md
    strata view add heartbeat --adopt
    printf '%s\n' '# Agents' '- bob: testing' '- cy: busy' >HEARTBEAT.md
    strata list
    text_is '# Agents|- [agent:bob] testing|- [agent:cy] busy'
    echo $'-\xc2\xa0dee: new' >>HEARTBEAT.md
    echo '- bob: done' >>HEARTBEAT.md
    strata list
    text_is '# Agents|- [agent:bob] done|- [agent:cy] busy|- [agent:dee] new'
}

@test "a file without statuses, or with two for one name, stays as it is" {
    for text in '- check the inbox' $'- Email: check it\n- be brief\n- be kind' $'## bob\n- Status: idle\n## cy\n- Status: busy'; do
        echo "$text" >HEARTBEAT.md
        try 2 view add heartbeat --adopt
        same "$(cat HEARTBEAT.md)" "$text"
    done
}
