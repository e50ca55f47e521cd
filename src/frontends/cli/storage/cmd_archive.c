/* cmd_archive.c - `strata archive`: keeps the logs small. */
#include "api/internal/front_storage.h"
#include "frontends/cli/common/cli.h"
#include "frontends/cli/coordination/cli_ledger.h"
#include "frontends/mcp/auto_archive.h"

#include <inttypes.h>
#include <string.h>

#define DAY_MS (24ull * 3600 * 1000)

static const struct cli_option opt_older_than = {
    "--older-than", 0, "DURATION", "archive from this age on, like 12h or 52w (default 30d)", 0};
static const struct cli_option opt_drop = {
    "--drop", 0, NULL, "keep no archives of that age, and no results of once-only operations", 0};
static const struct cli_option opt_drop_versions = {
    "--drop-versions", 0, NULL, "keep no versions of files of that age, and no deleted files", 0};
static const struct cli_option opt_unused_force = {"--force", 0, NULL, "has no effect", 0};
static const struct cli_option opt_off = {"--off", 0, NULL, "end the rule", 0};

static const char *size_text(struct cli *c, uint64_t bytes)
{
    return bytes < 10000000 ? cli_format(c, "%" PRIu64 " kB", (bytes + 999) / 1000)
                            : cli_format(c, "%" PRIu64 " MB", bytes / 1000000);
}

static strata_archive_options options_of(const struct cli *c)
{
    return (strata_archive_options){
        sizeof(strata_archive_options), cli_ms(c, &opt_older_than, ST_ARCHIVE_AGE_MS_DEFAULT),
        cli_given(c, &opt_drop), cli_given(c, &opt_unused_force), cli_given(c, &opt_dry_run)};
}

static bool may_drop(const struct cli *c, const strata_archive_options *o)
{
    bool drops_versions = cli_given(c, &opt_drop_versions);
    if (!(o->drop || drops_versions) || o->dry_run || cli_given(c, &opt_yes))
        return true;
    if (!cli_is_person())
        return false;

    const char *what = o->drop ? "history that is" : "versions of files that are";
    if (o->drop && drops_versions)
        what = "history and the versions of files that are";
    (void)fprintf(stderr, "Delete the %s older than %s for good?", what,
                  say_span(o->older_than_ms).text);
    return cli_confirm();
}

/* Elsewhere, a plain number counts seconds. Here it may mean days, and the mistake would cost history. */
static int check_options(struct cli *c, const strata_archive_options *o)
{
    const char *age = cli_value(c, &opt_older_than);
    if (age != NULL && o->older_than_ms > 0 && age[strspn(age, "0123456789.")] == '\0')
        return cli_usage(c, "--older-than needs a unit: %sd for days, %sw for weeks", age, age);
    if (may_drop(c, o))
        return 0;

    const char *option = o->drop ? "--drop" : "--drop-versions";
    return cli_error(
        c, STRATA_DENIED,
        cli_format(c, "nothing was changed; without %s, archives keep the history", option),
        "%s deletes history for good, so an operator must confirm it (in a script: --yes)", option);
}

/* --- versions of files ------------------------------------------------------------------------ */

/* So many files with kept versions are named. --json has all. */
#define KEPT_FILES_NAMED 20

static void note_kept(void *arg, const char *path, uint64_t count, const char *reason)
{
    struct cli *c = arg;
    json_t *kept = json_pack("{s:o,s:I,s:s}", "file", cli_string(path), "versions",
                             (json_int_t)count, "needed_by", reason);
    out_need_memory(cli_append(c->list, kept) == 0);
}

static void put_versions(struct cli *c, const strata_archive_options *o,
                         const struct st_dropped_versions *dropped)
{
    if (dropped->versions == 0)
        cli_done(c, NULL, "no version of a file to drop");
    else
        cli_done(c, NULL, "%s %s of %s", o->dry_run ? "would drop" : "dropped",
                 say_count(dropped->versions, "version", "versions").text,
                 say_count(dropped->files, "file", "files").text);

    size_t count = json_array_size(c->list);
    for (size_t i = 0; i < count && i < KEPT_FILES_NAMED; i++) {
        const json_t *kept = json_array_get(c->list, i);
        uint64_t versions = (uint64_t)json_integer_value(json_object_get(kept, "versions"));
        cli_done(c, NULL, "  %s: kept %s for %s", out_json_get(kept, "file"),
                 say_count(versions, "old version", "old versions").text,
                 out_json_get(kept, "needed_by"));
    }
    if (count > KEPT_FILES_NAMED)
        cli_done(c, NULL, "  and %zu more; --json lists all", count - KEPT_FILES_NAMED);
    if (dropped->versions == 0 || o->dry_run)
        return;

    if (o->older_than_ms > 0)
        cli_note(c, "a log file that also has recent records keeps its dropped text, here and on "
                    "the remote; to remove that text now, archive those records too: "
                    "strata archive --older-than 0");
    cli_note(c, "only this replica has shrunk. To free the space on a remote too, follow "
                "docs/guides/archive.md");
}

