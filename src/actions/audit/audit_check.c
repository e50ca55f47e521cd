/* audit_check.c - see audit.h. */
#include "actions/audit/audit.h"
#include "base/util/alloc.h"

#include <stdlib.h>

/* What is known of one key since the last gap. All but `number` are events. */
struct audit_subject {
    size_t number, first;
    size_t value;          /* gave the current value */
    size_t grant, end;     /* the last acquire, and what ended that hold */
    size_t finish, effect; /* since the last reopen */
};

struct audit_wait {
    size_t effect;
    const char *cause;
};

/* The columns of a->table. Each maps a text to an event, or a key to its subject. */
enum column {
    SUBJECT_OF_KEY,
    EVENT_OF_ID,
    ACCEPT_OF_ID,
    WRITE_OF_ID, /* from here on, each subject has its own */
    WRITE_OF_VALUE,
    KNOWN_TO_AGENT,
    READ_OF_AGENT,
    GRANT_OF_AGENT,
    GRANT_OF_TOKEN,
    COLUMNS,
};

static size_t get(const struct audit *a, size_t subject, enum column c, const char *text)
{
    return text != NULL ? st_map_get(&a->table, subject * COLUMNS + c, st_str_of(text)) : 0;
}

static void put(struct audit *a, size_t subject, enum column c, const char *kept, size_t value)
{
    if (kept != NULL)
        *st_map_at(&a->table, subject * COLUMNS + c, st_str_of(kept)) = value;
}

static const char *keep(struct audit *a, const char *text)
{
    if (text == NULL)
        return NULL;
    size_t known = st_map_get(&a->texts, 0, st_str_of(text)), next = a->texts.count + 1;
    if (known > 0)
        return a->texts.list[known - 1].text.p;
    const char *copy = st_arena_text(&a->arena, st_str_of(text));
    a->failed |= copy == NULL;
    if (copy != NULL)
        *st_map_at(&a->texts, 0, st_str_of(copy)) = next;
    return copy;
}

static bool make_room(struct audit *a, void *list, size_t *cap, size_t count, size_t size)
{
    a->failed |= !st_grow(list, cap, count + 1, size);
    return !a->failed;
}

static const strata_audit_event *event(const struct audit *a, size_t number)
{
    static const strata_audit_event none;
    return number > 0 ? &a->records[number - 1].e : &none;
}

static void add_finding(struct audit *a, struct audit_finding f)
{
    if (make_room(a, &a->findings, &a->finding_cap, a->finding_count, sizeof f))
        a->findings[a->finding_count++] = f;
}

/* The newest event contradicts these two. */
static void object(struct audit *a, enum audit_kind kind, size_t x, size_t y, const char *why)
{
    add_finding(
        a, (struct audit_finding){kind, why, a->count, {x < y ? x : y, x < y ? y : x, a->count}});
}

void audit_limit(struct audit *a, const char *sentence)
{
    if ((sentence = keep(a, sentence)) != NULL)
        ++*st_map_at(&a->limits, 0, st_str_of(sentence));
}

/* --- values ----------------------------------------------------------------------------------- */

static void check_replaced(struct audit *a, const struct audit_subject *s,
                           const strata_audit_event *e, size_t replaced)
{
    const strata_audit_event *old = event(a, replaced);
    size_t known = e->read != NULL ? get(a, s->number, WRITE_OF_ID, e->read)
                                   : get(a, s->number, KNOWN_TO_AGENT, e->agent);
    if (old->type != STRATA_AUDIT_WRITE || (e->agent != NULL && old->agent == e->agent))
        return;
    if (known == 0 && (e->read == NULL || old->id == NULL)) {
        audit_limit(
            a, "A write replaced a value, and the history does not say what its agent had read.");
        return;
    }
    a->checked[AUDIT_LOST_UPDATE]++;
    if (known != replaced)
        object(a, AUDIT_LOST_UPDATE,
               e->read != NULL ? known : get(a, s->number, READ_OF_AGENT, e->agent), replaced,
               "an agent overwrote a change that it had not read");
}

static void on_write(struct audit *a, struct audit_subject *s, const strata_audit_event *e,
                     const char *const *replaces)
{
    if (replaces == NULL)
        check_replaced(a, s, e, s->value);
    for (; replaces != NULL && *replaces != NULL; replaces++)
        check_replaced(a, s, e, get(a, s->number, WRITE_OF_ID, *replaces));
    s->value = a->count;
    put(a, s->number, WRITE_OF_ID, e->id, a->count);
    put(a, s->number, WRITE_OF_VALUE, e->value, a->count);
}

