# shellcheck shell=bash
# undo.bash - what the tests of `strata undo` share. Load it after lander.bash.

landed() { # landed NAME [SCRIPT [OPTION OF add...]]: by default, the task adds a file of its name
    hand_in "$1" "${2:-touch $1}" "${@:3}"
    try 0 land
}

target_has() { # target_has FILE...
    same "$(git ls-tree --name-only main | grep -v '^\.' | xargs)" "$*"
}

answering() { # answering INPUT ARGUMENT...: as a person who types that
    local line
    printf -v line ' %q' "$STRATA" "${@:2}"
    printf '%b' "$1" | env -u STRATA_AGENT -u CLAUDECODE -u CLAUDE_CODE_ENTRYPOINT -u CODEX_SANDBOX \
        -u OPENCLAW_AGENT -u OPENCLAW_SESSION script -qc "$line" /dev/null
}
