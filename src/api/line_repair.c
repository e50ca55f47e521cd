/* line_repair.c - checks and repairs the changed lines of both logs, and says what it found. */
#include "api/line_sources.h"
#include "api/storage/redact.h"
#include "api/workspace.h"
#include "engine/store/archive/archive.h"
#include "engine/strong/ledger/ledger.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define WAYS_TO_RESTORE                                                                            \
    "`strata doctor --fix --replaced OLD --with NEW` undoes a search and replace, and `strata "    \
    "doctor --fix --from DIR` takes the lines from a backup or another replica"
#define LAST_RESORT "If neither helps, an operator should read `strata help doctor`"

struct line_check {
    struct st_line_sources sources; /* first: the sources get the same argument as report() */
    const strata_line_repair *how;
    bool silent, found, repaired;
    bool broken[2];                /* the main log, the ledger */
    char unreadable[ST_PATH_SIZE]; /* a changed file of the main log that stays so; "": none */
    int result;
};

static void tell(struct line_check *k, strata_finding finding)
{
    if (k->result == 0 && k->how->visit != NULL)
        k->result = k->how->visit(k->how->arg, &finding);
}

static void describe(const struct line_check *k, const struct st_changed_segment *s,
                     struct st_buf *text)
{
    size_t unrestored = s->changed + s->stand_ins;
    st_buf_printf(text, "another program changed the %s", k->sources.ledger ? "ledger" : "log");
    if (s->line != 0)
        st_buf_printf(text, ", first in line %" PRIu64, s->line);
    if (s->restored > 0)
        st_buf_printf(text, "; records that %s restored: %zu", s->repaired ? "were" : "can be",
                      s->restored);
    if (s->had_stand_ins && s->repaired)
        st_buf_add_text(text,
                        " (if other replicas received them as changed, repair those replicas too)");
    if (unrestored > 0)
        st_buf_printf(text, "; changed records without an original: %zu", unrestored);
    if (unrestored > 0 && s->repairable)
        st_buf_printf(text, " (%sthey count as they read now)",
                      s->damaged && !s->repaired ? "after a repair, " : "");
    if (s->lost > 0)
        st_buf_printf(text, "; lost records: %zu", s->lost);
    if ((unrestored + s->lost > 0 && !s->repaired) || !s->repairable)
        st_buf_add_text(text, ". " WAYS_TO_RESTORE);
    if (k->sources.ledger && !s->repairable)
        st_buf_add_text(text, ". " LAST_RESORT);
}

static void report(void *arg, const struct st_changed_segment *s)
{
    struct line_check *k = arg;
    ST_AUTO(st_buf_release) struct st_buf text = st_buf_new();
    struct st_fault ignored;
    char path[ST_PATH_SIZE];
    k->found = true;
    if (k->silent)
        return;
    k->broken[k->sources.ledger] |= s->damaged && !s->repaired;
    k->repaired |= s->repaired && !k->sources.ledger;
    describe(k, s, &text);
    (void)st_segment_path(&ignored, path, st_line_sources_log(&k->sources, k->sources.state).text,
                          s->writer, s->first);
    if (!k->sources.ledger && !s->repairable && s->lost > 1 && st_line_count(s->lines) > 1)
        strcpy(k->unreadable, path);
    tell(k, (strata_finding){s->damaged ? 2 : 1, st_buf_text(&text), path, s->repaired});
}

static enum st_code check_log(struct line_check *k, bool ledger, struct st_fault *fault)
{
    struct st_line_repair how = {.write = k->how->fix && !k->silent,
                                 .stand_ins = !ledger,
                                 .replacements = &k->sources.replacements,
                                 .sources = st_all_line_sources,
                                 .remains = st_line_remains,
                                 .report = report,
                                 .arg = k};
    k->sources.ledger = ledger;
    struct st_pathname dir = st_line_sources_log(&k->sources, k->sources.state);
    return st_lines_repair(st_env_posix(), st_alloc_libc(), dir.text, &how, fault);
}

static enum st_code check_both(struct line_check *k, bool silent, struct st_fault *fault)
{
    k->silent = silent;
    enum st_code code = check_log(k, false, fault);
    if (code == ST_OK && st_ledger_exists(st_env_posix(), k->sources.state))
        code = check_log(k, true, fault);
    return code;
}

/* Opening a log ends what a crash or a copy has left unfinished, which is no damage. */
static void settle_log(struct line_check *k, bool ledger)
{
    struct st_log log;
    k->sources.ledger = ledger;
    struct st_pathname dir = st_line_sources_log(&k->sources, k->sources.state);
    if (k->how->fix)
        st_identity_repair(st_env_posix(), st_alloc_libc(), dir.text, &k->sources.replacements);
    (void)st_log_open(&log, st_env_posix(), st_alloc_libc(), dir.text, false, "strata doctor");
    st_log_close(&log);
}

