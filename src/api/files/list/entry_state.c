/* entry_state.c - what the entries of a worktree say about a path, and the problems that they note. */
#include "api/files/list/entry_state.h"
#include "api/internal/operator_notices.h"
#include "base/os/path_names.h"

#include <stdlib.h>

/* The list holds lines of UTF-8, but a reason may quote any file name. */
static const char *as_line(struct st_arena *arena, const char *reason)
{
    char *line = (char *)st_arena_text(arena, st_str_of(reason));
    if (line == NULL)
        return "";

    bool is_utf8 = st_utf8_valid(st_str_of(line));
    for (unsigned char *p = (unsigned char *)line; *p != '\0'; p++)
        if (*p < ' ' || (*p > '~' && !is_utf8))
            *p = '?';
    return line;
}

void st_entry_set_problem(strata *s, struct st_file_entry *e, enum st_file_problem problem,
                          const char *reason)
{
    if (e->problem == problem && strcmp(e->reason, reason) == 0)
        return;

    if (e->problem != problem)
        e->problem_ms = problem != ST_PROBLEM_NONE ? s->log.env->wall_ms(s->log.env->ctx) : 0;
    e->file.hold_has_changed ^= (e->problem == ST_PROBLEM_SECRET) != (problem == ST_PROBLEM_SECRET);
    e->problem = problem;
    e->reason = as_line(&s->files->registry.arena, reason);
    st_files_changed(s, e);
}

bool st_entry_has_open_guess(strata *s, const struct st_file_entry *e)
{
    bool has_lapsed = e->file.guess_only_informs && st_notice_has_lapsed(s, e->file.guessed_ms);
    return e->file.guessed_ms != 0 && !has_lapsed;
}

static void note_guess(strata *s, struct st_file_entry *e, bool only_informs)
{
    e->file.has_new_guess = true;
    st_files_changed(s, e);
    bool begins_to_ask = e->file.guess_only_informs && !only_informs;
    if (st_entry_has_open_guess(s, e) && !begins_to_ask)
        return;

    e->file.guess_only_informs = only_informs;
    e->file.guessed_ms = s->log.env->wall_ms(s->log.env->ctx);
    st_files_busy(s);
    (void)st_file_print(st_guess_journal(s).text, ST_FILE_APPEND, "%s\n", e->path);
}

void st_entry_note_guess(strata *s, struct st_file_entry *e)
{
    note_guess(s, e, false);
}

void st_entry_note_clear_merge(strata *s, struct st_file_entry *e)
{
    note_guess(s, e, true);
}

struct st_pathname st_guess_journal(const strata *s)
{
    return st_path_in(s->files->home, "guessed");
}

void st_guess_journal_replay(strata *s)
{
    char *paths = st_file_read(st_guess_journal(s).text, ST_FILE_SIZE_MAX, NULL);
    for (char *rest = paths; rest != NULL;) {
        struct st_file_entry *e = st_files_entry(s, strsep(&rest, "\n"));
        if (e != NULL)
            st_entry_note_guess(s, e);
    }
    free(paths);
}

static void pass_guess_on(struct st_file_list *r, const struct st_file_entry *gone)
{
    for (struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        if (!e->is_new || e->kind != ST_ENTRY_FILE || e->content != gone->content)
            continue;
        e->file.guessed_ms = gone->file.guessed_ms;
        e->file.guess_only_informs = gone->file.guess_only_informs;
    }
}

void st_entries_settle(strata *s)
{
    struct st_file_list *r = &s->files->registry;
    bool has_whole = st_files_have_whole_directory(r);
    for (struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        if (e->is_dropped && e->file.guessed_ms != 0)
            pass_guess_on(r, e);

        /* A file that is missing already was deleted only for this machine, so it keeps its scope. */
        bool is_shown = e->kind == ST_ENTRY_FILE && e->content != 0 &&
                        e->problem == ST_PROBLEM_NONE && !e->file.held;
        if (has_whole && is_shown && e->scope == ST_SCOPE_LOCAL &&
            st_path_is_in_whole_directory(s, e->path)) {
            e->scope = ST_SCOPE_DIRECTORY;
            e->is_whole = e->file.is_named = true;
            e->looked_ns = 0; /* the records may have deleted it */
            st_files_changed(s, e);
        }
    }
}

