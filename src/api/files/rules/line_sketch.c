/* line_sketch.c - see line_sketch.h. A line's key is its checksum, with its weight in the lowest bits. */
#include "api/files/rules/line_sketch.h"

#include "api/files/list/worktree.h"

#include <sys/param.h>

/* The weight is the line's size. A short line is not distinctive, and a long one must not outweigh all others. */
#define WEIGHT_MIN 8
#define WEIGHT_MAX 63
/* A smaller sample of a long text may match by chance. Lines. */
#define SAMPLE_MIN 3

static uint64_t take_key(struct st_str *text)
{
    struct st_str line = st_text_trim(st_take_until(text, '\n'), " \t\r,");
    return (st_checksum(line.p, line.n) & ~(uint64_t)WEIGHT_MAX) | MIN(line.n, WEIGHT_MAX);
}

static bool has_key(const struct st_map *set, uint64_t key)
{
    return st_map_get(set, (size_t)key, ST_STR("")) != 0;
}

void st_line_set_mark(struct st_map *set, struct st_str text, bool is_member)
{
    while (text.n > 0)
        *st_map_at(set, (size_t)take_key(&text), ST_STR("")) = is_member;
}

bool st_line_set_covers(const struct st_map *set, struct st_str text)
{
    while (text.n > 0)
        if (!has_key(set, take_key(&text)))
            return false;
    return true;
}

static bool is_sampled(const struct st_sketch *sketch, uint64_t key)
{
    for (size_t i = 0; i < ST_SKETCH_LINES; i++)
        if (sketch->keys[i] <= key)
            return sketch->keys[i] == key;
    return false;
}

/* Binary files of one format have much in common, so their sketch is empty. */
struct st_sketch st_sketch_of(struct st_str text)
{
    struct st_sketch sketch = {0};
    bool is_binary = memchr(text.p, '\0', text.n) != NULL;
    while (!is_binary && text.n > 0) {
        uint64_t key = take_key(&text);
        size_t i = ST_SKETCH_LINES - 1;
        if ((key & WEIGHT_MAX) < WEIGHT_MIN || key < sketch.keys[i] || is_sampled(&sketch, key))
            continue;
        for (; i > 0 && sketch.keys[i - 1] < key; i--)
            sketch.keys[i] = sketch.keys[i - 1];
        sketch.keys[i] = key;
    }
    return sketch;
}

bool st_sketch_is_within(const struct st_sketch *sketch, const struct st_map *set,
                         const struct st_map *ignored)
{
    uint64_t total = 0, common = 0;
    for (size_t i = 0; i < ST_SKETCH_LINES && sketch->keys[i] != 0; i++) {
        uint64_t weight = has_key(ignored, sketch->keys[i]) ? 0 : sketch->keys[i] & WEIGHT_MAX;
        total += weight;
        common += has_key(set, sketch->keys[i]) ? weight : 0;
    }
    return common >= ST_COMMON_SIZE && 2 * common > total;
}

bool st_sketch_is_part_of(const struct st_sketch *part, const struct st_sketch *whole,
                          const struct st_map *ignored)
{
    /* A full sketch says nothing about the keys below its last one. */
    uint64_t last = whole->keys[ST_SKETCH_LINES - 1], total = 0, common = 0;
    size_t i = 0;
    for (; i < ST_SKETCH_LINES && part->keys[i] > last; i++) {
        uint64_t weight = has_key(ignored, part->keys[i]) ? 0 : part->keys[i] & WEIGHT_MAX;
        total += weight;
        common += is_sampled(whole, part->keys[i]) ? weight : 0;
    }
    return (last == 0 || i >= SAMPLE_MIN) && common >= ST_COMMON_SIZE && 2 * common > total;
}
