/*
 * exchange_notes.c - what travels beside the records. A note is one of these lines:
 *
 *   beat AGENT SLOT       a heartbeat: engine/store/log/heartbeat_slots.h
 *   name REPLICA NAME     the name of a copy
 *
 * The office numbers each note when it first finds it, and sends those after the reader's mark. It
 * also finds what it has received, and so passes that on.
 */
#include "api/cluster/exchange_internal.h"

#include "engine/store/log/heartbeat_slots.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* The numbers that one letter covers: up to 1.3 MB. */
#define LETTER_NOTES_MAX 8192

struct st_note {
    char text[8 + ST_AGENT_SIZE_MAX + ST_SLOT_LINE_SIZE];
    uint64_t number;
};

static int by_text(const void *a, const void *b)
{
    return strcmp(((const struct st_note *)a)->text, ((const struct st_note *)b)->text);
}

static void add_note(struct st_notes *notes, const char *kind, struct st_str key,
                     struct st_str value)
{
    struct st_note note = {0};
    int n = snprintf(note.text, sizeof note.text, "%s %.*s %.*s\n", kind, (int)key.n, key.p,
                     (int)value.n, value.p);
    if (n < (int)sizeof note.text &&
        st_grow(&notes->list, &notes->cap, notes->count + 1, sizeof note))
        notes->list[notes->count++] = note;
}

static void add_beat(void *arg, const struct st_slot *slot)
{
    char line[ST_SLOT_LINE_SIZE];
    size_t n = st_slot_format(slot, line);
    add_note(arg, "beat", st_str_of(slot->agent), (struct st_str){line, n - 1});
}

static void add_names(strata *s, struct st_notes *notes)
{
    char *names = st_file_read(st_path_in(s->log.dir, "names").text, SIZE_MAX, NULL);
    add_note(notes, "name", st_str_of(s->replica_id), st_str_of(s->log.identity.name));
    for (struct st_str rest = st_str_of(names), line; st_line_next(&rest, &line);) {
        struct st_str replica = st_take_until(&line, ' ');
        add_note(notes, "name", replica, line);
    }
    free(names);
}

void st_notes_scan(struct st_office *o)
{
    struct st_notes now = {.number = o->notes.number}, *before = &o->notes;
    struct st_fault ignored; /* the next heartbeat replaces one that is missed */
    (void)st_heartbeat_each(o->s->log.env, o->state_dir, add_beat, &now, &ignored);
    add_names(o->s, &now);
    if (now.count > 1)
        qsort(now.list, now.count, sizeof *now.list, by_text);
    for (size_t i = 0; i < now.count; i++) {
        const struct st_note *same =
            before->count > 0
                ? bsearch(&now.list[i], before->list, before->count, sizeof *same, by_text)
                : NULL;
        now.list[i].number = same != NULL ? same->number : ++now.number;
    }
    free(before->list);
    *before = now;
}

uint64_t st_notes_since(const struct st_notes *notes, uint64_t number, struct st_buf *out)
{
    uint64_t last = notes->number;
    for (size_t i = 0; i < notes->count; i++)
        if (notes->list[i].number > number && notes->list[i].number + LETTER_NOTES_MAX < last)
            last = notes->list[i].number + LETTER_NOTES_MAX;
    for (size_t i = 0; i < notes->count; i++)
        if (notes->list[i].number > number && notes->list[i].number <= last)
            st_buf_add_text(out, notes->list[i].text);
    return last;
}

static void store_note(strata *s, const char *line)
{
    struct st_slot slot;
    uint64_t replica;
    int fd = -1, at = 0;
    _Static_assert(ST_AGENT_SIZE_MAX == 64, "the width in the formats below");
    if (sscanf(line, "name %16" SCNx64 " %64s", &replica, slot.agent) == 2)
        st_lib_add_name(s, replica, slot.agent);
    /* An echo of a heartbeat of this copy could overwrite a newer one. */
    if (sscanf(line, "beat %64s %n", slot.agent, &at) == 1 &&
        st_slot_parse(line + at, strlen(line + at), &slot) &&
        slot.replica != s->log.identity.replica)
        (void)st_heartbeat_beat(&s->log, &slot, &fd);
    st_fd_close(&fd);
}

void st_notes_store(strata *s, struct st_str text)
{
    struct st_note note;
    for (struct st_str line; st_line_next(&text, &line);) {
        (void)snprintf(note.text, sizeof note.text, "%.*s\n", (int)line.n, line.p);
        store_note(s, note.text);
    }
}
