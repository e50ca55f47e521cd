/*
 * cmd_merge_driver.c - merge-driver: what Git calls to merge one file. Needs no workspace; in one,
 * what is listed is kept for `strata pending`, too (merge_conflicts.h).
 *
 * JSON Lines are merged here, by records. For other texts the answer is that of `git merge-file`
 * where that is clean; where both sides changed the same lines, Markdown keeps both versions (a
 * marker between them would be read as text by agents, and break a managed block), and every other
 * text gets Git's markers.
 *
 * All merges work on plain text (base/util/text_encoding.h), and the result gets the form of our side.
 * If a side is unreadable, the merge converts nothing, and combines the bytes of the lines as Git does.
 *
 * The result is written beside OURS and renamed: if the process is killed, OURS is unchanged.
 */
#include "api/internal/front_files.h"
#include "api/internal/front_sharing.h"
#include "base/git/git.h"
#include "base/git/git_lfs.h"
#include "base/os/file_replace.h"
#include "base/util/text_encoding.h"
#include "engine/markdown/queue_file.h"
#include "engine/merge/line_merge.h"
#include "frontends/cli/files/merge_conflicts.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* Git's own default, and the longest that makes sense in a line. */
#define MARKER_SIZE_DEFAULT 7
#define MARKER_SIZE_MAX     1000

static const char *const side_names[] = {"base", "ours", "theirs"};

static const struct cli_option opt_additions = {
    "--additions", 0, NULL,
    "keep the lines that both sides added at one place; other overlaps are conflicts", 0};

struct driver {
    struct cli *c;
    const char *files[ST_JSONL_SIDES]; /* base, ours, theirs; what is read */
    const char *path;                  /* in the work tree; for people */
    uint64_t marker_size;
    struct st_buf bytes[ST_JSONL_SIDES], decoded[ST_JSONL_SIDES];
    struct st_str text[ST_JSONL_SIDES]; /* plain; points into one of the two */
    struct st_text_form forms[ST_JSONL_SIDES];
    const struct st_text_form *form; /* of the result */
    struct st_buf out;               /* the result, plain */
    json_t *merged, *listed;         /* with --json */
    size_t merged_count, listed_count;
    struct merge_conflicts conflicts; /* where Git says which file it is */
    size_t pending_count;             /* of these: kept for `strata pending` */
    bool no_memory;
    bool only_additions;
    bool stays_local;        /* so no pending item may quote it */
    bool may_have_secret;    /* so no message may quote it either */
    bool has_prose_conflict; /* in a file with a view; only with `only_additions` */
};

/* --- the report ------------------------------------------------------------------------------- */

static const char *kind_name(enum st_jsonl_kind kind)
{
    static const char *const names[] = {
        [ST_JSONL_ADDED] = "added",   [ST_JSONL_DELETED] = "deleted",
        [ST_JSONL_TAKEN] = "taken",   [ST_JSONL_MERGED] = "merged",
        [ST_JSONL_FIELD] = "field",   [ST_JSONL_WHOLE] = "record",
        [ST_JSONL_KEPT] = "kept",     [ST_JSONL_DUPLICATE] = "duplicate",
        [ST_JSONL_BROKEN] = "broken",
    };
    return names[kind];
}

/* A value as JSON; invalid JSON becomes a string. */
static json_t *raw_json(struct st_str raw)
{
    json_t *value = raw.p != NULL ? json_loadb(raw.p, raw.n, JSON_DECODE_ANY | JSON_ALLOW_NUL, NULL)
                                  : json_null();
    return value != NULL ? value : out_json_text(raw.p, raw.n);
}

static void add_json(struct driver *d, bool listed, json_t *o)
{
    if (json_array_append_new(listed ? d->listed : d->merged, o) != 0)
        d->no_memory = true;
}

static void note_json(struct driver *d, const struct st_jsonl_note *n)
{
    bool listed = st_jsonl_listed(n->kind);
    json_t *o = json_pack("{s:s,s:o,s:s}", "what", kind_name(n->kind), "id", raw_json(n->id),
                          "side", side_names[n->side]);
    if (n->line > 0)
        o = out_json_set(o, "line", json_integer((json_int_t)n->line));
    if (n->field.p != NULL)
        o = out_json_set(o, "field", raw_json(n->field));
    if (listed)
        o = out_json_set(o, "shown", raw_json(n->shown));
    if (n->fields.n > 0)
        o = out_json_set(o, "fields", raw_json(n->fields));
    if (n->kind == ST_JSONL_FIELD || n->kind == ST_JSONL_WHOLE)
        o = out_json_set(o, "other", raw_json(n->other));
    add_json(d, listed, o);
}

