/* file_facts.c - see file_facts.h. */
#include "api/files/rules/file_facts.h"

#include "api/files/clients/folder_signs.h"
#include "api/files/clients/own_memory.h"
#include "api/files/disk/replacing.h"
#include "api/files/git/encrypted_paths.h"
#include "api/files/git/exclude.h"
#include "api/files/git/ignored_paths.h"
#include "api/files/list/entry_state.h"
#include "api/files/list/followed_links.h"
#include "api/files/list/memory_state.h"
#include "api/files/rules/candidates.h"
#include "api/files/rules/erased_paths.h"
#include "api/files/rules/ignore_rules.h"
#include "api/files/rules/kept_from_git.h"
#include "api/files/versions/known_lines.h"
#include "api/files/versions/presence.h"
#include "api/files/versions/stored_text.h"
#include "base/git/git_layout.h"
#include "base/os/path_names.h"
#include "engine/privacy/ignore_lines.h"

#include <stdio.h>

/* An encrypting filter keeps a file local as an ignore rule does, and only Git can tell of either. */
#define IGNORED (ST_IS_IGNORED | ST_IS_IGNORED_ELSEWHERE | ST_WAS_IGNORED | ST_IS_ENCRYPTED)
#define ON_DISK                                                                                    \
    (ST_EXISTS_HERE | ST_HAS_NUL | ST_IS_SQLITE | ST_IS_TOO_LARGE | ST_IS_OWN_MEMORY |             \
     ST_IS_DISTRUSTED_MEMORY)
/* Set in each stored group of facts, so that an empty one differs from an unknown one. */
#define IS_KNOWN ST_IS_SPECIAL

/* An original may be a large database, so only its start is read. Git decides from as many bytes whether a
 * file is binary. */
#define HEAD_SIZE 8000
/* Ignored names come and go. When their list is longer than this, it begins anew. Bytes. */
#define REMEMBERED_SIZE_MAX ((size_t)4 * 1024 * 1024)

static size_t *known_facts(struct st_fact_finder *f, unsigned group, struct st_str path)
{
    bool is_new = st_map_get(&f->known, group, path) == 0;
    const char *copy = is_new ? st_arena_text(&f->paths, path) : path.p;
    f->known.failed |= copy == NULL;
    return copy != NULL ? st_map_at(&f->known, group, (struct st_str){copy, path.n})
                        : &f->known.spare;
}

/* --- what Git ignores ------------------------------------------------------------------------- */

/* Each name is "FACT FOLDER_SIZE PATH" and a NUL, because the answer depends on the rule's folder. */
static struct st_pathname remembered_file(const strata *s)
{
    return st_path_in(s->files->home, "ignored-names");
}

void st_ignored_names_forget(strata *s)
{
    (void)st_file_remove(remembered_file(s).text);
    st_kept_from_git_look_again(s);
}

void st_facts_remember(struct st_fact_finder *f, const char *path)
{
    size_t ignored = st_map_get(&f->known, IGNORED, st_str_of(path));
    if (ignored == 0 || (ignored & IS_KNOWN) != 0)
        return;

    st_buf_printf(&f->remembered, "%zu %zu %s%s", ignored, strlen(f->folder.text), f->folder.text,
                  path);
    st_buf_add_char(&f->remembered, '\0');
}

static void recall_ignored(struct st_fact_finder *f)
{
    ST_AUTO(st_buf_release) struct st_buf names = st_buf_new();
    struct st_fault ignored;
    if (st_file_get(remembered_file(f->s).text, REMEMBERED_SIZE_MAX, &names, NULL, &ignored) ==
        ST_LIMIT)
        st_ignored_names_forget(f->s);

    for (struct st_str rest = st_buf_str(&names); rest.n > 0;) {
        struct st_str name = st_take_until(&rest, '\0');
        uint64_t fact, size;
        if (st_take_digits(&name, IGNORED, &fact) && st_take_text(&name, " ") &&
            st_take_digits(&name, ST_PATH_SIZE, &size) && size == strlen(f->folder.text) &&
            st_take_text(&name, " ") && st_take_text(&name, f->folder.text))
            *known_facts(f, IGNORED, name) |= IS_KNOWN | (fact & IGNORED);
    }
}

