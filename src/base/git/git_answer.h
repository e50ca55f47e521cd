/*
 * git_answer.h - what a host has answered to a fetch or a push. Git exits with 1 or 128 for all of them, so
 * its words have to tell. Pure.
 *
 * The words only choose the error and the advice. Whether a push has arrived is read from the ref.
 */
#ifndef ST_GIT_ANSWER_H
#define ST_GIT_ANSWER_H

#include "base/pure/buffer.h"

/* From OpenSSH's warning. */
#define ST_SSH_KEY_CHANGED "REMOTE HOST IDENTIFICATION HAS CHANGED"

enum st_git_answer {
    ST_GIT_ACCEPTED,
    /* A push may have arrived. */
    ST_GIT_UNCLEAR,
    ST_GIT_CUT_OFF, /* by a proxy's time-out, so a smaller push may get through */
    /* The same request may succeed later. */
    ST_GIT_UNREACHED,
    ST_GIT_BUSY, /* a rate limit, or a failure of the host itself */
    ST_GIT_LOST_RACE,
    /* Refusals: these last until somebody acts. */
    ST_GIT_NO_LOGIN,  /* HTTP 401, no accepted SSH key, or a changed host key */
    ST_GIT_FORBIDDEN, /* HTTP 403, or no permission for the repository or the ref */
    ST_GIT_DECLINED,  /* by a hook or a rule, which has seen the content */
    ST_GIT_TOO_LARGE,
    ST_GIT_NO_SPACE, /* a quota, a limit on the repository, or a full disk */
};

static inline bool st_git_is_refusal(enum st_git_answer answer)
{
    return answer >= ST_GIT_NO_LOGIN;
}

static inline bool st_git_may_have_arrived(enum st_git_answer answer)
{
    return answer < ST_GIT_UNREACHED;
}

/* Both take a failed call's standard output, which for a push is that of --porcelain, and its standard error. */
enum st_git_answer st_git_answer_of(const char *report, const char *error_text);
bool st_git_names_timeout(const char *words);
/* Whether the report of a push says that the host has taken this ref. It may have refused others. */
bool st_git_has_accepted(const char *report, const char *ref);
/* Whether a line of standard error only says how a transfer goes. */
bool st_git_is_progress(struct st_str line);
/* The amount in the last line, such as "3.20 MiB", if that line is the meter of a transfer. Else empty. */
struct st_str st_git_amount_moved(struct st_str errors);
/* SSH's text on a changed host key is longer than a message, and ends with a command that deletes the old key,
 * which an agent would run. So this leaves only the warning, the fingerprint and the host. */
void st_git_shorten_key_warning(struct st_buf *errors);
/* The reason on one line, without Git's progress and its general advice. */
void st_git_quote_host(const char *report, const char *errors, char *out, size_t size);

#endif
