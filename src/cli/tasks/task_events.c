#include "cli/tasks/task_events.h"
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
    struct st_str record = {e->id, strcspn(e->id, ".")};
    return st_str_equal(st_str_of(t->record), record) && strcmp(t->entity, e->entity) == 0;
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
    {"copied", NULL, NULL, false}, /* between the two logs, and nothing that happened */
    {"imported", NULL, NULL, false},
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

static void put_phrase(struct st_buf *out, const strata_event *e)
{
    const struct phrase *p = phrase_of(e->attribute);
    bool gone = e->kind == STRATA_UNSET || e->kind == STRATA_REMOVE;
    bool with_value = e->kind != STRATA_UNSET;
    bool because = strcmp(e->attribute, "result") == 0 || strcmp(e->attribute, "reason") == 0;
    bool explains = because && !gone && out->n > 0; /* "done: it is up" */
    if ((p != NULL && p->set == NULL) || is_key_of_line(e))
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
        st_buf_add_text(out, cli_name(e->attribute).text);
        st_buf_add_text(out, with_value ? " " : "");
    }
    if (with_value)
        st_buf_add_text(out, cli_cut(e->value, e->value_size, CLI_VALUE_SHOWN).text);
}

bool task_events_add(struct task_events *t, const strata_event *e)
{
    if (t->record[0] == '\0') {
        st_buf_init(&t->text, st_alloc_libc());
        (void)snprintf(t->record, sizeof(t->record), "%.*s", (int)strcspn(e->id, "."), e->id);
        (void)snprintf(t->entity, sizeof(t->entity), "%s", e->entity);
        (void)snprintf(t->agent, sizeof(t->agent), "%s", e->agent);
        (void)snprintf(t->replica, sizeof(t->replica), "%s", e->replica);
    }
    put_phrase(&t->text, e);
    t->last = *e;
    return !t->text.failed;
}

void task_events_end(struct task_events *t)
{
    free(t->text.p);
    *t = (struct task_events){0};
}
