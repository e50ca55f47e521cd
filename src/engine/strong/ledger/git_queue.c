/*
 * git_queue.c - the entries that wait for a push: one file for each request, which its process keeps locked.
 *
 * A process that gives up removes its file, and then reads it. A turn marks a file as sent, and then
 * checks that it still exists. So either the push lacks the entry, or the process knows that it may have it.
 *
 * A turn may read a file while it is written, and must not send a part of it. So several entries stand between
 * two empty lines.
 */
#include "engine/strong/ledger/git_engine.h"
#include "engine/strong/ledger/ledger_notes.h"
#include "engine/strong/ledger/rewritten_entries.h"

#include <errno.h>
#include <inttypes.h>
#include <stddef.h>

#define ENTRY_SIZE_MAX ST_GIT_BATCH_SIZE

/* Whether the entry asks for a lock or key that nobody has. Not within a read. */
static bool asks_for_free(struct st_git_engine *g, const struct st_entry *entry)
{
    ST_AUTO(st_buf_release) struct st_buf scratch = st_buf_new();
    struct st_command c;
    bool asks = false;
    for (size_t i = 0; !asks && i < entry->count; i++)
        asks = st_command_decode(st_entry_command(entry, i), &scratch, &c) == ST_OK &&
               st_command_asks_for_turn(&c);

    struct st_ledger *ledger = st_git_ledger(g);
    if (!asks || st_ledger_peek(ledger) != ST_OK)
        return false;

    struct st_rules *rules = st_ledger_rules(ledger);
    struct st_operation operation;
    struct st_lease lock = {0};
    enum st_code found = c.kind == ST_CMD_GRANT ? st_operation_read(rules, c.key, &operation)
                                                : st_lease_read(rules, ST_LEASE_LOCK, c.key, &lock);
    st_ledger_end(ledger);
    return found == ST_NOT_FOUND || (found == ST_OK && c.kind != ST_CMD_GRANT && !lock.held);
}

/* --- the waiting process ---------------------------------------------------------------------- */

static bool is_removed(const struct st_env *env, int fd)
{
    struct st_file_info info;
    return env->fstat(env->ctx, fd, &info) < 0 || info.unlinked;
}

/* A turn removes each file that is not locked, and so may remove a new one. Then another is made. */
static int create_locked(struct st_git_engine *g, struct st_pathname *path)
{
    const struct st_env *env = g->file->log.env;
    for (int tries = 0; tries < 100; tries++) {
        uint64_t name = 0;
        (void)env->random(env->ctx, &name, sizeof name);
        *path = st_path_in(st_git_path(g, "queue").text, "%016" PRIx64, name);
        int fd =
            env->open(env->ctx, path->text, ST_OPEN_WRITE | ST_OPEN_CREATE | ST_OPEN_EXCLUSIVE);
        if (fd < 0 || (env->lock_try(env->ctx, fd) >= 0 && !is_removed(env, fd)))
            return fd;
        st_fd_close(&fd);
    }
    return -EWOULDBLOCK;
}

enum st_code st_git_queue_enter(struct st_git_engine *g, const struct st_entry *entry,
                                struct st_str later, struct st_git_waiter *out)
{
    struct st_git_ticket ticket;
    memset(&ticket, 0, sizeof ticket);
    ticket.seals = st_entry_has_command(entry, "{\"op\":\"seal\"");
    ticket.renews = entry->renews_ms != 0;
    ticket.needs_free = asks_for_free(g, entry);
    ticket.if_gone = entry->if_gone;
    ticket.has_after = entry->after != NULL;
    if (ticket.has_after)
        ticket.after = *entry->after;

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    st_buf_add(&text, &ticket, sizeof ticket);
    if (later.n > 0)
        st_buf_add_char(&text, '\n');
    st_entry_line_add(&text, 0, entry);
    st_buf_add_str(&text, later);
    if (later.n > 0)
        st_buf_add_char(&text, '\n');
    if (text.failed)
        return st_fail(g->fault, ST_NO_MEMORY, "out of memory");

    out->fd = create_locked(g, &out->path);
    int error = out->fd < 0 ? out->fd : st_write_all(g->file->log.env, out->fd, text.p, text.n, 0);
    if (error >= 0)
        return ST_OK;
    if (out->fd >= 0)
        (void)st_git_queue_leave(g, out);
    return st_fail_system(g->fault, error, "cannot write %s", out->path.text);
}

