/* workspace.c - opening the workspace: the agent's name and the options. */
#include "frontends/cli/common/remote_open.h"

#include "api/internal/ephemeral_clone.h"
#include "api/internal/file_history.h"
#include "api/internal/front_files.h"
#include "api/internal/git_remotes.h"
#include "api/internal/remote_ledger.h"
#include "base/os/job_note.h"
#include "frontends/cli/common/shared_folders.h"
#include "runner/clients/client.h"

#include <stdlib.h>
#include <string.h>

/* --- the agent's name ------------------------------------------------------------------------- */

static bool agent_valid(const char *name)
{
    size_t n = strspn(name, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-");
    return n > 0 && name[n] == '\0' && n <= STRATA_AGENT_SIZE_MAX && strchr(".-", name[0]) == NULL;
}

/* The base name of the work tree around dir; of dir itself outside of any. A person acts under that
 * name, so a lander gets its own. */
static void default_agent(struct cli *c)
{
    if (c->command != NULL && cli_is(c, "land")) {
        c->agent = ST_LANDER_NAME;
        return;
    }

    char path[STRATA_PATH_SIZE];
    if (!strata_work_tree(c->dir, path))
        return;
    const char *base = strrchr(path, '/');
    if (base != NULL && agent_valid(base + 1))
        c->agent = cli_format(c, "%s", base + 1);
}

/* The names of sessions are kept in the state. So for a server, a whole job is one agent. */
static void name_as_job(struct cli *c)
{
    char name[STRATA_AGENT_SIZE_MAX + 1];
    remote_job_name(c->dir, name);
    c->named_by = CLI_NAMED_BY_DIRECTORY;
    c->agent = cli_format(c, "%s", name);
}

/* A hook exports the session's name in two variables. A client that the session starts inherits
 * them, and still needs a name of its own. */
static bool is_from_hook(const char *name)
{
    const char *exported = getenv("STRATA_SESSION_AGENT");
    return exported != NULL && strcmp(exported, name) == 0 && !remote_is_used();
}

int cli_find_agent(struct cli *c)
{
    const char *name = cli_value(c, cli_given(c, &opt_agent) ? &opt_agent : &opt_sub_agent);
    const char *source = "--agent";

    c->named_by = CLI_NAMED_BY_OPTION;
    if (name == NULL) {
        name = getenv("STRATA_AGENT");
        source = "STRATA_AGENT";
        c->named_by = CLI_NAMED_BY_VARIABLE;
        bool unset = name == NULL || name[0] == '\0';
        c->session.size = sizeof c->session;
        if (unset && remote_is_used()) {
            name_as_job(c);
            return 0;
        }
        if ((unset || is_from_hook(name)) && strata_session_find(&c->session)) {
            c->named_by = CLI_NAMED_BY_SESSION;
            c->agent = NULL;
            return 0;
        }
        if (unset) {
            c->named_by = CLI_NAMED_BY_DIRECTORY;
            default_agent(c);
            return 0;
        }
    }
    if (strlen(name) > STRATA_AGENT_SIZE_MAX)
        return cli_refuse(c, STRATA_LIMIT, NULL, "%s is %zu bytes long; the limit is %d", source,
                          strlen(name), STRATA_AGENT_SIZE_MAX);
    if (!agent_valid(name))
        return cli_refuse(c, STRATA_INVALID,
                          "letters, digits, dot, underscore and dash; no dot or dash in front",
                          "%s: `%s` is not a valid agent name", source, say_shown(name).text);
    c->agent = name;
    return 0;
}

/* Which start of the agent; what is not a number is as if it were not there. */
static uint64_t incarnation(void)
{
    const char *text = getenv("STRATA_INCARNATION");
    char *end;
    if (text == NULL || text[0] < '0' || text[0] > '9')
        return 0;
    uint64_t value = strtoull(text, &end, 10);
    return *end == '\0' && value <= STRATA_NUMBER_MAX ? value : 0;
}

strata_options cli_open_options(const struct cli *c)
{
    return (strata_options){
        .size = sizeof(strata_options),
        .state_dir = c->state_dir,
        .agent = c->agent,
        .program = "strata",
        .incarnation = incarnation(),
        .wait_ms = c->wait_ms,
    };
}

/* An error in the files does not stop the command. */
static void update_files(struct cli *c, unsigned flags)
{
    int code = strata_files_update(c->s, flags, NULL);
    if (code != STRATA_OK)
        cli_warn(c, "the files of the worktree were not updated: %s",
                 strata_last_error(c->s)->message);
}

const char *cli_dir(const struct cli *c)
{
    return c->dir != NULL ? c->dir : ".";
}

static void tell_of_retries(void *c)
{
    cli_warn(c, "the shared ledger does not answer; Strata keeps trying to record the release");
}

int cli_open_as_agent(struct cli *c, const strata_options *options, strata **s, strata_error *error)
{
    int code = strata_open(c->dir, options, s, error);
    if (code != STRATA_OK)
        return code;

    st_grants_carry_files(*s);
    st_release_on_retries(*s, tell_of_retries, c);
    if (c->command != NULL && cli_has(c->command, CLI_AWAITS_WORK))
        st_lib_wait_is_for_work(*s);
    if (c->named_by != CLI_NAMED_BY_SESSION)
        return STRATA_OK;
    /* If the name cannot be stored, the commands that need none still work. */
    if (strata_session_join(*s, &c->session) == STRATA_OK)
        c->agent = cli_format(c, "%s", strata_agent_name(*s));
    else if (!strata_is_read_only(*s))
        cli_warn(c, "%s", strata_last_error(*s)->message);
    return STRATA_OK;
}

int cli_open(struct cli *c)
{
    if (c->status != 0 || c->s != NULL || cli_find_agent(c) != 0)
        return c->status;
    strata_options options = cli_open_options(c);
    strata_error error = {0};
    int code = remote_is_used() ? cli_open_remote(c, &error)
                                : cli_open_as_agent(c, &options, &c->s, &error);
    if (code != STRATA_OK) {
        int status = cli_refuse(c, code, error.hint, "%s", error.message);
        if (code == STRATA_NO_WORKSPACE)
            shared_folders_offer(c, NULL);
        return status;
    }
    if (c->s == NULL)
        return 0;

    if (c->git_caller != ST_CALLED_BY_USER)
        st_files_set_caller(c->s, c->git_caller);

    /* An agent that writes through `append` has probably not also used an editor. */
    if (c->command != NULL && strcmp(c->command->name, "append") == 0)
        st_files_never_presume_caller(c->s);

    /* A job's sync records the edits with its own fetch and push, and repairs the refs if those fail. */
    bool is_sync_of_job = cli_has(c->command, CLI_SYNCS) && st_clone_is_ephemeral(c->s);
    if (!is_sync_of_job)
        st_clone_check_refs(c->s);
    st_remote_ledger_replace_background(c->s);
    if (cli_has(c->command, CLI_SYNCS))
        st_background_leave_to_sync(c->s);

    /* A scan would record the very file that the command is about to keep local. */
    bool keeps_local = c->command != NULL &&
                       (strcmp(c->command->name, "untrack") == 0 || cli_given(c, &opt_except));
    if (keeps_local) {
        update_files(c, STRATA_FILES_EDITS | STRATA_FILES_NO_SCAN);
    } else if (!is_sync_of_job) {
        update_files(c, STRATA_FILES_EDITS);
        c->files_scanned_ms = st_clock_ms(ST_CLOCK_AWAKE);
    }
    return cli_has(c->command, CLI_AGENT) ? cli_need_agent(c) : 0;
}

void cli_refresh_ledger(struct cli *c)
{
    if (st_remote_ledger_refresh(c->s) != STRATA_OK)
        cli_warn(c, "%s", strata_last_error(c->s)->message);
}

/* A scan costs a system call for each tracked file. A command that is over within this time, and has
 * started no other program, leaves a save since its first scan to the next command. */
#define RESCAN_MS 1000

void cli_update_files(struct cli *c)
{
    bool is_fresh = c->files_scanned_ms != 0 && !cli_has(c->command, CLI_WRAPS) &&
                    st_clock_ms(ST_CLOCK_AWAKE) - c->files_scanned_ms < RESCAN_MS;
    if (c->s != NULL)
        update_files(c, is_fresh ? STRATA_FILES_NO_SCAN : 0);
}

int cli_need_agent(struct cli *c)
{
    if (c->agent != NULL)
        return 0;
    if (c->named_by == CLI_NAMED_BY_SESSION)
        return cli_refuse(
            c, STRATA_READ_ONLY, "nothing was recorded; use the MCP tools of this session",
            "this session has no name yet, and cannot write to %s", strata_state_dir(c->s));
    return cli_refuse(c, STRATA_USAGE, "give --agent NAME or set STRATA_AGENT",
                      "the agent has no name: the directory's name is not a valid agent name");
}

bool cli_is_in_ci(void)
{
    const char *value = getenv("CI");
    return value != NULL && value[0] != '\0' && strcmp(value, "false") != 0;
}

/* --- persons ---------------------------------------------------------------------------------- */

/* These variables reveal an agent. They prevent mistakes, and are not a security barrier. */
const char *cli_agent_variable(void)
{
    return getenv("STRATA_AGENT") != NULL ? "STRATA_AGENT" : client_agent_variable();
}

const char *cli_why_no_person(struct cli *c)
{
    const char *variable = cli_agent_variable();
    if (variable != NULL)
        return cli_format(c, ": %s indicates that an agent is calling", variable);

    bool at_terminal = st_is_terminal(stdin) || st_is_terminal(stderr);
    return at_terminal ? NULL : " at a terminal";
}
