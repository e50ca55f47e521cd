/*
 * land_forge.c - calls the command of the rule `via`, and reads its answer.
 *
 * The guide "A protected main branch" has the contract. All texts reach the command in its
 * environment or in a file, so no shell reads them as code.
 */
#include "api/internal/pull_requests.h"
#include "runner/merge_queue/lander.h"

#include "actions/output/commit_message.h"
#include "actions/output/pull_request_output.h"
#include "base/util/text_scan.h"
#include "runner/host/retrying.h"
#include "runner/merge_queue/forge_scripts.h"
#include "runner/merge_queue/land_notes.h"

#include <inttypes.h>
#include <stdlib.h>

/* A few requests over the network, and perhaps a log. */
#define TIMEOUT_MS (5ull * 60 * 1000)
#define TICK_MS    200
/* Bytes of each stream. */
#define OUTPUT_SIZE_MAX ((size_t)256 * 1024)
/* Forges count their limits by the hour. A longer time is a mistake of the command. */
#define LATER_S_MAX (24ull * 3600)
/* GitHub takes 256 characters. Bytes. */
#define TITLE_SIZE_MAX 250
/* GitHub refuses a description of more than 65,536 characters. Bytes. */
#define RESULT_SIZE_MAX 65000

static struct land_forge_answer hindered(enum land_outcome why)
{
    return (struct land_forge_answer){.said = LAND_HINDERED, .hindrance = why};
}

/* --- the forge's limit ------------------------------------------------------------------------ */

/* The note outlasts this lander, so a loop around `strata land` obeys the limit too. */
static struct st_pathname later_path(const struct lander *l)
{
    return st_path_in(l->git.common, ST_GIT_LANDERS_DIR "/later");
}

static uint64_t later_left_ms(struct lander *l)
{
    const char *until = land_notes_read(&l->git, later_path(l).text);
    uint64_t until_ms = strtoull(until, NULL, 10);
    uint64_t now_ms = st_clock_ms(ST_CLOCK_WALL);
    bool holds = until_ms > now_ms && until_ms - now_ms <= LATER_S_MAX * 1000;
    return holds ? until_ms - now_ms : 0;
}

static struct land_forge_answer wait_for_forge(struct land_request *r, uint64_t ms, bool tells)
{
    struct lander *l = r->lander;
    l->later_ms = ms > 0 ? ms : 1;
    if (tells)
        land_report(l, r->task,
                    (struct landing_event){
                        .kind = LANDING_DELAYED,
                        .reason = LANDING_REQUEST_LIMIT,
                        .explanation =
                            land_format(&l->git, "waits for %s: the forge's rate limit is reached",
                                        say_span(ms).text)});
    return hindered(LAND_REQUESTED);
}

/* --- the question ----------------------------------------------------------------------------- */

static const char *title_of(struct land_request *r)
{
    struct lander *l = r->lander;
    ST_AUTO(st_buf_release) struct st_buf subject = st_buf_new();
    if (l->rules.message[0] != '\0')
        commit_message_write(l->rules.message, r->task->id, r->task->title, &subject);
    out_need_memory(!subject.failed);

    char *title = land_format(&l->git, "%s", subject.n > 0 ? subject.p : r->task->title);
    struct st_str first_line = {title, strcspn(title, "\r\n")};
    title[st_text_cut(first_line, TITLE_SIZE_MAX).n] = '\0';

    for (char *at = title; *at != '\0'; at++)
        if ((unsigned char)*at < ' ' || *at == '\x7f')
            *at = ' ';
    return title;
}

static bool write_body(struct land_request *r, const char *path)
{
    struct lander *l = r->lander;
    struct land_git *g = &l->git;
    strata_task task;
    ST_AUTO(st_buf_release) struct st_buf body = st_buf_new();
    if (strata_task_get(l->host->s, r->task->id, &task) == STRATA_OK && task.result[0] != '\0') {
        commit_message_clean(st_text_cut(st_str_of(task.result), RESULT_SIZE_MAX), &body);
        st_buf_add_text(&body, "\n\n");
    }

    st_buf_printf(&body, "Strata has opened this pull request for task %s.\n", r->task->id);
    out_need_memory(!body.failed);
    return st_file_write(path, ST_FILE_OVERWRITE, st_buf_str(&body)) ||
           land_trouble(g, "cannot write %s", path);
}

struct forge_call {
    struct land_watch watch;
    struct child child;
};

