/*
 * view_list.c - adds, removes and lists the views of a work tree.
 */
#include "api/files/commands/tracking.h"
#include "api/files/disk/replacing.h"
#include "api/files/git/exclude.h"
#include "api/files/git/file_questions.h"
#include "api/files/rules/new_entries.h"
#include "api/files/update/locking.h"
#include "api/files/views/view_adoption.h"
#include "api/files/views/views.h"

#include <stdio.h>
#include <strings.h>

static bool is_adopted(const struct st_file_entry *e)
{
    return e->kind == ST_ENTRY_VIEW && strcmp(e->view.name, st_view_adopted_queue.name) == 0;
}

static strata_view view_of(const struct st_file_entry *e)
{
    if (strcmp(e->view.name, ST_ADOPTED_HEARTBEAT) == 0)
        return (strata_view){st_view_heartbeat.name, e->view.subject, e->path, e->view.committed,
                             true};

    const char *name = is_adopted(e) ? st_view_queue.name : e->view.name;
    return (strata_view){name, e->view.subject, e->path, e->view.committed, is_adopted(e)};
}

static struct st_file_entry *view_find(strata *s, const char *name, const char *subject,
                                       const char *path)
{
    for (size_t i = 0; i < s->files->registry.count; i++) {
        struct st_file_entry *e = &s->files->registry.list[i];
        if (e->kind == ST_ENTRY_VIEW && strcmp(view_of(e).name, name) == 0 &&
            (subject == NULL || strcmp(e->view.subject, subject) == 0) &&
            (path == NULL || strcmp(e->path, path) == 0))
            return e;
    }
    return NULL;
}

/* Whether a HEARTBEAT.md has something for an agent to do. Agents ignore comments, headings and
 * empty list items. */
static bool has_instructions(struct st_str text)
{
    struct st_blocks blocks;
    struct st_str line;
    st_blocks_find(text, "heartbeat", st_view_heartbeat.classify, &blocks);
    if (blocks.count > 0)
        return false;
    while (st_line_next(&text, &line)) {
        size_t i = 0;
        while (i < line.n && strchr(" \t-*[]", line.p[i]) != NULL)
            i++;
        bool comment = line.n - i >= 4 && memcmp(line.p + i, "<!--", 4) == 0;
        if (i < line.n && line.p[i] != '#' && !comment)
            return true;
    }
    return false;
}

static int check_instructions(strata *s, const char *path, const char *relative)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    const char *base = strrchr(relative, '/');
    if (strcasecmp(base != NULL ? base + 1 : relative, "HEARTBEAT.md") != 0)
        return STRATA_OK;
    bool busy =
        st_files_read(s, path, &text, NULL) == STRATA_OK && has_instructions(st_buf_str(&text));
    if (!busy)
        return STRATA_OK;
    st_lib_fail(s, ST_CONFLICT,
                "%s has instructions that agents follow; they would take a status board in it for "
                "instructions",
                relative);
    return st_lib_hint(
        s, "nothing was changed; use: strata view add heartbeat --file AGENTS-STATUS.md; "
           "if its lines are `- NAME: STATUS`, use --adopt");
}

static bool is_missing(strata *s, const char *relative)
{
    char path[ST_PATH_SIZE];
    struct st_file_stamp stamp;
    struct st_fault fault;
    return st_files_path(s, relative, path) == STRATA_OK &&
           st_file_stamp_get(path, &stamp, &fault) == ST_NOT_FOUND;
}

static int usual_file(strata *s, const struct st_view *view, const char *subject,
                      char out[ST_PATH_SIZE])
{
    if (subject[0] == '\0' || view == &st_view_queue) {
        snprintf(out, ST_PATH_SIZE, "%s", view->file);
        return STRATA_OK;
    }
    if (strchr(subject, '/') != NULL || subject[0] == '.')
        return st_lib_fail(s, ST_USAGE,
                           "'%.80s' cannot be the name of a file: give one with --file", subject);
    snprintf(out, ST_PATH_SIZE, "%s.md", subject);
    return STRATA_OK;
}

