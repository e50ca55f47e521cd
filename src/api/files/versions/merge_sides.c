/* merge_sides.c - see merge_sides.h. */
#include "api/files/versions/merge_sides.h"

#include "api/files/versions/file_kind.h"
#include "api/files/versions/stored_text.h"
#include "base/os/trace.h"
#include "engine/eventual/merge_items.h"

/* Side A is a merge of the sides before `count`. Its version is by the latest of them that has its first
 * line. */
static struct st_author author_of(const struct st_merge_sides *sides, size_t count,
                                  struct st_str answer)
{
    const char *end = answer.n > 0 ? memchr(answer.p, '\n', answer.n) : NULL;
    struct st_str line = {answer.p, end != NULL ? (size_t)(end + 1 - answer.p) : answer.n};
    for (size_t i = count; count > 1 && line.n > 0 && i-- > 0;) {
        struct st_str text = sides->list[i].text;
        if (text.n > 0 && memmem(text.p, text.n, line.p, line.n) != NULL)
            return sides->list[i].author;
    }
    return sides->list[count - 1].author;
}

static void add_conflicts(const struct st_merge_sides *sides, size_t index,
                          const struct st_merged *merged, struct st_conflicts *conflicts)
{
    struct st_author later = sides->list[index].author;
    struct st_author both = {ST_STR(ST_REPAIR_AGENT), later.replica, later.time_ms};
    size_t old_count = conflicts->count;
    for (size_t i = 0; i < merged->conflict_count; i++) {
        const struct st_merge_conflict *c = &merged->conflicts[i];
        const struct st_author authors[] = {both, author_of(sides, index, c->versions[0].answer),
                                            later};
        st_conflicts_add(conflicts, old_count, merged->text, c, authors);
    }
}

struct st_buf st_sides_merge(struct st_merge_sides *sides, struct st_conflicts *conflicts)
{
    struct st_buf text = st_buf_new();
    const char *name = st_name_for_rules(sides->path, sides->rules);
    struct st_str earlier = sides->list[0].text; /* the merge of the sides before `i` */
    if (sides->count == 1)
        st_buf_add_str(&text, earlier);
    for (size_t i = 1; !text.failed && i < sides->count; i++) {
        const struct st_merge_side *side = &sides->list[i];
        struct st_merge_input input = {
            .format = st_format_of(name),
            .texts = {side->base, earlier, side->text},
            .saved_ms = {0, sides->list[i - 1].author.time_ms, side->author.time_ms},
            .proposal = side->proposal,
            .rules = sides->rules,
            .are_independent = side->is_independent};
        bool has_left_proposal = i > 1 && !st_str_equal(earlier, sides->list[i - 1].proposal);
        input.is_order_merged = side->is_order_merged || has_left_proposal;
        enum st_merge_unit unit = st_stored_merge_unit(name, sides->is_whole, input.texts);
        input.unit = side->lacks_base ? ST_MERGE_WHOLE : unit;
        ST_AUTO(st_merged_release) struct st_merged merged = st_text_merge(&input);
        sides->have_conflict |= merged.conflict_count > 0;
        if (merged.rejection != NULL)
            ST_TRACE("merge: %s gets the later text, since %s", sides->path, merged.rejection);

        struct st_buf next = st_buf_new();
        st_buf_add_str(&next, merged.text);
        next.failed = next.failed || merged.failed;
        if (conflicts != NULL && !next.failed) {
            conflicts->format = input.format;
            conflicts->unit = unit;
            conflicts->rules = sides->rules;
            st_conflicts_follow_merge(conflicts, earlier, side->author, &next);
            st_conflicts_follow_merge(conflicts, side->text, sides->list[i - 1].author, &next);
            add_conflicts(sides, i, &merged, conflicts);
        }
        st_buf_release(&text);
        text = next;
        earlier = st_buf_str(&text);
    }
    return text;
}

int st_tracked_merge_sides(struct st_tracked *t, struct st_merge_side list[2],
                           struct st_conflicts *conflicts, struct st_buf *out)
{
    struct st_merge_sides sides = {st_tracked_name(t), st_tracked_is_whole(t), list, .count = 2,
                                   .rules = st_tracked_rules(t)};
    struct st_buf text = st_sides_merge(&sides, conflicts);
    st_buf_release(out);
    *out = text;
    return text.failed ? st_lib_no_memory(t->s) : STRATA_OK;
}

bool st_sides_are_prose(const struct st_merge_sides *sides)
{
    const char *name = st_name_for_rules(sides->path, sides->rules);
    enum st_format format = st_format_of(name);
    for (size_t i = 0; i < sides->count; i++)
        if (st_stored_is_code(name, sides->is_whole, sides->list[i].text))
            return false;
    return format != ST_FORMAT_JSON && format != ST_FORMAT_YAML;
}