/* For people; --json and Git have the whole value. */
static struct say_words shown(struct st_str raw)
{
    return raw.p != NULL ? say_cut(raw.p, raw.n, SAY_VALUE_SHOWN) : (struct say_words){"nothing"};
}

static void begin_note(const struct driver *d)
{
    (void)fprintf(stderr, "strata: %s: ", say_cut(d->path, strlen(d->path), SAY_CUT_MAX).text);
}

static void note_text(const struct driver *d, const struct st_jsonl_note *n)
{
    const char *side = side_names[n->side];
    const char *other = side_names[ST_JSONL_OURS + ST_JSONL_THEIRS - n->side];
    begin_note(d);
    if (n->kind == ST_JSONL_KEPT)
        (void)fprintf(stderr, "%s: deleted by %s, changed by %s%s%s: kept\n", shown(n->id).text,
                      other, side, n->fields.n > 0 ? ": " : "",
                      say_cut(n->fields.p, n->fields.n, SAY_VALUE_SHOWN).text);
    else if (n->kind == ST_JSONL_DUPLICATE)
        (void)fprintf(stderr, "line %zu of %s: a second record with the id %s: kept\n", n->line,
                      side, shown(n->id).text);
    else if (n->kind == ST_JSONL_BROKEN)
        (void)fprintf(stderr, "line %zu of %s is not JSON, left as it is: %s\n", n->line, side,
                      shown(n->shown).text);
    else
        (void)fprintf(stderr, "%s %s: changed by both: %s: %s; not taken, %s: %s\n",
                      shown(n->id).text,
                      shown(n->field.p != NULL ? n->field : ST_STR("(the whole record)")).text,
                      side, shown(n->shown).text, other, shown(n->other).text);
}

static void visit_note(void *arg, const struct st_jsonl_note *n)
{
    struct driver *d = arg;
    bool listed = st_jsonl_listed(n->kind);
    ++*(listed ? &d->listed_count : &d->merged_count);
    merge_conflicts_note(&d->conflicts, n);
    if (d->c->json)
        note_json(d, n);
    else if (listed)
        note_text(d, n);
}

static void visit_overlap(void *arg, size_t line, struct st_str base, struct st_str a,
                          struct st_str b)
{
    struct driver *d = arg;
    d->listed_count++;
    merge_conflicts_overlap(&d->conflicts, line, a, b);
    if (d->c->json) {
        json_t *o = json_pack("{s:s,s:I,s:o,s:o,s:o}", "what", "overlap", "line", (json_int_t)line,
                              "base", out_json_text(base.p != NULL ? base.p : "", base.n), "ours",
                              out_json_text(a.p != NULL ? a.p : "", a.n), "theirs",
                              out_json_text(b.p != NULL ? b.p : "", b.n));
        add_json(d, true, o);
        return;
    }
    begin_note(d);
    (void)fprintf(stderr, "line %zu of ours: changed by both, kept both", line);
    if (!d->may_have_secret)
        (void)fprintf(stderr, ": ours: %s; theirs: %s", shown(a).text, shown(b).text);
    (void)fputc('\n', stderr);
}

/* The report of --json goes to standard error: standard output belongs to Git's user. */
static int finish(struct driver *d, const char *format, bool merged)
{
    if (d->c->arg_count > 4 && !d->stays_local)
        d->pending_count = merge_conflicts_write(&d->conflicts, d->path);
    if (!d->c->json) {
        if (d->listed_count > 0 && !d->c->quiet)
            (void)fprintf(stderr,
                          "strata: %zu to look at; what was not taken is in the commits "
                          "that were merged\n",
                          d->listed_count);
        if (d->pending_count > 0 && !d->c->quiet)
            (void)fprintf(stderr, "strata: %zu of them: strata pending\n", d->pending_count);
        return merged ? 0 : 1;
    }
    json_t *report = json_pack(
        "{s:i,s:{s:o,s:s,s:b,s:I,s:I,s:I,s:O,s:O}}", "schema_version", 1, "data", "file",
        cli_string(d->path), "format", format, "clean", merged, "merged_count",
        (json_int_t)d->merged_count, "listed_count", (json_int_t)d->listed_count, "pending_count",
        (json_int_t)d->pending_count, "merged", d->merged, "listed", d->listed);
    if (report == NULL || d->no_memory) {
        json_decref(report);
        return cli_error(d->c, STRATA_NO_MEMORY, NULL, "out of memory; the file was merged");
    }
    (void)json_dumpf(report, stderr, JSON_COMPACT | JSON_PRESERVE_ORDER);
    (void)fputc('\n', stderr);
    json_decref(report);
    return merged ? 0 : 1;
}

