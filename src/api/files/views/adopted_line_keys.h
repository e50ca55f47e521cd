/*
 * adopted_line_keys.h - tells the lines of a committed queue apart while they have no numbers.
 *
 * The key of such a line counts the lines of its title (st_queue_line_key()). But commits without Strata keep
 * one marker, so a title can come, go and come again under it. Here, lines are therefore counted in the order in
 * which commits have added them. Every replica has those commits, and so finds the same keys.
 */
#ifndef ST_ADOPTED_LINE_KEYS_H
#define ST_ADOPTED_LINE_KEYS_H

#include "api/files/git/queue_commits.h"
#include "api/files/views/adopted_replay.h"
#include "engine/markdown/queue_file.h"

struct st_counted_text {
    struct st_buf text;
    struct st_queue_file file;
    size_t
        *ordinals; /* of each task among those that were added with its title; 0: it gets no key */
};

/* A zeroed one is empty. It keeps the last text, so that a series of commits reads its history once. */
struct st_line_keys {
    struct st_counted_text last;
    struct st_map title_counts;
    struct st_arena titles;
    struct st_buf base, edited; /* the results */
};

void st_line_keys_release(struct st_line_keys *keys);

/* The edit's base is the queue in `revision`. Replaces both texts by ones that have the keys as marks. Those last
 * until the next call. */
int st_line_keys_add(strata *s, struct st_line_keys *keys, struct st_queue_history *h,
                     const char *revision, struct st_queue_edit *edit);

#endif
