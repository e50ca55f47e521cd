/* git_answer.c - see git_answer.h. */
#include "base/git/git_answer.h"

#include "base/util/text_scan.h"

#include <ctype.h>
#include <strings.h>

#define PHRASES(...) ((const char *const[]){__VA_ARGS__, NULL})
/* Git puts this before what a hook or the body of an HTTP error says. */
#define HOST_PREFIX "remote:"

/* Ignores case. */
static bool says(struct st_str text, const char *const *phrases)
{
    for (; *phrases != NULL; phrases++) {
        size_t size = strlen(*phrases);
        for (size_t i = 0; i + size <= text.n; i++)
            if (strncasecmp(text.p + i, *phrases, size) == 0)
                return true;
    }
    return false;
}

/* A hook may print anything, even after the ref has moved. So its lines prove no refusal. */
static bool git_says(struct st_str errors, const char *const *phrases)
{
    while (errors.n > 0) {
        struct st_str line = st_take_until(&errors, '\n');
        if (!st_text_starts(line, HOST_PREFIX) && says(line, phrases))
            return true;
    }
    return false;
}

/* The end of the line "!\tFROM:TO\t[remote rejected] (REASON)". Empty if the report has none. */
static struct st_str rejection_in(const char *report)
{
    for (struct st_str rest = st_str_of(report); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        if (!st_take_text(&line, "!\t"))
            continue;

        (void)st_take_until(&line, '\t');
        if (says(line, PHRASES("rejected]")))
            return line;
    }
    return ST_STR("");
}

/* --- the answer ------------------------------------------------------------------------------- */

static const char *const too_large[] = {"exceeds maximum allowed size", "too large",
                                        "file size limit", NULL};
static const char *const no_space[] = {"quota exceeded",
                                       "size quota",
                                       "storage quota",
                                       "over quota",
                                       "storage limit",
                                       "allocated storage",
                                       "exceeded its size limit",
                                       "it to exceed the size limit",
                                       "repository is over",
                                       "repository size limit",
                                       "no space left",
                                       "out of diskspace",
                                       NULL};
static const char *const busy[] = {
    "rate limit",  "rate-limit",     "too many requests", "abuse detection", "try again later",
    "temporarily", "internal error", "internal server",   "internal API",    NULL};
static const char *const timeout[] = {"timeout", "time-out", "timed out", "deadline exceeded",
                                      NULL};
static const char *const timeout_status[] = {"/': The requested URL returned error: 408",
                                             "/': The requested URL returned error: 504", NULL};
/* TF401027 is Azure DevOps' code. */
static const char *const no_permission[] = {"not allowed to push",
                                            "permission denied",
                                            "insufficient permission",
                                            "TF401027",
                                            "funny ref",
                                            "hidden ref",
                                            NULL};

/* TF401028 is Azure DevOps' code. */
static bool is_lost_race(struct st_str rejection, struct st_str errors)
{
    return says(errors, PHRASES("TF401028")) ||
           says(rejection, PHRASES("[rejected]", "fetch first", "non-fast-forward",
                                   "cannot lock ref", "failed to update ref", "already exists",
                                   "incorrect old value", "TF401028"));
}

static enum st_git_answer rejected(struct st_str rejection, struct st_str errors)
{
    if (says(rejection, too_large) || says(errors, too_large))
        return ST_GIT_TOO_LARGE;
    if (is_lost_race(rejection, errors))
        return ST_GIT_LOST_RACE;
    if (says(rejection, busy) || says(errors, busy))
        return ST_GIT_BUSY;
    if (says(rejection, no_permission) || says(errors, no_permission))
        return ST_GIT_FORBIDDEN;

    bool host_has_failed =
        says(rejection, timeout) || says(errors, timeout) ||
        says(rejection, PHRASES("unpacker error", "missing necessary objects", "(failure)"));
    return host_has_failed ? ST_GIT_BUSY : ST_GIT_DECLINED;
}

