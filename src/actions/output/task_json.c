/* task_json.c - tasks and messages as JSON (docs/reference/json.md). */
#include "actions/output/task_output.h"

#include "actions/output/recurring_output.h"
#include "engine/causal/task.h"
#include "engine/causal/task_fields.h"

#include <stdlib.h>

json_t *out_json_task_name(const char *id)
{
    if (id[0] == '\0')
        return json_null();
    if (id[0] == '#')
        id++;
    bool plain = strspn(id, "0123456789") == strlen(id);
    return plain ? json_integer(strtoll(id, NULL, 10)) : json_string(id);
}

static json_t *depends_json(const strata_task *t)
{
    json_t *list = json_array();
    for (size_t i = 0; i < t->depends_count; i++)
        list = out_json_append(list, out_json_task_name(t->depends[i]));
    return list;
}

static json_t *text_or_null(const char *text, size_t size)
{
    return size > 0 ? out_json_text(text, size) : json_null();
}

/* A field without a value is null, except for a flag, which is false. */
static json_t *field_json(const strata_task_field *field, const char *text)
{
    if (field->type == STRATA_FIELD_FLAG)
        return json_boolean(text[0] != '\0');
    if (text[0] == '\0')
        return json_null();

    uint64_t ms;
    switch (field->type) {
    case STRATA_FIELD_YES_NO:
        return json_boolean(strcmp(text, "yes") == 0);
    case STRATA_FIELD_NUMBER:
    case STRATA_FIELD_DURATION:
        return json_integer(strtoll(text, NULL, 10));
    case STRATA_FIELD_TIME:
        return st_time_parse(st_str_of(text), &ms) ? out_json_time(ms) : json_null();
    case STRATA_FIELD_TASK:
        return out_json_task_name(text);
    default:
        return out_json_text(text, strlen(text));
    }
}

static json_t *set_plain_fields(json_t *o, const strata_task *t, bool whole)
{
    for (size_t i = 0; i < st_task_field_count; i++) {
        const strata_task_field *field = &st_task_fields[i];
        bool plain = (field->flags & STRATA_FIELD_PLAIN) != 0;
        bool large = (field->flags & STRATA_FIELD_LARGE) != 0;
        if (plain && (whole || !large))
            o = out_json_set(o, field->name, field_json(field, strata_task_value(t, field->name)));
    }
    return o;
}

json_t *out_json_task(const strata_task *t, bool whole)
{
    json_t *o =
        json_pack("{s:o,s:o,s:s,s:i,s:o,s:I,s:s,s:s,s:o,s:s,s:o,s:s,s:o,s:b,s:s}", "seq",
                  out_json_task_name(t->id), "title", out_json_text(t->title, strlen(t->title)),
                  "state", t->state, "priority", t->priority, "depends", depends_json(t), "waits",
                  (json_int_t)t->waits, "channel", t->channel, "agent", t->agent, "parent",
                  out_json_task_name(t->parent), "key", t->key, "not_before",
                  out_json_time(t->not_before_ms), "author", t->author, "created_at",
                  out_json_time(t->created_ms), "pending", t->pending, "holder", t->holder);
    o = out_json_set(o, "group", json_boolean(t->group));
    o = out_json_set(o, "in_review", json_boolean(t->in_review));
    o = out_json_set(o, "landing", json_boolean(strata_task_is_landing(t)));
    o = set_plain_fields(o, t, whole);
    o = out_json_set(o, "recurring", out_json_recurrence(t, whole));
    if (!whole)
        return o;
    o = out_json_set(o, "data", text_or_null(t->data, t->data_size));
    o = out_json_set(o, "checkpoint", text_or_null(t->checkpoint, t->checkpoint_size));
    o = out_json_set(o, "result", text_or_null(t->result, t->result_size));
    return out_json_set(o, "reason", text_or_null(t->reason, strlen(t->reason)));
}

static json_t *number_or_null(uint64_t n)
{
    return n != 0 ? json_integer((json_int_t)n) : json_null();
}

