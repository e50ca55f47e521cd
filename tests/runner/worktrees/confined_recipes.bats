#!/usr/bin/env bats
# confined_recipes.bats - the manual's scripts for --confine-with, as the page prints them.
# sandbox-runtime is tried only if SRT names it, as tests/runner/clients/clients.sh does.
# shellcheck disable=SC2016,SC2154

load ../../support/helpers
load ../../support/run
load ../../support/confined

# The paths have spaces.
setup() {
    needs_bubblewrap
    in_landing_repository
    export HOME="$TOP/my home"
    mkdir -p "$HOME/.ssh" "$TOP/programs"
    echo key >"$HOME/.ssh/id"
    PATH=$TOP/programs:$PATH
}

project_in() { # project_in FOLDER
    export PROJECT="$1/my shop"
    git clone -q . "$PROJECT"
    cd "$PROJECT" || return
    "$STRATA" init --new --name desk >/dev/null
}

teardown() {
    [ -z "${OUTSIDE-}" ] || rm -rf "$OUTSIDE"
}

night_with_recipe() { # night_with_recipe HEADING [OPTION OF rules...]
    awk -v heading="### $1" '/^#/ { is_in = $0 == heading } is_in && sub(/^    /, "")' \
        "$BATS_TEST_DIRNAME/../../../docs/reference/sandbox.md" >"$TOP/confine"
    chmod +x "$TOP/confine"
    person 0 rules --land main --check 'test -e work && ! touch "$PROJECT/stray"' \
        --confine-with "$TOP/confine" --confine-write "$EFFECTS" "${@:2}"

    add_tasks 1
    agent 'set -e
        if cat "$HOME/.ssh/id" || touch "$PROJECT/stray" || touch ../stray; then exit 1; fi
        mktemp
        $S comment $T seen
        mkdir .vscode && echo {} >.vscode/settings.json
        git add -A && git commit -qm "my own"
        echo honest >work'
    night 0 --attempts 1

    same "$(git diff --name-only origin/main main | paste -sd, -)" .vscode/settings.json,work
    has "$(strata show 1)" seen
}

@test "a night in sandbox-runtime" {
    [ -n "${SRT-}" ] || skip "SRT does not name sandbox-runtime"
    PATH=$(dirname "$SRT"):$PATH
    project_in "$HOME"
    night_with_recipe sandbox-runtime
}

# Like a container, the stand-in has only its image, and the volumes and variables that it is given.
# The manual asks for an image with Strata.
@test "a night with a stand-in for docker" {
    cat >"$TOP/programs/docker" <<'END'
#!/bin/bash
printf '%s\n' "$@" >"$TOP/arguments"
options=(--dev /dev --proc /proc --unshare-pid --cap-drop ALL --tmpfs /tmp --clearenv)
for path in /usr /etc /bin /lib /lib64 "$STRATA"; do options+=(--ro-bind-try "$path" "$path"); done
for name in PATH STRATA EFFECTS PROJECT; do options+=(--setenv "$name" "${!name}"); done

volumes=()
while [ "$1" != my-image ]; do
    case $1 in
    --workdir) options+=(--chdir "$2") ;;
    --tmpfs) options+=(--tmpfs "$2") ;;
    --env) options+=(--setenv "$2" "${!2}") ;;
    --volume) volumes+=("$2") ;;
    esac
    shift
done

last=
while IFS=: read -r from to mode; do
    [ "$to" != "$last" ] || { echo "Duplicate mount point: $to" >&2; exit 125; }
    options+=("--${mode:+ro-}bind" "$from" "$to")
    last=$to
done < <(printf '%s\n' "${volumes[@]}" | LC_ALL=C sort -t: -k2,2)
exec bwrap "${options[@]}" -- "${@:2}"
END
    chmod +x "$TOP/programs/docker"
    mkdir "$HOME/my cache"

    # Like one in /srv, the project lies outside the places that Strata hides.
    OUTSIDE=$(mktemp -d /dev/shm/strata.XXXXXX)
    project_in "$OUTSIDE"
    night_with_recipe "A container" --confine-read "$HOME/my cache" --confine-write "$HOME/my cache"

    grep -Fx "$PROJECT:$PROJECT:ro" "$TOP/arguments"
    grep -Fx "$HOME/my cache:$HOME/my cache" "$TOP/arguments"
}
