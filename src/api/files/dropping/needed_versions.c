/* needed_versions.c - the old versions that a pending item, a worktree or an unsent change still needs. See dropping.h. */
#include "api/files/dropping/needed_versions.h"

#include "api/facts/facts.h"

#include <errno.h>
#include <sys/param.h>

/* --- worktrees -------------------------------------------------------------------------------- */

/* An edit on disk is a difference from the version that the file shows. */
static int read_worktree(struct st_dropping *d, const char *path)
{
    ST_AUTO(st_file_list_release) struct st_file_list files = {0};
    struct st_fault fault;
    if (st_is_file(path) && st_file_list_load(&files, path, &fault) != ST_OK)
        return st_lib_fault(d->s, &fault);

    for (size_t i = 0; i < files.count; i++) {
        const struct st_file_entry *e = &files.list[i];
        struct st_shown shown;
        if (e->kind != ST_ENTRY_FILE || !st_shown_parse(e->file.base, &shown))
            continue;

        const char *name = st_arena_text(&d->arena, st_str_of(e->path));
        if (name == NULL)
            return st_lib_no_memory(d->s);
        size_t *fewest = st_map_at(&d->shown, 0, st_str_of(name));
        if (*fewest == 0 || shown.edits < *fewest)
            *fewest = shown.edits + 1;
    }
    return STRATA_OK;
}

struct worktree_search {
    struct st_dropping *d;
    struct st_pathname parent;
    const char *list; /* below each entry of `parent` */
    int code;
};

static int read_child(void *arg, const char *name)
{
    struct worktree_search *search = arg;
    struct st_pathname path = st_path_in(search->parent.text, "%s/%s", name, search->list);
    if (search->code == STRATA_OK)
        search->code = read_worktree(search->d, path.text);
    return 0;
}

static int read_worktrees_in(struct st_dropping *d, const char *parent, const char *list)
{
    const struct st_log *log = &d->s->log;
    struct worktree_search search = {d, st_path_in(log->dir, "%s", parent), list, STRATA_OK};
    int result = log->env->list(log->env->ctx, search.parent.text, read_child, &search);
    if (result < 0 && result != -ENOENT)
        return st_lib_fail_system(d->s, result, "list", search.parent.text);
    return search.code;
}

int st_needed_versions_read(struct st_dropping *d)
{
    int code = read_worktree(d, st_path_in(d->s->log.dir, "views/tracked").text);
    if (code == STRATA_OK)
        code = read_worktrees_in(d, "views", "tracked");
    if (code == STRATA_OK)
        code = read_worktrees_in(d, "../worktrees", "strata-views/tracked");
    if (code == STRATA_OK)
        code = st_removals_read(d->s, &d->removals);

    for (size_t i = 0; code == STRATA_OK && i < d->removals.count; i++) {
        const struct st_file_removal *removal = &d->removals.list[i];
        size_t *earliest = st_map_at(&d->removed, 0, st_str_of(removal->path));
        if (*earliest == 0 || removal->reported_ms < d->removals.list[*earliest - 1].reported_ms)
            *earliest = i + 1;
    }
    return d->shown.failed || d->removed.failed ? st_lib_no_memory(d->s) : code;
}

/* --- one file --------------------------------------------------------------------------------- */

/* The age of the save before the first one that has this time or a later one. */
static size_t age_before_time(struct st_saves *h, uint64_t time_ms)
{
    size_t before = 0;
    for (size_t age = 0; st_saves_reach(h, age); age++)
        if (st_saves_get(h, age)->time.ms >= time_ms)
            before = age + 1;
    return before;
}

static size_t age_before_removal(struct st_saves *h, const struct st_file_removal *removal)
{
    if (removal->deleted_ms != 0)
        return age_before_time(h, removal->deleted_ms);

    for (size_t age = 0; st_saves_reach(h, age); age++)
        if (st_dot_compare(st_saves_get(h, age)->dot, removal->first.dot) == 0)
            return age + 1;
    return 0;
}

static uint64_t time_of_first_side(const struct st_conflicts *conflicts)
{
    uint64_t first_ms = UINT64_MAX;
    for (size_t i = 0; i < conflicts->count; i++)
        for (size_t k = 0; k < conflicts->list[i]->version_count; k++)
            first_ms = MIN(first_ms, conflicts->list[i]->versions[k].author.time_ms);
    return first_ms;
}

static void need(struct st_needed_version *needed, size_t age, const char *reason)
{
    if (needed->reason == NULL || age > needed->age)
        *needed = (struct st_needed_version){age, reason};
}

static bool is_unsent(const struct st_dropping *d, struct st_dot dot)
{
    return dot.writer.replica == d->s->log.identity.replica && !st_vector_has(d->sent, dot);
}

/* The other replicas do not know of an unsent change, and may drop its base. Then only this one can merge it. */
static void need_unsent_bases(const struct st_dropping *d, struct st_saves *h,
                              struct st_needed_version *needed)
{
    for (size_t age = 0; st_saves_reach(h, age); age++)
        if (is_unsent(d, st_saves_get(h, age)->dot))
            need(needed, age + 1, d->unsent_reason);

    /* A deletion is no save, so its base is the last text. */
    struct st_attribute presence = {0};
    st_saves_check(h, st_fact_read(d->s, h->t->entity, ST_DOCUMENT_PRESENCE, &presence));
    for (size_t i = 0; i < presence.count; i++)
        if (is_unsent(d, presence.items[i].dot) &&
            st_text_starts(presence.items[i].value, ST_PRESENCE_DELETED))
            need(needed, 0, d->unsent_reason);
}

struct st_needed_version st_needed_version_of(const struct st_dropping *d, struct st_saves *h)
{
    const struct st_tracked *t = h->t;
    struct st_str path = st_str_of(st_tracked_name(t));
    size_t removal = st_map_get(&d->removed, 0, path), shown = st_map_get(&d->shown, 0, path);

    struct st_needed_version needed = {0};
    if (t->conflicts.count > 0)
        need(&needed, age_before_time(h, time_of_first_side(&t->conflicts)), "an open conflict");
    if (removal != 0)
        need(&needed, age_before_removal(h, &d->removals.list[removal - 1]), "a pending removal");
    if (t->presence.is_combined || t->presence.has_offer)
        need(&needed, SIZE_MAX, "a pending join");
    if (shown != 0)
        need(&needed, st_saves_age_of_edit(h, shown - 1), "a worktree that still has that version");
    if (d->sent != NULL)
        need_unsent_bases(d, h, &needed);
    return needed;
}