/* --- files ------------------------------------------------------------------------------------ */

static int system_error(struct cli *c, const char *what, const char *file)
{
    int code = errno == ENOSPC || errno == EDQUOT ? STRATA_NO_SPACE : STRATA_IO;
    (void)cli_error(c, code, NULL, "cannot %s %s: %s", what, file, strerror(errno));
    return 1;
}

static int out_of_memory(struct cli *c)
{
    (void)cli_error(c, STRATA_NO_MEMORY, NULL, "out of memory; the file is as it was");
    return 1;
}

static int read_all(struct driver *d)
{
    for (enum st_jsonl_side s = ST_JSONL_BASE; s < ST_JSONL_SIDES; s++) {
        char path[ST_PATH_SIZE];
        struct st_fault fault;
        if (!st_real_path(d->files[s], path))
            return system_error(d->c, "open", d->files[s]);
        enum st_code code = st_file_get(path, ST_JSONL_SIZE_MAX, &d->bytes[s], NULL, &fault);
        if (code == ST_INVALID || code == ST_LIMIT) {
            (void)cli_error(d->c, STRATA_LIMIT, NULL,
                            "%s is not a file, or over the limit of %u bytes", d->files[s],
                            ST_JSONL_SIZE_MAX);
            return 1;
        }
        if (code != ST_OK)
            return code == ST_NO_MEMORY ? out_of_memory(d->c)
                                        : system_error(d->c, "read", d->files[s]);
    }
    return 0;
}

static int decode_all(struct driver *d)
{
    for (enum st_jsonl_side s = ST_JSONL_BASE; s < ST_JSONL_SIDES; s++) {
        struct st_str bytes = d->bytes[s].n > 0 ? st_buf_str(&d->bytes[s]) : ST_STR("");
        d->text[s] = st_text_decode(bytes, &d->forms[s], &d->decoded[s]);
        if (d->decoded[s].failed)
            return out_of_memory(d->c);
    }
    d->form = &d->forms[d->bytes[ST_JSONL_OURS].n > 0 ? ST_JSONL_OURS : ST_JSONL_THEIRS];
    return 0;
}

/* --- unreadable sides ------------------------------------------------------------------------- */

/* No line of the base gets into the result, so its encoding does not matter. */
static bool has_unreadable_side(const struct driver *d)
{
    return d->forms[ST_JSONL_OURS].bad_line != 0 || d->forms[ST_JSONL_THEIRS].bad_line != 0;
}

/* In UTF-16, a byte of LF need not end a line. Without its mark, such a text has NULs from its first line on. */
static bool has_lines_of_bytes(const struct driver *d, enum st_jsonl_side side)
{
    struct st_str rest = d->text[side], first = st_take_until(&rest, '\n');
    bool has_nul = first.n > 0 && memchr(first.p, '\0', first.n) != NULL;
    return d->forms[side].encoding == NULL && !has_nul;
}

static bool can_merge_lines(const struct driver *d)
{
    return !has_unreadable_side(d) ||
           (has_lines_of_bytes(d, ST_JSONL_OURS) && has_lines_of_bytes(d, ST_JSONL_THEIRS));
}

/* Reports it if the merge has brought two encodings together. Only an operator can correct that. */
static bool report_mixture(const struct driver *d, struct st_str result)
{
    ST_AUTO(st_buf_release) struct st_buf store = st_buf_new();
    struct st_text_form form;
    (void)st_text_to_utf8(result, &form, &store);
    if (!form.is_mixed || d->forms[ST_JSONL_OURS].is_mixed || d->forms[ST_JSONL_THEIRS].is_mixed)
        return false;

    (void)cli_error(d->c, STRATA_INVALID,
                    "the merged file has lines in two encodings; correct them, and run `git add`",
                    "%s: line %zu %s", d->path, form.bad_line, st_text_problem(&form));
    return true;
}

