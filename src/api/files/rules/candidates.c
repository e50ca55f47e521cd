/* candidates.c - finds the rules of the worktree that cover a name, and gets the verdict for each. */
#include "api/files/rules/candidates.h"

#include "api/files/clients/folder_signs.h"
#include "api/files/list/entry_state.h"
#include "api/files/list/followed_links.h"
#include "api/files/rules/erased_paths.h"
#include "api/files/rules/file_facts.h"
#include "api/files/rules/home_leaks.h"
#include "api/files/rules/ignored_shared.h"
#include "api/files/rules/new_entries.h"
#include "base/os/path_names.h"
#include "engine/strong/rules/glob.h"

#include <stdio.h>
#include <stdlib.h>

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
        entry.file.holds_edits = candidate->holds_edits;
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

static bool covers(const strata *s, const struct st_file_entry *rule, const char *path)
{
    size_t size = folder_size(rule);
    if (strncmp(path, rule->path, size) != 0 || path[size] == '\0')
        return false;
    if (rule->scope == ST_SCOPE_DIRECTORY)
        return true;

    const char *root = s->files->root;
    struct st_pathname pattern = st_path_spelled(root, rule->path, ST_SPELLING_COMPOSED);
    struct st_pathname name = st_path_spelled(root, path, ST_SPELLING_COMPOSED);
    if (st_path_is_directory(path))
        return reaches_into(st_str_of(pattern.text), st_str_of(name.text));
    return st_glob_match(st_str_of(pattern.text), st_str_of(name.text));
}

/* --- folders that belong to something else ---------------------------------------------------- */

unsigned st_foreign_signs(strata *s, struct st_str folder, unsigned wanted)
{
    /* The operator has chosen the target of a link, also if it is a repository. */
    if (st_path_is_link_name(s, folder))
        return 0;

    struct st_pathname path = st_path_in(s->files->root, "%.*s", (int)folder.n - 1, folder.p);
    return strcmp(path.text, s->log.dir) == 0 ? ST_IS_STATE : st_signs_at(path.text, wanted);
}

/* Looks at each directory of the path after the first `start` bytes. */
static const char *foreign_folder_reason(strata *s, const char *path, size_t start)
{
    unsigned signs = 0;
    for (const char *end = path + start; signs == 0 && (end = strchr(end, '/')) != NULL;)
        signs = st_foreign_signs(s, (struct st_str){path, (size_t)(++end - path)}, ST_NESTED_SIGNS);
    return signs != 0 ? st_foreign_folder_reason(signs) : NULL;
}

const char *st_nested_reason(strata *s, const char *path)
{
    if (foreign_folder_reason(s, path, 0) == NULL)
        return NULL;

    const struct st_file_list *r = &s->files->registry;
    const char *reason = NULL;
    for (const struct st_file_entry *rule = r->list; rule < r->list + r->count; rule++) {
        bool is_rule = rule->kind == ST_ENTRY_RULE && rule->scope != ST_SCOPE_NONE;
        if (!is_rule || !(covers(s, rule, path) || strcmp(rule->path, path) == 0))
            continue;

        reason = foreign_folder_reason(s, path, folder_size(rule));
        if (reason == NULL)
            break;
    }
    return reason;
}

bool st_entry_is_paused(strata *s, const struct st_file_entry *e)
{
    if (st_entry_is_of_client(s, e) || st_ignored_shared_is_held(s, e->path))
        return true;
    return e->is_whole && e->scope == ST_SCOPE_DIRECTORY && !e->file.is_named &&
           st_nested_reason(s, e->path) != NULL;
}

bool st_entry_is_refused(const struct st_file_entry *e)
{
    return e->refusal != ST_REFUSAL_NONE && e->refusal != ST_REFUSAL_NESTED;
}

bool st_path_is_in_directory(strata *s, const char *path)
{
    struct st_file_entry file = {.scope = ST_SCOPE_DIRECTORY, .path = path};
    return st_entry_directory(&s->files->registry, &file) != NULL &&
           st_nested_reason(s, path) == NULL;
}

/* --- verdicts --------------------------------------------------------------------------------- */

static enum st_taken_by taker_of(const struct st_file_entry *rule,
                                 const struct st_path_candidate *c)
{
    if (rule->scope == ST_SCOPE_DIRECTORY)
        return rule->is_whole ? ST_TAKEN_BY_WHOLE_DIRECTORY : ST_TAKEN_BY_DIRECTORY;

    /* Whoever gives a pattern for one directory has chosen its local files. */
    return is_recursive(rule) || c->is_received ? ST_TAKEN_BY_PATTERN : ST_TAKEN_BY_NAME;
}

