/* git_stale.c - see git_stale.h. */
#include "git/git_stale.h"

#include "git/git_reflog.h"
#include "markdown/text_map.h"
#include "markdown/text_scan.h"

#include <stdio.h>

/* Each costs several calls of Git, and a tree that lives long has seen many. */
#define RESETS_SEARCHED 8

struct tree_reset {
    char before[ST_OBJECT_ID_SIZE], after[ST_OBJECT_ID_SIZE];
    char next[ST_OBJECT_ID_SIZE]; /* the first commit that was made since */
};

static void copy_id(char out[ST_OBJECT_ID_SIZE], struct st_str id)
{
    (void)snprintf(out, ST_OBJECT_ID_SIZE, "%.*s", (int)id.n, id.p);
}

/* --- comparing changes ------------------------------------------------------------------------ */

static bool read_patch(struct st_git *g, const char *from, const char *to, struct st_buf *out)
{
    return st_git_ask(g, out, "diff-tree", "--patch", "--unified=0", "--no-renames", from, to,
                      NULL) == 0;
}

struct patch_reader {
    struct st_str rest;
    struct st_str file; /* the first line of its header */
};

/* The next line that the patch adds or removes, or that stands for a binary file. Empty: there is none. */
static struct st_str take_change(struct patch_reader *reader)
{
    while (reader->rest.n > 0) {
        struct st_str line = st_take_until(&reader->rest, '\n');
        if (st_text_starts(line, "diff --git "))
            reader->file = line;

        bool is_text = st_text_starts(line, "+") || st_text_starts(line, "-");
        bool is_header = st_text_starts(line, "+++ ") || st_text_starts(line, "--- ");
        bool is_whole_file =
            st_text_starts(line, "new file ") || st_text_starts(line, "deleted file ");
        if ((is_text && !is_header) || is_whole_file)
            return line;

        /* The line before has the objects of both sides. */
        if (st_text_starts(line, "index ") && st_text_starts(reader->rest, "Binary files "))
            return line;
    }
    return ST_STR("");
}

/* Whether the patch `part` changes something, and `whole` has each of its changes. */
static bool has_all_changes(struct st_str whole, struct st_str part)
{
    struct st_map known = {0}; /* scope 0 numbers the files, and each has the scope of its number */
    size_t file_count = 0;
    struct patch_reader reader = {.rest = whole};
    for (struct st_str line = take_change(&reader); line.n > 0; line = take_change(&reader)) {
        if (st_map_get(&known, 0, reader.file) == 0)
            *st_map_at(&known, 0, reader.file) = ++file_count;
        *st_map_at(&known, file_count, line) = true;
    }

    reader = (struct patch_reader){.rest = part};
    bool has_all = false;
    for (struct st_str line = take_change(&reader); line.n > 0; line = take_change(&reader)) {
        size_t file = st_map_get(&known, 0, reader.file);
        has_all = file != 0 && st_map_get(&known, file, line) != 0;
        if (!has_all)
            break;
    }
    return st_map_release(&known) && has_all;
}

/* --- judging a reset -------------------------------------------------------------------------- */

static bool find_start(struct st_git *g, const struct st_git_work_query *query, const char *commit,
                       char start[ST_OBJECT_ID_SIZE])
{
    struct st_git_work_query of_commit = *query;
    of_commit.commit = commit;
    return st_git_work_start(g, &of_commit, start) == ST_OK;
}

static bool has_change(struct st_git *g, const struct st_git_work_query *query, const char *commit,
                       const struct st_buf *change)
{
    char start[ST_OBJECT_ID_SIZE];
    ST_AUTO(st_buf_release) struct st_buf work = st_buf_new();
    return find_start(g, query, commit, start) && read_patch(g, start, commit, &work) &&
           has_all_changes(st_buf_str(&work), st_buf_str(change));
}

static bool was_made_here(struct st_git *g, const char *commit)
{
    ST_AUTO(st_buf_release) struct st_buf made = st_buf_new();
    return st_git_commits_made_here(g, &made) == ST_OK && made.n > 0 &&
           strstr(made.p, commit) != NULL;
}

static void judge_reset(struct st_git *g, const struct st_git_work_query *query, bool may_redo,
                        const struct tree_reset *reset, struct st_git_stale *out)
{
    char from[ST_OBJECT_ID_SIZE];
    char to[ST_OBJECT_ID_SIZE];
    if (!find_start(g, query, reset->before, from) || !find_start(g, query, reset->after, to))
        return;
    if (strcmp(from, to) == 0 || (may_redo && was_made_here(g, from)))
        return;

    ST_AUTO(st_buf_release) struct st_buf undoing = st_buf_new();
    if (!read_patch(g, to, from, &undoing))
        return;

    if (has_change(g, query, query->commit, &undoing)) {
        memcpy(out->from, from, sizeof from);
        memcpy(out->to, to, sizeof to);
    } else if (strcmp(reset->next, query->commit) != 0) {
        out->is_mended |= has_change(g, query, reset->next, &undoing);
    }
}

void st_git_stale_find(struct st_git *g, const struct st_git_work_query *query, bool may_redo,
                       struct st_git_stale *out)
{
    *out = (struct st_git_stale){0};
    ST_AUTO(st_buf_release) struct st_buf log = st_buf_new();
    if (st_git_reflog_read(g, &log) != ST_OK)
        return;

    struct tree_reset reset = {0};
    enum st_git_move later = ST_GIT_MOVE_OTHER;
    size_t count = 0;
    for (struct st_str rest = st_buf_str(&log);
         rest.n > 0 && count < RESETS_SEARCHED && out->from[0] == '\0';) {
        struct st_str message = st_take_until(&rest, '\0');
        copy_id(reset.before, st_take_until(&message, ' '));

        bool has_moved = strcmp(reset.before, reset.after) != 0;
        if (later == ST_GIT_MOVE_RESETS && has_moved && reset.next[0] != '\0') {
            judge_reset(g, query, may_redo, &reset, out);
            count++;
        }

        later = message.n > 0 ? st_git_move_of(message.p) : ST_GIT_MOVE_OTHER;
        memcpy(reset.after, reset.before, sizeof reset.after);
        if (st_git_move_makes_commit(later))
            memcpy(reset.next, reset.before, sizeof reset.next);
    }
}
