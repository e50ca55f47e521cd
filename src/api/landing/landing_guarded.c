/*
 * landing_guarded.c - the case of work that touches guarded files, and a person's answer.
 *
 * Both are attributes of ST_LANDING_ENTITY, which nobody can write as a fact:
 *
 *     "awaits TASK"    TOKEN RULE CONTENT \n FILES \n DIFF      RULE is a checksum of the guards
 *     "allowed TASK"   CONTENT PERSON
 *
 * The case only spares landers a second look. What lets the work land is the yes for its content.
 */
#include "api/internal/landing_exceptions.h"
#include "api/internal/merge_queue.h"
#include "api/landing/landing_state.h"

#include "base/git/git.h"

#include <inttypes.h>
#include <stdio.h>

#define AWAITS  "awaits "
#define ALLOWED "allowed "

/* Bytes. A person reads the diff in a case, and each copy keeps it. */
#define FILES_SIZE_MAX 1000
#define DIFF_SIZE_MAX  20000

struct guarded_names {
    char task[STRATA_TASK_SIZE];
    char awaits[STRATA_TASK_SIZE + sizeof AWAITS], allowed[STRATA_TASK_SIZE + sizeof ALLOWED];
};

static int find_names(strata *s, const char *id, struct guarded_names *names)
{
    struct st_task_now now;
    int code = st_task_now(s, id, &now);
    if (code != STRATA_OK)
        return code;

    int size_max = STRATA_TASK_SIZE - 1;
    snprintf(names->task, sizeof names->task, "%.*s", size_max, now.entity + 1);
    snprintf(names->awaits, sizeof names->awaits, AWAITS "%.*s", size_max, now.entity + 1);
    snprintf(names->allowed, sizeof names->allowed, ALLOWED "%.*s", size_max, now.entity + 1);
    return STRATA_OK;
}

/* *mark is 0 if this machine lacks a part of the rule. */
static int read_rule_mark(strata *s, const char *task, uint64_t *mark)
{
    strata_landing_settings settings = {.size = sizeof settings};
    int code = strata_landing_settings_get(s, task, &settings);
    *mark = 0;
    if (code != STRATA_OK || !settings.rule.known)
        return code;

    const uint64_t sums[] = {st_checksum(settings.rule.target, strlen(settings.rule.target)),
                             st_checksum(settings.guard, strlen(settings.guard)),
                             st_checksum(settings.guard_existing, strlen(settings.guard_existing))};
    *mark = (st_checksum(sums, sizeof sums) >> 12) + 1;
    return STRATA_OK;
}

/* Within a read. The value is lent until the next attribute is read. */
static enum st_code read_value(strata *s, const char *attribute, struct st_str *value,
                               uint64_t *since_ms)
{
    struct st_attribute a;
    *value = (struct st_str){0};
    enum st_code code = st_task_shown(s, ST_LANDING_ENTITY, attribute, value, &a);
    *since_ms = value->n > 0 ? a.items[a.shown].time.ms : 0;
    return code;
}

static enum st_code read_yes(strata *s, const struct guarded_names *names, const char *content,
                             bool *is_allowed)
{
    struct st_str value;
    uint64_t since_ms;
    enum st_code code = read_value(s, names->allowed, &value, &since_ms);
    *is_allowed = value.n > 0 && st_str_equal(st_take_until(&value, ' '), st_str_of(content));
    return code;
}

int st_landing_guarded_is_allowed(strata *s, const char *id, const char *content, bool *out)
{
    ST_ENTER(s);
    struct guarded_names names;
    *out = false;
    int code = find_names(s, id, &names);
    if (code == STRATA_OK)
        code = st_lib_begin(s);
    return code == STRATA_OK ? st_lib_end_with(s, read_yes(s, &names, content, out)) : code;
}

int st_landing_guarded_open(strata *s, const struct st_landing_guarded *work)
{
    ST_ENTER(s);
    bool is_complete = work->content != NULL && st_object_id_valid(work->content) &&
                       work->files != NULL && strchr(work->files, '\n') == NULL;
    if (!is_complete)
        return st_lib_fail(s, ST_USAGE, "guarded work needs a hash, and its files on one line");

    struct guarded_names names;
    uint64_t mark = 0;
    int code = find_names(s, work->task, &names);
    if (code == STRATA_OK)
        code = st_landing_verify(s, names.task, work->token);
    if (code == STRATA_OK)
        code = read_rule_mark(s, names.task, &mark);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_buf_release) struct st_buf value = st_buf_new();
    st_buf_printf(&value, "%" PRIu64 " %" PRIu64 " %s\n", work->token, mark, work->content);
    code = st_lib_fit(s, "files", st_str_of(work->files), FILES_SIZE_MAX, &value);
    st_buf_add_char(&value, '\n');
    if (code == STRATA_OK)
        code = st_lib_fit(s, "diff", st_str_of(work->diff), DIFF_SIZE_MAX, &value);
    if (st_str_of(work->diff).n > DIFF_SIZE_MAX)
        st_buf_add_text(&value, "\n[the rest of the diff is left out]");
    return code == STRATA_OK ? st_landing_case_write(s, names.awaits, st_buf_str(&value)) : code;
}

