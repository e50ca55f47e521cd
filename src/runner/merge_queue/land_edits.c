/* land_edits.c - see land_edits.h. */
#include "runner/merge_queue/land_edits.h"

#include "api/internal/run_sharing.h"
#include "base/git/git_changes.h"
#include "base/os/file_replace.h"
#include "base/util/text_scan.h"
#include "engine/merge/checkboxes.h"
#include "engine/merge/line_merge.h"
#include "runner/worktrees/worktree_setup.h"

#include <stdlib.h>

/* The paths of one call of Git, so that the command line stays short enough. */
#define BATCH_COUNT ST_GIT_CHANGES_PATHS_MAX
/* The paths that a message names. */
#define NAMED_MAX 10

/* A file that the commit changes. A hash is NULL where the file is missing. */
struct changed_file {
    const char *path, *mode, *before, *after;
};

struct edit_search {
    struct land_git *git;
    const char *tree;
    strata *s; /* on that tree; opened when it is first needed */
    struct st_buf *stages;
    const char *named; /* the first paths that are in the way */
    size_t count;      /* of all of them */
};

/* The last output, with its NUL bytes. */
static struct st_str keep_output(struct land_git *g)
{
    const char *copy = st_arena_text(&g->texts, st_buf_str(&g->out));
    out_need_memory(copy != NULL);
    ST_ASSERT(copy != NULL);
    return (struct st_str){copy, g->out.n};
}

static const char *take_word(struct land_git *g, struct st_str *line)
{
    struct st_str word = st_take_until(line, ' ');
    return land_format(g, "%.*s", (int)word.n, word.p);
}

static const char *take_hash(struct land_git *g, struct st_str *line)
{
    const char *hash = take_word(g, line);
    return hash[strspn(hash, "0")] == '\0' ? NULL : hash;
}

/* An entry of diff-tree is ":MODE MODE HASH HASH STATUS", a NUL, the path and a NUL. */
static struct changed_file take_change(struct land_git *g, struct st_str *rest)
{
    struct changed_file file;
    struct st_str line = st_take_until(rest, '\0');
    (void)st_take_until(&line, ' ');
    file.mode = take_word(g, &line);
    file.before = take_hash(g, &line);
    file.after = take_hash(g, &line);
    file.path = st_take_until(rest, '\0').p;
    return file;
}

