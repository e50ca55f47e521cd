/* fuzz_snapshot.c - any lines as a snapshot. If they apply, a snapshot of that state applies too. */
#include "base/util/alloc.h"
#include "engine/core/snapshot.h"
#include "support/memkv.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

struct loaded {
    struct st_str text;
    struct st_memkv rows;
    struct st_state state;
    uint64_t events;
};

static enum st_code each_line(void *ctx, st_snapshot_visit *visit, void *arg)
{
    struct loaded *l = ctx;
    struct st_snapshot_parser p;
    enum st_code code = ST_OK;
    st_snapshot_parser_init(&p, st_alloc_libc());
    for (struct st_str rest = l->text; code == ST_OK && rest.n > 0;) {
        const char *start = rest.p;
        (void)st_take_until(&rest, '\n');
        code = st_snapshot_parse(&p, (struct st_str){start, (size_t)(rest.p - start)});
        if (code == ST_OK && p.kind != ST_SNAPSHOT_FRAME)
            code = visit(arg, p.kind, &p.record);
        else if (code == ST_OK && st_snapshot_has_head(&p) && l->state.applied.count == 0)
            code = st_snapshot_apply_head(&l->state, &p.head);
    }
    l->events = p.head.events;
    code = p.ended ? code : ST_DAMAGED;
    st_snapshot_parser_release(&p);
    return code;
}

static enum st_code apply(void *state, enum st_snapshot_line kind, const struct st_record *r)
{
    return st_snapshot_apply(state, kind, r);
}

static bool load(struct loaded *l, struct st_str text)
{
    l->text = text;
    st_memkv_init(&l->rows, st_alloc_libc());
    return st_state_init(&l->state, &l->rows.kv, st_alloc_libc()) == ST_OK &&
           each_line(l, apply, &l->state) == ST_OK;
}

static void release(struct loaded *l)
{
    st_state_release(&l->state);
    st_memkv_release(&l->rows);
}

static enum st_code put_line(void *out, struct st_buf *line)
{
    st_buf_add_str(out, st_buf_str(line));
    st_record_seal(out, 0);
    return ST_OK;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct st_buf text = {.alloc = st_alloc_libc()};
    struct loaded first, second;
    if (load(&first, (struct st_str){(const char *)data, size}) &&
        st_snapshot_write(&(struct st_snapshot_job){
            &first.state, {each_line, &first}, first.events, .put = put_line, .arg = &text}) ==
            ST_OK) {
        ST_ASSERT(load(&second, st_buf_str(&text)));
        release(&second);
    }
    release(&first);
    st_buf_release(&text);
    return 0;
}
