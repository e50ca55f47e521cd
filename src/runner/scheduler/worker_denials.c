/* worker_denials.c - tells a person which commands the client has denied its agent. */
#include "actions/output/remarks.h"
#include "base/util/alloc.h"
#include "runner/scheduler/worker.h"

/* The text follows the words `before`. */
static struct st_buf describe(const struct worker *w, const char *before)
{
    struct st_buf text = {.alloc = st_alloc_libc()};
    st_buf_add_text(&text, before);
    headless_denials_describe(&w->attempt.result.denials, &text);
    out_need_memory(!text.failed);
    return text;
}

void work_denials_tell(struct worker *w)
{
    const struct work_attempt *a = &w->attempt;
    if (a->result.denials.count == 0)
        return;

    ST_AUTO(st_buf_release) struct st_buf text = describe(w, "");
    work_show(w, RUN_NOTE, text.p);
    if (w->h->s != NULL)
        remark_write(w->h->s, a->task.id, "denied", text.p);
}

/* Only an attempt in a tree is known to have changed nothing, and trees need a workspace here. */
int work_denials_ask(struct worker *w)
{
    ST_ASSERT(w->h->s != NULL);
    ST_AUTO(st_buf_release)
    struct st_buf question =
        describe(w, "Shall the task be tried again? Its agent changed nothing, and ");
    return strata_task_ask(w->h->s, w->attempt.task.id, w->attempt.task.token, question.p);
}
