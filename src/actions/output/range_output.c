/* range_output.c - see range_output.h. */
#include "actions/output/range_output.h"

#include "actions/output/print_lines.h"
#include "actions/output/remarks.h"
#include "actions/output/task_output.h"
#include "api/internal/composed_rule.h"

#include <string.h>

static long long figure(const json_t *change, const char *name)
{
    return json_integer_value(json_object_get(change, name));
}

static void add_figure(json_t *change, const char *name, uint64_t more)
{
    uint64_t sum = (uint64_t)figure(change, name) + more;
    out_need_memory(json_object_set_new(change, name, json_integer((json_int_t)sum)) == 0);
}

void out_change_add(json_t *change, const strata_span *spans, size_t count)
{
    if (json_object_get(change, "ranges") == NULL)
        out_need_memory(json_object_set_new(change, "ranges", json_array()) == 0);

    for (const strata_span *span = spans; span < spans + count; span++) {
        json_t *range = json_pack("{s:s,s:s}", "from", span->from, "to", span->to);
        out_need_memory(json_array_append_new(json_object_get(change, "ranges"), range) == 0);
        if (span->files == 0)
            continue;

        add_figure(change, "files", span->files);
        add_figure(change, "added", span->added);
        add_figure(change, "removed", span->removed);
    }
}

/* The code goes only when the task of the undo has landed. */
static json_t *add_undo(strata *s, const char *undo, json_t *change)
{
    change = out_json_set(change, "undone_by", out_json_task_name(undo));

    strata_task t;
    if (strata_task_get(s, undo, &t) != STRATA_OK || strata_task_value(&t, "landed")[0] != '\0')
        return change;
    return out_json_set(change, "undo_state", json_string(t.state));
}

int out_change_set(strata *s, const char *id, unsigned flags, json_t *object)
{
    strata_range range = {.size = sizeof range};
    int code = strata_task_range(s, id, flags, &range);
    /* A task must be readable without Git. The records still tell what has landed. */
    if (code != STRATA_OK && flags != 0)
        code = strata_task_range(s, id, 0, &range);
    if (code != STRATA_OK || range.span_count == 0)
        return code;

    json_t *change = json_pack("{s:b}", "landed", range.has_landed);
    if (range.undone_by[0] != '\0')
        change = add_undo(s, range.undone_by, change);
    out_need_memory(json_object_set_new(object, "change", change) == 0);
    out_change_add(change, range.spans, range.span_count);

    json_t *repositories = range.has_landed ? remark_repositories(s, id) : NULL;
    struct st_pathname composed;
    if (repositories == NULL && !range.has_landed && st_composed_is_used(s, &composed))
        repositories = json_array();
    if (repositories != NULL)
        out_need_memory(json_object_set_new(change, "repositories", repositories) == 0);
    return STRATA_OK;
}

struct out_commits out_repository_commits(const json_t *repositories)
{
    struct out_commits commits = {""};
    for (size_t i = 0; i < json_array_size(repositories); i++) {
        const json_t *one = json_array_get(repositories, i);
        size_t size = strlen(commits.text);
        (void)snprintf(commits.text + size, sizeof commits.text - size, "%s%s %.7s",
                       i > 0 ? ", " : "", out_json_get(one, "name"), out_json_get(one, "commit"));
    }
    return commits;
}

struct out_change_size out_change_size(const json_t *change)
{
    struct out_change_size size = {""};
    long long files = figure(change, "files");
    if (files > 0)
        (void)snprintf(size.text, sizeof size.text, "%lld file%s, +%lld -%lld", files,
                       files == 1 ? "" : "s", figure(change, "added"), figure(change, "removed"));
    return size;
}

void out_put_change(FILE *f, const json_t *change, const char *id)
{
    if (change == NULL)
        return;

    struct out_change_size size = out_change_size(change);
    say_put(f, "change     %s%s", size.text, size.text[0] != '\0' ? " " : "");

    /* None of the user's repositories has the commits of the composed one. */
    const json_t *repositories = json_object_get(change, "repositories");
    const json_t *ranges = repositories == NULL ? json_object_get(change, "ranges") : NULL;
    if (size.text[0] != '\0' && json_array_size(repositories) + json_array_size(ranges) > 0)
        say_put(f, "in ");
    if (json_array_size(repositories) > 0)
        say_put(f, "%s ", out_repository_commits(repositories).text);
    for (size_t i = 0; i < json_array_size(ranges); i++) {
        const json_t *range = json_array_get(ranges, i);
        say_put(f, "%.7s..%.7s ", out_json_get(range, "from"), out_json_get(range, "to"));
    }

    const char *undo_state = out_json_get(change, "undo_state");
    if (undo_state[0] != '\0')
        say_put(f, "(still on the target branch; the state of its undo task: %s) ", undo_state);
    else if (json_object_get(change, "undone_by") != NULL)
        say_put(f, "(undone) ");
    if (id != NULL)
        say_put(f, "(strata diff %s)", id);
    (void)fputc('\n', f);
}
