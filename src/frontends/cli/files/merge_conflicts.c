/* merge_conflicts.c - see merge_conflicts.h. */
#include "frontends/cli/files/merge_conflicts.h"

#include <string.h>

/* The longest wait for a lock; short, because Git waits for the driver. Milliseconds. */
#define WAIT_MS 2000

/* A JSON string as it reads, if that is simple. */
static struct st_str plain(struct st_str json)
{
    bool simple = json.n > 2 && json.p[0] == '"' && memchr(json.p, '\\', json.n) == NULL;
    return simple ? (struct st_str){json.p + 1, json.n - 2} : json;
}

/* A merge lends its texts only while it reports them. */
static strata_merge_value copy_of(struct cli *c, struct st_str text)
{
    if (text.p != NULL) {
        text.p = st_arena_text(&c->texts, text);
        out_need_memory(text.p != NULL);
    }
    return (strata_merge_value){text.p, text.n};
}

static void add(struct merge_conflicts *k, const char *place, struct st_str taken,
                struct st_str other)
{
    if (k->count < MERGE_CONFLICTS_MAX)
        k->list[k->count++] =
            (strata_merge_conflict){place, copy_of(k->c, taken), copy_of(k->c, other)};
}

void merge_conflicts_note(struct merge_conflicts *k, const struct st_jsonl_note *n)
{
    bool kept = n->kind == ST_JSONL_KEPT && !n->said_nothing;
    if (n->kind != ST_JSONL_FIELD && n->kind != ST_JSONL_WHOLE && !kept)
        return;
    struct st_str id = plain(n->id), field = plain(n->field);
    const char *place = cli_format(k->c, "%.*s", (int)id.n, id.p);
    if (field.n > 0)
        place = cli_format(k->c, "%s: %.*s", place, (int)field.n, field.p);
    add(k, place, n->shown, kept ? (struct st_str){0} : n->other);
}

void merge_conflicts_overlap(struct merge_conflicts *k, size_t line, struct st_str ours,
                             struct st_str theirs)
{
    add(k, cli_format(k->c, "line %zu", line), ours, theirs);
}

size_t merge_conflicts_write(struct merge_conflicts *k, const char *path)
{
    struct cli *c = k->c;
    strata_error error = {0};
    strata *s = NULL;
    size_t kept = 0;
    if (k->count == 0 || cli_find_agent(c) != 0)
        return 0;
    strata_options options = {.size = sizeof(options),
                              .state_dir = c->state_dir,
                              .agent = c->agent,
                              .program = "strata merge-driver",
                              .wait_ms = WAIT_MS};
    int code = cli_open_as_agent(c, &options, &s, &error);
    if (code == STRATA_NO_WORKSPACE)
        return 0;
    if (code == STRATA_OK) {
        code = strata_merge_keep(s, path, k->list, k->count, &kept);
        error = *strata_last_error(s);
    }
    if (code != STRATA_OK)
        cli_warn(c, "cannot record the conflicts for `strata pending`: %s", error.message);
    strata_close(s);
    return kept;
}
