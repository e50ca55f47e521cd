/*
 * landing_bypass.c - the case of a task whose agent has moved the target by itself.
 *
 * It is the attribute "bypass TASK" of ST_LANDING_ENTITY, which no agent can write as a fact. Its value is
 *
 *     AGENT CHECK COMMIT TARGET
 *     HASH SUBJECT                  for each commit, the newest first
 *                                   an empty line
 *     OUTPUT
 */
#include "api/internal/landing_exceptions.h"
#include "api/landing/landing_state.h"

#include "base/git/git.h"

#include <stdio.h>

#define BYPASS         "bypass"
#define ATTRIBUTE_SIZE (sizeof BYPASS + ST_NUMBERED_SIZE + 1)

/* Both leave room for the output in one value. Bytes. */
#define COMMITS_SIZE_MAX (ST_VALUE_SIZE_MAX / 2)
#define LINE_SIZE_MAX    300

static const char *const check_words[] = {
    [ST_BYPASS_UNCHECKED] = "unknown",
    [ST_BYPASS_PASSES] = "passes",
    [ST_BYPASS_FAILS] = "fails",
    [ST_BYPASS_NO_CHECK] = "none",
};
#define CHECK_COUNT ((int)(sizeof check_words / sizeof *check_words))

static int name_attribute(strata *s, const char *id, char attribute[ATTRIBUTE_SIZE])
{
    struct st_task_now now;
    int code = st_task_now(s, id, &now);
    if (code == STRATA_OK)
        snprintf(attribute, ATTRIBUTE_SIZE, BYPASS " %.*s", (int)ST_NUMBERED_SIZE, now.entity + 1);
    return code;
}

/* --- writing ---------------------------------------------------------------------------------- */

static bool has_commit(struct st_str lines, struct st_str hash)
{
    while (lines.n > 0) {
        struct st_str line = st_take_until(&lines, '\n');
        if (st_str_equal(st_take_until(&line, ' '), hash))
            return true;
    }
    return false;
}

/* The lines end with an empty one. */
static int add_commits(strata *s, struct st_str lines, struct st_buf *commits)
{
    int code = STRATA_OK;
    while (code == STRATA_OK && commits->n < COMMITS_SIZE_MAX) {
        struct st_str line = st_take_until(&lines, '\n');
        struct st_str subject = line;
        if (line.n == 0)
            break;
        if (has_commit(st_buf_str(commits), st_take_until(&subject, ' ')))
            continue;

        ST_AUTO(st_buf_release) struct st_buf fitted = st_buf_new();
        line.n = line.n < LINE_SIZE_MAX ? line.n : LINE_SIZE_MAX;
        code = st_lib_fit(s, "commit", line, COMMITS_SIZE_MAX / 2, &fitted);
        st_buf_add_line(commits, st_buf_str(&fitted));
    }
    return code;
}

static int read_value(strata *s, const char *attribute, struct st_buf *out)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct st_attribute a;
    struct st_str value = {0};
    enum st_code got = st_task_shown(s, ST_LANDING_ENTITY, attribute, &value, &a);
    st_buf_add_str(out, value);
    return st_lib_end_with(s, got);
}

static int make_value(strata *s, const struct st_landing_bypass *bypass, struct st_str earlier,
                      struct st_buf *value)
{
    ST_AUTO(st_buf_release) struct st_buf commits = st_buf_new();
    (void)st_take_until(&earlier, '\n');
    int code = add_commits(s, st_str_of(bypass->commits), &commits);
    if (code == STRATA_OK)
        code = add_commits(s, earlier, &commits);
    if (code != STRATA_OK)
        return code;

    st_buf_printf(value, "%s %s %s %.*s\n", bypass->agent, check_words[bypass->check],
                  bypass->commit, ST_NAME_SIZE_MAX, bypass->target);
    st_buf_add_line(value, st_buf_str(&commits));
    if (commits.failed || value->failed)
        return st_lib_no_memory(s);
    return st_lib_fit(s, "output", st_str_of(bypass->output), ST_VALUE_SIZE_MAX - value->n, value);
}

