/* cmd_export.c - `strata export`: the output file, and notes on what the format left out. */
#include "actions/import_export/export.h"
#include "base/os/file_replace.h"
#include "frontends/cli/common/cli.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>

static const struct cli_option opt_format_out = {
    "--format", 0, "jsonl|csv|memory|dot|beads",
    "format of the output; default: from the extension of --output, then jsonl", 0};
static const struct cli_option opt_entity = {"--entity", 0, "ENTITY",
                                             "only this entity, without counters", 0};
static const struct cli_option opt_output = {
    "--output", 'o', "FILE", "write to FILE; it is replaced only when the export is complete", 0};
static const struct cli_option opt_raw = {
    "--raw", 0, NULL, "CSV: put no ' before the cells that a spreadsheet would run as formulas", 0};

static const struct cli_option opt_everything = {
    "--all", 0, NULL, "all data as JSON Lines: also tasks, messages, files, operations and history",
    0};

static int not_written(struct cli *c, const struct st_draft *o)
{
    return cli_error(c, errno == ENOSPC ? STRATA_NO_SPACE : STRATA_IO, NULL, "%s: %s",
                     o->path != NULL ? o->path : "standard output", strerror(errno));
}

static enum import_format export_format(const struct cli *c)
{
    const char *name = cli_value(c, &opt_format_out);
    const char *output = cli_value(c, &opt_output);
    if (name != NULL)
        return import_format_of(name);
    if (output != NULL && out_ends_with(output, ".csv"))
        return IMPORT_CSV;
    bool dot = output != NULL && (out_ends_with(output, ".dot") || out_ends_with(output, ".gv"));
    return dot ? IMPORT_DOT : IMPORT_JSONL;
}

static void export_notes(struct cli *c, const char *name, const struct export_counts *counts)
{
    if (counts->pending > 0)
        cli_note(c,
                 "attributes with conflicting values: %" PRIu64
                 "; only their shown values were written (`strata pending` lists the others)",
                 counts->pending);
    if (counts->left_out > 0)
        cli_note(c, "counters left out, for which %s has no place: %" PRIu64, name,
                 counts->left_out);
    if (counts->tasks_left_out > 0)
        cli_note(c,
                 "left out, because they are not facts: tasks and messages: %" PRIu64
                 "; `strata export --format beads` writes the tasks, and --all everything",
                 counts->tasks_left_out);
    if (counts->files_left_out > 0)
        cli_note(c, "left out, because they are not facts: tracked files: %" PRIu64,
                 counts->files_left_out);
    if (counts->guarded > 0)
        cli_note(c,
                 "cells that got a ' in front, so that no spreadsheet runs them as formulas: "
                 "%" PRIu64 "; `strata import` takes it off, and --raw leaves it out",
                 counts->guarded);
    if (counts->reshaped > 0)
        cli_note(c,
                 "values written as observations \"attribute: value\", for which %s has no "
                 "other place: %" PRIu64,
                 name, counts->reshaped);
}

/* Only the coordinator and a shared ledger know all operations. */
static void note_old_ledger(struct cli *c)
{
    strata_coordinator ledger;
    if (strata_coordinator_get(c->s, &ledger) == STRATA_OK && !ledger.here &&
        !strata_ledger_is_shared(c->s))
        cli_note(c,
                 "this replica knows the ledger only up to entry %" PRIu64
                 "; export on the coordinator to get all operations",
                 ledger.position);
}

static int write_lines(struct cli *c, enum import_format format, const strata_fact_query *query,
                       FILE *out, struct export_counts *counts)
{
    if (cli_given(c, &opt_everything))
        return export_all(c->s, out, counts);
    if (format == IMPORT_BEADS)
        return export_beads(c->s, out, counts);
    return export_write(c->s, format, cli_given(c, &opt_raw), query, out, counts);
}

static int export_run(struct cli *c, enum import_format format, const strata_fact_query *query,
                      struct st_draft *o)
{
    const char *entity = query->entity;
    const char *name = import_format_name(format);
    struct export_counts counts = {0};
    errno = 0;
    int code = write_lines(c, format, query, o->out, &counts);
    int status = 0;
    if (ferror(o->out))
        status = not_written(c, o);
    else if (code != STRATA_OK)
        status = cli_fail(c, code);
    else if (entity != NULL && counts.lines == 0)
        status = cli_error(c, STRATA_NOT_FOUND, NULL, "there are no facts about %s", entity);
    if (o->path != NULL && status != 0)
        st_draft_discard(o);
    else if (o->path != NULL && (!st_draft_close(o, true) || !st_draft_commit(o)))
        status = not_written(c, o);
    if (status != 0)
        return status;
    export_notes(c, name, &counts);
    if (cli_given(c, &opt_everything))
        note_old_ledger(c);
    bool has_stored_names = format == IMPORT_JSONL || format == IMPORT_CSV;
    if (has_stored_names && entity != NULL && strata_entity_kind(entity) != STRATA_ENTITY_FACT)
        cli_note(c, "%s is not a fact, so `strata import` does not read this file", entity);

    /* Scripts rely on it: beads has its summary also after `--output -`. */
    const char *file = format == IMPORT_BEADS ? cli_value(c, &opt_output) : o->path;
    if (file == NULL || !c->json)
        return 0;
    return cli_pack(
        c, "{s:s, s:s, s:I, s:I, s:I, s:I, s:I, s:I}", "file", file, "format", name, "lines",
        (json_int_t)counts.lines, "pending", (json_int_t)counts.pending, "left_out",
        (json_int_t)counts.left_out, "reshaped", (json_int_t)counts.reshaped, "tasks_left_out",
        (json_int_t)counts.tasks_left_out, "files_left_out", (json_int_t)counts.files_left_out);
}

static int cmd_export(struct cli *c)
{
    enum import_format format = export_format(c);
    bool import_only = format >= IMPORT_QUEUE && format != IMPORT_DOT;
    if (format == IMPORT_UNKNOWN || import_only)
        return cli_usage(c, "--format is jsonl, csv, memory, dot or beads, not %s",
                         cli_value(c, &opt_format_out));
    bool selects = cli_given(c, &opt_entity) || cli_given(c, &opt_as_of);
    if (cli_given(c, &opt_everything) && (selects || format != IMPORT_JSONL))
        return cli_usage(c, "--all writes JSON Lines, and does not go with --entity or --as-of");

    strata_fact_query query = {.size = sizeof query, .entity = cli_value(c, &opt_entity)};
    cli_name_check(c, "entity", query.entity);
    query.as_of_ms = cli_time(c, &opt_as_of, true);
    if (cli_open(c) != 0)
        return c->status;
    struct st_draft o = {.out = stdout};
    const char *path = cli_value(c, &opt_output);
    if (path != NULL && strcmp(path, "-") != 0 && !st_draft_open(&o, path, true))
        return cli_error(c, STRATA_IO, NULL, "%s: %s", path, strerror(errno));
    return export_run(c, format, &query, &o);
}

/* clang-format off */
const struct cli_command cli_export_commands[] = {
    {"export", "", 0, 0, {&opt_everything, &opt_as_of, &opt_format_out, &opt_entity, &opt_output, &opt_raw},
     "print facts, tasks or all data in a format for other programs", NULL,
     {{"strata export > facts.jsonl", "all facts, one JSON object per line"},
      {"strata export --all > workspace.jsonl", "all data, with its history"},
      {"strata export --format beads > issues.jsonl", "all tasks"},
      {"strata export --format dot | dot -Tsvg > facts.svg", "a picture of the links"}},
     cmd_export, CLI_READS},
    {0},
};
/* clang-format on */
