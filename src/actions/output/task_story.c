/* task_story.c - see task_story.h. */
#include "actions/output/task_story.h"

#include "actions/output/attempt_files.h"
#include "actions/output/print_lines.h"
#include "actions/output/task_output.h"
#include "base/git/git_layout.h"
#include "base/os/process_sandbox.h"
#include "base/util/text_scan.h"

/* A task that waits out a usage limit may have many. `output --attempts` has the earlier ones. */
#define ATTEMPTS_SHOWN 10

void task_story_put_outcome(FILE *f, const strata_task *t)
{
    ST_AUTO(st_buf_release) struct st_buf outcome = st_buf_new();
    const char *landed = strata_task_value(t, "landed");
    st_buf_add_text(&outcome, t->state);
    if (st_text_starts(st_str_of(landed), "on "))
        st_buf_printf(&outcome, "; its work has landed %s", landed);
    else if (landed[0] != '\0')
        st_buf_printf(&outcome, " without landing (%s)", landed);
    if (t->reason[0] != '\0')
        st_buf_printf(&outcome, ": %s", t->reason);
    out_put_field(f, "outcome", outcome.p, outcome.n);
}

/* The result has its own line, so it is not said twice. */
static bool is_result(const strata_task *t, const json_t *attempt)
{
    struct st_str words = st_text_trim(st_str_of(out_json_get(attempt, "last_words")), " \n");
    return words.n > 0 && t->result_size > 0 &&
           memmem(t->result, t->result_size, words.p, words.n) != NULL;
}

void task_story_put_attempts(FILE *f, const strata_task *t, const json_t *attempts)
{
    size_t count = json_array_size(attempts);
    size_t first = count > ATTEMPTS_SHOWN ? count - ATTEMPTS_SHOWN : 0;
    if (first > 0)
        say_line(f, "attempts   for the earlier ones: strata output %s --attempts", t->id);

    for (size_t i = first; i < count; i++) {
        const json_t *attempt = json_array_get(attempts, i);
        attempt_put(f, attempt);
        if (!is_result(t, attempt))
            attempt_put_words(f, attempt);
    }
}

/* Git does not know a sandboxed worktree, so it cannot repair one. */
static void warn_if_cut_off(FILE *f, const char *worktree)
{
    bool is_kept = worktree[0] != '\0' && st_exists(st_path_in(worktree, ".git").text);
    if (!is_kept || st_git_is_connected(worktree))
        return;

    const char *remedy = "if the project has moved, run `git worktree repair` in the project";
    if (st_tree_is_confined(worktree))
        remedy = "the task's next attempt reconnects it";
    say_line(f, "warning    Git does not work there; %s", remedy);
}

void task_story_put_transcript(FILE *f, const strata_task *t, const json_t *attempts)
{
    const json_t *attempt = attempt_last_work(attempts);
    if (strata_task_stage(t) != STRATA_STAGE_FAILED || attempt == NULL)
        return;

    const char *worktree = out_json_get(attempt, "tree");
    out_put_field(f, "worktree", worktree, strlen(worktree));
    warn_if_cut_off(f, worktree);
    say_line(f, "transcript strata output %s --attempt %lld", t->id,
             (long long)json_integer_value(json_object_get(attempt, "attempt")));
}