/* --- reading ---------------------------------------------------------------------------------- */

/* Within a read. out->token is that of the task now. */
static enum st_code read_case(strata *s, const struct guarded_names *names, uint64_t mark,
                              struct st_landing_guarded *out, bool *is_open)
{
    struct st_str text;
    enum st_code code = read_value(s, names->awaits, &text, &out->since_ms);
    struct st_str head = st_take_until(&text, '\n');
    bool is_of_this_work = st_landing_take_number(&head) == out->token;
    bool is_of_this_rule = st_landing_take_number(&head) == mark || mark == 0;
    if (code != ST_OK || !is_of_this_work || !is_of_this_rule)
        return code;

    out->task = st_arena_text(&s->arena, st_str_of(names->task));
    out->content = st_arena_text(&s->arena, head);
    out->files = st_arena_text(&s->arena, st_take_until(&text, '\n'));
    out->diff = st_arena_text(&s->arena, text);
    if (out->task == NULL || out->content == NULL || out->files == NULL || out->diff == NULL)
        return ST_NO_MEMORY;

    bool is_allowed;
    code = read_yes(s, names, out->content, &is_allowed);
    *is_open = !is_allowed;
    return code;
}

static int refuse_without_case(strata *s, enum st_code code, const char *id)
{
    st_lib_fail(s, code, "%.100s is not waiting for approval of guarded files", id);
    return st_lib_hint(s, "`strata pending` shows what waits for an operator");
}

/* STRATA_NOT_FOUND: the task has no such case. A new hand-in or a change of the guards also ends one. */
static int get_case(strata *s, const char *id, struct st_landing_guarded *out)
{
    struct guarded_names names;
    strata_landing landing;
    uint64_t mark = 0;
    int code = find_names(s, id, &names);
    if (code == STRATA_OK)
        code = strata_landing_get(s, names.task, &landing);
    if (code == STRATA_CONFLICT)
        return refuse_without_case(s, ST_NOT_FOUND, names.task);
    if (code == STRATA_OK)
        code = read_rule_mark(s, names.task, &mark);
    if (code == STRATA_OK)
        code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    bool is_open = false;
    *out = (struct st_landing_guarded){.token = landing.token};
    code = st_lib_end_with(s, read_case(s, &names, mark, out, &is_open));
    return code != STRATA_OK || is_open ? code : refuse_without_case(s, ST_NOT_FOUND, names.task);
}

int st_landing_guarded_each(strata *s,
                            int (*visit)(void *arg, const struct st_landing_guarded *work),
                            void *arg)
{
    ST_ENTER(s);
    ST_AUTO(st_buf_release) struct st_buf tasks = st_buf_new();
    int code = st_landing_case_tasks(s, AWAITS, NULL, &tasks);

    for (struct st_str rest = st_buf_str(&tasks); code == STRATA_OK && rest.n > 0;) {
        struct st_landing_guarded work;
        code = get_case(s, st_take_until(&rest, '\0').p, &work);
        if (code == STRATA_NOT_FOUND)
            code = STRATA_OK;
        else if (code == STRATA_OK)
            code = visit(arg, &work);
    }
    return code > STRATA_OK ? STRATA_OK : code;
}

/* --- the answer ------------------------------------------------------------------------------- */

int st_landing_guarded_answer(strata *s, const char *id, bool allows, const char *person,
                              const char *text)
{
    ST_ENTER(s);
    bool has_text = !st_task_blank(text);
    if (person == NULL || (!allows && !has_text))
        return st_lib_fail(s, ST_USAGE,
                           "an answer needs an operator's name, and a refusal needs a reason");

    struct guarded_names names;
    struct st_landing_guarded work = {0};
    int code = find_names(s, id, &names);
    if (code != STRATA_OK)
        return code;
    code = get_case(s, names.task, &work);
    if (code != STRATA_OK)
        return code == STRATA_NOT_FOUND ? refuse_without_case(s, ST_CONFLICT, names.task) : code;

    ST_AUTO(st_buf_release) struct st_buf answer = st_buf_new();
    if (allows)
        st_buf_printf(&answer, "%s %.100s", work.content, person);
    else
        st_buf_printf(&answer, "%.100s has rejected its change to guarded files: %s\n%s", person,
                      work.files, text);
    if (answer.failed)
        return st_lib_no_memory(s);

    if (has_text)
        code = strata_task_comment(s, names.task, text);
    if (code == STRATA_OK && allows)
        code = st_landing_case_write(s, names.allowed, st_str_of(answer.p));
    else if (code == STRATA_OK)
        code = st_landing_send_back(s, names.task, work.token, false, answer.p);
    return code == STRATA_OK ? st_landing_case_write(s, names.awaits, st_str_of(NULL)) : code;
}
