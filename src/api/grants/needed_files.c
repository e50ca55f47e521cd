/* needed_files.c - see needed_files.h. */
#include "api/grants/needed_files.h"

#include "api/facts/facts.h"
#include "api/files/list/worktree.h"
#include "api/grants/local_changes.h"
#include "base/os/utf8_snprintf.h"
#include "engine/privacy/file_names.h"
#include "engine/strong/ledger/ledger_notes.h"

#include <inttypes.h>
#include <stdlib.h>

/* Each release may repeat the note. So it has no room for all files of a large change. Bytes. */
#define NOTE_SIZE_MAX 16384

struct st_edit_origin st_file_latest_edit(strata *s, const char *path)
{
    struct st_edit_origin latest = {0};
    char entity[ST_NAME_SIZE_MAX + 1];
    if (strlen(path) > ST_FILE_PATH_MAX || st_lib_begin(s) != STRATA_OK)
        return latest;

    st_format_whole(entity, sizeof entity, ST_DOCUMENT_PREFIX "%s", path);
    (void)st_document_edits(st_index_kv(s->index), st_str_of(entity), &s->read, &(uint64_t){0},
                            &latest);
    st_lib_end(s);
    return latest;
}

/* --- answers ---------------------------------------------------------------------------------- */

struct st_answer_name st_answer_name(const struct st_grant_step *step, const char *question,
                                     struct st_str subject)
{
    struct st_answer_name name;
    const char *grant = step->series[0] != '\0' ? step->series : step->grant;
    uint64_t sum = st_checksum(grant, strlen(grant)) ^ st_checksum(subject.p, subject.n);
    st_format_whole(name.text, sizeof name.text, "%s-%016" PRIx64, question, sum);
    return name;
}

uint64_t st_answer_read(strata *s, struct st_answer_name name)
{
    if (st_lib_begin(s) != STRATA_OK)
        return 0;

    uint64_t replica = 0;
    struct st_attribute fact;
    bool is_set = st_fact_read(s, ST_GRANT_ANSWERS_ENTITY, name.text, &fact) == ST_OK &&
                  fact.shown < fact.count && fact.items[fact.shown].kind == ST_ITEM_VALUE;
    if (is_set)
        replica = fact.items[fact.shown].dot.writer.replica;
    st_lib_end(s);
    return replica;
}

struct st_answer_name st_home_question(const struct st_grant_step *step)
{
    char token[24];
    st_format_whole(token, sizeof token, "%" PRIu64, step->history.home_token);
    return st_answer_name(step, "move", st_str_of(token));
}

uint64_t st_grant_home(const struct st_grant_step *step)
{
    if (step->history.home == 0)
        return 0;

    uint64_t moved_to = st_answer_read(step->s, st_home_question(step));
    return moved_to != 0 ? moved_to : step->history.home;
}

/* --- reading ---------------------------------------------------------------------------------- */

/* A key with a period, such as brief@2026-12-26, continues the earlier periods. Any other runs only once. */
static void name_series(struct st_grant_step *step)
{
    const char *period = strrchr(step->grant, '@');
    bool has_period = period != NULL && strspn(period + 1, "0123456789") == 4 && period[5] == '-';
    size_t size = 0;
    if (st_grant_is_lock(step))
        size = strlen(step->grant);
    else if (has_period)
        size = (size_t)(period - step->grant);
    st_format_whole(step->series, sizeof step->series, "%.*s", (int)size, step->grant);
}

/* How surely a name means a file. */
enum name_match { MATCH_NONE, MATCH_NEW_FILE, MATCH_LOCAL_FILE, MATCH_SHARED_FILE };

static enum name_match match_file(strata *s, const char *given, char path[ST_PATH_SIZE])
{
    struct st_file_stamp stamp;
    if (st_files_relative_any(s, given, path) != STRATA_OK) {
        path[0] = '\0';
        return MATCH_NONE;
    }
    if (st_file_latest_edit(s, path).time_ms != 0)
        return MATCH_SHARED_FILE;
    if (st_files_stamp(s, path, &stamp) == ST_TYPE_FILE)
        return MATCH_LOCAL_FILE;

    char ignored[ST_PATH_SIZE];
    bool has_folder = st_files_relative(s, given, ignored) == STRATA_OK;
    return has_folder && st_name_has_extension(path, ST_SHARED_EXTENSIONS) ? MATCH_NEW_FILE
                                                                           : MATCH_NONE;
}

/* The better match wins. If both are equally good, the command may mean either file, so it depends on both. */
static enum name_match match_in(struct st_grant_step *step, const char *dir, const char *name,
                                enum name_match best)
{
    if (strcmp(dir, step->s->files->root) == 0)
        return best;

