/* import_tasks.c - see import_tasks.h. */
#include "frontends/cli/import_tasks.h"

#include "actions/output/job_instructions.h"
#include "actions/output/plan_files.h"
#include "actions/output/remarks.h"
#include "engine/causal/stage.h"
#include "engine/causal/task.h"
#include "engine/core/own_entities.h"
#include "engine/core/stored_phrases.h"
#include "engine/markdown/task_words.h"
#include "frontends/cli/common/import_place.h"
#include "frontends/cli/import_table.h"
#include "runner/planner/plan_edits.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

const struct cli_option opt_import_plan = {
    "--plan", 0, "NAME", "the plan that the tasks belong to; default: the path of FILE", 0};
const struct cli_option opt_import_in_order = {"--in-order", 0, NULL,
                                               "each task waits for the one before it", 0};

struct task_transfer {
    struct cli *c;
    const struct cli_task_import *request;
    const char *file;
    struct import *im;
    char tree[STRATA_PATH_SIZE];
    struct import_changes *changes;
};

/* --- the name of the plan --------------------------------------------------------------------- */

/* A path within the worktree is relative, so that it is the same in every clone. */
static const char *plan_path(struct task_transfer *t)
{
    const char *file = t->request->path;
    char path[ST_PATH_SIZE];
    bool is_file = st_is_file(file);

    bool piped = strcmp(file, "-") == 0 || (!is_file && !st_is_directory(file));
    if (piped || !st_real_path(file, path))
        return "";

    /* All files of a backlog are one plan. */
    if (t->im->format == IMPORT_BACKLOG && is_file)
        (void)st_path_cut_name(path);
    if (t->im->format == IMPORT_BACKLOG &&
        (out_ends_with(path, "/tasks") || out_ends_with(path, "/completed") ||
         out_ends_with(path, "/drafts")))
        (void)st_path_cut_name(path);

    struct st_str inside = st_str_of(path);
    bool in_tree = st_take_text(&inside, t->tree) && st_take_text(&inside, "/");
    return cli_format(t->c, "%s", in_tree ? inside.p : path);
}

/* The path as prompts show it. */
static const char *file_name(struct task_transfer *t)
{
    char clean[ST_PATH_SIZE];
    return cli_format(t->c, "%s", out_clean(plan_path(t), clean, sizeof clean));
}

static const char *path_name(struct task_transfer *t)
{
    const char *name = plan_path(t);
    size_t size = strlen(name);
    if (size > STRATA_NAME_SIZE_MAX)
        return cli_format(t->c, "path:%016" PRIx64, st_checksum(name, size));
    return cli_format(
        t->c, "%s", out_clean(name, (char[STRATA_NAME_SIZE_MAX + 1]){0}, STRATA_NAME_SIZE_MAX + 1));
}

const char *cli_import_path_name(struct cli *c, const char *path, struct import *im)
{
    struct task_transfer t = {.c = c, .request = &(struct cli_task_import){.path = path}, .im = im};
    (void)strata_work_tree(c->dir, t.tree);
    return path_name(&t);
}

static const char *plan_name(struct task_transfer *t)
{
    if (t->request->name != NULL)
        return t->request->name;
    if (t->im->global_keys || t->im->format == IMPORT_BEADS)
        return NULL;
    return t->im->plan != NULL ? t->im->plan : path_name(t);
}

/* A name such as "github:ann/shop" is no path, so that plan cannot have been moved. */
static bool plan_exists(void *arg, const char *name)
{
    const struct task_transfer *t = arg;
    if (strchr(name, ':') != NULL)
        return true;
    return st_exists(plan_file_path(t->tree, name).text);
}

/* --- each task -------------------------------------------------------------------------------- */

/* The reader of Markdown has listed such a line already. */
static void note_unknown(struct import *im, const struct st_import_report *task)
{
    const strata_task_item *item = &im->tasks[task->index];
    bool is_open_in_file = st_task_state_of(st_str_of(item->state)) == ST_TASK_OPEN;
    bool is_held_for_it =
        task->unknown != NULL && is_open_in_file && task->stage == STRATA_STAGE_HELD;
    if (!is_held_for_it || im->format == IMPORT_QUEUE || im->format == IMPORT_BEADS)
        return;

    im->line = im->format == IMPORT_BACKLOG ? 0 : im->lines[task->index];
    import_doubt(im, "`%.60s` is on hold, because it depends on `%.60s`, which is not a task here",
                 item->title, task->unknown);
}

/* --- all tasks -------------------------------------------------------------------------------- */

