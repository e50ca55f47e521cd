/* task_import_text.c - stores the common text of a plan, and the place of each task in it. See
 * engine/markdown/plan_text.h for the form. */
#include "api/imports/task_import.h"

#include "base/util/text_scan.h"

#include <inttypes.h>

/* Headings say where a task stands. A text of this size is none. Bytes. */
#define HEADINGS_SIZE_MAX 2000

static struct st_str file_of(const struct task_import *m)
{
    struct st_str file = st_text_cut(st_str_of(m->plan.file), STRATA_PATH_SIZE);
    return st_take_until(&file, '\n');
}

/* Lent until the next read. */
static struct st_str shown(strata *s, const char *entity, const char *attribute)
{
    struct st_attribute a;
    struct st_str value = {0};
    (void)st_task_shown(s, entity, attribute, &value, &a);
    return value;
}

/* A name such as PLAN.md serves for one plan after another, and the tasks of the earlier plan must keep
 * their text. So a text is replaced only if the import has one of its tasks. */
static bool take_known_id(struct task_import *m)
{
    for (const struct imported *t = m->tasks; t < m->tasks + m->count; t++) {
        if (!t->known)
            continue;

        struct st_plan_place place = st_plan_place_of(shown(m->s, t->entity, ST_IN_PLAN_FIELD));
        bool was_moved = t->takes_name || m->options.former_name != NULL;
        bool is_same_plan = was_moved || st_str_equal(place.file, file_of(m));
        if (place.id.n > 0 && is_same_plan) {
            memcpy(m->text_id, place.id.p, ST_PLAN_ID_SIZE);
            return true;
        }
    }
    return false;
}

/* The copy's number is random. So the id differs from those that an export brings from elsewhere. */
static void make_id(struct task_import *m)
{
    struct st_str file = file_of(m);
    const char *first = m->tasks[0].entity;
    const uint64_t sources[] = {m->s->log.identity.replica, st_checksum(first, strlen(first)),
                                file.n > 0 ? st_checksum(file.p, file.n) : 0};
    (void)snprintf(m->text_id, sizeof m->text_id, "%016" PRIx64,
                   st_checksum((const char *)sources, sizeof sources));
}

/* A redaction finds a secret only within one value. So a part ends behind a line, or else a word. */
static struct st_str take_part(struct st_str *text)
{
    struct st_str part = st_text_cut(*text, ST_PLAN_PART_SIZE_MAX);
    if (part.n == text->n)
        return st_take_front(text, part.n);

    for (const char *end = "\n "; *end != '\0'; end++)
        for (size_t size = part.n; size > 0; size--)
            if (part.p[size - 1] == *end)
                return st_take_front(text, size);
    return st_take_front(text, part.n);
}

int st_import_check_text(const struct task_import *m)
{
    int code = STRATA_OK;
    struct st_str rest = st_lib_text(m->plan.text, m->plan.text_size);
    while (code == STRATA_OK && rest.n > 0) {
        struct st_str part = take_part(&rest);
        code = part.n > 0 ? st_lib_value(m->s, "text of the plan", part)
                          : st_lib_fail(m->s, ST_INVALID, "the text of the plan is not UTF-8");
    }

    if (code == STRATA_OK && file_of(m).n > 0)
        code = st_lib_value(m->s, "file of the plan", file_of(m));
    for (size_t i = 0; code == STRATA_OK && m->plan.headings != NULL && i < m->count; i++)
        if (m->plan.headings[i] != NULL)
            code = st_lib_value(m->s, "headings",
                                st_text_cut(st_str_of(m->plan.headings[i]), HEADINGS_SIZE_MAX));
    return code;
}

int st_import_write_digest(struct task_import *m)
{
    struct st_str source = file_of(m).n > 0 ? file_of(m) : st_str_of(m->options.source);
    if (m->options.digest == NULL || source.n == 0)
        return STRATA_OK;

    const char *name = st_import_keep(m, st_str_of(st_plan_digest_name(source).text)).p;
    st_import_add_dated(m, ST_PLANS_ENTITY, name, shown(m->s, ST_PLANS_ENTITY, name),
                        st_str_of(m->options.digest));
    return STRATA_OK;
}

int st_import_write_text(struct task_import *m)
{
    if (m->plan.file == NULL || m->count == 0)
        return STRATA_OK;

    struct st_str rest = st_lib_text(m->plan.text, m->plan.text_size);
    m->has_text = rest.n > 0;
    if (!take_known_id(m))
        make_id(m);

    int code = STRATA_OK;
    bool differs = false;
    for (size_t number = 1; code == STRATA_OK; number++) {
        struct st_plan_part_name name = st_plan_part_name(st_str_of(m->text_id), number);
        struct st_str part = take_part(&rest);
        struct st_str stored = shown(m->s, ST_PLANS_ENTITY, name.text);
        if (part.n == 0 && stored.n == 0)
            break;
        if (st_str_equal(part, stored))
            continue;

        struct st_record r;
        m->ops[m->op_count++] =
            st_task_op(part.n > 0 ? ST_OP_SET : ST_OP_UNSET, ST_PLANS_ENTITY, name.text, part);
        code = st_import_write_record(m, 0, &r);
        differs = true;
    }

    /* The counts of an import are of tasks, and would say that nothing has changed. */
    if (code == STRATA_OK && differs && m->fresh < m->count && !m->options.is_silent)
        st_lib_notice(m->s, "this changes the plan's common text, which each prompt includes");
    return code;
}

int st_import_new_place(struct task_import *m, size_t item, struct st_str *place)
{
    const struct imported *t = &m->tasks[item];
    *place = ST_STR("");
    if (m->plan.file == NULL)
        return STRATA_OK;

    ST_AUTO(st_buf_release) struct st_buf value = st_buf_new();
    st_buf_printf(&value, "%s\n", m->has_text ? m->text_id : "-");
    st_buf_add_str(&value, file_of(m));
    if (m->plan.headings != NULL && m->plan.headings[item] != NULL) {
        st_buf_add_char(&value, '\n');
        st_buf_add_str(&value, st_text_cut(st_str_of(m->plan.headings[item]), HEADINGS_SIZE_MAX));
    }

    if (t->known && st_str_equal(st_buf_str(&value), shown(m->s, t->entity, ST_IN_PLAN_FIELD)))
        return STRATA_OK;

    const char *kept = value.failed ? NULL : st_arena_text(&m->texts, st_buf_str(&value));
    if (kept == NULL)
        return st_lib_fail(m->s, ST_NO_MEMORY, "out of memory");
    *place = st_str_of(kept);
    return STRATA_OK;
}
