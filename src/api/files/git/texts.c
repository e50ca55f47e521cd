/* texts.c - see texts.h. */
#include "api/files/git/texts.h"

#include "api/files/versions/merge_sides.h"
#include "api/files/versions/stored_bytes.h"
#include "api/internal/front_git.h"
#include "base/git/git_layout.h"

#include <stdio.h>

/* --- the index -------------------------------------------------------------------------------- */

static void map_entries(struct st_git_activity *a, struct st_git_listing *listing)
{
    struct st_str rest = st_buf_str(&listing->text);
    struct st_index_file file;
    for (size_t offset = 0; st_index_file_take(&rest, &file); offset = listing->text.n - rest.n)
        *st_map_at(&listing->offsets, 0, file.path) = offset + 1;

    listing->is_read = true;
    if (listing->offsets.failed)
        st_fail(&a->git.unanswered, ST_NO_MEMORY, "out of memory");
}

static struct st_index_file find_entry(const struct st_git_listing *listing, const char *path)
{
    struct st_index_file file = {0};
    size_t found = st_map_get(&listing->offsets, 0, st_str_of(path));
    if (found != 0) {
        struct st_str rest = st_text_from(st_buf_str(&listing->text), found - 1);
        (void)st_index_file_take(&rest, &file);
    }
    return file;
}

struct st_str st_git_staged_files(struct st_git_activity *a)
{
    if (!a->index.is_read) {
        struct st_git_call call = {ST_GIT_ARGS(ST_LIST_INDEX, "--"), .out = &a->index.text};
        if (!st_git_list_tracked(a, call))
            (void)st_git_no_answer(&a->git, NULL);
        map_entries(a, &a->index);
    }
    return st_buf_str(&a->index.text);
}

struct st_index_file st_git_staged(struct st_git_activity *a, const char *path)
{
    (void)st_git_staged_files(a);
    return find_entry(&a->index, path);
}

/* A damaged copy must not stop all updates, so it counts as empty. */
static void read_index_copy(struct st_git_activity *a, struct st_pathname copy,
                            struct st_git_listing *listing)
{
    char variable[ST_PATH_SIZE + 16];
    snprintf(variable, sizeof variable, "GIT_INDEX_FILE=%s", copy.text);
    struct st_git_call call = {ST_GIT_ARGS(ST_LIST_INDEX, "--"), ST_GIT_ARGS(variable),
                               .out = &listing->text};
    (void)st_git_list_tracked(a, call);
    map_entries(a, listing);
}

struct st_index_file st_git_last_staged(struct st_git_activity *a, const char *path)
{
    if (!a->last_index.is_read)
        read_index_copy(a, st_git_index_copy(a->s), &a->last_index);
    return find_entry(&a->last_index, path);
}

struct st_index_file st_git_staged_after_write(struct st_git_activity *a, const char *path)
{
    if (!a->written_index.is_read)
        read_index_copy(a, st_git_own_file(a->s->files->root, ST_GIT_WRITTEN_INDEX),
                        &a->written_index);
    return find_entry(&a->written_index, path);
}

bool st_git_is_filtered(struct st_git_activity *a, const char *path)
{
    if (!a->filtered.is_read) {
        if (!st_git_read(&a->git, &a->filtered.text, ST_LIST_INDEX, "--",
                         ":(exclude,attr:!filter !ident !working-tree-encoding)"))
            (void)st_git_no_answer(&a->git, NULL);
        map_entries(a, &a->filtered);
    }
    return find_entry(&a->filtered, path).blob.n > 0;
}

/* --- texts ------------------------------------------------------------------------------------ */

struct git_word {
    char text[ST_OBJECT_ID_SIZE + ST_PATH_SIZE + 16];
};

static struct git_word word_of(struct st_str start, const char *separator, const char *end)
{
    struct git_word word;
    snprintf(word.text, sizeof word.text, "%.*s%s%s", (int)start.n, start.p, separator, end);
    return word;
}

void st_git_texts_release(struct st_git_texts *texts)
{
    st_arena_reset(&texts->arena);
}

bool st_git_texts_equal(struct st_git_text a, struct st_git_text b)
{
    return a.exists == b.exists && st_str_equal(a.lines, b.lines);
}

static struct st_str keep(struct st_git_texts *texts, struct st_str text, bool has_failed)
{
    const char *copy = has_failed ? NULL : st_arena_text(&texts->arena, text);
    if (copy != NULL)
        return (struct st_str){copy, text.n};

    st_fail(&texts->activity->git.unanswered, ST_NO_MEMORY, "out of memory");
    return ST_STR("");
}

struct st_git_text st_git_text_of_bytes(struct st_git_texts *texts, struct st_str bytes)
{
    ST_AUTO(st_buf_release) struct st_buf lines = st_buf_new();
    struct st_git_text text = {.exists = true, .bytes = keep(texts, bytes, false)};
    text.form = st_tracked_lines_of(texts->t, bytes, &lines);

    bool is_plain = st_str_equal(st_buf_str(&lines), bytes);
    text.lines = is_plain ? text.bytes : keep(texts, st_buf_str(&lines), lines.failed);
    return text;
}

