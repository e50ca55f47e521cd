/* planned_twice.c - see planned_twice.h. */
#include "actions/tasks/planned_twice.h"

#include "actions/output/plan_files.h"
#include "actions/output/print_lines.h"
#include "api/internal/worker_attempts.h"
#include "base/util/alloc.h"
#include "base/util/arena.h"
#include "base/util/hash_map.h"
#include "base/util/text_scan.h"
#include "engine/markdown/plan_text.h"
#include "engine/markdown/task_planned.h"
#include "engine/merge/checkboxes.h"

#include <stdlib.h>

#define HOLD_REASON "it was planned twice: another replica has made task "

/* Each replica must hold the same tasks. So the first of these goes first, then the earlier claim, and then the name of
 * the replica decides. */
enum standing {
    STANDING_DECIDED, /* it has work, has failed, or an operator has to release it */
    STANDING_CLAIMED,
    STANDING_OPEN,
    STANDING_NONE, /* it will not be built, so it keeps no other task from that */
};

struct rival {
    const char *id;
    struct st_str text;
    enum standing standing;
    uint64_t token; /* of its claim */
};

struct contest {
    strata *s;
    struct planned_twice_listener listener;
    const char *taken; /* the task that the caller has claimed */
    const char *plan;
    struct plan_source source;
    struct st_buf copies; /* the digests' attributes of the plans that have the same text */
    bool has_task_of_copy;
    struct rival *rivals;
    size_t count, cap;
    struct st_arena texts;
};

static void contest_release(struct contest *x)
{
    st_buf_release(&x->copies);
    free(x->rivals);
    st_arena_reset(&x->texts);
}

static const char *keep(struct contest *x, struct st_str text)
{
    const char *kept = st_arena_text(&x->texts, text);
    out_need_memory(kept != NULL);
    return kept;
}

/* --- the tasks that may be doubles ------------------------------------------------------------ */

/* NULL: the attribute `imported` names no plan. */
static const char *plan_in(const strata_attribute *a)
{
    struct st_str name = st_str_of(a->shown != NULL ? a->shown->value : NULL);
    return a->entity[0] == '#' && st_take_text(&name, ST_IMPORTED_FROM) ? name.p : NULL;
}

static int take_plan(void *arg, const strata_attribute *a)
{
    struct contest *x = arg;
    const char *plan = plan_in(a);
    if (plan != NULL)
        x->plan = keep(x, st_str_of(plan));
    return 0;
}

/* Two replicas may have the same name, so this is the id. */
static struct st_str writer_of(const struct plan_source *source)
{
    struct st_str write_id = st_str_of(source->write_id);
    return st_take_until(&write_id, '-');
}

/* A replica that had seen the tasks of the same text would have taken them over, unless its user wanted new ones. */
static int take_copy(void *arg, const strata_attribute *a)
{
    struct contest *x = arg;
    if (!st_text_starts(st_str_of(a->attribute), "file."))
        return 0;

    struct plan_source other = plan_source_in(a);
    bool has_same_text = strcmp(other.digest.text, x->source.digest.text) == 0;
    bool is_of_other_replica = !st_str_equal(writer_of(&other), writer_of(&x->source));
    if (has_same_text && is_of_other_replica && !other.is_anew && !x->source.is_anew)
        st_buf_printf(&x->copies, "%s\n", a->attribute);
    return 0;
}

static int take_rival(void *arg, const strata_attribute *a)
{
    struct contest *x = arg;
    const char *plan = plan_in(a);
    if (plan == NULL)
        return 0;

    bool is_of_copy =
        strstr(st_buf_text(&x->copies), st_plan_digest_name(st_str_of(plan)).text) != NULL;
    if (!is_of_copy && strcmp(plan, x->plan) != 0)
        return 0;

    x->has_task_of_copy |= is_of_copy;
    out_need_memory(st_grow(&x->rivals, &x->cap, x->count + 1, sizeof *x->rivals));
    x->rivals[x->count++] =
        (struct rival){.id = keep(x, st_str_of(a->entity + 1)), .standing = STANDING_NONE};
    return 0;
}

/* Lists none unless replicas have split the plan, or copies of it, without seeing each other's tasks. */
static int list_rivals(struct contest *x)
{
    x->source = plan_source_of(x->s, x->plan);
    if (!x->source.was_split)
        return STRATA_OK;

    strata_fact_query sources = {.size = sizeof sources, .entity = ST_PLANS_ENTITY};
    int code = strata_fact_each(x->s, &sources, take_copy, x);
    out_need_memory(!x->copies.failed);
    if (code != STRATA_OK || (!x->source.is_contested && x->copies.n == 0))
        return code;

    strata_fact_query origins = {.size = sizeof origins, .attribute = "imported"};
    code = strata_fact_each(x->s, &origins, take_rival, x);
    if (!x->source.is_contested && !x->has_task_of_copy)
        x->count = 0;
    return code;
}

static enum standing standing_of(const strata_task *t)
{
    switch (strata_task_stage(t)) {
    case STRATA_STAGE_CLAIMED:
        return STANDING_CLAIMED;
    case STRATA_STAGE_READY:
    case STRATA_STAGE_WAITING:
    case STRATA_STAGE_DEFERRED:
        return STANDING_OPEN;
    case STRATA_STAGE_CANCELLED:
    case STRATA_STAGE_DUPLICATE:
        return STANDING_NONE;
    case STRATA_STAGE_HELD:
        return st_text_starts(st_str_of(t->reason), HOLD_REASON) ? STANDING_NONE : STANDING_DECIDED;
    default:
        return STANDING_DECIDED;
    }
}

