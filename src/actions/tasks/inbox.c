/*
 * inbox.c - the actions that read messages, and mark them as read.
 *
 * A message must not be lost if its reader is killed, or if its output fails. So `inbox --ack` marks
 * a message as read only after it has reached the caller.
 */
#include "actions/dispatch/call_wire.h"

#include "actions/output/message_text.h"
#include "actions/output/task_output.h"
#include "base/os/env.h"

/* Messages that are printed and acknowledged together. After a kill, at most this many are shown
 * again. */
#define BATCH_COUNT 20
/* The shortest term of a claim is a second. So an agent that gives a sign of life this often keeps
 * its claims while it waits. */
#define SIGN_MS 500

static const struct param param_messages = {
    .name = "ids",
    .placeholder = "N",
    .type = PARAM_WORD,
    .traits = PARAM_LIST | PARAM_NAMES_OWN_MESSAGE,
};
static const struct param param_acknowledge = {
    .name = "ack",
    .option = "--ack",
    .help = "mark the messages as read, so that they are not shown again",
    .type = PARAM_FLAG,
    .traits = PARAM_WRITES,
};

/* The messages to show, the oldest first. */
struct inbox_reading {
    struct action_call *call;
    const char **ids;
    size_t count, capacity;

    size_t batch_start, batch_end;
    size_t next; /* the first message of the batch that is not shown yet */
};

/* --- finding the messages --------------------------------------------------------------------- */

static bool is_wanted(const struct action_call *call, const char *id)
{
    if (!action_given(call, &param_messages))
        return true;

    for (const char *const *named = action_list(call, &param_messages); *named != NULL; named++) {
        const char *number = (*named)[0] == '#' ? *named + 1 : *named;
        if (strcmp(number, id) == 0)
            return true;
    }
    return false;
}

static int collect_message(void *arg, const strata_message *message)
{
    struct inbox_reading *inbox = arg;
    struct action_call *call = inbox->call;
    if (!is_wanted(call, message->id))
        return 0;

    if (inbox->count == inbox->capacity) {
        inbox->capacity = 2 * inbox->capacity + BATCH_COUNT;
        const char **larger = action_memory(call, inbox->capacity * sizeof *larger);
        for (size_t i = 0; i < inbox->count; i++)
            larger[i] = inbox->ids[i];
        inbox->ids = larger;
    }
    inbox->ids[inbox->count++] = action_format(call, "%s", message->id);
    return 0;
}

/* Returns when there is a message, or when `wait_ms` have passed. */
static int collect_messages(struct inbox_reading *inbox, uint64_t wait_ms)
{
    struct action_call *call = inbox->call;
    size_t limit = action_given(call, &param_messages) ? 0 : action_limit(call);
    uint64_t start_ms = st_clock_ms(ST_CLOCK_BOOT);

    for (;;) {
        uint64_t cursor;
        int code = strata_events_end(call->s, &cursor);
        if (code == STRATA_OK)
            code = strata_message_each(call->s, call->caller.agent, limit, collect_message, inbox);
        if (code != STRATA_OK)
            return code;

        uint64_t waited_ms = st_clock_ms(ST_CLOCK_BOOT) - start_ms;
        if (inbox->count > 0 || waited_ms >= wait_ms)
            return STRATA_OK;

        uint64_t left_ms = wait_ms - waited_ms;
        strata_agent_sign(call->s, "inbox");
        code = strata_events_wait(call->s, cursor, left_ms < SIGN_MS ? (uint32_t)left_ms : SIGN_MS);
        if (code != STRATA_OK)
            return code;
    }
}

static int find_messages(struct inbox_reading *inbox)
{
    struct action_call *call = inbox->call;
    const char *agent = call->caller.agent;
    uint64_t wait_ms = action_number(call, &param_wait, 0);
    int code = collect_messages(inbox, action_sleep_ms(call, wait_ms, AWAITS_MESSAGE, NULL));
    if (code != STRATA_OK)
        return code;

    if (inbox->count == 0 && wait_ms > 0)
        return action_refuse(call, STRATA_TIMEOUT, NULL, "timed out: no message for %s", agent);

    size_t named_count = action_value(call, &param_messages)->count;
    if (inbox->count < named_count) {
        action_refuse(call, STRATA_NOT_FOUND,
                      "nothing was acknowledged; `strata inbox` shows what waits",
                      "of the given messages, %zu of %zu are in the inbox of %s", inbox->count,
                      named_count, agent);
        return action_recommend(call, "inbox");
    }
    return STRATA_OK;
}

