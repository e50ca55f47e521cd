# beside_git.bash - a shared folder with commits. `web` is a clone without Strata, like a host's web editor.

load "${BASH_SOURCE[0]%/*}/helpers"
load "${BASH_SOURCE[0]%/*}/remote_ledger"
load "${BASH_SOURCE[0]%/*}/share_command"

setup_file() {
    make_hub
    git config --global init.defaultBranch main
}

commit() { # commit FOLDER
    git -C "$1" add -A
    git -C "$1" commit -qm "work of $1"
}

publish() { # publish FOLDER [PUSH OPTION...]
    commit "$1"
    git -C "$1" push -q "${@:2}"
}

pull() { # pull FOLDER [ARGUMENT...]
    git -C "$1" pull -q --no-edit --no-rebase "${@:2}"
}

# Unlike `syncs`, it shows Strata's notes if the test fails.
exchange() {
    local folder
    for folder in a b a; do
        strata -C "$folder" sync >/dev/null
    done
}

share_notes() { # share_notes [OPTION OF a...]: all three clones have the commit with notes.md
    put a/notes.md '- train' '- dentist on Monday' '- plants'
    create "$@"
    publish a
    git clone -q "$HUB" web
    git clone -q "$HUB" b
    join
}

web_appends() { # web_appends LINE
    pull web
    echo "$1" >>web/notes.md
    publish web
}

reads() { # reads FILE LINE...
    diff -u <(printf '%s\n' "${@:2}") "$1"
}

both_read() { # both_read FILE LINE...
    reads "a/$1" "${@:2}"
    reads "b/$1" "${@:2}"
}

notes_have_gained() { # notes_have_gained [LINE...]: since share_notes, on both machines
    both_read notes.md '- train' '- dentist on Monday' '- plants' "$@"
}

nobody_asks() {
    same "$(strata -C a pending)" "nothing is pending"
    same "$(strata -C b pending)" "nothing is pending"
}

asks_about() { # asks_about FOLDER FILE
    has "$(strata -C "$1" pending)" "$2"
}

# A line arrives. Its removal makes the file equal to HEAD, and a backup follows before Strata looks.
errand_is_done_on() { # errand_is_done_on FOLDER OTHER [PULL OPTION]
    exchange
    backup "$1"
    pull "$2"
    echo '- errand' >>"$2/notes.md"
    publish "$2"
    exchange
    grep -q errand "$1/notes.md"

    sed -i /errand/d "$1/notes.md"
    backup "$1" "${3:-}" 2>said
    hasnt "$(cat said)" strata:
    exchange
    notes_have_gained
    nobody_asks
}

run_service_until() { # run_service_until FOLDER COMMAND...
    timeout 60 "$STRATA" -C "$1" sync --watch auto >/dev/null 2>&1 3>&- &
    local service=$!
    eventually "${@:2}"
    kill $service
    wait $service || true
}

drop_versions() { # drop_versions FOLDER
    person 0 -C "$1" archive --older-than 0 --drop-versions --yes
    [[ $output =~ dropped\ [1-9] ]]
}