void cli_import_tell_unread(struct cli *c, const char *file, const struct import *im, size_t first)
{
    size_t next = first;

    for (; next < im->unread_count && next < TASK_UNREAD_MAX; next++) {
        const struct task_unread *u = &im->unread[next];
        if (u->as_text && u->from == u->to)
            cli_note(c, "%s was not read as a task, only as text: %s",
                     cli_import_place(c, file, u->file, u->from), u->why);
        else if (u->as_text)
            cli_note(c, "%s, lines %zu to %zu were not read as tasks, only as text: %s",
                     cli_import_place(c, file, u->file, 0), u->from, u->to, u->why);
        else if (u->from == u->to)
            cli_note(c, "%s%s: %s", cli_import_place(c, file, u->file, u->from),
                     u->doubtful ? "" : " was not read", u->why);
        else
            cli_note(c, "%s, lines %zu to %zu were not read: %s",
                     cli_import_place(c, file, u->file, 0), u->from, u->to, u->why);
    }
    if (next < im->unread_count)
        cli_note(c, "%zu more places were not read, or not understood", im->unread_count - next);
}

json_t *cli_import_unread(const struct import *im)
{
    json_t *list = json_array();

    for (size_t i = 0; i < im->unread_count && i < TASK_UNREAD_MAX; i++) {
        const struct task_unread *u = &im->unread[i];
        json_t *place = json_pack("{s:I,s:I,s:s}", "from", (json_int_t)u->from, "to",
                                  (json_int_t)u->to, "why", u->why);
        if (u->file != NULL)
            (void)json_object_set_new(place, "file", cli_string(u->file));
        (void)cli_append(list, place);
    }
    return list;
}

static void tell_change(void *cli, bool is_warning, const char *sentence)
{
    if (is_warning)
        cli_warn(cli, "%s", sentence);
    else
        cli_note(cli, "%s", sentence);
}

void cli_import_tell_changes(struct cli *c, const struct import_changes *changes)
{
    import_changes_tell(changes, tell_change, c);
}

static void tell_other_keys(struct cli *c, const struct import *im,
                            const struct import_changes *changes)
{
    size_t count = 0;
    const char *first = NULL;
    for (size_t i = 0; i < im->task_count; i++) {
        const struct st_import_report *task = &changes->tasks[i];
        if (task->effect == STRATA_IMPORT_ADDS && strcmp(task->key, im->tasks[i].key) != 0 &&
            count++ == 0)
            first = task->key;
    }

    /* Nobody refers to the keys that a proposal has made up. */
    if (count > 0 && im->format != IMPORT_PROPOSAL)
        cli_note(c, "older tasks have the same keys, so %s another key (the first `%s`)",
                 say_count(count, "new task gets", "new tasks get").text, out_excerpt(first).text);
}

size_t cli_import_tell_surprises(struct cli *c, const struct import *im,
                                 const struct import_changes *changes)
{
    uint64_t unknown = changes->counts.unknown;
    if (unknown > 0)
        cli_note(c, "%s to unknown tasks %s left out", say_count(unknown, "link", "links").text,
                 unknown == 1 ? "was" : "were");
    tell_other_keys(c, im, changes);

    /* A word such as in_progress holds a task here as it did there; its agent is unknown. */
    size_t held = 0;
    const char *state = NULL;
    for (size_t i = 0; i < im->task_count; i++) {
        if (changes->tasks[i].stage == STRATA_STAGE_HELD) {
            state = changes->tasks[i].state;
            held++;
        }
    }
    if (held == 0)
        return 0;

    bool is_plain = st_hold_named(st_str_of(state)) == ST_HOLD_PLAIN;
    cli_note(c,
             "%s on hold%s, so no agent gets %s; `strata list` shows them, and `strata update N "
             "--state open` lifts a hold",
             say_count(held, "task is", "tasks are").text,
             is_plain ? "" : cli_format(c, " because of a state such as `%s`", state),
             held == 1 ? "it" : "them");
    return held;
}

