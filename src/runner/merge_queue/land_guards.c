/* land_guards.c - see land_guards.h. */
#include "actions/output/escapes_and_times.h"
#include "actions/output/json.h"
#include "api/commits/git_harm.h"
#include "api/internal/composed_rule.h"
#include "api/internal/front_landing.h"
#include "api/internal/front_rules.h"
#include "api/internal/landing_exceptions.h"
#include "base/os/trace.h"
#include "base/util/alloc.h"
#include "base/util/text_scan.h"
#include "engine/core/own_entities.h"
#include "runner/merge_queue/guard_entries.h"
#include "runner/merge_queue/guard_patterns.h"
#include "runner/merge_queue/lander.h"

/* So many files get their diff into the case. It names the command that shows all. */
#define DIFFS_MAX   50
#define NAMES_MAX   10
#define LINK_MODE   "120000"
#define MODULE_MODE "160000"

struct judging {
    struct lander *lander;
    struct land_git *git;
    bool has_guards;             /* beside the rules file */
    struct st_buf any, existing; /* the patterns, with the destinations of the links that match */
    json_t *names;               /* of all that the range begins with, in small letters */

    size_t count;          /* of the guarded files that the work touches */
    struct st_buf changes; /* Git's raw lines for them */
    struct st_buf files, diff;
    bool may_harm;
    struct land_hash content;
};

static void judging_release(struct judging *j)
{
    struct st_buf *texts[] = {&j->any, &j->existing, &j->changes, &j->files, &j->diff};
    for (size_t i = 0; i < sizeof texts / sizeof *texts; i++)
        st_buf_release(texts[i]);
    json_decref(j->names);
}

/* The next call of Git overwrites its output. So the caller takes it. */
static struct st_buf take_output(struct land_git *g)
{
    struct st_buf out = g->out;
    g->out = (struct st_buf){.alloc = out.alloc};
    return out;
}

static json_t *entry_of(struct judging *j, const char *path, bool adds)
{
    ST_AUTO(st_buf_release) struct st_buf name = {.alloc = st_alloc_libc()};
    const char *key = guard_fold(&name, st_str_of(path));
    out_need_memory(!name.failed);
    if (adds)
        out_need_memory(json_object_set_new_nocheck(j->names, key, json_true()) == 0);
    return json_object_get(j->names, key);
}

/* --- what is guarded -------------------------------------------------------------------------- */

static bool has_guarded_entries(struct st_str patterns, const char *path)
{
    return guard_next_entry(&patterns, path).n > 0;
}

/* What a guarded link points to is read under the link's name. It may be a link again. */
static bool follow_links(struct judging *j, struct st_buf *patterns, json_t *links)
{
    struct land_git *g = j->git;
    json_auto_t *left = json_copy(links);
    out_need_memory(left != NULL);

    for (void *at = json_object_iter(left); at != NULL;) {
        const char *path = json_object_iter_key(at);
        if (!guard_matches(st_buf_str(patterns), path, true) &&
            !has_guarded_entries(st_buf_str(patterns), path)) {
            at = json_object_iter_next(left, at);
            continue;
        }

        const char *object = json_string_value(json_object_iter_value(at));
        if (!st_git_do(land_root(g), "cat-file", "blob", object))
            return false;
        guard_add_destination(patterns, path, g->out.p);
        (void)json_object_del(left, path);
        at = json_object_iter(left);
    }
    out_need_memory(!patterns->failed);
    return true;
}

static bool read_start(struct judging *j, const char *commit)
{
    struct land_git *g = j->git;
    if (!st_git_do(land_root(g), "ls-tree", "-r", "-t", "-z", "--full-tree", commit))
        return false;

    json_auto_t *links = json_object();
    (void)json_object_clear(j->names);
    for (struct st_str rest = st_buf_str(&g->out); rest.n > 0;) {
        struct st_str path = st_take_until(&rest, '\0');
        struct st_str head = st_take_until(&path, '\t');
        (void)entry_of(j, path.p, true);
        if (st_take_text(&head, LINK_MODE " blob "))
            out_need_memory(
                json_object_set_new_nocheck(links, path.p, json_stringn(head.p, head.n)) == 0);
    }
    return follow_links(j, &j->any, links) && follow_links(j, &j->existing, links);
}