    char path[ST_PATH_SIZE];
    enum name_match match = match_file(step->s, st_path_in(dir, "%s", name).text, path);
    if (match == MATCH_NONE || match < best || strcmp(path, step->named) == 0)
        return best;

    strcpy(step->namesake, match == best ? step->named : "");
    strcpy(step->named, path);
    return match;
}

/* A name counts from the top of the folder, from the handle's directory, or from the one in which the command runs. */
static enum name_match find_named(struct st_grant_step *step, const char *grant)
{
    strata *s = step->s;
    const char *name = strchr(grant, ' ') + 1;
    if (name[0] == '/')
        return match_file(s, name, step->named);

    char here[ST_PATH_SIZE];
    enum name_match best = match_file(s, st_path_in(s->files->root, "%s", name).text, step->named);
    best = match_in(step, s->dir, name, best);
    if (st_real_path(".", here) && strcmp(here, s->dir) != 0)
        best = match_in(step, here, name, best);
    return best;
}

/* The caller of a release may be in another directory than that of the grant. */
static void take_guarded_path(void *arg, const struct st_guard *guard)
{
    struct st_grant_step *step = arg;
    if (guard->token == step->token && st_file_latest_edit(step->s, guard->path).time_ms != 0) {
        st_format_whole(step->named, sizeof step->named, "%s", guard->path);
        step->names_shared_file = true;
    }
}

void st_grant_find_named(struct st_grant_step *step)
{
    strata *s = step->s;
    (void)st_files_list(s);
    enum name_match match = find_named(step, step->grant);
    if (!st_grant_is_lock(step)) {
        name_series(step);
        if (match < MATCH_LOCAL_FILE && step->series[0] != '\0')
            (void)find_named(step, step->series);
        return;
    }

    if (match == MATCH_SHARED_FILE || st_file_would_be_shared(s, step->named))
        step->names_shared_file = !st_path_is_excepted(s, step->named);
    if (step->token != 0 && match != MATCH_SHARED_FILE)
        (void)st_guard_each(step->caller->ledger, take_guarded_path, step);
    if (step->names_shared_file)
        st_format_whole(step->grant, sizeof step->grant, "lock %s", step->named);
}

void st_grant_history_read(struct st_grant_step *step)
{
    struct st_grant_history *h = &step->history;
    struct st_ledger *ledger = step->caller->ledger;
    st_buf_release(&h->note);
    *h = (struct st_grant_history){.note = st_buf_new()};
    name_series(step);
    (void)st_files_list(step->s);
    if (step->series[0] == '\0' || st_ledger_peek(ledger) != ST_OK)
        return;

    (void)st_grant_files_read(ledger, st_str_of(step->series), &h->note);
    st_ledger_end(ledger);

    h->streaks = st_buf_str(&h->note);
    struct st_str head = st_take_until(&h->streaks, '\n');
    h->has_counted_grant = head.n < h->note.n;
    h->home = strtoull(st_buf_text(&h->note), NULL, 10);
    (void)st_take_until(&head, ' ');
    if (st_take_digits(&head, UINT64_MAX / 16, &h->home_token) && st_take_text(&head, " "))
        (void)st_dot_parse(head, &h->record);
}

/* A redaction may have changed a line, which then counts as no streak. */
static unsigned take_streak(struct st_str *lines, char path[ST_PATH_SIZE])
{
    uint64_t streak;
    struct st_str line = st_take_until(lines, '\n');
    bool is_valid = st_take_digits(&line, ST_STREAK_FULL, &streak) && st_take_text(&line, " ");
    st_format_whole(path, ST_PATH_SIZE, "%.*s", (int)line.n, line.p);
    return is_valid && streak <= ST_STREAK_FULL ? (unsigned)streak : 0;
}

unsigned st_grant_streak(const struct st_grant_step *step, const char *wanted)
{
    char path[ST_PATH_SIZE];
    for (struct st_str rest = step->history.streaks; rest.n > 0;) {
        unsigned streak = take_streak(&rest, path);
        if (strcmp(path, wanted) == 0)
            return streak;
    }
    return 0;
}

static enum st_dependence dependence_on(const struct st_grant_step *step, const char *path,
                                        unsigned streak)
{
    struct st_answer_name dismissal = st_answer_name(step, ST_QUESTION_DISMISS, st_str_of(path));
    bool is_named = strcmp(path, step->named) == 0 || strcmp(path, step->namesake) == 0;
    bool may_be_dismissed = streak == ST_STREAK_FULL && !is_named;
    return st_dependence_of((struct st_dependence_facts){
        .is_named = is_named,
        .is_input = strcmp(path, step->input) == 0,
        .streak = streak,
        .is_dismissed = may_be_dismissed && st_answer_read(step->s, dismissal) != 0,
        .is_excepted = st_path_is_excepted(step->s, path),
    });
}

