/*
 * tracked_screen.c - decides whether the bytes of a tracked file may be recorded. See tracked_content.h.
 *
 * This comes before any decision about the file. So a refused file is neither sent nor written.
 */
#include "api/files/tracked/tracked_content.h"

#include "api/files/inherited_files.h"
#include "api/files/tracked/own_memory.h"
#include "api/files/views/view_holds.h"
#include "api/internal/front_sharing.h"
#include "base/util/hash_map.h"

/* --- type, size and encoding ------------------------------------------------------------------ */

static const char *find_nul(struct st_str file)
{
    return file.n > 0 ? memchr(file.p, '\0', file.n) : NULL;
}

enum st_file_refusal st_file_refusal_of(const char *path, struct st_str file, bool is_whole)
{
    struct st_file_question question = {is_whole ? ST_TAKEN_BY_WHOLE_DIRECTORY : ST_TAKEN_BY_NAME,
                                        .facts = st_bytes_facts(path, file, is_whole)};
    return st_file_verdict(&question).refusal;
}

static size_t line_number(struct st_str file, const char *place)
{
    return st_line_count((struct st_str){file.p, (size_t)(place - file.p) + 1});
}

static int refuse_content(struct st_tracked *t, struct st_str file)
{
    const char *path = t->e->path;
    switch (t->refusal) {
    case ST_REFUSAL_BINARY:
        return st_lib_fail(t->s, ST_INVALID,
                           "line %zu of %s has the control character \\x00: it is not text, and "
                           "was not recorded",
                           line_number(file, find_nul(file)), path);
    case ST_REFUSAL_DATABASE:
        return st_lib_fail(t->s, ST_INVALID, "%s is a database; it was not recorded", path);
    case ST_REFUSAL_SIZE:
        return st_lib_fail(t->s, ST_LIMIT,
                           "%s is binary, and over %zu bytes long; it was not recorded", path,
                           ST_BINARY_SIZE_MAX);
    default:
        return st_lib_fail(t->s, ST_LIMIT,
                           "line %zu of %s is over %d bytes long; it was not recorded",
                           st_bytes_long_line(file), path, ST_EDIT_SIZE_MAX);
    }
}

/* --- secrets ---------------------------------------------------------------------------------- */

int st_refuse_secret(strata *s, struct st_str file, const struct st_found_secret *secret)
{
    return st_lib_fail(s, ST_DENIED, "line %zu has what looks like %s, so nothing was recorded",
                       line_number(file, secret->text.p), secret->kind);
}

static void note_secrets(struct st_str text, struct st_map *known)
{
    for (struct st_found_secret secret; st_secret_next(&text, &secret);)
        *st_map_at(known, 0, secret.text) = 1;
}

/* Goes on from *secret to the first one that is not known. False: there is none. */
static bool skip_known(const struct st_map *known, struct st_str *rest,
                       struct st_found_secret *secret)
{
    bool is_found = true;
    while (is_found && st_map_get(known, 0, secret->text) != 0)
        is_found = st_secret_next(rest, secret);
    return is_found;
}

/* A secret that the records of the file have has left already. So it stops no further save. */
static int refuse_new_secret(struct st_tracked *t, struct st_str file)
{
    struct st_found_secret secret;
    struct st_str rest = file;
    bool is_found = st_secret_next(&rest, &secret);
    if (!is_found || !(t->e->is_whole || st_files_is_whole_in_main_tree(t->s, t->e->path)))
        return STRATA_OK;

    ST_AUTO(st_buf_release) struct st_buf shared = st_buf_new();
    struct st_map known = {0};
    (void)st_tracked_file_now(t, &shared); /* after a failure, more secrets count as new */
    st_own_memory_add_copy_text(t, &shared);
    note_secrets(st_buf_str(&shared), &known);
    is_found = skip_known(&known, &rest, &secret);
    if (is_found && st_tracked_read_history(t) == STRATA_OK) {
        for (size_t i = 0; i < t->text.run_count; i++)
            note_secrets(t->text.runs[i].text, &known);
        is_found = skip_known(&known, &rest, &secret);
    }
    (void)st_map_release(&known);
    if (!is_found)
        return STRATA_OK;

    t->refusal = ST_REFUSAL_SECRET;
    return st_refuse_secret(t->s, file, &secret);
}

/* --- both directions -------------------------------------------------------------------------- */

int st_tracked_screen(struct st_tracked *t, struct st_str file)
{
    t->refusal = st_file_refusal_of(t->e->path, file, t->e->is_whole);
    if (t->refusal != ST_REFUSAL_NONE)
        return refuse_content(t, file);

    bool is_allowed = t->allowed_content != 0 && t->allowed_content == st_checksum(file.p, file.n);

    /* A further worktree has its files by name, perhaps from before the main one chose `--all`. */
    bool may_be_whole = t->e->is_whole || t->e->scope == ST_SCOPE_LOCAL;
    int code = may_be_whole && !is_allowed ? refuse_new_secret(t, file) : STRATA_OK;
    return code == STRATA_OK ? st_own_memory_screen(t) : code;
}

static bool shows_binary_line(const struct st_run *r)
{
    if (!st_stored_is_binary(r->text))
        return false;
    for (uint32_t k = 0; k < r->line_count; k++)
        if (r->states[k] == ST_LINE_SHOWN && st_stored_is_binary(st_run_line(r, k)))
            return true;
    return false;
}

int st_tracked_screen_shared(struct st_tracked *t)
{
    bool is_binary = false;
    for (size_t i = 0; !t->e->is_whole && !is_binary && i < t->text.run_count; i++)
        is_binary = shows_binary_line(&t->text.runs[i]);
    if (!is_binary || st_tracked_is_deleted(t))
        return STRATA_OK;

    t->refusal = ST_REFUSAL_BINARY;
    return st_lib_fail(t->s, ST_INVALID,
                       "another replica has shared binary content in %s; to receive it, track its "
                       "directory with --all",
                       t->e->path);
}

/* --- the operator's answer -------------------------------------------------------------------- */

static int allow_secret(strata *s, const char *given)
{
    char path[ST_PATH_SIZE];
    int code = st_files_relative(s, given, path);
    if (code != STRATA_OK)
        return code;

    struct st_file_entry *e = st_files_entry(s, path);
    if (e == NULL || e->problem != ST_PROBLEM_SECRET) {
        st_lib_fail(s, ST_NOT_FOUND, "%s is not on hold for a secret", path);
        return st_lib_hint(s, "`strata pending` lists such files");
    }

    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin(s, e);
    code = st_files_path(s, e->path, t.path);
    if (code == STRATA_OK)
        code = st_files_read(s, t.path, &t.file, NULL);
    if (code != STRATA_OK)
        return code;
    if (e->kind == ST_ENTRY_VIEW) {
        st_view_note_secrets(s, e, st_buf_str(&t.file), ST_STR(""));
        return st_view_update(s, e, ST_VIEW_DIRTY);
    }

    /* The hold may date from `track`. Then the file still has to join the shared text. */
    s->files->is_adopting = true;
    t.allowed_content = st_checksum(t.file.p, t.file.n);
    code = st_tracked_update(&t, ST_REQUEST_NONE);
    return st_refusal_is_of_memory(t.refusal) ? STRATA_OK : code;
}

int st_secret_allow(strata *s, const char *given)
{
    ST_ENTER(s);
    int code = st_files_begin(s);
    return code == STRATA_OK ? st_files_end(s, allow_secret(s, given)) : code;
}