static bool is_link_or_module(const char *mode)
{
    size_t size = strlen(LINK_MODE);
    return strncmp(mode, LINK_MODE, size) == 0 || strncmp(mode, MODULE_MODE, size) == 0;
}

/* Git gives a file that does not exist an object of zeros. */
static bool read_version(struct land_git *g, struct st_str object, struct st_buf *text)
{
    const char *name = land_format(g, "%.*s", (int)object.n, object.p);
    return strspn(name, "0") == object.n ||
           st_git_read(land_root(g), text, "cat-file", "blob", name);
}

/* What cannot be read counts as changed. */
static bool changes_entry(struct land_git *g, struct st_str patterns, const char *head,
                          const char *path, bool leads_on)
{
    if (!has_guarded_entries(patterns, path))
        return false;

    ST_AUTO(st_buf_release) struct st_buf before = st_buf_new();
    ST_AUTO(st_buf_release) struct st_buf after = st_buf_new();
    struct st_str objects = st_str_of(head + strlen(":" LINK_MODE " " LINK_MODE " "));
    bool is_read = !leads_on && read_version(g, st_take_until(&objects, ' '), &before) &&
                   read_version(g, st_take_until(&objects, ' '), &after);
    return !is_read ||
           guard_entries_differ(patterns, path, st_buf_str(&before), st_buf_str(&after));
}

/* `head` is ":OLD_MODE NEW_MODE OLD_OBJECT NEW_OBJECT STATUS". */
static bool is_guarded(struct judging *j, const char *head, const char *path)
{
    bool leads_on = is_link_or_module(head + strlen(":")) ||
                    is_link_or_module(head + strlen(":" LINK_MODE " "));
    if (guard_matches(st_buf_str(&j->any), path, leads_on))
        return true;
    if (changes_entry(j->git, st_buf_str(&j->any), head, path, leads_on))
        return true;

    /* Where the case of letters does not count, a new name may overwrite an old file. */
    bool has_existed = entry_of(j, path, false) != NULL;
    if (has_existed && changes_entry(j->git, st_buf_str(&j->existing), head, path, leads_on))
        return true;
    return has_existed && guard_matches(st_buf_str(&j->existing), path, leads_on);
}

/* --- what the work touches -------------------------------------------------------------------- */

static void note_name(struct judging *j, const char *name)
{
    j->count++;
    if (j->count <= NAMES_MAX)
        st_buf_printf(&j->files, "%s%s", j->count > 1 ? ", " : "", out_excerpt(name).text);
}

static void note_file(struct judging *j, struct land_range range, const char *head,
                      const char *path)
{
    struct land_git *g = j->git;
    st_buf_printf(&j->changes, "%s\t%s", head, path);
    st_buf_add_char(&j->changes, '\0');

    /* The pending item reaches other machines, so it must not quote a secret. */
    note_name(j, path);
    if (j->count > DIFFS_MAX || j->may_harm)
        return;

    /* The list of files is what counts, so a diff that fails is only left out. */
    if (st_git_do(land_root(g), "diff-tree", "-p", "--no-renames", "--ignore-submodules=none",
                  range.from, range.to, "--", path))
        st_buf_add_text(&j->diff, g->out.p);
}

/* With several repositories, only the composed one has the commits of this Git command. */
static void offer(struct judging *j, const char *what, const char *command)
{
    struct st_pathname composed;
    if (st_composed_is_used(j->lander->host->s, &composed)) {
        ST_AUTO(st_buf_release) struct st_buf place = st_buf_new();
        out_add_shell_word(&place, composed.text);
        command = land_format(j->git, "-C %s %s", st_buf_text(&place), command);
    }
    st_buf_printf(&j->diff, "%s: git %s\n", what, command);
}