/* Finds the file that the options name. */
static int find_file(strata *s, const struct st_view *view, const strata_view_options *o,
                     const char *subject, char relative[ST_PATH_SIZE], char path[ST_PATH_SIZE])
{
    char usual[ST_PATH_SIZE];
    const char *given = ST_HAS(o, path) ? o->path : NULL;
    int code = given == NULL ? usual_file(s, view, subject, usual) : STRATA_OK;
    if (code == STRATA_OK)
        code = st_files_relative(s, given != NULL ? given : usual, relative);
    return code == STRATA_OK ? st_files_path(s, relative, path) : code;
}

static struct st_file_entry *adopted_find(strata *s, const char *path)
{
    for (size_t i = 0; i < s->files->registry.count; i++) {
        struct st_file_entry *e = &s->files->registry.list[i];
        if (is_adopted(e) && (path == NULL || strcmp(e->path, path) == 0))
            return e;
    }
    return NULL;
}

static int add_locked(strata *s, const struct st_view *view, const strata_view_options *o,
                      const char *subject, strata_view *out)
{
    char relative[ST_PATH_SIZE], path[ST_PATH_SIZE];
    const char *given = ST_HAS(o, path) ? o->path : NULL;
    int code = find_file(s, view, o, subject, relative, path);
    if (code != STRATA_OK)
        return code;
    bool is_queue_already = view == &st_view_queue && adopted_find(s, relative) != NULL;
    if (is_queue_already || view_find(s, view->name, subject, relative) != NULL) {
        st_lib_fail(s, ST_EXISTS, "%s has this view already", relative);
        return st_lib_hint(s, "`strata view list` lists the views");
    }
    code = given == NULL && view == &st_view_heartbeat ? check_instructions(s, path, relative)
                                                       : STRATA_OK;
    if (code != STRATA_OK)
        return code;
    struct st_file_entry entry = {
        .kind = ST_ENTRY_VIEW,
        .view.name = view->name,
        .view.subject = subject,
        .path = relative,
        .view.committed = ST_HAS(o, committed) && o->committed,
    };
    bool existed = !is_missing(s, relative);
    if (existed && !entry.view.committed && st_git_has(s, relative)) {
        entry.view.committed = true;
        st_lib_notice(s,
                      "%s is committed to Git, so it is rewritten only after edits, and by `strata "
                      "view render`",
                      relative);
    }
    struct st_file_entry *e = st_files_add(s, &entry);
    if (e == NULL)
        return s->error.code;
    code = st_view_update(s, e, ST_VIEW_DIRTY | ST_VIEW_STALE | ST_VIEW_FORCE);
    if (code != STRATA_OK) {
        st_file_list_remove(&s->files->registry, e);
        return code;
    }
    if (!existed && !e->view.committed)
        st_git_ignore(s, relative, true);
    *out = view_of(e);
    return st_tracked_yield_to_view(s, relative);
}

static int begin_with_subject(strata *s, const struct st_view *view, const char *what,
                              const char *subject)
{
    if (subject[0] != '\0' && !view->takes_subject) {
        st_lib_fail(s, ST_USAGE, "the view %s takes no entity, but '%.80s' was given", view->name,
                    subject);
        return st_lib_hint(s, "leave out --entity; it limits a view of facts to one subject, as "
                              "in: strata view add facts --entity api");
    }
    int code = subject[0] != '\0' ? st_lib_name(s, what, subject) : STRATA_OK;
    return code == STRATA_OK ? st_files_begin(s) : code;
}

int strata_view_add(strata *s, const strata_view_options *o, strata_view *out)
{
    ST_ENTER(s);
    const struct st_view *view = o->name != NULL ? st_view_find(o->name) : NULL;
    if (view == NULL || view == &st_view_adopted_queue || strcmp(view->name, o->name) != 0) {
        st_lib_fail(s, ST_INVALID, "there is no view '%.40s'", o->name != NULL ? o->name : "");
        return st_lib_hint(s, "views are: heartbeat, facts, queue");
    }
    const char *subject = ST_HAS(o, subject) && o->subject != NULL ? o->subject : "";
    int code = begin_with_subject(s, view, "entity", subject);
    if (code != STRATA_OK)
        return code;
    code = add_locked(s, view, o, subject, out);
    return st_files_end(s, code);
}

