/*
 * edit_times.c - see edit_times.h.
 *
 * Records are dated by the environment's clock, and files by the system's. So a time passes between them as an age.
 */
#include "api/files/saves/edit_times.h"

#include "api/files/versions/save_sets.h"
#include "base/os/file_mode.h"

#include <sys/param.h>

/* Most saves are recorded, and most files arrive, within seconds. Then the present time is close enough. */
#define AGE_MS_MIN 60000

static uint64_t now_ms(const struct st_tracked *t)
{
    return t->s->log.env->wall_ms(t->s->log.env->ctx);
}

void st_tracked_note_edit_time(struct st_tracked *t, const struct st_file_stamp *stamp)
{
    if (stamp->mtime_ns <= 0)
        return;

    int64_t age_ms = (st_clock_ns(ST_CLOCK_WALL) - stamp->mtime_ns) / (int64_t)ST_NS_PER_MS;
    if (age_ms >= AGE_MS_MIN && (uint64_t)age_ms < now_ms(t))
        t->save.saved_ms = now_ms(t) - (uint64_t)age_ms;
}

static uint64_t time_of(const struct st_save *save)
{
    return save->header.saved_ms != 0 ? save->header.saved_ms : st_save_author(save).time_ms;
}

/* Within a read. 0: unknown. */
static uint64_t last_edit_ms(const struct st_tracked *t)
{
    ST_AUTO(st_saves_release) struct st_saves h = st_saves_begin(t, t->now.edits);
    if (!t->merge.has_merged)
        return time_of(st_saves_get(&h, 0));

    uint64_t latest_ms = 0;
    struct st_save_list heads = st_saves_heads(&h, ST_ALL_SAVES);
    for (size_t i = 0; i < heads.count; i++)
        latest_ms = MAX(latest_ms, time_of(heads.list[i]));
    return latest_ms;
}

void st_tracked_set_edit_time(struct st_tracked *t, const char *path, struct st_file_stamp *stamp)
{
    if (st_lib_begin(t->s) != STRATA_OK)
        return;

    uint64_t edited_ms = last_edit_ms(t);
    st_lib_end(t->s);
    if (edited_ms == 0 || edited_ms + AGE_MS_MIN > now_ms(t))
        return;

    int64_t age_ns = (int64_t)((now_ms(t) - edited_ms) * ST_NS_PER_MS);
    st_file_set_mtime(path, st_clock_ns(ST_CLOCK_WALL) - age_ns);

    struct st_fault ignored;
    (void)st_file_stamp_get(path, stamp, &ignored);
}
