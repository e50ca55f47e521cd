/*
 * preview.c - lists what `track DIR/ --all` would send. See front_sharing.h.
 *
 * The answer must be that of `track` itself, also before there is a workspace. So the same scan runs on a
 * handle of its own, which has no log, and a list of files that is never saved.
 */
#include "api/files/disk/replacing.h"
#include "api/files/list/followed_links.h"
#include "api/files/list/memory_state.h"
#include "api/files/recording/new_secrets.h"
#include "api/files/rules/claude_imports.h"
#include "api/files/rules/copy_holds.h"
#include "api/files/rules/exceptions.h"
#include "api/files/rules/home_leaks.h"
#include "api/files/rules/ignore_rules.h"
#include "api/files/rules/new_entries.h"
#include "api/files/rules/news.h"
#include "api/files/rules/scan.h"
#include "api/files/update/locking.h"
#include "api/files/versions/stored_text.h"
#include "base/os/path_names.h"

#include <stdio.h>
#include <stdlib.h>

struct preview {
    const struct st_preview_request *request;
    strata *s;
};

static int add_rule(strata *s, const char *path, enum st_scope scope)
{
    struct st_file_entry rule = {.kind = ST_ENTRY_RULE,
                                 .scope = scope,
                                 .path = path,
                                 .is_whole = scope == ST_SCOPE_DIRECTORY};
    return st_files_add(s, &rule) != NULL ? STRATA_OK : s->error.code;
}

/* Copies the workspace's exceptions, and the files that it tracks although `--all` skips them. */
static int copy_choices(const struct preview *p)
{
    strata *workspace = p->request->workspace;
    int code = st_files_list(workspace);
    if (code != STRATA_OK) {
        p->s->error = workspace->error;
        return code;
    }

    const struct st_file_list *r = &workspace->files->registry;
    for (size_t i = 0; code == STRATA_OK && i < r->count; i++) {
        const struct st_file_entry *e = &r->list[i];
        bool is_file =
            e->kind == ST_ENTRY_FILE && e->content != 0 && !st_entry_is_of_client(workspace, e) &&
            !st_path_is_of_local_project(p->s, e->path) && !st_path_lacks_link(p->s, e->path) &&
            st_path_is_within(e->path, p->request->directory);
        if ((st_entry_is_exception(e) || is_file) && st_files_add(p->s, e) == NULL)
            code = p->s->error.code;
    }
    return code;
}

/* Tracking a directory ends its own exception. */
static void lift_exception(struct st_file_list *r, const char *directory)
{
    for (size_t i = 0; i < r->count; i++)
        r->list[i].is_dropped |= strcmp(r->list[i].path, directory) == 0;
    (void)st_file_list_compact(r);
}

static int set_rules(const struct preview *p)
{
    const struct st_preview_request *request = p->request;
    int code = request->workspace != NULL ? copy_choices(p) : STRATA_OK;
    if (code == STRATA_OK && !st_exceptions_apply(p->s, &p->s->files->registry))
        code = st_lib_no_memory(p->s);
    lift_exception(&p->s->files->registry, request->directory);

    for (size_t i = 0; code == STRATA_OK && i < request->exception_count; i++)
        code = add_rule(p->s, request->exceptions[i], ST_SCOPE_NONE);
    return code == STRATA_OK ? add_rule(p->s, request->directory, ST_SCOPE_DIRECTORY) : code;
}

static bool is_excepted(const struct st_preview_request *request, const char *given)
{
    struct st_pathname path = st_path_without_clone_mark(given);
    for (size_t i = 0; i < request->exception_count; i++)
        if (st_path_covers(request->root, request->exceptions[i], path.text))
            return true;
    return strcmp(path.text, given) != 0 && st_repository_excepts(request->root, path.text);
}

/* Where the workspace screens already, it knows which secrets have left. */
static bool has_new_secret(const struct preview *p, const char *path, struct st_str bytes)
{
    struct st_found_secret secret;
    strata *workspace = p->request->workspace;
    if (workspace != NULL && st_path_is_in_whole_directory(workspace, path))
        return st_new_secret_find(workspace, (struct st_outgoing_text){path, .text = bytes},
                                  &secret);
    return st_secret_next(&bytes, &secret);
}

