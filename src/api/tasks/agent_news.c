/*
 * agent_news.c - messages, ready tasks and reviews that an agent has not been told of.
 *
 * The files <agent> in <state>/told-messages, told-tasks and told-reviews list the ids that it has
 * been told of and that still wait, each between two newlines. The file's lock lets one process tell. If the
 * file is lost, Strata tells the agent again.
 */
#include "api/coordination/agent_heartbeats.h"

#include "api/tasks/review_claims.h"
#include "base/util/alloc.h"

#include <inttypes.h>
#include <stdio.h>

/* The ready tasks that one piece of news stands for. If an agent leaves so many, one more is no news. */
#define TASKS_MAX 100

struct told_ids {
    strata *s;
    const char *folder, *agent;
    int fd; /* -1 until something waits */
    struct st_buf before, now;
    size_t room; /* for further news */
    const strata_news *news;
};

static bool told_open(struct told_ids *t)
{
    const struct st_env *env = t->s->log.env;
    int fd = st_agent_file_open(t->s, t->folder, t->agent, 0);
    t->fd = fd >= 0 ? fd : -1;
    if (fd >= 0 && (env->lock_try(env->ctx, fd) < 0 || !st_fd_read(fd, SIZE_MAX, &t->before)))
        st_fd_close(&t->fd);
    return t->fd >= 0;
}

/* Whether to tell of this id now. */
static bool tell(struct told_ids *t, const char *id, bool review)
{
    char line[STRATA_TASK_SIZE + sizeof "\n review\n"];
    if (t->fd < 0 && !told_open(t))
        return false;
    snprintf(line, sizeof line, "\n%s%s\n", id, review ? " review" : "");
    bool old = t->before.n > 0 && memmem(t->before.p, t->before.n, line, strlen(line)) != NULL;
    bool fresh = !old && t->room > 0;
    if (old || fresh)
        st_buf_add_text(&t->now, line);
    t->room -= fresh;
    return fresh;
}

static int told_close(struct told_ids *t, int code)
{
    struct st_pathname path = st_path_in(t->s->log.dir, "%s/%s", t->folder, t->agent);
    if (code == STRATA_OK && !st_str_equal(st_buf_str(&t->before), st_buf_str(&t->now)))
        (void)st_file_write(path.text, ST_FILE_OVERWRITE, st_buf_str(&t->now));
    st_fd_close(&t->fd);
    st_buf_release(&t->before);
    st_buf_release(&t->now);
    return code;
}

static int see_message(void *arg, const strata_message *m)
{
    struct told_ids *t = arg;
    if (tell(t, m->id, false))
        t->news->message(t->news->arg, m);
    return 0;
}

static int see_task(void *arg, const strata_task *task)
{
    struct told_ids *t = arg;
    if (tell(t, task->id, task->in_review) && t->room == TASKS_MAX - 1)
        t->news->task(t->news->arg, task);
    return 0;
}

int strata_agent_news(strata *s, const char *agent, const strata_news *news)
{
    ST_ENTER(s);
    const struct st_buf empty = {.alloc = st_alloc_libc()};
    if (st_agent_check(st_str_of(agent)) != ST_OK)
        return st_lib_fail(s, ST_INVALID, "checking for news needs an agent's name");
    struct told_ids t = {s, "told-messages", agent, -1, empty, empty, news->messages_max, news};
    int code = told_close(&t, strata_message_each(s, agent, 0, see_message, &t));
    if (code != STRATA_OK || news->task == NULL)
        return code;
    strata_task_query q = {
        .size = sizeof q, .agent = agent, .limit = TASKS_MAX, .flags = STRATA_QUERY_UNPAUSED};
    t = (struct told_ids){s, "told-tasks", agent, -1, empty, empty, TASKS_MAX, news};
    /* Also if nothing is ready: a task that comes back later is news again. */
    if (!told_open(&t))
        return told_close(&t, STRATA_OK);
    code = strata_task_each(s, &q, see_task, &t);
    return told_close(&t, code == STRATA_OK ? strata_review_each(s, &q, see_task, &t) : code);
}

static enum st_code note_row(void *found, struct st_str key, struct st_str value)
{
    (void)key;
    (void)value;
    *(bool *)found = true;
    return ST_SCAN_STOP;
}

/* Asks only the index. After an error, a review may exist. */
static bool may_have_review(strata *s)
{
    if (st_lib_begin(s) != STRATA_OK)
        return true;

    bool found = false;
    const struct st_kv *kv = st_index_kv(s->index);
    enum st_code code = kv->scan(kv->ctx, ST_STR("qa"), ST_STR(""), note_row, &found);
    st_lib_end(s);
    return found || code != ST_OK;
}

int strata_review_blocking(strata *s, char id[STRATA_TASK_SIZE])
{
    ST_ENTER(s);
    /* A hook asks after each tool call, and listing tasks would open the ledger each time. */
    if (!may_have_review(s))
        return st_lib_fail(s, ST_NOT_FOUND, "no task is in review");

    const strata_task_query all = {.size = sizeof all};
    int code = st_review_find_blocking(s, &all, id);
    if (code != STRATA_OK)
        return code;

    /* After a rejection, the same task comes back as another review. */
    strata_task_details details = {.size = sizeof details};
    code = strata_task_describe(s, id, 0, &details);
    if (code != STRATA_OK)
        return code;

    char review[STRATA_TASK_SIZE];
    snprintf(review, sizeof review, "%" PRIu64 " %.70s", details.submitted_ms, id);

    const struct st_buf empty = {.alloc = st_alloc_libc()};
    struct told_ids t = {s, "told-reviews", s->agent, -1, empty, empty, 1, NULL};
    bool is_news = tell(&t, review, true);
    (void)told_close(&t, STRATA_OK);
    return is_news ? STRATA_OK : st_lib_fail(s, ST_NOT_FOUND, "no new review blocks other work");
}
