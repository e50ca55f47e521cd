/* problems.c - tells the operator about files. */
#include "api/files/clients/long_indexes.h"
#include "api/files/list/entry_state.h"
#include "api/files/list/followed_links.h"
#include "api/files/list/memory_state.h"
#include "api/files/rules/ignore_rules.h"
#include "api/files/rules/news.h"
#include "api/files/rules/scan.h"
#include "api/files/rules/unreceived.h"
#include "api/files/saves/arrivals.h"
#include "api/files/versions/tracked.h"
#include "base/git/git_layout.h"

#include <stdio.h>

static const char *const hold_names[ST_REFUSAL_KINDS] = {
    [ST_REFUSAL_COPY] = "copy", [ST_REFUSAL_ARCHIVE] = "archive"};

static int visit_problem(strata *s, const struct st_file_entry *e,
                         int (*visit)(void *arg, const struct st_problem_file *file), void *arg)
{
    struct st_pathname folder = e->problem == ST_PROBLEM_UNSHARED ? st_link_in_way_of(s, e->path)
                                                                  : st_entry_item_folder(s, e);
    const char *directory = folder.text[0] != '\0' ? folder.text : NULL;
    return visit(arg, &(struct st_problem_file){e->problem, s->files->root, e->path, directory,
                                                e->reason, e->problem_ms, e->kind == ST_ENTRY_VIEW,
                                                .hold = hold_names[e->refusal]});
}

static int visit_if_too_long(strata *s, const struct st_file_entry *e,
                             int (*visit)(void *arg, const struct st_problem_file *file), void *arg)
{
    struct st_problem_file file = {ST_PROBLEM_TOO_LONG, s->files->root, e->path, .reason = "",
                                   .since_ms = st_long_index_since_ms(s, e->path)};
    return file.since_ms != 0 ? visit(arg, &file) : STRATA_OK;
}

static int visit_guess(strata *s, const struct st_file_entry *e,
                       int (*visit)(void *arg, const struct st_problem_file *file), void *arg)
{
    struct st_problem_file file = {ST_PROBLEM_GUESSED, s->files->root, e->path, .reason = "",
                                   .since_ms = e->file.guessed_ms};
    if (e->file.guess_only_informs)
        file.guess = "merged";
    if (st_arrivals_of(e).offer_count > 0)
        file.guess = "offer";
    return visit(arg, &file);
}

struct doubt_walk {
    strata *s;
    int (*visit)(void *arg, const struct st_problem_file *file);
    void *arg;
    int code;
};

/* Memory that would stay anyway needs no decision. */
static int visit_doubt(void *arg, const char *slug)
{
    struct doubt_walk *walk = arg;
    const char *root = walk->s->files->root;
    ST_AUTO(st_arena_reset) struct st_arena texts = {0};
    struct st_clone_note note;
    const char *reason = st_memory_doubt_read(&texts, root, slug);
    if (reason == NULL || !st_clone_note_read(&texts, root, slug, &note) || note.name[0] == '\0')
        return 0;

    struct st_pathname link = st_path_in(ST_LINKED "memory", "%s", note.name);
    if (st_memory_folder_is_excepted(root, slug, note.name) ||
        st_path_is_of_local_project(walk->s, link.text))
        return 0;

    struct st_pathname folder = st_path_in("projects", "%s/memory/", slug);
    int64_t since_ns = st_file_mtime_ns(st_memory_state_file(root, ST_MEMORY_DOUBTS, slug).text);
    walk->code = walk->visit(walk->arg, &(struct st_problem_file){
                                            ST_PROBLEM_FOREIGN, root, folder.text, .reason = reason,
                                            .since_ms = (uint64_t)since_ns / ST_NS_PER_MS});
    return walk->code != STRATA_OK;
}

