/* times.c - see times.h. */
#include "engine/entries/times.h"

#include "base/pure/rfc3339.h"

#define US_PER_S   INT64_C(1000000)
#define UNIX_S_MIN UINT64_C(1500000000)
#define UNIX_S_MAX UINT64_C(9999999999)

/* Takes ".25", if it is there, and returns it in millionths. */
static int64_t take_fraction(struct st_str *text)
{
    int64_t millionths = 0;
    if (!st_take_text(text, "."))
        return 0;
    for (int64_t unit = US_PER_S / 10; text->n > 0 && text->p[0] >= '0' && text->p[0] <= '9';
         unit /= 10)
        millionths += unit * (*st_take_front(text, 1).p - '0');
    ST_ASSERT(millionths >= 0 && millionths < US_PER_S);
    return millionths;
}

static struct st_timestamp read_unix(struct st_str text)
{
    uint64_t number;
    if (!st_take_digits(&text, 1000 * UNIX_S_MAX, &number))
        return (struct st_timestamp){0};

    int64_t fraction = take_fraction(&text);
    bool is_ms = number > UNIX_S_MAX;
    if (text.n > 0 || (is_ms ? number / 1000 : number) < UNIX_S_MIN)
        return (struct st_timestamp){0};
    int64_t us = is_ms ? (int64_t)number * 1000 : (int64_t)number * US_PER_S + fraction;
    return (struct st_timestamp){ST_TIME_UNIX, us};
}

static struct st_timestamp read_iso(struct st_str text)
{
    struct st_rfc3339 t;
    if (!st_rfc3339_read(text, &t) || !st_rfc3339_is_in_range(&t, 24))
        return (struct st_timestamp){0};

    bool has_small_letter = t.separator == 't' || text.p[text.n - 1] == 'z';
    if (t.separator == 0 || has_small_letter)
        return (struct st_timestamp){0};
    return (struct st_timestamp){t.zone.n > 0 ? ST_TIME_ZONED : ST_TIME_NO_ZONE,
                                 st_rfc3339_seconds(&t) * US_PER_S + t.ns / 1000};
}

struct st_timestamp st_timestamp_of(struct st_str value)
{
    struct st_timestamp time = read_unix(value);
    return time.form != ST_TIME_NONE ? time : read_iso(value);
}

/* --- keys ------------------------------------------------------------------------------------- */

/* clang-format off */
static const char *const event_words[] = {
    "accessed", "active", "activity", "analyzed", "archived", "attempt", "audit", "backup", "boot", "build",
    "changed", "check", "checked", "checks", "cleanup", "compaction", "completed", "consolidation", "created",
    "edited", "evolve", "failure", "finished", "gc", "generated", "heal", "heartbeat", "installed", "login",
    "maintenance", "modified", "patrol", "ping", "prune", "recalled", "reflection", "refresh", "refreshed",
    "report", "restart", "review", "reviewed", "rotation", "run", "runs", "saved", "scan", "scanned", "started",
    "success", "update", "updated", "used", "written", NULL};
static const char *const cursor_words[] = {
    "after", "before", "checkpoint", "cursor", "cursors", "fetched", "from", "handled", "max", "newest", "next",
    "offset", "processed", "read", "seen", "since", "synced", "through", "till", "to", "until", "watermark", NULL};
/* clang-format on */

static bool is_letter(char c)
{
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

/* The words of "last_run", "lastRun" and "LAST RUN" are the same. */
static bool has_word(struct st_str key, const char *const *words)
{
    for (size_t start = 0, end = 1; start < key.n; start = end++) {
        while (end < key.n && is_letter(key.p[end - 1]) && is_letter(key.p[end])) {
            bool begins_word = key.p[end - 1] >= 'a' && key.p[end] < 'a';
            if (begins_word)
                break;
            end++;
        }
        if (st_text_is_one_of((struct st_str){key.p + start, end - start}, words))
            return true;
    }
    return false;
}

bool st_is_stamp(const struct st_node *member, uint64_t rules)
{
    if (rules < ST_RULES_SECOND)
        return true;

    struct st_str key = st_text_trim(member->key, "\"'");
    struct st_str group = member->parent != NULL ? member->parent->key : ST_STR("");
    if (has_word(key, cursor_words) || has_word(group, cursor_words))
        return false;

    /* In "lastChecks": {"mail": ..}, the group names the event. */
    bool is_in_stamps =
        has_word(group, (const char *const[]){"last", NULL}) && has_word(group, event_words);
    bool is_bare = st_text_is_one_of(key, (const char *const[]){"timestamp", "ts", NULL});
    return has_word(key, event_words) || is_in_stamps || is_bare;
}