static void tick(void *arg)
{
    struct forge_call *call = arg;
    call->child.stop = !land_goes_on(&call->watch);
}

static struct st_pathname notice_path(const struct land_request *r)
{
    return st_path_in(r->lander->turn.scratch.home.text, "request-notice");
}

/* With insteadOf, "gh:acme/shop" abbreviates the forge's address. But a full address is usually rewritten to
 * that of a mirror or a proxy, which has no API. So that stays. NULL: Git has failed. */
static const char *remote_url(struct land_git *g, const char *remote)
{
    if (!st_git_do(land_root(g), "config", "--get", land_format(g, "remote.%s.url", remote)))
        return NULL;

    struct st_str url = st_buf_str(&g->out);
    bool has_domain = url.p[strcspn(url.p, ".:/")] == '.';
    bool is_full = has_domain || st_text_starts(url, "http") || st_text_starts(url, "ssh://");
    if (!is_full && !st_git_do(land_root(g), "remote", "get-url", "--", remote))
        return NULL;
    return land_format(g, "%.*s", (int)strcspn(g->out.p, "\n"), g->out.p);
}

/* False: it was not started. */
static bool run_command(struct land_request *r, const char *heads, struct forge_call *call)
{
    struct lander *l = r->lander;
    struct land_git *g = &l->git;
    const struct land_target *target = r->target;
    struct st_pathname body = st_path_in(l->turn.scratch.home.text, "request-body");
    if (target->remote == NULL)
        return land_trouble(g, "--via needs a target on a remote, and %s is not a remote branch",
                            target->name);

    const char *url = remote_url(g, target->remote);
    if (url == NULL || !write_body(r, body.text))
        return false;

    struct st_pathname notice = notice_path(r);
    if (!st_file_write(notice.text, ST_FILE_OVERWRITE, ST_STR("")))
        return land_trouble(g, "cannot write %s", notice.text);

    bool is_behind = !st_git_is_ancestor(land_root(g), target->tip.text, r->record.commit);
    const char *const variables[] = {
        land_format(g, "STRATA_REMOTE_URL=%s", url),
        land_format(g, "STRATA_BASE=%s", target->branch + strlen("refs/heads/")),
        land_format(g, "STRATA_HEAD=%s", r->record.branch),
        land_format(g, "STRATA_COMMIT=%s", r->record.commit),
        land_format(g, "STRATA_COMMITS=%s", heads),
        land_format(g, "STRATA_BEHIND=%s", is_behind ? "1" : ""),
        land_format(g, "STRATA_NOTICE_FILE=%s", notice.text),
        land_format(g, "STRATA_TITLE=%s", title_of(r)),
        land_format(g, "STRATA_BODY_FILE=%s", body.text),
        land_format(g, "STRATA_REQUEST=%s", r->record.address),
        land_format(g, "STRATA_AUTO_MERGE=%s", l->rules.auto_merge ? "1" : ""),
        NULL};

    const char *shipped = st_forge_script(l->rules.via);
    const char *script =
        land_format(g, "exec </dev/null; %s", shipped != NULL ? shipped : l->rules.via);
    const char *const argv[] = {"/bin/sh", "-c", script, NULL};
    call->child = (struct child){
        .process = {.argv = argv,
                    .environment = {st_git_foreign_variables, variables},
                    .dir = g->root,
                    .inherit_fd = l->run_fd},
        .timeout_ms = TIMEOUT_MS,
        .term = &l->turn.term,
        .tick = tick,
        .tick_arg = call,
        .tick_ms = TICK_MS,
        .failure_stops = true,
        .success_stops = true,
        .silent = true,
        .keep = OUTPUT_SIZE_MAX,
    };

    child_run(l->host, &call->child);
    (void)st_file_remove(body.text); /* it has the task's result, and no redaction looks here */
    if (call->child.process.forwarded != 0)
        host_end_asked = call->child.process.forwarded;
    host_watch_signals();
    return true;
}

/* --- the answer ------------------------------------------------------------------------------- */

static bool is_address(struct st_str text)
{
    for (size_t i = 0; i < text.n; i++)
        if ((unsigned char)text.p[i] <= ' ' || (unsigned char)text.p[i] > '~')
            return false;
    return text.n > 0 && text.n < ST_PULL_REQUEST_ADDRESS_SIZE;
}

static const char *copy_of(struct land_git *g, struct st_str text)
{
    return land_format(g, "%.*s", (int)text.n, text.n > 0 ? text.p : "");
}

