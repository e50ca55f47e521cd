/* shared_options.c - the options that the commands of several files take. */
#include "frontends/cli/common/cli.h"

const struct cli_option opt_agent = {
    "--agent", 0, "NAME",
    "the agent that reads and writes; default: $STRATA_AGENT, then the session's name", 0};
/* A hook adds this to a sub-agent's commands. With some commands, --agent is about a task. */
const struct cli_option opt_sub_agent = {"--sub-agent", 0, "NAME", "like --agent",
                                         CLI_OPTION_HIDDEN};
const struct cli_option opt_dir = {
    "--dir", 'C', "DIR",
    "use the workspace of DIR; default: $STRATA_DIR, then the current directory", 0};
const struct cli_option opt_state_dir = {
    "--state-dir", 0, "DIR",
    "the state directory, if it is not in its usual place; default: $STRATA_STATE_DIR", 0};
const struct cli_option opt_json = {"--json", 0, NULL,
                                    "answer with one JSON object; errors as JSON too", 0};
const struct cli_option opt_quiet = {"--quiet", 'q', NULL,
                                     "print only the id of a write, and no notes", 0};
const struct cli_option opt_no_flush = {
    "--no-flush", 0, NULL,
    "do not wait for the disk; faster, but a power cut may lose the last seconds", 0};
const struct cli_option opt_allow_secret = {
    "--allow-secret", 0, NULL, "record or send text that seems to have a secret; needs an operator",
    0};
const struct cli_option opt_wait = {
    "--wait", 0, "DURATION", "longest wait for another process (500ms, 10s, 2m); default: 10s", 0};
const struct cli_option opt_help_short = {"-h", 'h', NULL, "short help", 0};
const struct cli_option opt_help = {"--help", 0, NULL, "full help, examples first", 0};
const struct cli_option opt_version = {"--version", 'V', NULL, "print the version", 0};

const struct cli_option *const cli_global_options[] = {
    &opt_agent,    &opt_sub_agent,    &opt_dir,  &opt_state_dir,  &opt_json, &opt_quiet,
    &opt_no_flush, &opt_allow_secret, &opt_wait, &opt_help_short, &opt_help, &opt_version,
    NULL};

const struct cli_option opt_dry_run = {"--dry-run", 'n', NULL,
                                       "say what would be done, and do nothing", 0};
const struct cli_option opt_as_of = {"--as-of", 0, "T", "read the state as it was at time T", 0};
const struct cli_option opt_limit = {"--limit", 'n', "N",
                                     "print at most N entries (0: all); default: 50", 0};
const struct cli_option opt_fix = {"--fix", 0, NULL,
                                   "repair what can be repaired without loss; deletes nothing", 0};
const struct cli_option opt_key = {"--key", 'k', "KEY",
                                   "the name of the action that must not happen twice", 0};
const struct cli_option opt_class = {
    "--class", 0, "naked|keyed|queryable|idempotent",
    "naked (default): a retry repeats the effect; keyed: the service drops duplicates; queryable: "
    "the outcome can be looked up; idempotent: a retry is harmless",
    0};
const struct cli_option opt_valid_for = {
    "--valid-for", 0, "DURATION", "with --class keyed: how long the service remembers the key", 0};
const struct cli_option opt_needs_approval = {"--needs-approval", 0, NULL,
                                              "require an operator's approval first", 0};
const struct cli_option opt_reason = {"--reason", 0, "TEXT", "the reason, for the record", 0};
const struct cli_option opt_by = {"--by", 0, "NAME",
                                  "the operator who decides; default: your user name", 0};
const struct cli_option opt_ttl = {
    "--ttl", 0, "DURATION", "how long it lasts unless it is renewed: 100ms to 30d; default: 30s",
    0};
const struct cli_option opt_force = {"--force", 0, NULL,
                                     "take over without the consent of the current holder", 0};
const struct cli_option opt_agents_md = {"--agents-md", 0, NULL,
                                         "with --agents: also add a block to AGENTS.md", 0};
const struct cli_option opt_yes = {"--yes", 'y', NULL, "agree without being asked", 0};
const struct cli_option opt_watch = {"--watch", 0, "INTERVAL",
                                     "repeat, with this pause between syncs (10s, 5m), or auto", 0};
const struct cli_option opt_channel = {"--channel", 'c', "NAME",
                                       "the channel, a separate queue of tasks", 0};
const struct cli_option opt_retry_in = {
    "--retry-in", 0, "DURATION",
    "after an attempt has failed, wait this long before the next; see --attempts", 0};
const struct cli_option opt_term = {"--term", 0, "DURATION",
                                    "how long a claim lasts without a heartbeat; default: 10m "
                                    "or as the rules say, for `work` 30s (5m on a Git remote)",
                                    0};
const struct cli_option opt_git_records = {
    "--git-records", 0, NULL,
    "make `git fetch` receive records and `git push` send them; also turns on Git's autostash", 0};
const struct cli_option opt_except = {
    "--except", 0, "PATH", "never share this file or folder, even a later one; can be repeated",
    CLI_OPTION_REPEATS};
const struct cli_option opt_replica_name = {
    "--name", 0, "NAME", "the name of this replica; default: the host's name", 0};
