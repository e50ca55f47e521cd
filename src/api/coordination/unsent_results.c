/* unsent_results.c - see unsent_results.h. */
#include "api/coordination/unsent_results.h"

#include "api/coordination/unstarted.h"
#include "api/internal/git_remotes.h"
#include "base/os/file_replace.h"

#include <inttypes.h>
#include <stdlib.h>

#define NAME_SIZE 16

static struct st_pathname path_of(const strata *s, uint64_t token)
{
    return st_path_in(s->log.dir, ST_UNSENT_RESULTS_DIR "/%016" PRIx64, token);
}

int st_unsent_result_save(strata *s, const struct st_command *report, int code)
{
    if (!st_lib_is_slow(s))
        return code;

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_buf_add_item(&text, report->key);
    st_buf_add_str(&text, report->result);

    struct st_pathname path = path_of(s, report->token);
    struct st_fault ignored; /* the operation then stays in doubt */
    if (text.failed || !st_directory_make_above(path.text, 0777))
        return code;

    /* A write that fails may have left the file, so it makes the outcome unknown too. */
    (void)st_file_put_shared(s->log.env, path.text, st_buf_str(&text), true, &ignored);
    strata_error why = s->error;
    st_lib_fail(s, ST_OUTCOME_UNKNOWN, "%s; the result may still be recorded later", why.message);
    return st_lib_hint(s, why.hint);
}

void st_unsent_result_forget(strata *s, uint64_t token)
{
    if (st_lib_is_slow(s))
        (void)st_file_remove(path_of(s, token).text);
}

bool st_remote_ledger_owes_result(strata *s, uint64_t token)
{
    return s != NULL && st_exists(path_of(s, token).text);
}

static bool is_declined(strata *s)
{
    return st_remote_ledger_refusal(s).answer >= ST_GIT_DECLINED;
}

/* False: try again later. */
static bool send_one(strata *s, uint64_t token)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_fault ignored;
    if (is_declined(s) ||
        st_file_get(path_of(s, token).text, ST_FILE_SIZE_MAX, &text, NULL, &ignored) != ST_OK)
        return false;

    struct st_command report = {.kind = ST_CMD_REPORT, .token = token, .result = st_buf_str(&text)};
    struct st_ledger_result verdict;
    report.key = st_take_until(&report.result, '\0');
    if (report.key.n == 0 || report.key.n > ST_NAME_SIZE_MAX ||
        report.result.n > ST_RESULT_SIZE_MAX)
        return true;

    /* A host that declines only now objects to this very result, which must not spoil further pushes. */
    return st_lib_submit(s, &report, 1, &verdict) == STRATA_OK || is_declined(s);
}

struct result_walk {
    strata *s;
    bool has_failed;
};

static int visit_result(void *arg, const char *name)
{
    struct result_walk *walk = arg;
    uint64_t token;
    if (strlen(name) != NAME_SIZE || !st_parse_hex64(name, &token))
        return 0;

    walk->has_failed = !send_one(walk->s, token);
    if (!walk->has_failed)
        st_unsent_result_forget(walk->s, token);
    return walk->has_failed;
}

bool st_unsent_results_send(strata *s)
{
    const struct st_env *env = s->log.env;
    struct result_walk walk = {.s = s};
    if (!st_lib_is_slow(s))
        return false;

    strata_error kept = s->error;
    enum st_screening before = st_screening_set(s, ST_SECRETS_MASKED); /* their callers are gone */
    (void)env->list(env->ctx, st_path_in(s->log.dir, ST_UNSENT_RESULTS_DIR).text, visit_result,
                    &walk);
    (void)st_screening_set(s, before);
    s->error = kept;
    if (walk.has_failed || st_ledger_unstarted_find(s->ledger) == 0)
        return walk.has_failed;
    return is_declined(s) || st_unstarted_send(s) == ST_UNSTARTED_LEFT;
}
