# shellcheck shell=bash
# codex_home.bash - the files that Codex writes into its home. Load share_command first.

codex_files() { # codex_files FOLDER POLICY: each text that must stay has "private-" or "approval_policy"
    put "$1/config.toml" "approval_policy = \"$2\""
    put "$1/auth.json" '{}'
    put "$1/installation_id" "private-id-$2"
    put "$1/history.jsonl" "{\"text\":\"private-prompt-$2\"}"
    put "$1/sessions/2026/12/30/rollout-$2.jsonl" "{\"text\":\"private-letter-$2\"}"
    put "$1/shell_snapshots/$2.sh" "export NOTE=private-$2"
}

leak_commands() { # leak_commands FOLDER: what `status` advises about a client's shared files
    strata -C "$1" status --json |
        jq -r '.data.warnings[]? | select(.kind == "client_files").text | sub(".*?run: "; "")'
}
