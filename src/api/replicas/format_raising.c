/* format_raising.c - see format_raising.h, and api/internal/workspace_format.h. */
#include "api/replicas/format_raising.h"

#include "api/coordination/ledger_access.h"
#include "api/handle/ephemeral_writing.h"
#include "api/replicas/format_survey.h"
#include "api/replicas/replicas.h"
#include "base/os/trace.h"
#include "engine/store/log/lanes.h"
#include "engine/strong/rules/cluster_state.h"
#include "engine/sync/sync.h"

#include <stdio.h>

#define LAST_OLD_FORMAT (ST_FORMAT_OLDEST_WRITTEN - 1)

/* --- raising ---------------------------------------------------------------------------------- */

/* The first record of an epoch names the format. This one makes that travel at once, and shows in the history. */
static int record_raise(strata *s)
{
    char number[16];
    (void)snprintf(number, sizeof number, "%d", ST_FORMAT_NUMBER);
    strata_op op = {STRATA_SET, ST_REPLICAS_ENTITY, "format", number, .value_size = STRATA_NUL};
    return strata_write(s, &op, 1, 0, NULL, NULL);
}

static int raise_format(strata *s, bool tells_others)
{
    ST_TRACE("format: raising the number to %d", ST_FORMAT_NUMBER);
    int code = st_lib_log_code(s, st_log_raise_format(&s->log, ST_FORMAT_NUMBER));
    st_point(&s->log, "format.raised");
    return code == STRATA_OK && tells_others ? record_raise(s) : code;
}

/* An earlier program could neither report the result of its command, nor release its lock with its edits. And
 * the edits of a job would be lost with it. So the number waits for these. False: there is none. */
static bool name_running_work(const struct st_format_survey *survey, struct st_buf *out)
{
    if (survey->running_key[0] != '\0')
        st_buf_printf(out, "the command of the key %s is running", survey->running_key);
    else if (survey->old_lock[0] != '\0')
        st_buf_printf(out, "an earlier release runs a command under the lock %s", survey->old_lock);
    else if (survey->job_lease[0] != '\0')
        st_buf_printf(out, "a job holds %s", survey->job_lease);
    else
        return false;
    return true;
}

/* --- from the formats 1 to 4 ------------------------------------------------------------------ */

/* A ledger that cannot be read shows no running work. It must not keep `doctor --fix` from writing. */
static bool refuses_old_format(strata *s, struct st_fault *refusal)
{
    struct st_format_survey survey;
    if (st_format_survey_old(s, &survey) != STRATA_OK)
        return false;

    ST_AUTO(st_buf_release) struct st_buf work = st_buf_new();
    if (!name_running_work(&survey, &work)) {
        if (!survey.has_old_worker)
            return false;
        st_buf_add_text(&work, "a worker of an earlier release is running");
    }

    st_fail(refusal, ST_READ_ONLY, "the workspace must rise to format %d before a write, but %.*s",
            ST_FORMAT_OLDEST_WRITTEN, (int)work.n, work.p);
    st_hint(refusal, "nothing was changed; try again when that has ended");
    return true;
}

/* Files and facts work offline. So if the ledger is out of reach, the entries that are here decide. */
static void catch_up_if_possible(strata *s)
{
    if (st_ledger_exists(s->log.env, s->log.dir) && st_lib_ledger_open(s) == STRATA_OK)
        (void)st_ledger_confirm(s->ledger);
}

void st_format_leave_old(strata *s)
{
    if (s->log.identity.format != 0 || s->log.read_only)
        return;

    catch_up_if_possible(s);
    bool is_refused = refuses_old_format(s, &s->format_refusal);
    if (!is_refused && st_log_raise_format(&s->log, ST_FORMAT_OLDEST_WRITTEN) != ST_OK) {
        s->format_refusal = s->log.fault;
        is_refused = true;
    }
    s->error = (strata_error){0};

    /* The ledger was opened for the old format, and for writing. So the next use opens it again. */
    st_ledger_close(s->ledger);
    s->ledger = NULL;
    if (is_refused) {
        s->log.read_only = true;
        s->log.refusal = &s->format_refusal;
    }
}

int st_format_refuse_job(strata *s)
{
    st_lib_fail(s, ST_DENIED, "the workspace has an old format, which a job does not raise");
    return st_lib_hint(s, "nothing was changed; upgrade Strata on one of the workspace's machines, "
                          "and run `strata sync` there");
}

int st_format_check_old_remote(strata *s)
{
    struct st_fault refusal = {0};
    return refuses_old_format(s, &refusal) ? st_lib_fault(s, &refusal) : STRATA_OK;
}

/* --- by itself -------------------------------------------------------------------------------- */

enum contact { CONTACT_NONE, CONTACT_SYNCED, CONTACT_CLUSTER };

/* Only a replica that has the ledger sees which commands are running, and can keep an earlier release from it. */
static bool may_decide(const struct st_format_survey *survey)
{
    return survey->has_ledger || survey->known_count == 0;
}

static bool may_rise(const struct st_format_survey *survey, enum contact contact)
{
    if (!may_decide(survey) || survey->laggard_count > 0 || survey->running_key[0] != '\0')
        return false;

    /* A cluster exchanges records in its own time. If all others seem silent, it may be this machine that was away. */
    bool may_have_been_away = survey->recent_count == 0 && survey->known_count > 0;
    return contact != CONTACT_CLUSTER || !may_have_been_away;
}

