/* git_ticks.c - see git_ticks.h. */
#include "api/commits/git_ticks.h"

#include "api/commits/change_record.h"
#include "base/util/text_scan.h"
#include "engine/merge/checkboxes.h"

/* A change has a plan or two. More conflicts are no matter of ticks, and each costs calls of Git. */
#define FILES_MAX 8

/* Its input has the entries that replace those of the tree. */
static const char replace_entries[] =
    "dir=$(mktemp -d) || exit 2\n"
    "trap 'rm -rf \"$dir\"' EXIT\n"
    "trap 'exit 2' TERM PIPE\n"
    "export GIT_INDEX_FILE=\"$dir/index\"\n"
    "plain() { git -c core.sparseCheckout=false -c core.splitIndex=false \"$@\"; }\n"
    "plain read-tree \"$1\" </dev/null && plain update-index -z --index-info && plain write-tree";

/* A failure leaves the conflict as it is, so it must not count as an unanswered question. */
static bool read_output(struct st_git *g, const char *const *args, struct st_buf *out)
{
    struct st_git_call call = {.args = args, .out = out};
    return st_git_run(g, &call) == ST_OK && call.status == 0 && !out->failed;
}

/* Finds the entry of a plain file in the output of `git ls-tree -rz`. */
static bool find_blob(struct st_str listing, struct st_str file, char id[ST_OBJECT_ID_SIZE])
{
    while (listing.n > 0) {
        struct st_str line = st_take_until(&listing, '\0');
        struct st_str name = line;
        (void)st_take_until(&name, '\t');
        if (st_str_equal(name, file))
            return st_take_text(&line, "100644 blob ") && st_take_id(&line, '\t', id);
    }
    return false;
}

enum { BASE, OURS, THEIRS, SIDES };

static bool merge_file(struct st_git *g, const struct st_buf listings[SIDES], struct st_str file,
                       struct st_buf *entries)
{
    struct st_buf texts[SIDES];
    char id[ST_OBJECT_ID_SIZE];
    bool is_merged = true;
    for (size_t i = 0; i < SIDES; i++) {
        texts[i] = st_buf_new();
        is_merged = is_merged && find_blob(st_buf_str(&listings[i]), file, id) &&
                    read_output(g, ST_GIT_ARGS("cat-file", "blob", id), &texts[i]);
    }

    ST_AUTO(st_buf_release) struct st_buf merged = st_buf_new();
    is_merged = is_merged && st_ticks_merge(st_buf_str(&texts[BASE]), st_buf_str(&texts[OURS]),
                                            st_buf_str(&texts[THEIRS]), &merged);
    for (size_t i = 0; i < SIDES; i++)
        st_buf_release(&texts[i]);

    struct st_git_call store = {.args = ST_GIT_ARGS("hash-object", "-w", "--stdin"),
                                .input = st_buf_str(&merged)};
    if (!is_merged || st_git_make(g, store, id) != ST_OK)
        return false;

    st_buf_printf(entries, "100644 %s\t%.*s", id, (int)file.n, file.p);
    st_buf_add_char(entries, '\0');
    return !entries->failed;
}

/* With several bases, no one text tells what each side has changed. */
static bool find_only_base(struct st_git *g, const char *ours, const char *theirs,
                           char base[ST_OBJECT_ID_SIZE])
{
    ST_AUTO(st_buf_release) struct st_buf bases = st_buf_new();
    if (!read_output(g, ST_GIT_ARGS("merge-base", "--all", ours, theirs), &bases))
        return false;

    struct st_str rest = st_buf_str(&bases);
    return st_take_id(&rest, '\n', base) && rest.n == 0;
}

static bool may_be_plans(struct st_str files)
{
    bool may_be = files.n > 0;
    for (size_t count = 1; may_be && files.n > 0; count++) {
        const char *file = st_take_until(&files, '\0').p;
        bool is_text = strstr(file, ".md") != NULL || strstr(file, ".MD") != NULL ||
                       strstr(file, ".markdown") != NULL || strstr(file, ".txt") != NULL ||
                       strstr(file, "TODO") != NULL;
        may_be = is_text && count <= FILES_MAX;
    }
    return may_be;
}

bool st_git_merge_ticks(struct st_git *g, const char *ours, const char *theirs, struct st_str files,
                        char tree[ST_OBJECT_ID_SIZE])
{
    char base[ST_OBJECT_ID_SIZE];
    if (!may_be_plans(files) || !find_only_base(g, ours, theirs, base))
        return false;

    const char *const commits[SIDES] = {base, ours, theirs};
    struct st_buf listings[SIDES];
    bool is_merged = true;
    for (size_t i = 0; i < SIDES; i++) {
        listings[i] = st_buf_new();
        is_merged =
            is_merged &&
            read_output(g, ST_GIT_ARGS("ls-tree", "-rz", "--full-tree", commits[i]), &listings[i]);
    }

    ST_AUTO(st_buf_release) struct st_buf entries = st_buf_new();
    while (is_merged && files.n > 0)
        is_merged = merge_file(g, listings, st_take_until(&files, '\0'), &entries);
    for (size_t i = 0; i < SIDES; i++)
        st_buf_release(&listings[i]);

    char resolved[ST_OBJECT_ID_SIZE];
    struct st_git_call replace = {.script = replace_entries,
                                  .name = "update-index",
                                  .args = ST_GIT_ARGS(tree),
                                  .input = st_buf_str(&entries)};
    if (!is_merged || st_git_make(g, replace, resolved) != ST_OK)
        return false;

    memcpy(tree, resolved, sizeof resolved);
    return true;
}
