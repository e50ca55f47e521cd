/* public_remote.c - see public_remote.h. */
#include "api/internal/public_remote.h"

#include "api/facts/facts.h"
#include "api/internal/remote_ledger.h"
#include "api/workspace.h"
#include "base/git/git_address.h"
#include "base/git/git_public.h"
#include "base/os/file_replace.h"
#include "base/util/text_scan.h"
#include "engine/core/own_entities.h"
#include "engine/sync/sync.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

/* A repository can become public at any time, but a probe is one more request to its host. */
#define PROBE_INTERVAL_MS (UINT64_C(60) * 60 * 1000)

/* --- what the host has shown ------------------------------------------------------------------ */

struct readers_note {
    uint64_t probed_ms; /* 0: never */
    struct st_public_hold public;
};

static struct st_pathname note_path(const strata *s, const char *url)
{
    return st_path_in(s->log.dir, "sync/readers-%016" PRIx64, st_checksum(url, strlen(url)));
}

static struct readers_note read_note(const strata *s, const char *url)
{
    char text[ST_PATH_SIZE] = "";
    (void)st_file_head(note_path(s, url).text, text, sizeof text);

    struct readers_note note = {0};
    struct st_str rest = st_str_of(text);
    bool is_valid = st_take_digits(&rest, INT64_MAX, &note.probed_ms) && st_take_text(&rest, " ") &&
                    st_take_digits(&rest, INT64_MAX, &note.public.since_ms) &&
                    st_take_text(&rest, " ");
    (void)snprintf(note.public.address, sizeof note.public.address, "%s", rest.p);
    return is_valid ? note : (struct readers_note){0};
}

static enum st_git_readers ask_host(strata *s, const char *remote, char address[ST_PATH_SIZE])
{
    char git_dir[ST_PATH_SIZE];
    struct st_fault ignored;
    struct st_git git;
    uint64_t unique = 0;
    (void)s->log.env->random(s->log.env->ctx, &unique, sizeof unique);
    struct st_pathname temp = st_path_in(s->log.dir, "sync/stranger-%016" PRIx64, unique);
    if (!st_lib_repository(s, s->dir, git_dir) ||
        st_git_init(&git, s->log.alloc, git_dir, &ignored) != ST_OK ||
        !st_directory_make(temp.text, 0700))
        return ST_GIT_READERS_UNKNOWN;

    enum st_git_readers readers = st_git_remote_readers(&git, remote, temp.text, address);
    st_tree_remove(temp.text);
    return readers;
}

/* Silence ends no hold. And without a fetch it may be an outage, so the next push has to ask again. */
static void renew_note(strata *s, const struct st_public_question *q, struct readers_note *note)
{
    char address[ST_PATH_SIZE];
    enum st_git_readers readers = ask_host(s, q->remote, address);
    if (readers == ST_GIT_READERS_UNKNOWN && q->probe != ST_PROBE_IF_DUE)
        return;

    note->probed_ms = st_clock_ms(ST_CLOCK_WALL);
    if (readers == ST_GIT_NOT_PUBLIC || readers == ST_GIT_READERS_UNTESTED)
        note->public = (struct st_public_hold){0};
    if (readers == ST_GIT_PUBLIC)
        memcpy(note->public.address, address, sizeof address);
    if (readers == ST_GIT_PUBLIC && note->public.since_ms == 0)
        note->public.since_ms = note->probed_ms;

    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_fault ignored; /* the next push asks again */
    st_buf_printf(&text, "%" PRIu64 " %" PRIu64 " %s", note->probed_ms, note->public.since_ms,
                  note->public.address);
    (void)st_file_put(s->log.env, note_path(s, q->url).text, st_buf_str(&text), false, &ignored);
}

static bool needs_probe(const struct st_public_question *q, uint64_t probed_ms)
{
    uint64_t now_ms = st_clock_ms(ST_CLOCK_WALL);
    if (!q->may_have_other_urls && !st_git_address_may_be_public(q->url))
        return false;
    if (q->probe == ST_PROBE_IF_UNKNOWN)
        return probed_ms == 0;
    if (q->probe == ST_PROBE_IF_DUE)
        return now_ms < probed_ms || now_ms - probed_ms >= PROBE_INTERVAL_MS;
    return q->probe == ST_PROBE_NOW;
}

/* --- the answer ------------------------------------------------------------------------------- */

static struct st_pathname answers_path(const strata *s)
{
    return st_path_in(s->log.dir, "sync/public");
}

static bool records_have_answer(strata *s, const char *place)
{
    struct st_attribute answer;
    if (st_lib_begin(s) != STRATA_OK)
        return false;

    bool has_answer = st_fact_read(s, ST_PUBLIC_ENTITY, place, &answer) == ST_OK && answer.present;
    st_lib_end(s);
    return has_answer;
}

int st_public_allow(strata *s, const char *address)
{
    struct st_pathname path = answers_path(s);
    (void)st_directory_make_above(path.text, 0777);
    if (st_file_print(path.text, ST_FILE_APPEND, "%s\n", st_git_address_place(address).text))
        return STRATA_OK;
    return st_lib_fail_system(s, -errno, "write", path.text);
}

bool st_public_is_allowed(strata *s, const char *address)
{
    struct st_pathname place = st_git_address_place(address);
    if (st_file_has_line(answers_path(s).text, place.text))
        return true;

    strata *reader = NULL;
    strata_error ignored;
    strata_options options = {.size = sizeof options,
                              .state_dir = s->log.dir,
                              .program = s->log.what,
                              .read_only = s->log.read_only};
    bool is_allowed = strata_open(s->dir, &options, &reader, &ignored) == STRATA_OK &&
                      records_have_answer(reader, place.text);
    if (is_allowed && !s->log.read_only)
        (void)st_public_allow(reader, address); /* that only saves the next read */
    strata_close(reader);
    return is_allowed;
}

int st_public_answer_record(strata *s, const char *url)
{
    struct st_public_hold public = read_note(s, url).public;
    struct st_pathname place = st_git_address_place(public.address);
    if (public.since_ms == 0 || records_have_answer(s, place.text))
        return STRATA_OK;

    struct st_op op = {.kind = ST_OP_SET,
                       .entity = ST_STR(ST_PUBLIC_ENTITY),
                       .attribute = st_str_of(place.text),
                       .value = ST_STR("yes")};
    struct st_record record = st_lib_record(s, &op, 1);
    return st_lib_append(s, &record, NULL, NULL, ST_APPEND_UNGUARDED);
}

/* --- the hold --------------------------------------------------------------------------------- */

struct st_public_hold st_public_hold_find(strata *s, struct st_public_question question)
{
    char agreed[ST_REMOTE_SIZE];
    if (question.url == NULL) {
        st_sync_agreed_address(&s->log, question.remote, agreed);
        question.url = agreed;
    }

    struct readers_note note = read_note(s, question.url);
    if (needs_probe(&question, note.probed_ms))
        renew_note(s, &question, &note);
    if (note.public.since_ms == 0 || st_public_is_allowed(s, note.public.address))
        return (struct st_public_hold){0};
    return note.public;
}

bool st_ledger_has_public_hold(strata *s, enum st_public_probe probe)
{
    struct st_public_question question = {st_remote_ledger_name(s), .probe = probe};
    return question.remote != NULL && st_public_hold_find(s, question).since_ms != 0;
}
