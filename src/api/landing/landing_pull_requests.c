/*
 * landing_pull_requests.c - what a workspace knows of the pull request of a task.
 *
 * It is the attribute "request TASK" of ST_LANDING_ENTITY, which nobody can write as a fact. Its value
 * has these words, with "-" for a missing one:
 *
 *     STATE TOKEN RETIRED ANSWERED TARGET BRANCH ADDRESS WORK BASE OWN COMMIT
 *
 * Each of its notes is the attribute "KIND TASK"; see pull_request_notes.h.
 */
#include "api/internal/merge_queue.h"
#include "api/internal/pull_requests.h"
#include "api/landing/landing_state.h"

#include "api/internal/pull_request_notes.h"
#include "base/git/git.h"

#include <inttypes.h>
#include <stdio.h>

#define REQUEST        "request "
#define ATTRIBUTE_SIZE (sizeof REQUEST + STRATA_TASK_SIZE)

static const char *const state_words[] = {
    [ST_PULL_REQUEST_NONE] = "none",
    [ST_PULL_REQUEST_QUEUED] = "queued",
    [ST_PULL_REQUEST_PUSHED] = "pushed",
    [ST_PULL_REQUEST_WAITING] = "waiting",
    [ST_PULL_REQUEST_CHANGES] = "changes",
    [ST_PULL_REQUEST_CLOSED] = "closed",
    [ST_PULL_REQUEST_UNCONFIRMED] = "unconfirmed",
    [ST_PULL_REQUEST_MERGED] = "merged",
};
#define STATE_COUNT ((int)(sizeof state_words / sizeof *state_words))

const char *st_landing_request_word(int state)
{
    return state >= 0 && state < STATE_COUNT ? state_words[state] : "";
}

static bool is_word(struct st_str text)
{
    for (size_t i = 0; i < text.n; i++)
        if ((unsigned char)text.p[i] <= ' ' || text.p[i] == '\x7f')
            return false;
    return true;
}

/* --- reading ---------------------------------------------------------------------------------- */

static int take_state(struct st_str *text)
{
    struct st_str word = st_take_until(text, ' ');
    for (int state = 0; state < STATE_COUNT; state++)
        if (st_str_equal(word, st_str_of(state_words[state])))
            return state;
    return ST_PULL_REQUEST_NONE;
}

/* `out` is zeroed. */
static void take_word(struct st_str *text, char *out, size_t size)
{
    struct st_str word = st_take_until(text, ' ');
    if (word.n > 0 && word.n < size && is_word(word) && !st_str_equal(word, ST_STR("-")))
        memcpy(out, word.p, word.n);
}

/* Any copy may have written it, and it becomes an argument of git. */
static void take_commit(struct st_str *text, char out[ST_OBJECT_ID_SIZE])
{
    take_word(text, out, ST_OBJECT_ID_SIZE);
    if (!st_object_id_valid(out))
        out[0] = '\0';
}

/* Within a read. */
static enum st_code read_request(strata *s, const char *entity, struct st_landing_request *out,
                                 bool *has_via)
{
    *out = (struct st_landing_request){0};
    snprintf(out->task, sizeof out->task, "%.*s", STRATA_TASK_SIZE - 1, entity + 1);

    char attribute[ATTRIBUTE_SIZE];
    snprintf(attribute, sizeof attribute, REQUEST "%s", out->task);

    struct st_attribute a;
    struct st_str text = {0};
    enum st_code code = st_task_shown(s, ST_LANDING_ENTITY, attribute, &text, &a);
    if (code != ST_OK || text.n == 0)
        return code;

    out->since_ms = a.items[a.shown].time.ms;
    out->state = take_state(&text);
    out->token = st_landing_take_number(&text);
    out->retired = st_landing_take_number(&text);
    out->is_answered = st_landing_take_number(&text) != 0;
    take_word(&text, out->target, sizeof out->target);
    take_word(&text, out->branch, sizeof out->branch);
    take_word(&text, out->address, sizeof out->address);
    take_commit(&text, out->work);
    take_commit(&text, out->base);
    take_commit(&text, out->own);
    take_commit(&text, out->commit);

    struct st_landing_rule rule;
    code = st_landing_rule_read(s, entity, &rule);
    *has_via = rule.lands && strcmp(rule.parts[ST_LAND_VIA].value, "yes") == 0;
    return code;
}

int st_landing_request_get(strata *s, const char *id, struct st_landing_request *out)
{
    ST_ENTER(s);
    char entity[ST_NUMBERED_SIZE + 1];
    bool has_via = false;
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    code = st_task_find(s, id, entity);
    if (code == STRATA_OK)
        code = st_task_code(s, read_request(s, entity, out, &has_via));
    st_lib_end(s);
    if (code != STRATA_OK || !has_via)
        return code;

    strata_landing landing;
    code = strata_landing_get(s, out->task, &landing);
    out->is_current = code == STRATA_OK && landing.token == out->token;
    return code == STRATA_CONFLICT ? STRATA_OK : code;
}

