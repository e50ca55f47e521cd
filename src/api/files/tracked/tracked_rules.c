/* tracked_rules.c - decides which rule of the worktree takes a name. */
#include "api/files/tracked/tracked_rules.h"

#include "api/files/tracked/machine_local.h"
#include "api/files/tracked/tracked_skipped_names.h"
#include "base/util/hash_map.h"
#include "engine/strong/rules/glob.h"

#include <stdio.h>
#include <stdlib.h>

bool st_path_is_directory(const char *path)
{
    return path[0] != '\0' && path[strlen(path) - 1] == '/';
}

static size_t folder_size(const struct st_file_entry *e)
{
    if (strcmp(e->path, "./") == 0)
        return 0;

    size_t size = st_path_is_directory(e->path) ? strlen(e->path) : strcspn(e->path, "*?[");
    while (size > 0 && e->path[size - 1] != '/')
        size--;
    return size;
}

struct st_pathname st_folder_of(const struct st_file_entry *e)
{
    struct st_pathname folder;
    snprintf(folder.text, sizeof folder.text, "%.*s", (int)folder_size(e), e->path);
    return folder;
}

bool st_path_is_within(const char *path, const char *file_or_directory)
{
    if (!st_path_is_directory(file_or_directory))
        return strcmp(path, file_or_directory) == 0;
    return strcmp(file_or_directory, "./") == 0 ||
           st_text_starts(st_str_of(path), file_or_directory);
}

/* --- candidates ------------------------------------------------------------------------------- */

void st_path_candidates_add(struct st_path_candidates *all, struct st_path_candidate candidate)
{
    candidate.path = st_arena_text(&all->arena, st_str_of(candidate.path));
    candidate.scope = ST_SCOPE_NONE;
    if (candidate.path != NULL && st_grow(&all->list, &all->cap, all->count + 1, sizeof *all->list))
        all->list[all->count++] = candidate;
    else
        all->failed = true;
}

void st_path_candidates_release(struct st_path_candidates *all)
{
    free(all->list);
    st_arena_reset(&all->arena);
    *all = (struct st_path_candidates){0};
}

struct st_file_entry *st_path_candidate_track(strata *s, const struct st_path_candidate *candidate)
{
    struct st_file_entry entry = {.kind = ST_ENTRY_FOLDER, .path = candidate->path};
    if (!st_path_is_directory(candidate->path)) {
        entry.kind = ST_ENTRY_FILE;
        entry.scope = candidate->scope;
        entry.is_whole = candidate->is_whole;
        entry.is_new = true;
        entry.has_news = candidate->is_received;
    }
    return st_files_add(s, &entry);
}

/* --- one rule --------------------------------------------------------------------------------- */

/* Whether the rule reaches into directories that it does not name. */
static bool is_recursive(const struct st_file_entry *rule)
{
    const char *rest = rule->path + folder_size(rule);
    return rule->scope == ST_SCOPE_DIRECTORY || strchr(rest, '/') != NULL ||
           strcmp(rest, "**") == 0;
}

/* Whether the pattern can match a path below the directory. */
static bool reaches_into(struct st_str pattern, struct st_str directory)
{
    while (directory.n > 0) {
        struct st_str part = st_take_until(&pattern, '/');
        if (st_str_equal(part, ST_STR("**")))
            return true;
        if (pattern.n == 0 || !st_glob_match(part, st_take_until(&directory, '/')))
            return false;
    }
    return true;
}

static bool covers(const struct st_file_entry *rule, const char *path)
{
    size_t size = folder_size(rule);
    if (strncmp(path, rule->path, size) != 0 || path[size] == '\0')
        return false;
    if (rule->scope == ST_SCOPE_DIRECTORY)
        return true;
    if (st_path_is_directory(path))
        return reaches_into(st_str_of(rule->path), st_str_of(path));
    return st_glob_match(st_str_of(rule->path), st_str_of(path));
}

static const struct {
    const char *name, *reason;
    bool is_for_programs; /* a client loads the programs of such a folder by itself */
} foreign_signs[] = {
    {".git", "nested repository", false},
    {".strata", "nested workspace", false},
    {"pyvenv.cfg", "dependency folder", false},
    {"HOOK.md", ST_SKIP_CONFIGURATION, true},
    {"HOOK.yaml", ST_SKIP_CONFIGURATION, true},
    {"openclaw.plugin.json", ST_SKIP_CONFIGURATION, true},
};
#define FOREIGN_SIGN_COUNT (sizeof foreign_signs / sizeof *foreign_signs)

