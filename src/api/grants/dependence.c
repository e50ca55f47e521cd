/* dependence.c - see dependence.h. */
#include "api/grants/dependence.h"

#include "base/pure/buffer.h"

unsigned st_streak_next(unsigned streak, bool is_first_grant, bool has_changed, uint64_t grant_ms)
{
    ST_ASSERT(streak <= ST_STREAK_FULL);
    if (grant_ms > ST_COUNTED_GRANT_MS)
        return streak;
    if (!has_changed)
        return 0;
    return is_first_grant || streak == ST_STREAK_FULL ? ST_STREAK_FULL : streak + 1;
}

enum st_dependence st_dependence_of(struct st_dependence_facts file)
{
    if (file.is_excepted)
        return ST_DEPENDS_NOT;
    if (file.is_named)
        return ST_DEPENDS_BY_NAME;
    if (file.is_input)
        return ST_DEPENDS_BY_INPUT;

    bool has_always_changed = file.streak == ST_STREAK_FULL;
    return has_always_changed && !file.is_dismissed ? ST_DEPENDS_BY_STREAK : ST_DEPENDS_NOT;
}

static bool counts(const struct st_outdated_facts *file, enum st_outdated_cause cause)
{
    if (cause == ST_OUTDATED_OWN_COPY)
        return !file->is_ahead;
    if (cause == ST_OUTDATED_ELSEWHERE)
        return file->dependence == ST_DEPENDS_BY_NAME;
    if (cause == ST_OUTDATED_CONFLICT)
        return file->dependence != ST_DEPENDS_BY_STREAK;
    return true;
}

enum st_outdated_cause st_outdated_verdict(const struct st_outdated_facts *file)
{
    ST_ASSERT(!file->applies[ST_OUTDATED_NOT]);
    if (file->dependence == ST_DEPENDS_NOT)
        return ST_OUTDATED_NOT;

    for (enum st_outdated_cause cause = ST_OUTDATED_UNWRITTEN; cause < ST_OUTDATED_CAUSES; cause++)
        if (file->applies[cause] && counts(file, cause))
            return cause;
    return ST_OUTDATED_NOT;
}
