/* claude_imports.c - see claude_imports.h. */
#include "api/files/rules/claude_imports.h"

#include "api/files/list/entry_state.h"
#include "api/files/list/followed_links.h"
#include "api/files/rules/candidates.h"
#include "api/files/rules/kept_from_git.h"
#include "engine/markdown/import_paths.h"

#include <stdlib.h>

/* Claude Code loads no longer chain of files. */
#define DEPTH_MAX 5

static void add_path(struct st_claude_imports *all, struct st_str path, size_t depth)
{
    if (st_map_get(&all->depths, 0, path) != 0)
        return;

    const char *copy = st_arena_text(&all->paths, path);
    if (copy != NULL)
        *st_map_at(&all->depths, 0, st_str_of(copy)) = depth;
}

static void add_import(strata *s, struct st_claude_imports *all, struct st_map_entry importer,
                       struct st_str written)
{
    struct st_pathname folder = st_place_of(s, importer.text.p);
    (void)st_path_cut_name(folder.text);
    const char *start = folder.text, *home = getenv("HOME");
    if (st_take_text(&written, "/"))
        start = "";
    else if (home != NULL && st_take_text(&written, "~/"))
        start = home;

    struct st_pathname full = st_path_in(start, "%s", written.p);
    char path[ST_PATH_SIZE];
    bool has_name = !st_is_link(full.text) &&
                    st_files_relative_any(s, full.text, path) == STRATA_OK &&
                    !st_path_is_directory(path);
    if (!has_name) {
        add_path(all, st_str_of(full.text), DEPTH_MAX);
        return;
    }

    for (size_t i = 0; path[i] != '\0'; i++)
        if (path[i] == '/' && st_path_may_be_import(path))
            add_path(all, (struct st_str){path, i + 1}, DEPTH_MAX);
    add_path(all, st_str_of(path), importer.value + 1);
}

/* A file that stays here makes no other file leave. But a text that is about to arrive will, so a preview
 * reads that too. */
static void read_file(strata *s, const char *path, struct st_buf *written)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new(), entity = st_buf_new();
    struct st_fault ignored; /* the update reports an unreadable file */
    if (st_files_entry(s, path) != NULL)
        (void)st_file_get(st_place_of(s, path).text, ST_FILE_SIZE_MAX, &text, NULL, &ignored);
    st_md_import_paths(st_buf_str(&text), written);
    if (s->files->preview == NULL || st_files_records(s) == NULL || st_path_is_excepted(s, path))
        return;

    struct st_stored_file file;
    st_buf_reset(&text);
    st_buf_printf(&entity, ST_DOCUMENT_PREFIX "%s", path);
    int code = st_stored_file_read(st_files_records(s), st_buf_text(&entity), &file, &text);
    if (code == STRATA_OK && !file.is_deleted)
        st_md_import_paths(st_buf_str(&text), written);
}

/* The map keeps the order of its additions, so it is also the queue of a breadth-first search. */
static void read_once(strata *s, struct st_claude_imports *all, bool with_rules)
{
    if (all->depths.count > 0 || !st_files_have_links(s))
        return;

    strata_error error = s->error;
    add_path(all, ST_STR("CLAUDE.md"), 1);
    const struct st_file_list *r = &s->files->registry;
    for (size_t i = 0; with_rules && i < r->count; i++)
        if (r->list[i].kind == ST_ENTRY_FILE && st_path_is_within(r->list[i].path, "rules/"))
            add_path(all, st_str_of(r->list[i].path), 1);

    for (size_t i = 0; i < all->depths.count; i++) {
        ST_AUTO(st_buf_release) struct st_buf written = st_buf_new();
        struct st_map_entry importer = all->depths.list[i];
        if (importer.value < DEPTH_MAX)
            read_file(s, importer.text.p, &written);
        for (struct st_str rest = st_buf_str(&written); rest.n > 0;)
            add_import(s, all, importer, st_take_until(&rest, '\0'));
    }
    s->error = error;
}

void st_claude_imports_release(struct st_claude_imports *all)
{
    (void)st_map_release(&all->depths);
    st_arena_reset(&all->paths);
}

bool st_claude_imports_have(strata *s, struct st_claude_imports *all, const char *path)
{
    read_once(s, all, false);
    return st_map_get(&all->depths, 0, st_str_of(path)) != 0;
}

/* A file without a shared name has its absolute path here, which the verdict keeps local. */
static int judge_untracked(strata *s, bool with_rules, struct st_path_candidates *out)
{
    ST_AUTO(st_claude_imports_release) struct st_claude_imports all = {0};
    read_once(s, &all, with_rules);
    for (size_t i = 0; i < all.depths.count; i++) {
        const char *path = all.depths.list[i].text.p;
        struct st_file_stamp stamp;
        enum st_file_type type = st_files_stamp(s, path, &stamp);
        bool is_special = type != ST_TYPE_FILE && !st_path_is_directory(path);
        bool exists = type != ST_TYPE_MISSING && (!is_special || type == ST_TYPE_LINK);
        if (exists && st_files_entry(s, path) == NULL)
            st_path_candidates_add(out, (struct st_path_candidate){path, .is_special = is_special});
    }
    return st_path_candidates_judge(s, out);
}

int st_claude_imports_track(strata *s)
{
    ST_AUTO(st_path_candidates_release) struct st_path_candidates found = {0};
    size_t count = s->files->registry.count;
    int code = judge_untracked(s, false, &found);
    for (size_t i = 0; code == STRATA_OK && i < found.count; i++)
        if (found.list[i].scope != ST_SCOPE_NONE &&
            st_path_candidate_track(s, &found.list[i]) == NULL)
            code = s->error.code;

    bool may_import_more = code == STRATA_OK && s->files->registry.count > count;
    if (!may_import_more)
        return code;

    st_kept_from_git_look_again(s);
    return st_claude_imports_track(s);
}

void st_claude_imports_describe(strata *s, void (*say)(void *arg, const char *text), void *arg)
{
    ST_AUTO(st_path_candidates_release) struct st_path_candidates found = {0};
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    (void)judge_untracked(s, true, &found); /* a rule's import shares nothing, but will be missed */
    for (size_t i = 0; i < found.count; i++) {
        const struct st_path_candidate *c = &found.list[i];
        if (c->skipped == NULL || st_path_is_directory(c->path) ||
            strcmp(c->path, "CLAUDE.md") == 0)
            continue;

        bool is_excepted =
            st_path_is_excepted(s, c->path) && !st_path_is_within(c->path, "projects/");
        bool is_own_link = c->is_special && s->files->preview == NULL;
        if (!is_excepted && !is_own_link && !st_reason_is_ignore_rule(c->skipped))
            st_buf_printf(&text, "%s%s", text.n > 0 ? ", " : "these imports stay on this machine: ",
                          st_path_as_seen(s, c->path).text);
    }
    if (text.n == 0)
        return;

    st_buf_printf(
        &text,
        "; to share such a text, move it to a new .md file in %s, and import that in CLAUDE.md",
        s->files->root);
    say(arg, st_buf_text(&text));
}
