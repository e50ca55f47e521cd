/*
 * wording.h - compares the steps of a plan by their words. Pure.
 *
 * Inserting a step renumbers the others, and a formatter changes emphasis and line breaks. Neither changes the
 * work. So a *wording* is a hash of the words alone.
 */
#ifndef ST_WORDING_H
#define ST_WORDING_H

#include "base/pure/buffer.h"

/* The number that gives a step's position, as in "T008 Drop", "2. Drop" or "Task 1.1: Drop"; otherwise "". */
struct st_str st_step_number(struct st_str title);

/* Both are 0 without words. Workspaces store them, so they must never change. */
uint64_t st_text_wording(struct st_str text);
uint64_t st_title_wording(struct st_str title); /* without its number */

/* The first words tell enough, and they are compared in pairs. */
#define ST_WORD_SET_MAX 32

/* Hashes of distinct words, regardless of letter case and of a plural's "s". */
struct st_word_set {
    uint64_t words[ST_WORD_SET_MAX];
    size_t count;
};

struct st_word_set st_word_set_of(struct st_str title, struct st_str text);
size_t st_word_set_shared(const struct st_word_set *a, const struct st_word_set *b);

/* Whether the titles share more than half of their words. */
bool st_titles_resemble(struct st_str a, struct st_str b);

#endif