static bool is_complete(const struct st_landing_bypass *bypass)
{
    bool has_texts = bypass->commit != NULL && bypass->commits != NULL && bypass->target != NULL;
    return has_texts && st_object_id_valid(bypass->commit) &&
           strchr(bypass->target, '\n') == NULL &&
           st_agent_check(st_str_of(bypass->agent)) == ST_OK && bypass->check >= 0 &&
           bypass->check < CHECK_COUNT;
}

int st_landing_bypass_open(strata *s, const struct st_landing_bypass *bypass)
{
    ST_ENTER(s);
    if (!is_complete(bypass))
        return st_lib_fail(s, ST_USAGE,
                           "a bypass needs an agent, a target branch, commits and a check");

    char attribute[ATTRIBUTE_SIZE];
    ST_AUTO(st_buf_release) struct st_buf earlier = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf value = st_buf_new();
    int code = name_attribute(s, bypass->task, attribute);
    if (code == STRATA_OK)
        code = read_value(s, attribute, &earlier);
    if (code == STRATA_OK)
        code = make_value(s, bypass, st_buf_str(&earlier), &value);
    return code == STRATA_OK ? st_landing_case_write(s, attribute, st_buf_str(&value)) : code;
}

int st_landing_bypass_close(strata *s, const char *id, bool *was_open)
{
    ST_ENTER(s);
    char attribute[ATTRIBUTE_SIZE];
    ST_AUTO(st_buf_release) struct st_buf value = st_buf_new();
    int code = name_attribute(s, id, attribute);
    if (code == STRATA_OK)
        code = read_value(s, attribute, &value);

    *was_open = code == STRATA_OK && value.n > 0;
    return *was_open ? st_landing_case_write(s, attribute, st_str_of(NULL)) : code;
}

/* --- reading ---------------------------------------------------------------------------------- */

struct bypass_listing {
    strata *s;
    int (*visit)(void *arg, const struct st_landing_bypass *bypass);
    void *arg;
    int result;
};

static int check_named(struct st_str word)
{
    for (int i = 0; i < CHECK_COUNT; i++)
        if (st_str_equal(word, st_str_of(check_words[i])))
            return i;
    return ST_BYPASS_UNCHECKED;
}

static struct st_str take_commits(struct st_str *text)
{
    struct st_str commits = {text->p, 0};
    for (struct st_str line = st_take_until(text, '\n'); line.n > 0;
         line = st_take_until(text, '\n'))
        commits.n = (size_t)(line.p + line.n - commits.p);
    return commits;
}

static enum st_code visit_bypass(void *arg, const struct st_attribute *a)
{
    struct bypass_listing *l = arg;
    struct st_str task = a->attribute;
    bool is_bypass = st_take_text(&task, BYPASS " ");
    if (!is_bypass || a->shown >= a->count || a->items[a->shown].kind != ST_ITEM_VALUE)
        return ST_OK;

    struct st_arena *arena = &l->s->arena;
    struct st_str text = a->items[a->shown].value;
    struct st_str head = st_take_until(&text, '\n');
    struct st_landing_bypass b = {.since_ms = a->items[a->shown].time.ms};
    b.task = st_arena_text(arena, task);
    b.agent = st_arena_text(arena, st_take_until(&head, ' '));
    b.check = check_named(st_take_until(&head, ' '));
    b.commit = st_arena_text(arena, st_take_until(&head, ' '));
    b.target = st_arena_text(arena, head);
    b.commits = st_arena_text(arena, take_commits(&text));
    b.output = st_arena_text(arena, text);
    if (b.task == NULL || b.agent == NULL || b.commit == NULL || b.target == NULL ||
        b.commits == NULL || b.output == NULL)
        return ST_NO_MEMORY;

    l->result = l->visit(l->arg, &b);
    return l->result != 0 ? ST_SCAN_STOP : ST_OK;
}

int st_landing_bypass_each(strata *s,
                           int (*visit)(void *arg, const struct st_landing_bypass *bypass),
                           void *arg)
{
    ST_ENTER(s);
    struct bypass_listing l = {.s = s, .visit = visit, .arg = arg};
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    enum st_code got = st_attribute_each(st_index_kv(s->index), ST_STR(ST_LANDING_ENTITY),
                                         ST_STR(""), ST_STR(""), &s->read, visit_bypass, &l);
    return st_lib_end_visit(s, got, l.result);
}
