/* plan_context.c - see plan_context.h. */
#include "actions/output/plan_context.h"

#include "actions/output/plan_files.h"
#include "actions/output/task_output.h"
#include "base/os/file_io.h"
#include "base/util/text_scan.h"
#include "engine/markdown/plan_text.h"

/* The effects of groups reach no further. */
#define OUTER_TASKS_MAX 16

/* The name of a part follows. */
static const char *const read_part[] = {
    [OUT_COMMANDS] = "strata fact get " ST_PLANS_ENTITY " ",
    [OUT_TOOLS] = "fact_search, with the entity " ST_PLANS_ENTITY " and the attribute ",
};

/* The task may have come back from an export. */
static void add_value(struct st_buf *out, const strata_task *t)
{
    st_buf_add_text(out, strata_task_value(t, ST_IN_PLAN_FIELD));
    if (out->n > 0 || t->imported_size == 0)
        return;

    json_auto_t *fields = json_loadb(t->imported, t->imported_size, 0, NULL);
    st_buf_add_text(out, out_json_get(fields, ST_IN_PLAN_EXPORTED));
}

/* "docs/plan.md > Pump > Frost sensor" */
static void add_place(struct st_buf *out, struct st_plan_place place)
{
    st_buf_add_str(out, place.file);
    while (place.headings.n > 0) {
        st_buf_add_text(out, out->n > 0 ? " > " : "");
        st_buf_add_str(out, st_take_until(&place.headings, '\n'));
    }
}

/* --- the common text -------------------------------------------------------------------------- */

struct common_text {
    size_t size_max;
    struct st_buf shown;
    size_t part_count,
        whole_count; /* the parts that exist, and those that `shown` has to their end */
};

static int take_part(void *arg, const strata_attribute *a)
{
    struct common_text *text = arg;
    if (a->shown == NULL)
        return 0;

    struct st_str part = {a->shown->value, a->shown->value_size};
    bool is_complete = text->whole_count == text->part_count;
    bool fits = text->shown.n + part.n <= text->size_max;
    if (is_complete && (fits || text->part_count == 0))
        st_buf_add_str(&text->shown, st_text_cut(part, text->size_max));
    text->whole_count += is_complete && fits;
    text->part_count++;
    return 0;
}

static int read_parts(strata *s, struct st_str id, struct common_text *text)
{
    int code = STRATA_OK;
    for (size_t number = 1; code == STRATA_OK && text->part_count == number - 1; number++) {
        struct st_plan_part_name name = st_plan_part_name(id, number);
        strata_fact_query query = {
            .size = sizeof query, .entity = ST_PLANS_ENTITY, .attribute = name.text};
        code = strata_fact_each(s, &query, take_part, text);
    }
    return code == STRATA_NOT_FOUND ? STRATA_OK : code;
}

static int add_common_text(strata *s, struct st_str id, size_t size_max, plan_context_quote *quote,
                           enum out_interface interface, struct st_buf *out)
{
    struct common_text text = {.size_max = size_max, .shown = st_buf_new()};
    int code = read_parts(s, id, &text);
    if (text.shown.n > 0) {
        st_buf_add_text(out, "Outside its tasks, the plan says:\n\n");
        quote(out, st_buf_str(&text.shown), size_max);
    }

    size_t next = text.whole_count + 1;
    if (next <= text.part_count)
        st_buf_printf(out, "That text goes on. Read the rest with `%s%s`", read_part[interface],
                      st_plan_part_name(id, next).text);
    if (next < text.part_count)
        st_buf_printf(out, ", and so on for each part up to `%s`",
                      st_plan_part_name(id, text.part_count).text);
    if (next <= text.part_count)
        st_buf_add_text(out, ".\n\n");

    out->failed |= text.shown.failed;
    st_buf_release(&text.shown);
    return code;
}

/* --- the tasks around it ---------------------------------------------------------------------- */

/* No agent gets a group, so only the prompts of its subtasks lead to its text. A prompt quotes the start of
 * the nearest one by itself. */