static bool is_unfinished(struct st_str value)
{
    int state = take_state(&value);
    return state != ST_PULL_REQUEST_NONE && state != ST_PULL_REQUEST_MERGED;
}

int st_landing_request_each(strata *s,
                            int (*visit)(void *arg, const struct st_landing_request *request),
                            void *arg)
{
    ST_ENTER(s);
    ST_AUTO(st_buf_release) struct st_buf tasks = st_buf_new();
    int code = st_landing_case_tasks(s, REQUEST, is_unfinished, &tasks);

    for (struct st_str rest = st_buf_str(&tasks); code == STRATA_OK && rest.n > 0;) {
        struct st_landing_request request;
        code = st_landing_request_get(s, st_take_until(&rest, '\0').p, &request);
        if (code == STRATA_NOT_FOUND)
            code = STRATA_OK;
        else if (code == STRATA_OK)
            code = visit(arg, &request);
    }
    return code > STRATA_OK ? STRATA_OK : code;
}

/* --- writing ---------------------------------------------------------------------------------- */

int st_landing_request_set(strata *s, const struct st_landing_request *r)
{
    ST_ENTER(s);
    if (r->state < 0 || r->state >= STATE_COUNT)
        return st_lib_fail(s, ST_USAGE, "no pull request has the state %d", r->state);

    ST_AUTO(st_buf_release) struct st_buf value = st_buf_new();
    st_buf_printf(&value, "%s %" PRIu64 " %" PRIu64 " %d", state_words[r->state], r->token,
                  r->retired, r->is_answered);

    const char *const words[] = {r->target, r->branch, r->address, r->work,
                                 r->base,   r->own,    r->commit};
    for (size_t i = 0; i < sizeof words / sizeof *words; i++) {
        if (!is_word(st_str_of(words[i])))
            return st_lib_fail(s, ST_INVALID,
                               "the fields of a pull request must not contain spaces");
        st_buf_printf(&value, " %s", words[i][0] != '\0' ? words[i] : "-");
    }
    if (value.failed)
        return st_lib_no_memory(s);

    char attribute[ATTRIBUTE_SIZE];
    snprintf(attribute, sizeof attribute, REQUEST "%s", r->task);
    int code = st_landing_verify(s, r->task, r->token);
    return code == STRATA_OK ? st_landing_case_write(s, attribute, st_buf_str(&value)) : code;
}

int st_landing_request_renew(strata *s, const char *id)
{
    ST_ENTER(s);
    struct st_landing_request request;
    int code = st_landing_request_get(s, id, &request);
    if (code != STRATA_OK)
        return code;

    bool is_case =
        request.state == ST_PULL_REQUEST_CLOSED || request.state == ST_PULL_REQUEST_UNCONFIRMED;
    if (!is_case || !request.is_current)
        return st_lib_fail(s, ST_CONFLICT, "the pull request of %s is not waiting for an answer",
                           request.task);

    request.state = ST_PULL_REQUEST_NONE;
    request.retired++;
    return st_landing_request_set(s, &request);
}

/* --- notes ------------------------------------------------------------------------------------ */

int st_request_note_get(strata *s, const char *kind, const char *task, struct st_buf *out)
{
    ST_ENTER(s);
    char attribute[ST_NAME_SIZE_MAX];
    snprintf(attribute, sizeof attribute, "%s %s", kind, task);
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    struct st_attribute a;
    struct st_str text = {0};
    enum st_code got = st_task_shown(s, ST_LANDING_ENTITY, attribute, &text, &a);
    st_buf_reset(out);
    st_buf_add_str(out, text);
    (void)st_buf_allocate(out);
    return st_lib_end_with(s, out->failed ? ST_NO_MEMORY : got);
}

int st_request_note_set(strata *s, const char *kind, const char *task, const char *text)
{
    ST_ENTER(s);
    char attribute[ST_NAME_SIZE_MAX];
    snprintf(attribute, sizeof attribute, "%s %s", kind, task);
    return st_landing_case_write(s, attribute, st_str_of(text));
}

int st_request_open_notice(strata *s, const struct st_landing_request *request, struct st_buf *out)
{
    ST_ENTER(s);
    st_buf_reset(out);
    if (!request->is_current || request->state != ST_PULL_REQUEST_WAITING)
        return STRATA_OK;

    ST_AUTO(st_buf_release) struct st_buf dismissed = st_buf_new();
    int code = st_request_note_get(s, ST_REQUEST_DISMISSED, request->task, &dismissed);
    if (code == STRATA_OK)
        code = st_request_note_get(s, ST_REQUEST_NOTICE, request->task, out);
    if (st_str_equal(st_buf_str(out), st_buf_str(&dismissed)))
        st_buf_reset(out);
    return code;
}