static struct land_forge_answer fail(struct land_git *g, const struct child *child, const char *how)
{
    land_trouble(g, OUT_VIA_FAILS " %s\n%s", how, land_quote(g, st_buf_str(&child->err)));
    return hindered(LAND_TROUBLE);
}

static const char *read_notice(struct land_request *r)
{
    struct land_git *g = &r->lander->git;
    struct st_str text = st_text_trim(st_str_of(land_notes_read(g, notice_path(r).text)), " \n");
    if (text.n == 0)
        return "";

    struct st_str headline = st_take_until(&text, '\n');
    return land_format(g, "%s\n%s", say_cut(headline.p, headline.n, SAY_VALUE_SHOWN).text,
                       land_quote(g, text));
}

/* A command written for 0.6.0 never says "behind". Under auto-merge, nobody else would update its branch. */
static bool wants_update(const struct land_request *r, struct st_str word, struct st_str rest)
{
    bool is_unsure = st_str_equal(word, ST_STR("waiting")) && !st_str_equal(rest, ST_STR("as-is"));
    return st_str_equal(word, ST_STR("behind")) || (is_unsure && r->lander->rules.auto_merge);
}

static struct land_forge_answer read_answer(struct land_request *r, const struct child *child)
{
    static const struct {
        const char *word;
        enum land_answer said;
    } words[] = {{"waiting", LAND_SAID_WAITING},
                 {"behind", LAND_SAID_WAITING},
                 {"changes", LAND_SAID_CHANGES},
                 {"closed", LAND_SAID_CLOSED},
                 {"merged", LAND_SAID_MERGED}};

    struct land_git *g = &r->lander->git;
    struct st_str text = st_str_of(copy_of(g, st_buf_str(&child->out)));
    struct st_str first = st_take_until(&text, '\n');
    struct st_str line = first;
    struct st_str word = st_take_until(&line, ' ');
    struct st_str subject = st_take_until(&line, ' ');

    for (size_t i = 0; i < sizeof words / sizeof *words; i++)
        if (st_str_equal(word, st_str_of(words[i].word)) && is_address(subject))
            return (struct land_forge_answer){.said = words[i].said,
                                              .address = copy_of(g, subject),
                                              .commit = copy_of(g, line),
                                              .text = text,
                                              .is_behind = wants_update(r, word, line),
                                              .notice = read_notice(r)};

    uint64_t seconds = 0;
    bool is_later = st_str_equal(word, ST_STR("later")) &&
                    st_take_digits(&subject, LATER_S_MAX, &seconds) && subject.n == 0;
    if (!is_later)
        return fail(g, child,
                    land_format(g, "gave no valid answer: `%s`",
                                say_cut(first.p, first.n, SAY_VALUE_SHOWN).text));

    (void)st_file_print(later_path(r->lander).text, ST_FILE_OVERWRITE, "%" PRIu64 "\n",
                        st_clock_ms(ST_CLOCK_WALL) + seconds * 1000);
    return wait_for_forge(r, seconds * 1000, true);
}

static struct land_forge_answer answer_of(struct land_request *r, const struct child *child)
{
    struct lander *l = r->lander;
    struct land_git *g = &l->git;
    const struct st_process *p = &child->process;
    if (child->timed_out)
        return fail(g, child, land_format(g, "did not end within %s", say_span(TIMEOUT_MS).text));
    if (child->stop || l->turn.term.lost || host_end_asked != 0)
        return hindered(LAND_AGAIN);
    if (p->error != 0)
        return fail(g, child, land_format(g, "could not start: %s", strerror(p->error)));
    if (p->status != 0)
        return fail(g, child, land_format(g, "exited with code %d", p->status));
    return read_answer(r, child);
}

struct land_forge_answer land_forge_ask(struct land_request *r)
{
    struct lander *l = r->lander;
    uint64_t left_ms = later_left_ms(l);
    if (left_ms > 0)
        return wait_for_forge(r, left_ms, l->event_count == 0);

    const char *heads = land_request_heads(r);
    if (heads == NULL)
        return hindered(land_failed(l));

    struct forge_call call = {.watch = {.lander = l, .task = r->task}};
    if (!run_command(r, heads, &call))
        return hindered(LAND_TROUBLE);

    struct land_forge_answer answer = answer_of(r, &call.child);
    child_release(&call.child);
    return answer;
}
