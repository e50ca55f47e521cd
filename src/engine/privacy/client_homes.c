/* client_homes.c - see client_homes.h. */
#include "engine/privacy/client_homes.h"

#define CODEX_SESSION "sessions/*/*/*/rollout-*"
/* Claude Code downloads these. Its skills/ is often a link to that of Codex or of ~/.agents. */
#define ACCOUNT_SKILLS "skills/synced"

/* clang-format off */
const struct st_home_row st_home_rows[ST_HOME_KINDS] = {
    [ST_HOME_OPENCLAW] = {
        "OpenClaw", "HOME/.openclaw OPENCLAW_STATE_DIR", "*/.openclaw",
        .hints = "openclaw.json+agents/main openclaw.json+workspace/AGENTS.md "
                 "openclaw.json+workspace/SOUL.md openclaw.json+workspace/MEMORY.md",
        .shared = "workspace workspace-* skills agents/*/agent/workshop-skills",
        .sessions = "agents sessions", .schedules = "cron", .configuration = "openclaw.json*"},
    [ST_HOME_HERMES] = {
        "Hermes Agent", "HOME/.hermes HERMES_HOME", "*/.hermes",
        .hints = "config.yaml+memories/MEMORY.md config.yaml+memories/USER.md "
                 "config.yaml+state.db+memories config.yaml+state.db+sessions",
        .shared = "SOUL.md memories skills profiles/*/SOUL.md profiles/*/memories profiles/*/skills",
        .sessions = "sessions state.db*", .schedules = "cron", .configuration = "config.yaml hooks plugins",
        .locks = "memories/MEMORY.md.lock memories/USER.md.lock", .cleanups = "skills/.archive"},
    [ST_HOME_CLAUDE_CODE] = {
        "Claude Code", "HOME/.claude CLAUDE_CONFIG_DIR", "*/.claude",
        .hints = "projects/-*+settings.json projects/-*+history.jsonl projects/-*+sessions "
                 "projects/-*+.claude.json projects+shell-snapshots projects+history.jsonl+settings.json",
        .proofs = "projects/-*/*.jsonl+.claude.json projects/-*/*.jsonl+shell-snapshots",
        .shared = "CLAUDE.md skills commands agents rules output-styles projects/*/memory",
        .downloads = ACCOUNT_SKILLS " projects/*/memory/team linked/memory/*/team",
        .sessions = "projects sessions history.jsonl", .schedules = "scheduled* tasks",
        .configuration = "settings* hooks plugins", .cleanups = "projects/-*/memory"},
    [ST_HOME_CODEX] = {
        "Codex", "HOME/.codex CODEX_HOME",
        .proofs = "installation_id+shell_snapshots installation_id+skills/.system "
                  CODEX_SESSION "+installation_id " CODEX_SESSION "+config.toml " CODEX_SESSION "+auth.json",
        .shared = "AGENTS.md skills", .link = "linked/codex/", .downloads = "skills/.system " ACCOUNT_SKILLS,
        .sessions = "sessions archived_sessions history.jsonl session_index.jsonl shell_snapshots log",
        .schedules = "automations", .configuration = "*config.toml rules installation_id"},
    [ST_HOME_COPILOT] = {
        "Copilot", "HOME/.copilot COPILOT_HOME",
        .proofs = "session-state/*/events.jsonl+config.json session-state+session-store.db",
        .shared = "copilot-instructions.md instructions skills agents",
        .sessions = "*session-state command-history-state* logs",
        .configuration = "*config.json settings.json hooks installed-plugins"},
    [ST_HOME_GEMINI] = {
        "Gemini", "HOME/.gemini GEMINI_CLI_HOME/.gemini",
        .proofs = "installation_id+tmp/*/chats settings.json+tmp/*/chats/session-*",
        .shared = "GEMINI.md skills commands agents", .sessions = "tmp history",
        .configuration = "settings.json trustedFolders.json google_accounts.json policies extensions"},
    [ST_HOME_OPENCODE] = {
        "opencode", "HOME/.config/opencode XDG_CONFIG_HOME/opencode",
        .shared = "AGENTS.md skills skill commands command agents agent",
        .configuration = "opencode.json* config.json plugins plugin"},
    [ST_HOME_OPENCODE_DATA] = {
        "opencode", "HOME/.local/share/opencode XDG_DATA_HOME/opencode",
        .proofs = "opencode.db+log storage/session/*/ses_*+storage/message",
        .sessions = "storage snapshot tool-output log"},
    [ST_HOME_CURSOR] = {
        "Cursor", "HOME/.cursor CURSOR_CONFIG_DIR",
        .proofs = "cli-config.json+chats/*/*/store.db cli-config.json+projects/*/agent-transcripts",
        .shared = "skills commands agents rules", .sessions = "chats projects prompt_history.json",
        .configuration = "cli-config.json argv.json hooks* extensions"},
    [ST_HOME_AGENTS] = {"several clients", "HOME/.agents", .shared = "skills", .link = "linked/agents/",
        .downloads = ACCOUNT_SKILLS},
};
/* clang-format on */