static int report_unreadable(const struct driver *d)
{
    bool is_ours = d->forms[ST_JSONL_OURS].bad_line != 0;
    enum st_jsonl_side side = is_ours ? ST_JSONL_OURS : ST_JSONL_THEIRS;
    (void)cli_error(d->c, STRATA_INVALID,
                    "the file was not changed, so it lacks their edits; correct the file on that "
                    "side, and merge again",
                    "%s: line %zu of %s %s", d->path, d->forms[side].bad_line, side_names[side],
                    st_text_problem(&d->forms[side]));
    return 1;
}

/* --- the result ------------------------------------------------------------------------------- */

/* A new file beside OURS with this text and the mode of OURS. */
static int write_beside(struct driver *d, struct st_draft *draft, struct st_str text)
{
    const char *ours = d->files[ST_JSONL_OURS];
    return st_draft_write(draft, ours, text, false) ? 0 : system_error(d->c, "write beside", ours);
}

/* Puts the bytes in the place of OURS, and reports. */
static int replace(struct driver *d, struct st_str bytes, const char *format, bool merged)
{
    struct st_draft draft;
    if (write_beside(d, &draft, bytes) != 0)
        return 1;
    return st_draft_commit(&draft) ? finish(d, format, merged)
                                   : system_error(d->c, "replace", draft.path);
}

/* The same for d->out. If no line changed, neither does a byte, even where line endings are mixed. */
static int write_out(struct driver *d, const char *format, bool merged)
{
    ST_AUTO(st_buf_release) struct st_buf encoded = {.alloc = st_alloc_libc()};
    bool same = st_str_equal(st_buf_str(&d->out), d->text[ST_JSONL_OURS]);
    if (!same)
        st_text_encode(st_buf_str(&d->out), d->form, &encoded);
    if (d->out.failed || encoded.failed)
        return out_of_memory(d->c);

    struct st_str result = st_buf_str(same ? &d->bytes[ST_JSONL_OURS] : &encoded);
    bool is_mixed = report_mixture(d, result);
    return replace(d, result, format, merged && !is_mixed);
}

/* --- merging ---------------------------------------------------------------------------------- */

static int merge_jsonl(struct driver *d)
{
    struct st_jsonl_fault fault;
    enum st_code code = st_jsonl_merge(d->text, visit_note, d, &d->out, &fault);
    if (code == ST_LIMIT) {
        (void)cli_error(d->c, STRATA_LIMIT, "the file was not changed",
                        "line %zu of %s is over the limit of %u bytes", fault.line,
                        side_names[fault.side], ST_JSONL_LINE_MAX);
        return 1;
    }
    return code == ST_OK ? write_out(d, "jsonl", true) : out_of_memory(d->c);
}

/* `git merge-file` into our draft. Its exit status: conflicts, 0 for none, over 127 for an
 * error; -1: there is no git. */
static int run_merge_file(const struct driver *d, const struct st_draft drafts[ST_JSONL_SIDES])
{
    const char *marker = cli_format(d->c, "--marker-size=%" PRIu64, d->marker_size);
    const char *args[] = {"merge-file",
                          "--quiet",
                          marker,
                          "-L",
                          "ours",
                          "-L",
                          "base",
                          "-L",
                          "theirs",
                          "--",
                          drafts[ST_JSONL_OURS].beside,
                          drafts[ST_JSONL_BASE].beside,
                          drafts[ST_JSONL_THEIRS].beside,
                          NULL};
    struct st_fault fault;
    struct st_git git;
    struct st_git_call call = {.args = args};
    st_git_init_at(&git, ST_GIT_AS_PERSON, ".", &fault);
    return st_git_run(&git, &call) == ST_OK ? call.status : -1;
}