static int report(struct cli *c, const struct cli_task_import *request, const struct import *im,
                  const struct import_changes *changes)
{
    const strata_task_imported *r = &changes->counts;
    const char *format = import_format_name(im->format);
    if (!c->json)
        cli_import_tell_changes(c, changes);
    size_t held = cli_import_tell_surprises(c, im, changes);

    if (c->json)
        return cli_pack(c, "{s:s,s:s,s:b,s:I,s:I,s:I,s:I,s:I,s:I,s:o,s:o*,s:o*}", "file",
                        request->path, "format", format, "dry_run", request->dry_run, "added",
                        (json_int_t)r->added, "changed", (json_int_t)r->changed, "same",
                        (json_int_t)r->same, "held", (json_int_t)held, "unknown",
                        (json_int_t)r->unknown, "records", (json_int_t)r->records, "unread",
                        cli_import_unread(im), "tasks",
                        request->dry_run ? cli_import_table_json(im, changes) : NULL, "changes",
                        import_changes_json(changes));
    return cli_done(c, NULL, "%s: %s %s, %" PRIu64 " changed, %" PRIu64 " as before (%zu read)",
                    format, say_count(r->added, "task", "tasks").text,
                    request->dry_run ? "would be added" : "added", r->changed, r->same,
                    im->task_count);
}

/* The line of the first task in the library's message about a cycle; 0 for any other message. */
static uint32_t cycle_line(const struct import *im, const char *message)
{
    for (size_t i = 0; i < im->task_count; i++) {
        struct st_str rest = st_str_of(message);
        if (st_take_text(&rest, ST_PHRASE_CYCLE) && st_take_text(&rest, im->tasks[i].key) &&
            (st_text_starts(rest, " -> ") || st_text_starts(rest, ST_PHRASE_SELF_CYCLE)))
            return im->lines[i];
    }
    return 0;
}

static int refuse(const struct task_transfer *t, int code)
{
    const strata_error *e = strata_last_error(t->c->s);
    uint32_t line = t->im->format != IMPORT_BACKLOG ? cycle_line(t->im, e->message) : 0;

    if (line != 0)
        return cli_error(t->c, code, e->hint, "%s, line %" PRIu32 ": %s", t->file, line,
                         e->message);
    if (code == STRATA_CONFLICT || code == STRATA_INVALID)
        return cli_error(t->c, code, e->hint, "%s: %s", t->file, e->message);
    return cli_fail(t->c, code);
}

static void add_link(struct import *im, strata_task_item *item, const char *kind, const char *key)
{
    size_t size = item->link_count * sizeof *item->links;
    struct strata_task_link *links = st_arena_take(&im->texts, size + sizeof *links);
    if (!import_allocated(im, links != NULL) || links == NULL)
        return;

    if (size > 0)
        memcpy(links, item->links, size);
    links[item->link_count++] = (struct strata_task_link){kind, key};
    item->links = links;
}

/* Only unfinished work forms the chain: a group waits for its subtasks anyway. */
static void chain_tasks(struct import *im)
{
    const char *previous = NULL;

    for (strata_task_item *item = im->tasks; item < im->tasks + im->task_count; item++) {
        bool finished = st_task_finished(st_task_state_of(st_str_of(item->state)));
        if (finished || import_has_link(item, STRATA_LINK_GROUP))
            continue;

        if (previous != NULL)
            add_link(im, item, "depends", previous);
        previous = item->key;
    }
}

static void mark_planned(struct import *im)
{
    for (size_t i = 0; i < im->task_count; i++)
        add_link(im, &im->tasks[i], ST_LINK_PLANNED,
                 im->decisions[i] != NULL ? im->decisions[i] : "");
}

static bool has_dependencies(const struct import *im)
{
    for (size_t i = 0; i < im->task_count; i++)
        if (import_has_link(&im->tasks[i], "depends"))
            return true;
    return false;
}

static void take_report(void *arg, const struct st_import_report *task)
{
    const struct task_transfer *t = arg;
    import_changes_add(t->changes, task);
}

static const char *digest_of(struct cli *c, const struct cli_task_import *request,
                             const struct import *im)
{
    if (im->digest == NULL || im->digest[0] == '\0')
        return im->digest;
    if (im->format != IMPORT_PROPOSAL)
        return cli_format(c, "%s" PLAN_DIGEST_IMPORTED, im->digest);

    bool is_anew = request->is_new_plan && !request->is_guessed;
    return cli_format(c, "%s" PLAN_DIGEST_SPLIT "%s", im->digest, is_anew ? PLAN_DIGEST_ANEW : "");
}

