/*
 * fetch_detect.c - whether a `git fetch` brought records, without starting git.
 *
 * Git writes a reference into a file of its own, by renaming; so the directory changes. When it
 * packs references, it replaces the file packed-refs. With the other format of references
 * (reftable) it replaces reftable/tables.list. The mark covers all of these. It also covers our own
 * reference, which may be ahead of a state that was restored.
 */
#include "engine/sync/sync_internal.h"

#include <stdio.h>

/* The clock of a file system moves in ticks: of some ms on Linux, of a second elsewhere. So a
 * directory that has just changed may change again without a sign. ns. */
#define SETTLED_NS (1000 * ST_NS_PER_MS)

struct ref_walk {
    const struct st_env *env;
    struct st_fetched_mark *mark;
    const char *dir; /* that is being listed */
};

static bool add_file(struct ref_walk *w, const char *path)
{
    struct st_file_info f;
    if (w->env->look(w->env->ctx, path, &f) < 0)
        return false;
    const uint64_t what[] = {f.inode, f.changed_ns, f.size};
    w->mark->value += st_checksum((const char *)what, sizeof what);
    if (f.changed_ns > w->mark->changed_ns)
        w->mark->changed_ns = f.changed_ns;
    return f.is_directory;
}

/* References of replicas are what the directories hold; a remote's name may have a slash. */
static int add_entry(void *arg, const char *name)
{
    struct ref_walk *w = arg;
    char path[ST_PATH_SIZE];
    uint64_t replica, generation;
    if (st_ref_name_parse(name, &replica, &generation))
        return 0;
    if (snprintf(path, sizeof path, "%s/%s", w->dir, name) < (int)sizeof path && add_file(w, path))
        (void)w->env->list(w->env->ctx, path, add_entry, &(struct ref_walk){w->env, w->mark, path});
    return 0;
}

void st_fetched_mark(const struct st_env *env, const char *git_dir, struct st_fetched_mark *out)
{
    static const char *const names[] = {"refs/strata-remote", "refs/strata", "packed-refs",
                                        "reftable/tables.list"};
    struct ref_walk w = {env, out, git_dir};
    *out = (struct st_fetched_mark){0};
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
        (void)add_entry(&w, names[i]);
}

/* --- what was kept ---------------------------------------------------------------------------- */

#define MARK_SIZE 17 /* 16 hex digits, newline */

/* A mark holds for one epoch: a restore may leave the file of a later time in place. */
static uint64_t kept_value(const struct st_log *log, const struct st_fetched_mark *mark)
{
    return mark->value != 0 ? mark->value ^ st_log_writer(log).epoch : 0;
}

bool st_fetched_is_known(const struct st_log *log, const struct st_fetched_mark *mark)
{
    char path[ST_PATH_SIZE], text[MARK_SIZE + 1];
    uint64_t known = 0; /* as without references */
    if (snprintf(path, sizeof path, "%s/sync/fetched-mark", log->dir) >= (int)sizeof path)
        return true;
    if (mark->value != 0 && st_file_head(path, text, sizeof text) == MARK_SIZE)
        (void)st_parse_hex64(text, &known);
    return known == kept_value(log, mark);
}

void st_fetched_keep(struct st_sync *y, const struct st_fetched_mark *mark)
{
    const struct st_env *env = y->log->env;
    char path[ST_PATH_SIZE], text[MARK_SIZE + 1];
    uint64_t now_ns = env->wall_ms(env->ctx) * ST_NS_PER_MS;
    bool settled = now_ns > mark->changed_ns + SETTLED_NS || now_ns + SETTLED_NS < mark->changed_ns;
    if (!settled || st_sync_path(y, "fetched-mark", path) != ST_OK)
        return;
    snprintf(text, sizeof text, "%016llx\n", (unsigned long long)kept_value(y->log, mark));
    (void)st_file_write(path, ST_FILE_IN_PLACE, st_str_of(text));
}