/* --- adopting --------------------------------------------------------------------------------- */

/* A further replica gets its queue from the others, so it needs no QUEUE.md of its own. */
static int check_present(strata *s, const struct st_view *view, const char *relative)
{
    bool has_joined = s->log.identity.number_suffix[0] != '\0';
    bool is_usual_queue = view == &st_view_queue && strcmp(relative, view->file) == 0;
    if (!is_missing(s, relative) || (has_joined && is_usual_queue))
        return STRATA_OK;

    st_lib_fail(s, ST_NOT_FOUND, "there is no file %s to adopt", relative);
    return st_lib_hint(s, "name yours with --file, or leave out --adopt for a new one");
}

static int check_adoptable(strata *s, const char *relative, const char *subject)
{
    if (adopted_find(s, relative) != NULL)
        return st_lib_fail(s, ST_EXISTS,
                           "%s is adopted already: Strata keeps this file in step with the tasks",
                           relative);

    for (size_t i = 0; i < s->files->registry.count; i++) {
        const struct st_file_entry *e = &s->files->registry.list[i];
        if (e->kind == ST_ENTRY_RULE || e->scope != ST_SCOPE_LOCAL ||
            strcmp(e->path, relative) != 0)
            continue;
        if (e->kind == ST_ENTRY_FILE)
            return st_lib_fail(s, ST_CONFLICT, "%s is tracked; run `strata untrack %s` first",
                               relative, relative);
        if (strcmp(e->view.name, st_view_queue.name) == 0 && strcmp(e->view.subject, subject) != 0)
            return st_lib_fail(s, ST_CONFLICT,
                               "%s shows a queue for another choice of channels; remove that view "
                               "first, or give the same --channel",
                               relative);
    }
    return STRATA_OK;
}

static int adopt_entry(strata *s, const struct st_file_entry *entry, strata_adoption *out)
{
    struct st_file_entry *e = st_files_add(s, entry);
    if (e == NULL)
        return s->error.code;

    int code = st_view_adopt(s, e, out);
    if (code != STRATA_OK) {
        st_file_list_remove(&s->files->registry, e);
        return code;
    }

    /* A read empties the handle's arena, which lends this path. */
    char earlier_text[ST_PATH_SIZE];
    snprintf(earlier_text, sizeof earlier_text, "%s", out->earlier_text);
    code = st_tracked_yield_to_view(s, e->path);
    out->view = view_of(e);
    out->earlier_text = st_arena_text(&s->arena, st_str_of(earlier_text));
    return out->earlier_text != NULL ? code : st_lib_no_memory(s);
}

static int adopt_board(strata *s, const strata_view_options *o, const char *relative,
                       strata_adoption *out)
{
    if (view_find(s, st_view_heartbeat.name, NULL, relative) != NULL) {
        st_lib_fail(s, ST_EXISTS, "%s has this view already", relative);
        return st_lib_hint(s, "`strata view list` lists the views");
    }

    struct st_file_entry entry = {.kind = ST_ENTRY_VIEW,
                                  .view.name = ST_ADOPTED_HEARTBEAT,
                                  .view.subject = "",
                                  .path = relative,
                                  .view.committed = ST_HAS(o, committed) && o->committed};
    return adopt_entry(s, &entry, out);
}

