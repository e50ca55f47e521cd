/* undo_duplicates.c - see undo_duplicates.h. */
#include "api/landing/undo_duplicates.h"

#include "api/commits/git_apply.h"
#include "base/util/text_scan.h"

#include <stdio.h>
#include <stdlib.h>

/* The last change of a task. */
struct last_change {
    char entity[ST_NUMBERED_SIZE + 1];
    strata_span span;
    bool is_taken_off;
};

struct twin_search {
    strata *s;
    struct st_git *git;
    struct st_undo_survey *survey;
    struct last_change *changes;
    size_t count, capacity;
};

static int note_change(void *arg, const strata_attribute *fact)
{
    struct twin_search *search = arg;
    if (fact->entity[0] != '#' || fact->shown == NULL)
        return STRATA_OK;
    if (!st_grow(&search->changes, &search->capacity, search->count + 1, sizeof *search->changes))
        return STRATA_NO_MEMORY;

    struct last_change *change = &search->changes[search->count++];
    *change = (struct last_change){.is_taken_off =
                                       st_undo_survey_takes_off(search->survey, fact->entity)};
    snprintf(change->entity, sizeof change->entity, "%s", fact->entity);

    for (struct st_str rest = st_str_of(fact->shown->value); rest.n > 0;)
        change->span = st_spans_take(&rest);
    return STRATA_OK;
}

/* Appends the commits of the target that came while the task was at work, unless it has landed itself. One
 * of them has brought its change. */
static int list_bringers(struct twin_search *search, const struct last_change *own,
                         struct st_buf *out)
{
    int code = st_lib_begin(search->s);
    if (code != STRATA_OK)
        return code;

    struct st_task task = {0};
    struct st_task_change last = {0};
    enum st_code got = st_task_summary(search->s, own->entity, &task);
    if (got == ST_OK)
        got = st_range_read_last(search->s, own->entity, &last);
    code = st_lib_end_with(search->s, got == ST_NOT_FOUND ? ST_OK : got);

    /* A task that is no longer done does not need its change. */
    bool matters = task.state == ST_TASK_DONE || own->is_taken_off;
    bool has_ids = last.commit[0] != '\0' && own->span.to[0] != '\0';
    if (code != STRATA_OK || !matters || !has_ids || strcmp(last.commit, own->span.to) == 0)
        return code;

    /* A person may have merged the task's own commit. And if this clone lacks one, nothing is known. */
    bool is_off_target = st_git_is_unmerged(search->git, own->span.to, last.commit);
    if (is_off_target &&
        !st_git_read(search->git, out, "rev-list", last.commit, "--not", own->span.to, "--"))
        st_git_no_answer(search->git, NULL);
    return STRATA_OK;
}

static int pair_with_bringers(struct twin_search *search, const struct last_change *own)
{
    ST_AUTO(st_buf_release) struct st_buf bringers = st_buf_new();
    int code = list_bringers(search, own, &bringers);

    for (size_t i = 0; bringers.n > 0 && i < search->count; i++) {
        const struct last_change *other = &search->changes[i];
        const char *commit = other->span.to;
        bool would_be_parted = own->is_taken_off != other->is_taken_off;
        bool came_meanwhile =
            would_be_parted && commit[0] != '\0' && strstr(bringers.p, commit) != NULL;
        struct st_delta landing = {other->span.from, commit};
        struct st_delta change = {own->span.from, own->span.to};
        if (came_meanwhile && st_git_makes_change(search->git, landing, change, ST_IN_ONE_FILE))
            st_undo_survey_add_sharer(search->survey,
                                      own->is_taken_off ? other->entity : own->entity);
    }
    return st_git_answered(search->git) == ST_OK ? code
                                                 : st_lib_fault(search->s, search->git->fault);
}

int st_undo_find_twins(strata *s, struct st_git *git, struct st_undo_survey *survey)
{
    struct twin_search search = {.s = s, .git = git, .survey = survey};
    strata_fact_query changes = {.size = sizeof changes, .attribute = ST_CHANGE_SPANS};
    int code = strata_fact_each(s, &changes, note_change, &search);

    for (size_t i = 0; code == STRATA_OK && i < search.count; i++)
        code = pair_with_bringers(&search, &search.changes[i]);

    free(search.changes);
    return code;
}
