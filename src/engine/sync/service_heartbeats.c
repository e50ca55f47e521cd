/* service_heartbeats.c - see service_heartbeats.h. */
#include "engine/sync/service_heartbeats.h"

#include "base/util/text_scan.h"
#include "engine/sync/sync_internal.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>

/* Thousands of years, and yet no sum of such times overflows. */
#define TIME_MS_MAX (UINT64_C(1) << 47)

bool st_service_heartbeat_take(struct st_str *text, struct st_service_heartbeat *out)
{
    *out = (struct st_service_heartbeat){0};
    if (!st_take_text(text, ST_HEARTBEAT_REF))
        return false;

    struct st_str id = st_take_until(text, '-');
    if (id.n != 16 || !st_parse_hex64(id.p, &out->replica) ||
        !st_take_digits(text, TIME_MS_MAX, &out->time_ms) || !st_take_text(text, "-"))
        return false;

    out->is_off = st_take_text(text, "off");
    return out->is_off || st_take_digits(text, TIME_MS_MAX, &out->interval_ms);
}

void st_service_heartbeat_add(struct st_buf *text, const struct st_service_heartbeat *beat)
{
    st_buf_printf(text, ST_HEARTBEAT_REF "%016" PRIx64 "-%" PRIu64, beat->replica, beat->time_ms);
    if (beat->is_off)
        st_buf_add_text(text, "-off");
    else
        st_buf_printf(text, "-%" PRIu64, beat->interval_ms);
}

size_t st_service_heartbeat_find(const struct st_sync *y, uint64_t replica,
                                 struct st_service_heartbeat *newest)
{
    size_t count = 0;
    *newest = (struct st_service_heartbeat){0};
    for (size_t i = 0; i < y->heartbeat_count; i++) {
        if (y->heartbeats[i].replica != replica)
            continue;
        count++;
        if (y->heartbeats[i].time_ms >= newest->time_ms)
            *newest = y->heartbeats[i];
    }
    return count;
}

/* With "" for the commit, it deletes the ref. */
static enum st_code push_ref(struct st_sync *y, const char *commit,
                             const struct st_service_heartbeat *beat)
{
    ST_AUTO(st_buf_release) struct st_buf spec = st_buf_new();
    st_buf_printf(&spec, "%s:" ST_REF_PREFIX, commit);
    st_service_heartbeat_add(&spec, beat);
    st_buf_add_char(&spec, '\0');
    return spec.failed ? st_sync_no_memory(y) : st_sync_push_spec(y, spec.p);
}

static enum st_code delete_listed(struct st_sync *y, uint64_t replica)
{
    enum st_code code = ST_OK;
    for (size_t i = 0; code == ST_OK && i < y->heartbeat_count; i++)
        if (y->heartbeats[i].replica == replica)
            code = push_ref(y, "", &y->heartbeats[i]);
    return code == ST_OK ? ST_OK : ST_LIMIT;
}

#define FIXED_DATE "2020-01-01T00:00:00Z"

/* `git mktree` ignores core.fsync, so we format the tree's one entry ourselves. */
static enum st_code make_tree(struct st_sync *y, const char *blob, char id[ST_OBJECT_ID_SIZE])
{
    char entry[ST_OBJECT_ID_SIZE] = "100644 strata";
    size_t size = strlen(entry) + 1;
    for (const char *digits = blob; *digits != '\0'; digits += 2) {
        const char byte[] = {digits[0], digits[1], '\0'};
        entry[size++] = (char)strtoul(byte, NULL, 16);
    }

    struct st_git_call call = {.args = ST_GIT_ARGS("hash-object", "-w", "-t", "tree", "--stdin"),
                               .input = {entry, size}};
    return st_git_make(&y->git, call, id);
}

/* The commit to which each heartbeat of this replica points. It has one empty file, and never changes. */
static enum st_code make_commit(struct st_sync *y, char id[ST_OBJECT_ID_SIZE])
{
    struct st_git_email address = st_git_fallback_email(y->log->identity.replica);
    const char *const author[] = {"GIT_AUTHOR_NAME=strata",
                                  "GIT_COMMITTER_NAME=strata",
                                  "GIT_AUTHOR_DATE=" FIXED_DATE,
                                  "GIT_COMMITTER_DATE=" FIXED_DATE,
                                  address.variable,
                                  NULL};
    char tree[ST_OBJECT_ID_SIZE];
    const char *const commit[] = {"commit-tree", tree, "-m", "strata: heartbeat", NULL};
    struct st_git_call blob = {.args = ST_GIT_ARGS("hash-object", "-w", "--no-filters", "--stdin"),
                               .input = ST_STR("")};
    enum st_code code = st_git_make(&y->git, blob, id);
    if (code == ST_OK)
        code = make_tree(y, id, tree);
    struct st_git_call call = {.args = commit, .environment = author};
    return code == ST_OK ? st_git_make(&y->git, call, id) : code;
}

enum st_code st_service_heartbeat_push(struct st_sync *y, struct st_service_heartbeat beat)
{
    struct st_service_heartbeat newest;
    bool has_room = st_service_heartbeat_find(y, beat.replica, &newest) < ST_HEARTBEAT_REFS_MAX;
    beat.time_ms = MAX(beat.time_ms, newest.time_ms + 1);

    char commit[ST_OBJECT_ID_SIZE];
    enum st_code code = make_commit(y, commit);
    if (code == ST_OK && !has_room)
        code = delete_listed(y, beat.replica);
    if (code == ST_OK)
        code = push_ref(y, commit, &beat);
    return code == ST_OK && has_room ? delete_listed(y, beat.replica) : code;
}
