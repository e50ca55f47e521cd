/* kind_bypass.c - the case of a task whose agent has moved the target by itself. */
#include "actions/output/escapes_and_times.h"
#include "actions/pending/cases_internal.h"
#include "api/internal/landing_exceptions.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"

static const struct {
    const char *name, *title, *meaning;
} checks[] = {
    [ST_BYPASS_UNCHECKED] = {"unknown", "the check could not run",
                             "these commits were not checked, and the target branch may be broken"},
    [ST_BYPASS_PASSES] = {"passes", "the check passes",
                          "these commits skipped the check and the review, but the target "
                          "branch passes the check with them"},
    [ST_BYPASS_FAILS] = {"fails", "the check fails",
                         "the target branch is broken, so only work that fixes it can land"},
    [ST_BYPASS_NO_CHECK] = {"none", "there is no check",
                            "these commits were not reviewed, and nothing has tested them"},
};

static json_t *commits_json(const char *lines)
{
    json_t *commits = json_array();
    for (struct st_str rest = st_str_of(lines); rest.n > 0;) {
        struct st_str subject = st_take_until(&rest, '\n');
        struct st_str hash = st_take_until(&subject, ' ');
        bool is_unsure = st_take_text(&hash, ST_BYPASS_UNSURE);
        bool is_lost = st_take_text(&hash, ST_BYPASS_LOST);

        json_t *one = json_pack("{s:o,s:o}", "commit", out_json_text(hash.p, hash.n), "subject",
                                out_json_text(subject.n > 0 ? subject.p : "", subject.n));
        if (is_unsure)
            one = out_json_set(one, "unsure", json_true());
        if (is_lost)
            one = out_json_set(one, "lost", json_true());
        commits = out_json_append(commits, one);
    }
    return commits;
}

static size_t count_with(const json_t *commits, const char *mark)
{
    size_t count = 0;
    for (size_t i = 0; i < json_array_size(commits); i++)
        count += json_object_get(json_array_get(commits, i), mark) != NULL;
    return count;
}

static json_t *title_of(const struct st_landing_bypass *b, const json_t *commits)
{
    const char *check = checks[b->check].title;
    size_t lost = count_with(commits, "lost");
    size_t unsure = count_with(commits, "unsure");
    size_t own = json_array_size(commits) - lost - unsure;
    if (own > 0)
        return out_json_line("%s put %zu commit%s of task %s on %s, bypassing the merge queue; %s",
                             b->agent, own, own == 1 ? "" : "s", b->task, b->target, check);

    size_t count = lost > 0 ? lost : unsure;
    const char *verb = lost > 0 ? "lost" : "got";
    return out_json_line(
        "%s %s %zu commit%s outside the merge queue while %s worked on task %s; %s", b->target,
        verb, count, count == 1 ? "" : "s", b->agent, b->task, check);
}

static int add_bypass(void *all, const struct st_landing_bypass *b)
{
    json_t *commits = commits_json(b->commits);
    json_t *title = title_of(b, commits);

    json_t *evidence =
        json_pack("{s:s,s:s,s:s,s:o,s:s,s:s,s:o}", "agent", b->agent, "target", b->target, "commit",
                  b->commit, "commits", commits, "check", checks[b->check].name, "meaning",
                  checks[b->check].meaning, "text", out_json_text(b->output, strlen(b->output)));
    return case_add(all, CASE_BYPASS, NULL, b->task, b->since_ms, title, evidence);
}

int bypass_cases_find(struct case_search *all)
{
    return st_landing_bypass_each(all->s, add_bypass, all);
}

static int note_failure(void *failures, const struct st_landing_bypass *b)
{
    if (b->check != ST_BYPASS_FAILS)
        return 0;
    return json_object_set_new(failures, b->commit, json_true()) == 0 ? 0 : STRATA_NO_MEMORY;
}

int bypass_cases_failures(strata *s, json_t **out)
{
    *out = json_object();
    return st_landing_bypass_each(s, note_failure, *out);
}

int bypass_case_weigh(strata *s, struct found_case *c)
{
    bool fails = strcmp(out_json_get(c->evidence, "check"), checks[ST_BYPASS_FAILS].name) == 0;
    return fails ? landing_case_blocks_queue(s, c) : STRATA_OK;
}

static void show_commits(struct found_case *c)
{
    ST_AUTO(st_buf_release) struct st_buf lines = {.alloc = st_alloc_libc()};
    const json_t *commits = json_object_get(c->evidence, "commits");
    for (size_t i = 0; i < json_array_size(commits); i++) {
        const json_t *one = json_array_get(commits, i);
        st_buf_printf(&lines, "%s%.12s %s", i > 0 ? "\n" : "", out_json_get(one, "commit"),
                      out_json_get(one, "subject"));

        if (json_object_get(one, "lost") != NULL)
            st_buf_printf(&lines, " (removed)");
        if (json_object_get(one, "unsure") != NULL)
            st_buf_printf(&lines, " (made in a new worktree)");
    }

    c->failed |= lines.failed;
    case_show(c, "commits", st_buf_text(&lines));
}

int bypass_case_describe(strata *s, struct found_case *c)
{
    static const struct case_answer answers[] = {
        {"waive", "Dismiss this item", .call.command = {"landing", "waive"}},
        {0},
    };
    (void)s;

    show_commits(c);
    case_show(c, "output", out_json_get(c->evidence, "text"));
    case_show(c, "meaning", out_json_get(c->evidence, "meaning"));
    case_show(c, "advice",
              "keep the commits, or undo them on the target branch with `git revert COMMIT`. Then "
              "dismiss this item");
    if (count_with(json_object_get(c->evidence, "commits"), "lost") > 0)
        case_show(
            c, "taken off",
            "unless you removed those commits yourself, restore them with `git merge COMMIT`");
    case_offer(c, answers);
    case_say_meanwhile(
        c, "The commits stay on the target branch, and `strata run` does not exit with 0.");
    return STRATA_OK;
}
