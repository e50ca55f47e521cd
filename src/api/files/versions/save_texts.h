/* save_texts.h - see save_texts.c. */
#ifndef ST_SAVE_TEXTS_H
#define ST_SAVE_TEXTS_H

#include "api/files/versions/saves.h"

/* Reads h->lines, unless it has all lines that the file has had since so many edits. */
const struct st_document *st_saves_load_lines(struct st_saves *h, uint64_t since);
/* Makes h->lines show the CRDT's lines of a set. */
void st_saves_show(struct st_saves *h, struct st_save_set set);
/* What h->lines shows. The caller may have changed the states of its lines. */
struct st_str st_saves_shown_text(struct st_saves *h);
/* Both of these. For an ancestry, that is the saved text. */
struct st_str st_saves_lines(struct st_saves *h, struct st_save_set set);
/* A saved text, for a search through many: the caller releases it. */
struct st_buf st_saves_text_of(struct st_saves *h, size_t age);
/* The lines of a save's ancestors with its merge edits: the text that its author started from. */
struct st_str st_saves_starting_text(struct st_saves *h, size_t age);
/* The same, but the caller releases it. */
struct st_buf st_saves_starting_text_of(struct st_saves *h, size_t age);
/* The format and the rules for a merge that helps to find a base. */
struct st_merge_input st_saves_merge_input(const struct st_saves *h);
/* The text of st_text_merge(). */
struct st_str st_saves_merge_texts(struct st_saves *h, const struct st_merge_input *input);
/* Whether a save that `set` has and `other` lacks had this text. */
bool st_saves_had(struct st_saves *h, struct st_save_set set, struct st_save_set other,
                  struct st_str text);
/* As a header has it. */
uint64_t st_text_checksum(struct st_str text);
/* The sum of the checksums of all lines. Their order does not count. */
uint64_t st_lines_sum(struct st_str text);

#endif