static int add_outer_tasks(strata *s, char id[STRATA_TASK_SIZE], size_t size_max,
                           plan_context_quote *quote, enum out_interface interface,
                           struct st_buf *out)
{
    for (size_t level = 0; level < OUTER_TASKS_MAX && id[0] != '\0'; level++) {
        strata_task outer;
        int code = strata_task_get(s, id, &outer);
        if (code != STRATA_OK)
            return code == STRATA_NOT_FOUND ? STRATA_OK : code;

        if (level > 0) {
            st_buf_printf(out, "The task also lies within task %s:\n\n", outer.id);
            quote(out, st_str_of(outer.title), size_max);
            quote(out, (struct st_str){outer.data, outer.data_size}, size_max);
        }
        if (outer.data_size > size_max && interface == OUT_TOOLS)
            st_buf_printf(out, "The resource strata://task/%s has that task's whole text.\n\n",
                          outer.id);
        else if (outer.data_size > size_max)
            st_buf_printf(out, "`strata show %s` has the whole text of task %s.\n\n", outer.id,
                          outer.id);
        (void)snprintf(id, STRATA_TASK_SIZE, "%s", outer.parent);
    }
    return STRATA_OK;
}

/* --- the plan's files ------------------------------------------------------------------------- */

/* Drops the name of the file from the place if the agent does not have it. */
static void add_files(const char *worktree, struct st_plan_place *place, plan_context_quote *quote,
                      struct st_buf *out)
{
    char root[STRATA_PATH_SIZE] = ".", file[ST_PATH_SIZE];
    if (worktree == NULL)
        (void)strata_work_tree(NULL, root);
    else
        (void)snprintf(root, sizeof root, "%s", worktree);
    (void)snprintf(file, sizeof file, "%.*s", (int)place->file.n, place->file.p);

    ST_AUTO(st_buf_release) struct st_buf design = st_buf_new();
    plan_design_files(root, file, &design);
    out->failed |= design.failed;
    if (design.n > 0) {
        st_buf_add_text(out,
                        "These documents describe its design. Read them before you begin:\n\n");
        quote(out, st_buf_str(&design), design.n);
    }

    if (worktree != NULL && !st_exists(plan_file_path(root, file).text))
        place->file.n = 0;
    if (place->file.n > 0)
        st_buf_add_text(out,
                        "Strata tracks the progress. So do not tick boxes in the plan's file or "
                        "record progress there, even if the plan asks for that.\n\n");
}

/* --- the section ------------------------------------------------------------------------------ */

int plan_context_write(strata *s, const char *task, const char *worktree, size_t size_max,
                       plan_context_quote *quote, enum out_interface interface, struct st_buf *out)
{
    strata_task t;
    int code = strata_task_get(s, task, &t);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_buf_release) struct st_buf value = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf where = st_buf_new();
    char parent[STRATA_TASK_SIZE];
    (void)snprintf(parent, sizeof parent, "%s", t.parent);
    add_value(&value, &t);
    out->failed |= value.failed;
    if (value.n == 0)
        return STRATA_OK;

    struct st_plan_place place = st_plan_place_of(st_buf_str(&value));
    ST_AUTO(st_buf_release) struct st_buf files = st_buf_new();
    add_files(worktree, &place, quote, &files);
    add_place(&where, place);
    out->failed |= where.failed || files.failed;
    st_buf_add_text(out, "## The plan\n\nThe task is one step of a plan.");
    st_buf_add_text(out, where.n > 0 ? " It stands here:\n\n" : "\n\n");
    quote(out, st_buf_str(&where), where.n);
    st_buf_add_str(out, st_buf_str(&files));

    code = add_outer_tasks(s, parent, size_max / 8, quote, interface, out);
    if (code == STRATA_OK && place.id.n > 0)
        code = add_common_text(s, place.id, size_max, quote, interface, out);
    return code;
}

void plan_context_put_pointer(FILE *f, const strata_task *t, enum out_interface interface)
{
    ST_AUTO(st_buf_release) struct st_buf where = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf value = st_buf_new();
    add_value(&value, t);

    struct st_plan_place place = st_plan_place_of(st_buf_str(&value));
    add_place(&where, place);
    out_put_field(f, "plan", where.p, where.n);

    if (place.id.n > 0)
        (void)fprintf(
            f, "plan text  for its goal and rules: %s%s (a long text goes on in %s, and so on)\n",
            read_part[interface], st_plan_part_name(place.id, 1).text,
            st_plan_part_name(place.id, 2).text);
}
