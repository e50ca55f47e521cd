/* conflicts_answer.c - puts an operator's answer into a text. All else stays. See conflicts.h. */
#include "engine/entries/conflicts.h"

#include "engine/merge/json_parts.h"

/* The version whose lines come last in the text, among those not yet done. NULL: there is none. */
static struct st_version *last_version(struct st_conflict *c)
{
    struct st_version *last = NULL;
    for (size_t i = 0; i < c->version_count; i++)
        if (c->versions[i].spot.end > (last != NULL ? last->spot.end : 0))
            last = &c->versions[i];
    return last;
}

/* The answer takes the place of its own version, or else of the first. */
static const struct st_version *target_of(const struct st_conflict *c,
                                          const struct st_version *chosen)
{
    const struct st_version *first = NULL;
    if (chosen != NULL && chosen->spot.end > 0)
        return chosen;
    for (size_t i = 0; i < c->version_count; i++) {
        const struct st_version *v = &c->versions[i];
        if (v->spot.end > 0 && (first == NULL || v->spot.start < first->spot.start))
            first = v;
    }
    return first;
}

static bool answer_lines(struct st_conflicts *all, struct st_conflict *c,
                         const struct st_version *chosen, struct st_str answer, struct st_buf *text)
{
    st_conflict_locate(c, st_buf_str(text));
    const struct st_version *target = target_of(c, chosen);
    if (target == NULL) {
        struct st_spot spot;
        if (chosen != NULL && chosen->is_kept)
            return true;
        struct st_str before = chosen != NULL ? chosen->before : c->versions[0].before;
        if (st_conflict_kept(c) != NULL || !st_spot_behind(st_buf_str(text), before, &spot))
            return false;
        if (answer.n > 0)
            st_spot_replace(text, spot, answer);
        return true;
    }

    struct st_version left = chosen != NULL ? *chosen : *target;
    left.answer = answer;
    st_conflicts_add_outcome(all, c, left);

    /* From the end on, so that the other spots stay right. */
    size_t done = SIZE_MAX;
    for (struct st_version *v; (v = last_version(c)) != NULL; v->spot = (struct st_spot){0}) {
        if (v->spot.end > done)
            continue;
        st_spot_replace(text, v->spot, v == target ? answer : ST_STR(""));
        done = v->spot.start;
    }
    return true;
}

bool st_conflict_answer(struct st_conflicts *all, struct st_conflict *c,
                        const struct st_version *chosen, struct st_str answer, struct st_buf *text)
{
    if (c->kind == ST_CONFLICT_LINES)
        return answer_lines(all, c, chosen, answer, text);
    if (chosen != NULL && chosen->is_kept)
        return true;

    ST_AUTO(st_buf_release) struct st_buf now = st_buf_new(), new = st_buf_new();
    if (c->kind == ST_CONFLICT_JSON)
        st_json_get(st_buf_str(text), c->pointer, &now);
    else
        st_buf_add_str(&now, st_buf_str(text));

    /* Saves since the merge have changed the version that the file has. Their changes stay. If they
     * are to the very value that the operator has chosen, the choice wins. A whole text has many. */
    const struct st_version *kept = st_conflict_kept(c);
    bool keeps_saves = chosen == NULL;
    if (chosen != NULL && kept != NULL && kept->checksum == 0)
        keeps_saves = st_conflict_rebase(all, c, kept->answer, st_buf_str(&now), &answer);
    if (c->kind == ST_CONFLICT_FILE && !keeps_saves)
        return false;

    if (c->kind == ST_CONFLICT_JSON)
        st_json_set(st_buf_str(text), c->pointer, answer, &new);
    else
        st_buf_add_str(&new, answer);
    st_buf_reset(text);
    st_buf_add_str(text, st_buf_str(&new));
    text->failed = text->failed || now.failed || new.failed;
    return true;
}
