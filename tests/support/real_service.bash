# real_service.bash - share_command.bash, with a service manager that runs the service of the folder `a`.
# $STRATA is an installed copy of the program, which a test may replace.

load "${BASH_SOURCE[0]%/*}/helpers"
load "${BASH_SOURCE[0]%/*}/remote_ledger"
load "${BASH_SOURCE[0]%/*}/share_command"

manage_services() { # manage_services PROGRAM
    [ ! -e /bin/launchctl ] || skip "this machine has launchd"
    unset DISPLAY WAYLAND_DISPLAY
    cp "${BASH_SOURCE[0]%/*}/systemctl.py" fakes/systemctl
    built=$STRATA
    STRATA=$PWD/fakes/strata
    install_program "$1"
    put a/notes.md '- first'
}

install_program() { # install_program PROGRAM
    cp "$1" "$STRATA.new"
    mv "$STRATA.new" "$STRATA"
}

teardown() {
    systemctl --user stop
    end_clones
}

service_pid() {
    systemctl --user show
}

service_has_ended() {
    ! systemctl --user is-active
}

runs_installed_program() {
    [ "/proc/$(service_pid)/exe" -ef "$STRATA" ]
}

# The first round may outlast the wait of `share` on a busy machine.
share_sees_a_round() {
    try 0 -C a share
    [[ $output == *"It now syncs in the background."* ]]
}

warnings() { # the kinds that `status` shows
    strata -C a status --json | jq -r '[.data.warnings[]?.kind] | join(" ")'
}

warnings_are() { # warnings_are KINDS
    [ "$(warnings)" = "$1" ]
}

reaches_hub() { # reaches_hub TEXT
    git -C hub cat-file --batch-all-objects --batch | grep -aqF "$1"
}