static void on_read(struct audit *a, struct audit_subject *s, const strata_audit_event *e)
{
    const strata_audit_event *current = event(a, s->value);
    size_t earlier = get(a, s->number, WRITE_OF_VALUE, e->value);
    bool comparable = e->value != NULL && current->value != NULL;
    bool differs = comparable && e->value != current->value;
    if (differs && (earlier == 0 || current->type != STRATA_AUDIT_WRITE)) {
        audit_limit(a, "A read shows a change that has no write in the history.");
    } else if (comparable && current->type == STRATA_AUDIT_WRITE) {
        a->checked[AUDIT_LOST_UPDATE]++;
        if (differs)
            object(a, AUDIT_LOST_UPDATE, earlier, s->value,
                   "an earlier value came back without a write");
    }
    if (differs || s->value == 0) {
        s->value = a->count;
        put(a, s->number, WRITE_OF_VALUE, e->value, a->count);
    }
    put(a, s->number, WRITE_OF_ID, e->id, s->value);
    put(a, s->number, KNOWN_TO_AGENT, e->agent, s->value);
    put(a, s->number, READ_OF_AGENT, e->agent, a->count);
}

/* --- holders and effects ---------------------------------------------------------------------- */

static bool known_to_differ(const char *kept, const char *other)
{
    return kept != NULL && other != NULL && kept != other;
}

static void on_acquire(struct audit *a, struct audit_subject *s, const strata_audit_event *e)
{
    const strata_audit_event *grant = event(a, s->grant);
    bool other = known_to_differ(e->token, grant->token) || known_to_differ(e->agent, grant->agent);
    a->checked[AUDIT_TWO_HOLDERS]++;
    a->checked[AUDIT_STALE_DECISION]++;
    if (other && s->end == 0)
        object(a, AUDIT_TWO_HOLDERS, 0, s->grant,
               "it was acquired while another lease on it was still valid");
    if (s->finish != 0)
        object(a, AUDIT_STALE_DECISION, 0, s->finish, "it was acquired after it was finished");
    s->grant = a->count;
    s->end = 0;
    put(a, s->number, GRANT_OF_AGENT, e->agent, a->count);
    put(a, s->number, GRANT_OF_TOKEN, e->token, a->count);
}

/* After an expiry, the last holder may go on until the key is given out again. */
static bool may_go_on(const struct audit *a, const struct audit_subject *s)
{
    return s->end == 0 || event(a, s->end)->type == STRATA_AUDIT_EXPIRE;
}

/* Judges an event that needs the hold. Returns whether it concerns the last one. */
static bool check_holder(struct audit *a, const struct audit_subject *s,
                         const strata_audit_event *e)
{
    const strata_audit_event *grant = event(a, s->grant);
    bool tokens = e->token != NULL && grant->token != NULL;
    size_t own = tokens ? get(a, s->number, GRANT_OF_TOKEN, e->token)
                        : get(a, s->number, GRANT_OF_AGENT, e->agent);
    /* Without tokens, an agent that never held it may be a supervisor. */
    if (!tokens && (own == 0 || e->type == STRATA_AUDIT_EXPIRE))
        return true;
    a->checked[AUDIT_STALE_DECISION]++;
    if (own != s->grant && (tokens || s->end == 0)) {
        object(a, AUDIT_STALE_DECISION, own, s->grant,
               "an agent acted under a lease that had been replaced");
        return false;
    }
    bool ends_again = e->type == STRATA_AUDIT_RELEASE || e->type == STRATA_AUDIT_EXPIRE ||
                      (e->type == STRATA_AUDIT_FINISH && s->finish != 0);
    if (tokens && !may_go_on(a, s) && !ends_again)
        object(a, AUDIT_STALE_DECISION, own, s->end, "an agent acted after its lease had ended");
    return own == s->grant;
}

static void check_once(struct audit *a, size_t *last, const char *why)
{
    a->checked[AUDIT_REPEATED_EFFECT]++;
    if (*last != 0)
        object(a, AUDIT_REPEATED_EFFECT, 0, *last, why);
    *last = a->count;
}