const char *st_entry_directory(const struct st_file_list *r, const struct st_file_entry *e)
{
    for (size_t i = 0; e->scope == ST_SCOPE_DIRECTORY && i < r->count; i++) {
        const struct st_file_entry *rule = &r->list[i];
        bool is_directory = rule->kind == ST_ENTRY_RULE && rule->scope == ST_SCOPE_DIRECTORY;
        if (is_directory && st_path_is_within(e->path, rule->path))
            return rule->path;
    }
    return NULL;
}

enum st_file_problem st_entry_hold(const struct st_file_entry *e)
{
    if (!e->file.held)
        return ST_PROBLEM_NONE;

    bool has_own_reason = e->problem == ST_PROBLEM_MARKERS || e->problem == ST_PROBLEM_OLD_TEXT ||
                          e->problem == ST_PROBLEM_REWRITTEN;
    return has_own_reason ? e->problem : ST_PROBLEM_HELD;
}

/* A saved list wakes the service. So an update that only goes on waiting must change nothing. */
void st_entry_set_unfinished(strata *s, struct st_file_entry *e, uint64_t since_ms)
{
    if (e->file.unfinished_ms != since_ms)
        st_files_changed(s, e);
    e->file.unfinished_ms = since_ms;
}

bool st_files_have_whole_directory(const struct st_file_list *r)
{
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (e->kind == ST_ENTRY_RULE && e->is_whole)
            return true;
    return false;
}

bool st_path_is_in_whole_directory(strata *s, const char *path)
{
    /* Callers point into the list, so it is never read a second time. */
    if (!st_files_find(s) || (s->files->registry.count == 0 && st_files_list(s) != STRATA_OK))
        return false;

    const struct st_file_list *r = &s->files->registry;
    for (size_t i = 0; i < r->count; i++) {
        const struct st_file_entry *rule = &r->list[i];
        if (rule->kind == ST_ENTRY_RULE && rule->is_whole && st_path_is_within(path, rule->path))
            return true;
    }
    return false;
}

bool st_entry_has_private_name(const struct st_file_entry *e)
{
    return e->refusal == ST_REFUSAL_COPY && e->content == 0;
}

bool st_entry_has_text(const struct st_file_entry *e)
{
    return e->kind == ST_ENTRY_FILE || e->kind == ST_ENTRY_VIEW;
}

bool st_files_has_any_present(const struct st_file_list *r)
{
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        bool was_seen = e->content != 0 || (e->is_new && !e->has_news);
        if (e->kind == ST_ENTRY_FILE && was_seen && !e->is_dropped && !e->file.has_vanished)
            return true;
    }
    return false;
}

bool st_entry_is_held_as_ignored(const struct st_file_entry *e)
{
    return e->problem == ST_PROBLEM_SECRET && e->refusal == ST_REFUSAL_NESTED;
}

const char *st_entry_why_held_back(const struct st_file_entry *e)
{
    if (!st_entry_has_text(e) || e->is_dropped)
        return NULL;
    if (st_entry_is_held_as_ignored(e))
        return "on hold, because Git ignores it";

    switch (e->problem) {
    case ST_PROBLEM_LEFT_OUT:
        return NULL;
    case ST_PROBLEM_UNSHARED:
    case ST_PROBLEM_SECRET:
        return st_file_refusal_text(e->refusal);
    case ST_PROBLEM_MARKERS:
        return "on hold for conflict markers";
    case ST_PROBLEM_VANISHED:
    case ST_PROBLEM_MISSING:
        return "missing";
    default:
        return e->file.held ? "on hold" : NULL;
    }
}

bool st_path_is_directory(const char *path)
{
    return path[0] != '\0' && path[strlen(path) - 1] == '/';
}

bool st_path_is_within(const char *path, const char *file_or_directory)
{
    if (!st_path_is_directory(file_or_directory))
        return strcmp(path, file_or_directory) == 0;
    return strcmp(file_or_directory, "./") == 0 ||
           st_text_starts(st_str_of(path), file_or_directory);
}

bool st_path_is_excepted(strata *s, const char *path)
{
    if (!st_files_find(s))
        return false;

    /* The caller may be going through the entries, and loading the list again would free them. */
    bool has_entries = s->files->loaded || s->files->is_locked || s->files->preview != NULL;
    if (!has_entries && st_files_list(s) != STRATA_OK)
        return false;

    const struct st_file_list *r = &s->files->registry;
    for (size_t i = 0; i < r->count; i++) {
        const struct st_file_entry *rule = &r->list[i];
        bool is_exception = st_entry_is_exception(rule);
        if (is_exception && strcmp(rule->path, "./") != 0 &&
            st_path_covers(s->files->root, rule->path, path))
            return true;
    }
    return false;
}