struct st_git_ticket st_git_queue_look(struct st_git_engine *g, const struct st_git_waiter *waiter)
{
    const struct st_env *env = g->file->log.env;
    struct st_git_ticket ticket = {0};
    if (env->pread(env->ctx, waiter->fd, &ticket, sizeof ticket, 0) != sizeof ticket)
        ticket.fate = ST_GIT_UNTRACEABLE;
    return ticket;
}

struct st_git_ticket st_git_queue_leave(struct st_git_engine *g, struct st_git_waiter *waiter)
{
    (void)st_file_remove(waiter->path.text);
    struct st_git_ticket ticket = st_git_queue_look(g, waiter);
    st_fd_close(&waiter->fd);
    return ticket;
}

/* --- the turn --------------------------------------------------------------------------------- */

struct queue_walk {
    struct st_git_engine *g;
    enum st_code (*visit)(struct queue_walk *w);
    enum st_code code;
    struct st_git_backlog *backlog; /* for settling */
    struct st_git_header *header;   /* for gathering */
    struct st_buf *lines;
    unsigned kinds;

    /* The current file. */
    int fd;
    struct st_git_ticket ticket;
    struct st_entry_line line; /* its first entry */
    struct st_str entries;     /* the lines of all */
};

static enum st_code set_fate(struct queue_walk *w, enum st_git_fate fate)
{
    w->ticket.fate = (uint8_t)fate;
    int error = st_write_all(w->g->file->log.env, w->fd, &w->ticket, sizeof w->ticket, 0);
    return error < 0 ? st_fail_system(w->g->fault, error, "cannot write the ledger's queue")
                     : ST_OK;
}

static enum st_code visit_open_file(struct queue_walk *w)
{
    ST_AUTO(st_buf_release) struct st_buf file = st_buf_new();
    if (!st_fd_read(w->fd, ENTRY_SIZE_MAX, &file))
        return st_fail_system(w->g->fault, -errno, "cannot read the ledger's queue");

    struct st_str text = st_buf_str(&file);
    bool is_whole = text.n > sizeof w->ticket && text.p[text.n - 1] == '\n';
    if (!is_whole)
        return ST_OK;
    memcpy(&w->ticket, st_take_front(&text, sizeof w->ticket).p, sizeof w->ticket);
    if (st_take_text(&text, "\n")) {
        if (text.n < 2 || text.p[text.n - 2] != '\n')
            return ST_OK;
        text.n--;
    }
    w->entries = text;
    return st_entry_line_take(&text, &w->line) ? w->visit(w) : ST_OK;
}

static int visit_name(void *arg, const char *name)
{
    struct queue_walk *w = arg;
    const struct st_env *env = w->g->file->log.env;
    struct st_pathname path = st_path_in(st_git_path(w->g, "queue").text, "%s", name);
    w->fd = env->open(env->ctx, path.text, ST_OPEN_WRITE);
    if (w->fd < 0)
        return w->fd == -ENOENT ? 0 : w->fd;

    bool is_abandoned = env->lock_try(env->ctx, w->fd) >= 0;
    if (is_abandoned)
        (void)st_file_remove(path.text);
    else
        w->code = visit_open_file(w);
    st_fd_close(&w->fd);
    return w->code != ST_OK;
}

static enum st_code walk_queue(struct queue_walk w)
{
    const struct st_env *env = w.g->file->log.env;
    int error = env->list(env->ctx, st_git_path(w.g, "queue").text, visit_name, &w);
    return error < 0 ? st_fail_system(w.g->fault, error, "cannot read the ledger's queue") : w.code;
}

/* The ref has moved since the entry was pushed, so the copy shows its fate. */
static enum st_code look_up_fate(struct queue_walk *w)
{
    struct st_ledger *ledger = st_git_ledger(w->g);
    struct st_chain there = {0};
    if (w->ticket.chain.position > w->g->end.position)
        return set_fate(w, ST_GIT_WAITING);

    enum st_code code = st_ledger_peek(ledger);
    if (code == ST_OK)
        code = st_ledger_end_with(ledger, st_chain_at(ledger, w->ticket.chain.position, &there));
    if (code == ST_NOT_FOUND)
        return set_fate(w, ST_GIT_UNTRACEABLE);
    if (code != ST_OK)
        return code;
    return set_fate(w, st_chain_equal(&there, &w->ticket.chain) ? ST_GIT_ORDERED : ST_GIT_WAITING);
}

