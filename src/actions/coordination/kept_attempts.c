/*
 * kept_attempts.c - the list of a task's attempts, and the transcript of one of them.
 *
 * A transcript has whatever its agent has read on this machine. So neither is offered to a secret.
 */
#include "actions/coordination/kept_attempts.h"

#include "actions/output/attempt_files.h"

#include <inttypes.h>

const struct param param_attempt = {
    .name = "attempt",
    .option = "--attempt",
    .placeholder = "K",
    .help = "show the transcript of this attempt; --attempts lists them",
    .type = PARAM_NUMBER,
    .min = 1,
    .max = UINT32_MAX,
};

const struct param param_attempt_list = {
    .name = "attempts",
    .option = "--attempts",
    .help = "list the task's attempts; without a task, what each agent does now",
    .type = PARAM_FLAG,
};

const struct param param_attempt_raw = {
    .name = "raw",
    .option = "--raw",
    .help = "show what the attempt's command printed, as it was",
    .type = PARAM_FLAG,
};

const struct param param_attempt_check = {
    .name = "check",
    .option = "--check",
    .help = "show only what the check printed; without --attempt, the last one",
    .type = PARAM_FLAG,
};

const struct param param_attempt_from = {
    .name = "from",
    .option = "--from",
    .placeholder = "NEXT",
    .help = "with --json: go on where the last page has ended",
    .type = PARAM_NUMBER,
};

/* --- a transcript ----------------------------------------------------------------------------- */

bool kept_attempt_is_wanted(const struct action_call *call)
{
    return action_given(call, &param_attempt) || action_given(call, &param_attempt_raw) ||
           action_given(call, &param_attempt_check) || action_given(call, &param_attempt_from);
}

static void put_raw(struct action_call *call, const json_t *step)
{
    const char *text = out_json_get(step, "text");
    if (strcmp(out_json_get(step, "kind"), "note") == 0) {
        action_note(call, "%s", text);
        return;
    }

    while (*text != '\0') {
        size_t size = call->caller.at_terminal ? strcspn(text, "\n\t") : 0;
        out_put_text(call->out, text, size, 0);
        text += size;
        if (*text != '\0')
            (void)fputc(*text++, call->out);
    }
}

/* One page at a time, so a long transcript takes no more memory than a short one. */
static void put_pages(struct action_call *call, const struct attempt_place *at, const char *stream,
                      uint64_t cursor)
{
    struct step_printer printer = {.out = call->out};
    bool has_more = true;
    bool is_empty = cursor == 0;
    while (has_more && !ferror(call->out)) {
        json_auto_t *page = attempt_page(at, stream, cursor);
        out_need_memory(page != NULL);

        const json_t *steps = json_object_get(page, "steps");
        is_empty = is_empty && json_array_size(steps) == 0;
        for (size_t i = 0; i < json_array_size(steps); i++) {
            if (action_given(call, &param_attempt_raw))
                put_raw(call, json_array_get(steps, i));
            else
                step_printer_put(&printer, json_array_get(steps, i));
        }

        cursor = (uint64_t)json_integer_value(json_object_get(page, "next"));
        has_more = json_is_true(json_object_get(page, "more"));
    }
    step_printer_end(&printer);

    if (is_empty && action_given(call, &param_attempt_raw))
        action_note(call, "that attempt has no raw output: its command has printed nothing, or "
                          "`strata redact` has removed it");
}

/* The last attempt that the lander has decided about; 0: there is none. */
static uint64_t last_checked(strata *s, const char *task)
{
    json_auto_t *list = attempts_of_task(s, task);
    for (size_t i = json_array_size(list); i-- > 0;) {
        const json_t *attempt = json_array_get(list, i);
        const char *outcome = out_json_get(attempt, "outcome");
        if (strcmp(outcome, "sent_back") == 0 || strcmp(outcome, "landed") == 0)
            return (uint64_t)json_integer_value(json_object_get(attempt, "attempt"));
    }
    return 0;
}

int kept_attempt_answer(struct action_call *call, const char *task)
{
    bool is_raw = action_given(call, &param_attempt_raw);
    bool is_of_check = action_given(call, &param_attempt_check);
    uint64_t number = action_number(call, &param_attempt, 0);
    if (number == 0 && is_of_check)
        number = last_checked(call->s, task);
    if (number == 0)
        return action_usage(call, "say which attempt, with --attempt K");
    if (is_raw && is_of_check)
        return action_usage(call, "give either --raw or --check");

    struct attempt_place at = attempt_place_of(call->s, task, number);
    json_auto_t *attempt = attempt_read(&at);
    if (attempt == NULL)
        return action_refuse(
            call, STRATA_NOT_FOUND,
            action_format(call, "to see those that it keeps: strata output %s --attempts", task),
            "this machine has no attempt %" PRIu64 " of task %s", at.number, task);

    const char *stream = is_raw ? "raw" : "steps";
    uint64_t cursor =
        action_number(call, &param_attempt_from, is_of_check ? attempt_check_cursor() : 0);
    if (call->out == NULL)
        return action_result(
            call, out_json_set(attempt_page(&at, stream, cursor), "attempt", json_incref(attempt)));

    if (!is_raw)
        attempt_put(call->out, attempt);
    put_pages(call, &at, stream, cursor);

    const char *resume = out_json_get(attempt, "resume");
    if (!is_raw && !is_of_check && resume[0] != '\0') {
        (void)fputc('\n', call->out);
        say_line(call->out, "To resume the conversation: %s", resume);
    }
    return STRATA_OK;
}

/* --- the list --------------------------------------------------------------------------------- */

static void put_list(struct action_call *call, const json_t *list, bool is_of_task)
{
    if (json_array_size(list) == 0)
        action_note(call, is_of_task ? "this machine has no transcripts of that task"
                                     : "no agent of `strata run` is working on this machine now");
    action_show_notes(call);

    for (size_t i = 0; i < json_array_size(list); i++) {
        if (!is_of_task)
            say_line(call->out, "task %s", out_json_get(json_array_get(list, i), "task"));
        attempt_put(call->out, json_array_get(list, i));
        attempt_put_words(call->out, json_array_get(list, i));
    }
}

int kept_attempts_list(struct action_call *call, const char *task)
{
    if (kept_attempt_is_wanted(call))
        return action_refuse(call, STRATA_USAGE, "to read one of them: --attempt K",
                             "--attempts only lists the attempts");

    json_auto_t *list = task != NULL ? attempts_of_task(call->s, task) : attempts_running(call->s);
    if (call->out == NULL)
        return action_pack(call, "{s:O}", "attempts", list);

    put_list(call, list, task != NULL);
    return STRATA_OK;
}
