/* task_events.c - see task_events.h. */
#include "actions/output/task_events.h"

#include "actions/output/escapes_and_times.h"
#include "actions/output/recurring_output.h"
#include "base/util/alloc.h"
#include "engine/causal/occurrence.h"
#include "engine/causal/stage.h"

#include <stdlib.h>
#include <string.h>

bool task_events_is(const strata_event *e)
{
    bool fact = e->kind == STRATA_SET || e->kind == STRATA_UNSET || e->kind == STRATA_ADD ||
                e->kind == STRATA_REMOVE;
    return fact && e->entity[0] == '#' && e->entity[1] >= '1' && e->entity[1] <= '9' &&
           strlen(e->entity) < STRATA_TASK_SIZE;
}

/* Up to its dot, an id is the same for all operations of one record. */
bool task_events_same(const struct task_events *t, const strata_event *e)
{
    size_t n = strcspn(e->id, ".");
    return strlen(t->record) == n && memcmp(t->record, e->id, n) == 0 &&
           strcmp(t->entity, e->entity) == 0;
}

static bool is_value(const strata_event *e, const char *word)
{
    return e->value_size == strlen(word) && memcmp(e->value, word, e->value_size) == 0;
}

static bool is_key_of_line(const strata_event *e)
{
    size_t n = strlen(STRATA_KEY_OF_LINE);
    return strcmp(e->attribute, "key") == 0 && e->value_size > n &&
           memcmp(e->value, STRATA_KEY_OF_LINE, n) == 0;
}

static bool is_explanation(const strata_event *e)
{
    return strcmp(e->attribute, "result") == 0 || strcmp(e->attribute, "reason") == 0;
}

static bool is_skip(const strata_event *e)
{
    return e->kind == STRATA_SET && strcmp(e->attribute, ST_SKIPS_ATTRIBUTE) == 0;
}

static void put_value(struct st_buf *out, const strata_event *e)
{
    if (is_skip(e)) {
        st_buf_add_text(out, out_skips(e->value, e->value_size).text);
        return;
    }

    const strata_task_field *field = strata_task_field_named(e->attribute);
    struct out_excerpt value = out_excerpt(e->value);
    size_t line_size = strcspn(e->value, "\n");
    if (is_explanation(e) && e->value[line_size] != '\0') {
        /* The further lines are a check's output, or steps for an agent. `show` has them. */
        char line[2 * sizeof value.text];
        (void)snprintf(line, sizeof line, "%.*s ...", (int)line_size, e->value);
        value = out_excerpt(line);
    }
    if (field != NULL && field->type == STRATA_FIELD_DURATION)
        out_span(strtoull(e->value, NULL, 10), value.text);
    st_buf_add_text(out, value.text);
}

static bool is_removal(const strata_event *e)
{
    return e->kind == STRATA_UNSET || e->kind == STRATA_REMOVE;
}

static void put_state(struct st_buf *out, const strata_event *e)
{
    struct st_str word = {e->value, e->value_size};
    enum st_task_state state = st_task_state_of(word);
    if (e->kind == STRATA_UNSET || state == ST_TASK_OPEN) {
        st_buf_add_text(out, "opened again");
        return;
    }

    if (state == ST_TASK_HELD && st_stage_named(word) == STRATA_STAGE_HELD)
        st_buf_add_text(out, "on hold: ");
    put_value(out, e);
}

static void put_field(struct st_buf *out, const strata_event *e)
{
    const strata_task_field *field = strata_task_field_named(e->attribute);
    bool with_value = e->kind != STRATA_UNSET;
    if (field != NULL && field->phrase != NULL) {
        st_buf_add_text(out, is_removal(e) ? field->phrase_removed : field->phrase);
        with_value = with_value && out_ends_with(field->phrase, " ");
    } else {
        st_buf_add_text(out, is_removal(e) ? "without " : "");
        st_buf_add_text(out, out_excerpt(e->attribute).text);
        st_buf_add_text(out, with_value ? " " : "");
    }

    if (with_value)
        put_value(out, e);
}

static void put_phrase(struct st_buf *out, const strata_event *e)
{
    /* Each end has a commit, so naming it would double the ends. `show` has it. */
    bool is_commit = strcmp(e->attribute, "commit") == 0;
    if (st_task_attribute_is_internal(e->attribute) || is_commit || is_key_of_line(e))
        return;
    if (strcmp(e->attribute, "depends") == 0 && is_value(e, ST_SCHEDULE_ENTITY))
        return;

    /* Work that is sent back loses its result and its acceptance. The new state implies that. */
    bool is_of_work = strcmp(e->attribute, "result") == 0 || strcmp(e->attribute, "accepted") == 0;
    if (is_of_work && is_removal(e) && out->n > 0)
        return;

    bool explains = is_explanation(e) && !is_removal(e) && out->n > 0; /* "done: it is up" */
    if (out->n > 0)
        st_buf_add_text(out, explains ? ": " : ", ");

    if (explains) {
        put_value(out, e);
    } else if (e->first && strcmp(e->attribute, "title") == 0) {
        st_buf_add_text(out, "added: ");
        put_value(out, e);
    } else if (strcmp(e->attribute, "state") == 0) {
        put_state(out, e);
    } else {
        put_field(out, e);
    }
}

