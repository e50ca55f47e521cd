/*
 * audit_undone.c - finds the tasks of whose change the target's files show nothing.
 *
 * A merge can drop a change without any commit that reverts it, as when a person amends that merge. But a
 * later task may also have replaced those files on purpose. So this is no finding: the task is unverified.
 */
#include "actions/audit/audit_undone.h"

#include "base/util/text_scan.h"

/* The scopes of the map. */
enum { FILE_BY_PATH, FILE_BY_OBJECT, UNDONE_BY_RESULT };

struct undone_search {
    struct st_str files; /* the listing of the target's tree */
    struct st_map map;   /* FILE_BY_PATH: the offset of an entry's object, plus one */
};

/* An entry is "MODE TYPE OBJECT\tPATH". */
static void index_files(struct undone_search *search)
{
    for (struct st_str rest = search->files; rest.n > 0;) {
        struct st_str entry = st_take_until(&rest, '\0');
        (void)st_take_until(&entry, ' ');
        (void)st_take_until(&entry, ' ');

        size_t offset = (size_t)(entry.p - search->files.p);
        *st_map_at(&search->map, FILE_BY_OBJECT, st_take_until(&entry, '\t')) = true;
        *st_map_at(&search->map, FILE_BY_PATH, entry) = offset + 1;
    }
}

/* A change is ":OLD_MODE NEW_MODE OLD_OBJECT NEW_OBJECT STATUS". One of the mode alone never counts. */
static bool is_as_before(const struct undone_search *search, struct st_str change,
                         struct st_str path)
{
    (void)st_take_until(&change, ' ');
    (void)st_take_until(&change, ' ');
    struct st_str before = st_take_until(&change, ' ');
    struct st_str after = st_take_until(&change, ' ');

    size_t place = st_map_get(&search->map, FILE_BY_PATH, path);
    if (place == 0) {
        bool was_moved = st_map_get(&search->map, FILE_BY_OBJECT, after) != 0;
        return st_str_equal(change, ST_STR("A")) && !was_moved;
    }

    struct st_str now = {search->files.p + place - 1, before.n};
    return st_str_equal(now, before) && !st_str_equal(before, after);
}

/* Git prints the id of each result that has changes, and then these, each with its path. */
static void find_undone(struct undone_search *search, struct st_str changes)
{
    struct st_str result = ST_STR("");
    while (changes.n > 0) {
        struct st_str entry = st_take_until(&changes, '\0');
        if (!st_take_text(&entry, ":")) {
            result = entry;
            *st_map_at(&search->map, UNDONE_BY_RESULT, result) = true;
        } else if (!is_as_before(search, entry, st_take_until(&changes, '\0'))) {
            *st_map_at(&search->map, UNDONE_BY_RESULT, result) = false;
        }
    }
}

static bool is_candidate(const struct audit_history *h, const struct audit_claim *claim,
                         const char *target)
{
    /* The files of an undo are as before once the undone task has been done again. */
    return !claim->is_undo && claim->verdict == AUDIT_VERIFIED &&
           strcmp(claim->target, target) == 0 && strcmp(claim->commit, claim->result) == 0 &&
           audit_history_find(h, claim->result) != 0 && audit_history_find(h, claim->base) != 0;
}

enum st_code audit_undone_judge(struct audit_landing *a, struct audit_history *h,
                                const char *target)
{
    ST_AUTO(st_buf_release) struct st_buf moves = st_buf_new();
    for (size_t i = 0; i < a->claim_count; i++)
        if (is_candidate(h, &a->claims[i], target))
            st_buf_printf(&moves, "%s %s\n", a->claims[i].result, a->claims[i].base);
    a->failed |= moves.failed;
    if (moves.n == 0)
        return ST_OK;

    const char *const list[] = {"ls-tree", "-r", "-z", "--full-tree", h->tip, NULL};
    const char *const compare[] = {"diff-tree",    "--stdin",       "-r", "-z", "--raw",
                                   "--no-renames", "--no-relative", NULL};
    struct undone_search search = {0};
    struct st_str changes;
    enum st_code code = audit_history_ask(h, (struct st_git_call){.args = list}, &search.files);
    if (code == ST_OK)
        code = audit_history_ask(
            h, (struct st_git_call){.args = compare, .input = st_buf_str(&moves)}, &changes);
    if (code != ST_OK)
        return code;

    index_files(&search);
    find_undone(&search, changes);
    for (size_t i = 0; i < a->claim_count; i++) {
        struct audit_claim *claim = &a->claims[i];
        if (!is_candidate(h, claim, target) ||
            !st_map_get(&search.map, UNDONE_BY_RESULT, st_str_of(claim->result)))
            continue;

        claim->verdict = AUDIT_UNVERIFIED;
        claim->why = "it landed, but each file that it changed is again as it was before";
    }

    a->failed |= !st_map_release(&search.map);
    return ST_OK;
}
