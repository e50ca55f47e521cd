/*
 * read_marks.c - what each agent has read: for the answer "you have overwritten something newer
 * than you had read". Local, unreplicated, and allowed to forget: a lost mark makes a write blind.
 *
 * The file <state>/reads/<agent> is a table of 1024 sets of 4 places of 40 bytes:
 *   hash of (entity, attribute) (8), replica (8), epoch (8), counter (8), turn (8)
 * in native byte order; hash 0: free. A new mark takes the place of the same hash, else a free
 * one, else the one with the lowest turn.
 *
 * A place is written with one call, without a lock. If two processes of one agent race, either mark
 * may win. Both are true.
 */
#include "api/facts/facts.h"

#include <stdio.h>

#define SETS 1024u
#define WAYS 4u

struct read_mark {
    uint64_t hash, replica, epoch, counter, turn;
};

static uint64_t hash_of(const char *entity, const char *attribute)
{
    char key[2 * ST_NAME_SIZE_MAX + 2];
    size_t n = (size_t)snprintf(key, sizeof key, "%s\n%s", entity, attribute);
    ST_ASSERT(n < sizeof key);
    uint64_t hash = st_checksum(key, n);
    return hash != 0 ? hash : 1;
}

/* Only writes use marks, so a read-only handle has none. */
static bool marks_open(strata *s)
{
    if (s->agent[0] == '\0' || s->log.read_only)
        return false;
    if (s->marks_fd >= 0)
        return true;
    char path[ST_PATH_SIZE + 80];
    snprintf(path, sizeof path, "%s/reads/%s", s->log.dir, s->agent);
    s->marks_fd = s->log.env->open(s->log.env->ctx, path, ST_OPEN_WRITE | ST_OPEN_CREATE);
    if (s->marks_fd < 0 && st_directory_make(st_path_in(s->log.dir, "reads").text, 0777))
        s->marks_fd = s->log.env->open(s->log.env->ctx, path, ST_OPEN_WRITE | ST_OPEN_CREATE);
    return s->marks_fd >= 0;
}

static void read_set(strata *s, uint64_t hash, struct read_mark set[WAYS])
{
    memset(set, 0, WAYS * sizeof *set);
    uint64_t at = (hash % SETS) * WAYS * sizeof *set;
    if (s->log.env->pread(s->log.env->ctx, s->marks_fd, set, WAYS * sizeof *set, at) < 0)
        memset(set, 0, WAYS * sizeof *set);
}

/* The place of the same hash, else a free one, else the oldest. */
static size_t place_for(const struct read_mark set[WAYS], uint64_t hash)
{
    size_t oldest = 0;
    for (size_t i = 0; i < WAYS; i++) {
        if (set[i].hash == hash)
            return i;
        if (set[i].turn < set[oldest].turn)
            oldest = i;
    }
    return oldest;
}

void st_mark_get(strata *s, const char *entity, const char *attribute, struct st_dot *dot)
{
    struct read_mark set[WAYS];
    *dot = (struct st_dot){0};
    if (!marks_open(s))
        return;
    uint64_t hash = hash_of(entity, attribute);
    read_set(s, hash, set);
    const struct read_mark *p = &set[place_for(set, hash)];
    if (p->hash == hash && p->counter != 0)
        *dot = (struct st_dot){{p->replica, p->epoch}, p->counter};
}

void st_mark_set(strata *s, const char *entity, const char *attribute, struct st_dot dot)
{
    struct read_mark set[WAYS];
    if (!marks_open(s))
        return;
    uint64_t hash = hash_of(entity, attribute);
    read_set(s, hash, set);
    size_t chosen = place_for(set, hash);
    struct read_mark p = {hash, dot.writer.replica, dot.writer.epoch, dot.counter, 0};
    if (memcmp(&p, &set[chosen], offsetof(struct read_mark, turn)) == 0)
        return;
    for (size_t i = 0; i < WAYS; i++)
        if (set[i].turn >= p.turn)
            p.turn = set[i].turn + 1;
    uint64_t at = ((hash % SETS) * WAYS + chosen) * sizeof p;
    (void)s->log.env->pwrite(s->log.env->ctx, s->marks_fd, &p, sizeof p,
                             at); /* a mark may be lost */
}