static void on_action(struct audit *a, struct audit_subject *s, const strata_audit_event *e)
{
    bool open = may_go_on(a, s);
    bool holds = check_holder(a, s, e);
    if (e->type == STRATA_AUDIT_EFFECT)
        check_once(a, &s->effect, "the effect was started twice");
    if (e->type == STRATA_AUDIT_FINISH)
        check_once(a, &s->finish, "it was finished twice");
    if (e->type == STRATA_AUDIT_RENEW && holds && open)
        s->end = 0;
    else if (e->type == STRATA_AUDIT_FINISH ||
             (holds && open && (e->type == STRATA_AUDIT_RELEASE || e->type == STRATA_AUDIT_EXPIRE)))
        s->end = a->count;
}

/* --- all events ------------------------------------------------------------------------------- */

static void on_keyed(struct audit *a, const strata_audit_event *e, const char *const *replaces)
{
    size_t number = get(a, 0, SUBJECT_OF_KEY, e->key);
    if (number == 0 || a->subjects[number - 1].first < a->gap) {
        if (!make_room(a, &a->subjects, &a->subject_cap, a->subject_count, sizeof *a->subjects))
            return;
        number = ++a->subject_count;
        a->subjects[number - 1] = (struct audit_subject){.number = number, .first = a->count};
        put(a, 0, SUBJECT_OF_KEY, e->key, number);
    }
    struct audit_subject *s = &a->subjects[number - 1];
    if (e->type == STRATA_AUDIT_WRITE)
        on_write(a, s, e, replaces);
    else if (e->type == STRATA_AUDIT_READ)
        on_read(a, s, e);
    else if (e->type == STRATA_AUDIT_ACQUIRE)
        on_acquire(a, s, e);
    else if (e->type == STRATA_AUDIT_REOPEN)
        s->finish = s->effect = 0;
    else
        on_action(a, s, e);
}

void audit_add(struct audit *a, const struct audit_record *r)
{
    const strata_audit_event *from = &r->e;
    strata_audit_event e = {from->type,           from->time_ms,
                            keep(a, from->id),    keep(a, from->agent),
                            keep(a, from->key),   keep(a, from->value),
                            keep(a, from->token), .read = keep(a, from->read)};
    if (!make_room(a, &a->records, &a->cap, a->count, sizeof *r))
        return;
    a->records[a->count++] = (struct audit_record){e, keep(a, r->time), r->line};
    if (get(a, 0, EVENT_OF_ID, e.id) == 0)
        put(a, 0, EVENT_OF_ID, e.id, a->count);
    for (const char *const *cause = from->after; cause != NULL && *cause != NULL; cause++) {
        if (get(a, 0, EVENT_OF_ID, *cause) != 0)
            a->checked[AUDIT_CAUSE_AFTER_EFFECT]++;
        else if (make_room(a, &a->waits, &a->wait_cap, a->wait_count, sizeof *a->waits))
            a->waits[a->wait_count++] = (struct audit_wait){a->count, keep(a, *cause)};
    }
    if (e.type == STRATA_AUDIT_GAP)
        a->gap = a->count;
    if (e.type == STRATA_AUDIT_GAP || e.type == STRATA_AUDIT_NOTE)
        audit_limit(a, e.value != NULL && e.value[0] != '\0' ? e.value : "The history has a gap.");
    else if (e.type == STRATA_AUDIT_ACCEPT)
        put(a, 0, ACCEPT_OF_ID, e.value, a->count);
    else if (e.type != STRATA_AUDIT_OTHER)
        on_keyed(a, &e, from->replaces);
}

bool audit_end(struct audit *a)
{
    for (size_t i = 0; i < a->wait_count; i++) {
        size_t effect = a->waits[i].effect, cause = get(a, 0, EVENT_OF_ID, a->waits[i].cause);
        a->checked[AUDIT_CAUSE_AFTER_EFFECT] += cause != 0;
        if (cause == 0)
            audit_limit(a, "An event names a cause that is not in the history.");
        else
            add_finding(a, (struct audit_finding){AUDIT_CAUSE_AFTER_EFFECT,
                                                  "an event came before its cause",
                                                  effect,
                                                  {effect, cause}});
    }
    size_t left = 0;
    for (size_t i = 0; i < a->finding_count; i++)
        if (get(a, 0, ACCEPT_OF_ID, event(a, a->findings[i].culprit)->id) == 0)
            a->findings[left++] = a->findings[i];
    a->accepted = a->finding_count - left;
    a->finding_count = left;
    return !(a->failed || a->texts.failed || a->table.failed || a->limits.failed);
}

void audit_release(struct audit *a)
{
    free(a->records);
    free(a->findings);
    free(a->subjects);
    free(a->waits);
    st_map_release(&a->limits);
    st_map_release(&a->texts);
    st_map_release(&a->table);
    st_arena_reset(&a->arena);
}
