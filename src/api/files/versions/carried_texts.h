/* carried_texts.h - see carried_texts.c. */
#ifndef ST_CARRIED_TEXTS_H
#define ST_CARRIED_TEXTS_H

#include "api/files/versions/saves.h"

/* What reached a side through Git or a copy, without its records. */

/* Whether writers on different replicas have typed all lines that only one side has. Then nothing was carried. */
bool st_sides_are_independent(struct st_saves *h, const struct st_save_set sides[2]);
/* For an import: another import of the same change, or the author's own save of its text; NULL. */
const struct st_save *st_import_twin(const struct st_save *save, struct st_save_list others);
/* A text that one side has found, and the other has saved; empty: there is none. */
struct st_str st_carried_text(struct st_saves *h, const struct st_save_set sides[2],
                              struct st_save_set common);
/* For data and code: the text of one side's save that Git has merged into the other side, or else `base`. */
struct st_str st_base_with_carried_save(struct st_saves *h, const struct st_save_set sides[2],
                                        struct st_save_set common, struct st_str base);
/* For prose: adds the lines to `base` that both sides have added, and that one may have got from the other.
 * Of independent sides, it adds only lines such as headings. */
struct st_str st_base_with_carried_lines(struct st_saves *h, const struct st_save_set sides[2],
                                         struct st_save_set common, bool are_independent,
                                         struct st_str base);

#endif
