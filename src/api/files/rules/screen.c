/*
 * screen.c - decides whether the bytes of a tracked file may be recorded.
 *
 * This comes before any decision about the file. So a refused file is neither sent nor written.
 */
#include "api/files/rules/screen.h"

#include "api/files/clients/own_memory.h"
#include "api/files/git/encrypted_paths.h"
#include "api/files/recording/new_secrets.h"
#include "api/files/rules/copy_holds.h"
#include "api/files/versions/known_lines.h"
#include "api/files/versions/presence.h"
#include "api/files/versions/stored_bytes.h"
#include "api/handle/secret_guard.h"

/* --- sending ---------------------------------------------------------------------------------- */

bool st_entry_may_be_long_json(const struct st_file_entry *e)
{
    return e->is_whole && st_name_is_json(e->path);
}

static int refuse(struct st_tracked *t, struct st_str file, const struct st_found_secret *secret)
{
    const char *path = t->e->path;
    switch (t->refusal) {
    case ST_REFUSAL_NONE:
        return STRATA_OK;
    case ST_REFUSAL_SECRET:
        return st_refuse_secret(t->s, file, secret);
    case ST_REFUSAL_BINARY:
        return st_lib_fail(t->s, ST_INVALID,
                           "line %zu of %s has the control character \\x00: it is not text, and "
                           "was not recorded",
                           st_line_count((struct st_str){file.p, strnlen(file.p, file.n) + 1}),
                           path);
    case ST_REFUSAL_DATABASE:
        return st_lib_fail(t->s, ST_INVALID, "%s is a database; it was not recorded", path);
    case ST_REFUSAL_SIZE:
        return st_lib_fail(t->s, ST_LIMIT, "%s %s over %zu bytes long; it was not recorded", path,
                           st_entry_may_be_long_json(t->e) ? "has a very long line, and is"
                                                           : "is binary, and",
                           ST_BINARY_SIZE_MAX);
    case ST_REFUSAL_LONG_LINE:
        return st_lib_fail(t->s, ST_LIMIT,
                           "line %zu of %s is over %d bytes long; it was not recorded",
                           st_bytes_long_line(file), path, ST_EDIT_SIZE_MAX);
    default:
        st_lib_fail(t->s, ST_DENIED, "Strata leaves %s to OpenClaw's agent on this machine", path);
        return st_lib_hint(t->s,
                           "nothing was changed; the agent can edit it with its own file tools");
    }
}

static int hold_plain_text(struct st_tracked *t)
{
    t->refusal = ST_REFUSAL_SECRET;
    t->is_screened = false;
    return st_lib_fail(t->s, ST_DENIED,
                       "Git now encrypts it, and Strata would share the plain text, so nothing was "
                       "recorded");
}

/* Asks for the verdict with these facts, and with the secrets of the text. */
static int judge(struct st_tracked *t, unsigned facts, struct st_str text, struct st_str shared)
{
    struct st_found_secret secret = {0};
    struct st_outgoing_text outgoing = {t->e->path, text, .shared = shared};
    bool can_be_stored = (facts & (ST_IS_SQLITE | ST_IS_TOO_LARGE)) == 0;
    if (can_be_stored && st_new_secret_find(t->s, outgoing, &secret) &&
        !st_bytes_are_recorded(t->s, text))
        facts |= ST_HAS_NEW_SECRET;

    enum st_taken_by taken_by = t->e->is_whole ? ST_TAKEN_BY_WHOLE_DIRECTORY : ST_TAKEN_BY_NAME;
    t->refusal = st_file_verdict(&(struct st_file_question){taken_by, .facts = facts}).refusal;
    t->is_screened = t->refusal == ST_REFUSAL_NONE;

    /* A new file that Git encrypts is not tracked in the first place. */
    bool is_edit = t->e->content != 0 && text.n > 0 && !st_str_equal(text, shared);
    if (t->is_screened && is_edit && st_lib_has_had_remote(t->s) &&
        st_plain_text_is_held(t->s, t->e->path))
        return hold_plain_text(t);
    return refuse(t, text, &secret);
}

int st_tracked_screen_secrets(struct st_tracked *t, struct st_str text, struct st_str shared)
{
    return judge(t, 0, text, shared);
}

static int hold_own_text(struct st_tracked *t, struct st_str file)
{
    struct st_shared_past past;
    int code = st_shared_past_read(t->s, t->e->path, file, &past);
    if (code != STRATA_OK || past.has_text || past.had_text)
        return code;

    t->refusal = ST_REFUSAL_SECRET;
    t->is_screened = false;
    return st_lib_fail(
        t->s, ST_DENIED,
        "its name suggests credentials, so your edit is on hold; see `strata pending`");
}

int st_tracked_screen(struct st_tracked *t, struct st_str file)
{
    bool allows_pointer = t->e->is_whole;
    unsigned facts = st_bytes_facts(t->e->path, file, allows_pointer);
    int code = st_own_memory_facts(t->s, t->e->path, &facts);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_buf_release) struct st_buf shared = st_buf_new();
    (void)st_tracked_file_now(t, &shared); /* after a failure, all of the file is screened */
    code = judge(t, facts, file, st_buf_str(&shared));
    if (code == STRATA_OK && t->e->file.holds_edits)
        return hold_own_text(t, file);

    if (st_str_equal(file, st_buf_str(&shared)))
        return code;

    bool is_new = t->e->content == 0 || st_tracked_is_deleted(t);
    struct st_str before = is_new ? ST_STR("") : st_buf_str(&shared);
    int hold_code = st_copy_screen(t->s, t->e, file, before, &t->refusal);
    t->is_screened &= hold_code == STRATA_OK;
    return hold_code != STRATA_OK ? hold_code : code;
}

int st_tracked_screen_unchanged(struct st_tracked *t)
{
    unsigned facts = 0;
    int code = st_own_memory_facts(t->s, t->e->path, &facts);
    return code == STRATA_OK ? judge(t, facts, ST_STR(""), ST_STR("")) : code;
}

/* --- receiving -------------------------------------------------------------------------------- */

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
