/*
 * tracked_deletions.c - decides whether files that left a tracked directory were deleted on purpose.
 *
 * Usually they were. But a checkout removes files too, and so does an unmounted disk or a mistaken
 * `rm -r`. Those must not empty the other replicas, so the operator is asked.
 */
#include "api/files/tracked/tracked_rules.h"

#include "base/util/hash_map.h"

/* Fewer files than this are no mass deletion, however small the directory is. */
#define MASS_DELETION_MIN 10
/* A running `rm -r` removes another file within this time, and an editor has put its own back. */
#define SETTLE_MS 25
/* So a program that never stops deleting delays an update by two seconds at most. */
#define SETTLE_TRIES 80

static bool any_has_vanished(const struct st_file_list *r)
{
    for (size_t i = 0; i < r->count; i++)
        if (r->list[i].has_vanished)
            return true;
    return false;
}

/* Whether the file was on disk, with a known text, before this update. */
static bool was_there(const struct st_file_entry *e)
{
    return e->kind == ST_ENTRY_FILE && e->scope == ST_SCOPE_DIRECTORY && !e->is_dropped &&
           !e->is_new && e->content != 0 && e->base[0] != '\0';
}

static bool is_gone(strata *s, const struct st_file_entry *e)
{
    struct st_file_stamp stamp;
    char path[ST_PATH_SIZE];
    enum st_file_type type = st_files_stamp(s, e->path, &stamp);
    return (type == ST_TYPE_MISSING || type == ST_TYPE_DIRECTORY) &&
           st_files_path(s, e->path, path) == STRATA_OK;
}

/* Looks at all files again. False: the same ones are missing. */
static bool look_again(strata *s)
{
    struct st_file_list *r = &s->files->registry;
    bool differs = false;
    for (struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        bool is_missing = was_there(e) && is_gone(s, e);
        differs = differs || is_missing != e->has_vanished;
        e->has_vanished = is_missing;
    }
    return differs;
}

static struct st_str content_key(const struct st_file_entry *e)
{
    return (struct st_str){(const char *)&e->content, sizeof e->content};
}

/* A file whose content a new file has was renamed, and is not lost. */
static bool is_mass_deletion(const struct st_file_list *r, const char *directory)
{
    struct st_map appeared = {0};
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (e->is_new)
            ++*st_map_at(&appeared, 0, content_key(e));

    size_t total = 0, lost = 0;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        if (!was_there(e) || !st_path_is_within(e->path, directory))
            continue;
        total++;
        if (e->has_vanished && st_map_get(&appeared, 0, content_key(e)) > 0)
            --*st_map_at(&appeared, 0, content_key(e));
        else
            lost += e->has_vanished;
    }
    (void)st_map_release(&appeared); /* without memory, more count as lost, which is safe */
    return lost >= MASS_DELETION_MIN && 2 * lost > total;
}

static void ask(strata *s, const char *directory, const char *reason)
{
    struct st_file_list *r = &s->files->registry;
    size_t count = 0;
    for (struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        if (!e->has_vanished || !st_path_is_within(e->path, directory))
            continue;
        e->has_vanished = false;
        e->content = 0;
        e->looked_ns = 0;
        st_entry_set_problem(s, e, ST_PROBLEM_VANISHED, reason);
        count++;
    }
    if (count > 0)
        st_lib_notice(s,
                      "%zu %s missing from %s, and %s; nothing is deleted on other replicas "
                      "until you decide: strata pending",
                      count, count == 1 ? "file is" : "files are", directory, reason);
}

int st_vanished_settle(strata *s)
{
    struct st_file_list *r = &s->files->registry;
    if (!any_has_vanished(r))
        return STRATA_OK;

    for (int i = 0; i < SETTLE_TRIES; i++) {
        s->log.env->sleep_ns(s->log.env->ctx, SETTLE_MS * ST_NS_PER_MS);
        if (!look_again(s))
            break;
    }

    bool head_moved = st_git_head_moved(s);
    for (const struct st_file_entry *rule = r->list; rule < r->list + r->count; rule++) {
        if (rule->kind != ST_ENTRY_RULE || rule->scope != ST_SCOPE_DIRECTORY)
            continue;
        if (head_moved)
            ask(s, rule->path, "Git has moved HEAD");
        else if (is_mass_deletion(r, rule->path))
            ask(s, rule->path, "that is over half of its files");
    }

    int code = STRATA_OK;
    for (struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        if (e->has_vanished && code == STRATA_OK)
            code = st_document_delete(s, e);
        e->has_vanished = false;
    }
    return code;
}
