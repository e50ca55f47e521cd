/* task_describe.c - all that is known about one task, from one read. */
#include "api/tasks/review_claims.h"
#include "api/tasks/task_duplicates.h"
#include "api/tasks/tasks.h"

#include <stdlib.h>

static int compare_by_time(const void *a, const void *b)
{
    return st_hlc_compare(((const struct st_item *)a)->time, ((const struct st_item *)b)->time);
}

static enum st_code read_comments(strata *s, const char *entity, strata_task_details *d)
{
    struct st_attribute a;
    struct st_str unused;
    enum st_code code = st_task_shown(s, entity, "comment", &unused, &a);
    if (code != ST_OK || a.count == 0)
        return code;
    strata_comment *list = st_arena_take(&s->arena, a.count * sizeof *list);
    struct st_item *items = st_arena_take(&s->arena, a.count * sizeof *items);
    if (list == NULL || items == NULL)
        return ST_NO_MEMORY;
    qsort(memcpy(items, a.items, a.count * sizeof *items), a.count, sizeof *items, compare_by_time);
    d->comments = list;
    for (struct st_item *item = items; item < items + a.count; item++) {
        while (item->value.n > 0 && item->value.p[item->value.n - 1] == '\n')
            item->value.n--; /* see task_review.c */
        if (!st_lib_keep(s, &item->agent) || !st_lib_keep(s, &item->value))
            return ST_NO_MEMORY;
        if (item->kind == ST_ITEM_MEMBER && item->value_kind == ST_VALUE_TEXT)
            list[d->comment_count++] =
                (strata_comment){item->agent.p, item->value.p, item->time.ms};
    }
    return ST_OK;
}

static int compare_comments(const void *a, const void *b)
{
    uint64_t x = ((const strata_comment *)a)->time_ms, y = ((const strata_comment *)b)->time_ms;
    return (x > y) - (x < y);
}

/* What was said about a twin was said about this task. */
static enum st_code add_comments_of_twins(strata *s, const char *entity, strata_task_details *d)
{
    ST_AUTO(st_buf_release) struct st_buf twins = st_buf_new();
    enum st_code code = st_twins_list(s, entity, &twins);
    for (struct st_str rest = st_buf_str(&twins); rest.n > 0 && code == ST_OK;) {
        strata_task_details twin = {.comment_count = 0};
        code = read_comments(s, st_take_until(&rest, '\0').p, &twin);
        if (twin.comment_count == 0)
            continue;

        size_t count = d->comment_count + twin.comment_count;
        strata_comment *all = st_arena_take(&s->arena, count * sizeof *all);
        if (all == NULL)
            return ST_NO_MEMORY;
        for (size_t i = 0; i < count; i++)
            all[i] = i < d->comment_count ? d->comments[i] : twin.comments[i - d->comment_count];

        qsort(all, count, sizeof *all, compare_comments);
        d->comments = all;
        d->comment_count = count;
    }
    return code;
}

static enum st_code read_review(strata *s, const char *entity, strata_task_details *d)
{
    struct st_attribute a;
    struct st_str v;
    enum st_code code = st_task_shown(s, entity, "submitted", &v, &a);
    if (code != ST_OK || v.n == 0)
        return code;
    d->submitted_ms = a.items[a.shown].time.ms;
    if (!st_str_equal(v, st_task_submitter("")))
        d->submitted_by = st_arena_text(&s->arena, v);
    code = st_task_shown(s, entity, "accepted", &v, &a);
    if (d->task.finished)
        d->accepted_by = st_arena_text(&s->arena, v);
    return d->submitted_by != NULL && d->accepted_by != NULL ? code : ST_NO_MEMORY;
}

static enum st_code read_checkpoint(strata *s, const char *entity, strata_task_details *d)
{
    struct st_attribute a;
    struct st_str v;
    enum st_code code = st_task_shown(s, entity, "checkpoint", &v, &a);
    if (code != ST_OK || v.n == 0)
        return code;

