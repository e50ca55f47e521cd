/* git_ask.c - commands and questions, on top of the runner; see git.h. */
#include "base/git/git_internal.h"

#include "base/util/text_scan.h"

#include <stdio.h>

/* Git's exit code after "fatal:". */
#define EXIT_FATAL 128

/* --- commands --------------------------------------------------------------------------------- */

bool st_git_do_call(struct st_git *g, struct st_git_call call)
{
    /* The input may be the last output, so that is replaced only afterwards. */
    ST_AUTO(st_buf_release) struct st_buf out = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf err = st_buf_new();
    call.out = &out;
    call.err = &err;
    if (call.input.n == 0)
        call.input = g->input;

    /* Only the shell gets the signal. The `exit` keeps it from replacing itself with Git. */
    if (g->outlives_us)
        call.script = "git \"$@\"; exit";

    bool is_done = st_git_must(g, &call) == ST_OK;
    if (!is_done && g->explain != NULL)
        g->explain(g->owner, &call);

    if (g->out != NULL) {
        struct st_buf last = *g->out;
        (void)st_buf_allocate(&out); /* a text also if Git has not started */
        *g->out = out;
        out = last;
    }
    return is_done;
}

bool st_git_read_args(struct st_git *g, struct st_buf *out, const char *const *args)
{
    if (out != NULL)
        st_buf_reset(out);
    return st_git_must(g, &(struct st_git_call){.args = args, .out = out}) == ST_OK;
}

/* --- questions -------------------------------------------------------------------------------- */

enum st_code st_git_answered(struct st_git *g)
{
    if (g->unanswered.code != ST_OK)
        *g->fault = g->unanswered;
    return g->unanswered.code;
}

static bool note_unanswered(struct st_git *g)
{
    if (g->unanswered.code == ST_OK)
        g->unanswered = *g->fault;
    return false;
}

bool st_git_no_answer_about(struct st_git *g, const char *const *commits)
{
    struct st_fault fault = *g->fault;
    bool is_answer = fault.code == ST_NOT_FOUND || fault.code == ST_LIMIT;
    for (; !is_answer && *commits != NULL; commits++)
        is_answer = !st_git_has_commit(g, *commits);

    *g->fault = fault;
    return is_answer ? false : note_unanswered(g);
}

bool st_git_ask_args(struct st_git *g, struct st_buf *out, const char *const *args)
{
    if (st_git_read_args(g, out, args))
        return true;
    return g->status == 1 ? false : note_unanswered(g);
}

bool st_git_resolve(struct st_git *g, const char *revision, char id[ST_OBJECT_ID_SIZE])
{
    const char *const args[] = {"rev-parse",        "--verify", "--quiet",
                                "--end-of-options", revision,   NULL};
    enum st_code code = st_git_line(g, args, id, ST_OBJECT_ID_SIZE);
    if (code == ST_OK && st_object_id_valid(id))
        return true;

    /* In spite of --quiet, Git dies of a bad upstream, reflog entry or path. Only users type those. */
    bool may_be_fatal = strstr(revision, "@{") != NULL || strchr(revision, ':') != NULL;
    bool is_missing =
        code == ST_OK || code == ST_NOT_FOUND || (may_be_fatal && g->status == EXIT_FATAL);
    if (!is_missing)
        return note_unanswered(g);

    st_fail(g->fault, ST_NOT_FOUND, "this repository lacks %.200s", revision);
    return false;
}

bool st_git_has_commit(struct st_git *g, const char *revision)
{
    char commit[ST_PATH_SIZE];
    char id[ST_OBJECT_ID_SIZE];
    (void)snprintf(commit, sizeof commit, "%s^{commit}", revision);
    return st_git_resolve(g, commit, id);
}

static bool ancestry_exits_with(struct st_git *g, const char *commit, const char *tip, int status)
{
    bool is_ancestor =
        st_git_read(g, NULL, "merge-base", "--is-ancestor", "--end-of-options", commit, tip);
    if (!is_ancestor && g->status != 1)
        return st_git_no_answer(g, commit, tip);
    return g->status == status;
}

bool st_git_is_ancestor(struct st_git *g, const char *commit, const char *tip)
{
    return ancestry_exits_with(g, commit, tip, 0);
}

bool st_git_is_unmerged(struct st_git *g, const char *commit, const char *tip)
{
    return ancestry_exits_with(g, commit, tip, 1);
}

bool st_git_merge_base(struct st_git *g, const char *one, const char *other,
                       char id[ST_OBJECT_ID_SIZE])
{
    const char *const args[] = {"merge-base", "--end-of-options", one, other, NULL};
    return st_git_line(g, args, id, ST_OBJECT_ID_SIZE) == ST_OK || st_git_no_answer(g, one, other);
}
