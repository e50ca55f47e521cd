/*
 * archiving.c - archiving, the list of archives, and the automatic rule.
 *
 * <state>/archive-rule has three numbers: the age, 1 if it drops, and when it last became due. The default
 * rule has the line "default" after them, and one that drops versions the line "versions".
 * If an operator has turned archiving off, the file says "off".
 * <state>/archive-rule.waited has the time, to a day, at which a command last found the rule in its pause.
 */
#include "engine/store/archive/archive.h"

#include "api/files/dropping/dropping.h"
#include "api/handle/ephemeral_writing.h"
#include "api/handle/handle.h"
#include "api/internal/front_storage.h"
#include "api/internal/remote_ledger.h"
#include "api/recurring/recurring.h"
#include "api/replicas/replicas.h"
#include "api/storage/archiving_by_jobs.h"
#include "api/storage/ledger_shrink.h"
#include "api/storage/redact.h"
#include "base/os/file_replace.h"
#include "engine/store/archive/archive_files.h"

#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

#define RULE_FILE     "archive-rule"
#define WAITED_FILE   "archive-rule.waited"
#define RULE_SIZE     80
#define DEFAULT_MARK  "default\n"
#define VERSIONS_MARK "versions\n"
#define DAY_MS        (24ull * 3600 * 1000)
/* A run writes the whole snapshot again, and the next sync pushes it with the rest of the log. So the rule
 * waits a day for each so many bytes of both. Then the work of a year stays a small multiple of their size. */
#define SIZE_PER_DAY 1000000

static uint64_t now_ms(const strata *s)
{
    return s->log.env->wall_ms(s->log.env->ctx);
}

static uint64_t state_size(const strata *s)
{
    return st_tree_measure(s->log.dir, 3).size;
}

int strata_archive(strata *s, const strata_archive_options *o, strata_archived *out)
{
    ST_ENTER(s);
    return st_archive_run(s, o, NULL, out);
}

int st_archive_run(strata *s, const strata_archive_options *o, struct st_dropped_versions *versions,
                   strata_archived *out)
{
    ST_ENTER(s);
    if (st_lib_need_lasting(s, "archive") != STRATA_OK)
        return STRATA_DENIED;
    return st_lib_archive(s, o, versions, out);
}

static int archive_records(strata *s, struct st_archive_plan plan,
                           struct st_dropped_versions *versions, struct st_archived *out)
{
    if (versions == NULL)
        return st_lib_log_code(s, st_archive(&s->log, &plan, out));

    ST_AUTO(st_dropping_release)
    struct st_dropping dropping = {s, plan.until_ms, .report = versions};
    plan.choose = st_dropping_choose;
    plan.arg = &dropping;
    plan.drops = &dropping.drops;
    int code = plan.dry_run ? STRATA_OK : st_dropping_prepare(&dropping);

    /* A merge that cannot be sent now keeps its base, and the report says so. */
    if (code == STRATA_OK && dropping.has_recorded)
        (void)st_remote_ledger_send(s);

    /* An ephemeral clone has only records that the remote has accepted. */
    ST_AUTO(st_own_links_release) struct st_own_links links = {0};
    if (code == STRATA_OK && !st_log_is_ephemeral(&s->log))
        code = st_own_sent_read(s, &links);
    char reason[sizeof links.remote + 64];
    snprintf(reason, sizeof reason, "a change that is not synced with %s yet", links.remote);
    dropping.sent = links.count > 0 ? &links.sent : NULL;
    dropping.unsent_reason = reason;

    /* The ledger's ref carries records too, so the next sync has to replace it. */
    if (code == STRATA_OK && !plan.dry_run && st_lib_carries_records(s))
        code = st_lib_republish_later(s);
    return code == STRATA_OK ? st_lib_log_code(s, st_archive(&s->log, &plan, out)) : code;
}

int st_lib_archive(strata *s, const strata_archive_options *o, struct st_dropped_versions *versions,
                   strata_archived *out)
{
    struct st_archived done = {0};
    if (!ST_HAS(o, dry_run))
        return st_lib_fail(s, ST_INVALID, "the size of strata_archive_options is not set");
    struct st_archive_plan plan = {.drop = o->drop, .dry_run = o->dry_run};
    if (o->older_than_ms == 0) /* also the records of a clock that is a little ahead */
        plan.until_ms = UINT64_MAX;
    else if (o->older_than_ms < now_ms(s))
        plan.until_ms = now_ms(s) - o->older_than_ms;
    int code = STRATA_OK;
    if (!o->dry_run && !s->log.read_only)
        code = st_recurring_archive(s, plan.until_ms);
    if (code != STRATA_OK)
        return code;
    uint64_t before = state_size(s);
    struct st_shrunk ledger = {0};
    if (!o->dry_run)
        st_lib_redact_due(s);
    code = archive_records(s, plan, versions, &done);
    if (code != STRATA_OK)
        return code;
    if (done.postponed)
        st_lib_notice(
            s, "another process still reads the old files; the next `strata archive` removes them");
    if (o->drop && plan.until_ms > 0)
        code = st_lib_ledger_shrink(s, now_ms(s) - o->older_than_ms + 1, o->dry_run, &ledger);
    *out = (strata_archived){done.records,  ledger.entries, done.segments,
                             done.archives, before,         state_size(s)};
    return code;
}

