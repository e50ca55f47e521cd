/*
 * push.c - pushes and deletes references, never by force.
 */
#include "engine/sync/sync_internal.h"

#include <inttypes.h>
#include <stdio.h>

/* Large pieces have little in common. The search for deltas among them would take most of the time
 * and memory of a first sync. */
#define NO_DELTAS "core.bigFileThreshold=1m"

/* `errors` is what Git has printed on standard error. */
static enum st_push_failure failure_of(const char *errors)
{
    static const char *const large[] = {
        "HTTP 413",  "error: 413", "exceeds maximum allowed size", "too large", "file size limit",
        "Too Large", NULL};
    static const char *const cut_off[] = {"HTTP 408", "HTTP 502", "HTTP 504", "RPC failed; curl",
                                          NULL};
    if (st_git_mentions(errors, large))
        return ST_PUSH_TOO_LARGE;
    return st_git_mentions(errors, cut_off) ? ST_PUSH_CUT_OFF : ST_PUSH_OTHER;
}

/* The proxy of a cloud sandbox refuses all but the working branch, with a bare 403. */
static bool may_allow_only_branches(const char *text)
{
    static const char *const signs[] = {"HTTP 403", "error: 403", "funny ref", "hidden ref", NULL};
    return st_git_mentions(text, signs);
}

#define ONLY_BRANCHES_HINT                                                                         \
    "the host may allow only branches, and not refs/strata/, or you may not write there; the "     \
    "records are only here: before this clone is deleted, sync with another remote, or keep the "  \
    "file of `strata backup`"

/* What the server said, on one line: Git puts "remote: " before each of its lines. */
static void add_said(struct st_buf *out, char *text)
{
    static const char mark[] = "remote: ";
    char *line;
    while ((line = strsep(&text, "\n")) != NULL) {
        if (strncmp(line, mark, sizeof mark - 1) != 0)
            continue;
        line += sizeof mark - 1;
        size_t n = strcspn(line, "\r");
        while (n > 0 && line[n - 1] == ' ')
            n--;
        if (n == 0)
            continue;
        st_buf_add_text(out, out->n > 0 ? "; " : "");
        st_buf_add(out, line, n);
    }
}

static enum st_code not_accepted(struct st_sync *y, const char *ref, const char *line, char *errors)
{
    struct st_buf said = {.alloc = y->log->alloc};
    add_said(&said, errors);
    bool says = !said.failed && said.n > 0;
    const char *why = strchr(line, '['); /* behind the references */
    st_fail(&y->fault, ST_DENIED, "%s does not accept %s: %s%s%s", y->remote, ref,
            why != NULL ? why : line, says ? "; it says: " : "", says ? said.p : "");
    st_buf_release(&said);
    if (says && !may_allow_only_branches(y->fault.message))
        return st_hint(&y->fault,
                       "the records are kept here, and are sent when the server accepts them");
    return st_hint(&y->fault, "the records are kept here; the host may allow only branches: its "
                              "administrator has to allow references under refs/strata");
}

static enum st_code push_refused(struct st_sync *y, const char *ref, const struct st_git_call *call,
                                 char *report)
{
    char *line = strstr(report, "!\t");
    y->push_failure = failure_of(call->err->p);
    if (line == NULL) {
        st_fail(&y->fault, ST_UNAVAILABLE, "git push failed: %s", call->message);
        if (may_allow_only_branches(call->err->p))
            return st_hint(&y->fault, ONLY_BRANCHES_HINT);
        return st_hint(&y->fault, "the records are kept here and are sent next time; check whether "
                                  "`git push` to that remote works");
    }
    line[strcspn(line, "\n")] = '\0';
    if (y->push_failure == ST_PUSH_OTHER && st_git_push_lost_race(line))
        return st_fail(&y->fault, ST_CONFLICT, "%s changed meanwhile: %s", y->remote, line + 2);
    return not_accepted(y, ref, line + 2, call->err->p);
}

enum st_code st_sync_push_spec(struct st_sync *y, const char *spec)
{
    char mirror[ST_REMOTE_SIZE + 32];
    /* A remote that is set up as a mirror would be sent everything. */
    snprintf(mirror, sizeof mirror, "remote.%s.mirror=false", y->named ? y->remote : "strata");
    const char *const args[] = {"-c", NO_DELTAS, "-c", mirror, ST_GIT_PUSH,
                                "--", y->remote, spec, NULL};
    struct st_buf report = {.alloc = y->log->alloc}, errors = {.alloc = y->log->alloc};
    struct st_git_call call = {.args = args, .out = &report, .err = &errors, .network = true};
    st_sync_say(y, "sending");
    y->push_failure = ST_PUSH_OTHER;
    enum st_code code = st_git_run(&y->git, &call);
    st_point(y->log, "sync.pushed");
    if (code == ST_OK && call.status != 0)
        code = push_refused(y, strchr(spec, ':') + 1, &call, report.p);
    st_buf_release(&report);
    st_buf_release(&errors);
    return code;
}

enum st_code st_sync_push(struct st_sync *y)
{
    char spec[160];
    snprintf(spec, sizeof spec, "%s:%s", y->own_ref, y->own_ref);
    enum st_code code = y->generation > 0 ? st_signposts_push(y) : ST_OK;
    if (code != ST_OK || y->commit[0] == '\0' || strcmp(y->commit, y->remote_own) == 0)
        return code;
    return st_sync_push_spec(y, spec);
}

/* --- what was sent ---------------------------------------------------------------------------- */

#define SENT_SIZE (ST_REMOTE_SIZE + 64)

/* The path and the content of the mark. */
static bool sent_line(struct st_sync *y, const char *url, const struct st_tail *tail,
                      char path[ST_PATH_SIZE], char line[SENT_SIZE])
{
    char name[64];
    snprintf(name, sizeof name, "sent-%016" PRIx64, st_checksum(y->space, strlen(y->space)));
    int n = snprintf(line, SENT_SIZE, "%016" PRIx64 " %" PRIu64 " %016" PRIx64 " %s\n",
                     y->log->identity.epoch, tail->counter, tail->checksum, url);
    return n < SENT_SIZE && st_sync_path(y, name, path) == ST_OK;
}

bool st_sync_is_sent(struct st_sync *y, const char *url)
{
    struct st_tail tail;
    char path[ST_PATH_SIZE], should[SENT_SIZE], is[SENT_SIZE] = "";
    if (st_log_tail(y->log, &tail) != ST_OK || !sent_line(y, url, &tail, path, should))
        return false;
    return st_file_head(path, is, sizeof is) > 0 && strcmp(is, should) == 0;
}

void st_sync_keep_sent(struct st_sync *y, const char *url, const struct st_tail *tail)
{
    char path[ST_PATH_SIZE], line[SENT_SIZE];
    if (sent_line(y, url, tail, path, line))
        (void)st_file_write(path, ST_FILE_OVERWRITE, st_str_of(line));
}
