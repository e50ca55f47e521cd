/*
 * main.c - the program `strata`: parse, run the handler, leave.
 *
 * Agents call it thousands of times a day, so nothing is set up before it is needed: no locale,
 * no time zone. A signal ends the program as the shell
 * expects it (130 for SIGINT): what was acknowledged is on disk, what was not was never promised.
 */
#include "actions/machine/notify_stop.h"
#include "actions/output/tones.h"
#include "api/internal/ephemeral_clone.h"
#include "api/internal/remote_ledger.h"
#include "base/os/sandbox_relay.h"
#include "base/os/shell_job.h"
#include "frontends/cli/commands.h"
#include "frontends/cli/common/client_paths.h"
#include "frontends/cli/common/secret_review.h"
#include "frontends/cli/common/shared_tasks.h"
#include "frontends/cli/files/git_hooks.h"
#include "frontends/cli/operator/cli_operator.h"
#include "frontends/cli/version.h"
#include "frontends/mcp/auto_archive.h"
#include "frontends/notify/notify.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

static void warn(void *c, const char *what)
{
    cli_warn(c, "%s", what);
}

static int run(struct cli *c)
{
    if (cli_given(c, &opt_version))
        return cli_version(c);
    if (cli_wants_help(c))
        return cli_help(c);
    if (c->command == NULL && c->json)
        return cli_usage(c, "a command is missing");
    if (c->command == NULL) {
        cli_help_everyday(stderr);
        return strata_code_exit(STRATA_USAGE);
    }
    if (cli_check_remote(c) != 0 || cli_choose_screening(c) != 0)
        return c->status;

    if (cli_stdout_is_terminal() && !c->json && tones_are_wanted())
        tones_enable(stdout, cli_draw);

    cli_follow_client_paths(c);
    c->arrays = json_array();
    c->list = cli_array(c);
    ST_AUTO(st_fd_close) int turn = -1;
    int status = cli_take_turn(c, &turn);

    bool gives_overview = cli_is(c, "status") || (cli_is(c, "pending") && c->arg_count == 0);
    bool tells_of_all = cli_is(c, "report") || cli_is(c, "pending");
    if (status == 0 && (cli_has(c->command, CLI_OPENS) || gives_overview || tells_of_all))
        status = cli_open(c);
    if (status == 0 && tells_of_all)
        shared_tasks_fetch_briefly(c);
    if (status == 0 && gives_overview)
        notify_stopped_each(strata_state_dir(c->s), warn, c);
    return status == 0 ? c->command->run(c) : status;
}

/* It records nothing that its caller asked for: doing it again is harmless. */
static bool only_reads(const struct cli *c)
{
    if (c->command == NULL || cli_wants_help(c))
        return true;
    if (cli_action_of(c->command) != NULL)
        return cli_action_only_reads(c);
    return cli_has(c->command, CLI_READS) || (cli_is(c, "doctor") && !cli_given(c, &opt_fix));
}

/* What was printed has to have arrived, or a script goes on with half an answer. Where something
 * was recorded, the exit status must not invite to do it again. */
static int finish_output(struct cli *c, int status)
{
    bool wraps = cli_has(c->command, CLI_WRAPS);
    int error = cli_flush(c);
    if (error == 0 || (error == EPIPE && (wraps || only_reads(c))) ||
        (error == EBADF && only_reads(c))) /* the caller wants only the exit status */
        return status;
    int code = !only_reads(c) && !wraps    ? STRATA_OUTCOME_UNKNOWN
               : error == ENOSPC && !wraps ? STRATA_NO_SPACE
                                           : STRATA_IO;
    int exit_status = cli_error(
        c, code, only_reads(c) ? "" : "what it has recorded is kept: check before you retry",
        "cannot write the answer: %s", strerror(error));
    return status != 0 ? status : exit_status;
}

/* A job may end before the background process has sent its last write. After a failure, programs read the
 * error from the last line. */
static void warn_of_unsent(struct cli *c)
{
    if (c->s != NULL && cli_is_in_ci() && !only_reads(c) && st_clone_has_unsent(c->s))
        cli_warn(c, "not sent yet: end this job with `strata sync`, or begin it with `strata init "
                    "--ephemeral`");
}

/* The fault comes from an access to a mapped file, never from inside malloc or stdio: printing is
 * safe. */
static int give_up(void *arg)
{
    struct cli *c = arg;
    bool records = !only_reads(c);
    return cli_error(c, records ? STRATA_OUTCOME_UNKNOWN : STRATA_IO,
                     records ? "free some disk space; `strata log` shows what this command recorded"
                             : "free some disk space and try again",
                     "cannot use the shared memory of the state directory: the disk is full or "
                     "fails, or a file was cut short");
}

/* Without memory, jansson leaves out members or cuts a line short. */
static void *allocate_or_end(size_t size)
{
    void *p = malloc(size);
    out_need_memory(p != NULL);
    return p;
}

int main(int argc, char **argv)
{
    struct cli c = {0};

    st_streams_open();
    if (argc == 3 && strcmp(argv[1], ST_RELAY_COMMAND) == 0)
        st_relay_serve((int)strtol(argv[2], NULL, 10));

    cli_streams_guard();
    st_job_note_signals();
    st_keep_exit_codes();
    st_background_set_program(st_program_path);
    int status;
    if (notify_main(argc, argv, &status))
        return status;

    cli_on_no_memory(&c, STRATA_NO_MEMORY);
    status = cli_parse(&c, argc, argv);
    bool endless = cli_has(c.command, CLI_ENDLESS) || cli_given(&c, &opt_watch);
    /* The parent may have ignored SIGPIPE. If the reader leaves early, the process ends quietly,
     * unless it has to report a write. */
    st_end_on_closed_pipe(only_reads(&c) || endless);
    st_on_map_fault(give_up, &c);
    cli_on_no_memory(&c, only_reads(&c) ? STRATA_NO_MEMORY : STRATA_OUTCOME_UNKNOWN);
    if (!endless)
        json_set_alloc_funcs(allocate_or_end, free);
    /* Clients take the status of a wrong call for a refusal, and their settings may be newer. */
    bool is_hook = c.command != NULL && cli_is(&c, "hook") && c.arg_count > 0;
    if (status == 0)
        status = run(&c);
    else if (is_hook)
        status = 0;
    status = finish_output(&c, status);
    cli_update_files(&c);
    git_hooks_upgrade(&c);
    cli_notices(&c);
    if (status == 0)
        warn_of_unsent(&c);
    auto_archive(c.s);
    json_decref(c.arrays);
    st_arena_reset(&c.texts);
    strata_close(c.s);
    cli_streams_end();
    st_job_end_if_interrupted();
    return status;
}