json_t *out_json_rules(const strata_rules *r)
{
    return json_pack("{s:o,s:o,s:o,s:o,s:o}", "review",
                     r->review != 0 ? json_boolean(r->review == STRATA_YES) : json_null(),
                     "term_ms", number_or_null(r->term_ms), "timeout_ms",
                     number_or_null(r->timeout_ms), "attempts", number_or_null(r->attempts),
                     "at_once", number_or_null(r->at_once));
}

static json_t *lines_json(const char *text)
{
    json_t *list = json_array();
    while (*text != '\0') {
        size_t n = strcspn(text, "\n");
        list = out_json_append(list, out_json_text(text, n));
        text += n + (text[n] != '\0');
    }
    return list;
}

static json_t *left_json(const strata_task_details *d)
{
    if (d->left_by[0] == '\0')
        return json_null();
    return json_pack("{s:s,s:s,s:s,s:o,s:o}", "by", d->left_by, "why", d->left_why, "tree",
                     d->left_tree, "reserved", lines_json(d->left_paths), "uncommitted",
                     lines_json(d->uncommitted));
}

void out_commit_command(const strata_commit *c, char out[OUT_COMMAND_SIZE])
{
    (void)snprintf(out, OUT_COMMAND_SIZE, "%sgit merge --no-edit %.12s",
                   c->fetched ? "" : "git fetch --all && ", c->id);
}

json_t *out_json_comment(const strata_comment *c)
{
    return json_pack("{s:s,s:s,s:o}", "author", c->author, "text", c->text, "time",
                     out_json_time(c->time_ms));
}

static json_t *command_json(const char *command)
{
    return text_or_null(command, strlen(command));
}

json_t *out_json_task_details(const strata_task_details *d)
{
    json_t *comments = json_array(), *missing = json_array(), *o = out_json_task(&d->task, true);
    for (size_t i = 0; i < d->comment_count; i++)
        comments = out_json_append(comments, out_json_comment(&d->comments[i]));
    for (size_t i = 0; i < d->missing_count; i++) {
        const strata_commit *c = &d->missing[i];
        char command[OUT_COMMAND_SIZE];
        out_commit_command(c, command);
        missing = out_json_append(missing, json_pack("{s:o,s:s,s:s,s:s}", "seq",
                                                     out_json_task_name(c->task), "commit", c->id,
                                                     "branch", c->branch, "command", command));
    }
    o = out_json_set(o, "rules", out_json_rules(&d->rules));
    o = out_json_set(o, "retries", json_integer((json_int_t)d->task.retries));
    o = out_json_set(o, "parts", json_integer((json_int_t)d->parts));
    o = out_json_set(o, "open_parts", json_integer((json_int_t)d->open_parts));
    o = out_json_set(o, "commit", json_string(d->commit));
    o = out_json_set(o, "branch", json_string(d->branch));
    o = out_json_set(o, "submitted_by", json_string(d->submitted_by));
    o = out_json_set(o, "accepted_by", json_string(d->accepted_by));
    o = out_json_set(o, "reviewer", json_string(d->reviewer));
    o = out_json_set(o, "checkpoint_by", json_string(d->checkpoint_by));
    o = out_json_set(o, "checkpoint_at", out_json_time(d->checkpoint_ms));
    o = out_json_set(o, "diff_command", command_json(d->diff_command));
    o = out_json_set(o, "bring_command", command_json(d->bring_command));
    o = out_json_set(o, "update_command", command_json(d->update_command));
    o = out_json_set(o, "comments", comments);
    o = out_json_set(o, "left", left_json(d));
    return out_json_set(o, "missing_commits", missing);
}

json_t *out_json_task_changed(const strata_task_details *d)
{
    json_t *ready = json_array();
    for (size_t i = 0; i < d->effect_count; i++)
        if (!d->effects[i].group)
            ready = out_json_append(ready, out_json_task_name(d->effects[i].id));
    return out_json_set(out_json_task(&d->task, false), "ready_now", ready);
}

json_t *out_json_message(const strata_message *m)
{
    return json_pack("{s:o,s:s,s:o,s:o,s:o,s:b,s:o}", "seq", out_json_task_name(m->id), "from",
                     m->from, "text", out_json_text(m->text, m->text_size), "data",
                     text_or_null(m->data, m->data_size), "time", out_json_time(m->time_ms),
                     "question", m->question, "answers", out_json_task_name(m->answers));
}