/* Looks at each directory of the path after the first `start` bytes. */
static const char *foreign_folder_reason(strata *s, const char *path, size_t start, bool is_program)
{
    for (const char *end = strchr(path + start, '/'); end != NULL; end = strchr(end + 1, '/')) {
        struct st_pathname folder = st_path_in(s->files->root, "%.*s", (int)(end - path), path);
        if (strcmp(folder.text, s->log.dir) == 0)
            return "Strata's state";
        for (size_t i = 0; i < FOREIGN_SIGN_COUNT; i++)
            if ((is_program || !foreign_signs[i].is_for_programs) &&
                st_exists(st_path_in(folder.text, "%s", foreign_signs[i].name).text))
                return foreign_signs[i].reason;
    }
    return NULL;
}

uint16_t st_folder_signs(strata *s, const struct st_file_entry *e)
{
    struct st_pathname folder = st_path_in(s->files->root, "%s", st_folder_of(e).text);
    bool is_whole = st_path_is_in_whole_directory(s, e->path);
    unsigned signs = is_whole ? st_client_signs_at(folder.text) << FOREIGN_SIGN_COUNT : 0;
    for (size_t i = 0; e->kind == ST_ENTRY_FOLDER && i < FOREIGN_SIGN_COUNT; i++)
        if (st_exists(st_path_in(folder.text, "%s", foreign_signs[i].name).text))
            signs |= 1U << i;
    return (uint16_t)signs;
}

const char *st_nested_reason(strata *s, const char *path)
{
    if (foreign_folder_reason(s, path, 0, false) == NULL)
        return NULL;

    const struct st_file_list *r = &s->files->registry;
    const char *reason = NULL;
    for (const struct st_file_entry *rule = r->list; rule < r->list + r->count; rule++) {
        bool is_rule = rule->kind == ST_ENTRY_RULE && rule->scope != ST_SCOPE_NONE;
        if (!is_rule || !(covers(rule, path) || strcmp(rule->path, path) == 0))
            continue;

        reason = foreign_folder_reason(s, path, folder_size(rule), false);
        if (reason == NULL)
            break;
    }
    return reason;
}

bool st_entry_is_paused(strata *s, const struct st_file_entry *e)
{
    return e->is_whole && e->scope == ST_SCOPE_DIRECTORY && st_nested_reason(s, e->path) != NULL;
}

bool st_entry_is_refused(const struct st_file_entry *e)
{
    return e->refusal != ST_REFUSAL_NONE && e->refusal != ST_REFUSAL_NESTED;
}

/* What earlier paths of a rule have shown about their directories. It spares looks at the disk. */
struct known_folders {
    struct st_map homes;
    struct st_map own; /* those without a foreign sign; the scope is `is_program` */
};

static const char *skip_reason(strata *s, const struct st_file_entry *rule,
                               const struct st_path_candidate *candidate,
                               struct known_folders *known)
{
    size_t start = folder_size(rule);
    const char *below = candidate->path + start;

    /* Whoever gives a pattern for one directory has chosen its local files. */
    if (!is_recursive(rule) && !candidate->is_received)
        return below[0] == '.' ? "dot file" : NULL;

    enum st_name_rules rules = ST_NAMES_OF_PATTERN;
    if (rule->scope == ST_SCOPE_DIRECTORY)
        rules = rule->is_whole ? ST_NAMES_OF_WHOLE_DIRECTORY : ST_NAMES_OF_DIRECTORY;
    const char *reason = st_name_skip_reason(below, rules);
    if (reason == NULL && rule->is_whole)
        reason = st_machine_local_reason_in(
            st_path_in(s->files->root, "%.*s", (int)start, rule->path).text, rule->home, below,
            &known->homes);
    if (reason != NULL)
        return reason;

    bool is_program = rule->is_whole && !st_path_is_directory(below) &&
                      (!st_name_is_shared_type(below) ||
                       st_name_skip_reason(below, ST_NAMES_OF_DIRECTORY) != NULL);
    const char *last_slash = strrchr(below, '/');
    struct st_str folder = {below, last_slash != NULL ? (size_t)(last_slash - below) : 0};
    if (st_map_get(&known->own, is_program, folder) != 0)
        return NULL;