static unsigned kind_of(const struct queue_walk *w)
{
    const struct st_entry *entry = &w->line.entry;
    if (w->ticket.renews && st_entry_has_command(entry, "{\"op\":\"claim-checkpoint\""))
        return ST_GIT_CHECKPOINTS;
    if (w->ticket.renews || st_entry_has_command(entry, "{\"op\":\"renew\""))
        return ST_GIT_RENEWALS;

    bool reports = st_entry_has_command(entry, "{\"op\":\"report\"") ||
                   st_entry_has_command(entry, "{\"op\":\"refuse\"");
    if (reports)
        return ST_GIT_REPORTS;
    return st_entry_names_record(entry) ? ST_GIT_RELEASES : ST_GIT_OTHERS;
}

static enum st_code settle(struct queue_walk *w)
{
    enum st_code code = ST_OK;
    bool was_pushed = w->ticket.fate == ST_GIT_SENT || w->ticket.fate == ST_GIT_BOUNCED;
    if (was_pushed && strcmp(w->ticket.tip, w->g->cursor.tip) == 0)
        w->backlog->has_open_push = true;
    else if (was_pushed)
        code = look_up_fate(w);

    if (w->ticket.fate < ST_GIT_ORDERED) {
        w->backlog->kinds |= kind_of(w);
        w->backlog->has_stalled_release |= w->ticket.has_stalled;
    }
    w->backlog->has_unsure |= w->ticket.fate == ST_GIT_SENT;
    w->backlog->has_waiting |= w->ticket.fate == ST_GIT_WAITING;
    return code;
}

enum st_code st_git_queue_settle(struct st_git_engine *g, struct st_git_backlog *out)
{
    *out = (struct st_git_backlog){0};
    return walk_queue((struct queue_walk){.g = g, .visit = settle, .backlog = out});
}

static bool condition_holds(const struct queue_walk *w)
{
    const struct st_git_ticket *t = &w->ticket;
    struct st_git_engine *g = w->g;
    if (t->if_gone != 0 && !g->engine.cluster->gone(&g->file->order, t->if_gone))
        return false;

    /* The ledger would only refuse it, and each push counts. */
    if (t->needs_free && !asks_for_free(g, &w->line.entry))
        return false;

    bool is_next =
        w->lines->n == 0 && t->after.epoch == g->tail.epoch && t->after.number == g->tail.number;
    return !t->has_after || is_next;
}

static enum st_code gather(struct queue_walk *w)
{
    bool has_room = w->header->state == ST_BATCH_OPEN && w->lines->n < ST_GIT_BATCH_SIZE;
    if (w->ticket.fate != ST_GIT_WAITING || !has_room || (kind_of(w) & w->kinds) == 0)
        return ST_OK;
    if (!condition_holds(w))
        return set_fate(w, ST_GIT_OVERTAKEN);

    memcpy(w->ticket.tip, w->g->cursor.tip, sizeof w->ticket.tip);
    w->ticket.chain = w->header->after;
    struct st_entry_line line;
    for (struct st_str rest = w->entries; st_entry_line_take(&rest, &line);)
        st_git_batch_step(&w->ticket.chain, &line.entry);
    enum st_code code = set_fate(w, ST_GIT_SENT);
    if (code != ST_OK || is_removed(w->g->file->log.env, w->fd))
        return code;

    w->header->after = w->ticket.chain;
    if (w->ticket.seals)
        w->header->state = ST_BATCH_SEALED;
    st_buf_add_str(w->lines, w->entries);
    return w->lines->failed ? st_fail(w->g->fault, ST_NO_MEMORY, "out of memory") : ST_OK;
}

enum st_code st_git_queue_gather(struct st_git_engine *g, struct st_git_header *header,
                                 unsigned kinds, struct st_buf *lines)
{
    return walk_queue((struct queue_walk){
        .g = g, .visit = gather, .header = header, .lines = lines, .kinds = kinds});
}

static enum st_code bounce(struct queue_walk *w)
{
    return w->ticket.fate == ST_GIT_SENT ? set_fate(w, ST_GIT_BOUNCED) : ST_OK;
}

void st_git_queue_bounce(struct st_git_engine *g)
{
    (void)walk_queue((struct queue_walk){.g = g, .visit = bounce});
}

/* A turn may set the fate meanwhile. So this writes only its own byte. */
static enum st_code note_stall(struct queue_walk *w)
{
    const bool has_stalled = true;
    if (st_entry_names_record(&w->line.entry))
        (void)st_write_all(w->g->file->log.env, w->fd, &has_stalled, sizeof has_stalled,
                           offsetof(struct st_git_ticket, has_stalled));
    return ST_OK;
}

void st_git_queue_note_stall(struct st_git_engine *g)
{
    (void)walk_queue((struct queue_walk){.g = g, .visit = note_stall});
}
