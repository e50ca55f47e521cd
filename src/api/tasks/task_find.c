/* task_find.c - finding a task or message by its number or key, and walking a list of them. */
#include "api/tasks/tasks.h"

#include "api/tasks/task_unclear_dependencies.h"
#include "engine/core/state_rows.h"
#include "engine/markdown/queue_rows.h"
#include "engine/store/log/redaction.h"

#include <inttypes.h>
#include <stdio.h>

void st_task_id_text(struct st_task_id id, char out[ST_NUMBERED_SIZE + 1])
{
    snprintf(out, ST_NUMBERED_SIZE + 1, "#%" PRIu64 "%s%.*s", id.number, id.suffix.n > 0 ? "@" : "",
             (int)id.suffix.n, id.suffix.p);
}

const char *st_task_name(strata *s, struct st_str entity)
{
    struct st_task_id id;
    if (!st_task_id_parse(entity, &id))
        return "";
    return st_arena_text(&s->arena, (struct st_str){entity.p + 1, entity.n - 1});
}

struct name_search {
    struct st_task_id wanted;
    size_t count;
    char found[ST_NUMBERED_SIZE + 1];
    char all[256]; /* what fits, for the error */
    bool exact;
};

static enum st_code visit_name(void *arg, struct st_str key, struct st_str value)
{
    struct name_search *n = arg;
    struct st_task_id id;
    (void)value;
    if (!st_task_id_take(key, 2, &id))
        return ST_DAMAGED;

    bool exact = st_str_equal(id.suffix, n->wanted.suffix);
    n->exact = exact;
    n->count = exact ? 1 : n->count + 1;
    st_task_id_text(id, n->found);
    size_t used = strlen(n->all);
    snprintf(n->all + used, sizeof n->all - used, "%s%s", used > 0 ? ", " : "", n->found + 1);
    return exact ? ST_SCAN_STOP : ST_OK; /* the occurrences of a rule share its number */
}

static int name_not_found(strata *s, const char *id, const struct name_search *n)
{
    st_lib_fail(s, ST_NOT_FOUND, "there is no task %.90s", id);
    char hint[300];
    snprintf(hint, sizeof hint, "there is %s, made on another replica", n->all);
    if (n->count > 0)
        return st_lib_hint(s, hint);

    st_lib_hint(s, "`strata list` lists the tasks");
    st_lib_recommend(s, "list");
    return ST_NOT_FOUND;
}

/* Goes on to the next task that its key may name. A folded task is no other task than its lead. */
static enum st_code next_bearer(strata *s, const char *key, char entity[ST_NUMBERED_SIZE + 1])
{
    for (;;) {
        struct st_task t;
        enum st_code code = st_task_list_next(s, st_task_key_keyed, key, entity);
        if (code == ST_OK)
            code = st_task_summary(s, entity, &t);
        if (code != ST_OK || !(st_task_folded(&t) || t.twin.aside || t.state == ST_TASK_CANCELLED))
            return code;
    }
}

/* The number that a line was written with serves as a key, if only one line had it. */
static bool find_written_as(strata *s, const char *key, char entity[ST_NUMBERED_SIZE + 1])
{
    if (!st_queue_is_number(st_str_of(key)))
        return false;

    char name[ST_NUMBERED_SIZE + sizeof "key:"];
    snprintf(name, sizeof name, "key:%s", key);

    struct st_str fits;
    if (st_task_fits(s, st_str_of(name), &fits) != ST_OK || !st_queue_is_single(fits))
        return false;
    snprintf(entity, ST_NUMBERED_SIZE + 1, "#%s", fits.p);
    return true;
}

/* Two copies may each have added a different task with one key. Then the key names neither. */
static int find_by_key(strata *s, const char *key, char entity[ST_NUMBERED_SIZE + 1])
{
    enum st_code code = st_task_keyed(s, key, entity);
    if (code == ST_NOT_FOUND && find_written_as(s, key, entity))
        return STRATA_OK;
    if (code == ST_NOT_FOUND) {
        st_lib_fail(s, ST_NOT_FOUND, "no task has the key '%.90s'", key);
        st_lib_hint(s, "`strata list` lists the tasks");
        st_lib_recommend(s, "list");
        return ST_NOT_FOUND;
    }
    if (code != ST_OK)
        return st_lib_index_fault(s, code);

    char other[ST_NUMBERED_SIZE + 1];
    strcpy(other, entity);
    code = next_bearer(s, key, other);
    if (code == ST_NOT_FOUND)
        return STRATA_OK;
    if (code != ST_OK)
        return st_lib_index_fault(s, code);

    st_lib_fail(s, ST_INVALID, "the tasks %s and %s both have the key '%.90s'", entity + 1,
                other + 1, key);
    st_lib_hint(s, "nothing was done; give the number");
    return ST_INVALID;
}

