/* task_past.c - see task_past.h. The history begins with the newest event, also within a record. */
#include "actions/output/task_past.h"

#include "actions/output/print_lines.h"
#include "base/os/file_io.h"
#include "base/pure/buffer.h"
#include "base/util/text_scan.h"

#include <stdio.h>

struct past_reading {
    struct task_past *past;

    /* Of the events that are newer than the one at hand. */
    bool has_hand_in, has_acceptance, has_review, has_reason, has_left;
    json_t *comment; /* that of the event just before; else NULL */
};

static bool sets(const strata_event *e, const char *attribute)
{
    return e->kind == STRATA_SET && strcmp(e->attribute, attribute) == 0;
}

static bool sets_state(const strata_event *e, const char *state)
{
    return sets(e, "state") && strcmp(e->value, state) == 0;
}

/* In its record, a rejection is followed by its comment. */
static void note_rejection(struct past_reading *r)
{
    if (!r->has_review)
        r->past->last_review_rejected = true;
    r->has_review = true;
    r->past->is_rejected |= !r->has_hand_in;
    if (r->comment == NULL)
        return;

    enum past_comment kind = PAST_OPEN_REJECTION;
    if (r->has_acceptance)
        kind = PAST_SETTLED_REJECTION;
    else if (r->has_hand_in)
        kind = PAST_ANSWERED_REJECTION;
    out_need_memory(
        json_array_append_new(r->past->rejections, json_pack("[O,i]", r->comment, (int)kind)) == 0);
}

/* Newlines only make a repeated comment distinct. */
static json_t *comment_key(struct st_str text, uint64_t time_ms)
{
    struct st_str bare = st_text_trim(text, "\n");
    json_t *key = json_pack("[I,I]", (json_int_t)time_ms, (json_int_t)st_checksum(bare.p, bare.n));
    out_need_memory(key != NULL);
    return key;
}

static int note_event(void *arg, const strata_event *e)
{
    struct past_reading *r = arg;
    if (sets(e, "rejected"))
        note_rejection(r);
    if (sets(e, "accepted"))
        r->has_acceptance = r->has_review = true;

    if (sets(e, "reason") && !r->has_reason)
        r->past->reason_is_old = r->has_hand_in;
    if (sets(e, "left") && !r->has_left)
        r->past->left_is_old = r->has_hand_in;
    r->has_reason |= sets(e, "reason");
    r->has_left |= sets(e, "left");

    r->past->has_asked |= sets_state(e, "asking") && !r->has_hand_in;
    r->has_hand_in |= sets_state(e, "review") || sets_state(e, "landing");

    json_decref(r->comment);
    r->comment = NULL;
    if (strcmp(e->attribute, "comment") == 0)
        r->comment = comment_key((struct st_str){e->value, e->value_size}, e->time_ms);
    return 0;
}

int task_past_read(strata *s, const char *task, struct task_past *out)
{
    *out = (struct task_past){.rejections = json_array()};
    out_need_memory(out->rejections != NULL);

    strata_task t;
    int code = strata_task_get(s, task, &t);
    if (code != STRATA_OK)
        return code;

    char entity[STRATA_TASK_SIZE + 1];
    (void)snprintf(entity, sizeof entity, "#%s", t.id);

    struct past_reading reading = {.past = out};
    code = strata_history(s, entity, NULL, 0, note_event, &reading);
    json_decref(reading.comment);
    return code;
}

void task_past_release(struct task_past *past)
{
    json_decref(past->rejections);
    past->rejections = NULL;
}

enum past_comment task_past_comment(const struct task_past *past, const strata_comment *comment)
{
    json_auto_t *key = comment_key(st_str_of(comment->text), comment->time_ms);
    for (size_t i = 0; i < json_array_size(past->rejections); i++) {
        const json_t *rejection = json_array_get(past->rejections, i);
        if (json_equal(json_array_get(rejection, 0), key))
            return (enum past_comment)json_integer_value(json_array_get(rejection, 1));
    }
    return PAST_REMARK;
}
