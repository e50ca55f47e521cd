/* undo_work.c - see undo_work.h. */
#include "api/landing/undo_work.h"

#include "api/commits/git_span.h"
#include "api/landing/landing_range.h"
#include "base/util/text_scan.h"

#include <stdio.h>

/* Appends a line "FROM TO" for each span that the task has to take off. */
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

        for (size_t i = 0; i < range.span_count; i++)
            st_buf_printf(out, "%s %s\n", range.spans[i].from, range.spans[i].to);
    }
    return numbers.failed || out->failed ? ST_NO_MEMORY : code;
}

int st_undo_check_work(strata *s, struct hand_in *h)
{
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    ST_AUTO(st_buf_release) struct st_buf spans = st_buf_new();
    code = st_lib_end_with(s, list_spans(s, h->entity, &spans));
    if (code != STRATA_OK || spans.n == 0)
        return code;

    if (!h->no_code &&
        !st_git_leaves_spans_alone(&h->tree.git, h->tree.head, h->place.ref, st_buf_str(&spans)))
        return STRATA_OK;

    st_lib_fail(s, ST_CONFLICT,
                "not accepted: %s is an undo, but this work takes none of the undone changes off "
                "the target",
                h->entity + 1);
    return st_lib_hint(s, "nothing was recorded; remove the changes that the task names, and "
                          "commit. If they have to stay, let the task fail, and say why");
}
