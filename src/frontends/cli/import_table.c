/* import_table.c - see import_table.h. */
#include "frontends/cli/import_table.h"

#include "engine/causal/task.h"
#include "frontends/cli/common/cli.h"

#include <sys/param.h>

/* Widths in the table of a dry run. Bytes. */
#define KEY_WIDTH_MAX   24
#define TITLE_WIDTH_MAX 120
/* Its rows name this many dependencies. */
#define DEPENDENCIES_SHOWN_MAX 5

static void put_cut(const char *text, size_t width)
{
    struct st_str shown = st_text_cut(st_str_of(text), width);
    out_put_text(stdout, shown.p, shown.n, 0);
    if (text[shown.n] != '\0')
        fputs("...", stdout);
}

static void put_remark(const char *label, const char *text, bool *any)
{
    if (text == NULL || text[0] == '\0')
        return;

    printf("%s%s", *any ? ", " : "  (", label);
    put_cut(text, KEY_WIDTH_MAX);
    *any = true;
}

/* The file's own list also has the dependencies that name no task. */
static json_t *depends_of(const strata_task_item *item, const struct st_import_report *task)
{
    json_t *depends = json_array();
    for (size_t i = 0; task->has_own_depends && i < task->depends_count; i++)
        (void)cli_append(depends, cli_string(task->depends[i]));
    for (size_t i = 0; !task->has_own_depends && i < item->link_count; i++)
        if (strcmp(item->links[i].kind, "depends") == 0)
            (void)cli_append(depends, cli_string(item->links[i].key));
    return depends;
}

static const char *parent_of(const strata_task_item *item, const struct st_import_report *task)
{
    return task->effect == STRATA_IMPORT_ADDS ? item->parent : task->parent;
}

static bool has_priority(const strata_task_item *item, const struct st_import_report *task)
{
    return item->priority >= 0 || task->priority != ST_PRIORITY_DEFAULT;
}

static void put_remarks(const strata_task_item *item, const struct st_import_report *task)
{
    bool any = false;
    put_remark("#", task->id, &any);
    put_remark("", import_has_link(item, STRATA_LINK_GROUP) ? "group" : NULL, &any);
    put_remark("subtask of ", parent_of(item, task), &any);
    put_remark("for ", task->agent, &any);
    put_remark("channel ", task->channel, &any);
    put_remark("from ", task->not_before, &any);

    json_auto_t *depends = depends_of(item, task);
    size_t count = json_array_size(depends);
    for (size_t i = 0; i < count && i < DEPENDENCIES_SHOWN_MAX; i++)
        put_remark(i == 0 ? "after " : "", json_string_value(json_array_get(depends, i)), &any);

    if (count > DEPENDENCIES_SHOWN_MAX)
        printf(" and %zu more", count - DEPENDENCIES_SHOWN_MAX);
    puts(any ? ")" : "");
}

static const char *effect_word(enum strata_import_effect effect)
{
    static const char *const words[] = {[STRATA_IMPORT_ADDS] = "add",
                                        [STRATA_IMPORT_CHANGES] = "change",
                                        [STRATA_IMPORT_KEEPS] = "keep"};
    return words[effect];
}

/* A key that only repeats the title would fill the table. */
static const char *key_shown(const strata_task_item *item, const char *key)
{
    return st_text_starts(st_str_of(item->title), key) ? "-" : key;
}

static int key_width(const struct import *im)
{
    size_t width = strlen("KEY");
    for (size_t i = 0; i < im->task_count; i++) {
        size_t size = (size_t)out_width(key_shown(&im->tasks[i], im->tasks[i].key));
        if (size > width && size <= KEY_WIDTH_MAX)
            width = size;
    }
    return (int)width;
}

static void put_row(const strata_task_item *item, const struct st_import_report *task, int width)
{
    char key[STRATA_NAME_SIZE_MAX + 1], state[64];
    char priority[4] = "-";
    if (has_priority(item, task))
        (void)snprintf(priority, sizeof priority, "P%c", '0' + task->priority);

    (void)out_clean(key_shown(item, task->key), key, sizeof key);
    int padding = MAX(width - out_width(key), 0);
    printf("%-6s  %s%*s  %-15s  %-4s  ", effect_word(task->effect), key, padding, "",
           out_clean(task->state, state, sizeof state), priority);
    put_cut(task->title, TITLE_WIDTH_MAX);
    put_remarks(item, task);
}

void cli_import_put_table(const struct import *im, const struct import_changes *changes)
{
    int width = key_width(im);
    if (im->task_count > 0)
        printf("%-6s  %-*s  %-15s  %-4s  %s\n", "WOULD", width, "KEY", "STATE", "PRIO", "TITLE");
    for (size_t i = 0; i < im->task_count; i++)
        put_row(&im->tasks[i], &changes->tasks[i], width);
}

static json_t *outcome_json(const struct import *im, const struct st_import_report *task)
{
    const strata_task_item *item = &im->tasks[task->index];
    const char *parent = parent_of(item, task);
    return json_pack(
        "{s:s,s:o,s:o,s:o,s:o,s:o,s:o,s:b,s:I}", "effect", effect_word(task->effect), "key",
        cli_string(task->key), "title", cli_string(task->title), "state", cli_string(task->state),
        "priority", has_priority(item, task) ? json_integer(task->priority) : json_null(),
        "depends", depends_of(item, task), "parent",
        parent != NULL ? cli_string(parent) : json_null(), "group",
        import_has_link(item, STRATA_LINK_GROUP), "line", (json_int_t)im->lines[task->index]);
}

json_t *cli_import_table_json(const struct import *im, const struct import_changes *changes)
{
    json_t *list = json_array();
    for (size_t i = 0; i < im->task_count; i++)
        (void)cli_append(list, outcome_json(im, &changes->tasks[i]));
    return list;
}
