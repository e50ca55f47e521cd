/* git_refusal.c - see git_refusal.h. */
#include "base/git/git_refusal.h"

#include "base/os/file_replace.h"
#include "base/os/process_sandbox.h"
#include "base/util/text_scan.h"

#include <inttypes.h>
#include <stdlib.h>

static struct st_pathname note_path(const char *state_dir, const char *remote)
{
    return st_path_in(state_dir, "sync/refused-%016" PRIx64, st_checksum(remote, strlen(remote)));
}

static bool take_number(struct st_str *rest, uint64_t max, uint64_t *out)
{
    return st_take_digits(rest, max, out) && st_take_text(rest, " ");
}

struct st_git_refusal st_git_refusal_read(const char *state_dir, const char *remote)
{
    char text[2 * ST_FAULT_TEXT_SIZE + 64] = "";
    (void)st_file_head(note_path(state_dir, remote).text, text, sizeof text);

    struct st_str rest = st_str_of(text);
    uint64_t since_ms, answer, request;
    bool is_valid = take_number(&rest, INT64_MAX, &since_ms) &&
                    take_number(&rest, ST_GIT_NO_SPACE, &answer) &&
                    take_number(&rest, ST_GIT_A_PUSH, &request);
    if (!is_valid)
        return (struct st_git_refusal){0};

    struct st_git_refusal refusal = {.since_ms = since_ms,
                                     .answer = (enum st_git_answer)answer,
                                     .request = (enum st_git_request)request};
    struct st_str message = rest;
    struct st_str advice = st_str_of(st_git_refusal_advice(refusal.answer, remote, rest.p));
    if (st_git_refusal_is_own(&refusal)) {
        message = st_take_until(&rest, '\n');
        advice = rest;
    }
    (void)snprintf(refusal.message, sizeof refusal.message, "%.*s", (int)message.n, message.p);
    (void)snprintf(refusal.advice, sizeof refusal.advice, "%.*s", (int)advice.n, advice.p);
    return refusal;
}

void st_git_refusal_note(const char *state_dir, const char *remote, enum st_git_request request,
                         enum st_git_answer answer, const char *message)
{
    /* The sandbox of a run has no credentials, so the rest of the machine may be welcome. */
    if (getenv(ST_CONFINED_VARIABLE) != NULL && answer < ST_GIT_DECLINED)
        return;

    struct st_git_refusal earlier = st_git_refusal_read(state_dir, remote);
    uint64_t since_ms = earlier.since_ms != 0 ? earlier.since_ms : st_clock_ms(ST_CLOCK_WALL);
    bool needs_push = request == ST_GIT_A_PUSH || earlier.request == ST_GIT_A_PUSH;

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_fault ignored; /* the caller's error says the same */
    st_buf_printf(&text, "%" PRIu64 " %d %d %s", since_ms, (int)answer, needs_push, message);
    (void)st_file_put(st_env_posix(), note_path(state_dir, remote).text, st_buf_str(&text), false,
                      &ignored);
}

enum st_code st_git_refusal_note_own(const char *state_dir, const char *remote,
                                     const struct st_fault *why)
{
    /* The host's refusal comes first, and has its own rule for when it ends. */
    struct st_git_refusal earlier = st_git_refusal_read(state_dir, remote);
    if (st_git_is_refusal(earlier.answer))
        return why->code;

    char text[2 * ST_FAULT_TEXT_SIZE];
    (void)snprintf(text, sizeof text, "%s\n%s", why->message, why->hint);
    st_git_refusal_note(state_dir, remote, ST_GIT_A_PUSH, ST_GIT_ACCEPTED, text);
    return why->code;
}

void st_git_refusal_end(const char *state_dir, const char *remote, enum st_git_request request)
{
    struct st_git_refusal refusal = st_git_refusal_read(state_dir, remote);
    if (refusal.since_ms != 0 && request >= refusal.request)
        (void)st_file_remove(note_path(state_dir, remote).text);
}

const char *st_git_refusal_advice(enum st_git_answer answer, const char *remote,
                                  const char *message)
{
    if (answer == ST_GIT_NO_LOGIN && strstr(message, ST_SSH_KEY_CHANGED) != NULL)
        return "someone may be posing as the host, so do not accept the new key yourself: an "
               "operator compares its fingerprint with the one that the host's administrator "
               "publishes, and updates known_hosts only if they match";
    if (answer == ST_GIT_NO_LOGIN && strstr(remote, "://") != NULL)
        return "run `strata sync URL` with a valid login in the URL, or use a credential helper, "
               "GIT_ASKPASS or an SSH key";

    switch (answer) {
    case ST_GIT_NO_LOGIN:
        return "Git needs a valid login that works without a prompt: a credential helper, "
               "GIT_ASKPASS, an SSH key, or a token in the remote's URL";
    case ST_GIT_FORBIDDEN:
        return "you may lack permission, or the host may allow only branches, and not "
               "refs/strata/: ask its administrator; for a workspace of your own, an operator runs "
               "`strata init --new` in a fresh clone";
    case ST_GIT_TOO_LARGE:
        return "the host's administrator has to raise its limit on the size of a push";
    case ST_GIT_NO_SPACE:
        return "the host lacks space, and `strata doctor` names the largest histories; `strata "
               "track --except FILE` keeps a file's later versions local; an operator drops old "
               "versions of all files with `strata archive --drop-versions --older-than 1d` "
               "(default: 30d); the host may also have to run `git gc`, or raise its limit";
    default:
        return "if the host has found a secret, an operator removes it from the records with "
               "`strata redact`; if it wants another author, set user.email; otherwise it may "
               "allow only branches, or not let you write: ask its administrator, or see `strata "
               "init --new`";
    }
}
