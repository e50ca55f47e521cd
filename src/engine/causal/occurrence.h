/*
 * occurrence.h - what all copies must spell alike for a recurring task: names, and notes of skips.
 *
 * An occurrence has the number of its rule, and its time as the suffix: `#7@20261226T070000Z`. If
 * the rule's name has a suffix, a dot and that suffix follow. Each part of a group gets its name in
 * the same way. So all copies write one entity, and the ledger sees one claim.
 */
#ifndef ST_CORE_OCCURRENCE_H
#define ST_CORE_OCCURRENCE_H

#include "engine/causal/task.h"
#include "engine/core/own_entities.h"

/* The attribute `rules` of ST_SCHEDULE_ENTITY has a member for each rule. `changed_at` is written
 * whenever the copies have to look at the rules before their next time. Each rule also depends on that
 * entity, which is never settled. So no version of Strata hands out a rule, even after a person has
 * opened it. */

/* The size of "20261226T070000Z". */
#define ST_OCCURRENCE_TIME_SIZE 16

/* The occurrences of one task. The tail is lent by the name that it was made from. */
struct st_series {
    uint64_t number;
    struct st_str tail;
};

/* For a rule, or a part of one. */
struct st_series st_series_of(struct st_task_id id);
/* False: the name is not that of an occurrence. */
bool st_occurrence_parse(struct st_task_id id, struct st_series *series, int64_t *time_s);
static inline bool st_is_occurrence(struct st_task_id id)
{
    struct st_series series;
    int64_t time_s;
    return st_occurrence_parse(id, &series, &time_s);
}
/* The suffix of the result is in `room`. */
struct st_task_id st_occurrence_id(struct st_series series, int64_t time_s,
                                   char room[ST_SUFFIX_SIZE_MAX]);

/*
 * The attribute of a rule that tells of its last skips; its history has the earlier ones. Several
 * machines may write it at once, and a name that ends in "_at" makes no conflict of that.
 * The value is "LAST FIRST COUNT IN_A_ROW ROW_BEGAN REASON", with times as in a name.
 */
#define ST_SKIPS_ATTRIBUTE "skipped_at"

/* Counting ends here, so that years of downtime cost no time. */
#define ST_SKIPS_COUNTED_MAX 10000

struct st_skips {
    int64_t first_s, last_s; /* all times of the rule from the one to the other */
    uint64_t count;
    uint64_t in_a_row; /* with the skips before them */
    int64_t row_began_s;
    struct st_str reason;
};
void st_skips_encode(struct st_buf *out, const struct st_skips *skips);
/* The reason is lent by the text. */
bool st_skips_decode(struct st_str text, struct st_skips *out);

#endif