static int read_rival(struct contest *x, struct rival *rival)
{
    strata_task t;
    int code = strata_task_get(x->s, rival->id, &t);
    if (code != STRATA_OK)
        return code;

    /* Two tasks with the same title count as one already, and both numbers give that one. */
    bool is_own_task = !t.group && strcmp(t.id, rival->id) == 0;
    rival->standing = is_own_task ? standing_of(&t) : STANDING_NONE;
    rival->token = rival->standing == STANDING_CLAIMED ? t.token : 0;
    rival->text = st_str_of(keep(x, (struct st_str){t.data, t.data_size}));
    return STRATA_OK;
}

/* --- which of them are ------------------------------------------------------------------------ */

static const char *replica_of(const struct rival *task)
{
    return task->id + strcspn(task->id, "@");
}

static int by_precedence(const void *a, const void *b)
{
    const struct rival *first = a, *second = b;
    if (first->standing != second->standing)
        return first->standing < second->standing ? -1 : 1;
    if (first->token != second->token)
        return first->token < second->token ? -1 : 1;

    int order = strcmp(replica_of(first), replica_of(second));
    return order != 0 ? order : strcmp(first->id, second->id);
}

static size_t essence_size(struct st_str text)
{
    size_t size = 0;
    for (struct st_str line; st_line_next(&text, &line);)
        size += st_line_essence(line).n;
    return size;
}

/* The models may have cut the lines in other places. So it is enough if most of the smaller task is shared. `owners`
 * maps a line to the number of a rival with it, from 1. */
static const struct rival *find_original(const struct contest *x, const struct st_map *owners,
                                         const struct rival *task)
{
    const struct rival *original = NULL;
    size_t shared_size = 0;
    size_t longest_size = 0;
    for (struct st_str rest = task->text, line; st_line_next(&rest, &line);) {
        struct st_str essence = st_line_essence(line);
        size_t number = st_map_get(owners, 0, essence);
        if (number == 0 || strcmp(replica_of(&x->rivals[number - 1]), replica_of(task)) == 0)
            continue;

        shared_size += essence.n;
        if (essence.n > longest_size) {
            longest_size = essence.n;
            original = &x->rivals[number - 1];
        }
    }

    bool is_double = original != NULL && (2 * shared_size > essence_size(task->text) ||
                                          2 * shared_size > essence_size(original->text));
    return is_double ? original : NULL;
}

static int note_hold(void *was_held, const strata_event *e)
{
    *(bool *)was_held |= st_text_starts(st_str_of(e->value), HOLD_REASON);
    return 0;
}

/* An operator may have lifted the hold. */
static int hold_once(struct contest *x, const struct rival *task, const struct rival *original)
{
    char entity[STRATA_TASK_SIZE + 1];
    (void)snprintf(entity, sizeof entity, "#%s", task->id);
    bool was_held = false;
    int code = strata_history(x->s, entity, "reason", 0, note_hold, &was_held);
    if (code != STRATA_OK || was_held)
        return code;

    char reason[sizeof HOLD_REASON + STRATA_TASK_SIZE + sizeof " of its lines"];
    (void)snprintf(reason, sizeof reason, HOLD_REASON "%s of its lines", original->id);
    strata_task_change change = strata_task_no_change();
    change.state = "held";
    change.reason = reason;
    code = strata_task_update(x->s, task->id, &change, 0);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_buf_release) struct st_buf sentence = st_buf_new();
    st_buf_printf(&sentence, "task %s is put on hold, because %s", task->id, reason);
    x->listener.warn(x->listener.arg, st_buf_text(&sentence));
    return STRATA_OK;
}

static int hold_doubles(struct contest *x)
{
    int code = list_rivals(x);
    for (size_t i = 0; i < x->count && code == STRATA_OK; i++)
        code = read_rival(x, &x->rivals[i]);
    if (code != STRATA_OK || x->count == 0)
        return code;

    qsort(x->rivals, x->count, sizeof *x->rivals, by_precedence);
    struct st_map owners = {0};
    for (size_t i = 0; i < x->count && code == STRATA_OK; i++) {
        const struct rival *task = &x->rivals[i];
        if (task->standing == STANDING_NONE)
            break;

        /* The holder of another claim has begun, or makes this check itself. */
        bool may_be_held = task->standing == STANDING_OPEN || strcmp(task->id, x->taken) == 0;
        const struct rival *original = may_be_held ? find_original(x, &owners, task) : NULL;
        if (original != NULL) {
            code = hold_once(x, task, original);
            continue;
        }

        for (struct st_str rest = task->text, line; st_line_next(&rest, &line);)
            *st_map_at(&owners, 0, st_line_essence(line)) = i + 1;
    }

    out_need_memory(st_map_release(&owners));
    return code;
}

int planned_twice_check(strata *s, const strata_task_taken *taken,
                        struct planned_twice_listener listener, bool *is_set_aside)
{
    ST_AUTO(contest_release)
    struct contest x = {.s = s, .listener = listener, .taken = taken->id, .copies = st_buf_new()};
    char entity[STRATA_TASK_SIZE + 1];
    (void)snprintf(entity, sizeof entity, "#%s", taken->id);
    strata_fact_query origin = {.size = sizeof origin, .entity = entity, .attribute = "imported"};
    int code = strata_fact_each(s, &origin, take_plan, &x);
    if (code == STRATA_OK && x.plan != NULL)
        code = hold_doubles(&x);

    const char *why = NULL;
    if (code == STRATA_OK && x.count > 0)
        code = st_task_set_aside(s, taken->id, taken->token, &why);
    *is_set_aside = why != NULL;
    return code;
}