static bool judge_range(struct judging *j, struct land_range range)
{
    struct land_git *g = j->git;
    if (range.from == NULL)
        return true;

    /* The rules file is never read through a link, so it needs no list of all files. */
    if (j->has_guards && !read_start(j, range.from))
        return false;
    if (!st_git_do(land_root(g), "diff-tree", "-r", "-z", "--no-renames", "--no-abbrev",
                   "--ignore-submodules=none", range.from, range.to, "--"))
        return false;

    size_t count_before = j->count;
    ST_AUTO(st_buf_release) struct st_buf listed = take_output(g);
    for (struct st_str rest = st_buf_str(&listed); rest.n > 0;) {
        const char *head = st_take_until(&rest, '\0').p;
        const char *path = st_take_until(&rest, '\0').p;
        if (!is_guarded(j, head, path))
            continue;

        if (j->count == count_before)
            offer(j, "All changes", land_format(g, "diff %s %s", range.from, range.to));
        note_file(j, range, head, path);
    }
    return true;
}

static bool judge_harm(struct judging *j, struct land_range change)
{
    ST_AUTO(st_buf_release) struct st_buf findings = st_buf_new();
    const char *source = j->lander->rules.merges_source ? "--remotes" : NULL;
    if (change.from != NULL &&
        !st_git_harm_list(land_root(j->git), change.to, change.from, source, &findings))
        return land_git_failed(j->git);

    j->may_harm = findings.n > 0;
    if (j->may_harm)
        offer(j, "All commits", land_format(j->git, "log -p %s..%s", change.from, change.to));

    st_buf_add_str(&j->changes, st_buf_str(&findings));
    for (struct st_str rest = st_buf_str(&findings); rest.n > 0;) {
        (void)st_take_until(&rest, ' ');
        note_name(j, st_take_until(&rest, '\0').p);
    }
    return true;
}

/* `from` is NULL if the repository lacks it. */
static struct land_range range_between(struct land_git *g, const char *from, const char *to)
{
    bool has_both = st_git_do(land_root(g), "rev-list", "-1", from, to, "--") ||
                    st_git_no_answer(land_root(g), from, to);
    return (struct land_range){has_both ? from : NULL, to};
}

static bool judge_work(struct judging *j, const struct st_bases *bases, struct land_range change)
{
    for (size_t i = 0; i < bases->part_count; i++) {
        struct land_range part = {bases->parts[i].from, bases->parts[i].to};

        /* A part that this repository lacks cannot change its rules file. */
        if (!j->has_guards)
            part = range_between(j->git, part.from, part.to);
        if (!judge_range(j, part))
            return false;
    }
    return judge_range(j, change);
}

static bool hash_changes(struct judging *j)
{
    struct land_git *g = j->git;
    if (j->count > NAMES_MAX)
        st_buf_printf(&j->files, " and %zu more", j->count - NAMES_MAX);
    out_need_memory(!j->changes.failed && !j->files.failed && !j->diff.failed);

    const char *const args[] = {"hash-object", "--stdin", NULL};
    struct st_git_call call = {.args = args, .input = st_buf_str(&j->changes)};
    if (!st_git_do_call(land_root(g), call))
        return false;

    j->content = land_git_hash(g, 0);
    return true;
}

/* --- the verdict ------------------------------------------------------------------------------ */

enum guard_verdict { GUARDS_PASS, GUARDS_NEED_PERSON, GUARDS_GIT_FAILED, GUARDS_CALL_FAILED };

/* The operator has asked for exactly this commit. If an agent has to rework it, the guards apply again. */
static bool is_operators_revert(struct lander *l, const strata_landing *task)
{
    strata_attribute mark;
    const char *name = land_format(&l->git, ST_OWN_REVERT "%s", task->commit);
    const char *link = land_format(&l->git, "#%s", task->id);
    return strata_fact_get(l->host->s, ST_LANDING_ENTITY, name, 0, &mark) == STRATA_OK &&
           mark.shown != NULL && strcmp(mark.shown->value, link) == 0;
}