static strata_archive_part part_of(struct st_event_range r, const char *path)
{
    uint64_t size = path != NULL ? st_file_stamp_follow(path).size : 0;
    return (strata_archive_part){path, size, r.first, r.last, r.first_ms, r.last_ms};
}

int strata_archive_each(strata *s, int (*visit)(void *arg, const strata_archive_part *part),
                        void *arg)
{
    ST_ENTER(s);
    ST_AUTO(st_archives_release) struct st_archives all = {0};
    struct st_index_totals totals;
    int result = st_lib_totals(s, &totals);
    if (result == STRATA_OK && st_archives_list(&s->log, totals.base.events, &all) != ST_OK)
        return st_lib_fault(s, &s->log.fault);
    for (size_t i = 0; result == 0 && i <= all.count; i++) {
        struct st_event_range gap;
        if (st_archives_gap(&all, i, totals.base, &gap)) {
            strata_archive_part part = part_of(gap, NULL);
            result = visit(arg, &part);
        }
        if (result == 0 && i < all.count) {
            struct st_pathname path = st_archive_path(&s->log, all.list[i]);
            strata_archive_part part = part_of(all.list[i], path.text);
            result = visit(arg, &part);
        }
    }
    return result < 0 ? result : STRATA_OK;
}

/* --- the rule --------------------------------------------------------------------------------- */

static bool take_field(struct st_str *s, uint64_t max, uint64_t *out, const char *end)
{
    return st_take_decimal(s, max, out) && st_take_text(s, end);
}

int strata_archive_rule_get(strata *s, strata_archive_rule *out)
{
    ST_ENTER(s);
    char text[RULE_SIZE] = "";
    uint64_t drop = 0;
    *out = (strata_archive_rule){0};
    if (st_log_is_ephemeral(&s->log))
        return st_jobs_archive_rule_get(s, out);

    /* A rule allows snapshots, so other workspaces need not look for one. */
    if (s->log.identity.allows_snapshots)
        (void)st_file_head(st_path_in(s->log.dir, RULE_FILE).text, text, sizeof text);
    struct st_str rest = st_str_of(text);
    out->on = take_field(&rest, STRATA_NUMBER_MAX, &out->older_than_ms, " ") &&
              take_field(&rest, 1, &drop, " ") &&
              take_field(&rest, STRATA_NUMBER_MAX, &out->last_ms, "\n");
    out->drop = drop == 1;
    return STRATA_OK;
}

static bool has_rule_file(const strata *s)
{
    return st_exists(st_path_in(s->log.dir, RULE_FILE).text);
}

/* The rule's second line; "": it has none. */
static const char *mark_of_rule(const strata *s)
{
    char text[RULE_SIZE] = "";
    (void)st_file_head(st_path_in(s->log.dir, RULE_FILE).text, text, sizeof text);
    if (strstr(text, "\n" VERSIONS_MARK) != NULL)
        return VERSIONS_MARK;
    return strstr(text, "\n" DEFAULT_MARK) != NULL ? DEFAULT_MARK : "";
}

bool st_archive_rule_drops_versions(strata *s)
{
    if (st_log_is_ephemeral(&s->log))
        return st_jobs_drop_versions(s);
    return strcmp(mark_of_rule(s), VERSIONS_MARK) == 0;
}

/* The append lock is held. */
static enum st_code rule_store(strata *s, const strata_archive_rule *rule, const char *mark)
{
    char text[RULE_SIZE] = "off\n";
    if (rule->on)
        snprintf(text, sizeof text, "%" PRIu64 " %d %" PRIu64 "\n%s", rule->older_than_ms,
                 rule->drop, now_ms(s), mark);
    return st_log_replace(&s->log, RULE_FILE, text, strlen(text));
}

int strata_archive_rule_set(strata *s, const strata_archive_rule *rule)
{
    ST_ENTER(s);
    return st_archive_rule_set(s, rule, false);
}

int st_archive_rule_set(strata *s, const strata_archive_rule *rule, bool drops_versions)
{
    ST_ENTER(s);
    if (st_lib_need_lasting(s, "archive") != STRATA_OK)
        return STRATA_DENIED;

    enum st_code code = rule->on ? st_log_allow_snapshots(&s->log) : ST_OK;
    if (code == ST_OK && (code = st_log_lock(&s->log)) == ST_OK)
        code = rule_store(s, rule, drops_versions ? VERSIONS_MARK : "");
    st_log_unlock(&s->log);
    return code == ST_OK ? st_jobs_archive_rule_set(s, rule, drops_versions)
                         : st_lib_log_code(s, code);
}

