#!/usr/bin/env bats
# ssh_options.bats - the setting that turns SSH multiplexing off, and the user's SSH command beside it.

load ../../support/helpers
load ../../support/remote_ledger
load ../../support/share_command

@test "the user's options stay first, and strata.sshMultiplexing=false adds none" {
    cat >fakes/ssh <<'END'
#!/bin/sh
case " $* " in *" -G "*) exit 0 ;; esac
echo "$*" >>"$TOP/calls"
for last; do :; done
exec sh -c "$last"
END
    chmod +x fakes/ssh
    unset GIT_SSH GIT_SSH_COMMAND
    git config --global core.sshCommand "$TOP/fakes/ssh -i key"
    put a/MEMORY.md Notes
    HUB=box.invalid:$HUB create
    run ! grep -v '^-i key .*ControlPath' calls

    end_clones
    git -C a config strata.sshMultiplexing false
    rm calls
    try 0 -C a sync
    grep -q '^-i key ' calls
    run ! grep Control calls
}