int st_number_find(strata *s, const char *id, char entity[ST_NUMBERED_SIZE + 1])
{
    struct name_search n = {.count = 0};
    char text[ST_NUMBERED_SIZE + 1];
    if (id == NULL)
        id = "";
    if (st_text_starts(st_str_of(id), "key:"))
        return find_by_key(s, id + strlen("key:"), entity);

    int size = snprintf(text, sizeof text, "#%s", id[0] == '#' ? id + 1 : id);
    if (size < 2 || (size_t)size >= sizeof text || !st_task_id_parse(st_str_of(text), &n.wanted)) {
        st_lib_fail(s, ST_INVALID, "'%.90s' is not the name of a task", id);
        st_lib_hint(s, "give a number, as 143 or 143@pi, or a key, as key:PR-7");
        return ST_INVALID;
    }
    ST_AUTO(st_buf_release) struct st_buf key = {.alloc = st_alloc_libc()};
    st_task_key(&key, n.wanted); /* without its NUL, it begins all names that may be meant */
    const struct st_kv *kv = st_index_kv(s->index);
    enum st_code code = key.failed ? ST_NO_MEMORY
                                   : kv->scan(kv->ctx, (struct st_str){key.p, key.n - 1},
                                              ST_STR(""), visit_name, &n);
    if (code != ST_OK)
        return st_lib_index_fault(s, code);
    if (n.count == 0 || (n.wanted.suffix.n == 0 && !n.exact))
        return name_not_found(s, id, &n);
    if (n.count > 1) {
        st_lib_fail(s, ST_INVALID, "%.90s is ambiguous: it can be %s", id, n.all);
        st_lib_hint(s, "nothing was done; give the whole name");
        return ST_INVALID;
    }
    strcpy(entity, n.found);
    return STRATA_OK;
}

int st_task_find(strata *s, const char *id, char entity[ST_NUMBERED_SIZE + 1])
{
    struct st_task t;
    int code = st_number_find(s, id, entity);
    if (code == STRATA_OK)
        code = st_task_code(s, st_task_summary(s, entity, &t));

    /* Work that began on a folded task goes on under its own name, and keeps its result. */
    if (code == STRATA_OK && st_task_folded(&t) && !t.twin.worked)
        snprintf(entity, ST_NUMBERED_SIZE + 1, "%.*s", (int)t.twin.lead.n, t.twin.lead.p);
    if (code != STRATA_OK || !t.is_message)
        return code;
    st_lib_fail(s, ST_NOT_FOUND, "%s is a message, not a task", entity + 1);
    st_lib_hint(s, "`strata inbox` shows your messages, `strata list` the tasks");
    st_lib_recommend(s, "inbox");
    return ST_NOT_FOUND;
}

struct next_id {
    size_t prefix;
    char *entity;
};

static enum st_code visit_next(void *arg, struct st_str key, struct st_str value)
{
    const struct next_id *n = arg;
    struct st_task_id id;
    (void)value;
    if (!st_task_id_take(key, n->prefix, &id))
        return ST_DAMAGED;
    st_task_id_text(id, n->entity);
    return ST_SCAN_STOP;
}

enum st_code st_task_list_next(strata *s, void (*list)(struct st_buf *, struct st_str),
                               const char *name, char entity[ST_NUMBERED_SIZE + 1])
{
    ST_AUTO(st_buf_release) struct st_buf key = {.alloc = st_alloc_libc()};
    const struct st_kv *kv = st_index_kv(s->index);
    struct st_task_id id;
    list(&key, st_str_of(name));
    struct next_id n = {key.n, entity};
    if (st_task_id_parse(st_str_of(entity), &id)) {
        st_row_add_u64(&key, id.number);
        st_row_add_name(&key, id.suffix);
    }
    if (key.failed)
        return ST_NO_MEMORY;
    entity[0] = '\0';
    enum st_code code =
        kv->scan(kv->ctx, (struct st_str){key.p, n.prefix}, st_buf_str(&key), visit_next, &n);
    return code == ST_OK && entity[0] == '\0' ? ST_NOT_FOUND : code;
}

/* A redaction changes the stored key, but the same `add` must still find its task. */
static enum st_code find_by_redacted_key(strata *s, const char *key,
                                         char entity[ST_NUMBERED_SIZE + 1])
{
    ST_AUTO(st_redactions_release) struct st_redactions set = st_redactions_load(&s->log);
    char stored[ST_NAME_SIZE_MAX + 1];
    (void)snprintf(stored, sizeof stored, "%s", key);
    if (st_redact_bytes(&set, stored, strlen(stored)) > 0)
        return st_task_list_next(s, st_task_key_keyed, stored, entity);
    return set.failed ? ST_NO_MEMORY : ST_NOT_FOUND;
}

/* Goes from the first task of a key to the one that the key names. */
static enum st_code find_bearer(strata *s, char entity[ST_NUMBERED_SIZE + 1])
{
    struct st_task t;
    enum st_code code = st_task_summary(s, entity, &t);
    if (code != ST_OK || !t.twin.shares_key)
        return code;

    char key[ST_NAME_SIZE_MAX + 1], bearer[ST_NUMBERED_SIZE + 1] = "";
    snprintf(key, sizeof key, "%.*s", (int)t.key.n, t.key.p);
    if (st_task_folded(&t))
        snprintf(entity, ST_NUMBERED_SIZE + 1, "%.*s", (int)t.twin.lead.n, t.twin.lead.p);

    code = next_bearer(s, key, bearer);
    if (code == ST_OK)
        memcpy(entity, bearer, sizeof bearer);
    return code == ST_NOT_FOUND ? ST_OK : code;
}

enum st_code st_task_keyed(strata *s, const char *key, char entity[ST_NUMBERED_SIZE + 1])
{
    entity[0] = '\0';
    enum st_code code = st_task_list_next(s, st_task_key_keyed, key, entity);
    if (code == ST_NOT_FOUND)
        code = find_by_redacted_key(s, key, entity);
    return code == ST_OK ? find_bearer(s, entity) : code;
}
