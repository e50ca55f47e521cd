/* land_target.c - see land_target.h. */
#include "runner/merge_queue/land_target.h"

#include "api/commits/git_target.h"
#include "base/os/trace.h"
#include "base/util/text_scan.h"
#include "runner/merge_queue/land_checkout.h"
#include "runner/merge_queue/land_edits.h"
#include "runner/merge_queue/land_notes.h"
#include "runner/merge_queue/land_sandbox.h"

/* A remote that says that it lacks the ref is there. */
static bool after_fetch(struct land_git *g, bool has_fetched)
{
    g->remote_is_away = !has_fetched && !g->runner.lacks_remote_ref;
    return has_fetched;
}

static bool fetch(struct land_git *g, const char *remote, const char *from, const char *to)
{
    const char *refspec = land_format(g, "+%s:%s", from, to);
    const char *const args[] = {
        "fetch", "--quiet", "--no-tags", "--no-write-fetch-head", "--no-recurse-submodules", "--",
        remote,  refspec,   NULL};
    return after_fetch(g, land_ask_remote(g, args));
}

static bool push(struct land_git *g, const char *remote, const char *refspec)
{
    const char *const args[] = {"push", "--quiet", "--no-follow-tags", "--", remote, refspec, NULL};
    return land_ask_remote(g, args);
}

bool land_target_read(struct land_git *g, const char *name, struct land_target *out)
{
    struct st_git_target place;
    *out = (struct land_target){.name = name};
    if (st_git_target_find(land_root(g), name, &place) != ST_OK)
        return land_git_failed(g);

    const char *ref = land_format(g, "%s", place.ref);
    out->ref = ref;
    out->branch = land_format(g, "%s", place.branch);
    out->remote = place.remote[0] != '\0' ? land_format(g, "%s", place.remote) : NULL;
    if (!after_fetch(g, st_git_target_fetch(land_root(g), &place) == ST_OK || land_git_failed(g)))
        return false;

    /* One look gives both hashes, so they belong together even if the branch is moving. */
    if (!st_git_do(land_root(g), "log", "-1", "--format=%H%n%T", "--ignore-missing", ref, "--"))
        return false;
    out->tip = land_git_hash(g, 0);
    out->tree = land_git_hash(g, 1);
    if (!st_object_id_valid(out->tip.text))
        return land_trouble(g, "this repository has no branch %s", name);
    return true;
}

bool land_target_fetch(struct land_git *g, const struct land_target *target, const char *commit)
{
    land_confined_fetch(g, target, commit);
    if (st_git_has_commit(land_root(g), commit))
        return true;
    if (!land_git_answered(g))
        return false;
    if (target->remote == NULL)
        return land_trouble(g,
                            "this repository lacks the commit %s; run `strata land` where it was "
                            "made, or land on a remote's branch",
                            commit);

    const char *pin = land_format(g, ST_LANDING_PINS "%s", commit);
    return fetch(g, target->remote, pin, pin);
}

/* A failure does not say why. After a broken connection, the push may have arrived. And a remote that
 * can no longer be read has not refused anything. */
static enum land_moved why_not_moved(struct land_git *g, const struct land_target *target,
                                     enum land_moved moved)
{
    const char *trouble = g->trouble;
    struct land_target now;
    bool is_read = land_target_read(g, target->name, &now);
    g->trouble = trouble;

    if (!is_read)
        return moved == LAND_MOVE_REFUSED ? LAND_MOVE_TROUBLE : moved;
    return strcmp(now.tip.text, target->tip.text) != 0 ? LAND_MOVE_OVERTAKEN : moved;
}

static bool push_large_files(struct land_git *g, const char *remote, const char *result)
{
    return st_git_push_large_files(land_root(g), g->common, remote, result) == ST_OK ||
           land_git_failed(g);
}

/* Without force, the remote refuses if its branch has a commit that the result lacks. But it would
 * accept the result after a person has taken commits off the branch, so we look first. */
static enum land_moved move_remote(struct land_git *g, const struct land_target *target,
                                   const char *result)
{
    struct land_target now;
    if (!push_large_files(g, target->remote, result) || !land_target_read(g, target->name, &now))
        return LAND_MOVE_TROUBLE;
    if (strcmp(now.tip.text, target->tip.text) != 0)
        return LAND_MOVE_OVERTAKEN;

    bool pushed = push(g, target->remote, land_format(g, "%s:%s", result, target->branch));
    return pushed ? LAND_MOVED : LAND_MOVE_REFUSED;
}

