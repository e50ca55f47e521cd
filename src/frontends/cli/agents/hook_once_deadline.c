/*
 * hook_once_deadline.c - makes sure that a call of a listed tool is refused unless it has begun.
 *
 * Most clients make the call if a hook crashes or takes too long. So the hook leaves the work to a
 * second process, and does not touch the workspace itself. Only a clear answer in time counts.
 */
#include "frontends/cli/agents/hook.h"

#include "base/os/process.h"
#include "base/os/this_process.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/param.h>

/* Strata's settings give a hook at least 10 seconds, and the client's clock starts before ours. */
#define DEADLINE_MS   7000
#define STEP_MS       20
#define TIMEOUT_S_MAX 3600

static uint64_t client_timeout_s(const struct hook *h)
{
    struct st_str text = st_str_of(getenv(CLIENT_TIMEOUT_VARIABLE));
    uint64_t timeout_s = 0;
    if (st_take_digits(&text, TIMEOUT_S_MAX, &timeout_s) && text.n == 0 && timeout_s != 0)
        return timeout_s;
    return h->dialect->timeout_s != 0 ? h->dialect->timeout_s : CLIENT_HOOK_S;
}

/* On a Git remote, each lost race costs seconds. So there the hook leaves its client only a tenth. */
uint64_t hook_once_time_ms(const struct hook *h)
{
    uint64_t allowed_ms = client_timeout_s(h) * 1000 / 10 * 9;
    return h->is_ledger_remote ? allowed_ms : MIN(allowed_ms, DEADLINE_MS);
}

static size_t add_option(const char **argv, size_t count, const char *option, const char *value)
{
    if (value != NULL) {
        argv[count++] = option;
        argv[count++] = value;
    }
    return count;
}

/* Returns what went wrong, or NULL if the process has ended. */
static const char *run_second(struct hook *h, const char *input, struct st_buf said[2], int *status)
{
    struct cli *c = h->c;
    char program[ST_PATH_SIZE];
    if (!st_program_path(program))
        return "the program cannot find itself";

    const char *argv[12] = {program, "hook", HOOK_LISTED_TOOL, "--client", h->client};
    size_t count = add_option(argv, 5, "--dir", c->dir);
    count = add_option(argv, count, "--state-dir", c->state_dir);
    (void)add_option(argv, count, "--agent", c->agent);

    struct st_process second = {
        .kind = ST_PROCESS_DETACHED,
        .argv = argv,
        .input = st_str_of(input),
        .kill_orphan = true,
        .take = st_process_take_both,
        .arg = said,
    };
    if (!st_process_start(&second))
        return strerror(errno);

    uint64_t time_ms = hook_once_time_ms(h);
    while (!st_process_ended(&second)) {
        /* A process that waits for a disk may not end, so nothing waits for this one. */
        if (st_clock_ms(ST_CLOCK_AWAKE) - h->began_ms >= time_ms) {
            st_process_stop(&second, true);
            return "the workspace did not answer in time";
        }
        st_process_step(&second, STEP_MS);
    }

    st_process_finish(&second);
    *status = second.status;
    return NULL;
}

int hook_once_supervise(struct hook *h)
{
    struct st_buf said[2] = {{.alloc = st_alloc_libc()}, {.alloc = st_alloc_libc()}};
    char *input = json_dumps(h->input, JSON_COMPACT);
    int status = -1;

    const char *why = "its arguments are over 4 MB, or no valid JSON";
    if (input != NULL)
        why = run_second(h, input, said, &status);
    free(input);

    struct st_str out = st_buf_str(&said[0]);
    struct st_str err = st_buf_str(&said[1]);
    const char *complaint = cli_format(h->c, "%.*s", (int)err.n, err.n > 0 ? err.p : "");
    const char *refusal = strstr(complaint, "Strata:");

    if (status == HOOK_HAS_ANSWERED && !said[0].failed) {
        (void)printf("%.*s", (int)out.n, out.n > 0 ? out.p : "");
        status = 0;
    } else if (status == HOOK_INTERRUPTS && refusal != NULL) {
        (void)fputs(refusal, stderr);
    } else {
        if (why == NULL)
            why = err.n > 0 ? complaint : cli_format(h->c, "its check exited with code %d", status);
        hook_once_fail(h, why);
        status = -1;
    }

    st_buf_release(&said[0]);
    st_buf_release(&said[1]);
    return status;
}