/* A damaged snapshot is a conflict for a repair, so that its caller does not cut the log. */
static enum st_code check_snapshot(struct line_check *k, struct st_fault *fault)
{
    struct st_snapshot_check found;
    bool fix = k->how->fix;
    enum st_code code = st_snapshots_check(st_env_posix(), k->sources.state, fix, &found, fault);
    if (code == ST_OK && found.lost_spare.text[0] != '\0')
        tell(k,
             (strata_finding){
                 1, "the snapshot's spare copy is missing; `strata doctor --fix` writes it again",
                 found.lost_spare.text, fix});
    if (code != ST_OK || found.damaged.text[0] == '\0')
        return code;
    tell(k, (strata_finding){2, "another program changed the snapshot", found.damaged.text,
                             found.repaired});
    if (found.repaired) {
        settle_log(k, false);
        return ST_OK;
    }
    st_fail(fault, fix ? ST_CONFLICT : ST_DAMAGED, "%s is damaged", found.damaged.text);
    return st_hint(fault,
                   fix ? "its compressed copy is lost too; put one of them back from a backup"
                       : "run `strata doctor --fix`");
}

/* Without a ledger, this copy decides nothing. A forced move then doubts every unknown key. */
static enum st_code give_up_ledger(struct line_check *k, struct st_fault *fault)
{
    const struct st_env *env = st_env_posix();
    const char *state = k->sources.state;
    struct st_pathname to = st_path_in(state, "quarantine/strong-%" PRIu64, env->wall_ms(env->ctx));
    int r = env->rename(env->ctx, st_path_in(state, "strong").text, to.text);
    if (r >= 0)
        r = env->sync_directory(env->ctx, state);
    if (r < 0)
        return st_fail_system(fault, r, "cannot move the ledger to %s", to.text);
    k->broken[true] = false;
    tell(k, (strata_finding){2, "the damaged ledger was moved to quarantine", to.text, true});
    return ST_OK;
}

/* The index holds the offsets and values from before the repair. */
static int rebuild_index(const char *dir, const strata_options *options, strata_error *error)
{
    strata *s = NULL;
    struct st_fault fault;
    int code = strata_open(dir, options, &s, error);
    if (code == STRATA_OK && s->index == NULL && st_index_open(&s->index, &s->log, &fault) != ST_OK)
        code = st_lib_error_of(error, &fault);
    if (code == STRATA_OK && !s->log.read_only && st_index_rebuild(s->index) != ST_OK)
        code = st_lib_error_of(error, st_index_fault(s->index));
    strata_close(s);
    return code;
}

/* If this fails, the doctor reports that the redaction is not finished. */
static void redact_again(const char *dir, const strata_options *options)
{
    strata *s = NULL;
    strata_error ignored;
    if (strata_open(dir, options, &s, &ignored) == STRATA_OK)
        st_lib_redact_due(s);
    strata_close(s);
}

static enum st_code find_sources(struct line_check *k, const char *dir,
                                 const strata_options *options, struct st_fault *fault)
{
    struct st_line_sources *from = &k->sources;
    const strata_line_repair *how = k->how;
    if (how->replaced != NULL &&
        !st_replacements_add(&from->replacements, st_str_of(how->replaced), st_str_of(how->with)))
        return st_fail(fault, ST_INVALID, "--replaced and --with take 1 to %d bytes each",
                       ST_REPLACEMENT_SIZE_MAX);
    if (!st_find_repository(dir != NULL ? dir : ".", from->repository))
        from->repository[0] = '\0';
    if (how->from != NULL && st_find_state(how->from, false, from->other, fault) != ST_OK)
        return fault->code;
    return st_lib_state_of(dir, ST_HAS(options, state_dir) ? options->state_dir : NULL, from->state,
                           fault);
}

int strata_repair_lines(const char *dir, const strata_options *options,
                        const strata_line_repair *how, strata_error *error)
{
    struct line_check k = {.how = how};
    struct st_fault fault = {0};
    enum st_code code = find_sources(&k, dir, options, &fault);
    if (code == ST_OK && !(ST_HAS(options, read_only) && options->read_only)) {
        settle_log(&k, false);
        settle_log(&k, true);
    }
    if (code == ST_OK)
        code = check_snapshot(&k, &fault);
    /* The first pass takes no lock. It learns from all segments what was replaced. */
    if (code == ST_OK)
        code = check_both(&k, true, &fault);
    if (code == ST_OK && k.found && how->fix) /* a source may have a redacted value */
        st_redact_forget_progress(k.sources.state);
    if (code == ST_OK && k.found)
        code = check_both(&k, false, &fault);
    st_catalog_release(&k.sources.published);
    if (code == ST_OK && k.broken[true] && how->fix && how->give_up_ledger)
        code = give_up_ledger(&k, &fault);
    if (code == ST_OK && how->fix && k.unreadable[0] != '\0') {
        st_fail(&fault, ST_CONFLICT, "another program made the lines of %s unreadable",
                k.unreadable);
        code = st_hint(&fault, WAYS_TO_RESTORE ". " LAST_RESORT);
    }
    if (code != ST_OK)
        return st_lib_error_of(error, &fault);
    int result = k.repaired && !k.broken[false] ? rebuild_index(dir, options, error) : STRATA_OK;
    if (result != STRATA_OK || k.result < 0)
        return result != STRATA_OK ? result : k.result;
    if (k.found && how->fix && !k.broken[false])
        redact_again(dir, options);
    if (!k.broken[false] && !k.broken[true])
        return STRATA_OK;
    st_fail(&fault, ST_DAMAGED, "another program changed lines of the logs");
    return st_lib_error_of(error, &fault);
}