/* False: the file cannot be read. */
static bool add_content_facts(const struct preview *p, const struct st_file_entry *e,
                              unsigned *facts, enum st_file_refusal *hold)
{
    ST_AUTO(st_buf_release) struct st_buf file = st_buf_new();
    char path[ST_PATH_SIZE];
    int code = st_files_path(p->s, e->path, path);
    if (code == STRATA_OK)
        code = st_files_read(p->s, path, &file, NULL);
    if (code != STRATA_OK) {
        *facts |= code == STRATA_LIMIT ? ST_IS_TOO_LARGE : 0;
        return code == STRATA_LIMIT;
    }

    *facts |= st_bytes_facts(e->path, st_buf_str(&file), true);
    bool is_recorded = e->content == st_checksum(file.p, file.n);
    if (!is_recorded && has_new_secret(p, e->path, st_buf_str(&file)))
        *facts |= ST_HAS_NEW_SECRET;

    *hold =
        st_file_verdict(&(struct st_file_question){ST_TAKEN_BY_WHOLE_DIRECTORY, .facts = *facts})
            .refusal;
    if (e->content == 0)
        code = st_copy_screen(p->s, e, st_buf_str(&file), ST_STR(""), hold);
    return code == STRATA_OK || code == STRATA_DENIED;
}

static void visit_taken(const struct preview *p, const struct st_file_entry *e)
{
    struct st_file_stamp stamp;
    if (st_files_stamp(p->s, e->path, &stamp) != ST_TYPE_FILE)
        return;

    struct st_file_question question = {ST_TAKEN_BY_WHOLE_DIRECTORY,
                                        .facts =
                                            is_excepted(p->request, e->path) ? ST_IS_EXCEPTED : 0};
    enum st_file_refusal hold = ST_REFUSAL_NONE;
    bool is_readable = question.facts != 0 || add_content_facts(p, e, &question.facts, &hold);
    struct st_file_verdict verdict = st_file_verdict(&question);
    if (st_refusal_is_hold(hold))
        verdict = (struct st_file_verdict){ST_HOLD, st_file_refusal_text(hold), .refusal = hold};
    struct st_previewed_file file = {
        e->path, {ST_REACH_SHARED, ""}, stamp.size, verdict.sharing == ST_HOLD};
    if (!is_readable)
        file.reach =
            (struct st_path_reach){ST_REACH_LEFT_OUT, st_file_refusal_text(ST_REFUSAL_NONE)};
    else if (verdict.sharing != ST_SHARE)
        file.reach = (struct st_path_reach){
            verdict.is_private ? ST_REACH_PRIVATE : ST_REACH_LEFT_OUT, verdict.reason};
    p->request->visit(p->request->arg, &file);
}

static void visit_skipped(void *arg, const struct st_remark *remark)
{
    const struct preview *p = arg;
    if (strcmp(remark->path, ST_LINKED_IGNORE_FILE) == 0 && st_files_have_links(p->s))
        return;

    struct st_file_stamp stamp;
    bool is_left_out = !st_reason_is_private(remark->detail);
    bool is_file = st_files_stamp(p->s, remark->path, &stamp) == ST_TYPE_FILE;
    struct st_previewed_file file = {.path = remark->path, .size = is_file ? stamp.size : 0};
    file.reach =
        (struct st_path_reach){is_left_out ? ST_REACH_LEFT_OUT : ST_REACH_PRIVATE, remark->detail};
    p->request->visit(p->request->arg, &file);
}

static void visit_ignore_rule(void *arg, const struct st_remark *rule)
{
    const struct preview *p = arg;
    bool is_of_link = rule->replica == NULL && strstr(rule->path, "/" ST_LINKED) != NULL;
    bool is_repeated = !is_of_link && strcmp(p->s->files->root, p->request->root) != 0;
    if (!is_repeated)
        p->request->visit_ignore_rule(p->request->arg, rule->path, rule->replica);
}

