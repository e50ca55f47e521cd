/* archiving_by_jobs.c - see archiving_by_jobs.h. */
#include "api/storage/archiving_by_jobs.h"

#include "api/coordination/ledger_access.h"
#include "api/facts/facts.h"
#include "api/internal/front_storage.h"
#include "engine/core/ephemeral.h"
#include "engine/strong/ledger/etcd_cluster.h"

#include <inttypes.h>
#include <stdio.h>
#include <sys/param.h>

#define AGE_ATTRIBUTE "older_than_ms"
/* It is 1 if jobs also drop the versions of files. */
#define VERSIONS_ATTRIBUTE "drops_versions"
/* When a job last began to archive, in milliseconds. With this ending, two values are no conflict. */
#define BEGAN_ATTRIBUTE "began_at"

/* A join reads so many batches in less time than its calls of Git take. */
#define BATCHES_MIN 100

struct shared_number {
    size_t count; /* of its values; 0: it is not set */
    uint64_t value;
};

static int read_number(strata *s, const char *attribute, struct shared_number *out)
{
    struct st_attribute a;
    *out = (struct shared_number){0};
    int code = st_lib_begin(s);
    if (code != STRATA_OK)
        return code;

    enum st_code got = st_fact_read(s, ST_ARCHIVE_ENTITY, attribute, &a);
    if (got == ST_OK && a.present && !a.pending && a.shown < a.count) {
        struct st_str text = a.items[a.shown].value;
        out->count = st_take_decimal(&text, STRATA_NUMBER_MAX, &out->value) ? a.count : 0;
    }
    return st_lib_end_with(s, got);
}

static int write_number(strata *s, enum st_op_kind kind, const char *attribute, uint64_t value)
{
    char text[24];
    (void)snprintf(text, sizeof text, "%" PRIu64, value);
    struct st_op op = {.kind = kind,
                       .entity = ST_STR(ST_ARCHIVE_ENTITY),
                       .attribute = st_str_of(attribute),
                       .value = st_str_of(kind == ST_OP_SET ? text : NULL)};
    struct st_record r = st_lib_record(s, &op, 1);
    return st_lib_append(s, &r, NULL, NULL, ST_APPEND_UNGUARDED);
}

bool st_jobs_drop_versions(strata *s)
{
    struct shared_number drops;
    return read_number(s, VERSIONS_ATTRIBUTE, &drops) == STRATA_OK && drops.value == 1;
}

int st_jobs_archive_rule_set(strata *s, const strata_archive_rule *rule, bool drops_versions)
{
    struct shared_number age;
    if (!st_lib_carries_records(s))
        return STRATA_OK;

    int code = read_number(s, AGE_ATTRIBUTE, &age);
    bool drops = rule->on && rule->drop;
    if (code != STRATA_OK || (!drops && age.count == 0))
        return code;

    code = write_number(s, drops ? ST_OP_SET : ST_OP_UNSET, AGE_ATTRIBUTE, rule->older_than_ms);
    if (code == STRATA_OK && (drops && drops_versions) != st_jobs_drop_versions(s))
        code = write_number(s, ST_OP_SET, VERSIONS_ATTRIBUTE, drops && drops_versions);
    if (code == STRATA_OK && st_remote_ledger_send(s) != STRATA_OK)
        st_lib_notice(s, "ephemeral clones learn of this rule with the next `strata sync`");
    return code;
}

int st_jobs_archive_rule_get(strata *s, strata_archive_rule *out)
{
    struct shared_number age, began = {0};
    int code = read_number(s, AGE_ATTRIBUTE, &age);
    if (code == STRATA_OK)
        code = read_number(s, BEGAN_ATTRIBUTE, &began);
    *out = (strata_archive_rule){.on = age.count > 0,
                                 .drop = age.count > 0,
                                 .older_than_ms = age.value,
                                 .last_ms = began.value};
    return code;
}

/* Jobs often start together. The one whose write is ordered first sees no other value beside its own. */
static int elect(strata *s, struct st_git_history history, uint64_t now_ms, bool *is_elected)
{
    struct shared_number began;
    *is_elected = false;
    int code = read_number(s, BEGAN_ATTRIBUTE, &began);
    bool is_under_way = began.value > history.began_ms && began.value <= now_ms &&
                        now_ms < began.value + ST_EPHEMERAL_MARGIN_MS;
    if (code != STRATA_OK || is_under_way)
        return code;

    code = write_number(s, ST_OP_SET, BEGAN_ATTRIBUTE, now_ms);
    if (code == STRATA_OK)
        code = read_number(s, BEGAN_ATTRIBUTE, &began);
    *is_elected = code == STRATA_OK && began.count == 1;
    return code;
}

int st_jobs_archive_if_due(strata *s)
{
    struct st_git_history history = st_git_ledger_history(s->ledger);
    struct shared_number age;
    if (history.batch_count < BATCHES_MIN)
        return STRATA_OK;

    uint64_t now_ms = s->log.env->wall_ms(s->log.env->ctx);
    int code = read_number(s, AGE_ATTRIBUTE, &age);
    if (code != STRATA_OK || age.count == 0)
        return code;

    const strata_archive_rule rule = {.older_than_ms = age.value};
    uint64_t pause_ms = MIN(age.value, st_archive_rule_pause_ms(s, &rule));
    bool is_elected = false;
    bool must_pause = now_ms >= history.began_ms && now_ms - history.began_ms < pause_ms;
    if (!must_pause)
        code = elect(s, history, now_ms, &is_elected);
    if (!is_elected)
        return code;

    strata_archived ignored;
    strata_archive_options options = {
        .size = sizeof options, .older_than_ms = age.value, .drop = true, .force = true};
    struct st_dropped_versions versions = {0};
    code = st_lib_archive(s, &options, st_jobs_drop_versions(s) ? &versions : NULL, &ignored);

    /* Without old entries, that has left the ref alone, and the next job would try again. */
    if (code == STRATA_OK && st_git_ledger_history(s->ledger).batch_count >= BATCHES_MIN)
        code = st_lib_ledger_code(s, st_ledger_republish(s->ledger));
    return code;
}