/* Markdown, and whatever has a managed block. */
static bool keeps_both(const struct driver *d)
{
    static const char begin[] = "<!-- strata:begin ";
    for (enum st_jsonl_side s = ST_JSONL_BASE; s < ST_JSONL_SIDES; s++)
        if (d->text[s].n > 0 && memmem(d->text[s].p, d->text[s].n, begin, sizeof begin - 1) != NULL)
            return true;
    return out_ends_with(d->path, ".md") || out_ends_with(d->path, ".markdown") ||
           out_ends_with(d->path, ".mdx");
}

static int merge_both(struct driver *d)
{
    enum st_code code =
        st_lines_merge_each(d->text[ST_JSONL_BASE], d->text[ST_JSONL_OURS],
                            d->text[ST_JSONL_THEIRS], ST_KEEP_BOTH, &d->out, visit_overlap, d);
    return code == ST_OK ? write_out(d, "text", true) : out_of_memory(d->c);
}

/* To keep both versions would bring back a line that one side has removed. So an agent has to decide,
 * except for the tasks of an adopted queue, which Strata sorts out. */
static void visit_view_overlap(void *arg, size_t line, const char *base, size_t base_size,
                               const char *ours, size_t ours_size, const char *theirs,
                               size_t theirs_size)
{
    struct driver *d = arg;
    static const char task_mark[] = "[seq:";
    bool has_task = base_size > 0 && memmem(base, base_size, task_mark, strlen(task_mark)) != NULL;
    if (d->only_additions && !has_task) {
        d->has_prose_conflict = true;
        return;
    }

    visit_overlap(arg, line, (struct st_str){base, base_size}, (struct st_str){ours, ours_size},
                  (struct st_str){theirs, theirs_size});
}

/* A queue is merged by its tasks, so it must be readable. A block is merged by its lines. */
static bool can_merge_as_view(const struct driver *d)
{
    if (st_queue_has_marker(d->text[ST_JSONL_OURS]) ||
        st_queue_has_marker(d->text[ST_JSONL_THEIRS]))
        return !has_unreadable_side(d);

    for (enum st_jsonl_side s = ST_JSONL_BASE; s < ST_JSONL_SIDES; s++)
        if (strata_has_view(d->text[s].p, d->text[s].n))
            return can_merge_lines(d);
    return false;
}

static int merge_view(struct driver *d, strata *s)
{
    bool omits_branch = false;
    int kept = s != NULL ? st_shared_queue_kept_side(s, d->path, d->text, &omits_branch) : 0;
    if (omits_branch)
        cli_note(d->c,
                 "%s: the branch's edits take effect once its own commits are merged. A squash or "
                 "cherry-pick in this folder leaves them out, so do that on your Git host",
                 d->path);

    if (kept != 0) {
        st_buf_add_str(&d->out, d->text[kept]);
        return STRATA_OK;
    }

    const char *texts[] = {d->text[0].p, d->text[1].p, d->text[2].p};
    size_t sizes[] = {d->text[0].n, d->text[1].n, d->text[2].n}, size;
    char *merged = NULL;
    int code = strata_view_merge(s, texts, sizes, visit_view_overlap, d, &merged, &size);
    if (code == STRATA_OK && d->has_prose_conflict)
        code = STRATA_CONFLICT;
    if (code == STRATA_OK)
        st_buf_add(&d->out, merged, size);
    free(merged);
    return code;
}

/* NULL: there is none. */
static strata *open_workspace(const struct driver *d)
{
    strata_options options = {.size = sizeof options, .program = "strata merge-driver"};
    strata_error ignored;
    strata *s = NULL;
    return strata_open(d->c->dir, &options, &s, &ignored) == STRATA_OK ? s : NULL;
}

/* Returns whether a tracked directory shares the file, and sets d->stays_local. The records of a shared
 * file know more than its three texts, so it is not merged by ids. */
static bool look_up_file(struct driver *d)
{
    strata *s = open_workspace(d);
    struct st_path_reach reach;
    bool is_found = s != NULL && st_directory_shares(s, d->path);
    d->stays_local =
        s != NULL && st_path_is_in_whole_directory(s, d->path) &&
        (st_path_reach(s, d->path, &reach) != STRATA_OK || reach.reach != ST_REACH_SHARED);
    strata_close(s);
    return is_found;
}

/* Merges a tracked file or a view with the help of the state, and sets *status. Returns false for
 * any other file. Leaves the work tree alone, because Git is changing it. */