static struct st_file_verdict verdict_of(struct st_fact_finder *facts,
                                         const struct st_path_candidate *c)
{
    struct st_file_question question = {.taken_by = taker_of(facts->rule, c),
                                        .path = c->path + folder_size(facts->rule),
                                        .facts = c->is_special ? ST_IS_SPECIAL : 0,
                                        .look_up = st_facts_look_up,
                                        .arg = facts,
                                        .is_received = c->is_received && !c->awaits_consent};
    return st_file_verdict(&question);
}

/* One rule that takes the file is enough. If none does, the innermost gives the reason. */
static void combine(const struct st_file_entry *rule, struct st_file_verdict verdict,
                    struct st_path_candidate *c)
{
    bool is_taken = c->scope != ST_SCOPE_NONE;
    if (verdict.sharing == ST_SHARE) {
        c->is_whole |= rule->is_whole;
        c->holds_edits = verdict.holds_edits && (c->holds_edits || !is_taken);
        if (is_taken && c->scope > rule->scope)
            return;
        c->scope = rule->scope;
    } else if (is_taken || (c->rule != NULL && st_path_is_within(c->rule, rule->path))) {
        return;
    }
    c->rule = rule->path;
    c->skipped = verdict.reason;
    c->is_left_out = verdict.sharing != ST_SHARE && !verdict.is_private;
    c->is_guess = verdict.is_guess;
}

/* Gives the verdicts as if nothing were ignored, and leaves the paths for Git that may still change them. */
static void judge_without_git(struct st_fact_finder *facts, struct st_path_candidates *all)
{
    for (struct st_path_candidate *c = all->list; c < all->list + all->count; c++) {
        if (!covers(facts->s, facts->rule, c->path))
            continue;

        size_t size = facts->for_git.n;
        c->draft = verdict_of(facts, c);
        bool may_leave =
            c->draft.sharing == ST_SHARE || (c->asks_git_always && !c->draft.is_private);
        if (!may_leave || !is_recursive(facts->rule))
            st_buf_truncate(&facts->for_git, size);

        /* Ignore rules do not count for a pattern of one folder, but encrypting filters do. */
        if (may_leave && taker_of(facts->rule, c) == ST_TAKEN_BY_NAME)
            st_buf_add_item(&facts->for_git, st_str_of(c->path + folder_size(facts->rule)));
    }
}

static int apply_rule(strata *s, const struct st_file_entry *rule, struct st_path_candidates *all)
{
    struct st_fact_finder facts;
    bool is_any_ignored;
    st_facts_begin(&facts, s, rule);
    judge_without_git(&facts, all);
    int code = st_facts_ask_git(&facts, &is_any_ignored);

    for (struct st_path_candidate *c = all->list; c < all->list + all->count; c++) {
        if (!covers(s, rule, c->path))
            continue;

        bool may_differ = is_any_ignored && !c->draft.is_private;
        struct st_file_verdict verdict = may_differ ? verdict_of(&facts, c) : c->draft;
        if (verdict.is_private && !c->is_received)
            st_facts_remember(&facts, c->path + folder_size(rule));
        combine(rule, verdict, c);
    }
    return st_facts_end(&facts, code);
}

int st_path_candidates_judge(strata *s, struct st_path_candidates *all)
{
    const struct st_file_list *r = &s->files->registry;
    int code = all->failed ? st_lib_no_memory(s) : STRATA_OK;
    if (code == STRATA_OK && all->count > 0)
        code = st_erased_paths_load(s);
    for (size_t i = 0; code == STRATA_OK && all->count > 0 && i < r->count; i++)
        if (r->list[i].kind == ST_ENTRY_RULE && r->list[i].scope != ST_SCOPE_NONE)
            code = apply_rule(s, &r->list[i], all);
    return code;
}

bool st_path_candidate_is_tracked(strata *s, const struct st_path_candidate *file)
{
    const struct st_file_entry *e = st_files_entry(s, file->path);
    bool is_received = file->scope == ST_SCOPE_DIRECTORY || file->scope == ST_SCOPE_PATTERN;
    return e != NULL ? e->kind == ST_ENTRY_FILE : is_received;
}