static enum guard_verdict judge(struct judging *j, struct lander *l, const strata_landing *task,
                                const struct st_bases *bases, struct land_range change)
{
    struct st_buf empty = {.alloc = st_alloc_libc()};
    *j = (struct judging){.lander = l, .git = &l->git, .names = json_object()};
    j->any = j->existing = j->changes = j->files = j->diff = empty;
    j->has_guards = l->rules.guard[0] != '\0' || l->rules.guard_existing[0] != '\0';

    struct st_members members = {0};
    if (st_target_has_members(l->rules.rule.target))
        (void)st_members_parse(l->rules.rule.target, &members);
    st_buf_add_text(&j->any, "/" ST_RULES_FILE "\n");
    guard_add_patterns(&j->any, l->rules.guard, &members);
    guard_add_patterns(&j->existing, l->rules.guard_existing, &members);
    if (!judge_harm(j, change) || !judge_work(j, bases, change))
        return GUARDS_GIT_FAILED;
    if (j->count == 0 || is_operators_revert(l, task))
        return GUARDS_PASS;
    if (!hash_changes(j))
        return GUARDS_GIT_FAILED;

    bool is_allowed;
    if (st_landing_guarded_is_allowed(l->host->s, task->id, j->content.text, &is_allowed) !=
        STRATA_OK)
        return GUARDS_CALL_FAILED;

    ST_TRACE("land: task %s touches %zu guarded files, with%s an operator's approval", task->id,
             j->count, is_allowed ? "" : "out");
    return is_allowed ? GUARDS_PASS : GUARDS_NEED_PERSON;
}

static enum land_outcome ask_person(struct judging *j, const strata_landing *task)
{
    struct lander *l = j->lander;
    struct st_landing_guarded work = {.task = task->id,
                                      .token = task->token,
                                      .content = j->content.text,
                                      .files = st_buf_text(&j->files),
                                      .diff = st_buf_text(&j->diff)};

    /* After a no, the pin stays for the next agent, as with any work that goes back. */
    land_target_note_pin(j->git, &l->turn.scratch, task->id, task->commit);
    int code = st_landing_guarded_open(l->host->s, &work);
    if (code != STRATA_OK)
        return code == STRATA_CONFLICT ? LAND_AGAIN : land_failed(l);

    land_precedence_end(l, task->id);
    const char *why = land_format(j->git, "it touches guarded files: %s", st_buf_text(&j->files));
    land_report(l, task,
                (struct landing_event){
                    .kind = LANDING_DELAYED, .reason = LANDING_GUARDED, .explanation = why});
    return LAND_AGAIN;
}

bool land_guards_let_pass(struct lander *l, const strata_landing *task,
                          const struct st_bases *bases, struct land_range change)
{
    ST_AUTO(judging_release) struct judging j = {0};
    return judge(&j, l, task, bases, change) == GUARDS_PASS;
}

bool land_guards_judge(struct lander *l, const strata_landing *task, const struct st_bases *bases,
                       struct land_range change, enum land_outcome *why)
{
    ST_AUTO(judging_release) struct judging j = {0};
    enum guard_verdict verdict = judge(&j, l, task, bases, change);
    *why = LAND_TROUBLE;
    if (verdict == GUARDS_NEED_PERSON)
        *why = ask_person(&j, task);
    if (verdict == GUARDS_CALL_FAILED)
        *why = land_failed(l);
    return verdict == GUARDS_PASS;
}

/* --- work that the target has ----------------------------------------------------------------- */

struct land_range land_range_of_present(struct land_git *g, const strata_landing *task,
                                        const struct st_bases *bases, const char *landed)
{
    /* A lander was killed after the move. This is the change that it has judged. */
    if (strcmp(landed, task->result) == 0 && st_object_id_valid(task->base))
        return (struct land_range){task->base, landed};

    const char *fork = bases->fork;
    bool was_made_on_target = strcmp(fork, task->commit) == 0;
    if (was_made_on_target && bases->part_count > 0)
        return (struct land_range){NULL, landed};

    struct land_range own = {0};
    if (st_object_id_valid(fork) && !was_made_on_target)
        own = range_between(g, fork, task->commit);
    return own.from != NULL ? own : range_between(g, land_format(g, "%s^", landed), landed);
}
