/*
 * publish_heartbeats.c - publishes the slot of each agent whose last heartbeat was on this replica.
 * Heartbeats travel with other changes; alone, they cause no commit.
 */
#include "engine/store/log/heartbeat_slots.h"

#include "engine/sync/sync_internal.h"

#include <string.h>

struct heartbeats {
    uint64_t replica;
    struct st_buf *text;
};

static void add_slot(void *arg, const struct st_slot *slot)
{
    struct heartbeats *b = arg;
    char line[ST_SLOT_LINE_SIZE];
    size_t n = st_slot_format(slot, line);
    if (slot->replica != b->replica ||
        b->text->n + strlen(slot->agent) + 1 + n > ST_MANIFEST_SIZE_MAX)
        return;
    st_buf_add_text(b->text, slot->agent);
    st_buf_add_char(b->text, ' ');
    st_buf_add(b->text, line, n);
}

void st_sync_board_format(struct st_sync *y, struct st_buf *out)
{
    struct heartbeats b = {y->log->identity.replica, out};
    struct st_fault fault;
    st_heartbeat_each(y->log->env, y->log->dir, add_slot, &b, &fault);
}

/* The agent's name, a space, its slot, a newline. */
static void take_line(struct st_sync *y, const struct st_remote_ref *ref, const char *line,
                      size_t n)
{
    struct st_slot slot;
    const char *space = memchr(line, ' ', n);
    size_t name = space != NULL ? (size_t)(space - line) : 0;
    if (name == 0 || name > ST_AGENT_SIZE_MAX || !st_slot_parse(space + 1, n - name - 1, &slot) ||
        slot.replica != ref->replica)
        return;
    memcpy(slot.agent, line, name);
    slot.agent[name] = '\0';
    int fd = -1;
    (void)st_heartbeat_beat(y->log, &slot, &fd);
    if (fd >= 0)
        y->log->env->close(y->log->env->ctx, fd);
}

void st_sync_take_board(struct st_sync *y)
{
    for (size_t i = 0; i < y->ref_count; i++) {
        const struct st_remote_ref *ref = &y->refs[i];
        struct st_str text;
        if (ref->refused || ref->own || ref->catalog.board[0] == '\0')
            continue;
        if (st_git_object_read(&y->git, ref->catalog.board, ST_MANIFEST_SIZE_MAX, &text) == ST_OK)
            for (const char *at = text.p, *end; (end = strchr(at, '\n')) != NULL; at = end + 1)
                take_line(y, ref, at, (size_t)(end - at) + 1);
    }
}