static int adopt_locked(strata *s, const strata_view_options *o, const char *subject,
                        strata_adoption *out)
{
    char relative[ST_PATH_SIZE], path[ST_PATH_SIZE];
    const struct st_view *view = st_view_find(o->name);
    int code = find_file(s, view, o, subject, relative, path);
    if (code == STRATA_OK)
        code = check_present(s, view, relative);
    if (code == STRATA_OK)
        code = check_adoptable(s, relative, subject);
    if (code == STRATA_OK && view == &st_view_heartbeat)
        return adopt_board(s, o, relative, out);

    struct st_file_entry *block = code == STRATA_OK ? view_find(s, "queue", NULL, relative) : NULL;
    if (block != NULL)
        code = st_view_update(s, block, ST_VIEW_DIRTY | ST_VIEW_STALE | ST_VIEW_FORCE);
    if (code != STRATA_OK)
        return code;

    struct st_file_entry entry = {.kind = ST_ENTRY_VIEW,
                                  .view.name = st_view_adopted_queue.name,
                                  .view.subject = subject,
                                  .path = relative,
                                  .view.committed = ST_HAS(o, committed) && o->committed};
    code = adopt_entry(s, &entry, out);
    if (code != STRATA_OK)
        return code;

    if (block != NULL) /* the list may have moved, and has the block's view first */
        st_file_list_remove(&s->files->registry, view_find(s, "queue", NULL, relative));
    return STRATA_OK;
}

int strata_view_adopt(strata *s, const strata_view_options *o, strata_adoption *out)
{
    ST_ENTER(s);
    const char *subject = ST_HAS(o, subject) && o->subject != NULL ? o->subject : "";
    const struct st_view *view = o->name != NULL ? st_view_find(o->name) : NULL;
    if (view != &st_view_queue && view != &st_view_heartbeat)
        return st_lib_fail(s, ST_USAGE, "only a queue or a heartbeat file can be adopted");
    int code = begin_with_subject(s, view, "channel", subject);
    if (code != STRATA_OK)
        return code;
    return st_files_end(s, adopt_locked(s, o, subject, out));
}

/* --- removing and listing --------------------------------------------------------------------- */

static int forget(strata *s, struct st_file_entry *e)
{
    if (is_missing(s, e->path))
        st_git_ignore(s, e->path, false);
    const char *path = e->path;
    st_file_list_remove(&s->files->registry, e);
    s->files->changed_set = true;
    return st_tracked_follow_view(s, path);
}

static int restore_locked(strata *s, const char *path)
{
    char relative[ST_PATH_SIZE];
    int code = path != NULL ? st_files_relative(s, path, relative) : STRATA_OK;
    if (code != STRATA_OK)
        return code;
    struct st_file_entry *e = adopted_find(s, path != NULL ? relative : NULL);
    if (e == NULL) {
        st_lib_fail(s, ST_NOT_FOUND, "there is no adopted queue here");
        return st_lib_hint(s, "`strata view list` lists the views");
    }

    code = st_view_give_back(s, e, true);
    return code == STRATA_OK ? forget(s, e) : code;
}

int strata_view_restore(strata *s, const char *path)
{
    ST_ENTER(s);
    int code = st_files_begin(s);
    return code == STRATA_OK ? st_files_end(s, restore_locked(s, path)) : code;
}

int strata_view_remove(strata *s, const char *name, const char *subject, const char *path)
{
    ST_ENTER(s);
    char relative[ST_PATH_SIZE];
    int code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;
    code = path != NULL ? st_files_relative(s, path, relative) : STRATA_OK;
    struct st_file_entry *e =
        code == STRATA_OK ? view_find(s, name, subject, path != NULL ? relative : NULL) : NULL;
    if (code == STRATA_OK && e == NULL) {
        code = st_lib_fail(s, ST_NOT_FOUND, "there is no view %s here", name);
        st_lib_hint(s, "`strata view list` lists the views");
    }
    if (code == STRATA_OK)
        code = is_adopted(e) ? st_view_give_back(s, e, false) : st_view_take_out(s, e);
    if (code == STRATA_OK)
        code = forget(s, e);
    return st_files_end(s, code);
}

int strata_view_each(strata *s, int (*visit)(void *arg, const strata_view *v), void *arg)
{
    ST_ENTER(s);
    if (!st_files_find(s))
        return STRATA_OK;
    int code = st_files_list(s), result = 0;
    for (size_t i = 0; code == STRATA_OK && result == 0 && i < s->files->registry.count; i++) {
        const struct st_file_entry *e = &s->files->registry.list[i];
        if (e->kind != ST_ENTRY_VIEW)
            continue;
        strata_view view = view_of(e);
        result = visit(arg, &view);
    }
    return code == STRATA_OK && result < 0 ? result : code;
}