bool st_archive_default_is_wanted(strata *s)
{
    return !st_log_is_ephemeral(&s->log) && !has_rule_file(s);
}

/* Unlike strata_archive_rule_set(), this leaves alone the rule that an operator has set for ephemeral clones. */
int st_archive_default_add(strata *s)
{
    const strata_archive_rule rule = {.on = true, .older_than_ms = ST_ARCHIVE_AGE_MS_DEFAULT};
    enum st_code code = st_log_allow_snapshots(&s->log);
    if (code == ST_OK)
        code = st_log_lock(&s->log);
    if (code == ST_OK && !has_rule_file(s))
        code = rule_store(s, &rule, DEFAULT_MARK);
    st_log_unlock(&s->log);
    return st_lib_log_code(s, code);
}

int st_archive_default_remove(strata *s)
{
    struct st_log *log = &s->log;
    struct st_pathname path = st_path_in(log->dir, RULE_FILE);
    if (strcmp(mark_of_rule(s), DEFAULT_MARK) != 0)
        return STRATA_OK;

    /* With the lock, a run that is just becoming due cannot write the rule again. */
    enum st_code code = st_log_take(log, ST_LOCK_APPEND, log->wait_ms);
    int result = code == ST_OK ? log->env->unlink(log->env->ctx, path.text) : 0;
    st_log_unlock(log);
    if (result < 0)
        code = st_fail_system(&log->fault, result, "cannot remove %s", path.text);
    return st_lib_log_code(s, code);
}

uint64_t st_archive_rule_pause_ms(strata *s, const strata_archive_rule *rule)
{
    uint64_t size = st_tree_measure(st_path_in(s->log.dir, ST_SNAPSHOT_DIR).text, 0).size +
                    st_tree_measure(st_path_in(s->log.dir, "log").text, 1).size;
    uint64_t days = MIN(size / SIZE_PER_DAY, rule->older_than_ms / DAY_MS);
    return MAX(days, 1) * DAY_MS;
}

/* The last time at which the rule has run or waited. */
static uint64_t last_seen_ms(const strata *s, const strata_archive_rule *rule)
{
    char text[RULE_SIZE] = "";
    uint64_t waited_ms;
    (void)st_file_head(st_path_in(s->log.dir, WAITED_FILE).text, text, sizeof text);
    struct st_str rest = st_str_of(text);
    bool has_waited = take_field(&rest, now_ms(s), &waited_ms, "\n");
    return has_waited ? MAX(waited_ms, rule->last_ms) : rule->last_ms;
}

static bool is_due(strata *s, strata_archive_rule *rule)
{
    if (st_log_is_ephemeral(&s->log)) /* a job archives only when it joins */
        return false;

    (void)strata_archive_rule_get(s, rule);
    if (!rule->on)
        return false;

    uint64_t now = now_ms(s);
    bool clock_went_back = now + DAY_MS < rule->last_ms;
    if (now < rule->last_ms + DAY_MS)
        return clock_went_back;

    bool waits = now < rule->last_ms + st_archive_rule_pause_ms(s, rule);
    if (waits && now >= last_seen_ms(s, rule) + DAY_MS)
        (void)st_file_print(st_path_in(s->log.dir, WAITED_FILE).text, ST_FILE_OVERWRITE,
                            "%" PRIu64 "\n", now);
    return !waits;
}

bool strata_archive_due(strata *s, strata_archive_options *out)
{
    ST_ENTER_OR(s, false);
    strata_archive_rule rule = {0};
    if (!is_due(s, &rule) || st_log_take(&s->log, ST_LOCK_APPEND, 0) != ST_OK)
        return false;
    bool due = is_due(s, &rule) && rule_store(s, &rule, mark_of_rule(s)) == ST_OK;
    st_log_unlock(&s->log);

    /* The age counts from a time that an earlier command has seen. So one command with a wrong clock cannot
     * drop a whole pause early. */
    bool drops = rule.drop || st_archive_rule_drops_versions(s);
    uint64_t trusted_ms = drops ? DAY_MS : st_archive_rule_pause_ms(s, &rule);
    uint64_t latest_ms = last_seen_ms(s, &rule) + trusted_ms + DAY_MS;
    uint64_t now = now_ms(s);
    *out = (strata_archive_options){.size = sizeof *out, .drop = rule.drop, .force = true};
    out->older_than_ms = rule.older_than_ms + (now > latest_ms ? now - latest_ms : 0);
    return due;
}