/* ST_GIT_UNCLEAR: Git names no such status. Hosts hide a forbidden repository behind a 404. */
static enum st_git_answer http_status(struct st_str errors)
{
    const struct {
        enum st_git_answer answer;
        const char *const *phrases;
    } statuses[] = {
        {ST_GIT_NO_LOGIN,
         PHRASES("HTTP 401", "error: 401", "Authentication failed", "could not read Username",
                 "could not read Password", "unable to get password")},
        {ST_GIT_FORBIDDEN, PHRASES("HTTP 403", "error: 403", "/' not found")},
        {ST_GIT_TOO_LARGE, PHRASES("HTTP 413", "error: 413")},
        {ST_GIT_BUSY, PHRASES("HTTP 429", "error: 429")},
    };
    for (size_t i = 0; i < sizeof statuses / sizeof *statuses; i++)
        if (git_says(errors, statuses[i].phrases))
            return statuses[i].answer;
    return ST_GIT_UNCLEAR;
}

/* Over SSH there is no status, only the words of ssh or of the host's shell. */
static enum st_git_answer turned_away(struct st_str errors)
{
    if (says(errors, PHRASES("connect to", "does not appear to be a git repository")))
        return ST_GIT_UNREACHED;
    if (says(errors, PHRASES("Permission denied (", "Too many authentication failures")))
        return ST_GIT_NO_LOGIN;

    bool is_forbidden = says(errors, no_permission) ||
                        says(errors, PHRASES("denied", "read only", "read-only", "not granted",
                                             "unauthorized", "forbidden", "write access",
                                             "have permission", "Repository not found"));
    return is_forbidden ? ST_GIT_FORBIDDEN : ST_GIT_UNREACHED;
}

/* Git counts the objects before it sends them. So an error about the connection, with no such count
 * before it, means that nothing has left. */
static enum st_git_answer without_status(struct st_str errors)
{
    bool has_begun = says(errors, PHRASES(" objects: "));
    if (!has_begun && git_says(errors, PHRASES("Could not read from remote", "remote error:")))
        return turned_away(errors);
    if (!has_begun && git_says(errors, timeout_status))
        return ST_GIT_BUSY;
    if (!has_begun && git_says(errors, PHRASES("unable to access", "unable to connect")))
        return ST_GIT_UNREACHED;
    if (says(errors, too_large))
        return ST_GIT_TOO_LARGE;

    bool is_cut_off =
        git_says(errors, PHRASES("HTTP 408", "HTTP 502", "HTTP 504", "RPC failed; curl"));
    return is_cut_off ? ST_GIT_CUT_OFF : ST_GIT_UNCLEAR;
}

/* SSH also warns if its settings let it go on. */
static bool has_changed_host_key(struct st_str errors)
{
    return git_says(errors, PHRASES(ST_SSH_KEY_CHANGED)) &&
           git_says(errors, PHRASES("Host key verification failed"));
}

static enum st_git_answer general_answer(struct st_str rejection, struct st_str errors)
{
    if (has_changed_host_key(errors))
        return ST_GIT_NO_LOGIN;
    if (rejection.n > 0)
        return rejected(rejection, errors);

    enum st_git_answer answer = http_status(errors);
    if (answer == ST_GIT_UNCLEAR)
        answer = without_status(errors);

    /* Some hosts answer with 403 when they limit the rate. */
    bool is_limited = !st_git_may_have_arrived(answer) && says(errors, busy);
    return is_limited ? ST_GIT_BUSY : answer;
}

enum st_git_answer st_git_answer_of(const char *report, const char *error_text)
{
    struct st_str errors = st_str_of(error_text);
    struct st_str rejection = rejection_in(report);
    enum st_git_answer answer = general_answer(rejection, errors);

    /* A lack of space comes as any kind of refusal. But hosts also warn of it, and rates have quotas too. */
    bool is_refused = !st_git_may_have_arrived(answer) && answer != ST_GIT_LOST_RACE;
    bool names_space = says(rejection, no_space) || says(errors, no_space);
    return is_refused && names_space && !says(errors, busy) ? ST_GIT_NO_SPACE : answer;
}