bool st_grant_needs(const struct st_grant_step *step, const char *path)
{
    return dependence_on(step, path, st_grant_streak(step, path)) != ST_DEPENDS_NOT;
}

void st_dependency_each(struct st_grant_step *step, st_dependency_visit *visit, void *arg)
{
    if (step->named[0] != '\0' && dependence_on(step, step->named, 0) == ST_DEPENDS_BY_NAME)
        visit(arg, step->named, ST_DEPENDS_BY_NAME);
    if (step->namesake[0] != '\0' && dependence_on(step, step->namesake, 0) == ST_DEPENDS_BY_NAME)
        visit(arg, step->namesake, ST_DEPENDS_BY_NAME);
    if (step->input[0] != '\0' && dependence_on(step, step->input, 0) == ST_DEPENDS_BY_INPUT)
        visit(arg, step->input, ST_DEPENDS_BY_INPUT);

    char path[ST_PATH_SIZE];
    for (struct st_str rest = step->history.streaks; rest.n > 0;) {
        unsigned streak = take_streak(&rest, path);
        if (dependence_on(step, path, streak) == ST_DEPENDS_BY_STREAK)
            visit(arg, path, ST_DEPENDS_BY_STREAK);
    }
}

/* --- writing ---------------------------------------------------------------------------------- */

static unsigned next_streak(const struct st_grant_step *step, unsigned streak, bool has_changed)
{
    return st_streak_next(streak, !step->history.has_counted_grant, has_changed, step->held_ms);
}

bool st_next_grant_needs(const struct st_grant_step *step, const char *path)
{
    unsigned streak =
        step->series[0] != '\0' ? next_streak(step, st_grant_streak(step, path), true) : 0;
    return dependence_on(step, path, streak) != ST_DEPENDS_NOT;
}

static bool has_changed(const struct st_grant_step *step, const char *path)
{
    return st_text_lists(st_buf_str(&step->changed), '\0', st_str_of(path));
}

static void add_streak(struct st_buf *lines, unsigned streak, const char *path)
{
    if (streak > 0)
        st_buf_printf(lines, "%u %s\n", streak, path);
}

/* Returns whether the next grant depends on a file that has changed. Longer streaks come first, so they fit. */
static bool add_streaks(const struct st_grant_step *step, struct st_buf *lines)
{
    bool is_needed = false;
    char path[ST_PATH_SIZE];
    for (struct st_str rest = step->history.streaks; rest.n > 0;) {
        unsigned streak = take_streak(&rest, path);
        add_streak(lines, next_streak(step, streak, has_changed(step, path)), path);
    }
    for (struct st_str rest = st_buf_str(&step->changed); rest.n > 0;) {
        const char *changed = st_take_until(&rest, '\0').p;
        bool may_be_added = !step->is_withheld && lines->n < NOTE_SIZE_MAX;
        if (may_be_added && st_grant_streak(step, changed) == 0)
            add_streak(lines, next_streak(step, 0, true), changed);
        is_needed = is_needed || st_next_grant_needs(step, changed);
    }
    return is_needed;
}

/* The holder has run. So if the lock is named after a local file, the lock now belongs here. */
static void claim_home(struct st_grant_step *step, struct st_grant_history *next)
{
    uint64_t own = step->s->log.identity.replica;
    bool is_local = st_grant_is_lock(step) && st_file_stays_local(step->s, step->named);
    if (is_local && (next->home != own || st_grant_home(step) != own)) {
        next->home = own;
        next->home_token = step->token;
    } else if (!is_local && st_files_is_main_worktree(step->s) && st_grant_home(step) == own) {
        next->home = next->home_token = 0;
    }
}

void st_grant_history_write(struct st_grant_step *step, struct st_dot record, struct st_buf *out)
{
    if (step->series[0] == '\0')
        return;

    ST_AUTO(st_buf_release) struct st_buf streaks = st_buf_new();
    struct st_grant_history next = step->history;
    if (add_streaks(step, &streaks))
        next.record = record;
    claim_home(step, &next);

    st_buf_printf(out, "%" PRIu64 " %" PRIu64 " ", next.home, next.home_token);
    if (next.record.counter != 0)
        st_dot_add(out, next.record);
    if (next.has_counted_grant || step->held_ms <= ST_COUNTED_GRANT_MS)
        st_buf_printf(out, "\n%s", st_buf_text(&streaks));
    if (streaks.failed || out->failed ||
        st_str_equal(st_buf_str(out), st_buf_str(&step->history.note)))
        st_buf_reset(out);
}