/* --- one run ---------------------------------------------------------------------------------- */

static int run(struct cli *c, const strata_archive_options *o, struct st_dropped_versions *dropped,
               strata_archived *out)
{
    *dropped = (struct st_dropped_versions){.kept = note_kept, .arg = c};
    bool drops_versions = cli_given(c, &opt_drop_versions);
    int code = st_archive_run(c->s, o, drops_versions ? dropped : NULL, out);
    if (code == STRATA_OK && drops_versions && !c->json)
        put_versions(c, o, dropped);
    return code;
}

static int put_result(struct cli *c, const strata_archive_options *o, const strata_archived *r)
{
    struct say_words records = say_count(r->records, "record", "records");
    if (o->dry_run && o->drop)
        return cli_done(c, NULL,
                        "%s would go into the snapshot; the archives and the results of operations "
                        "that are older than %s would be deleted",
                        records.text, say_span(o->older_than_ms).text);
    if (r->records + r->ledger_entries + r->segments + r->archives == 0)
        return cli_done(c, NULL, "nothing new is older than %s", say_span(o->older_than_ms).text);
    if (o->dry_run)
        return cli_done(c, NULL, "%s would go into the snapshot", records.text);
    if (r->records > 0 && r->segments == 0)
        cli_note(c, "a later run removes the log files, once all their records are that old");
    return cli_done(c, NULL, "%s went into the snapshot%s; the state had %s, and has %s now",
                    records.text, o->drop ? ", and the history of that age is dropped" : "",
                    size_text(c, r->size_before), size_text(c, r->size_after));
}

static int cmd_archive(struct cli *c)
{
    strata_archive_options o = options_of(c);
    strata_archived r;
    int status = check_options(c, &o);
    if (status != 0)
        return status;
    struct st_dropped_versions dropped;
    int code = run(c, &o, &dropped, &r);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (!c->json && r.records == 0 && dropped.versions > 0)
        return 0;
    if (!c->json)
        return put_result(c, &o, &r);

    json_t *result = json_pack(
        "{s:b,s:I,s:I,s:I,s:I,s:I,s:I}", "dry_run", o.dry_run, "records", (json_int_t)r.records,
        "ledger_entries", (json_int_t)r.ledger_entries, "segments_removed", (json_int_t)r.segments,
        "archives_removed", (json_int_t)r.archives, "bytes_before", (json_int_t)r.size_before,
        "bytes_after", (json_int_t)r.size_after);
    if (cli_given(c, &opt_drop_versions))
        result = out_json_set(result, "versions",
                              json_pack("{s:I,s:I,s:O}", "dropped", (json_int_t)dropped.versions,
                                        "files", (json_int_t)dropped.files, "kept", c->list));
    return cli_json(c, result);
}

/* --- the rule --------------------------------------------------------------------------------- */

static json_t *rule_json(struct cli *c, const strata_archive_rule *rule)
{
    json_t *json = json_pack("{s:b,s:I,s:b}", "on", rule->on, "older_than_ms",
                             (json_int_t)rule->older_than_ms, "drop", rule->drop);
    return st_archive_rule_drops_versions(c->s) ? out_json_set(json, "drop_versions", json_true())
                                                : json;
}

static int put_rule(struct cli *c, const strata_archive_rule *rule)
{
    if (!rule->on)
        return cli_done(
            c, NULL,
            "automatic archiving is off; an operator can turn it on with `strata archive auto`");

    uint64_t days = st_archive_rule_pause_ms(c->s, rule) / DAY_MS;
    const char *when = days == 1 ? "once a day" : cli_format(c, "every %" PRIu64 " days", days);
    const char *versions =
        st_archive_rule_drops_versions(c->s) ? "; it drops the versions of files of that age" : "";
    int status = cli_done(
        c, NULL, "%s, this replica archives what is older than %s, and %s that history%s", when,
        say_span(rule->older_than_ms).text, rule->drop ? "drops" : "keeps", versions);

    uint64_t days_max = rule->older_than_ms / DAY_MS;
    bool drops = rule->drop || versions[0] != '\0';
    if (!drops || days_max <= 1)
        return status;
    return cli_done(
        c, NULL,
        "runs are a day apart for each megabyte of data, so a drop can be up to %" PRIu64
        " days late",
        days_max);
}