static int visit_all(struct preview *p)
{
    int code = set_rules(p);
    if (code == STRATA_OK && p->request->workspace != NULL)
        code = st_ignore_rules_copy(p->request->workspace, p->s);
    if (code == STRATA_OK)
        code = st_folders_follow_ignore_rules(p->s);
    if (code == STRATA_OK)
        code = st_folders_scan(p->s, STRATA_FILES_ALL);

    const struct st_file_list *r = &p->s->files->registry;
    for (size_t i = 0; code == STRATA_OK && i < r->count; i++) {
        const struct st_file_entry *e = &r->list[i];
        struct st_previewed_file folder = {
            .path = e->path, .reach = {ST_REACH_LEFT_OUT, "has files that cannot be shared"}};
        if (e->kind == ST_ENTRY_FILE)
            visit_taken(p, e);
        else if (e->problem == ST_PROBLEM_FOLDER)
            p->request->visit(p->request->arg, &folder);
    }
    if (p->request->warn != NULL && strcmp(p->s->files->root, p->request->root) == 0)
        st_claude_imports_describe(p->s, p->request->warn, p->request->arg);
    if (code == STRATA_OK && p->request->visit_ignore_rule != NULL)
        code = st_ignore_rules_each(p->s, true, visit_ignore_rule, p);
    return code == STRATA_OK ? st_folders_each_skipped(p->s, visit_skipped, p) : code;
}

/* Only an existing folder has files to show, and the first scan has shown those that are linked already. */
static int make_planned_links(strata *s, const struct st_preview_request *request)
{
    int code = STRATA_OK;
    (void)st_directory_make_above(st_path_in(s->files->root, ".git/.").text, 0700);
    for (size_t i = 0; code == STRATA_OK && i < request->link_count; i++) {
        const struct st_followed_link *link = &request->links[i];
        bool is_linked =
            st_is_same_file(st_path_in(request->root, "%s", link->name).text, link->target);
        if (is_linked)
            continue;

        struct st_pathname plain = st_path_without_clone_mark(link->name);
        struct st_str name = st_str_of(plain.text);
        if (st_take_text(&name, ST_LINKED_MEMORY) &&
            st_memory_folder_is_ignored(s, link->target, name.p))
            request->visit_ignored_memory(request->arg, link->target);
        else if (st_is_directory(link->target))
            code = st_followed_link_make(s, link->name, link->target);
    }
    return code;
}

static int preview_at(const char *root, const struct st_preview_request *request,
                      strata_error *error)
{
    strata *s = calloc(1, sizeof *s);
    struct st_files *f = calloc(1, sizeof *f);
    if (s == NULL || f == NULL) {
        free(s);
        free(f);
        *error = (strata_error){.code = STRATA_NO_MEMORY, .message = "out of memory"};
        return STRATA_NO_MEMORY;
    }

    snprintf(f->root, sizeof f->root, "%s", root);
    snprintf(f->home, sizeof f->home, "%s", request->temp);
    f->lock_fd = f->root_fd = -1;
    f->skipped_names = f->unflushed_paths = st_buf_new();
    f->preview = request;
    st_files_reset_privacy(f);
    s->files = f;
    s->log.env = st_env_posix();
    s->log.alloc = st_alloc_libc();
    if (request->workspace != NULL)
        memcpy(s->log.dir, request->workspace->log.dir, sizeof s->log.dir);

    int code = root != request->root ? make_planned_links(s, request) : STRATA_OK;
    if (code == STRATA_OK)
        code = visit_all(&(struct preview){request, s});
    *error = s->error;
    st_files_close(s);
    free(s);
    return code;
}

/* A preview must not change the worktree. So the planned links get a second scan, in a temporary one. */
int st_track_preview(const struct st_preview_request *request, strata_error *error)
{
    char temp[ST_PATH_SIZE];
    int code = preview_at(request->root, request, error);
    if (code != STRATA_OK || request->link_count == 0)
        return code;

    struct st_pathname root =
        st_path_in(st_real_path(request->temp, temp) ? temp : request->temp, ".claude");
    code = preview_at(root.text, request, error);
    st_tree_remove(root.text);
    return code;
}

int st_index_keep_to_handle(strata *s)
{
    ST_ENTER(s);
    int code = st_lib_open_index(s);
    if (code != STRATA_OK)
        return code;

    enum st_code moved = st_index_anew(s->index);
    return moved == ST_OK ? STRATA_OK : st_lib_index_fault(s, moved);
}

int st_shared_path_each(strata *s, void (*visit)(void *arg, const char *path), void *arg)
{
    ST_ENTER(s);
    int code = st_files_begin(s);
    if (code != STRATA_OK)
        return code;

    return st_files_end(s, st_file_news_each_shared(s, visit, arg));
}