static struct st_git_text read_object(struct st_git_texts *texts, const char *name)
{
    ST_AUTO(st_buf_release) struct st_buf converted = st_buf_new();
    struct st_git *git = &texts->activity->git;
    const char *path = texts->t->e->path;
    struct st_str bytes;
    enum st_code code = st_git_object_read(git, name, ST_FILE_SIZE_MAX, &bytes);
    if (code == ST_OK && st_git_is_filtered(texts->activity, path)) {
        struct git_word option = word_of(ST_STR("--path"), "=", path);
        if (!st_git_read(git, &converted, "cat-file", "--filters", option.text, name))
            code = git->fault->code;
        bytes = st_buf_str(&converted);
    }
    if (code == ST_OK)
        return st_git_text_of_bytes(texts, bytes);

    (void)st_git_no_answer(git, NULL);
    return (struct st_git_text){.exists = code == ST_LIMIT, .is_too_large = code == ST_LIMIT};
}

struct st_git_text st_git_text_of_blob(struct st_git_texts *texts, struct st_str blob)
{
    if (blob.n == 0)
        return (struct st_git_text){0};
    return read_object(texts, word_of(blob, "", "").text);
}

/* Git runs a filter only on the way into or out of its objects. */
static bool store_blob(struct st_git *git, const char *option, struct st_str bytes,
                       char blob[ST_OBJECT_ID_SIZE])
{
    struct st_git_call call = {ST_GIT_ARGS("hash-object", "-w", "--stdin", option), .input = bytes};
    return st_git_make(git, call, blob) == ST_OK || st_git_no_answer(git, NULL);
}

struct st_git_text st_git_text_smudge(struct st_git_texts *texts, struct st_str content)
{
    char blob[ST_OBJECT_ID_SIZE];
    if (!store_blob(&texts->activity->git, "--no-filters", content, blob))
        return (struct st_git_text){0};
    return read_object(texts, blob);
}

struct st_str st_git_text_clean(struct st_git_texts *texts, struct st_str bytes)
{
    struct st_git *git = &texts->activity->git;
    struct git_word as_path = word_of(ST_STR("--path"), "=", texts->t->e->path);
    char blob[ST_OBJECT_ID_SIZE];
    struct st_str content;
    if (store_blob(git, as_path.text, bytes, blob) &&
        st_git_object_read(git, blob, ST_GIT_OUTPUT_MAX, &content) == ST_OK)
        return keep(texts, content, false);

    st_fail(&git->unanswered, ST_IO, "Git's filter has failed on %s", texts->t->e->path);
    return ST_STR("");
}

bool st_git_blob_is(const struct st_git_texts *texts, struct st_str blob, struct st_git_text text)
{
    ST_AUTO(st_git_texts_release) struct st_git_texts brief = {texts->activity, .t = texts->t};
    return st_git_texts_equal(st_git_text_of_blob(&brief, blob), text);
}

struct st_git_text st_git_text_in_commit(struct st_git_texts *texts, struct st_str commit)
{
    if (commit.n == 0)
        return (struct st_git_text){0};
    return read_object(texts, word_of(commit, ":", texts->t->e->path).text);
}

struct st_git_text st_git_text_of_parents(struct st_git_texts *texts, struct st_str commit)
{
    struct git_word ours = word_of(commit, "^", "1"), theirs = word_of(commit, "^", "2");
    char base[ST_OBJECT_ID_SIZE];
    if (!st_git_merge_base(&texts->activity->git, ours.text, theirs.text, base))
        base[0] = '\0';

    struct st_git_text text = st_git_text_in_commit(texts, st_str_of(ours.text));
    struct st_merge_side sides[] = {
        {.text = text.lines},
        {.text = st_git_text_in_commit(texts, st_str_of(theirs.text)).lines,
         .base = st_git_text_in_commit(texts, st_str_of(base)).lines}};
    ST_AUTO(st_buf_release) struct st_buf merged = st_buf_new();
    (void)st_tracked_merge_sides(texts->t, sides, NULL, &merged);
    text.lines = keep(texts, st_buf_str(&merged), merged.failed);
    return text;
}

bool st_git_commit_has(struct st_git_activity *a, const char *commit, const char *path)
{
    uint64_t size;
    if (commit[0] == '\0')
        return false;
    return st_git_object_size(&a->git, word_of(st_str_of(commit), ":", path).text, &size) ==
               ST_OK ||
           st_git_no_answer(&a->git, NULL);
}

bool st_git_text_is_in_history(struct st_git_texts *texts, struct st_git_text text,
                               struct st_str commit)
{
    struct st_git *git = &texts->activity->git;
    const char *path = texts->t->e->path;
    char blob[ST_OBJECT_ID_SIZE];
    struct git_word as_path = word_of(ST_STR("--path"), "=", path);
    const char *const hash[] = {"hash-object", "--stdin", as_path.text, NULL};
    if (st_git_make(git, (struct st_git_call){hash, .input = text.bytes}, blob) != ST_OK)
        return st_git_no_answer(git, NULL);

    struct git_word find = word_of(ST_STR("--find-object"), "=", blob);
    struct git_word parents = word_of(commit, "^@", "");
    const char *tips = commit.n > 0 ? parents.text : "--all";
    ST_AUTO(st_buf_release) struct st_buf found = st_buf_new();
    if (!st_git_read(git, &found, "--literal-pathspecs", "log", "-1", "--format=%H",
                     "--full-history", "-m", "-s", find.text, "--exclude=refs/stash",
                     "--exclude=refs/strata*", tips, "--", path))
        return st_git_no_answer(git, NULL);
    return found.n > 0;
}
