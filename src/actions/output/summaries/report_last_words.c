/* report_last_words.c - what the agents of a report's failed tasks said last; see report.h. */
#include "actions/output/summaries/report.h"

#include "actions/output/attempt_files.h"
#include "actions/output/escapes_and_times.h"
#include "actions/output/print_lines.h"
#include "base/util/text_scan.h"

static json_t *task_attempts(strata *s, const json_t *task)
{
    const json_t *number = json_object_get(task, "seq");
    if (json_is_string(number))
        return attempts_of_task(s, json_string_value(number));

    char id[STRATA_TASK_SIZE];
    (void)snprintf(id, sizeof id, "%lld", (long long)json_integer_value(number));
    return attempts_of_task(s, id);
}

static void add_to_task(strata *s, json_t *task)
{
    json_auto_t *attempts = task_attempts(s, task);
    const json_t *last = json_array_get(attempts, json_array_size(attempts) - 1);

    /* An agent whose work was sent back believed that it had succeeded, so its words explain nothing. */
    if (strcmp(out_json_get(last, "outcome"), "failed") != 0)
        return;

    struct st_str words = st_text_trim(st_str_of(out_json_get(last, "last_words")), " \n");
    struct st_str line = st_take_until(&words, '\n');
    char text[2 * sizeof(struct out_excerpt)];
    (void)snprintf(text, sizeof text, "%.*s", (int)line.n, line.p);

    bool is_in_reason = strstr(out_json_get(task, "reason"), text) != NULL;
    if (is_in_reason)
        return;

    json_t *value = json_string(out_excerpt(text).text);
    out_need_memory(json_object_set_new(task, "last_words", value) == 0);
}

void report_add_last_words(strata *s, json_t *report)
{
    const json_t *tasks = json_object_get(json_object_get(report, "failed"), "tasks");
    for (size_t i = 0; i < json_array_size(tasks); i++)
        add_to_task(s, json_array_get(tasks, i));
}
