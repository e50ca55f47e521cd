/* fuzz_plan_answer.c - any bytes as a model's answer about a plan, and as a proposal. If the answer is
 * taken, its proposal has each line of the plan once, can be imported, and has no task too early. */
#include "actions/import_export/plan_proposal.h"
#include "runner/planner/plan.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

static const char plan_text[] = "# goal\n\n## one\n- [ ] step\n\n\n## two\n```\ncode\n~~~\nend\n";

static size_t count_in(const json_t *lines, struct st_str line)
{
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(lines); i++)
        count += st_str_equal(st_str_of(json_string_value(json_array_get(lines, i))), line);
    return count;
}

static size_t count_in_parts(const json_t *parts, struct st_str line)
{
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(parts); i++)
        count += count_in(json_object_get(json_array_get(parts, i), "text"), line);
    return count;
}

static void check_proposal(struct plan *p)
{
    plan_order_clashes(p);
    ST_ASSERT(p->fault_count == 0);
    for (const struct plan_task *task = p->tasks; task < p->tasks + p->task_count; task++)
        for (size_t i = 0; i < task->need_count; i++)
            ST_ASSERT(task->needs[i]->step < task->step);

    plan_choose_keys(p);
    plan_find_flaws(p);
    json_auto_t *proposal = plan_proposal(p);
    for (size_t n = 1; n <= p->line_count; n++) {
        struct st_str line = p->lines[n].text;
        size_t count = count_in(json_object_get(proposal, "common"), line) +
                       count_in_parts(json_object_get(proposal, "tasks"), line) +
                       count_in_parts(json_object_get(proposal, "left_out"), line);
        ST_ASSERT(line.n == 0 || count == 1);
    }

    char *text = json_dumps(proposal, 0);
    ST_AUTO(import_release) struct import im = {0};
    ST_ASSERT(text != NULL && import_parse(&im, IMPORT_PROPOSAL, text, strlen(text)) == STRATA_OK);
    ST_ASSERT(im.task_count == p->task_count);
    free(text);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    struct st_str answer = {(const char *)bytes, n};
    ST_AUTO(plan_release) struct plan p = {.name = "PLAN.md"};
    ST_ASSERT(plan_read_text(&p, ST_STR(plan_text)) == NULL);
    if (plan_read_answer(&p, answer))
        check_proposal(&p);
    else
        ST_ASSERT(st_utf8_valid(st_str_of(plan_prompt_again(&p, "", answer))));

    if (plan_read_written(&p, answer))
        ST_ASSERT(st_utf8_valid(p.text));

    ST_AUTO(import_release) struct import im = {0};
    (void)import_parse(&im, IMPORT_PROPOSAL, answer.p, answer.n);
    return 0;
}
