/* task_events.c - see task_events.h. */
#include "output/task_events.h"

#include "core/task.h"
#include "output/text.h"
#include "store/system/alloc.h"

#include <stdlib.h>
#include <string.h>

bool task_events_is(const strata_event *e)
{
    bool fact = e->kind == STRATA_SET || e->kind == STRATA_UNSET || e->kind == STRATA_ADD ||
                e->kind == STRATA_REMOVE;
    return fact && e->entity[0] == '#' && e->entity[1] >= '0' && e->entity[1] <= '9' &&
           strlen(e->entity) < STRATA_TASK_SIZE;
}

/* Up to its dot, an id is the same for all operations of one record. */
bool task_events_same(const struct task_events *t, const strata_event *e)
{
    size_t n = strcspn(e->id, ".");
    return strlen(t->record) == n && memcmp(t->record, e->id, n) == 0 &&
           strcmp(t->entity, e->entity) == 0;
}

/* The words for an attribute that was set, and for one that was unset. */
struct phrase {
    const char *attribute, *set, *unset;
    bool value; /* the value is reported, too */
};

static const struct phrase phrases[] = {
    {"title", "title: ", "without a title", true},
    {"depends", "waits for ", "no longer waits for ", true},
    {"agent", "for ", "for any agent", true},
    {"channel", "in channel ", "in the default channel", true},
    {"priority", "priority ", "usual priority", true},
    {"not_before", "not before ", "at any time", true},
    {"parent", "part of ", "part of nothing", true},
    {"key", "key ", "without a key", true},
    {"data", "data: ", "without data", true},
    {"checkpoint", "checkpoint: ", "without a checkpoint", true},
    {"retries", "retries: ", "not tried yet", true},
    {"reported", "reported, not accepted yet: ", "its report was processed", true},
    {"refused", "report not accepted: ", "no report refused", true},
    {"unlisted", "taken off the list", "on the list again", false},
    {"message", "message: ", "no message", true},
    {"to", "to ", "without a recipient", true},
    {"acknowledged", "read", "not read", false},
    {"beads", "with other fields of its tracker", "without the fields of its tracker", false},
    {"comment", "comment: ", "without the comment ", true},
    {"review", "review: ", "without a rule for reviews", true},
    {"term_ms", "term: ", "with the usual term", true},
    {"timeout_ms", "timeout: ", "without a timeout", true},
    {"attempts", "attempts: ", "with the usual attempts", true},
    {"at_once", "at once: ", "without a limit", true},
    {"group", "a group", "not a group", false},
    {"question", "a question", "not a question", false},
};

static const struct phrase *phrase_of(const char *attribute)
{
    for (size_t i = 0; i < sizeof(phrases) / sizeof(phrases[0]); i++)
        if (strcmp(phrases[i].attribute, attribute) == 0)
            return &phrases[i];
    return NULL;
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

static void put_value(struct st_buf *out, const strata_event *e)
{
    struct out_excerpt value = out_excerpt(e->value);
    if (out_ends_with(e->attribute, "_ms"))
        out_span(strtoull(e->value, NULL, 10), value.text);
    st_buf_add_text(out, value.text);
}

static void put_phrase(struct st_buf *out, const strata_event *e)
{
    const struct phrase *p = phrase_of(e->attribute);
    bool gone = e->kind == STRATA_UNSET || e->kind == STRATA_REMOVE;
    bool with_value = e->kind != STRATA_UNSET;
    bool explains = is_explanation(e) && !gone && out->n > 0; /* "done: it is up" */
    bool commit = strcmp(e->attribute, "commit") == 0; /* it would double each end; `show` has it */
    if (st_task_attribute_is_internal(e->attribute) || commit || is_key_of_line(e))
        return;
    if (out->n > 0)
        st_buf_add_text(out, explains ? ": " : ", ");
    if (e->first && strcmp(e->attribute, "title") == 0) {
        st_buf_add_text(out, "added: ");
    } else if (strcmp(e->attribute, "state") == 0) {
        with_value = with_value && !is_value(e, "open");
        if (!is_value(e, "done") && !is_value(e, "failed") && !is_value(e, "cancelled"))
            st_buf_add_text(out, with_value ? "held: " : "opened again");
    } else if (p != NULL) {
        st_buf_add_text(out, gone ? p->unset : p->set);
        with_value = with_value && p->value;
    } else if (!explains) {
        st_buf_add_text(out, gone ? "without " : "");
        st_buf_add_text(out, out_excerpt(e->attribute).text);
        st_buf_add_text(out, with_value ? " " : "");
    }
    if (with_value)
        put_value(out, e);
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
    {"state", NULL, "held", WITH_VALUE},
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
    if (e->kind == STRATA_UNSET || e->kind == STRATA_REMOVE ||
        (strcmp(e->attribute, "title") == 0 && !e->first))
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
    st_buf_add_text(&t->detail, " held it; ");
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
        st_buf_add_text(&t->detail, out_excerpt(e->value).text);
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
