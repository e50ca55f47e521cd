/*
 * fetch_detect.c - whether a `git fetch` brought records, without starting git.
 *
 * Git writes a reference into a file of its own, by renaming; so the directory changes. When it
 * packs references, it replaces the file packed-refs. With the other format of references
 * (reftable) it replaces reftable/tables.list. The mark covers all of these. It also covers our own
 * reference, which may be ahead of a state that was restored.
 */
#include "engine/sync/sync_internal.h"

#include <errno.h>
#include <inttypes.h>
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
    struct ref_walk w = {env, out, git_dir};
    *out = (struct st_fetched_mark){0};
    (void)add_entry(&w, "packed-refs");
    (void)add_entry(&w, "reftable/tables.list");
    out->packed = out->value;
    (void)add_entry(&w, "refs/strata-remote");
    (void)add_entry(&w, "refs/strata");
}

/* --- what was kept ---------------------------------------------------------------------------- */

/* <state>/sync/fetched-mark has two such lines: the mark, and its packed part. */
#define MARK_SIZE 17 /* 16 hex digits, newline */

/* A mark holds for one epoch: a restore may leave the file of a later time in place. */
static uint64_t kept_form(const struct st_log *log, uint64_t value)
{
    return value != 0 ? value ^ st_log_writer(log).epoch : 0;
}

static struct st_pathname mark_path(const struct st_log *log)
{
    return st_path_in(log->dir, "sync/fetched-mark");
}

/* A value of 0, as without references, needs no file. */
static bool is_kept(const struct st_log *log, size_t line, uint64_t value)
{
    char text[2 * MARK_SIZE + 1];
    uint64_t kept = 0;
    if (value != 0 &&
        st_file_head(mark_path(log).text, text, sizeof text) >= (ssize_t)((line + 1) * MARK_SIZE))
        (void)st_parse_hex64(text + line * MARK_SIZE, &kept);
    return kept == kept_form(log, value);
}

bool st_fetched_is_known(const struct st_log *log, const struct st_fetched_mark *mark)
{
    return is_kept(log, 0, mark->value);
}

void st_fetched_keep(const struct st_log *log, const struct st_fetched_mark *mark)
{
    uint64_t now_ns = log->env->wall_ms(log->env->ctx) * ST_NS_PER_MS;
    bool settled = now_ns > mark->changed_ns + SETTLED_NS || now_ns + SETTLED_NS < mark->changed_ns;
    (void)st_file_print(mark_path(log).text, ST_FILE_IN_PLACE, "%016" PRIx64 "\n%016" PRIx64 "\n",
                        settled ? kept_form(log, mark->value) : 0, kept_form(log, mark->packed));
}

/* --- the references themselves ---------------------------------------------------------------- */

struct loose_refs {
    const struct st_log *log;
    const char *git_dir;
    const char *space; /* that is being listed, with a slash at the end */
    struct st_known_commits known;
};

static bool has_only_known(const struct st_log *log, const char *git_dir, const char *space);

/* Ends the listing at the first reference that may have news. */
static int check_entry(void *arg, const char *name)
{
    const struct loose_refs *refs = arg;
    char ref[ST_PATH_SIZE], id[ST_OBJECT_ID_SIZE];
    uint64_t replica, generation;
    if (snprintf(ref, sizeof ref, "%s%s/", refs->space, name) >= (int)sizeof ref)
        return -ENAMETOOLONG;
    if (!st_ref_name_parse(name, &replica, &generation))
        return has_only_known(refs->log, refs->git_dir, ref) ? 0 : -EEXIST;

    ref[strlen(ref) - 1] = '\0';
    bool is_known =
        replica >= ST_SIGNPOST_FIRST ||
        (st_git_read_loose_ref(refs->git_dir, ref, id) && st_known_commits_have(&refs->known, id));
    return is_known ? 0 : -EEXIST;
}

static bool has_only_known(const struct st_log *log, const char *git_dir, const char *space)
{
    struct st_pathname dir = st_path_in(git_dir, "%s", space);
    if (!st_is_directory(dir.text))
        return true;

    struct loose_refs refs = {log, git_dir, space, st_known_commits_read(log, space)};
    int result = log->env->list(log->env->ctx, dir.text, check_entry, &refs);
    st_known_commits_release(&refs.known);
    return result >= 0;
}

bool st_fetched_is_received(const struct st_log *log, const char *git_dir,
                            const struct st_fetched_mark *mark)
{
    return is_kept(log, 1, mark->packed) && has_only_known(log, git_dir, ST_REMOTE_PREFIX) &&
           has_only_known(log, git_dir, ST_REF_PREFIX);
}