static bool merge_by_state(struct driver *d, int *status)
{
    strata *s = open_workspace(d);
    const char *texts[ST_JSONL_SIDES];
    size_t sizes[ST_JSONL_SIDES], size = 0;
    char *merged = NULL;
    for (enum st_jsonl_side i = ST_JSONL_BASE; i < ST_JSONL_SIDES; i++) {
        texts[i] = d->bytes[i].n > 0 ? d->bytes[i].p : "";
        sizes[i] = d->bytes[i].n;
    }
    int code = STRATA_NOT_FOUND;
    if (s != NULL)
        st_files_set_caller(s, ST_CALLED_BY_GIT);
    if (s != NULL && d->c->arg_count > 4)
        code = strata_file_merge(s, d->path, texts, sizes, &merged, &size);
    d->may_have_secret = code == STRATA_DENIED;
    d->stays_local |= d->may_have_secret;
    bool tracked = code == STRATA_OK; /* such a file has the form that all copies share */
    if (!tracked && can_merge_as_view(d))
        code = merge_view(d, has_unreadable_side(d) ? NULL : s); /* the state lacks its edits */
    for (const char *notice; s != NULL && (notice = strata_next_notice(s)) != NULL;)
        cli_note(d->c, "%s", notice);
    strata_close(s);
    if (tracked)
        *status = replace(d, (struct st_str){merged, size}, "text", true);
    else if (code == STRATA_OK)
        *status = write_out(d, "text", true);
    else if (code == STRATA_NO_MEMORY)
        *status = out_of_memory(d->c);
    free(merged);
    return code == STRATA_OK || code == STRATA_NO_MEMORY;
}

/* Sets d->out, and *conflicts as run_merge_file() does. */
static int merge_by_git(struct driver *d, int *conflicts)
{
    struct st_draft drafts[ST_JSONL_SIDES];
    struct st_fault fault;
    int status = 0, made = 0;
    while (made < ST_JSONL_SIDES && (status = write_beside(d, &drafts[made], d->text[made])) == 0)
        made++;
    if (status == 0) {
        const char *result = drafts[ST_JSONL_OURS].beside;
        *conflicts = run_merge_file(d, drafts);
        if (st_file_get(result, ST_JSONL_SIZE_MAX, &d->out, NULL, &fault) != ST_OK)
            status = system_error(d->c, "read", result);
    }
    while (made-- > 0)
        st_draft_discard(&drafts[made]);
    return status;
}

/* A line that is appended first ends the last line of the file. That is no change of that line. */
static struct st_str with_line_end(struct driver *d, struct st_str text)
{
    if (text.n == 0 || text.p[text.n - 1] == '\n')
        return text;
    return st_str_of(cli_format(d->c, "%.*s\n", (int)text.n, text.p));
}

/* Keeps the lines that both sides added at one place. False: they changed the same lines. */
static bool merge_additions(struct driver *d)
{
    size_t overlaps = 0;
    enum st_code code =
        st_lines_merge(with_line_end(d, d->text[ST_JSONL_BASE]), d->text[ST_JSONL_OURS],
                       d->text[ST_JSONL_THEIRS], ST_KEEP_BOTH, &d->out, &overlaps);
    if (code == ST_OK && overlaps == 0)
        return true;

    st_buf_reset(&d->out);
    return false;
}

static bool has_lfs_pointer(const struct driver *d)
{
    return st_git_is_lfs_pointer(d->text[ST_JSONL_OURS]) ||
           st_git_is_lfs_pointer(d->text[ST_JSONL_THEIRS]);
}

static int merge_text(struct driver *d)
{
    int status = 0, conflicts = 0;
    if (merge_by_state(d, &status))
        return status;

    if (has_lfs_pointer(d)) {
        (void)cli_error(d->c, STRATA_INVALID,
                        "write the content that you want into the file, and run `git add`",
                        "%s is a pointer of Git LFS, and cannot be merged by lines", d->path);
        return 1;
    }

    if (!can_merge_lines(d))
        return report_unreadable(d);

    if (d->only_additions && merge_additions(d))
        return write_out(d, "text", true);

    status = merge_by_git(d, &conflicts);
    if (status != 0)
        return status;
    if (conflicts > 0 && conflicts <= 127 && keeps_both(d) && !d->only_additions) {
        st_buf_reset(&d->out);
        return merge_both(d);
    }
    if (conflicts < 0 || conflicts > 127) {
        (void)cli_error(d->c, STRATA_INVALID, "the file was not changed",
                        conflicts < 0 ? "%s: git cannot be run"
                                      : "%s cannot be merged by lines; is it a text file?",
                        d->path);
        return 1;
    }
    d->listed_count = (size_t)conflicts;
    return write_out(d, "text", conflicts == 0);
}

