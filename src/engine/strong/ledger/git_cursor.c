/* git_cursor.c - the file `cursor`: a checksum of the rest, struct st_git_cursor, and the tip's ends. */
#include "engine/strong/ledger/git_engine.h"

#include "base/os/file_replace.h"

#define CHECKSUM_SIZE sizeof(uint64_t)

/* Another version may have another struct, so its size counts too. */
static uint64_t checksum_of(const struct st_buf *file)
{
    return st_checksum(file->p + CHECKSUM_SIZE, file->n - CHECKSUM_SIZE) +
           sizeof(struct st_git_cursor);
}

void st_git_cursor_load(struct st_git_engine *g)
{
    const struct st_env *env = g->file->log.env;
    const size_t fixed_size = CHECKSUM_SIZE + sizeof g->cursor;
    struct st_git_cursor *c = &g->cursor;
    ST_AUTO(st_buf_release) struct st_buf file = st_buf_new();
    struct st_fault ignored;
    memset(c, 0, sizeof *c);
    st_buf_reset(&g->ends);

    (void)st_file_get(st_git_path(g, "cursor").text, ST_GIT_BATCH_SIZE, &file, NULL, &ignored);
    if (file.n >= fixed_size && st_get_u64(file.p) == checksum_of(&file)) {
        memcpy(c, file.p + CHECKSUM_SIZE, sizeof *c);
        st_buf_add_str(&g->ends, st_text_from(st_buf_str(&file), fixed_size));
    }

    /* The times of another boot mean nothing, so every machine gets its full time again. */
    if (c->clock != env->clock_id(env->ctx)) {
        c->clock = env->clock_id(env->ctx);
        c->contact.heard_ns = c->contact.failed_ns = c->contact.pushed_ns = 0;
        c->peers = (struct st_git_peers){.complete_ms = st_git_now_ns(g) / ST_NS_PER_MS};
        for (size_t i = 0; i < ST_GIT_JOBS_MAX; i++)
            c->jobs.list[i].seen_s = 0;
    }
}

enum st_code st_git_cursor_store(struct st_git_engine *g)
{
    ST_AUTO(st_buf_release) struct st_buf file = st_buf_new();
    st_buf_add(&file, &(uint64_t){0}, CHECKSUM_SIZE);
    st_buf_add(&file, &g->cursor, sizeof g->cursor);
    st_buf_add_str(&file, st_buf_str(&g->ends));
    if (file.failed || g->ends.failed)
        return st_fail(g->fault, ST_NO_MEMORY, "out of memory");

    st_put_u64(file.p, checksum_of(&file));
    return st_file_put(g->file->log.env, st_git_path(g, "cursor").text, st_buf_str(&file), false,
                       g->fault);
}