bool st_git_names_timeout(const char *words)
{
    return says(st_str_of(words), timeout) || says(st_str_of(words), timeout_status);
}

/* A line of the report is "FLAG\tFROM:TO\tSUMMARY". */
bool st_git_has_accepted(const char *report, const char *ref)
{
    for (struct st_str rest = st_str_of(report); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        struct st_str flag = st_take_until(&line, '\t');
        (void)st_take_until(&line, ':');
        if (st_str_equal(st_take_until(&line, '\t'), st_str_of(ref)))
            return !st_str_equal(flag, ST_STR("!"));
    }
    return false;
}

/* --- progress --------------------------------------------------------------------------------- */

bool st_git_is_progress(struct st_str line)
{
    bool is_fetched_ref = st_text_starts(line, " ") && says(line, PHRASES(" -> refs/"));
    return is_fetched_ref || st_text_starts(line, "From ") ||
           says(line, PHRASES(" objects: ", "Delta compression", "(delta ", "Resolving deltas"));
}

/* The meter is "Writing objects:  45% (5/11), 3.20 MiB | 100.00 KiB/s\r". */
struct st_str st_git_amount_moved(struct st_str errors)
{
    errors = st_text_trim(errors, "\r");
    struct st_str line = st_take_last(&errors, '\r');
    bool is_meter =
        st_take_text(&line, "Writing objects:") || st_take_text(&line, "Receiving objects:");

    (void)st_take_until(&line, ',');
    struct st_str amount = st_take_until(&line, '|');
    return is_meter && line.n > 0 ? st_line_trim(amount) : ST_STR("");
}

/* --- the quotation ---------------------------------------------------------------------------- */

static bool is_worth_quoting(struct st_str line)
{
    bool has_words = false;
    for (size_t i = 0; i < line.n; i++)
        has_words |= isalnum((unsigned char)line.p[i]) != 0;

    return has_words && !st_git_is_progress(line) &&
           !says(line, PHRASES("failed to push some refs", "Everything up-to-date",
                               "hung up unexpectedly", "unexpected disconnect",
                               "Could not read from remote", "Please make sure you have",
                               "and the repository exists", "told us to quit"));
}

void st_git_shorten_key_warning(struct st_buf *errors)
{
    struct st_str rest = st_buf_str(errors);
    if (!has_changed_host_key(rest))
        return;

    size_t size = 0;
    for (struct st_str line; st_line_next(&rest, &line);) {
        if (!says(line, PHRASES(ST_SSH_KEY_CHANGED, "fingerprint", "SHA256:", "MD5:", "key for ",
                                "verification failed")))
            continue;

        line = st_text_trim(line, "@ ");
        if (size > 0)
            errors->p[size++] = '\n';
        memmove(errors->p + size, line.p, line.n);
        size += line.n;
    }
    st_buf_truncate(errors, size);
}

/* Hosts align their text with spaces, and may send control characters. */
static void add_plain(struct st_buf *text, struct st_str line)
{
    for (size_t i = 0; i < line.n; i++) {
        bool is_blank = (unsigned char)line.p[i] <= ' ';
        if (!is_blank)
            st_buf_add_char(text, line.p[i]);
        else if (text->n > 0 && text->p[text->n - 1] != ' ')
            st_buf_add_char(text, ' ');
    }
}

void st_git_quote_host(const char *report, const char *errors, char *out, size_t size)
{
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    add_plain(&text, rejection_in(report));

    const char *separator = text.n > 0 ? "; it says: " : "";
    for (struct st_str rest = st_str_of(errors); rest.n > 0;) {
        struct st_str line = st_take_until(&rest, '\n');
        if (!st_take_text(&line, HOST_PREFIX))
            (void)st_take_text(&line, "fatal:");
        if (!is_worth_quoting(line))
            continue;

        st_buf_add_text(&text, separator);
        add_plain(&text, st_text_trim(line, " \t\r"));
        separator = "; ";
    }

    struct st_str shown = st_text_cut(st_str_of(st_buf_text(&text)), size - 1);
    memcpy(out, shown.p, shown.n);
    out[shown.n] = '\0';
}