static void note_ignored(struct st_fact_finder *f, struct st_str paths, enum st_file_fact fact)
{
    while (paths.n > 0)
        *known_facts(f, IGNORED, st_take_until(&paths, '\0')) |= fact;
}

/* The tracked directory may be a clone. Git does not read its info/exclude for the outer repository. */
static int match_clone_excludes(struct st_fact_finder *f, struct st_str paths, struct st_buf *out)
{
    ST_AUTO(st_buf_release) struct st_buf file = st_buf_new(), rules = st_buf_new();
    struct st_pathname clone = st_path_in(f->s->files->root, "%s", f->folder.text);
    (void)st_exclude_read_without_staying(st_git_own_file(clone.text, "info/exclude").text, &file);
    st_ignore_lines_add(st_str_of(f->folder.text), st_buf_str(&file), &rules);
    return rules.n > 0 ? st_git_ignored_by(f->s, st_buf_str(&rules), f->folder.text, paths, out)
                       : STRATA_OK;
}

int st_facts_ask_git(struct st_fact_finder *f, bool *any)
{
    ST_AUTO(st_buf_release)
    struct st_buf here = st_buf_new(), elsewhere = st_buf_new(), formerly = st_buf_new();
    struct st_str paths = st_buf_str(&f->for_git);
    const char *place = f->source != NULL ? f->source : f->folder.text;
    int code = paths.n > 0 ? st_git_ignored_below(f->s, place, paths, &here) : STRATA_OK;
    if (code == STRATA_OK && !st_str_equal(st_buf_str(&here), paths))
        code = st_kept_rules_match(f->s, f->folder.text, paths, &elsewhere, &formerly);
    if (code == STRATA_OK && f->folder.text[0] != '\0')
        code = match_clone_excludes(f, paths, &here);

    ST_AUTO(st_buf_release) struct st_buf encrypted = st_buf_new();
    if (code == STRATA_OK && !st_str_equal(st_buf_str(&here), paths))
        code = st_git_encrypted_below(f->s, place, paths, &encrypted);

    note_ignored(f, st_buf_str(&encrypted), ST_IS_ENCRYPTED);
    note_ignored(f, st_buf_str(&here), ST_IS_IGNORED);
    note_ignored(f, st_buf_str(&elsewhere), ST_IS_IGNORED_ELSEWHERE);
    note_ignored(f, st_buf_str(&formerly), ST_WAS_IGNORED);
    f->has_asked_git = true;
    *any = here.n > 0 || elsewhere.n > 0 || formerly.n > 0 || encrypted.n > 0;
    return code;
}

static unsigned ignored_facts(struct st_fact_finder *f, struct st_str path, unsigned wanted)
{
    unsigned facts = (unsigned)st_map_get(&f->known, IGNORED, path);
    if (facts == 0 && !f->has_asked_git && wanted == ST_IS_IGNORED) {
        st_buf_add_str(&f->for_git, path);
        st_buf_add_char(&f->for_git, '\0');
    }
    return facts;
}

/* --- the disk and the records; these paths are below the top ---------------------------------- */

static unsigned signs_of(const struct st_fact_finder *f, const char *folder)
{
    bool is_top = strcmp(folder, f->folder.text) == 0;
    unsigned signs = is_top ? 0 : st_foreign_signs(f->s, st_str_of(folder), ST_FOREIGN_SIGNS);
    return signs | st_client_signs_under(f->s, f->rule, folder);
}

