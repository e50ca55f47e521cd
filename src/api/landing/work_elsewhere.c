/* work_elsewhere.c - see api/internal/work_elsewhere.h. */
#include "api/internal/work_elsewhere.h"

#include "api/internal/front_landing.h"
#include "api/internal/remote_ledger.h"
#include "api/tasks/tasks.h"
#include "base/os/job_note.h"
#include "base/util/text_scan.h"

#include <stdio.h>

/* Goes back through a task's history. So it also meets the operations of a record in reverse. */
struct work_search {
    strata *s;
    struct st_work_elsewhere *found;
    bool is_at_hand_in, is_over;
    char retry[sizeof((strata_event *)NULL)->id]; /* the id of the last `retries` that it met */
};

static bool is_written_here(const strata *s, const char *write_id)
{
    return st_text_starts(st_str_of(write_id), s->replica_id);
}

static struct st_str record_of(const char *write_id)
{
    return (struct st_str){write_id, strcspn(write_id, ".")};
}

static bool sets(const strata_event *e, const char *attribute)
{
    return e->kind == STRATA_SET && e->value != NULL && strcmp(e->attribute, attribute) == 0;
}

/* Whoever takes a task over writes `left` for the last holder. One of this machine is a job, or has a worktree. */
static bool names_holder_elsewhere(const strata *s, struct st_str left)
{
    char holder[STRATA_NAME_SIZE_MAX + 1];
    struct st_str name = st_take_until(&left, '\n');
    snprintf(holder, sizeof holder, "%.*s", (int)name.n, name.p);

    (void)st_take_until(&left, '\n');
    struct st_str worktree = st_take_until(&left, '\n');
    return worktree.n == 0 && !st_job_note_names_job(s->log.dir, holder);
}

static bool ends_attempt_elsewhere(const struct work_search *search, const strata_event *e)
{
    if (is_written_here(search->s, e->id))
        return sets(e, "left") && names_holder_elsewhere(search->s, st_str_of(e->value));

    /* Work that is sent back counts as a retry too, but not in a record that mirrors the ledger. */
    bool is_in_retry = st_str_equal(record_of(e->id), record_of(search->retry));
    bool has_failed = sets(e, "copied") && is_in_retry;
    bool has_asked = sets(e, "state") && strcmp(e->value, "asking") == 0;
    return has_failed || has_asked || sets(e, "left");
}

/* A release may record a commit too, but pushes none. Only a hand-in writes `work_tree` behind it. */
static void note_commit(struct work_search *search, const strata_event *e)
{
    char *commit = search->found->commit;
    bool is_of_other = sets(e, "commit") && !is_written_here(search->s, e->id);
    search->is_over = search->is_at_hand_in || !is_of_other;
    if (search->is_at_hand_in && is_of_other)
        snprintf(commit, ST_OBJECT_ID_SIZE, "%.*s", (int)strcspn(e->value, " "), e->value);
    if (!st_object_id_valid(commit))
        commit[0] = '\0';
}

static int note_event(void *arg, const strata_event *e)
{
    struct work_search *search = arg;
    search->is_over |= sets(e, "landed") || sets(e, ST_FRESH);
    if (search->is_over)
        return 0;

    if (strcmp(e->attribute, "commit") == 0)
        note_commit(search, e);
    else if (sets(e, "work_tree"))
        search->is_at_hand_in = true;
    else if (sets(e, "retries"))
        memcpy(search->retry, e->id, sizeof search->retry);
    else if (ends_attempt_elsewhere(search, e))
        search->found->has_unpushed = true;
    return 0;
}

int st_work_elsewhere_read(strata *s, const char *id, struct st_work_elsewhere *out)
{
    *out = (struct st_work_elsewhere){.commit = ""};
    if (!st_lib_carries_records(s) && !st_lib_has_service(s))
        return STRATA_OK;

    char entity[ST_NUMBERED_SIZE + 1];
    snprintf(entity, sizeof entity, "#%s", id);
    struct work_search search = {.s = s, .found = out};
    return strata_history(s, entity, NULL, 0, note_event, &search);
}

bool st_work_was_accepted_here(strata *s, const char *id)
{
    char entity[ST_NUMBERED_SIZE + 1];
    snprintf(entity, sizeof entity, "#%s", id);

    strata_attribute accepted;
    return strata_fact_get(s, entity, "accepted", 0, &accepted) == STRATA_OK &&
           accepted.shown != NULL && is_written_here(s, accepted.shown->id);
}