static int review(strata *s, enum contact contact)
{
    struct st_format_survey survey;
    int code = st_format_survey(s, &survey);
    if (code != STRATA_OK || st_format_is_current(s))
        return code;

    if (survey.is_raised_elsewhere)
        return raise_format(s, false);
    if (may_rise(&survey, contact))
        return raise_format(s, contact != CONTACT_NONE);

    /* Only a record tells the others that this replica has the new program. */
    return contact != CONTACT_NONE ? st_replica_announce(s, ST_REPLICA_UPGRADED, true) : STRATA_OK;
}

static bool is_waiting(const strata *s)
{
    return !st_format_is_current(s) && !s->log.read_only && !st_log_is_ephemeral(&s->log);
}

static void review_quietly(strata *s, enum contact contact)
{
    if (!is_waiting(s))
        return;

    strata_error error = s->error;
    if (review(s, contact) != STRATA_OK)
        ST_TRACE("format: the number stays: %s", s->error.message);
    s->error = error;
}

static bool is_alone(strata *s)
{
    bool has_joined = s->log.identity.number_suffix[0] != '\0';
    struct st_tail tail;
    if (st_log_tail(&s->log, &tail) != ST_OK || (has_joined && tail.counter == 0))
        return false; /* its first contact is still to come */
    if (st_lib_knows_replica(s, NULL) ||
        st_exists(st_path_in(s->log.dir, ST_CLUSTER_DIR "/" ST_CLUSTER_LEDGER_FILE).text))
        return false;

    ST_AUTO(st_buf_release) struct st_buf remotes = st_buf_new();
    struct st_fault ignored;
    return st_sync_remotes(&s->log, &remotes, &ignored) == ST_OK && remotes.n == 0;
}

void st_format_review_if_alone(strata *s)
{
    if (is_waiting(s) && is_alone(s))
        review_quietly(s, CONTACT_NONE);
}

void st_format_review(strata *s)
{
    review_quietly(s, CONTACT_SYNCED);
}

void st_format_review_in_cluster(strata *s)
{
    review_quietly(s, CONTACT_CLUSTER);
}

/* --- for operators ---------------------------------------------------------------------------- */

unsigned st_format_number(const strata *s)
{
    return s->log.identity.format != 0 ? s->log.identity.format : LAST_OLD_FORMAT;
}

static uint64_t announced_ms(strata *s)
{
    struct st_replica_attribute name = st_replica_attribute(s->replica_id, ST_REPLICA_UPGRADED);
    strata_attribute fact;
    bool is_set = strata_fact_get(s, ST_REPLICAS_ENTITY, name.text, 0, &fact) == STRATA_OK &&
                  fact.shown != NULL;
    return is_set ? fact.shown->time_ms : 0;
}

int st_format_status_get(strata *s, struct st_format_status *out)
{
    *out = (struct st_format_status){st_format_number(s), .first_release = ST_FORMAT_RELEASE};
    if (st_format_is_current(s) || st_log_is_ephemeral(&s->log))
        return STRATA_OK;

    struct st_format_survey survey;
    out->waiting_since_ms = announced_ms(s);
    int code = st_format_survey(s, &survey);
    if (code == STRATA_OK) {
        out->laggards = survey.laggards;
        out->laggard_count = survey.laggard_count;
        out->can_be_raised_here = may_decide(&survey);
    }
    return code;
}

static int check_raising(strata *s)
{
    struct st_format_survey survey;
    int code = st_format_survey(s, &survey);
    if (code != STRATA_OK)
        return code;

    if (!may_decide(&survey)) {
        st_lib_fail(s, ST_UNAVAILABLE, "only the coordinator can raise the format number");
        return st_lib_hint(s, "nothing was changed; upgrade the coordinator, and run this there");
    }

    ST_AUTO(st_buf_release) struct st_buf work = st_buf_new();
    if (!name_running_work(&survey, &work))
        return STRATA_OK;
    st_lib_fail(s, ST_CONFLICT, "%.*s", (int)work.n, work.p);
    return st_lib_hint(s, "nothing was changed; try again when that has ended");
}

int st_format_raise_now(strata *s, bool *has_raised)
{
    *has_raised = false;
    int code = st_lib_need_lasting(s, "raise the format number");
    if (code != STRATA_OK || st_format_is_current(s))
        return code;

    bool is_shared = st_lib_ledger_open(s) == STRATA_OK && st_ledger_is_shared(s->ledger);
    if (is_shared)
        code = st_lib_ledger_code(s, st_ledger_confirm(s->ledger));
    if (code == STRATA_OK)
        code = check_raising(s);
    if (code == STRATA_OK)
        code = raise_format(s, true);
    if (code != STRATA_OK)
        return code;

    *has_raised = true;
    if (!is_shared)
        return STRATA_OK;

    /* Any entry gives the ledger the new level. */
    code = st_lib_ledger_code(s, st_ledger_barrier(s->ledger));
    return st_lib_after_write(s, code, "the number is raised on this replica",
                              "the others learn of it at the next sync");
}