static unsigned disk_facts(const struct st_fact_finder *f, const char *path)
{
    struct st_file_stamp stamp;
    enum st_file_type type = st_files_stamp(f->s, path, &stamp);
    if (type != ST_TYPE_FILE)
        return type != ST_TYPE_MISSING ? ST_EXISTS_HERE : 0;

    char head[HEAD_SIZE + 1];
    ssize_t size = st_file_head(st_path_in(f->s->files->root, "%s", path).text, head, sizeof head);
    struct st_str start = {head, size > 0 ? (size_t)size : 0};
    unsigned facts = ST_EXISTS_HERE | st_bytes_facts(path, start, f->rule->is_whole);
    if (stamp.size > ((facts & ST_HAS_NUL) != 0 ? ST_BINARY_SIZE_MAX : ST_FILE_SIZE_MAX))
        facts |= ST_IS_TOO_LARGE;

    /* If the marks cannot be read, a copy waits for the next scan. */
    strata_error error = f->s->error;
    if (st_own_memory_facts(f->s, path, &facts) != STRATA_OK)
        facts |= ST_IS_DISTRUSTED_MEMORY;
    f->s->error = error;
    return facts;
}

static unsigned recorded_facts(strata *s, strata *records, const char *path)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(records, path);
    struct st_file_stamp stamp;
    struct st_shared_past past;
    if (st_tracked_look(&t) != STRATA_OK || !st_tracked_was_created(&t))
        return 0;
    if (st_files_stamp(s, path, &stamp) == ST_TYPE_MISSING)
        return ST_IS_SHARED_ALREADY;

    if (st_files_read(s, st_path_in(s->files->root, "%s", path).text, &t.file, NULL) != STRATA_OK ||
        st_shared_past_read(records, path, st_buf_str(&t.file), &past) != STRATA_OK)
        return 0;
    if (past.is_deleted)
        return ST_WAS_SHARED;
    return past.has_text || past.had_text ? ST_IS_SHARED_ALREADY : 0;
}

static unsigned sharing_facts(strata *s, const char *path)
{
    const struct st_file_entry *e = st_files_entry(s, path);
    strata *records = st_files_records(s);
    if (e != NULL && e->content != 0)
        return ST_IS_SHARED_ALREADY;
    if (records == NULL || st_path_is_directory(path))
        return 0;

    /* A read empties the handle's arena, which may lend the caller's results. So this has its own. */
    struct st_arena lent = records->arena;
    records->arena = (struct st_arena){0};
    unsigned facts = recorded_facts(s, records, path);
    st_arena_reset(&records->arena);
    records->arena = lent;
    return facts;
}

static bool is_excepted(const struct st_fact_finder *f, const char *path)
{
    for (struct st_str rest = st_buf_str(&f->exceptions); rest.n > 0;)
        if (st_path_covers(f->s->files->root, st_take_until(&rest, '\0').p, path))
            return true;
    return st_path_is_of_local_project(f->s, path) || st_path_lacks_link(f->s, path);
}

/* A file stays shared when its import is removed, so it must still reach the machines that lack it. */
static bool is_imported(struct st_fact_finder *f, const char *path)
{
    bool is_folder = st_path_is_directory(path);
    if (!st_files_have_links(f->s) || (!is_folder && !st_path_may_be_import(path)))
        return false;
    return st_claude_imports_have(f->s, &f->imports, path) ||
           sharing_facts(f->s, path) == ST_IS_SHARED_ALREADY;
}

/* --- the finder ------------------------------------------------------------------------------- */

static struct st_pathname below_top(const struct st_fact_finder *f, struct st_str path)
{
    struct st_pathname whole;
    int size =
        snprintf(whole.text, sizeof whole.text, "%s%.*s", f->folder.text, (int)path.n, path.p);
    return size < (int)sizeof whole.text ? whole : f->folder; /* no file has so long a path */
}