    reason = foreign_folder_reason(s, candidate->path, start, is_program);
    *st_map_at(&known->own, is_program, folder) = reason == NULL;
    return reason;
}

/* Sets the value of each path that Git ignores to 0. */
static int drop_ignored(strata *s, const struct st_file_entry *rule, struct st_map *taken)
{
    ST_AUTO(st_buf_release) struct st_buf paths = st_buf_new(), ignored = st_buf_new();
    for (size_t i = 0; i < taken->count; i++) {
        st_buf_add_str(&paths, taken->list[i].text);
        st_buf_add_char(&paths, '\0');
    }
    if (paths.failed)
        return st_lib_no_memory(s);

    int code = st_git_ignored_below(s, st_folder_of(rule).text, st_buf_str(&paths), &ignored);
    for (struct st_str rest = st_buf_str(&ignored); rest.n > 0;) {
        struct st_str path = st_take_until(&rest, '\0');
        if (st_map_get(taken, 0, path) != 0)
            *st_map_at(taken, 0, path) = 0;
    }
    return code;
}

static bool is_for_git(const struct st_path_candidate *c)
{
    return c->skipped == NULL || (c->asks_git_always && st_skip_is_for_type(c->skipped));
}

static void give_verdict(const struct st_file_entry *rule, struct st_path_candidate *c)
{
    if (c->skipped == NULL) {
        c->is_whole |= rule->is_whole;
        if (c->scope != ST_SCOPE_NONE && c->scope > rule->scope)
            return;
        c->scope = rule->scope;
        c->rule = rule->path;
    } else if (c->scope == ST_SCOPE_NONE && st_skip_is_for_type(c->skipped)) {
        c->rule = rule->path;
    }
}

static int apply_rule(strata *s, const struct st_file_entry *rule, struct st_path_candidates *all)
{
    /* The paths below the rule's directory. With its slash, Git would take a directory for one of the
     * names in it. */
    struct st_map taken = {0};
    struct known_folders known = {0};
    size_t start = folder_size(rule);
    for (struct st_path_candidate *c = all->list; c < all->list + all->count; c++) {
        if (!covers(rule, c->path))
            continue;
        c->skipped = skip_reason(s, rule, c, &known);
        if (is_for_git(c))
            *st_map_at(&taken, 0, st_text_trim(st_str_of(c->path + start), "/")) = 1;
    }
    (void)st_map_release(&known.homes);
    (void)st_map_release(&known.own);

    int code = taken.count > 0 && is_recursive(rule) ? drop_ignored(s, rule, &taken) : STRATA_OK;
    for (struct st_path_candidate *c = all->list; c < all->list + all->count; c++) {
        if (!covers(rule, c->path))
            continue;
        struct st_str name = st_text_trim(st_str_of(c->path + start), "/");
        if (is_for_git(c) && st_map_get(&taken, 0, name) == 0)
            c->skipped = "ignored by Git";
        give_verdict(rule, c);
    }
    return st_map_release(&taken) ? code : st_lib_no_memory(s);
}

/* A rule for a place within the exception is more specific, so it wins. */
static void apply_exception(const struct st_file_entry *exception, struct st_path_candidates *all)
{
    for (struct st_path_candidate *c = all->list; c < all->list + all->count; c++) {
        if (c->rule == NULL || !st_path_is_within(c->path, exception->path) ||
            st_path_is_within(c->rule, exception->path))
            continue;
        c->scope = ST_SCOPE_NONE;
        c->is_whole = false;
        c->skipped = ST_SKIP_EXCLUDED;
    }
}

int st_path_candidates_judge(strata *s, struct st_path_candidates *all)
{
    const struct st_file_list *r = &s->files->registry;
    int code = all->failed ? st_lib_no_memory(s) : STRATA_OK;
    if (all->count == 0)
        return code;

    for (size_t i = 0; code == STRATA_OK && i < r->count; i++)
        if (r->list[i].kind == ST_ENTRY_RULE && r->list[i].scope != ST_SCOPE_NONE)
            code = apply_rule(s, &r->list[i], all);
    for (size_t i = 0; i < r->count; i++)
        if (r->list[i].kind == ST_ENTRY_RULE && r->list[i].scope == ST_SCOPE_NONE)
            apply_exception(&r->list[i], all);
    for (struct st_path_candidate *c = all->list; c < all->list + all->count; c++)
        c->is_left_out = c->scope == ST_SCOPE_NONE && st_skip_is_for_type(c->skipped);
    return code;
}