int st_problem_file_each(strata *s, int (*visit)(void *arg, const struct st_problem_file *file),
                         void *arg)
{
    if (!st_files_find(s) || st_files_list(s) != STRATA_OK)
        return STRATA_OK; /* each update reports a damaged list, and so does `doctor` */

    const struct st_file_list *r = &s->files->registry;
    int code = STRATA_OK;
    for (size_t i = 0; code == STRATA_OK && i < r->count; i++) {
        const struct st_file_entry *e = &r->list[i];
        if (st_entry_is_held_as_ignored(e))
            continue;
        if (e->problem != ST_PROBLEM_NONE && e->problem != ST_PROBLEM_LEFT_OUT)
            code = visit_problem(s, e, visit, arg);
        else if (st_entry_has_open_guess(s, e) && !e->file.held)
            code = visit_guess(s, e, visit, arg);
        if (code == STRATA_OK)
            code = visit_if_too_long(s, e, visit, arg);
    }

    struct doubt_walk doubts = {s, visit, arg, code};
    if (code == STRATA_OK && st_files_have_links(s))
        (void)st_env_posix()->list(NULL, st_git_own_file(s->files->root, ST_MEMORY_DOUBTS).text,
                                   visit_doubt, &doubts);
    return doubts.code;
}

static void remark_on_file(const struct st_file_entry *e, st_track_remark_visit *visit, void *arg)
{
    if (e->scope != ST_SCOPE_LOCAL && st_name_is_instructions(e->path))
        visit(arg, &(struct st_remark){ST_REMARK_INSTRUCTIONS, e->path, "", NULL});
    if (st_entry_is_refused(e))
        visit(arg, &(struct st_remark){ST_REMARK_SKIPPED, e->path, st_file_refusal_text(e->refusal),
                                       NULL});
}

/* A file stays tracked when a later rule would skip it. */
static int each_still_shared(strata *s, st_track_remark_visit *visit, void *arg)
{
    ST_AUTO(st_path_candidates_release) struct st_path_candidates listed = {0};
    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (e->kind == ST_ENTRY_FILE && e->scope == ST_SCOPE_DIRECTORY && e->content != 0 &&
            !e->file.is_named)
            st_path_candidates_add(&listed, (struct st_path_candidate){.path = e->path});

    int code = st_path_candidates_judge(s, &listed);
    for (size_t i = 0; code == STRATA_OK && i < listed.count; i++) {
        const struct st_path_candidate *c = &listed.list[i];
        bool is_skipped = c->scope == ST_SCOPE_NONE && c->skipped != NULL;
        if (is_skipped && !st_entry_is_paused(s, st_files_entry(s, c->path)))
            visit(arg, &(struct st_remark){ST_REMARK_STILL_SHARED, c->path, c->skipped, NULL});
    }
    return code;
}

int st_track_remark_each(strata *s, st_track_remark_visit *visit, void *arg)
{
    if (!st_files_find(s))
        return STRATA_OK;

    const struct st_file_list *r = &s->files->registry;
    int code = st_files_list(s);
    bool has_rule = false;
    for (size_t i = 0; code == STRATA_OK && i < r->count; i++) {
        has_rule = has_rule || r->list[i].kind == ST_ENTRY_RULE;
        if (r->list[i].kind == ST_ENTRY_FILE || r->list[i].kind == ST_ENTRY_VIEW)
            remark_on_file(&r->list[i], visit, arg);
    }

    st_folders_each_paused(s, visit, arg);
    if (code == STRATA_OK && has_rule)
        code = st_folders_each_skipped(s, visit, arg);
    if (code == STRATA_OK && has_rule)
        code = each_still_shared(s, visit, arg);
    if (code == STRATA_OK && has_rule)
        code = st_adopted_rules_each_shared(s, visit, arg);
    if (code == STRATA_OK && has_rule)
        code = st_file_news_each_missed(s, visit, arg);
    if (code == STRATA_OK && has_rule)
        code = st_ignore_rules_each(s, false, visit, arg);
    return code == STRATA_OK ? st_left_out_each(s, false, visit, arg) : code;
}

struct remark_filter {
    strata *s;
    st_track_remark_visit *visit;
    void *arg;
};