enum land_moved land_target_look(struct land_git *g, const struct land_scratch *scratch,
                                 const struct land_target *target, const char *result)
{
    const char *tree;
    enum land_moved found = land_checkout_find(g, target, &tree);
    if (found != LAND_MOVED)
        return found;

    land_checkout_clear_locks(g, scratch, target, tree);
    const char *locks[] = {land_format(g, "%s/%s.lock", g->common, target->branch),
                           tree != NULL ? land_format(g, "%s/index.lock", land_git_dir(g, tree))
                                        : ""};
    for (size_t i = 0; i < sizeof locks / sizeof *locks; i++) {
        if (st_exists(locks[i])) {
            land_trouble(g, "Git's lock %s exists", locks[i]);
            return LAND_MOVE_WAITS;
        }
    }

    ST_AUTO(st_buf_release) struct st_buf stages = st_buf_new();
    return tree != NULL ? land_edits_look(g, scratch, target, tree, result, &stages) : LAND_MOVED;
}

static enum land_moved move_local(struct land_git *g, const struct land_scratch *scratch,
                                  const struct land_target *target, const char *result)
{
    const char *tree;
    enum land_moved found = land_checkout_find(g, target, &tree);
    if (found != LAND_MOVED)
        return found;

    land_checkout_clear_locks(g, scratch, target, tree);
    if (tree != NULL)
        return land_checkout_move(g, scratch, target, tree, result);

    if (!st_git_do(land_git_to_the_end(g), "update-ref", "-m", "strata land", target->branch,
                   result, target->tip.text))
        return LAND_MOVE_TROUBLE;

    land_checkout_catch_up(g, target, result);
    return LAND_MOVED;
}

enum land_moved land_target_move(struct land_git *g, const struct land_scratch *scratch,
                                 const struct land_target *target, const char *result)
{
    enum land_moved moved = target->remote != NULL ? move_remote(g, target, result)
                                                   : move_local(g, scratch, target, result);
    if (moved == LAND_MOVED || moved == LAND_MOVE_OVERTAKEN)
        return moved;
    return why_not_moved(g, target, moved);
}

bool land_target_follow(strata *s, struct land_git *g, const struct land_scratch *scratch,
                        const struct land_target *target, const char *result)
{
    const char *tree;
    struct land_target local = *target;
    local.is_pull = true;
    if (land_checkout_find(g, target, &tree) != LAND_MOVED)
        return false;
    if (tree == NULL)
        return true;
    if (!st_git_resolve(land_root(g), target->branch, local.tip.text) ||
        !st_git_is_ancestor(land_root(g), local.tip.text, target->tip.text))
        return land_trouble(g, "it has commits that %s lacks", target->name);

    /* A sync may have brought what other machines have landed. In one step, that would conflict with the result. */
    bool is_behind = strcmp(local.tip.text, target->tip.text) != 0;
    if (is_behind && move_local(g, scratch, &local, target->tip.text) != LAND_MOVED)
        return false;

    (void)strata_files_update(s, 0, NULL); /* so the result does not count as pulled */
    return move_local(g, scratch, target, result) == LAND_MOVED;
}

/* The commits with which the task has come back, with a comma behind each. */
static const char *earlier_commits(struct land_git *g, const struct land_scratch *scratch,
                                   const char *task)
{
    const char *notes = land_notes_read(g, st_path_in(scratch->home.text, "pins").text);
    const char *commits = land_note_find(g, notes, task);
    return commits != NULL ? commits : "";
}

void land_target_note_pin(struct land_git *g, const struct land_scratch *scratch, const char *task,
                          const char *commit)
{
    const char *earlier = earlier_commits(g, scratch, task);
    if (strstr(earlier, commit) == NULL)
        land_note_add(st_path_in(scratch->home.text, "pins").text, task,
                      land_format(g, "%s%s,", earlier, commit));
}

void land_target_unpin(struct land_git *g, const struct land_scratch *scratch,
                       const struct land_target *target, const char *task, const char *commit)
{
    for (char *rest = land_format(g, "%s%s", earlier_commits(g, scratch, task), commit);
         rest != NULL;) {
        const char *pinned = strsep(&rest, ",");
        if (!st_object_id_valid(pinned))
            continue;

        const char *pin = land_format(g, ST_LANDING_PINS "%s", pinned);
        if (target->remote != NULL && !push(g, target->remote, land_format(g, ":%s", pin)))
            ST_TRACE("land: the remote keeps the pin of %.12s", pinned);
        (void)st_git_do(land_git_to_the_end(g), "update-ref", "-d", pin);
    }
}