    const struct st_item checkpoint = a.items[a.shown];
    d->checkpoint_ms = checkpoint.time.ms;
    d->checkpoint_by = st_arena_text(&s->arena, checkpoint.agent);
    if (d->checkpoint_by == NULL)
        return ST_NO_MEMORY;

    code = st_task_shown(s, entity, "result", &v, &a);
    if (code == ST_OK && v.n > 0)
        d->result_is_newer = st_hlc_compare(a.items[a.shown].time, checkpoint.time) >= 0;
    return code;
}

static void read_reviewer(strata *s, strata_task_details *d)
{
    char holder[ST_AGENT_SIZE_MAX + 1];
    st_review_holder(s, d->task.id, holder);

    const char *kept = st_arena_text(&s->arena, st_str_of(holder));
    if (kept != NULL)
        d->reviewer = kept;
}

static enum st_code read_details(strata *s, const char *entity, unsigned flags,
                                 strata_task_details *d)
{
    struct st_task_id id;
    struct st_task t;
    enum st_code code = st_task_summary(s, entity, &t);
    d->parts = t.parts;
    d->open_parts = t.open_parts;
    d->place = st_task_id_parse(st_str_of(entity), &id) ? st_task_place(&t, id) : 0;
    if (code == ST_OK)
        code = st_task_fill(s, st_str_of(entity), &d->task);
    if (code == ST_OK)
        code = st_task_rules(s, entity, &d->rules);
    if (code == ST_OK)
        code = read_comments(s, entity, d);
    if (code == ST_OK && t.twin.shares_key)
        code = add_comments_of_twins(s, entity, d);
    if (code == ST_OK && d->task.checkpoint_size > 0)
        code = read_checkpoint(s, entity, d);
    if (code == ST_OK && t.submitted)
        code = read_review(s, entity, d);
    if (code == ST_OK)
        code = st_task_left(s, entity, d);
    if (code == ST_OK)
        code = st_task_commits(s, entity, (flags & STRATA_DETAILS_CODE) != 0, d);
    return code == ST_OK && (flags & STRATA_DETAILS_EFFECTS) ? st_task_effects(s, entity, d) : code;
}

int strata_task_describe(strata *s, const char *id, unsigned flags, strata_task_details *out)
{
    ST_ENTER(s);
    strata_task_details d = {
        .size = out->size,
        .submitted_by = "",
        .accepted_by = "",
        .uncommitted = "",
        .reviewer = "",
        .checkpoint_by = "",
        .diff_command = "",
        .bring_command = "",
        .update_command = "",
    };
    char entity[ST_NUMBERED_SIZE + 1];
    int code = st_task_settle(s);
    if (code == STRATA_OK)
        code = flags & STRATA_DETAILS_EFFECTS ? st_task_held(s) : st_task_held_for(s, id);
    if (code == STRATA_OK)
        code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;
    code = st_task_find(s, id, entity);
    if (code == STRATA_OK)
        code = st_task_code(s, read_details(s, entity, flags, &d));

    strata_landing_rule rule;
    if (code == STRATA_OK && (flags & STRATA_DETAILS_CODE))
        code = st_task_code(s, s->task_hooks->read_target(s, entity, &rule));
    st_lib_end(s);

    if (code == STRATA_OK && d.task.in_review)
        read_reviewer(s, &d);
    if (code == STRATA_OK && (flags & STRATA_DETAILS_CODE)) {
        st_task_ask_git(s, &d);
        s->task_hooks->advise_git(s, entity, &rule, &d);

        /* Work that has to land needs the commits themselves. */
        if (d.missing_count > 0 && rule.target[0] == '\0')
            s->task_hooks->drop_arrived(s, &d);
    }
    memcpy(out, &d, d.size < sizeof d ? d.size : sizeof d);
    return code;
}
