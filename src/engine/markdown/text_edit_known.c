/* text_edit_known.c - finds the lines of a text that are newer than its base, but recorded already. See text_edit.h. */
#include "engine/markdown/text_edit.h"

#include "base/util/hash_map.h"
#include "base/util/text_scan.h"
#include "engine/markdown/text_compare.h"

#include <stdlib.h>

/* Marks the lines of a later run as part of the base. True if any line was marked. */
static bool show_run(struct st_run *to, const struct st_run *now, const unsigned char *has,
                     bool whole)
{
    bool any = false;
    for (uint32_t k = 0; k < now->line_count; k++)
        if (whole && now->states[k] == ST_LINE_SHOWN && has[k] == 0)
            return false;
    for (uint32_t k = 0; k < now->line_count; k++)
        if (to->states[k] == ST_LINE_GONE && has[k] != 0) {
            to->states[k] = ST_LINE_SHOWN;
            any = true;
        }
    return any;
}

/* Counts how many more of each line the text has than the base. */
static void count_surplus(const struct st_document *base, struct st_str text, struct st_map *out)
{
    for (struct st_str line; st_line_next(&text, &line);)
        ++*st_map_at(out, 0, line);

    for (const struct st_span *span = base->spans; span < base->spans + base->span_count; span++)
        for (uint32_t k = span->first; k < span->first + span->count; k++) {
            struct st_str line = st_run_line(&base->runs[span->run], k);
            if (st_map_get(out, 0, line) > 0)
                --*st_map_at(out, 0, line);
        }
}

/* A later edit may have removed a line of the base and written it again, as a move does. If the base got
 * that line too, the text would seem to remove one of two. */
static bool take_surplus(struct st_map *surplus, struct st_str line)
{
    if (st_map_get(surplus, 0, line) == 0)
        return st_line_trim(line).n == 0;
    --*st_map_at(surplus, 0, line);
    return true;
}

enum st_code st_edit_complete(struct st_document *base, const struct st_document *now,
                              struct st_str text, bool whole)
{
    struct st_buf lines = st_buf_new();
    size_t *match = NULL, n = 0;
    bool any = false;
    if (base->edits >= now->edits)
        return ST_OK;
    st_document_text(now, &lines);
    enum st_code code =
        lines.failed ? ST_NO_MEMORY : st_lines_match(st_buf_str(&lines), text, &match);
    /* `has` says for each line of each run whether the text has it. The states of all runs form one
     * array. */
    const unsigned char *all = now->run_count > 0 ? now->runs[0].states : NULL;
    unsigned char *has = calloc(now->line_count + 1, 1);
    if (has == NULL)
        code = ST_NO_MEMORY;
    struct st_map surplus = {0};
    count_surplus(base, text, &surplus);
    for (size_t i = 0; code == ST_OK && i < now->span_count; i++) {
        const struct st_span *span = &now->spans[i];
        const struct st_run *r = &now->runs[span->run];
        for (uint32_t k = span->first; k < span->first + span->count; k++, n++) {
            bool is_later = r->edit > base->edits && match[n] != ST_NO_LINE;
            has[r->states + k - all] = is_later && take_surplus(&surplus, st_run_line(r, k));
        }
    }
    if (!st_map_release(&surplus))
        code = ST_NO_MEMORY;
    for (size_t i = 0; code == ST_OK && i < now->run_count; i++) {
        const struct st_run *r = &now->runs[i];
        struct st_run *to = (struct st_run *)st_document_run(base, r->id);
        if (to != NULL && to->edit > base->edits)
            any = show_run(to, r, has + (r->states - all), whole) || any;
    }
    if (code == ST_OK && any)
        st_document_order(base);
    free(has);
    free(match);
    st_buf_release(&lines);
    return code;
}