static int cmd_archive_auto(struct cli *c)
{
    strata_archive_options o = options_of(c);
    strata_archive_rule rule = {.on = !cli_given(c, &opt_off)};
    strata_archived r = {0};
    int code = STRATA_OK;
    if (rule.on && !cli_is_person())
        return cli_error(
            c, STRATA_DENIED,
            "nothing was changed; an operator is a human, not an agent or script: if you are that "
            "human, run it yourself at a terminal. `strata archive list` shows the current setting",
            "only an operator at a terminal can turn on automatic archiving");
    if (rule.on) {
        int status = check_options(c, &o);
        if (status != 0)
            return status;
        rule = (strata_archive_rule){true, o.drop, o.older_than_ms, 0};
        code = run(c, &o, &(struct st_dropped_versions){0}, &r);
    }
    if (code == STRATA_OK)
        code = st_archive_rule_set(c->s, &rule, cli_given(c, &opt_drop_versions));
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_json(c, rule_json(c, &rule));
    if (r.records > 0)
        (void)put_result(c, &o, &r);
    return put_rule(c, &rule);
}

/* --- the list --------------------------------------------------------------------------------- */

static int put_part(void *arg, const strata_archive_part *p)
{
    struct cli *c = arg;
    if (!cli_list_next(c))
        return 1;
    if (c->json)
        return cli_append(c->list,
                          json_pack("{s:o,s:I,s:I,s:I,s:o,s:o}", "path",
                                    p->path != NULL ? cli_string(p->path) : json_null(), "bytes",
                                    (json_int_t)p->size, "first", (json_int_t)p->first, "last",
                                    (json_int_t)p->last, "from", out_json_time(p->first_ms), "to",
                                    out_json_time(p->last_ms)));
    return cli_done(c, p->path, "%-10.10s to %.10s  %8s  %s",
                    p->first_ms > 0 ? say_stamp(p->first_ms).text : "the start",
                    say_stamp(p->last_ms).text, p->path != NULL ? size_text(c, p->size) : "gap",
                    p->path != NULL ? p->path : "dropped, moved away, or received as a snapshot");
}

static int cmd_archive_list(struct cli *c)
{
    strata_archive_rule rule;
    char said[SAY_CUT_MAX];
    int code = strata_archive_rule_get(c->s, &rule);
    if (code == STRATA_OK)
        code = strata_archive_each(c->s, put_part, c);
    if (code != STRATA_OK)
        return cli_fail(c, code);
    if (c->json)
        return cli_pack(c, "{s:O,s:o}", "parts", c->list, "rule", rule_json(c, &rule));
    if (c->listed == 0)
        (void)cli_done(c, NULL, "nothing is archived");
    (void)put_rule(c, &rule);
    if (rule.on && st_file_head(st_path_in(strata_state_dir(c->s), AUTO_ARCHIVE_OUTPUT).text, said,
                                sizeof said) > 0)
        (void)cli_done(c, NULL, "its last run said: %.*s", (int)strcspn(said, "\n"), said);
    return 0;
}

/* clang-format off */
const struct cli_command cli_archive_commands[] = {
    {"archive", "", 0, 0, {&opt_older_than, &opt_drop, &opt_drop_versions, &opt_yes,
      &opt_unused_force, &opt_dry_run},
     "replace old records by a snapshot, to keep the logs small",
     "The snapshot has all that is shown or pending, so the state stays the same. Agents can go "
     "on working, and a replica that was away still merges.\n\n"
     "The records are compressed into the folder `archive` of the state directory. `history`, "
     "`log` and --as-of read them there. You may move those files away, and put them back later.\n\n"
     "Files keep all their versions, even with --drop, until you give --drop-versions. That option "
     "keeps the present text with its `blame`, and what a pending item needs. It applies to this "
     "replica.",
     {{"strata archive", "what is older than 30 days"},
      {"strata archive --older-than 7d --dry-run", "only count the records"},
      {"strata archive --older-than 52w --drop", "give up the history before last year"},
      {"strata archive --older-than 7d --drop-versions", "keep one week of each file's versions"}},
     cmd_archive, CLI_OPENS},
    {"archive auto", "", 0, 0, {&opt_older_than, &opt_drop, &opt_drop_versions, &opt_yes,
      &opt_unused_force, &opt_off},
     "archive now, and from then on at most once a day",
     "Only an operator can set this, and it applies to this replica; `strata share` sets the default. "
     "When a run is due, the next command, MCP tool or round of the sync service starts it in the "
     "background. Runs are a day apart for each megabyte of the snapshot and the logs, up to the rule's "
     "age. A drop can be that much late. With --drop and the ledger on a remote, `strata init --ephemeral` follows it too.",
     {{"strata archive auto --older-than 14d", "keep two weeks in the logs"},
      {"strata archive auto --off", "end it"}},
     cmd_archive_auto, CLI_OPENS},
    {"archive list", "", 0, 0, {NULL},
     "list the archives, the gaps between them, and the automatic rule", NULL,
     {{"strata archive list", "what the history still has"},
      {"strata archive list --quiet", "only the paths, to move the files elsewhere"}},
     cmd_archive_list, CLI_OPENS | CLI_READS},
    {0},
};
/* clang-format on */