/* --- showing them ----------------------------------------------------------------------------- */

/* Another process may have acknowledged a message of the batch meanwhile. That one is skipped. */
static int show_message(void *arg, const strata_message *message)
{
    struct inbox_reading *inbox = arg;
    struct action_call *call = inbox->call;

    size_t place = inbox->next;
    while (place < inbox->batch_end && strcmp(inbox->ids[place], message->id) != 0)
        place++;
    if (place == inbox->batch_end)
        return 0;
    inbox->next = place + 1;

    if (call->out != NULL)
        out_put_message(call->out, message);
    else if (action_list_append(call, out_json_message(message)) != 0)
        return STRATA_NO_MEMORY;

    bool batch_is_shown = inbox->next == inbox->batch_end;
    return batch_is_shown ? 1 : 0;
}

static int acknowledge_batch(struct action_call *call);

static int show_next_batch(struct inbox_reading *inbox)
{
    struct action_call *call = inbox->call;
    bool acknowledges = action_given(call, &param_acknowledge);
    /* JSON is of use only as a whole. So only text comes in several batches. */
    bool in_batches = acknowledges && call->out != NULL;

    inbox->batch_start = inbox->batch_end;
    inbox->next = inbox->batch_start;
    inbox->batch_end = inbox->count;
    if (in_batches && inbox->count - inbox->batch_start > BATCH_COUNT)
        inbox->batch_end = inbox->batch_start + BATCH_COUNT;

    if (acknowledges)
        call->after_delivery = acknowledge_batch;
    return strata_message_each(call->s, call->caller.agent, 0, show_message, inbox);
}

static int acknowledge_batch(struct action_call *call)
{
    struct inbox_reading *inbox = call->shown;
    size_t count = inbox->batch_end - inbox->batch_start;
    if (count > STRATA_INBOX_MAX)
        count = STRATA_INBOX_MAX;

    int code = call_wire_acknowledge(call, inbox->ids + inbox->batch_start, count);
    if (code != STRATA_OK)
        return code;

    call->wrote = true;
    return inbox->batch_end < inbox->count ? show_next_batch(inbox) : STRATA_OK;
}

static int read_inbox(struct action_call *call)
{
    /* Only a known agent can get messages, and a heartbeat makes this one known. */
    if (!strata_is_read_only(call->s))
        (void)strata_beat(call->s, NULL);

    struct inbox_reading *inbox = action_memory(call, sizeof *inbox);
    inbox->call = call;
    call->shown = inbox;
    int code = find_messages(inbox);
    if (code != STRATA_OK)
        return code;

    if (inbox->count > 0)
        code = show_next_batch(inbox);
    else
        action_note(call, "no messages for %s", call->caller.agent);
    return action_listed(call, code, NULL, NULL);
}

/* --- acknowledge ------------------------------------------------------------------------------ */

/* A tool's answer may never reach its model. So with MCP, the agent names what it has read. */
static int acknowledge(struct action_call *call)
{
    size_t count = action_value(call, &param_messages)->count;
    int code = strata_message_ack(call->s, action_list(call, &param_messages), count);
    if (code != STRATA_OK)
        return code;
    return action_pack(call, "{s:I}", "count", (json_int_t)count);
}

const struct action inbox_actions[] = {
    {
        .name = "inbox",
        .params = {&param_messages, &param_limit, &param_acknowledge, &param_wait},
        .arguments = "[N ...]",
        .offered = TO_CLI | TO_MCP | TO_HTTP,
        .who = WHO_NAMED_AGENT,
        .reads = true,
        .run = read_inbox,
        .summary = "read your messages",
        .details = "--ack acknowledges the messages that are shown. If you give numbers, only "
                   "those messages are shown.",
        .examples = {{"strata inbox --agent ann --ack", "read and acknowledge"},
                     {"strata inbox --wait 60s", "wait for a message; exit 5 if none arrives"}},
    },
    {
        .name = "acknowledge",
        .params = {&param_messages},
        .offered = TO_MCP | TO_HTTP,
        .who = WHO_NAMED_AGENT,
        .run = acknowledge,
        .summary = "mark messages as read",
    },
    {0},
};