/* The id of such a record is unknown, so a merge by records would keep each version of it. */
static bool has_unreadable_record(const struct driver *d, enum st_jsonl_side side)
{
    for (struct st_str rest = d->text[side]; d->forms[side].bad_line != 0 && rest.n > 0;) {
        struct st_str line = st_line_trimmed(st_take_until(&rest, '\n'));
        if (st_text_starts(line, "{") && !st_utf8_valid(line))
            return true;
    }
    return false;
}

static bool is_jsonl(const struct driver *d)
{
    if (has_lfs_pointer(d) || !can_merge_lines(d))
        return false;
    if (has_unreadable_record(d, ST_JSONL_OURS) || has_unreadable_record(d, ST_JSONL_THEIRS))
        return false;
    if (out_ends_with(d->path, ".jsonl") || out_ends_with(d->path, ".ndjson"))
        return true;
    const char *name = strrchr(d->path, '/');
    if (strrchr(name != NULL ? name : d->path, '.') != NULL && d->path != d->files[ST_JSONL_OURS])
        return false;
    return st_jsonl_guess(d->text[ST_JSONL_OURS]) && st_jsonl_guess(d->text[ST_JSONL_THEIRS]);
}

static int cmd_merge_driver(struct cli *c)
{
    struct driver d = {
        .c = c,
        .files = {c->args[0], c->args[1], c->args[2]},
        .path = c->arg_count > 4 ? c->args[4] : c->args[1],
        .marker_size = MARKER_SIZE_DEFAULT,
        .merged = cli_array(c),
        .listed = cli_array(c),
        .conflicts = {.c = c},
        .only_additions = cli_given(c, &opt_additions),
    };
    if (c->arg_count > 3)
        d.marker_size = cli_number(c, "MARKER_SIZE", c->args[3], MARKER_SIZE_MAX);
    if (c->status != 0)
        return c->status;
    st_buf_init(&d.out, st_alloc_libc());
    for (int s = 0; s < ST_JSONL_SIDES; s++)
        d.bytes[s] = d.decoded[s] = d.out;
    int status = read_all(&d);
    if (status == 0)
        status = decode_all(&d);
    if (status == 0)
        status = !look_up_file(&d) && is_jsonl(&d) ? merge_jsonl(&d) : merge_text(&d);
    st_buf_release(&d.out);
    for (int s = 0; s < ST_JSONL_SIDES; s++) {
        st_buf_release(&d.bytes[s]);
        st_buf_release(&d.decoded[s]);
    }
    return status;
}

/* clang-format off */
const struct cli_command cli_merge_driver_commands[] = {
    {"merge-driver", "BASE OURS THEIRS [MARKER_SIZE] [PATH]", 3, 5, {&opt_additions},
     "merge three versions of a file into OURS, for Git",
     "Works outside a workspace too. The driver recognises JSON Lines by the extension of PATH "
     "or by the content, and merges them by record and by field. It loses no addition or change. "
     "A deleted record stays deleted, unless the other side changed it.\n\n"
     "If both sides changed the same lines of Markdown, the driver keeps both versions, ours "
     "first. Other text gets Git's conflict markers. If the state has seen both sides of a view, "
     "the driver renders the view from the state. Otherwise it merges the view by lines. The "
     "result keeps the encoding and the line endings of OURS.\n\n"
     "Standard error lists what you should review; with --json it lists everything that was "
     "merged. If Git calls the driver in a workspace, conflicts also appear in `strata pending`. "
     "The exit code is 0 if nothing is lost, and 1 if the merge failed.",
     {{"strata merge-driver %O %A %B %L %P", "as Git calls it"},
      {"strata merge-driver base.jsonl ours.jsonl theirs.jsonl",
       "by hand; the result is in ours.jsonl"}},
     cmd_merge_driver, 0},
    {0},
};
/* clang-format on */
