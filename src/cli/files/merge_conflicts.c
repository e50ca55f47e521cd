/* merge_conflicts.c - see merge_conflicts.h. */
#include "cli/files/merge_conflicts.h"
#include "store/system/alloc.h"

#include <stdlib.h>
#include <string.h>

/* The longest wait for a lock; short, because Git waits for the driver. Milliseconds. */
#define WAIT_MS 2000

static void add(struct merge_conflicts *k, char *place, struct st_str taken, struct st_str other)
{
    if (place == NULL || k->count == MERGE_CONFLICTS_MAX ||
        !st_grow(&k->list, &k->cap, k->count + 1, sizeof(*k->list))) {
        free(place);
        return;
    }
    k->list[k->count++] = (strata_merge_conflict){place, {taken.p, taken.n}, {other.p, other.n}};
}

/* A JSON string as it reads, if that is simple. */
static struct st_str plain(struct st_str json)
{
    bool simple = json.n > 2 && json.p[0] == '"' && memchr(json.p, '\\', json.n) == NULL;
    return simple ? (struct st_str){json.p + 1, json.n - 2} : json;
}

static char *place_of(struct st_str id, struct st_str field)
{
    char *place = malloc(id.n + field.n + 3);
    if (place != NULL)
        (void)snprintf(place, id.n + field.n + 3, "%.*s%s%.*s", (int)id.n, id.p,
                       field.n > 0 ? ": " : "", (int)field.n, field.n > 0 ? field.p : "");
    return place;
}

void merge_conflicts_note(struct merge_conflicts *k, const struct st_jsonl_note *n)
{
    bool kept = n->kind == ST_JSONL_KEPT && !n->said_nothing;
    if (n->kind == ST_JSONL_FIELD || n->kind == ST_JSONL_WHOLE || kept)
        add(k, place_of(plain(n->id), n->field.p != NULL ? plain(n->field) : (struct st_str){0}),
            n->shown, kept ? (struct st_str){0} : n->other);
}

void merge_conflicts_overlap(struct merge_conflicts *k, size_t line, struct st_str ours,
                             struct st_str theirs)
{
    char *place = malloc(32);
    if (place != NULL)
        (void)snprintf(place, 32, "line %zu", line);
    add(k, place, ours, theirs);
}

static void not_kept(struct cli *c, const strata_error *error)
{
    char message[512];
    cli_warn(c, "cannot record the conflicts for `strata pending`: %s",
             out_clean(error->message, message, sizeof(message)));
}

size_t merge_conflicts_write(struct merge_conflicts *k, struct cli *c, const char *path)
{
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
    int code = strata_open(c->dir, &options, &s, &error);
    if (code == STRATA_NO_WORKSPACE)
        return 0;
    if (code == STRATA_OK) {
        code = strata_merge_keep(s, path, k->list, k->count, &kept);
        if (code != STRATA_OK)
            error = *strata_last_error(s);
    }
    if (code != STRATA_OK)
        not_kept(c, &error);
    strata_close(s);
    return kept;
}

void merge_conflicts_release(struct merge_conflicts *k)
{
    for (size_t i = 0; i < k->count; i++)
        free((char *)(uintptr_t)k->list[i].place);
    free(k->list);
}
