/*
 * headless_result.c - see headless_result.h.
 *
 * A model may quote a message about a limit. So a limit counts only in a member that the client
 * fills in itself, and only if the run then fails. docs/run-clients.md lists those members.
 */
#include "clients/headless_result.h"

#include "clients/client.h"
#include "output/text.h"
#include "store/system/alloc.h"

bool headless_is_too_many_requests(const json_t *object, const char *key)
{
    return json_integer_value(json_object_get(object, key)) == HTTP_TOO_MANY_REQUESTS;
}

void headless_result_extend_answer(struct headless_result *r, const json_t *text)
{
    /* One byte more than a result holds, so that the library says that it has cut it. */
    size_t room = r->answer_size_max + 1 - r->answer.n;
    size_t size = json_string_length(text);
    st_buf_add(&r->answer, json_string_value(text), size < room ? size : room);
    r->has_answer = true;
}

void headless_result_set_answer(struct headless_result *r, const json_t *text)
{
    st_buf_reset(&r->answer);
    headless_result_extend_answer(r, text);
}

void headless_result_fail(struct headless_result *r, const char *why, bool limited)
{
    r->has_answer = true;
    r->failed = true;
    r->limited = limited;
    (void)out_clean(why, r->error, sizeof r->error);
}

void headless_result_succeed(struct headless_result *r)
{
    r->has_answer = true;
    r->failed = false;
    r->limited = false;
    r->error[0] = '\0';
}

static bool matches(const struct headless_event *known, const json_t *event)
{
    if (!json_event_has(event, "type", known->type))
        return false;

    for (size_t i = 0; i < HEADLESS_MEMBERS_MAX && known->members[i] != NULL; i++)
        if (json_object_get(event, known->members[i]) == NULL)
            return false;
    return true;
}

/* A client may print the events of another one. So only the first row that knows an event reads it. */
static void read_event(void *arg, json_t *event)
{
    for (size_t i = 0; clients[i] != NULL; i++) {
        const struct headless_event *known = clients[i]->events;
        for (; known != NULL && known->type != NULL; known++) {
            if (matches(known, event)) {
                known->read(arg, event);
                return;
            }
        }
    }
}

void headless_result_begin(struct headless_result *r)
{
    *r = (struct headless_result){.answer = {.alloc = st_alloc_libc()},
                                  .answer_size_max = STRATA_VALUE_SIZE_MAX};
    json_events_begin(&r->events);
}

void headless_result_add(struct headless_result *r, struct st_str bytes, uint64_t now_ms)
{
    r->now_ms = now_ms;
    json_events_add(&r->events, bytes, read_event, r);
}

void headless_result_end(struct headless_result *r, int exit_status)
{
    json_events_end(&r->events, read_event, r);

    if (r->failed && r->limit_exit_status != 0 && exit_status == r->limit_exit_status)
        r->limited = true;

    bool is_plausible =
        r->limit_ends_ms > r->now_ms && r->limit_ends_ms - r->now_ms <= HEADLESS_LIMIT_MS_MAX;
    if (!r->limited || !is_plausible)
        r->limit_ends_ms = 0;
}

void headless_result_release(struct headless_result *r)
{
    st_buf_release(&r->answer);
}
