/*
 * fuzz_merge_outline.c - base, ours and theirs of a merge by entries, with a byte 0x1e between them. The result has
 * each piece that a side has added. Moving a misplaced line loses no byte.
 */
#include "engine/markdown/outline.h"
#include "engine/merge/line_merge.h"

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n);

static struct st_buf take_text(struct st_str *rest)
{
    struct st_buf text = st_buf_new();
    st_line_append(&text, '\n', st_take_until(rest, 0x1e));
    return text;
}

static bool has(const struct st_buf *text, struct st_str piece)
{
    return text->n > 0 && memmem(text->p, text->n, piece.p, piece.n) != NULL;
}

static void move_back(void *arg, uint64_t id, struct st_str written, struct st_str merged)
{
    const struct st_buf *text = arg;
    ST_AUTO(st_buf_release) struct st_buf moved = st_buf_new();
    (void)id;
    st_outline_move(st_buf_str(text), merged, written, &moved);
    ST_ASSERT(moved.n >= text->n);
}

int LLVMFuzzerTestOneInput(const uint8_t *bytes, size_t n)
{
    struct st_str rest = {(const char *)bytes, n};
    ST_AUTO(st_buf_release)
    struct st_buf base = take_text(&rest), a = take_text(&rest), b = take_text(&rest);
    ST_AUTO(st_buf_release) struct st_buf out = st_buf_new();
    const struct st_str sides[] = {st_buf_str(&a), st_buf_str(&b)};
    (void)st_outline_add_alike(st_buf_str(&base), sides[0], sides[1]);
    (void)st_outline_merge(st_buf_str(&base), sides[0], sides[1], true, &out);
    for (size_t k = 0; k < 2; k++) {
        ST_AUTO(st_outline_release) struct st_outline side = st_outline_of(sides[k], true);
        for (size_t i = 0; i < side.count; i++)
            ST_ASSERT(has(&out, side.list[i].text) || has(&base, side.list[i].text));
    }
    ST_ASSERT(st_outline_misplaced(sides, 2, st_buf_str(&out), move_back, &out));
    return 0;
}