enum st_home_part st_home_part_of(enum st_client_home home, struct st_str path)
{
    const struct st_home_row *row = &st_home_rows[home];
    if (st_patterns_cover(row->locks, path, false))
        return ST_HOME_PART_LOCKS;
    if (st_patterns_cover(row->downloads, path, false))
        return ST_HOME_PART_DOWNLOADS;
    if (path.n == 0 || st_patterns_cover(row->shared, path, true))
        return ST_HOME_PART_SHARED;
    if (st_patterns_cover(row->sessions, path, false))
        return ST_HOME_PART_SESSIONS;
    if (st_patterns_cover(row->schedules, path, false))
        return ST_HOME_PART_SCHEDULES;
    if (st_patterns_cover(row->configuration, path, false))
        return ST_HOME_PART_CONFIGURATION;
    return ST_HOME_PART_UNLISTED;
}

enum st_home_part st_linked_home_part_of(struct st_str path)
{
    if (st_patterns_cover("linked/memory", path, true)) {
        bool is_download = st_home_part_of(ST_HOME_CLAUDE_CODE, path) == ST_HOME_PART_DOWNLOADS;
        return is_download ? ST_HOME_PART_DOWNLOADS : ST_HOME_PART_SHARED;
    }
    for (enum st_client_home home = ST_HOME_FIRST; home < ST_HOME_KINDS; home++)
        if (st_home_rows[home].link != NULL && st_take_text(&path, st_home_rows[home].link))
            return st_home_part_of(home, path);
    return st_home_part_of(ST_HOME_CLAUDE_CODE, path);
}

/* A file system may ignore case, so `Projects/` is no other folder. */
bool st_path_may_be_import(const char *path)
{
    return st_name_has_extension(path, "md") &&
           !st_name_is_one_of(st_str_of(path), "linked/* projects/*") &&
           st_home_part_of(ST_HOME_CLAUDE_CODE, st_str_of(path)) == ST_HOME_PART_UNLISTED;
}

struct st_str st_skill_name_of(const char *path)
{
    struct st_str rest = st_str_of(path);
    for (enum st_client_home home = ST_HOME_FIRST; home < ST_HOME_KINDS; home++)
        if (st_home_rows[home].link != NULL && st_take_text(&rest, st_home_rows[home].link))
            break;
    return st_take_text(&rest, "skills/") ? st_take_until(&rest, '/') : ST_STR("");
}

bool st_is_in_cleanup_folder(struct st_str path)
{
    for (; path.n > 0; (void)st_take_until(&path, '/'))
        for (enum st_client_home home = ST_HOME_FIRST; home < ST_HOME_KINDS; home++)
            if (st_patterns_cover(st_home_rows[home].cleanups, path, false))
                return true;
    return false;
}