/* The writes that give a line its verb. Of several, the first in this table counts. */
static const struct verb {
    const char *attribute, *value; /* value NULL: any */
    const char *action;
    enum { SAYS_ALL, WITH_VALUE, WITH_PHRASE } detail;
} verbs[] = {
    {"title", NULL, "added", WITH_VALUE},
    {"message", NULL, "sent", WITH_VALUE},
    {"acknowledged", NULL, "read", SAYS_ALL},
    {"accepted", NULL, "accepted", SAYS_ALL},
    {"rejected", NULL, "rejected", SAYS_ALL},
    {"state", "done", "done", SAYS_ALL},
    {"state", "failed", "failed", SAYS_ALL},
    {"state", "cancelled", "cancelled", SAYS_ALL},
    {"state", "review", "submitted for review", SAYS_ALL},
    {"state", "open", "reopened", SAYS_ALL},
    {"state", STRATA_STATE_RECURRING, "set to recur", SAYS_ALL},
    {"state", NULL, "held", WITH_VALUE},
    {ST_SKIPS_ATTRIBUTE, NULL, "skipped", WITH_VALUE},
    {"archived", NULL, "archived", SAYS_ALL},
    {"retries", NULL, "given back for a retry", SAYS_ALL},
    {"agent", NULL, "assigned", WITH_PHRASE},
    {"comment", NULL, "commented on", WITH_VALUE},
    {"checkpoint", NULL, "checkpointed", WITH_VALUE},
    {"result", NULL, "changed", WITH_VALUE},
    {"reason", NULL, "changed", WITH_VALUE},
};

/* Also updates the verb of the line. */
static const struct verb *take_verb(struct task_events *t, const strata_event *e)
{
    bool outranked = false;
    if (is_removal(e) || (strcmp(e->attribute, "title") == 0 && !e->first))
        return NULL;
    for (const struct verb *v = verbs; v < verbs + sizeof verbs / sizeof verbs[0]; v++) {
        outranked = outranked || v->action == t->action;
        if (strcmp(v->attribute, e->attribute) != 0 || (v->value != NULL && !is_value(e, v->value)))
            continue;
        t->action = outranked ? t->action : v->action;
        return v;
    }
    return NULL;
}

/* The value is "AGENT\nWHY\n...". If that agent gave the task back, the ledger tells it. */
static void put_left(struct task_events *t, const strata_event *e)
{
    struct st_str rest = {e->value, e->value_size}, agent = st_take_until(&rest, '\n');
    if (agent.n == 0 || st_str_equal(agent, st_str_of(e->agent)))
        return;
    (void)snprintf(t->holder, sizeof t->holder, "%.*s", (int)agent.n, agent.p);
    t->action = "taken away";
    st_buf_add_str(&t->detail, agent);
    st_buf_add_text(&t->detail, " had claimed it; ");
    st_buf_add_str(&t->detail, st_take_until(&rest, '\n'));
}

static void put_detail(struct task_events *t, const strata_event *e)
{
    if (e->repeats || (e->kind == STRATA_UNSET && (e->first || is_explanation(e))))
        return;
    const struct verb *v = take_verb(t, e);
    if (strcmp(e->attribute, "left") == 0) {
        put_left(t, e);
    } else if (v != NULL && v->detail == WITH_VALUE) {
        st_buf_add_text(&t->detail, t->detail.n > 0 ? ", " : "");
        put_value(&t->detail, e);
    } else if (v == NULL || v->detail == WITH_PHRASE) {
        put_phrase(&t->detail, e);
    }
    if (strcmp(e->attribute, "message") == 0 || strcmp(e->attribute, "acknowledged") == 0)
        t->is_message = true;
}

bool task_events_add(struct task_events *t, const strata_event *e)
{
    if (t->record[0] == '\0') {
        st_buf_init(&t->text, st_alloc_libc());
        st_buf_init(&t->detail, st_alloc_libc());
        (void)snprintf(t->record, sizeof(t->record), "%.*s", (int)strcspn(e->id, "."), e->id);
        (void)snprintf(t->entity, sizeof(t->entity), "%s", e->entity);
        (void)snprintf(t->agent, sizeof(t->agent), "%s", e->agent);
        (void)snprintf(t->replica, sizeof(t->replica), "%s", e->replica);
    }
    put_phrase(&t->text, e);
    put_detail(t, e);
    t->last = *e;
    return !t->text.failed && !t->detail.failed;
}

void task_events_end(struct task_events *t)
{
    free(t->text.p);
    free(t->detail.p);
    *t = (struct task_events){0};
}