static unsigned kept_facts(struct st_fact_finder *f, unsigned group, struct st_str path)
{
    size_t facts = st_map_get(&f->known, group, path);
    if (facts == 0) {
        struct st_pathname whole = below_top(f, path);
        facts = IS_KNOWN | (group == ON_DISK ? disk_facts(f, whole.text) : signs_of(f, whole.text));
        *known_facts(f, group, path) = facts;
    }
    return (unsigned)facts;
}

unsigned st_facts_look_up(void *finder, struct st_str path, unsigned wanted)
{
    struct st_fact_finder *f = finder;
    if ((wanted & ST_FOLDER_SIGNS) != 0)
        return kept_facts(f, ST_FOLDER_SIGNS, path);
    if ((wanted & ON_DISK) != 0)
        return kept_facts(f, ON_DISK, path);
    if ((wanted & IGNORED) != 0)
        return ignored_facts(f, path, wanted);
    if (wanted == ST_IS_ERASED && f->s->files->erased.n > 0)
        return st_erased_cover(&f->s->files->erased, st_str_of(below_top(f, path).text)) != NULL
                   ? wanted
                   : 0;
    if (wanted == ST_IS_EXCEPTED && (f->exceptions.n > 0 || st_files_have_links(f->s)))
        return is_excepted(f, below_top(f, path).text) ? wanted : 0;
    if (wanted == ST_IS_IMPORTED)
        return is_imported(f, below_top(f, path).text) ? wanted : 0;
    if ((wanted & ST_IS_SHARED_ALREADY) != 0 && f->source == NULL)
        return sharing_facts(f->s, below_top(f, path).text);
    return 0;
}

/* An exception from before a folder was linked has the file's earlier name. */
static void add_exception(struct st_fact_finder *f, const char *path)
{
    struct st_pathname linked;
    st_buf_add_item(&f->exceptions,
                    st_str_of(st_linked_path_of(f->s, path, &linked) ? linked.text : path));
}

void st_facts_begin(struct st_fact_finder *f, strata *s, const struct st_file_entry *rule)
{
    *f = (struct st_fact_finder){s,
                                 rule,
                                 st_folder_of(rule),
                                 .exceptions = st_buf_new(),
                                 .for_git = st_buf_new(),
                                 .remembered = st_buf_new()};
    recall_ignored(f);

    /* A rule for a place within an exception is more specific, so it wins. */
    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (st_entry_is_exception(e) && !st_path_covers(s->files->root, e->path, rule->path))
            add_exception(f, e->path);
}

int st_facts_end(struct st_fact_finder *f, int code)
{
    if (f->remembered.n > 0 && !f->remembered.failed && !f->s->log.read_only)
        (void)st_file_write(remembered_file(f->s).text, ST_FILE_APPEND, st_buf_str(&f->remembered));

    bool has_failed = !st_map_release(&f->known) || f->exceptions.failed || f->for_git.failed;
    st_buf_release(&f->exceptions);
    st_buf_release(&f->for_git);
    st_buf_release(&f->remembered);
    st_claude_imports_release(&f->imports);
    st_arena_reset(&f->paths);
    return has_failed && code == STRATA_OK ? st_lib_no_memory(f->s) : code;
}

bool st_note_is_private(strata *s, const char *source, const char *folder, const char *note,
                        unsigned facts)
{
    struct st_file_entry rule = {
        .kind = ST_ENTRY_RULE, .scope = ST_SCOPE_DIRECTORY, .path = folder, .is_whole = true};
    struct st_fact_finder f;
    st_facts_begin(&f, s, &rule);
    f.source = source;

    struct st_file_question question = {ST_TAKEN_BY_WHOLE_DIRECTORY, note, facts,
                                        .look_up = st_facts_look_up, .arg = &f};
    bool is_any_ignored;
    (void)st_file_verdict(&question); /* this collects the names for Git */
    int code = st_facts_ask_git(&f, &is_any_ignored);
    bool is_private = st_file_verdict(&question).is_private;
    return st_facts_end(&f, code) != STRATA_OK || is_private;
}