/* To add "a/b", Git would remove a file "a". Then that is the path to ask about. */
static const char *path_at_risk(struct edit_search *e, const char *path)
{
    for (const char *slash = strchr(path, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
        struct st_pathname above = st_path_in(e->tree, "%.*s", (int)(slash - path), path);
        if (st_is_link(above.text) || st_is_file(above.text))
            return land_format(e->git, "%.*s", (int)(slash - path), path);
    }
    return path;
}

/* --- files of Strata -------------------------------------------------------------------------- */

static bool read_blob(struct edit_search *e, const char *path, const char *hash, struct st_str *out)
{
    struct land_git *g = e->git;
    *out = ST_STR("");
    if (hash == NULL)
        return true;
    if (!st_git_do(land_git_in(g, e->tree), "cat-file", "--filters",
                   land_format(g, "--path=%s", path), hash))
        return false;

    *out = keep_output(g);
    return true;
}

/* The state gets the person's edits first. So they are kept, whatever happens to the file. */
static bool open_workspace(struct edit_search *e)
{
    if (e->s != NULL)
        return true;

    strata_options options = {.size = sizeof options};
    strata_error error;
    return strata_open(e->tree, &options, &e->s, &error) == STRATA_OK &&
           strata_files_update(e->s, STRATA_FILES_EDITS, NULL) == STRATA_OK;
}

static void note_overlap(void *overlaps, size_t line, const char *base, size_t base_size,
                         const char *ours, size_t ours_size, const char *theirs, size_t theirs_size)
{
    (void)line;
    (void)base;
    (void)base_size;
    (void)ours;
    (void)ours_size;
    (void)theirs;
    (void)theirs_size;
    *(bool *)overlaps = true;
}

struct queue_search {
    const char *path;
    bool found;
};

static int find_adopted(void *arg, const strata_view *view)
{
    struct queue_search *search = arg;
    bool is_adopted_queue = view->adopted && strcmp(view->name, "queue") == 0;
    search->found = is_adopted_queue && strcmp(view->path, search->path) == 0;
    return search->found;
}

/* The file shows the tasks as they are now, and the commit as they were. So where both have changed a
 * line, the file wins. NULL: it is no adopted queue. */
static char *merge_adopted_queue(struct edit_search *e, const char *path,
                                 const struct st_str versions[3], size_t *size)
{
    struct queue_search search = {.path = path};
    (void)strata_view_each(e->s, find_adopted, &search);
    if (!search.found)
        return NULL;

    struct st_buf merged = {.alloc = st_alloc_libc()};
    size_t overlaps;
    out_need_memory(st_lines_merge(versions[0], versions[1], versions[2], ST_PREFER_A, &merged,
                                   &overlaps) == ST_OK);
    *size = merged.n;
    return merged.p;
}

static char *merge_ticks(const struct st_str versions[3], size_t *size)
{
    ST_AUTO(st_buf_release) struct st_buf merged = {.alloc = st_alloc_libc()};
    if (!st_ticks_merge(versions[0], versions[1], versions[2], &merged))
        return NULL;

    char *text = merged.p;
    *size = merged.n;
    merged = (struct st_buf){.alloc = merged.alloc};
    return text;
}

/* `versions`: the base, the file and the commit. NULL: the file is not Strata's, or a person has
 * changed the same prose as the commit. The caller frees the text. */
static char *merge_versions(struct edit_search *e, const char *path,
                            const struct st_str versions[3], size_t *size)
{
    const char *const texts[] = {versions[0].p, versions[1].p, versions[2].p};
    const size_t sizes[] = {versions[0].n, versions[1].n, versions[2].n};
    char *merged = merge_adopted_queue(e, path, versions, size);
    if (merged != NULL)
        return merged;

    int code = strata_file_merge(e->s, path, texts, sizes, &merged, size);

    bool overlaps = false;
    if (code == STRATA_NOT_FOUND && strata_has_view(texts[1], sizes[1]))
        code = strata_view_merge(e->s, texts, sizes, note_overlap, &overlaps, &merged, size);
    if (code == STRATA_OK && !overlaps)
        return merged;

    free(merged);
    return merge_ticks(versions, size);
}

static bool replace_if_unchanged(const char *path, const struct st_file_stamp *read,
                                 struct st_str text)
{
    struct st_draft draft;
    if (!st_draft_write(&draft, path, text, true))
        return false;

    struct st_file_stamp now = st_file_stamp_follow(path);
    if (st_file_stamp_equal(&now, read))
        return st_draft_commit(&draft);
    st_draft_discard(&draft);
    return false;
}

static bool merge_into_own_file(struct edit_search *e, const struct changed_file *file)
{
    struct st_pathname path = st_path_in(e->tree, "%s", file->path);
    ST_AUTO(st_buf_release) struct st_buf text = {.alloc = e->stages->alloc};
    struct st_file_stamp stamp;
    struct st_fault fault;
    if (!open_workspace(e) ||
        st_file_get(path.text, ST_FILE_SIZE_MAX, &text, &stamp, &fault) != ST_OK)
        return false;

    /* The agent has never seen this code, so its own file of that name must not replace it. */
    if (file->before == NULL && st_file_is_shared(e->s, file->path) &&
        st_file_is_code(e->s, file->path))
        return false;

    struct st_str versions[3] = {[1] = text.n > 0 ? st_buf_str(&text) : ST_STR("")};
    if (!read_blob(e, file->path, file->before, &versions[0]) ||
        !read_blob(e, file->path, file->after, &versions[2]))
        return false;

    size_t size;
    char *merged = merge_versions(e, file->path, versions, &size);
    if (merged == NULL)
        return false;

    struct st_str wanted = {merged, size};
    bool good =
        st_str_equal(wanted, versions[1]) || replace_if_unchanged(path.text, &stamp, wanted);
    free(merged);
    return good;
}

/* --- the search ------------------------------------------------------------------------------- */

static bool has_text_of_commit(struct edit_search *e, const struct changed_file *file)
{
    return st_git_do(land_git_in(e->git, e->tree), "hash-object", "--", file->path) &&
           strcmp(land_git_hash(e->git, 0).text, file->after) == 0;
}

/* `state`: the two letters of `git status`, for the index and for the file. */
static bool can_stay(struct edit_search *e, const struct changed_file *file, const char *state)
{
    struct st_pathname path = st_path_in(e->tree, "%s", file->path);
    if (file->after == NULL)
        return !st_exists(path.text) && !st_is_link(path.text) && strchr(" D", state[0]) != NULL;

    /* If the index and the file both have changes, the index may have the only copy of one. But Strata
     * itself stages a new shared file, and has recorded that text. */
    bool is_staged = strchr(" ?!", state[0]) == NULL;
    bool is_new_and_shared =
        state[0] == 'A' && open_workspace(e) && st_file_is_shared(e->s, file->path);
    if (is_staged && state[1] != ' ' && !is_new_and_shared)
        return false;
    if (!has_text_of_commit(e, file) && !merge_into_own_file(e, file))
        return false;

    st_buf_add_text(e->stages,
                    land_format(e->git, "%s %s\t%s", file->mode, file->after, file->path));
    st_buf_add_char(e->stages, '\0');
    return true;
}

static void note_in_the_way(struct edit_search *e, const char *path)
{
    if (e->count < NAMED_MAX)
        e->named = land_format(e->git, "%s%s%s", e->named, e->count > 0 ? ", " : "", path);
    e->count++;
}

static bool look_at_batch(struct edit_search *e, const struct changed_file *files, size_t count)
{
    const char *paths[BATCH_COUNT];
    for (size_t i = 0; i < count; i++)
        paths[i] = path_at_risk(e, files[i].path);

    struct st_git_changes_query query = {.dir = e->tree, .paths = paths, .path_count = count};
    ST_AUTO(st_git_changes_release) struct st_git_changes changes = {0};
    if (st_git_changes_read(land_root(e->git), &query, &changes) != ST_OK)
        return land_git_failed(e->git);

    for (struct st_git_change change; st_git_changes_next(&changes, &change);) {
        const char state[] = {change.staged, change.unstaged};
        const char *path = change.path;

        size_t i = 0;
        while (i < count && strcmp(files[i].path, path) != 0)
            i++;
        if (i == count || !can_stay(e, &files[i], state))
            note_in_the_way(e, path);
    }
    return true;
}

/* --- files that only leave Git ---------------------------------------------------------------- */

/* Those of the paths that the rules in `dir` ignore. Each has a NUL behind it. */
static bool list_ignored(struct land_git *g, const char *dir, struct st_str paths)
{
    struct st_git *git = land_git_in(g, dir);
    struct st_git_call call = {
        ST_GIT_ARGS("--no-literal-pathspecs", "check-ignore", "--no-index", "-z", "--stdin"),
        .input = paths};
    return st_git_do_call(git, call) || git->status == 1;
}

static void add_names(json_t *set, struct st_str names)
{
    while (names.n > 0)
        tree_name_set_add(set, st_take_until(&names, '\0').p);
}

/* `staying` may get other paths too. */
static bool find_staying(struct land_git *g, const struct land_scratch *scratch,
                         const struct land_target *target, const char *tree, const char *result,
                         json_t *staying)
{
    if (!st_git_do(land_git_in(g, tree), "diff-tree", "-r", "-z", "--name-only", "--no-renames",
                   "--diff-filter=D", target->tip.text, result))
        return false;

    struct st_str removed = keep_output(g);
    if (removed.n == 0)
        return true;
    if (!land_scratch_show(g, scratch, result))
        return false;

    /* Git refuses to judge a path beneath a link, and such a path cannot stay. */
    if (list_ignored(g, scratch->tree.text, removed))
        add_names(staying, st_buf_str(&g->out));
    if (json_object_size(staying) > 0 && list_ignored(g, tree, removed))
        for (struct st_str before = st_buf_str(&g->out); before.n > 0;)
            (void)json_object_del(staying, st_take_until(&before, '\0').p);

    const char *work_dir = target->work_dir;
    if (work_dir == NULL || !st_exists(st_path_in(work_dir, ".git").text))
        return true;
    if (!st_git_do(land_git_in(g, work_dir), "ls-files", "-z", "--others"))
        return false;

    add_names(staying, st_buf_str(&g->out));
    return true;
}

enum land_moved land_edits_look(struct land_git *g, const struct land_scratch *scratch,
                                const struct land_target *target, const char *tree,
                                const char *result, struct st_buf *stages)
{
    json_auto_t *staying = tree_name_set(ST_STR(""));
    if (!find_staying(g, scratch, target, tree, result, staying) ||
        !st_git_do(land_git_in(g, tree), "diff-tree", "-r", "-z", "--no-renames", target->tip.text,
                   result))
        return LAND_MOVE_TROUBLE;

    struct edit_search e = {.git = g, .tree = tree, .stages = stages, .named = ""};
    bool good = true;
    for (struct st_str rest = keep_output(g); good && rest.n > 0;) {
        struct changed_file files[BATCH_COUNT];
        size_t count = 0;
        while (count < BATCH_COUNT && rest.n > 0) {
            struct changed_file file = take_change(g, &rest);
            if (file.after == NULL && json_object_get(staying, file.path) != NULL)
                st_buf_add_item(stages,
                                st_str_of(land_format(g, "0 %s\t%s", file.before, file.path)));
            else
                files[count++] = file;
        }
        good = count == 0 || look_at_batch(&e, files, count);
    }
    strata_close(e.s);
    out_need_memory(!stages->failed);

    if (!good)
        return LAND_MOVE_TROUBLE;
    if (e.count == 0)
        return LAND_MOVED;

    const char *more =
        e.count > NAMED_MAX ? land_format(g, " and %zu more", e.count - NAMED_MAX) : "";
    land_trouble(g, "uncommitted edits in %s are in the way: %s%s", tree, e.named, more);
    return LAND_MOVE_WAITS;
}