/* As with `add`, a new task gets the channel of the agent's task. Only a dry run tells which are new. */
static int import_for_job(struct task_transfer *t, const char *own_task,
                          const strata_import_plan *plan, const struct st_import_merge *merge)
{
    struct cli *c = t->c;
    struct import_changes *changes = t->changes;
    strata_import_plan preview = *plan;
    preview.dry_run = true;

    strata_task own;
    int code = st_task_import_merging(c->s, &preview, merge, &changes->counts);
    if (code == STRATA_OK)
        code = strata_task_get(c->s, own_task, &own);
    if (code != STRATA_OK)
        return code;

    bool has_channel = strcmp(own.channel, ST_CHANNEL_DEFAULT) != 0;
    for (size_t i = 0; has_channel && i < t->im->task_count; i++)
        if (changes->tasks[i].effect == STRATA_IMPORT_ADDS && t->im->tasks[i].channel == NULL)
            t->im->tasks[i].channel = import_keep(t->im, st_str_of(own.channel));

    import_changes_release(changes);
    code = st_task_import_merging(c->s, plan, merge, &changes->counts);

    const char *remark = cli_format(c, ST_PHRASE_ADDED_BY "%s", own_task);
    for (size_t i = 0; code == STRATA_OK && !plan->dry_run && i < changes->count; i++)
        if (changes->tasks[i].effect == STRATA_IMPORT_ADDS)
            remark_write(c->s, changes->tasks[i].id, REMARK_ADDED, remark);
    return code;
}

int cli_import_merge(struct cli *c, const struct cli_task_import *request, struct import *im,
                     struct import_changes *changes)
{
    struct task_transfer t = {
        .c = c, .request = request, .file = request->file, .im = im, .changes = changes};
    (void)strata_work_tree(c->dir, t.tree);
    import_changes_release(changes);

    if (request->in_order && im->task_count > 0)
        chain_tasks(im);
    if (im->decisions != NULL)
        mark_planned(im);
    if (im->code != STRATA_OK)
        return cli_error(c, im->code, "nothing was written", "%s: %s", t.file, im->error);
    if (request->is_new_plan && plan_name(&t) == NULL)
        return cli_usage(c, "the ids in %s are global; to add its tasks again, pass --plan NAME",
                         t.file);

    strata_import_plan plan = {.size = sizeof plan,
                               .items = im->tasks,
                               .count = im->task_count,
                               .dry_run = request->dry_run,
                               .hold_unknown = im->format != IMPORT_BEADS,
                               .name = plan_name(&t),
                               .name_given = request->name != NULL,
                               .exists = plan_exists,
                               .arg = &t,
                               .file = im->has_places ? file_name(&t) : NULL,
                               .text = im->common.p,
                               .text_size = im->common.n,
                               .headings = im->headings};
    struct st_import_merge merge = {.by_model = im->format == IMPORT_PROPOSAL,
                                    .keeps_split = request->keeps_split,
                                    .left_out = im->left_out,
                                    .is_excerpt =
                                        im->format == IMPORT_GITHUB ||
                                        (im->format == IMPORT_BACKLOG && st_is_file(request->path)),
                                    .adds_order = request->in_order || im->in_phases,
                                    .overwrites = request->overwrites,
                                    .is_new_plan = request->is_new_plan,
                                    .is_guessed = request->is_guessed,
                                    .is_distinct = request->is_distinct,
                                    .is_same_plan = request->is_same_plan,
                                    .former_name = request->former_name,
                                    .digest = digest_of(c, request, im),
                                    .source = request->source,
                                    .is_silent = request->is_silent,
                                    .report = take_report};
    struct st_job_note job;
    int code = job_of_caller(c->s, c->agent, &job)
                   ? import_for_job(&t, job.task, &plan, &merge)
                   : st_task_import_merging(c->s, &plan, &merge, &changes->counts);
    if (code != STRATA_OK)
        return refuse(&t, code);

    if (plan.file != NULL && !request->dry_run && changes->counts.added > 0)
        plan_warn_of_uncommitted_design(cli_host(c), plan.file);
    return 0;
}

int cli_import_tasks(struct cli *c, const struct cli_task_import *request, struct import *im)
{
    size_t told = im->unread_count;
    ST_AUTO(import_changes_release) struct import_changes changes = {0};
    int status = cli_import_merge(c, request, im, &changes);
    if (status != 0)
        return status;

    if (request->dry_run && !c->json && !c->quiet)
        cli_import_put_table(im, &changes);
    (void)cli_flush(c); /* the notes follow the table */

    if (im->format == IMPORT_PRD && im->task_count > 1 && !has_dependencies(im))
        cli_note(c, "agents may work on these stories in parallel; with --in-order, each waits for "
                    "the one before it, as in a ralph loop");
    for (size_t i = 0; i < im->task_count; i++)
        note_unknown(im, &changes.tasks[i]);
    cli_import_tell_unread(c, request->file, im, told);
    return report(c, request, im, &changes);
}
