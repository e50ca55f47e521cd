/* task_group_channel.c - see task_group_channel.h. */
#include "api/tasks/task_group_channel.h"

#include "base/util/text_scan.h"

#include <stdio.h>

static void copy_channel(const struct st_task *t, char out[ST_NAME_SIZE_MAX + 1])
{
    bool has_channel = !st_str_equal(t->channel, ST_STR(ST_CHANNEL_DEFAULT));
    snprintf(out, ST_NAME_SIZE_MAX + 1, "%.*s", has_channel ? (int)t->channel.n : 0, t->channel.p);
}

enum st_code st_group_channel(strata *s, const char *entity, char out[ST_NAME_SIZE_MAX + 1])
{
    struct st_task t;
    enum st_code code = st_task_summary(s, entity, &t);
    out[0] = '\0';
    if (code == ST_OK && t.is_group)
        copy_channel(&t, out);
    return code;
}

struct follower_search {
    const char *top;
    char channel[ST_NAME_SIZE_MAX + 1];
    struct st_buf *found;
    size_t count;
};

/* A task has one parent. So if two replicas have made a cycle of groups, it leads back to the top. */
static enum st_code add_subtasks(strata *s, const char *group, struct follower_search *search)
{
    char part[ST_NUMBERED_SIZE + 1] = "";
    for (;;) {
        struct st_task t;
        enum st_code code = st_task_list_next(s, st_task_key_parts, group, part);
        if (code == ST_OK)
            code = st_task_summary(s, part, &t);
        if (code != ST_OK)
            return code == ST_NOT_FOUND ? ST_OK : code;

        char channel[ST_NAME_SIZE_MAX + 1];
        copy_channel(&t, channel);
        bool is_in_same = t.is_task && strcmp(channel, search->channel) == 0;
        if (is_in_same && strcmp(part, search->top) != 0) {
            st_buf_add_item(search->found, st_str_of(part));
            search->count++;
        }
    }
}

enum st_code st_group_followers(strata *s, const char *group, struct st_buf *out, size_t *count)
{
    struct follower_search search = {.top = group, .found = out};
    size_t at = out->n;
    enum st_code code = st_group_channel(s, group, search.channel);
    if (code == ST_OK)
        code = add_subtasks(s, group, &search);

    while (code == ST_OK && !out->failed && at < out->n) {
        char part[ST_NUMBERED_SIZE + 1];
        snprintf(part, sizeof part, "%s", out->p + at);
        at += strlen(part) + 1;
        if (st_task_is_group(s, part))
            code = add_subtasks(s, part, &search);
    }

    *count = search.count;
    return out->failed ? ST_NO_MEMORY : code;
}
