/* undo_work.c - see undo_work.h. */
#include "api/landing/undo_work.h"

#include "api/commits/git_lines.h"
#include "api/commits/git_span.h"
#include "api/landing/landing_range.h"
#include "base/util/text_scan.h"

#include <stdio.h>

/* Appends a line for each span that the task has to take off. */
static enum st_code list_spans(strata *s, const char *undo, struct st_buf *out)
{
    struct st_attribute a;
    struct st_str value = {0};
    enum st_code code = st_task_shown(s, undo, "undoes", &value, &a);
    if (code != ST_OK || value.n == 0)
        return code;

    ST_AUTO(st_buf_release) struct st_buf numbers = st_buf_new();
    st_buf_add_str(&numbers, value);
    for (struct st_str rest = st_buf_str(&numbers); rest.n > 0 && code == ST_OK;) {
        struct st_str number = st_take_until(&rest, ' ');
        char entity[ST_NUMBERED_SIZE + 1];
        snprintf(entity, sizeof entity, "#%.*s", (int)number.n, number.p);

        strata_range range;
        code = st_range_read(s, entity, &range);
        if (code != ST_OK || strcmp(range.undone_by, undo + 1) != 0)
            continue;

        st_spans_write(&range, out);
        st_buf_add_char(out, '\n');
    }
    return numbers.failed || out->failed ? ST_NO_MEMORY : code;
}

/* An agent gets an undo when the merge has failed, so no merge can judge its work. The undone lines may
 * have gone into any other file. If they were also edited, the agent says so by naming its commit. */
static bool may_take_off(struct hand_in *h, struct st_str spans, bool is_named)
{
    struct st_git *g = &h->tree.git;
    strata_span work = {0};
    memcpy(work.to, h->tree.head, sizeof work.to);
    if (!st_git_merge_base(g, work.to, h->place.ref, work.from) || strcmp(work.from, work.to) == 0)
        return true;

    struct st_delta revert = {work.from, work.to};
    while (spans.n > 0) {
        strata_span span = st_spans_take(&spans);
        bool is_known = st_git_has_commit(g, span.from) && st_git_has_commit(g, span.to);
        struct st_delta change = {span.from, span.to};
        if (!is_known || st_git_touches_change(g, revert, change) ||
            st_git_removes_lines(g, revert, change))
            return true;
    }

    st_git_span_count(g, &work);
    return is_named && work.removed > 0;
}

int st_undo_check_work(strata *s, struct hand_in *h, bool is_named)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_buf_release) struct st_buf spans = st_buf_new();
    code = st_lib_end_with(s, list_spans(s, h->entity, &spans));
    if (code != STRATA_OK || spans.n == 0)
        return code;

    if (!h->no_code && may_take_off(h, st_buf_str(&spans), is_named))
        return STRATA_OK;

    st_lib_fail(s, ST_CONFLICT,
                "not accepted: %s is an undo, but this work removes none of those changes from the "
                "target branch",
                h->entity + 1);
    return st_lib_hint(s, "nothing was recorded; remove the changes that the task names, and "
                          "commit. If they had moved into other files, add --commit with the hash. "
                          "If they have to stay, let the task fail, and say why");
}