static bool needs_dropped_version(strata *s, const char *path)
{
    ST_AUTO(st_tracked_end) struct st_tracked t = st_tracked_begin_unlisted(s, path);
    return st_tracked_read(&t) == STRATA_OK && t.merge.lacks_saves;
}

/* A file of a skipped type that is on disk here is among this replica's own names. */
static void pass_if_missed(void *arg, const struct st_remark *remark)
{
    struct remark_filter *filter = arg;
    struct st_file_stamp stamp;
    struct st_remark missed = {ST_REMARK_NOT_RECEIVED, remark->path, remark->detail, NULL};
    bool is_missing = st_files_stamp(filter->s, remark->path, &stamp) == ST_TYPE_MISSING;
    char advice[ST_PATH_SIZE];
    if (remark->kind == ST_REMARK_NOT_RECEIVED &&
        st_path_is_in_whole_directory(filter->s, remark->path)) {
        missed.detail = "see `strata pending`";
    } else if (remark->kind == ST_REMARK_NOT_RECEIVED &&
               needs_dropped_version(filter->s, remark->path)) {
        missed.detail = ST_NEEDS_DROPPED;
    } else if (remark->kind == ST_REMARK_NOT_RECEIVED) {
        snprintf(advice, sizeof advice, "it was skipped when it arrived; run `strata track %s`",
                 st_lib_shell_word(filter->s, remark->detail));
        missed.detail = advice;
    } else if (remark->kind == ST_REMARK_DECLINED && !is_missing) {
        missed.kind = ST_REMARK_DECLINED;
    } else if (remark->kind == ST_REMARK_SKIPPED &&
               !(is_missing && !st_reason_is_private(remark->detail))) {
        return;
    }
    filter->visit(filter->arg, &missed);
}

static void pass_if_guessed(void *arg, const struct st_remark *remark)
{
    struct remark_filter *filter = arg;
    if (strstr(remark->detail, ST_OF_THIS_MACHINE) != NULL)
        filter->visit(filter->arg, remark);
}

/* The user believes that such a folder is still shared. */
static bool has_replaced_shared_folder(strata *s, const char *link)
{
    struct st_pathname folder = st_path_in(link, "%s", "");
    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++) {
        bool is_in_step =
            e->kind == ST_ENTRY_FILE && e->content != 0 && e->problem == ST_PROBLEM_NONE;
        if (is_in_step && st_path_is_within(e->path, folder.text))
            return true;
    }
    return false;
}

bool st_remark_is_expected(strata *s, const struct st_remark *remark)
{
    bool stays = remark->kind == ST_REMARK_SKIPPED || remark->kind == ST_REMARK_ELSEWHERE;
    bool is_own_link =
        strcmp(remark->detail, ST_SKIP_LINK) == 0 && !has_replaced_shared_folder(s, remark->path);
    bool is_promised = is_own_link || strstr(remark->detail, ST_OF_THIS_MACHINE) != NULL;
    return stays && is_promised && st_files_have_links(s);
}

int st_left_behind_each(strata *s, st_track_remark_visit *visit, void *arg)
{
    int code = st_left_out_each(s, true, visit, arg);
    if (code != STRATA_OK || !st_files_find(s) || st_files_list(s) != STRATA_OK ||
        !st_files_has_tracked(s->files))
        return code;

    const struct st_file_list *r = &s->files->registry;
    for (const struct st_file_entry *e = r->list; e < r->list + r->count; e++)
        if (st_entry_is_refused(e) && e->stamp.inode == 0)
            visit(arg, &(struct st_remark){ST_REMARK_NOT_RECEIVED, e->path,
                                           st_file_refusal_text(e->refusal), NULL});

    struct remark_filter filter = {s, visit, arg};
    code = st_file_news_each_missed(s, pass_if_missed, &filter);
    if (code == STRATA_OK)
        code = st_folders_each_skipped(s, pass_if_guessed, &filter);
    return code == STRATA_OK ? each_still_shared(s, visit, arg) : code;
}
