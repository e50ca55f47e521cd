/*
 * fuzz_view.c - any bytes as a file with a view in it. Looking for its block and at its lines has to
 * come to an end; the block as it is written then is whole, and what was outside is still there.
 */
#include "engine/markdown/view.h"
#include "engine/store/log/log.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

/* Without a rendering, nothing is changed or removed. And if the items of a text are taken as its
 * rendering, none of them is missing. */
static void look_at(const struct st_view *view, struct st_str body)
{
    ST_AUTO(st_rendering_release) struct st_rendering base = {.text = st_buf_new()};
    ST_AUTO(st_edits_release) struct st_edits first = {0};
    ST_AUTO(st_edits_release) struct st_edits again = {0};
    struct st_view_text in = {.subject = body.n % 2 ? "" : "api", .inside = body, .shown = &base};
    struct st_blocks found = {0};
    if (st_edits_find(view, &in, &first) != ST_OK)
        abort();
    for (size_t i = 0; i < first.count; i++)
        if (first.list[i].kind != ST_EDIT_ADDED)
            abort();
    for (struct st_str rest = st_buf_str(&first.lines), line, id; st_line_next(&rest, &line);)
        if (view->identify(line, &id))
            st_rendering_add_line(&base, line);
    in.exact = true;
    if (st_edits_find(view, &in, &again) != ST_OK || again.held_count > 0)
        abort();
    for (size_t i = 0; i < again.count; i++)
        if (again.list[i].kind == ST_EDIT_REMOVED)
            abort();
    in.outside = body;
    if (st_view_locate(view, in, body, &found) &&
        (found.pieces[0].start >= found.pieces[0].end || found.pieces[0].end > body.n))
        abort();
}

static void put(struct st_str text, const struct st_view *view, const struct st_blocks *b)
{
    struct st_buf out;
    struct st_blocks again;
    st_buf_init(&out, st_alloc_libc());
    st_block_put(text, b, view->name, "0123456789abcdef", (struct st_str){"", 0},
                 (struct st_str){"", 0}, &out);
    st_blocks_find(st_buf_str(&out), view->name, view->classify, &again);
    if (out.failed || again.count == 0 || strcmp(again.pieces[0].hash, "0123456789abcdef") != 0)
        abort();
    size_t outside = text.n;
    for (size_t i = 0; i < b->count; i++)
        outside -= b->pieces[i].end - b->pieces[i].start;
    if (out.n < outside)
        abort();
    st_buf_release(&out);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    struct st_str text = {(const char *)bytes, n};
    const struct st_view *view;
    for (size_t i = 0; (view = st_view_at(i)) != NULL; i++) {
        struct st_blocks b;
        st_blocks_find(text, view->name, view->classify, &b);
        for (size_t k = 0; k < b.count; k++)
            if (b.pieces[k].start > b.pieces[k].end || b.pieces[k].end > n ||
                (k > 0 && b.pieces[k].start < b.pieces[k - 1].end))
                abort();
        put(text, view, &b);
        ST_AUTO(st_buf_release) struct st_buf body = st_buf_new();
        st_blocks_inside(text, &(struct st_blocks){.pieces = {{0, n, ""}}, .count = 1}, &body);
        look_at(view, st_buf_str(&body));
    }
    return 0;
}
